/** Decides whether a plan is far enough above its lower bound to look for a second answer, and whether one saves enough. */

import type { BlockedOperation } from "../../base/operations.ts";
import type { Counts } from "../../placement/pools/counts.ts";
import { placementRuleOf } from "../../remedies/fixes/isolation.ts";
import type { Question } from "../../remedies/safety.ts";
import { type Blocker, blockersOf } from "../blockers.ts";
import type { SupplyPool } from "../months/procurement.ts";
import { poolsFrom } from "../months/schedule.ts";
import type { Timeline } from "../months/timeline.ts";
import { Planner } from "../plan.ts";
import { workersIn } from "../pools.ts";
import { RemovableRules } from "../removable-rules.ts";
import { plannerWithout, type RuleCosts } from "../rule-costs.ts";
import { withoutAnyRules } from "../rules.ts";
import { solve } from "../search/solver.ts";
import { costOf, countsOf, EPSILON, pointOf } from "../search/space.ts";
import type { PlanSetup } from "../setup.ts";

/** What one version of the files is planned with. */
export interface Plannable {
  readonly setup: PlanSetup;
  /** The planner for today, or for the peak in a plan by month. */
  readonly planner: Planner;
  /** Only a plan by month has a timeline, and pools in `supply`. */
  readonly timeline: Timeline | undefined;
  readonly supply: readonly SupplyPool[];
  /** The nodes that stay in any case. Only the others are compared with the bound, because only they are ordered. */
  readonly owned: Counts;
}

export interface Sized extends Plannable {
  readonly counts: Counts;
}

/** What keeps a plan far above its lower bound. */
export interface Excess {
  /** The nodes that the sums of the requests allow, without gaps and placement rules. */
  readonly boundNodes: number;
  /**
   * `rule` is the name of an entry of `spec.isolation` that constrains the workload. The list is empty if the plan's
   * dearest rule explains the last node.
   */
  readonly blockers: readonly (Blocker & { readonly rule?: string })[];
  /** Set if the fewer nodes that changes allow would block this operation, so that they are not offered. */
  readonly blocks?: BlockedOperation;
  /** The changes that would save more nodes, and that the manifests speak against. `--unsafe-fixes` includes them. */
  readonly leftOut?: readonly {
    readonly of: string;
    readonly summary: string;
    readonly questions: readonly Question[];
  }[];
}

/** A plan gets a second answer if it is this factor and this many nodes above its lower bound. */
const [EXCESS_FACTOR, EXCESS_NODES] = [1.25, 2];
/** One node can be luck in the search, and is not worth a patch. */
export const SAVED_NODES_MIN = 2;

/** Returns undefined if the plan is near its lower bound. That ignores the placement rules, because a change can relax them. */
export async function excessOf(
  { setup, planner, counts, owned }: Sized,
  ruleCosts: RuleCosts | undefined,
): Promise<Excess | undefined> {
  const { cluster, task, space } = planner;
  // Several clusters have objects of their own, so their bound keeps the rules.
  const objects = cluster.parts[0] === cluster && withoutAnyRules(cluster.objects, new Set());
  const relaxed = objects ? new Planner(cluster.with({ objects }), task) : planner;
  const point = (await solve({ ...relaxed.space, pools: poolsFrom(relaxed, owned) }))?.point;
  if (point === undefined) return undefined;
  const bound = countsOf(space, point);
  const nodesOf = (nodes: Counts): number => workersIn(setup.pools, nodes);
  const isFar = [nodesOf, (nodes: Counts) => costOf(space, pointOf(space, nodes))].some(
    (measure) => measure(counts) - measure(owned) >= EXCESS_FACTOR * (measure(bound) - measure(owned)),
  );
  if (!isFar || nodesOf(counts) < nodesOf(bound) + EXCESS_NODES) return undefined;
  const withoutDearestRule =
    ruleCosts &&
    plannerWithout(ruleCosts.dearest.rules, {
      planner,
      rules: new RemovableRules(setup.model, setup.policy.without),
    });
  const blockers = blockersOf(planner, counts, owned, withoutDearestRule).map((blocker) => {
    const rule =
      blocker.cause === "size" || blocker.cause === "preemptible"
        ? undefined
        : placementRuleOf(setup.model, blocker.of);
    return rule ? { ...blocker, rule: rule.name } : blocker;
  });
  return blockers.length > 0 || ruleCosts ? { boundNodes: nodesOf(bound), blockers } : undefined;
}

/** Whether no further change can save enough. */
export function isNearBound(sized: Sized, { boundNodes }: Excess): boolean {
  return nodeCountOf(sized) < boundNodes + EXCESS_NODES;
}

/** The two plans may have different pools. */
export function savesEnough(saving: Sized, than: Sized): boolean {
  return isCheaper(saving, than) && nodeCountOf(saving) <= nodeCountOf(than) - SAVED_NODES_MIN;
}

export function isCheaper(sized: Sized, than: Sized): boolean {
  const priceOf = ({ planner: { space }, counts }: Sized): number => costOf(space, pointOf(space, counts));
  return priceOf(sized) * (1 + EPSILON) < priceOf(than);
}

export function nodeCountOf({ setup, counts }: Sized): number {
  return workersIn(setup.pools, counts);
}
