/** The inspection of etcd and of the control plane's processes. */
import type { RecordedProcess } from "../../base/playback/recording.ts";
import { clusterName, controlPlaneOf, etcdSelection } from "./clusters.ts";
import { conditionSentencesOf, type Findings, type Item, itemList } from "./findings.ts";
import { quorumAlarm } from "./map-data.ts";
import { PROCESS_NAMES, selectionText } from "./selection.ts";
import type { ClusterState } from "./state.ts";
import { etcdStatus, hasQuorum, processStatus, quorumSize } from "./status.ts";

const NOT_SIMULATED = {
  managed:
    "The provider runs the control plane outside the cluster, so failures of nodes and zones do not stop it.",
  externalEtcd: "etcd runs outside the cluster and is assumed never to fail.",
  ideal: "This scenario studies placement alone: writes take effect at once, and nothing fails.",
} as const;

export function inspectControlPlane(state: ClusterState, cluster: number): Findings {
  const { playback } = state;
  const lists = [
    itemList(
      "Members",
      processItems(state, (one) => one.kind === "etcdMember" && (one.cluster ?? 0) === cluster),
    ),
    itemList(
      "Components",
      processItems(state, (one) => one.kind !== "etcdMember" && (one.cluster ?? 0) === cluster),
    ),
  ];
  const kind = controlPlaneOf(playback, cluster);
  if (kind !== "own") return { explanation: [NOT_SIMULATED[kind]], lists };
  const etcd = state.etcd.of(cluster);
  const alarm = quorumAlarm(state, cluster);
  const spare = etcd.connected - quorumSize(etcd);
  return {
    status: etcdStatus(playback, etcd),
    explanation: [
      ...(alarm === undefined ? [] : [`etcd has ${alarm}`]),
      ...conditionSentencesOf(state, (of) => of === "etcd", clusterName(playback, cluster)),
    ],
    facts: [
      { label: "Quorum", value: `${quorumSize(etcd)} of ${etcd.voters} voting members` },
      ...(hasQuorum(etcd)
        ? [{ label: "Can lose", value: spare === 0 ? "no further member" : `${spare} more` }]
        : []),
    ],
    lists,
  };
}

export function inspectProcess(state: ClusterState, id: number): Findings {
  const { playback } = state;
  const { kind, name, centre, cluster = 0 } = playback.processes[id] as RecordedProcess;
  const component = kind === "etcdMember" ? "etcd" : PROCESS_NAMES[kind];
  const etcd =
    controlPlaneOf(playback, cluster) === "own" ? etcdStatus(playback, state.etcd.of(cluster)) : undefined;
  return {
    status: processStatus(kind, state.processes.of(id)),
    explanation: [
      ...(centre < 0 ? [NOT_SIMULATED.managed] : []),
      ...conditionSentencesOf(
        state,
        (of) => of === component || of === `${component}/${name}`,
        clusterName(playback, cluster),
      ),
    ],
    facts:
      etcd === undefined
        ? []
        : [{ label: "etcd", value: etcd.text, selection: etcdSelection(playback, cluster) }],
    lists: [
      itemList(
        kind === "etcdMember" ? "Other members" : "Other instances",
        processItems(
          state,
          (other) => other.kind === kind && other.name !== name && (other.cluster ?? 0) === cluster,
        ),
      ),
    ],
  };
}

export function processItems(state: ClusterState, matches: (instance: RecordedProcess) => boolean): Item[] {
  return state.playback.processes.flatMap((instance, id) => {
    if (!matches(instance)) return [];
    const selection = { kind: instance.kind, name: instance.name };
    const { text, health } = processStatus(instance.kind, state.processes.of(id));
    return [{ selection, text: selectionText(state.playback, selection), detail: text, health }];
  });
}
