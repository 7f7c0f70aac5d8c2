/** How people do each step of a runbook, and how they take it back. */

import { present, unreachable } from "../../base/assert.ts";
import { percentText } from "../../base/metrics/metric-text.ts";
import { isPlacedStore } from "../../base/metrics/subject.ts";
import { isStep } from "../../base/step-kinds.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { MINUTE, type Micros } from "../../base/units/time.ts";
import { bytesText, listText, nameText } from "../../base/words.ts";
import type { DataStep } from "../../cluster/applications/rules/model.ts";
import { storeOf, storeRulesOf } from "../../cluster/applications/rules/places.ts";
import { includesTtl } from "../../cluster/entry-points/dns-shifts.ts";
import { locationText } from "../../cluster/manual-actions/step-text.ts";
import type {
  ActorStep,
  AwaitedState,
  MemberTarget,
  RestartedWorkload,
  WorkloadSize,
} from "../../cluster/model/manual-actions.ts";
import type { Model } from "../../cluster/model/model.ts";
import { estimateOf } from "../../drill/expected.ts";
import type { Stage } from "../../drill/stages.ts";
import type { Prediction } from "../../drill/types.ts";
import { overdueUs, patienceUs } from "../../drill/undo.ts";
import { mean } from "../../engine/variates.ts";
import type { MaintenanceCommand } from "../../etcd/model.ts";
import { isScalable } from "../../kube/rules/workload-kinds.ts";
import { nodeNames } from "../../outages/exercises.ts";
import { BUILT_IN_PROFILES } from "../../scenario/applications/registry.ts";
import { STANDALONE } from "../../scenario/applications/single-stores.ts";
import { EXTERNAL_PRESETS } from "../../scenario/external/presets.ts";
import { clusterOfCentre } from "../../topology/topology.ts";
import { command, NODES_LISTED_MAX } from "./commands.ts";
import { drainInstruction, drainUndo } from "./failure-instructions.ts";
import { LINKS, procedureLink } from "./links.ts";

export interface StepInstructions {
  readonly how: string;
  /** What to arrange before the drill. */
  readonly prepare?: string;
  /** What must hold when the failure is undone. */
  readonly beforeUndo?: string;
  /** It is undefined if the step leaves nothing behind, or belongs to the way back. */
  readonly undo?: string;
  /** What has to be undone before it: the cluster and its stores come first, then the traffic, then the spare capacity. */
  readonly undoAfter?: "cluster" | "traffic";
  /** Set if undoing the failure no longer returns to the state before the drill. */
  readonly isFinal?: true;
}

/** Returns undefined for a stage that is no step. */
export function stepInstructions(stage: Stage, prediction: Prediction): StepInstructions | undefined {
  const { model, expectation } = prediction;
  const step = model.actors.find(({ name }) => name === stage.of)?.steps[stage.index ?? 0];
  if (stage.kind !== "step" || step === undefined) return undefined;
  if (isDataStep(step)) return dataInstructions(step, model);
  const slowestUs = estimateOf(expectation, stage.id, stage.after)?.maxUs;
  const timeoutUs =
    slowestUs === undefined ? overdueUs(expectation) : Math.max(DRAIN_MIN_US, patienceUs(slowestUs));
  const cluster = model.clusters?.[step.cluster ?? -1];
  const own = clusterInstructions(step, cluster?.model ?? model, timeoutUs, prediction);
  const place = cluster ? `In cluster ${cluster.name}: ` : "";
  return { ...own, how: `${place}${own.how}`, ...(own.undo && { undo: `${place}${own.undo}` }) };
}

/** Real pods often need longer to stop than the scenario says. */
const DRAIN_MIN_US = 5 * MINUTE;

function isDataStep(step: ActorStep): step is DataStep {
  return isStep(step.kind, "onData");
}

/** The machines may be off or cut off at that time, so nothing can be run on them. */
function fenceInstructions(members: string, isManaged = false): StepInstructions {
  if (isManaged)
    return {
      how: `Fence ${members}: note the firewall rules or security groups that admit their clients, and remove them. Open connections can outlive that, so check that a test write fails.`,
      prepare: `Check that you may change the network access to ${members}.`,
      undo: `Restore the network access to ${members}. After the point of no return, do so only once they are replicas.`,
    };
  return {
    how: `Fence ${members} from outside: block their switch ports or detach their disks, so that they reach neither clients nor peers when their machines return. See ${LINKS.fencing}`,
    prepare: `Try out a way to fence ${members} that works while their machines are off or cut off.`,
    undo: `Lift the fence of ${members}. After the point of no return, first make sure that they cannot serve their old data.`,
  };
}

