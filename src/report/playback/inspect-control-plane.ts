/** The inspection of etcd and of the control plane's processes. */
import type { RecordedProcess } from "../../base/playback/recording.js";
import { conditionSentencesOf, type Findings, type Item, itemList } from "./findings.js";
import { quorumAlarm } from "./map-data.js";
import { ETCD, PROCESS_NAMES, selectionText } from "./selection.js";
import type { ClusterState } from "./state.js";
import { etcdStatus, hasQuorum, processStatus, quorumSize } from "./status.js";

const NOT_SIMULATED = {
  managed:
    "The provider runs the control plane outside the cluster, so failures of nodes and zones do not stop it.",
  externalEtcd: "etcd runs outside the cluster and is assumed never to fail.",
  ideal: "This scenario studies placement alone: writes take effect at once, and nothing fails.",
} as const;

export function inspectControlPlane(state: ClusterState): Findings {
  const { playback } = state;
  const lists = [
    itemList(
      "Members",
      processItems(state, ({ kind }) => kind === "etcdMember"),
    ),
    itemList(
      "Components",
      processItems(state, ({ kind }) => kind !== "etcdMember"),
    ),
  ];
  if (playback.controlPlane !== "own") return { explanation: [NOT_SIMULATED[playback.controlPlane]], lists };
  const etcd = state.etcd.of(0);
  const alarm = quorumAlarm(state);
  const spare = etcd.connected - quorumSize(etcd);
  return {
    status: etcdStatus(playback, etcd),
    explanation: [
      ...(alarm === undefined ? [] : [`etcd has ${alarm}`]),
      ...conditionSentencesOf(state, (of) => of === "etcd"),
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
  const { kind, name, centre } = playback.processes[id] as RecordedProcess;
  const component = kind === "etcdMember" ? "etcd" : PROCESS_NAMES[kind];
  const etcd = playback.controlPlane === "own" ? etcdStatus(playback, state.etcd.of(0)) : undefined;
  return {
    status: processStatus(kind, state.processes.of(id)),
    explanation: [
      ...(centre < 0 ? [NOT_SIMULATED.managed] : []),
      ...conditionSentencesOf(state, (of) => of === component || of === `${component}/${name}`),
    ],
    facts: etcd === undefined ? [] : [{ label: "etcd", value: etcd.text, selection: ETCD }],
    lists: [
      itemList(
        kind === "etcdMember" ? "Other members" : "Other instances",
        processItems(state, (other) => other.kind === kind && other.name !== name),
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
