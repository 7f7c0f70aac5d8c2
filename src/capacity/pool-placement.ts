/** Lets the search for one pool place the pods that the scenario's failures displace, as a plan for all pools does. */

import { mustRecover } from "../assessment/judgement/required-recovery.ts";
import { nodeNamesOf } from "../cluster/failures/failure-targets.ts";
import type { ScenarioModel } from "../cluster/model/model.ts";
import { modelForPolicy } from "../cluster/under-policy.ts";
import { lossName } from "../outages/survivals.ts";
import { PlanCluster } from "../placement/pools/plan-cluster.ts";
import { loadPolicy } from "../policies/load.ts";
import { registryWith } from "../policies/registry.ts";
import { classifyFailure } from "../scenario/failure-classes.ts";
import type { Objective } from "../scenario/objectives.ts";
import { placeOf } from "./planned-drains.ts";

/**
 * `all` has each lasting loss of the scenario, and `strict` those after which no pod may stay Pending. The result is
 * undefined if something else changes the nodes or the pods during a run, because a placement cannot follow that.
 */
export async function poolPlacement(
  { model: given, policies: [policy] }: ScenarioModel,
  objectives: readonly Objective[],
): Promise<Record<"all" | "strict", PlanCluster> | undefined> {
  if (policy === undefined) return undefined;
  const model = modelForPolicy(given, policy);
  const { topology, requirements, actors, arrivals, rollouts } = model;
  if (
    model.clusters ||
    model.autoscaling?.nodes?.autoscaler ||
    actors.length + arrivals.length + rollouts.length > 0
  )
    return undefined;
  const hasObjective = objectives.some(
    ({ metric, of, atMost, under }) =>
      metric === "podsPendingAtEnd" && of === "cluster" && atMost === 0 && !under,
  );
  const needsAllPods =
    (requirements?.capacity ?? 1) === 1 &&
    !requirements?.capacityWithout.length &&
    !requirements?.except.length;
  const losses = model.failures.flatMap((failure) => {
    const { name, kind, targets, repairUs } = failure;
    const nodes = targets.map((one) => nodeNamesOf(topology, one));
    if (kind !== "power" || repairUs !== undefined || !nodes[0]?.length) return [];
    const { scope, of } = placeOf(topology, targets[0]);
    const outcome = { failure: name, occurred: [classifyFailure(failure, topology)] };
    const isStrict = hasObjective || (needsAllPods && mustRecover(outcome, requirements));
    return {
      name: targets.length === 1 ? lossName(scope, of) : name,
      scope,
      of,
      nodes: nodes.flat(),
      isStrict,
    };
  });
  const all = new PlanCluster(model, {
    profiles: policy.profiles,
    registry: registryWith(policy.file === undefined ? [] : [await loadPolicy(policy.file, policy.command)]),
    survive: [],
    losses,
    allowPending: requirements?.allowPending ?? [],
  });
  return { all, strict: all.with({ losses: losses.filter(({ isStrict }) => isStrict) }).inHardOrder() };
}