function dataInstructions(step: DataStep, model: Model): StepInstructions {
  const [name, place] = [nameText(step.of), locationText(step.centres, model.topology)];
  const see = procedureText(step, model);
  const final = (how: string): StepInstructions => ({
    how: `Make sure that the members outside ${place} cannot accept writes, also when the failure ends. ${how} ${see}`,
    beforeUndo: `Make sure that the members of ${name} outside ${place} cannot accept writes.`,
    undo: `Rebuild the members of ${name} outside ${place} from the new primary. ${procedureText({ ...step, kind: "rebuildReplica" }, model)}`,
    isFinal: true,
  });
  switch (step.kind) {
    case "fence":
      return fenceInstructions(`the members of ${name} in ${place}`, isPlacedStore(step.of));
    case "promoteReplica":
      return final(
        `Promote the most up-to-date replica of ${name} in ${place}. The writes that it lacks are lost.`,
      );
    case "forceQuorum":
      return final(
        `Make the members of ${name} in ${place} a quorum of their own. The writes that they lack are lost.`,
      );
    case "restoreData":
      return {
        ...final(
          `Stop every member of ${name} that still runs, and restore its backup in ${place}. Later writes are lost.`,
        ),
        prepare: `Check that a recent backup of ${name} is kept outside the target, and can be restored.`,
      };
    case "relaxReplication":
      return {
        how: `Note the replication settings of ${name}, and let its writes stop waiting for replicas. ${see}`,
        undo: `Restore the replication settings of ${name}, once its replicas have caught up.`,
      };
    case "restoreReplication":
      return { how: `Restore the replication settings of ${name}. ${see}` };
    case "rebuildReplica":
      return {
        how: `Rebuild the members of ${name} in ${place} from the primary, and lift their fence. Writes that only they have are lost. ${see}`,
      };
    case "switchover":
      return {
        how: `Hand the primary's role of ${name} to a replica in ${place} that has caught up. ${see}`,
      };
    default:
      return unreachable(step.kind);
  }
}

function procedureText(step: DataStep, model: Model): string {
  const { kind, of } = step;
  if (kind === "fence") return "";
  const store = storeOf(of, storeRulesOf(model));
  const steps = model.actors.flatMap((one) => one.steps.filter(isDataStep)).filter((one) => one.of === of);
  const isAtStandby = ({ centres }: DataStep): boolean => centres.some((one) => hasStandbyIn(one, of, model));
  // A switchover to the first region is the way back, if another step has made a standby the primary.
  const crossesClusters = store?.isPlaced ? steps.some(isAtStandby) : store?.acrossClusters !== undefined;
  const name =
    kind === "promoteReplica" && isAtStandby(step)
      ? "promoteCluster"
      : kind === "switchover" && crossesClusters
        ? "switchoverCluster"
        : kind;
  const preset = model.external?.find((one) => one.of === of)?.preset;
  const product = preset
    ? EXTERNAL_PRESETS[preset]
    : [...BUILT_IN_PROFILES, STANDALONE].find((one) => one.name === store?.profile);
  const row = store?.procedures?.[name] && product?.procedures?.find((one) => one.step === name);
  if (row) return `See ${procedureLink(row.source)}`;
  return `Follow the procedure of its vendor.${of.startsWith("external/") && !preset ? ` For Amazon RDS, see ${LINKS.readReplicas}` : ""}`;
}

function hasStandbyIn(centre: number, of: string, model: Model): boolean {
  const placed = model.placedStores?.find(({ name }) => name === of);
  if (placed !== undefined) return placed.standby?.centres.includes(centre) === true;
  const primary = storeOf(of, model.applications ?? [])?.acrossClusters?.primary;
  return primary !== undefined && clusterOfCentre(model.topology, centre) !== primary;
}

const AS_LEARNER = `as a learner with an empty data directory. Start it, and promote it once it has caught up. A new voter would raise the quorum before it runs. See ${LINKS.etcdMembers}`;

