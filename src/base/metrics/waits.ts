/** The distribution of waits in one run, as a histogram that is small enough to keep and can be added up over runs. */
import { METRICS } from "./metric-table.ts";
import type { MetricRef } from "./ranking.ts";
import { parseSubject } from "./subject.ts";

/** Whether this is the wait of a single workload, priority or queue. */
export function isWaitOfGroup({ metric, of }: MetricRef): boolean {
  const isWait = METRICS.Scenario.find(metric)?.subjects.includes("queue") === true;
  return isWait && !["cluster", "namespace"].includes(parseSubject(of).kind);
}

export interface WaitHistogram {
  /** A pod waits until it is bound to a node, and a job for as long as it has no pod on a node. */
  readonly unit: "pod" | "job";
  /** `cluster`, or a workload, priority or queue. */
  readonly of: string;
  /** The waits that ended. A bucket holds those up to its index in `WAIT_BUCKETS_S`. Empty buckets are left out. */
  readonly buckets: readonly (readonly [index: number, count: number])[];
  /** The number of waits that did not end with a start. */
  readonly censored: number;
}

/** The R20 series of ISO 3, in which each number is about 12 % larger than the one before. */
const STEPS = [
  100, 112, 125, 140, 160, 180, 200, 224, 250, 280, 315, 355, 400, 450, 500, 560, 630, 710, 800, 900,
];

/** The upper bounds of the buckets, from 10 ms to 28 years. */
export const WAIT_BUCKETS_S: readonly number[] = Array.from({ length: 11 }, (_, decade) =>
  STEPS.map((step) => Number(`${step}e${decade - 4}`)),
).flat();
