/**
 * Replays recorded decisions of the real Cluster Autoscaler on the simulated one, and compares the results
 * field by field.
 */

import { present } from "../../../src/base/assert.ts";
import {
  EMPTY_SCALE_DOWN_MEMORY,
  type GroupNode,
  SCALE_DOWN_DEFAULTS,
  type ScaleDown,
  scaleDown,
} from "../../../src/cluster/autoscaling/rules/cluster-autoscaler/scale-down.ts";
import {
  bestOf,
  SCALE_UP_DEFAULTS,
  type ScaleUp,
  scaleUp,
} from "../../../src/cluster/autoscaling/rules/cluster-autoscaler/scale-up.ts";
import type { Pod } from "../../../src/kube/api/pods.ts";
import type { PodInfo } from "../../../src/policies/framework/pod-info.ts";
import type {
  ClusterRecording,
  Json,
  RecordedScaleDown,
  RecordedScaleUp,
  ScaleDownRecording,
  ScaleUpRecording,
} from "./cluster-recording.ts";
import type { Compare } from "./compare.ts";
import { budgetsOf, readAll, SimulatedCluster } from "./simulated-cluster.ts";

const SECOND_US = 1_000_000;
const SCALE_DOWN_DISABLED = "cluster-autoscaler.kubernetes.io/scale-down-disabled";

export function replayCluster(recording: ClusterRecording, compare: Compare): void {
  if (recording.kind === "scale-up") replayScaleUp(recording, compare);
  else replayScaleDown(recording, compare);
}

function replayScaleUp(recording: ScaleUpRecording, compare: Compare): void {
  const { options, pending, scaleUp: recorded } = recording;
  const cluster = new SimulatedCluster(recording, ownersOf(pending));
  const { expander, priorities, maxNodesTotal, maxCoresTotal, maxMemoryTotalGiB, maxNodesPerScaleUp } =
    options;
  const settings = {
    ...SCALE_UP_DEFAULTS,
    ...(expander === undefined ? {} : { expanders: [expander] }),
    priorities: new Map(Object.entries(priorities ?? {}).map(([value, names]) => [Number(value), names])),
    balanceSimilar: options.balanceSimilarNodeGroups === true,
    ...(maxNodesTotal === undefined ? {} : { nodesMax: maxNodesTotal }),
    limits: {
      ...(maxCoresTotal === undefined ? {} : { cores: maxCoresTotal }),
      ...(maxMemoryTotalGiB === undefined ? {} : { bytes: maxMemoryTotalGiB * 2 ** 30 }),
    },
    ...(maxNodesPerScaleUp === undefined ? {} : { nodesPerScaleUpMax: maxNodesPerScaleUp }),
  };
  const found = scaleUp({
    simulation: cluster.simulation,
    machines: cluster.machines,
    groups: cluster.groups,
    pending: readAll<Pod>(pending, "Pod").map((pod) => cluster.pod(pod)),
    factsOf: cluster.factsOf,
    options: settings,
    // The real autoscaler breaks ties between node groups randomly. The recordings use the alphabetically
    // first name (in byte order) instead, so do the same.
    pick: (best) =>
      present(
        best.reduce((a, b) => (b.group.name < a.group.name ? b : a)),
        "there is an option to pick",
      ),
  });
  compareScaleUp(found, recorded, (field, ours, theirs) => compare(0, field, ours, theirs));
  for (const [name, theirs] of Object.entries(recorded.best ?? {})) {
    const best = bestOf(found.options, { expanders: [name], priorities: settings.priorities });
    compare(0, `best ${name}`, best.map(({ group }) => group.name).sort(), [...theirs].sort());
  }
}

function compareScaleUp(
  found: ScaleUp,
  recorded: RecordedScaleUp,
  same: (field: string, ours: unknown, theirs: unknown) => void,
): void {
  same("fitExistingNodes", namesOf(found.fitting), sorted(recorded.fitExistingNodes));
  same("result", found.result, recorded.result);
  const options = found.options.map(({ group, nodeCount, pods, similar }) => {
    return [group.name, nodeCount, namesOf(pods), sorted(similar)];
  });
  const theirs = (recorded.options ?? []).map(({ nodeGroup, nodeCount, pods, similar }) => {
    return [nodeGroup, nodeCount, sorted(pods), sorted(similar ?? [])];
  });
  same("options", byFirst(options), byFirst(theirs));
  same("chosen", found.chosen?.group.name, recorded.chosen);
  same(
    "scaleUps",
    byFirst(found.growth.map(({ group, from, to }) => [group.name, from, to])),
    byFirst(recorded.scaleUps.map(({ nodeGroup, from, to }) => [nodeGroup, from, to])),
  );
  same("podsTriggered", namesOf(found.chosen?.pods ?? []), sorted(recorded.podsTriggered ?? []));
  same("awaitingEvaluation", namesOf(found.awaiting), sorted(recorded.awaitingEvaluation ?? []));
  const skipped = Object.fromEntries(found.skipped);
  same(
    "remaining",
    byFirst(
      found.remaining.map(({ pod, rejected }) => [
        pod.name,
        sortedKeys(
          Object.fromEntries([...rejected].map(([group, reasons]) => [group, reasons.map(withoutTaintName)])),
        ),
        sortedKeys(skipped),
      ]),
    ),
    byFirst(
      recorded.remaining.map(({ pod, rejected = {}, skipped: left = {} }) => [
        pod,
        sortedKeys(rejected),
        sortedKeys(left),
      ]),
    ),
  );
}

