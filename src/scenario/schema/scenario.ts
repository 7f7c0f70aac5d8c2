/**
 * The schema of a Scenario file. Rules that involve several parts of the file are in checks.ts. The
 * descriptions and defaults here are published in the JSON Schema and in the generated field reference.
 */
import { z } from "zod";
import { METRICS_DEFAULTS, SCENARIO_DEFAULTS } from "../defaults.js";
import { flag, oneOf, optional, withExactlyOneOf } from "../fields.js";
import {
  duration,
  fraction,
  name,
  path,
  policyName,
  positiveDuration,
  positiveNumber,
  quantity,
  wholeNumber,
} from "../scalars.js";
import { actor } from "./actors.js";
import { autoscaling } from "./autoscaling.js";
import { configuration, controlPlane, kubelet, network } from "./control-plane.js";
import { dataItem } from "./data.js";
import { descheduler } from "./descheduler.js";
import { failure } from "./failures.js";
import { isolationRule } from "./isolation.js";
import { topology } from "./topology.js";
import { workload } from "./workload.js";

export const SCENARIO_API_VERSION = "seatrial.dev/v1alpha1";

const policy = z.union(
  [
    z.string().min(1),
    z.strictObject({
      name: policyName.describe("Unique; its name in results."),
      configuration: optional(configuration, "A KubeSchedulerConfiguration (file or inline)."),
      plugin: optional(
        z.string().min(1),
        "The one scoring plugin, from the shelf (seatrial policies) or from `file`.",
      ),
      file: optional(
        path,
        "A .ts or .js file that exports a policy of your own; its name is `plugin`, else `name`.",
      ),
      weights: optional(
        z.record(z.string(), wholeNumber(0, 100)),
        "Score weights by plugin, in place of the profile's own; 0 switches a score off.",
      ),
      tieBreak: optional(
        oneOf(["random", "first", "name"]),
        "Among equally good nodes: drawn, the first in node order, or the lowest name.",
        "random",
      ),
      percentageOfNodesToScore: optional(
        wholeNumber(0, 100),
        "0: adaptive, as kube-scheduler; overrides the profile.",
      ),
      without: optional(
        z.array(z.string().min(1)),
        "What is not there under this policy: the autoscaler `horizontal`, the `descheduler`, workloads, such as deployment/spare/placeholder, or rules: `isolation`, or isolation/NAME for one. Rules left out are audited all the same.",
        [],
      ),
    }),
  ],
  { error: "expected a policy's name, or {name, configuration | plugin | file, ...}" },
);

export const bound = z.union([z.number(), z.string().min(1)], {
  error: "expected a number, a percentage or a duration",
});

export const objective = withExactlyOneOf(
  z.strictObject({
    metric: z
      .string()
      .min(1)
      .describe("A metric of summary.csv, such as availability, rto or podsPendingAtEnd."),
    of: optional(
      z.string().min(1),
      "Of what: service/<namespace>/<name>, deployment/<namespace>/<name> (any kind of workload), resource/<name> or cluster; * stands for any characters.",
      "cluster",
    ),
    atLeast: optional(bound, "Missed below this."),
    atMost: optional(bound, "Missed above this."),
  }),
  ["atLeast", "atMost"],
);

const metrics = z.strictObject({
  seriesInterval: optional(positiveDuration, "Grid of timeseries.csv.", METRICS_DEFAULTS.seriesInterval),
  recoveryShare: optional(
    fraction,
    "A workload has recovered once its success share stayed at or above so much of the pre-fault level ...",
    METRICS_DEFAULTS.recoveryShare,
  ),
  recoveryHold: optional(duration, "... for this long.", METRICS_DEFAULTS.recoveryHold),
  latency: optional(
    flag,
    "How long the network keeps the users of each service waiting; on where an objective asks for it.",
    false,
  ),
});

const poolName = z.string().regex(/^[^/]+\/[^/]+$/, { error: 'expected "centre/pool"' });

const planPool = z.strictObject({
  min: optional(wholeNumber(0, 200_000), "Fewest nodes.", "0"),
  max: wholeNumber(0, 200_000).describe("Most nodes."),
  price: optional(positiveNumber(), "Of one node, in any unit; default: its machine's, else 1."),
  machine: optional(
    name,
    "A machine type of `machines`; the pool is made where the centre has none of the name.",
  ),
});

const machine = z.strictObject({
  allocatable: z.record(z.string(), quantity).describe("Resources for pods, as in a node pool."),
  price: optional(positiveNumber(), "Of one node.", "1"),
});

