/** Describes the steps of runbooks in a few words, which complete "time to ...". */

import { unreachable } from "../../base/assert.ts";
import type { FailureTarget } from "../../base/failures/targets.ts";
import { qualifiedName } from "../../base/metrics/subject.ts";
import { isStep } from "../../base/step-kinds.ts";
import { countText, listText, nameText } from "../../base/words.ts";
import type { Topology } from "../../topology/topology.ts";
import { storeOf, storeRulesOf } from "../applications/rules/places.ts";
import type { ActorStep, AwaitedState, MemberTarget } from "../model/manual-actions.ts";
import type { Model } from "../model/model.ts";

const RESTARTS_NAMED_MAX = 3;

export function stepText(step: ActorStep, model: Model): string {
  const cluster = model.clusters?.[step.cluster ?? -1];
  const text = actionText(step, cluster?.model ?? model, model);
  return cluster && isStep(step.kind, "ambiguous") ? `${text} in cluster ${cluster.name}` : text;
}

/** The stores are those of the `whole` scenario, which can have several clusters. */
function actionText(step: ActorStep, { topology, controlPlane }: Model, whole: Model): string {
  const several = { observed: "the etcd members that are down", all: "the etcd members that were left out" };
  const member = (id: MemberTarget): string =>
    typeof id === "string" ? several[id] : (controlPlane.etcd.members[id]?.name ?? "");
  switch (step.kind) {
    case "wait":
      return "wait";
    case "waitUntil":
      return `wait until ${stateText(step.state, topology)}`;
    case "shiftTrafficFrom":
      return `move traffic away from ${locationText(step.centres, topology)}`;
    case "restoreTrafficTo":
      return `move traffic back to ${locationText(step.centres, topology)}`;
    case "cordon":
    case "uncordon":
    case "drain":
    case "upgrade":
      return `${step.kind} ${nodesText(step.nodes, topology)}`;
    case "outOfService":
      return `mark ${nodesText(step.nodes, topology)} as out of service`;
    case "inService":
      return `put ${nodesText(step.nodes, topology)} back in service`;
    case "deleteNode":
      return `delete ${nodesText(step.nodes, topology)}`;
    case "addNodes":
      return `add ${countText(step.added.length, "node")} in ${locationText([step.centre], topology)}`;
    case "deletePods": {
      const where = step.in ? ` in ${locationText(step.in, topology)}` : "";
      if (step.of === undefined) return `delete the affected pods${where}`;
      return `delete the pods ${step.claims ? "and claims " : ""}of ${nameText(step.of)}${where}`;
    }
    case "scale":
      return `scale ${workloadText(step)} to ${step.replicas}`;
    case "scaleUp":
      return `scale up ${countText(step.sizes.length, "workload")}`;
    case "rolloutUndo":
      return `roll back ${workloadText(step)}`;
    case "rolloutRestart":
      return `restart ${listText(step.workloads.map(workloadText), RESTARTS_NAMED_MAX)}`;
    case "addMember":
      return `add ${member(step.member)}`;
    case "promote":
      return `promote ${member(step.member)}`;
    case "removeMember":
      return `remove ${member(step.member)}`;
    case "backup":
      return `back up ${member(step.member)}`;
    case "forceNewCluster":
      return `restart etcd from ${member(step.member)}`;
    case "restore":
      return "restore etcd from its backup";
    case "deleteKeys":
      return "delete keys in etcd";
    case "compact":
      return "compact etcd";
    case "defragment":
      return `defragment ${step.member === undefined ? "each etcd member" : member(step.member)}`;
    case "disarm":
      return "disarm etcd's alarm";
    case "fenceEtcd":
      return `fence etcd in ${locationText(step.centres, topology)}`;
    case "fence":
      return `fence ${nameText(step.of)} in ${locationText(step.centres, topology)}`;
    case "promoteReplica":
      return `promote ${nameText(step.of)} in ${locationText(step.centres, topology)}`;
    case "relaxReplication":
      return `make ${nameText(step.of)} asynchronous`;
    case "restoreReplication":
      return `make ${nameText(step.of)} synchronous again`;
    case "forceQuorum":
      return `force a quorum of ${nameText(step.of)} in ${locationText(step.centres, topology)}`;
    case "restoreData": {
      const hasReplica = storeOf(step.of, storeRulesOf(whole))?.recovery?.delayedReplica !== undefined;
      return `restore ${nameText(step.of)} in ${locationText(step.centres, topology)} from its ${hasReplica ? "newest clean copy" : "backup"}`;
    }
    case "rebuildReplica":
      return `rebuild ${nameText(step.of)} in ${locationText(step.centres, topology)}`;
    case "switchover":
      return `switch ${nameText(step.of)} over to ${locationText(step.centres, topology)}`;
    case "reconfigure":
      return "reconfigure the control plane";
    default:
      return unreachable(step);
  }
}

/** Returns the workload that a step names, as `NAMESPACE/NAME`. */
export function stepWorkload(step: ActorStep): string | undefined {
  if (step.kind === "rolloutRestart") {
    const [only, second] = step.workloads;
    return only && second === undefined ? `${only.namespace}/${only.name}` : undefined;
  }
  if ("namespace" in step) return `${step.namespace}/${step.name}`;
  return "of" in step && step.of?.startsWith("pod/") === false ? qualifiedName(step.of) : undefined;
}

/** Returns the name of the site that consists of exactly these centres, or else the centres' names. */
export function locationText(ids: readonly number[], { centres, sites }: Topology): string {
  const site = centres[ids[0] ?? -1]?.site ?? -1;
  const isSite = ids.length > 1 && centres.every((one) => ids.includes(one.id) === (one.site === site));
  return isSite ? (sites[site]?.name ?? "") : listText(ids.map((id) => centres[id]?.name ?? ""));
}

function stateText(state: AwaitedState, topology: Topology): string {
  switch (state.kind) {
    case "reachable":
      return `${locationText(state.centres, topology)} is reachable`;
    case "serviceUp":
      return `${workloadText(state)} is up`;
    case "podsReady":
      return `the pods of ${workloadText(state)} are Ready`;
    case "nodesReady":
      return `Kubernetes reports ${nodesText(state.nodes, topology)} as Ready`;
    case "finished":
      return `"${state.actor}" has finished`;
    case "etcdHasLeader":
      return "etcd has a leader";
    default:
      return unreachable(state);
  }
}

function workloadText({ namespace, name }: { readonly namespace: string; readonly name: string }): string {
  return namespace === "default" ? name : `${namespace}/${name}`;
}

function nodesText(targets: readonly FailureTarget[] | "observed", topology: Topology): string {
  if (targets === "observed") return "the affected nodes";
  return listText(
    targets.map((target) => {
      if (target.kind === "node") return `node ${topology.nodes[target.node]?.name}`;
      if (target.kind === "rack") return `the nodes of ${topology.racks[target.rack]?.name}`;
      if (target.kind === "centre") return `the nodes of ${topology.centres[target.centre]?.name}`;
      if (target.kind === "site") return `the nodes of ${topology.sites[target.site]?.name}`;
      return target.kind === "nodeOf" ? `the node of ${nameText(target.workload)}` : "nodes";
    }),
  );
}
