/**
 * Applies a plan's placement test to the nodes that a scenario has, so that `run` and `plan` agree on whether they are enough.
 *
 * A run shows one order of the pods. For example, two nodes of 4 cores are left for a pod of 3 cores and two of 2 cores. They fit
 * if the large pod gets a node first. If the small pods come first, each takes a node of its own, and the large one stays
 * Pending. A plan rejects such nodes, so no report may say that they can hold all the workloads.
 *
 * The answer depends only on the files. A shard stores it for `seatrial merge`.
 */

import type { LossFits } from "../assessment/survivors.ts";
import { present } from "../base/assert.ts";
import { hasTrait } from "../base/failures/failure-kinds.ts";
import { isStep } from "../base/step-kinds.ts";
import { sortTexts } from "../base/units/lists.ts";
import { nodeNamesOf } from "../cluster/failures/failure-targets.ts";
import { overlapping, turnsOf } from "../cluster/horizon/failure-turns.ts";
import { varies } from "../cluster/load/rules/demand.ts";
import type { FailureModel } from "../cluster/model/failures.ts";
import { failuresWith } from "../cluster/model/failures.ts";
import type { Model, ScenarioModel } from "../cluster/model/model.ts";
import { modelForPolicy } from "../cluster/under-policy.ts";
import type { FollowUpOptions } from "../experiments/execution/kind.ts";
import { topControllers } from "../kube/rules/snapshot/workloads.ts";
import { subjectOf } from "../kube/rules/workload-kinds.ts";
import type { NamedLoss } from "../outages/survivals.ts";
import type { LossFit } from "../outages/survivor-types.ts";
import { podKey } from "../placement/cluster.ts";
import type { PendingPod } from "../placement/pools/pending-pods.ts";
import { PlanCluster } from "../placement/pools/plan-cluster.ts";
import type { ScenarioSpec } from "../scenario/schema/scenario.ts";
import { replicasToday } from "./autoscaled-replicas.ts";
import { allowedPending } from "./plan-requirements.ts";
import { sizingOf } from "./sizing.ts";

/**
 * Tests each loss of a centre or site under the first policy. Returns undefined if the test cannot describe the cluster, or was
 * interrupted. A policy from a user's file is left out, because an error in it has to fail a run, and not the report.
 */
export async function lossFitsOf(
  { model: given, policies }: ScenarioModel,
  spec: ScenarioSpec,
  { signal, onSearching }: Pick<FollowUpOptions, "signal" | "onSearching"> = {},
): Promise<LossFits | undefined> {
  const policy = present(policies[0], "a scenario has a policy");
  const model = modelForPolicy(given, policy);
  const turns = turnsOf(model);
  const tested = turns
    .map((turn) => ({ turn, losses: lossesIn(turn, model) }))
    .filter(({ losses }) => losses.length > 0);
  if (tested.length === 0 || policy.file !== undefined || !isDescribed(model)) return undefined;

  const { profiles } = policy;
  const today = model.autoscaling?.horizontal && replicasToday(model, [], 100, true);
  const allowPending = allowedPending(spec);
  const cluster = new PlanCluster(sizingOf(model.objects, profiles, { today }).applyTo(model), {
    profiles,
    survive: [],
    allowPending,
    allowPendingIfEvicted: spec.plan?.allowPendingIfEvicted ?? [],
  }).inHardOrder();

  const pendingAfter = new Map<string, readonly PendingPod[]>();
  let open = [...new Map(tested.flatMap(({ losses }) => losses).map((loss) => [loss.name, loss])).values()];
  // The losses share their placements, but the test ends at the first that leaves a pod Pending.
  while (open.length > 0) {
    await onSearching?.();
    if (signal?.aborted === true) return undefined;
    const remaining = cluster.with({ losses: open });
    const answer = remaining.isProvenByCounting({}) ? undefined : remaining.answer({});
    if (answer === undefined || answer.fits) break;

    // Pods that are Pending while nothing has failed count against every loss.
    const { lost } = answer;
    for (const { name } of open) if (name === (lost ?? name)) pendingAfter.set(name, answer.left);
    open = open.filter(({ name }) => !pendingAfter.has(name));
  }
  const workloadOf = pendingAfter.size > 0 ? workloadsByPod(cluster) : new Map<string, string>();
  return {
    policy: policy.name,
    losses: tested.map(({ turn, losses }) => ({
      ...(turns.length > 1 && { failure: turn.name }),
      fit: {
        ...shortfallOf(
          losses.flatMap(({ name }) => pendingAfter.get(name) ?? []),
          workloadOf,
        ),
        ...(allowPending.length > 0 && { allowsPending: true }),
      },
    })),
  };
}

/** Returns the sets of nodes that are down together in the runs of a failure, if they include a centre and leave a node. */
function lossesIn(turn: FailureModel, model: Model): NamedLoss[] {
  const failures = failuresWith(turn, model).filter(({ kind }) => hasTrait(kind, "disruptsPods"));
  const targets = failures.flatMap((failure) => failure.targets);
  const areKnown =
    failures.every(({ occurrence }) => occurrence.kind === "at") &&
    targets.every(({ kind }) => kind !== "nodeOf");
  if (!areKnown || !targets.some(({ kind }) => kind === "centre" || kind === "site")) return [];
  return overlapping(failures).flatMap((together): NamedLoss | [] => {
    const lost = together.flatMap((failure) => failure.targets);
    const nodes = sortTexts([...new Set(lost.flatMap((target) => nodeNamesOf(model.topology, target)))]);
    // Failures that take the same nodes, such as a power cut and an isolation, are one loss.
    const name = nodes.join();
    const isPartial = nodes.length > 0 && nodes.length < model.topology.nodes.length;
    return isPartial ? { name, scope: "centre", of: name, nodes } : [];
  });
}

/** The test has one cluster with fixed pools and pods. A plan too leaves everything else to its simulations. */
function isDescribed(model: Model): boolean {
  const {
    clusters,
    topology,
    autoscaling,
    load,
    arrivals,
    rollouts,
    actors,
    objects,
    downNodes = [],
  } = model;
  const isScaledByTraffic =
    objects.some(({ kind }) => kind === "HorizontalPodAutoscaler") &&
    [...(load?.users.values() ?? [])].some(({ demand }) => varies(demand));
  return (
    clusters === undefined &&
    autoscaling?.nodes?.autoscaler === undefined &&
    !isScaledByTraffic &&
    arrivals.length + rollouts.length + downNodes.length === 0 &&
    topology.nodes.some(({ pool }) => pool !== "") &&
    topology.nodes.every(({ joinsAtUs }) => joinsAtUs === undefined) &&
    !actors.some(({ steps }) => steps.some(({ kind }) => isStep(kind, "changesCapacity")))
  );
}

function workloadsByPod(cluster: PlanCluster): Map<string, string> {
  const { objects } = cluster.expand({});
  const controllerAbove = topControllers(objects);
  return new Map(
    objects.flatMap((object) =>
      object.kind === "Pod" ? [[podKey(object), subjectOf(controllerAbove(object) ?? object)]] : [],
    ),
  );
}

function shortfallOf(pods: readonly PendingPod[], workloadOf: ReadonlyMap<string, string>): LossFit {
  const workloads = pods.map(({ pod }) => workloadOf.get(pod) ?? `pod/${pod}`);
  const lacking = pods
    .flatMap(({ reasons }) => reasons?.filters ?? [])
    .flatMap((reason) => (reason.code === "resource" ? reason.resource : []));
  return {
    pending: [...new Set(workloads)],
    ...(lacking.length > 0 && { lacking: sortTexts([...new Set(lacking)]) }),
  };
}
