/** Reports how far each rollout of a new revision got, and what blocks it. */

import type { CauseName, ConditionFacts, ConditionRow } from "../../base/metrics/conditions.js";
import type { UnfinishedRollout } from "../../base/metrics/state-facts.js";
import type { Micros } from "../../base/units/time.js";
import { intOrPercentText } from "../../kube/api/int-or-percent.js";
import { isTerminal } from "../../kube/api/pods.js";
import { compileRequiredNodeAffinity } from "../../policies/framework/node-selector.js";
import { eligibilityOf } from "../controllers/daemon-set-nodes.js";
import { maySurge } from "../controllers/daemon-set-update.js";
import { rollingLimits } from "../controllers/deployment-sizes.js";
import { isActive, isAvailable, isTerminating } from "../controllers/pods.js";
import type { Model } from "../model/model.js";
import type { RolloutModel } from "../model/workload.js";
import type { DaemonSetRecord, DeploymentRecord, PodRecord, StatefulSetRecord } from "../store/records.js";
import { findRecord } from "../store/scale-targets.js";
import type { ClusterStore } from "../store/store.js";
import { latestRevision } from "../store/workloads.js";
import { nodesOfPods } from "./waiting-owners.js";

/** Every pod of the run, including deleted ones, by workload. */
export type PodsByWorkload = ReadonlyMap<string, readonly PodRecord[]>;

export function rolloutRows(model: Model, store: ClusterStore, podsOf: PodsByWorkload): ConditionRow[] {
  return model.rollouts.flatMap((rollout, index) => rolloutRow(model, store, podsOf, rollout, index));
}

/**
 * Returns the row that reports when a rollout completed, or how far it got. Returns an empty list if there is
 * nothing to report.
 */
function rolloutRow(
  model: Model,
  store: ClusterStore,
  podsOf: PodsByWorkload,
  rollout: RolloutModel,
  index: number,
): ConditionRow[] {
  const { atUs, kind, namespace, name, change } = rollout;
  const { horizonUs } = model;
  if (change.kind !== "template" || kind === "ReplicaSet" || atUs > horizonUs) return [];
  const records = {
    Deployment: store.deployments,
    StatefulSet: store.statefulSets,
    DaemonSet: store.daemonSets,
  }[kind];
  const record = findRecord<(typeof records)[number]>(records, kind, { namespace, name });
  if (record === undefined) return [];
  const later = countLaterRollouts(model, rollout, index);
  const latest = "replicaSets" in record ? latestRevision(store, record) : record.revision;
  const revision = latest - later;
  const all = podsOf.get(record.workload) ?? [];
  const old = all.filter(
    (pod) =>
      pod.revision < revision &&
      pod.createdUs <= atUs &&
      (pod.endedUs < 0 || pod.endedUs > atUs) &&
      // A StatefulSet does not update the pods with an ordinal below its partition.
      !("partition" in record && pod.ordinal < (record.partition ?? 0)),
  );
  const row = (
    cause: CauseName | null,
    amount: number,
    untilUs: Micros | null,
    detail: string,
  ): ConditionRow => ({
    of: record.workload,
    condition: "rollOut",
    cause,
    amount,
    unit: "pods",
    fromUs: atUs,
    untilUs,
    detail,
  });
  const readyUs = all
    .filter((pod) => pod.revision === revision && pod.readyUs >= 0)
    .map((pod) => pod.readyUs)
    .sort((a, b) => a - b);
  const active = all.filter(isActive);
  // Not every old pod gets a successor: the workload can shrink, and a snapshot can have broken pods on top of its replicas.
  const size = "replicas" in record ? record.replicas : active.length;
  const wanted = readyUs.length < old.length ? Math.min(old.length, size) : old.length;
  const lastUs = readyUs[wanted - 1];
  if (lastUs !== undefined && old.every(({ deletingUs, endedUs }) => deletingUs >= 0 || endedUs >= 0)) {
    const gone = old.map(({ deletingUs, endedUs }) => (deletingUs >= 0 ? deletingUs : endedUs));
    return [row(null, old.length, Math.max(lastUs, ...gone), "")];
  }
  // The API does not have the change if pods from before it are still those of the latest revision.
  if (later === 0 && active.some((pod) => pod.revision === revision && pod.createdUs < atUs)) {
    const total = active.filter((pod) => pod.revision <= revision).length;
    // Pods of a later revision show that it had the change until a restore of etcd.
    if (all.some((pod) => pod.revision > revision))
      return [{ ...row("undone", 0, null, `0 of ${total}`), facts: { total } }];
    const facts = { total, rollout: { progressUs: atUs, waitsFor: "api" } } as const;
    return [{ ...row("underWay", 0, null, `0 of ${total}`), facts }];
  }
  // A rollout that a later one has superseded, or that had no pods to update, gets no row.
  if (later > 0 || old.length === 0 || ("replicas" in record && size === 0)) return [];
  if (!("replicas" in record) && size === 0 && !hasEligibleNode(model, store, record)) return [];
  const lost = all.filter(
    (pod) => !pod.removed && !isTerminal(pod) && pod.node >= 0 && store.node(pod.node).ready !== "True",
  );
  const added = active.filter((pod) => pod.revision === revision);
  const updated = added.filter(({ ready }) => ready).length;
  // An old pod that is being replaced counts together with its replacement.
  const total = "replicas" in record ? Math.min(old.length, Math.max(updated, record.replicas)) : old.length;
  const progress = `${updated} of ${total}`;
  const unfinished = (cause: CauseName, facts: ConditionFacts = {}, detail = progress): ConditionRow[] => [
    { ...row(cause, updated, null, detail), facts: { total, ...facts } },
  ];
  if (record.revision < revision) return unfinished("undone");
  if ("paused" in record && record.paused) return unfinished("paused");
  const progressUs = Math.max(atUs, readyUs.at(-1) ?? 0, ...old.map(({ deletingUs }) => deletingUs));
  const facts = { rollout: { progressUs, ...obstacleOf(record, old, added, horizonUs) } };
  // While a new pod has a problem of its own, the return of a node would not finish the rollout.
  if (lost.length === 0 || added.some((pod) => !pod.ready && !lost.includes(pod)))
    return unfinished("underWay", facts);
  const nodes = nodesOfPods(model, lost);
  return unfinished("lostPods", { ...facts, nodes }, `${progress}; ${nodes}`);
}

