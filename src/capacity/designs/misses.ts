/** Says from its trials why a design does not pass. */
import {
  DATA_METRICS,
  evaluateObjectives,
  isUntested,
  type Verdict,
} from "../../experiments/runner/objectives.js";
import type { Outage } from "../../outages/survivals.js";
import type { Objective } from "../../scenario/objectives.js";
import type { PendingPod } from "../../snapshot/pools/pending-pods.js";
import type { Basis } from "./basis.js";
import { type Goal, isAmong } from "./goal.js";
import type { Obstacle } from "./sizes.js";
import { isIntact, type Trial } from "./trial.js";

/** `objective` is an index into the goal's objectives. A `value` of null means no recovery, or no copy of the data. */
export type Miss = { readonly failure?: string } & (
  | {
      readonly kind: "objective";
      readonly objective: number;
      readonly of: string;
      readonly value: number | null;
    }
  | { readonly kind: "unmeasured"; readonly objective: number }
  | { readonly kind: "outage"; readonly outage: Outage }
  | { readonly kind: "noNodes" }
  | { readonly kind: "pending"; readonly pods: readonly PendingPod[] }
  | { readonly kind: "capacity"; readonly fraction: number }
  | { readonly kind: "unreplaced"; readonly pods: number; readonly cause: string | undefined }
  | { readonly kind: "unsized"; readonly obstacle: Obstacle }
  | { readonly kind: "invalid"; readonly errors: readonly string[] }
);

/** The objectives of the goal, in their order, but perhaps with other bounds. */
export type Bounds = readonly Objective[];

export function missedObjectives(misses: readonly Miss[]): number {
  return new Set(misses.flatMap((miss) => (miss.kind === "objective" ? miss.objective : []))).size;
}

export function isMissed(objective: number, misses: readonly Miss[]): boolean {
  return misses.some((miss) => "objective" in miss && miss.objective === objective);
}

/** The names of the failures under which the nodes are too few. */
export function shortFailures(misses: readonly Miss[]): Miss["failure"][] {
  return misses.flatMap(({ kind, failure }) => (kind === "pending" || kind === "capacity" ? [failure] : []));
}

/** The misses that more nodes do not change. */
export function lastingMisses(misses: readonly Miss[], bounds: Bounds): Miss[] {
  const short = shortFailures(misses);
  return misses.filter((miss) => {
    if (miss.kind !== "objective") return miss.kind === "unreplaced";
    const metric = bounds[miss.objective]?.metric ?? "";
    // Pods that are still Pending did not delay a recovery that has happened.
    return (
      DATA_METRICS.includes(metric) ||
      (metric === "rto" && miss.value !== null) ||
      !short.includes(miss.failure)
    );
  });
}

/** The verdicts on one objective. A failure that did not affect its subject gives none. */
export function verdictsOf(objective: Objective, trial: Trial, goal: Goal): Verdict[] {
  const { failure, policy, summary, caches } = trial;
  if (!isAmong(objective.under, failure) || isUntested(objective, summary)) return [];
  const verdicts = evaluateObjectives([objective], [policy], summary, {
    separateFailures: [],
    failures: [failure],
    caches,
  });
  const capacitySeconds = secondsUntilCapacity(trial, goal);
  return verdicts.flatMap((verdict) => {
    if (verdict.untested !== undefined || (verdict.met && verdict.value === null)) return [];
    if (objective.metric !== "rto" || verdict.value === null) return verdict;
    const value = Math.max(verdict.value, capacitySeconds);
    return value === verdict.value
      ? verdict
      : { ...verdict, value, met: value <= (objective.atMost ?? Infinity) };
  });
}

/**
 * The slowest recovery of the Services that have an RTO under this failure, or else of any Service. It is Infinity if one
 * does not recover, and undefined without traffic.
 */
