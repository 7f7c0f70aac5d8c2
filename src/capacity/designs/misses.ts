/** States what the trials of a design have missed in the terms of the search. assessment/plan/design-trial.ts judges them. */

import type { Risk } from "../../assessment/challenge/risks.ts";
import { isOutage, type JudgedHarm } from "../../assessment/judgement/harms.ts";
import { secondsUntilCapacity } from "../../assessment/judgement/required-recovery.ts";
import { missedVerdictsOf, unmetHarmsOf, verdictsOf } from "../../assessment/plan/design-trial.ts";
import { DATA_METRICS, isUntested, type Verdict } from "../../experiments/runner/objectives.ts";
import type { LastingOutage } from "../../outages/survivals.ts";
import type { PendingPod } from "../../placement/pools/pending-pods.ts";
import type { FitResult } from "../../placement/pools/plan-cluster.ts";
import { isOnLatency, type Objective } from "../../scenario/objectives.ts";
import type { Goal } from "./goal.ts";
import type { SizingObstacle } from "./sizes.ts";
import type { DesignTrial } from "./trial.ts";

/** `objective` is an index into the goal's objectives. A `value` of null means no recovery, or no copy of the data. */
export type DesignMiss = { readonly failure?: string } & (
  | {
      readonly kind: "objective";
      readonly objective: number;
      readonly of: string;
      readonly value: number | null;
    }
  | { readonly kind: "unmeasured"; readonly objective: number }
  | { readonly kind: "outage"; readonly outage: LastingOutage }
  | { readonly kind: "noNodes" }
  | { readonly kind: "pending"; readonly pods: readonly PendingPod[] }
  | { readonly kind: "capacity" | "overload"; readonly fraction: number }
  | { readonly kind: "unluckyOrder"; readonly placement: FitResult }
  | { readonly kind: "placement"; readonly risk: Risk }
  | { readonly kind: "unreplaced"; readonly pods: number; readonly cause: string | undefined }
  | { readonly kind: "unsized"; readonly obstacle: SizingObstacle }
  | { readonly kind: "invalid"; readonly errors: readonly string[] }
);

/** The objectives of the goal, in their order, but perhaps with other bounds. */
export type Bounds = readonly Objective[];

export function missedObjectives(misses: readonly DesignMiss[]): number {
  return new Set(misses.flatMap((miss) => (miss.kind === "objective" ? miss.objective : []))).size;
}

export function isMissed(objective: number, misses: readonly DesignMiss[]): boolean {
  return misses.some((miss) => "objective" in miss && miss.objective === objective);
}

/** Several trials can have the same failure. Returns the one of their misses like `miss` that has the worst value. */
export function worstLike(miss: DesignMiss, misses: readonly DesignMiss[], bounds: Bounds): DesignMiss {
  if (miss.kind !== "objective") return miss;
  const sign = bounds[miss.objective]?.atMost === undefined ? -1 : 1;
  const cost = ({ value }: typeof miss): number => (value === null ? Infinity : sign * value);
  return misses
    .filter((other) => other.kind === "objective")
    .filter(({ objective, failure }) => objective === miss.objective && failure === miss.failure)
    .reduce((worst, other) => (cost(other) > cost(worst) ? other : worst), miss);
}

/** The names of the failures under which the nodes are too few. */
export function shortFailures(misses: readonly DesignMiss[]): DesignMiss["failure"][] {
  return misses.flatMap(({ kind, failure }) =>
    kind === "pending" || kind === "capacity" || kind === "overload" ? [failure] : [],
  );
}

/** The misses that more nodes do not change. */
export function lastingMisses(misses: readonly DesignMiss[], bounds: Bounds): DesignMiss[] {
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

/** What the trial reaches for one objective. A failure that did not affect its subject gives no value. */
export function valuesOf(objective: Objective, trial: DesignTrial): (number | null)[] {
  return verdictsOf(objective, trial).flatMap((verdict) =>
    verdict.met && verdict.value === null ? [] : [reached(verdict, trial)],
  );
}

/** The least bound that the trial would meet. That of an RTO also bounds the wait for the required capacity. */
function reached({ objective, value }: Verdict, { judged, recovery }: DesignTrial): number | null {
  return objective.metric === "rto" && value !== null
    ? Math.max(value, secondsUntilCapacity(judged, recovery))
    : value;
}

/**
 * The slowest recovery of the Services that have an RTO under this failure, or else of any Service. It is Infinity if one
 * does not recover, and undefined without traffic.
 */
export function recoverySeconds(trial: DesignTrial, goal: Goal): number | undefined {
  const values = goal.objectives.flatMap((objective) =>
    objective.metric === "rto" ? valuesOf(objective, trial) : [],
  );
  if (values.length > 0) return Math.max(...values.map((value) => value ?? Infinity));
  const rto = trial.outcome?.rto;
  if (rto == null) return undefined;
  return rto.course === "recovers"
    ? Math.max(rto.value, secondsUntilCapacity(trial.judged, trial.recovery))
    : Infinity;
}

export function missesIn(trial: DesignTrial, bounds: Bounds): DesignMiss[] {
  const { findings, failure } = trial;
  const misses = bounds.flatMap((bound, objective) =>
    missedVerdictsOf(bound, trial, bounds).map(
      (verdict): DesignMiss =>
        verdict.runs === 0 && isOnLatency(bound)
          ? { kind: "unmeasured", objective }
          : { kind: "objective", objective, of: verdict.of, value: reached(verdict, trial) },
    ),
  );
  const harms = unmetHarmsOf(trial, bounds);
  const has = (kind: JudgedHarm["kind"]): boolean => harms.some((harm) => harm.kind === kind);
  for (const { kind, of } of harms.filter(isOutage)) misses.push({ kind: "outage", outage: { kind, of } });
  if (has("unreplaced") || has("leaderless"))
    misses.push({ kind: "unreplaced", pods: findings.stranded, cause: findings.cause });
  if (has("capacity")) misses.push({ kind: "capacity", fraction: trial.carried });
  if (has("pending")) misses.push({ kind: "pending", pods: findings.left });
  // It comes first, because it is the cause of the others.
  if (misses.length > 0 && trial.isOverloaded && trial.carried < 1)
    misses.unshift({ kind: "overload", fraction: trial.carried });
  return misses.map((miss) => ({ ...miss, failure: failure.name }));
}

/** `seatrial run` counts an objective as missed if no run has its metric. */
export function unmeasured(trials: readonly DesignTrial[], bounds: Bounds): DesignMiss[] {
  return bounds.flatMap((bound, objective): DesignMiss | [] =>
    bound.of !== "*" &&
    !bound.of.startsWith("etcd") &&
    trials.every(({ summary }) => isUntested(bound, summary))
      ? { kind: "unmeasured", objective }
      : [],
  );
}
