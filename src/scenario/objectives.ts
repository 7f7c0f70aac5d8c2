/** Objectives: promises about a metric of the results, held against a study's summary. */
import { parseDuration, SECOND } from "../base/units/time.js";
import type { ObjectiveWritten } from "./schema/scenario.js";

export type ObjectiveUnit = "share" | "s" | "pods" | "requests" | "money" | "times";

/** What an objective may be about. Names and units are those of summary.csv. */
export interface ObjectiveMetric {
  readonly name: string;
  readonly unit: ObjectiveUnit;
  /** What `of` may begin with; the rest of it may hold `*`. */
  readonly of: readonly string[];
  readonly description: string;
}

const CLUSTER = ["cluster"];
const WORKLOADS = ["deployment", "statefulset", "daemonset", "replicaset", "replicationcontroller"];

export const OBJECTIVE_METRICS: readonly ObjectiveMetric[] = [
  {
    name: "availability",
    unit: "share",
    of: ["service", ...CLUSTER],
    description: "Share of requests answered, warm-up left out.",
  },
  {
    name: "requestsLost",
    unit: "requests",
    of: ["service"],
    description: "Requests that nobody answered.",
  },
  {
    name: "responseTime",
    unit: "s",
    of: ["service"],
    description: "Mean time to an answer; with `workload.load` only.",
  },
  { name: "responseTimeP95", unit: "s", of: ["service"], description: "The same, 95th percentile." },
  { name: "responseTimeP99", unit: "s", of: ["service"], description: "The same, 99th percentile." },
  {
    name: "latencyP50",
    unit: "s",
    of: ["service"],
    description:
      "Time that the network takes of an answered request, median; service/shop/web/metro: of the users of one centre.",
  },
  { name: "latencyP99", unit: "s", of: ["service"], description: "The same, 99th percentile." },
  {
    name: "rto",
    unit: "s",
    of: WORKLOADS,
    description:
      "The workload's longest time from a fault until its users' success share is back for good; one that never is misses its objective.",
  },
  {
    name: "fullCapacity",
    unit: "s",
    of: WORKLOADS,
    description:
      "The workload's longest time from a fault until all pods that it lost are back or replaced; one that never is misses its objective.",
  },
  {
    name: "podsPending",
    unit: "pods",
    of: CLUSTER,
    description: "Pods that wait for a node, mean over time.",
  },
  { name: "podsPendingMax", unit: "pods", of: CLUSTER, description: "The most that ever waited." },
  { name: "podsPendingAtEnd", unit: "pods", of: CLUSTER, description: "Pods that still wait at the end." },
  { name: "podsPlaced", unit: "pods", of: CLUSTER, description: "Pods bound to a node." },
  {
    name: "schedulingWaitMean",
    unit: "s",
    of: CLUSTER,
    description: "A pod's creation to its binding, mean.",
  },
  { name: "schedulingWaitP99", unit: "s", of: CLUSTER, description: "The same, 99th percentile." },
  { name: "schedulingWaitMax", unit: "s", of: CLUSTER, description: "The same, longest." },
  {
    name: "startupP99",
    unit: "s",
    of: CLUSTER,
    description: "A pod's creation to its first readiness, 99th percentile.",
  },
  {
    name: "utilisation",
    unit: "share",
    of: ["resource"],
    description: "Requested share of a resource (resource/cpu), mean over time.",
  },
  {
    name: "violation",
    unit: "s",
    of: ["isolation"],
    description: "Time in which a required rule of `spec.isolation` was broken, summed over its workloads.",
  },
  {
    name: "violationWorst",
    unit: "pods",
    of: ["isolation"],
    description: "The most pods of a workload that stood wrong, or that one loss would have cost too many.",
  },
  {
    name: "preferenceKept",
    unit: "share",
    of: ["isolation"],
    description: "Of a preferred rule: the share of the time in which it was kept.",
  },
  {
    name: "blastRadius",
    unit: "share",
    of: ["site", "centre", "rack", "node"],
    description:
      "The largest share of a workload's pods that one site, centre, rack or node ever had: centre/deployment/shop/web.",
  },
  {
    name: "cost",
    unit: "money",
    of: CLUSTER,
    description: "Node-hours after the warm-up times the `price` of their pools.",
  },
  {
    name: "nodeScalingReversals",
    unit: "times",
    of: CLUSTER,
    description: "How often the autoscaler of nodes gave back after it had ordered, or ordered again.",
  },
  {
    name: "scalingReversals",
    unit: "times",
    of: ["deployment", "statefulset", "replicaset"],
    description: "How often a HorizontalPodAutoscaler turned back: down after up, or up after down.",
  },
  { name: "utilisationMax", unit: "share", of: ["resource"], description: "The same, highest." },
  { name: "utilisationAtEnd", unit: "share", of: ["resource"], description: "The same, at the end." },
];

/** Those that are summed up where somebody asks for them. */
export const LATENCY_METRICS: readonly string[] = ["latencyP50", "latencyP99"];

/** Those that only an audit of isolation knows. */
export const ISOLATION_METRICS: readonly string[] = [
  "violation",
  "violationWorst",
  "preferenceKept",
  "blastRadius",
];

/** One promise. Exactly one bound is given, in the metric's unit (spans in seconds, shares from 0 to 1). */
export interface Objective {
  readonly metric: string;
  /** `cluster`, `service/shop/frontend`, `deployment/shop/*`. */
  readonly of: string;
  readonly atLeast?: number;
  readonly atMost?: number;
}

export function objectiveMetric(name: string): ObjectiveMetric | undefined {
  return OBJECTIVE_METRICS.find((metric) => metric.name === name);
}

/** What a bound of this unit looks like, for messages. */
export function boundExpected(unit: ObjectiveUnit): string {
  switch (unit) {
    case "share":
      return 'expected a share between 0 and 1, or a percentage such as "99.5%"';
    case "s":
      return 'expected a duration such as "90s"';
    default:
      return "expected a number of at least 0";
  }
}

/** The bound in the metric's unit; undefined where it is none. */
export function boundValue(unit: ObjectiveUnit, written: number | string): number | undefined {
  switch (unit) {
    case "share":
      return shareValue(written);
    case "s": {
      const spanUs = typeof written === "string" ? parseDuration(written) : undefined;
      return spanUs === undefined || spanUs < 0 ? undefined : spanUs / SECOND;
    }
    default:
      return typeof written === "number" && written >= 0 ? written : undefined;
  }
}

function shareValue(written: number | string): number | undefined {
  const percent = typeof written === "string" ? /^([0-9]+(?:\.[0-9]+)?)%$/.exec(written) : null;
  const value =
    typeof written === "number" ? written : percent === null ? Number.NaN : Number(percent[1]) / 100;
  return value >= 0 && value <= 1 ? value : undefined;
}

/** The objectives of a checked scenario, in its order. */
export function compileObjectives(written: readonly ObjectiveWritten[]): Objective[] {
  return written.flatMap(({ metric, of = "cluster", atLeast, atMost }) => {
    const unit = objectiveMetric(metric)?.unit;
    const bound = atLeast ?? atMost;
    const value = unit === undefined || bound === undefined ? undefined : boundValue(unit, bound);
    if (value === undefined) return [];
    return [{ metric, of, ...(atLeast === undefined ? { atMost: value } : { atLeast: value }) }];
  });
}