function clusterInstructions(
  step: Exclude<ActorStep, DataStep>,
  model: Model,
  timeoutUs: Micros,
  prediction: Prediction,
): StepInstructions {
  const nodes = "nodes" in step && step.nodes !== "observed" ? nodeNames(model, step.nodes) : [];
  const listed = listText(nodes, NODES_LISTED_MAX) || "the affected nodes";
  const uncordon = `Run ${command("uncordon", nodes)}.`;
  switch (step.kind) {
    case "wait":
      return { how: `Wait for ${durationText(step.forUs)}.` };
    case "waitUntil":
      return { how: awaitInstruction(step.state) };
    case "cordon":
      return { how: `Run ${command("cordon", nodes)}.`, undo: uncordon };
    case "uncordon":
      return { how: uncordon };
    case "drain":
      return { how: drainInstruction(nodes, timeoutUs, prediction), undo: drainUndo(nodes, prediction) };
    case "upgrade":
      return {
        how: `Drain, ${step.surge ? "replace" : "upgrade"} and uncordon ${listed}, ${step.concurrency} at a time. See ${LINKS.upgrade}`,
        undo: uncordon,
      };
    case "outOfService":
      return {
        how: `Make sure that the nodes are off, because their volumes are detached by force. Then run ${command("taint", nodes)}.`,
        undo: `Power the nodes on if they are still off. Once their pods have moved and the nodes are Ready, run ${command("untaint", nodes)}.`,
      };
    case "inService":
      return { how: `Run ${command("untaint", nodes)}.` };
    case "deleteNode":
      return {
        how: `Save the Node objects of ${listed}. Make sure that the nodes are off, and delete the objects. See ${LINKS.nodes}`,
        undo: `Power ${listed} on, or restart their kubelets, so that they register again, and restore the saved labels and taints.`,
      };
    case "addNodes":
      return {
        how: `Provision the machines, until ${command("watchNodes")} lists them.`,
        undo: "Drain and remove the added nodes.",
        undoAfter: "traffic",
      };
    case "deletePods": {
      const pods = step.of === undefined ? "the affected pods" : `the pods of ${nameText(step.of)}`;
      const force = step.force ? ", by force and without a grace period, once their nodes are off" : "";
      const claims = step.claims
        ? " Delete their PersistentVolumeClaims too, which loses the data on them."
        : "";
      return {
        how: `Delete ${pods}${step.in ? ` in ${locationText(step.in, model.topology)}` : ""}${force}.${claims} See ${LINKS.deletePods}`,
        ...(step.claims && { isFinal: true }),
      };
    }
    case "scale":
    case "scaleUp": {
      const sizes = step.kind === "scale" ? [step] : step.sizes;
      const before = sizes.map((size) => ({ ...size, replicas: replicasOf(size, model) }));
      return {
        how: `Run ${sizes.map(scaleCommand).join(", ")}.`,
        undo: `Return to the scenario's size with ${before.map(scaleCommand).join(", ")}.`,
        undoAfter: "traffic",
      };
    }
    case "rolloutUndo":
      return {
        how: `Roll ${step.namespace}/${step.name} back to its previous revision. See ${LINKS.rollBack}`,
      };
    case "rolloutRestart":
      return { how: `Run ${restartCommands(step.workloads).join(", ")}.` };
    case "reconfigure":
      return {
        how: `Change the setting of each instance, and restart one at a time. See ${LINKS.reconfigure}`,
        undo: "Restore the control plane's settings.",
      };
    case "shiftTrafficFrom":
    case "restoreTrafficTo": {
      const place = `${locationText(step.centres, prediction.model.topology)} in the global load balancer or in DNS.`;
      const ending = endOfShift(step, prediction.model);
      return step.kind === "shiftTrafficFrom"
        ? { how: `Disable ${place}${ending}`, undo: `Enable ${place}`, undoAfter: "cluster" }
        : { how: `Enable ${place}${ending}` };
    }
    default:
      return etcdInstructions(
        step,
        model,
        prediction.model.actors.flatMap(({ steps }) => steps),
      );
  }
}

type EtcdKind =
  | "addMember"
  | "promote"
  | "removeMember"
  | "forceNewCluster"
  | "backup"
  | "fenceEtcd"
  | "restore"
  | MaintenanceCommand["kind"];