const plan = z
  .strictObject({
    pool: optional(poolName, "centre/pool whose node count is searched, with `min` and `max`."),
    min: optional(wholeNumber(0), "Fewest nodes tried."),
    max: optional(wholeNumber(1), "Most nodes tried."),
    pools: optional(
      z.record(poolName, planPool),
      "Pools whose counts are searched together, by centre/pool; left out: all of the topology.",
    ),
    machines: optional(z.record(name, machine), "Machine types that pools may name.", {}),
    ratios: optional(
      z.array(z.record(poolName, wholeNumber(1, 1000))),
      "Pools that grow together, each by so many nodes a step.",
      [],
    ),
    survive: optional(
      z.array(oneOf(["anyNode", "anyRack", "anyCentre", "anySite"])),
      "Losses of one such thing through which everything keeps running.",
      [],
    ),
    mayWait: optional(
      z.array(z.string().min(1)),
      "Pods that may wait for room, as namespace/name with * for any characters; Jobs with a duration always may.",
      [],
    ),
  })
  .refine(
    ({ pool, min, max }) =>
      (pool === undefined) === (min === undefined) && (pool === undefined) === (max === undefined),
    { error: "expected pool, min and max together" },
  )
  .meta({ dependentRequired: { pool: ["min", "max"], min: ["pool"], max: ["pool"] } });
const DATE = /^\d{4}-\d{2}-\d{2}T\d{2}:\d{2}(:\d{2})?Z$/;

const spec = z.strictObject({
  seed: optional(
    z.union([z.string(), z.int()], { error: "expected text or a whole number" }),
    "Root of all draws: the same file and seed give the same bytes.",
    SCENARIO_DEFAULTS.seed,
  ),
  replications: optional(wholeNumber(1, 100_000), "Runs of each policy.", SCENARIO_DEFAULTS.replications),
  warmUp: optional(duration, "Left out of results, at the start of the horizon.", SCENARIO_DEFAULTS.warmUp),
  startsAt: optional(
    z.string().refine((text) => DATE.test(text) && Number.isFinite(Date.parse(text)), {
      error: 'expected a date and time such as "2026-03-02T22:00:00Z"',
    }),
    "Date and time of the beginning, for the schedules of CronJobs.",
    SCENARIO_DEFAULTS.startsAt,
  ),
  horizon: positiveDuration.describe("End of a run, warm-up included."),
  topology: optional(topology, "The still world."),
  controlPlane: optional(controlPlane, "etcd, API servers, controllers, scheduler."),
  kubelet: optional(kubelet, "What all kubelets have in common."),
  network: optional(network, "Service network and user entry."),
  workload: optional(workload, "What runs."),
  autoscaling: optional(autoscaling, "What grows and shrinks with the load."),
  isolation: optional(
    z.array(isolationRule),
    "What must be kept apart: put into force for the scheduler, and audited while the run goes on.",
  ),
  descheduler: optional(
    descheduler,
    "Evicts pods that no longer stand as they should, so that they are placed anew; left out: nobody does.",
  ),
  policies: optional(
    z.array(policy).min(1),
    "Compared on the same arrivals and failures. `default` is the cluster's own scheduler configuration; other words are plugins from the shelf.",
    ["default"],
  ),
  data: optional(z.array(dataItem), "Data and its copies: what acknowledged writes a failure costs."),
  failures: optional(z.array(failure), "What goes wrong.", []),
  actors: optional(
    z.array(actor),
    "People and runbooks: what they do, at set times or by what they see.",
    [],
  ),
  objectives: optional(z.array(objective), "Promises; a missed one makes the exit code 1.", []),
  metrics: optional(metrics, "How results are measured."),
  plan: optional(plan, "What `seatrial plan` searches."),
});

export const scenarioSchema = z
  .strictObject({
    apiVersion: z
      .literal(SCENARIO_API_VERSION, { error: `expected ${SCENARIO_API_VERSION}` })
      .describe(`${SCENARIO_API_VERSION}.`),
    kind: z.literal("Scenario", { error: "expected Scenario" }).describe("Scenario."),
    metadata: z
      .strictObject({ name: name.describe("Names the folder of results.") })
      .describe("Who the scenario is."),
    spec: spec.describe("What is simulated."),
  })
  .describe("A Seatrial scenario.");

/** A scenario as the user wrote it, after validation against the schema. */
export type Scenario = z.infer<typeof scenarioSchema>;
export type ScenarioSpec = Scenario["spec"];
export type PolicyInput = z.infer<typeof policy>;
export type ObjectiveInput = z.infer<typeof objective>;
export type PlanInput = z.infer<typeof plan>;
