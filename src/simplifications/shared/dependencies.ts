/**
 * The test that the simplifications share which leave out a dependency that the manifests show: did the run lose what is
 * needed, at a time when it was needed?
 *
 * For example, `web` pulls its image from a registry that runs in the cluster, and one failure takes the registry's only pod
 * and one of the three pods of `web`. Only new pods need the registry, and the two survivors serve the requests. The run has
 * therefore relied on `lostAddOn` for the metric `fullCapacity`, but not for its RTO.
 */

import { hasTrait } from "../../base/failures/failure-kinds.ts";
import { isQuorumOutage } from "../../base/metrics/conditions.ts";
import type { FailureRow } from "../../base/metrics/replication.ts";
import type { Micros } from "../../base/units/time.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { Service } from "../../kube/api/services.ts";
import type { OutageRun } from "../../outages/recovery-time.ts";
import type { CompiledInput } from "../../scenario/evidence/compiled-input.ts";
import { nameOf } from "../../scenario/evidence/service-graph.ts";
import type { Claim, Simplification, Use } from "./definition.ts";
import { madeCallsOf, type SharedFacts } from "./facts.ts";
import {
  conditionsOf,
  type FailurePeriod,
  hasTerminatedPods,
  lostPodsAt,
  podLossesOf,
  waitsForPods,
} from "./run-queries.ts";

/** Its claim is that the users work without what they need. */
export interface Dependency extends Claim {
  /** The dependent workloads. `cluster` stands for all. */
  readonly users: readonly string[];
  readonly needs: Needed;
  /** Set if only new pods need it. */
  readonly isForStart?: true;
}

/** What a run must lose to break a dependency. */
export type Needed =
  /** It is broken from the start. */
  | { readonly kind: "absent" }
  | { readonly kind: "node"; readonly name: string }
  /** It breaks when all these nodes are lost. */
  | { readonly kind: "someNode"; readonly names: readonly string[] }
  /** It breaks when etcd has no leader for longer than this. */
  | { readonly kind: "quorum"; readonly toleratedUs: Micros }
  /** It breaks when a drain or a rollout stops one of its pods. */
  | { readonly kind: "noTermination"; readonly workload: string }
  /** It breaks when a node autoscaler adds a node. */
  | { readonly kind: "noScaleUp" }
  /** Without `centre`, the input does not say which one it is. */
  | { readonly kind: "centre"; readonly centre?: number | undefined }
  /** `somePod` breaks when all their pods are lost, and `everyPod` when the node of one of them vanishes. */
  | { readonly kind: "somePod" | "everyPod"; readonly workloads: readonly string[] };

/** Completes a simplification whose evidence is the dependencies that `find` returns. Without requests, none matters. */
export function fromDependencies<Found extends Dependency>(
  find: (input: CompiledInput) => Found[],
): Required<Pick<Simplification<Found>, "detect" | "nodesToRecord" | "reliedOn">> {
  return {
    detect: (input) => (input.model.traffic.length === 0 ? [] : find(input)),
    nodesToRecord({ needs }) {
      if (needs.kind === "node") return [needs.name];
      return needs.kind === "someNode" ? needs.names : [];
    },
    reliedOn: (run, { evidence, facts }) =>
      evidence.flatMap((dependency) =>
        periodsWithout(dependency.needs, run, facts).flatMap((period) => usesDuring(period, dependency, run)),
      ),
  };
}

/** Returns the uses that follow if the dependency is broken in this period. */
function usesDuring(period: FailurePeriod, dependency: Dependency, run: OutageRun): Use[] {
  const { id, text, users, isForStart } = dependency;
  if (!isForStart) return users.map((of) => ({ id, of, text }));
  return recoveriesDuring(period, dependency, run).flatMap((row) => waitsForNewPods(row, period, dependency));
}

/** What only new pods need matters to the recoveries whose replacements were scheduled before it was back. */
export function recoveriesDuring(
  { endedUs: restoredUs }: FailurePeriod,
  { users }: Dependency,
  run: OutageRun,
): FailureRow[] {
  return run.failures
    .filter(({ workload }) => users.includes("cluster") || users.includes(workload))
    .filter(({ atUs, stages }) => atUs + (stages.scheduled ?? 0) < (restoredUs ?? Infinity));
}

