/**
 * The schema of a Study (a parameter sweep). It checks only the structure and the types of values.
 * `../study.ts` checks the varied field paths and values against the scenario of each variant.
 */
import { z } from "zod";
import { SCENARIO_API_VERSION } from "../api-version.ts";
import { optional } from "../fields.ts";
import { duration, name, path, seed, wholeNumber } from "../scalars.ts";
import { objective } from "./scenario.ts";
import { varyFields } from "./vary.ts";

export const STUDY_FILE_DEFAULTS = {
  replications: 20,
  /**
   * With fewer runs, a confidence interval is too often narrow by chance (Law, Simulation Modeling and
   * Analysis, section 9.4.1).
   */
  replicationsMin: 10,
  replicationsMax: 200,
} as const;

const metric = z.strictObject({
  metric: z
    .string()
    .min(1)
    .describe("The name of a metric in `summary.csv`, such as `rto`, `availability` or `podsPending`."),
  of: optional(
    z.string().min(1),
    "What the metric is measured for, such as `cluster`, `service/<namespace>/<name>` or `deployment/<namespace>/<name>`.",
    "cluster",
  ),
});

const HALF_WIDTH_EXPECTED = 'expected a fraction of the mean such as "5%", a duration, or a number above 0';

const until = z.strictObject({
  halfWidth: z
    .union([z.number().positive(), z.string().regex(/^(?=.*[1-9])([0-9]+(\.[0-9]+)?)(%|us|ms|s|m|h|d)$/)], {
      error: HALF_WIDTH_EXPECTED,
    })
    .describe(
      "The target half-width of the primary metric's 95 % confidence interval, which every policy must reach. Give a percentage of the mean, or a value in the metric's unit.",
    ),
  replications: optional(
    wholeNumber(2, 100_000),
    "The maximum number of runs of each variant and policy.",
    STUDY_FILE_DEFAULTS.replicationsMax,
  ),
});

const warmUp = z.union(
  [
    duration,
    z.strictObject({
      mser5: z
        .string()
        .min(1)
        .describe(
          "The column of `timeseries.csv` from which the end of the warm-up is detected. The MSER-5 rule finds the time at which the column's values have settled.",
        ),
    }),
  ],
  { error: "expected a duration, or { mser5: a column of timeseries.csv }" },
);

const spec = z
  .strictObject({
    base: path.describe("The scenario file whose fields are varied."),
    ...varyFields,
    policies: optional(
      z.array(z.string().min(1)).min(1),
      "The policies to compare: policies of the scenario, built-in policies, or `.ts`, `.js`, `.py` and `.yaml` files. Default: the scenario's policies.",
    ),
    primary: metric.describe(
      "The metric by which the variants (the combinations of values in `vary`) are compared. Choose it before the first run.",
    ),
    also: optional(
      z.array(metric),
      "Metrics to show in addition to `primary`. Use them to see side effects, such as more evictions when recovery gets faster.",
      [],
    ),
    objectives: optional(
      z.array(objective),
      "Bounds on metrics that every variant must meet under every policy. If one is missed, the exit code is 1. The objectives of the base scenario apply only with `--each-failure`, and only if the study has none.",
      [],
    ),
    seed: optional(seed, "Replaces the scenario's seed."),
    replications: optional(
      wholeNumber(1, 100_000),
      "The number of runs of each variant and policy. With `--each-failure`, it counts the runs of each failure, and the default is the scenario's.",
      STUDY_FILE_DEFAULTS.replications,
    ),
    until: optional(
      until,
      "Adds runs until the confidence interval is narrow enough. Use it instead of `replications`.",
    ),
    warmUp: optional(
      warmUp,
      "Replaces the scenario's warm-up. Give a duration, or set `mser5` to detect the end of the warm-up automatically. Detection uses five runs of each policy for each variant.",
    ),
  })
  .refine(({ replications, until }) => replications === undefined || until === undefined, {
    error: "expected replications or until, not both",
  });

export const studySchema = z
  .strictObject({
    apiVersion: z
      .literal(SCENARIO_API_VERSION, { error: `expected ${SCENARIO_API_VERSION}` })
      .describe("The version of the file format."),
    kind: z.literal("Study", { error: "expected Study" }).describe("The kind of file."),
    metadata: z
      .strictObject({
        name: name.describe("The name of the study, which is also the name of its results folder."),
      })
      .describe("The metadata of the study."),
    spec: spec.describe("The fields to vary and the metrics to compare."),
  })
  .describe("A Seatrial study.");

export type StudyInput = z.infer<typeof studySchema>;