function hasEligibleNode(
  model: Model,
  store: ClusterStore,
  { template: { spec } }: DaemonSetRecord,
): boolean {
  const affinity = compileRequiredNodeAffinity(spec.nodeSelector, spec.affinity?.nodeAffinity);
  return store.nodes.some(({ id }) => eligibilityOf(model, store, id, spec, affinity).run);
}

function obstacleOf(
  record: DeploymentRecord | StatefulSetRecord | DaemonSetRecord,
  old: readonly PodRecord[],
  added: readonly PodRecord[],
  now: Micros,
): Omit<UnfinishedRollout, "progressUs"> {
  const isSurgeOnly = "onDelete" in record && "maxSurge" in record && maySurge(record);
  const mayRemoveNone =
    "replicaSets" in record &&
    !record.recreate &&
    rollingLimits(record).unavailable === 0 &&
    old.filter((pod) => isActive(pod) && pod.ready).length + added.filter(({ ready }) => ready).length >=
      record.replicas;
  const limit = (mayRemoveNone || isSurgeOnly) && {
    zeroMaxUnavailable: intOrPercentText(record.maxUnavailable),
  };
  if ("onDelete" in record && record.onDelete) return { waitsFor: "deletion" };
  if (added.some(({ ready }) => !ready)) return { ...limit, waitsFor: "newPods" };
  if (added.some((pod) => !isAvailable(pod, record.minReadySeconds, now)))
    return { waitsFor: "minReadySeconds" };
  return old.some((pod) => !pod.removed && isTerminating(pod)) ? { waitsFor: "oldPods" } : { ...limit };
}

/** Counts the later rollouts of the same workload within the run. */
function countLaterRollouts(
  { rollouts, horizonUs }: Model,
  { atUs, kind, namespace, name }: RolloutModel,
  index: number,
): number {
  return rollouts.filter(
    (one, other) =>
      one.kind === kind &&
      one.namespace === namespace &&
      one.name === name &&
      one.change.kind === "template" &&
      (one.atUs > atUs || (one.atUs === atUs && other > index)) &&
      one.atUs <= horizonUs,
  ).length;
}