export function recoverySeconds(trial: Trial, goal: Goal): number | undefined {
  const verdicts = goal.objectives.flatMap((one) =>
    one.metric === "rto" ? verdictsOf(one, trial, goal) : [],
  );
  if (verdicts.length > 0) return Math.max(...verdicts.map(({ value }) => value ?? Infinity));
  const rto = trial.outcome?.rto;
  if (rto == null) return undefined;
  return rto.course === "recovers" ? Math.max(rto.value, secondsUntilCapacity(trial, goal)) : Infinity;
}

/** Without a load model, a few pods answer all requests. A recovery counts only once there is capacity for the others. */
function secondsUntilCapacity(trial: Trial, goal: Goal): number {
  const times = trial.growth.map((fits) => {
    // If the capacity is never reached, `shortfallsIn` reports that.
    const needed = Math.min(capacityUnder(trial, goal), fits.at(-1)?.fraction ?? 0);
    return fits[fits.findLastIndex(({ fraction }) => fraction < needed) + 1]?.seconds ?? 0;
  });
  return Math.max(0, ...times);
}

export function missesIn(trial: Trial, basis: Basis, goal: Goal, bounds: Bounds): Miss[] {
  const objectives = bounds.flatMap((one, objective) =>
    verdictsOf(one, trial, goal).flatMap(({ met, of, value }): Miss | [] =>
      met ? [] : { kind: "objective", objective, of, value },
    ),
  );
  const others =
    isIntact(trial) || isAmong(goal.recovered, trial.failure) ? shortfallsIn(trial, basis, goal) : [];
  return [...objectives, ...others].map((miss) => ({ ...miss, failure: trial.failure.name }));
}

/** `seatrial run` counts an objective as missed if no run has its metric. */
export function unmeasured(trials: readonly Trial[], bounds: Bounds): Miss[] {
  return bounds.flatMap((one, objective): Miss | [] =>
    one.of !== "*" && !one.of.startsWith("etcd") && trials.every(({ summary }) => isUntested(one, summary))
      ? { kind: "unmeasured", objective }
      : [],
  );
}

/** If an RTO says what must recover from a failure, other Services may stay down, and so may a store that no design places. */
function isTolerated({ kind, of }: Outage, { failure }: Trial, { stores }: Basis, goal: Goal): boolean {
  const hasObjective = goal.objectives.some(
    ({ metric, under }) => metric === "rto" && isAmong(under, failure),
  );
  const isOwn = of === "etcd" || stores.some((store) => store.of === of && store.isPlaced);
  return goal.source !== "survive" && hasObjective && !isOwn && kind !== "down";
}

function capacityUnder({ losesHome }: Trial, { capacity }: Goal): number {
  return losesHome ? capacity : 1;
}

function shortfallsIn(trial: Trial, basis: Basis, goal: Goal): Miss[] {
  const { findings, caches } = trial;
  const { left, stranded, cause, outages, clusters } = findings;
  const [fraction, capacity] = [trial.carried, capacityUnder(trial, goal)];
  // The pods that may stay Pending count against the nodes too, so the Pending pods decide instead.
  const { allowPending = [] } = basis.opened.parsed.scenario.spec.plan ?? {};
  const mayWait =
    allowPending.length > 0 && capacity === 1 && trial.outcome?.carriedLoad?.bottleneck?.resource !== "pods";
  const required = outages.filter(
    (one) => !isTolerated(one, trial, basis, goal) && !(one.kind === "data" && caches.includes(one.of)),
  );
  return [
    ...required.map((outage): Miss => ({ kind: "outage", outage })),
    ...(stranded > 0 || cause !== undefined ? [{ kind: "unreplaced", pods: stranded, cause } as const] : []),
    ...(fraction < capacity && !mayWait ? [{ kind: "capacity", fraction } as const] : []),
    ...(left.length > 0 && (capacity === 1 || clusters !== undefined)
      ? [{ kind: "pending", pods: left } as const]
      : []),
  ];
}