function replayScaleDown(recording: ScaleDownRecording, compare: Compare): void {
  const { options, replicaSets, podDisruptionBudgets, scaleDown: recorded } = recording;
  const cluster = new SimulatedCluster(recording, replicaSets.map(keyOf));
  const groupOf = (name: string) =>
    cluster.groups[recording.nodeGroups.findIndex(({ nodes }) => nodes.includes(name))];
  const nodes = cluster.machines.flatMap((machine, node): GroupNode[] => {
    const group = groupOf(machine.facts.name);
    const ready = cluster.ready[node] === true;
    const disabled = cluster.annotations[node]?.[SCALE_DOWN_DISABLED] === "true";
    return group === undefined ? [] : [{ node, group, machine, ready, disabled }];
  });
  const { scaleDownUtilizationThreshold, ignoreDaemonSetsUtilization } = options;
  let memory = EMPTY_SCALE_DOWN_MEMORY;
  recorded.forEach((iteration, index) => {
    const found = scaleDown(
      {
        nowUs: iteration.at * SECOND_US,
        simulation: cluster.simulation,
        nodes,
        factsOf: cluster.factsOf,
        budgets: budgetsOf(podDisruptionBudgets),
        options: {
          ...SCALE_DOWN_DEFAULTS,
          ...(scaleDownUtilizationThreshold === undefined
            ? {}
            : { utilizationThreshold: scaleDownUtilizationThreshold }),
          ignoreDaemonSets: ignoreDaemonSetsUtilization === true,
        },
        deleting: new Set(),
      },
      memory,
    );
    const nameOf = (node: number) => cluster.machines[node]?.facts.name ?? "";
    compareScaleDown(found, iteration, nameOf, (field, ours, theirs) => compare(index, field, ours, theirs));
    memory = found.memory;
  });
}

function compareScaleDown(
  found: ScaleDown,
  recorded: RecordedScaleDown,
  nameOf: (node: number) => string,
  same: (field: string, ours: unknown, theirs: unknown) => void,
): void {
  const names = (nodes: readonly GroupNode[]) => nodes.map(({ node }) => nameOf(node));
  const byName = <Value, Shown>(map: ReadonlyMap<number, Value>, show: (value: Value) => Shown) =>
    sortedKeys(Object.fromEntries([...map].map(([node, value]) => [nameOf(node), show(value)])));
  same("candidates", names(found.candidates), recorded.candidates);
  same("utilization", byName(found.utilization, Number), sortedKeys(recorded.utilization ?? {}));
  same("unneeded", names(found.unneeded).sort(), sorted(recorded.unneeded));
  same(
    "unremovable",
    byName(found.unremovable, ({ reason, pod, podReason }) => [reason, pod?.name, podReason]),
    sortedKeys(
      Object.fromEntries(
        Object.entries(recorded.unremovable ?? {}).map(([node, { reason, pod, podReason }]) => [
          node,
          [reason, pod, podReason],
        ]),
      ),
    ),
  );
  same("deleteEmpty", names(found.deleteEmpty).sort(), sorted(recorded.deleteEmpty));
  same("deleteDrain", names(found.deleteDrain).sort(), sorted(recorded.deleteDrain));
  same(
    "keptBecause",
    byName(found.kept, (reason) => reason),
    sortedKeys(
      Object.fromEntries(
        Object.entries(recorded.keptBecause ?? {}).map(([node, { reason }]) => [node, reason]),
      ),
    ),
  );
}

/**
 * Removes the taint from a TaintToleration rejection message. The simulated filters name the taint, as
 * Kubernetes v1.34 does, but the recorded messages do not.
 */
function withoutTaintName(reason: string): string {
  return reason.replace(/^node\(s\) had untolerated taint \{.*\}$/, "node(s) had untolerated taint(s)");
}

/** Returns the object's namespace/name. */
function keyOf({ metadata }: Json): string {
  const { namespace, name } = metadata as Json;
  return `${String(namespace)}/${String(name)}`;
}

/**
 * Returns the owners of the pending pods as namespace/name. A scale-up recording does not list these owners,
 * so they are assumed to exist.
 */
function ownersOf(pods: readonly Json[]): string[] {
  return readAll<Pod>(pods, "Pod").flatMap(({ metadata }) =>
    metadata.ownerReferences.map(({ name }) => `${metadata.namespace}/${name}`),
  );
}

function namesOf(pods: readonly PodInfo[]): string[] {
  return pods.map(({ name }) => name).sort();
}

function sorted(names: readonly string[]): string[] {
  return [...names].sort();
}

function byFirst(rows: (readonly unknown[])[]): (readonly unknown[])[] {
  return rows.sort((a, b) => (String(a[0]) < String(b[0]) ? -1 : 1));
}

function sortedKeys<Value>(record: Readonly<Record<string, Value>>): [string, Value][] {
  return Object.entries(record).sort(([a], [b]) => (a < b ? -1 : 1));
}