function etcdInstructions(
  step: Extract<ActorStep, { kind: EtcdKind }>,
  { controlPlane: { etcd } }: Model,
  steps: readonly ActorStep[],
): StepInstructions {
  const several = { observed: "the member that is down", all: "a member that was left out" };
  const namesOf = (ids: readonly MemberTarget[]): string =>
    listText(
      ids.map((id) =>
        typeof id === "string" ? several[id] : present(etcd.members[id], "a step names a member").name,
      ),
      ids.length,
    );
  const newCluster = (how: string, kept: readonly number[]): StepInstructions => {
    const others = namesOf([...etcd.members.keys()].filter((id) => !kept.includes(id)));
    return {
      how: `${others && `Make sure that ${others} cannot start. `}${how} See ${LINKS.etcdRecovery}`,
      ...(others && {
        beforeUndo: `Make sure that ${others} cannot start with the old data, which could form a second cluster.`,
        undo: `Add ${others} again, one at a time and each ${AS_LEARNER}`,
      }),
      isFinal: true,
    };
  };
  switch (step.kind) {
    case "addMember": {
      const wasLeftOut = steps.some(({ kind }) => kind === "removeMember" || isStep(kind, "rollsBackEtcd"));
      const name = namesOf([step.member]);
      const how = wasLeftOut
        ? `Never start ${name} with its old data. Add it ${AS_LEARNER}`
        : `Lift the fence of ${name}. If it has been removed, add it ${AS_LEARNER}`;
      return { how: step.member === "all" ? `Handle one member at a time. ${how}` : how };
    }
    case "promote":
      return {
        how: `Promote the learner ${namesOf([step.member])} once it has caught up. See ${LINKS.etcdMembers}`,
      };
    case "removeMember":
      return {
        how: `Remove ${namesOf([step.member])} from the cluster, while the others have a quorum. See ${LINKS.etcdMembers}`,
        undo: `Add ${namesOf([step.member])} ${AS_LEARNER}`,
      };
    case "backup":
      return { how: `Save a snapshot of ${namesOf([step.member])}. See ${LINKS.etcdRecovery}` };
    case "fenceEtcd":
      return fenceInstructions(namesOf(step.members));
    case "forceNewCluster":
      return newCluster(
        `Copy the data directory of ${namesOf([step.member])}, and restart it as a new cluster of one member. Remove that setting as soon as it is healthy. The writes that it lacks are lost.`,
        [step.member],
      );
    case "restore":
      return {
        ...newCluster(
          `Stop the API servers and etcd. Restore the snapshot on ${namesOf(step.members)} only, into a new data directory. List no other member, and choose a new cluster token, or an old member can rejoin with other data. Raise the revision and mark it compacted, then start etcd and the control plane. Later changes are lost.`,
          step.members,
        ),
        prepare:
          "Save a snapshot of etcd just before you begin, and keep it outside the target. The restore loses every later change.",
      };
    case "deleteKeys": {
      const { amount } = step;
      const size = "bytes" in amount ? bytesText(amount.bytes) : percentText(amount.fraction);
      return {
        how: `Save a snapshot. Then delete ${size} of the data that is no longer needed. See ${LINKS.etcdMaintenance}`,
        isFinal: true,
      };
    }
    case "compact":
      return { how: `Compact etcd up to its current revision. See ${LINKS.etcdMaintenance}` };
    case "defragment":
      return {
        how: `Defragment ${step.member === undefined ? "one member at a time" : namesOf([step.member])}. A member answers no request meanwhile. See ${LINKS.etcdMaintenance}`,
      };
    case "disarm":
      return { how: `Clear the NOSPACE alarm. See ${LINKS.etcdMaintenance}` };
    default:
      return unreachable(step);
  }
}

function awaitInstruction(state: AwaitedState): string {
  if (state.kind === "podsReady") return `${command("watchPods", state.namespace)} shows them as Ready.`;
  return {
    reachable: "Its machines answer over the network.",
    serviceUp: "The users' requests succeed again.",
    nodesReady: `${command("watchNodes")} shows them as Ready.`,
    finished: "The other runbook's last step is done.",
    etcdHasLeader: "The metric etcd_server_has_leader is 1.",
  }[state.kind];
}

function scaleCommand({ workload, namespace, name, replicas }: WorkloadSize): string {
  return command("scale", `${workload.toLowerCase()}/${name}`, namespace, replicas);
}

function restartCommands(workloads: readonly RestartedWorkload[]): string[] {
  return Array.from(
    Map.groupBy(workloads, ({ namespace }) => namespace),
    ([namespace, inNamespace]) =>
      command(
        "restart",
        inNamespace.map(({ kind, name }) => `${kind.toLowerCase()}/${name}`),
        namespace,
      ),
  );
}

function replicasOf({ workload, namespace, name }: WorkloadSize, { objects }: Model): number {
  const own = objects
    .filter(isScalable)
    .find(
      ({ kind, metadata }) => kind === workload && metadata.namespace === namespace && metadata.name === name,
    );
  return present(own, "a step scales a workload of the scenario").replicas;
}

/** Says whether the measured time of a step on traffic has to include the TTL, as the expected one does. */
function endOfShift({ takesUs }: ActorStep, { network }: Model): string {
  const dns = network.entryPoints?.find((entry) => entry.kind === "dns");
  if (dns === undefined || dns.ttlUs === 0) return "";
  const ttl = durationText(dns.ttlUs);
  return takesUs !== undefined && includesTtl(dns, mean(takesUs))
    ? ` The step ends ${ttl} after the record has changed, when its TTL has passed.`
    : ` The step ends when the record has changed, and users follow within ${ttl}.`;
}
