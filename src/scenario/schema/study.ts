/**
 * The file of a study, as it is written: a scenario, what is varied of it, and the figure that decides. Only shapes are
 * held here; paths and values are checked in study.ts, with every variant of the scenario.
 */
import { z } from "zod";
import { oneOf, optional } from "../fields.js";
import { duration, name, path, wholeNumber } from "../scalars.js";
import { SCENARIO_API_VERSION } from "./scenario.js";

export const STUDY_FILE_DEFAULTS = {
  replications: 20,
  /** Law, Simulation Modeling and Analysis, ch. 9.4.1: an interval from fewer runs is too often too narrow to stop at. */
  replicationsMin: 10,
  replicationsMax: 200,
} as const;

const metric = z.strictObject({
  metric: z.string().min(1).describe("A metric of summary.csv, such as rto, availability or podsPending."),
  of: optional(
    z.string().min(1),
    "Of what: `cluster`, service/NAMESPACE/NAME, deployment/NAMESPACE/NAME, …",
    "cluster",
  ),
});

const value = z.unknown().meta({ title: "value of the field" });
const settings = z.record(z.string().min(1), value);

const axis = z.union([z.array(value).min(1), z.record(z.string().min(1), settings)], {
  error: "expected a list of values, or a mapping of names to the fields that each sets",
});

const HALF_WIDTH_EXPECTED = 'expected a share of the mean such as "5%", a duration, or a number above 0';

const until = z.strictObject({
  halfWidth: z
    .union([z.number().positive(), z.string().regex(/^(?=.*[1-9])([0-9]+(\.[0-9]+)?)(%|us|ms|s|m|h|d)$/)], {
      error: HALF_WIDTH_EXPECTED,
    })
    .describe(
      "Half of the primary metric's 95 % interval under every policy: a share of the mean, or in the metric's unit.",
    ),
  replications: optional(
    wholeNumber(2, 100_000),
    "At most so many runs of each variant and policy.",
    STUDY_FILE_DEFAULTS.replicationsMax,
  ),
});

const warmUp = z.union(
  [duration, z.strictObject({ mser5: z.string().min(1).describe("A column of timeseries.csv.") })],
  { error: "expected a duration, or { mser5: a column of timeseries.csv }" },
);

const spec = z
  .strictObject({
    base: path.describe("The scenario that is varied."),
    vary: optional(
      z.record(z.string().min(1), axis),
      "By path of a field, such as spec.network.entryFailover, its values, the base's first; or by a name of your own, variants that set several fields.",
      {},
    ),
    design: optional(
      oneOf(["factorial", "oneAtATime"]),
      "Every combination of values; or the first of each, and every other value alone.",
      "factorial",
    ),
    policies: optional(
      z.array(z.string().min(1)).min(1),
      "Of the scenario or the shelf, or .ts, .js and .yaml files; default: the scenario's own.",
    ),
    primary: metric.describe("The figure that decides, declared before the first run."),
    also: optional(z.array(metric), "Further figures beside it, such as what an improvement costs.", []),
    seed: optional(
      z.union([z.string(), z.int()], { error: "expected text or a whole number" }),
      "In place of the scenario's.",
    ),
    replications: optional(
      wholeNumber(1, 100_000),
      "Runs of each variant and policy.",
      STUDY_FILE_DEFAULTS.replications,
    ),
    until: optional(until, "Runs until the interval is narrow enough, in place of `replications`."),
    warmUp: optional(
      warmUp,
      "In place of the scenario's; `mser5` finds it for each variant from five runs of each policy.",
    ),
  })
  .refine(({ replications, until }) => replications === undefined || until === undefined, {
    error: "expected replications or until, not both",
  });

export const studySchema = z
  .strictObject({
    apiVersion: z
      .literal(SCENARIO_API_VERSION, { error: `expected ${SCENARIO_API_VERSION}` })
      .describe(`${SCENARIO_API_VERSION}.`),
    kind: z.literal("Study", { error: "expected Study" }).describe("Study."),
    metadata: z
      .strictObject({ name: name.describe("Names the folder of results.") })
      .describe("Who the study is."),
    spec: spec.describe("What is varied, and what decides."),
  })
  .describe("A Seatrial study.");

export type StudyWritten = z.infer<typeof studySchema>;
export type AxisWritten = z.infer<typeof axis>;
