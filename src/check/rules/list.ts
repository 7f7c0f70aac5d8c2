/** The rules of `seatrial check`. A rule names a root cause, and its name never changes. */
import { fail } from "../../base/assert.ts";
import type { Finding } from "../../base/check/result.ts";
import { brokenPods } from "./broken-pods.ts";
import { budgetAllowsAll } from "./budget-allows-all.ts";
import { budgetWithoutPods } from "./budget-without-pods.ts";
import { controlPlaneLost } from "./control-plane-lost.ts";
import { drainBlocked } from "./drain-blocked.ts";
import { drainOutage } from "./drain-outage.ts";
import { drainTooSlow } from "./drain-too-slow.ts";
import { insufficientCapacity } from "./insufficient-capacity.ts";
import { longLivedConnections } from "./long-lived-connections.ts";
import { missingPrestop } from "./missing-prestop.ts";
import { missingReadinessProbe } from "./missing-readiness-probe.ts";
import { noFailover } from "./no-failover.ts";
import { objectiveMissed } from "./objective-missed.ts";
import { operatorUnavailable } from "./operator-unavailable.ts";
import { partitionsUnavailable } from "./partitions-unavailable.ts";
import { pinnedPlacement } from "./pinned-placement.ts";
import { podsPending } from "./pods-pending.ts";
import { quorumNotSpread } from "./quorum-not-spread.ts";
import { quorumSize } from "./quorum-size.ts";
import { replacementBlocked } from "./replacement-blocked.ts";
import { replicasNotSpread } from "./replicas-not-spread.ts";
import { rolloutOutage } from "./rollout-outage.ts";
import { rolloutStuck } from "./rollout-stuck.ts";
import type { Detection, Rule } from "./rule.ts";
import { serviceDown } from "./service-down.ts";
import { shardLost } from "./shard-lost.ts";
import { sharedVolume } from "./shared-volume.ts";
import { singleReplica } from "./single-replica.ts";
import { singleVolume } from "./single-volume.ts";
import { spotNodesOnly } from "./spot-nodes-only.ts";
import { unhealthyNode } from "./unhealthy-node.ts";
import { unreachablePort } from "./unreachable-port.ts";
import { webhookDown } from "./webhook-down.ts";

/** An outage belongs to the first rule in this list that explains it. */
export const RULES = {
  "spot-nodes-only": spotNodesOnly,
  "shared-volume": sharedVolume,
  "shard-lost": shardLost,
  "no-failover": noFailover,
  "quorum-size": quorumSize,
  "pinned-placement": pinnedPlacement,
  "quorum-not-spread": quorumNotSpread,
  "single-volume": singleVolume,
  "single-replica": singleReplica,
  "replicas-not-spread": replicasNotSpread,
  "operator-unavailable": operatorUnavailable,
  "partitions-unavailable": partitionsUnavailable,
  "service-down": serviceDown,
  "unreachable-port": unreachablePort,
  "drain-blocked": drainBlocked,
  "drain-too-slow": drainTooSlow,
  "drain-outage": drainOutage,
  "budget-without-pods": budgetWithoutPods,
  "budget-allows-all": budgetAllowsAll,
  "rollout-stuck": rolloutStuck,
  "rollout-outage": rolloutOutage,
  "missing-readiness-probe": missingReadinessProbe,
  "missing-prestop": missingPrestop,
  "long-lived-connections": longLivedConnections,
  "replacement-blocked": replacementBlocked,
  "control-plane-lost": controlPlaneLost,
  "insufficient-capacity": insufficientCapacity,
  "pods-pending": podsPending,
  "objective-missed": objectiveMissed,
  "broken-pods": brokenPods,
  "unhealthy-node": unhealthyNode,
  "webhook-down": webhookDown,
} as const satisfies Record<string, Rule>;

export type RuleName = keyof typeof RULES;

export const RULE_NAMES = Object.keys(RULES) as RuleName[];

export function ruleOf({ rule }: Pick<Finding, "rule">): Rule {
  return RULES[rule as RuleName] ?? fail(`${rule} is a rule`);
}

/** Runs one kind of detection for every rule, and adds the rule's name to what it finds. */
export function detectAll<Found extends object>(
  run: (detect: Detection, rule: RuleName) => readonly Found[] | undefined,
): (Found & { readonly rule: RuleName })[] {
  return RULE_NAMES.flatMap((rule) =>
    (run(RULES[rule].detect, rule) ?? []).map((found) => ({ ...found, rule })),
  );
}

/** Like `detectAll`, but it stops at the first rule that finds something. */
export function detectFirst<Found extends object>(
  run: (detect: Detection) => Found | undefined,
): (Found & { readonly rule: RuleName }) | undefined {
  for (const rule of RULE_NAMES) {
    const found = run(RULES[rule].detect);
    if (found !== undefined) return { ...found, rule };
  }
  return undefined;
}