/** Returns a use of the claim for each part of the recovery that needed a new pod after the dependency broke. */
export function waitsForNewPods(row: FailureRow, { atUs: brokenUs }: FailurePeriod, claim: Claim): Use[] {
  // The surviving pods can work off a backlog before any replacement exists.
  const requestsNeededNewPod = row.users?.some(({ stage }) => stage === "podsReady");
  const neededFromUs = row.atUs + (requestsNeededNewPod ? 0 : (row.stages.scheduled ?? Infinity));
  return waitsForPods([row], Math.max(brokenUs, neededFromUs), claim);
}

const WHOLE_RUN: FailurePeriod = { atUs: 0, endedUs: null };

/** Returns the periods in which the run lacked what a dependency needs. */
export function periodsWithout(needs: Needed, run: OutageRun, facts: SharedFacts): readonly FailurePeriod[] {
  switch (needs.kind) {
    case "absent":
      return [WHOLE_RUN];
    case "noTermination":
      return hasTerminatedPods(run, needs.workload) ? [WHOLE_RUN] : [];
    case "noScaleUp":
      return conditionsOf(run, "nodes", "nodesAdded").length > 0 ? [WHOLE_RUN] : [];
    case "node":
      return (run.facts.nodeLosses ?? []).filter(({ name }) => name === needs.name);
    case "someNode":
      return periodsWithoutNodes(needs.names, run);
    case "quorum":
      return conditionsOf(run, "etcd", "noLeader")
        .filter((row) => isQuorumOutage(row) && (row.untilUs ?? Infinity) - row.fromUs > needs.toleratedUs)
        .map(({ fromUs, untilUs }) => ({ atUs: fromUs, endedUs: untilUs }));
    case "centre":
      return periodsWithoutCentre(needs.centre, run);
    case "somePod":
      return periodsWithoutWorkloads(needs.workloads, run, facts);
    case "everyPod":
      return podLossesOf(run, needs.workloads).filter(
        ({ kind, lostClusters }) => !lostClusters && (kind === "power" || kind === "isolate"),
      );
  }
}

/** Returns the losses of nodes with which the last of the named ones was lost. */
function periodsWithoutNodes(names: readonly string[], run: OutageRun): FailurePeriod[] {
  const needed = new Set(names);
  const losses = (run.facts.nodeLosses ?? []).filter(({ name }) => needed.has(name));
  return losses.filter(({ atUs }) => {
    const active = losses.filter((loss) => loss.atUs <= atUs && atUs < (loss.endedUs ?? Infinity));
    return new Set(active.map(({ name }) => name)).size === needed.size;
  });
}

/**
 * Returns the periods in which a working centre could not reach the needed one. If the input does not say which one that is,
 * any centre that is down counts.
 */
function periodsWithoutCentre(needed: number | undefined, run: OutageRun): FailurePeriod[] {
  // Another cluster has its own gateways and load balancers.
  if (run.facts.usedStandby || run.failures.every(({ lostClusters }) => lostClusters)) return [];
  return (run.facts.centreLosses ?? []).filter(({ centres: unreachable, down, seenFrom }) => {
    if (down.includes(seenFrom)) return false;
    return unreachable.some((centre) => (needed === undefined ? down.includes(centre) : centre === needed));
  });
}

/** Returns the periods in which none of the workloads served. A store is taken to stop with the majority of its pods. */
function periodsWithoutWorkloads(
  workloads: readonly string[],
  run: OutageRun,
  { stores }: SharedFacts,
): FailurePeriod[] {
  const isStoppedBy = ({ atUs, kind }: FailureRow, workload: string): boolean => {
    const podCount = run.facts.workloadPods?.find(({ of }) => of === workload)?.countBefore ?? Infinity;
    // A drain can evict the replicas one after the other.
    if (podCount > 1 && hasTrait(kind, "isMaintenance")) return false;
    const lostCount = lostPodsAt(podLossesOf(run, [workload]), atUs);
    const isStore = stores.some((store) => store.workloads.includes(workload));
    return isStore ? 2 * lostCount > podCount : lostCount >= podCount;
  };
  return podLossesOf(run, workloads)
    .filter((row) => workloads.every((workload) => isStoppedBy(row, workload)))
    .map(({ atUs, capacity }) => ({ atUs, endedUs: atUs + (capacity?.fullUs ?? Infinity) }));
}

export function callsTo(service: Service, model: Model) {
  return madeCallsOf(model).filter((call) => `${call.namespace}/${call.service}` === nameOf(service));
}
