/** The inspection of pods, workloads, Services and groups of Pending pods. */
import { percentText } from "../../base/metrics/metric-text.js";
import { countText, nameText, subjectText } from "../words.js";
import {
  causeSentences,
  causesNow,
  conditionSentencesOf,
  type Fact,
  type Findings,
  type Item,
  itemList,
  podList,
  workloadList,
} from "./findings.js";
import { nodeExplanation } from "./inspect-places.js";
import { replicasStatus } from "./lanes.js";
import { elapsedText, shortReason } from "./map-data.js";
import type { PlaybackCause } from "./playback.js";
import { quantityText, shownResources } from "./resources.js";
import { currentPod } from "./selection.js";
import { type ClusterState, NOT_TRIED } from "./state.js";
import { failingHealth, nodeLook, POD_STATUS, podPhase, type Status } from "./status.js";

export function inspectPod(state: ClusterState, name: string): Findings {
  const { playback } = state;
  const pod = currentPod(state, name);
  const phase = podPhase(state, pod);
  const since = state.pods.since(pod);
  const workload = playback.workloads[playback.pods.workload[pod] ?? -1] ?? "";
  const requests = playback.amounts[playback.pods.requests[pod] ?? -1] ?? [];
  const isPrimary = playback.applications.some((_, id) => state.applications.of(id) === pod);
  const status = POD_STATUS[phase];
  const gone = since === undefined ? "not created yet" : `ended ${elapsedText(state, since)} ago`;
  return {
    status: { ...status, text: phase === "gone" ? gone : `${isPrimary ? "primary, " : ""}${status.text}` },
    explanation: [
      ...podExplanation(state, pod),
      ...(phase === "ready" || phase === "gone" ? [] : conditionSentencesOf(state, (of) => of === workload)),
    ],
    facts: [
      { label: "Workload", value: subjectText(workload), selection: { kind: "workload", name: workload } },
      ...shownResources(playback)
        .filter(({ index }) => (requests[index] ?? 0) > 0)
        .map(({ index, label }) => ({ label, value: quantityText(playback, index, requests[index] ?? 0) })),
    ],
  };
}

function podExplanation(state: ClusterState, pod: number): string[] {
  const { phase, reason = NOT_TRIED } = state.pods.of(pod);
  if (phase === "gone") return [];
  if (phase === "pending") return [reasonSentence(reason)];
  const node = state.nodes.of(state.playback.pods.node[pod] ?? -1);
  const look = nodeLook(node);
  if (look === "ready" || look === "cordoned") return [];
  if (phase !== "terminating") return nodeExplanation(state, node);
  return look === "notReady"
    ? []
    : ["Its kubelet cannot confirm the deletion, so the pod stays Terminating."];
}

function reasonSentence(reason: string): string {
  return reason === NOT_TRIED
    ? "The scheduler has made no attempt yet."
    : `The scheduler found no node: ${reason}.`;
}

export function inspectWorkload(state: ClusterState, workload: number): Findings {
  const { playback } = state;
  const name = playback.workloads[workload] ?? "";
  const pods = podsOf(state, workload);
  const services = playback.services.flatMap(({ workloads }, id) => (workloads.includes(name) ? [id] : []));
  const isOwn = ({ object }: PlaybackCause): boolean => object === name;
  const reasons = state.pending.filter((group) =>
    group.pods.some((pod) => playback.pods.workload[pod] === workload),
  );
  return {
    status: workloadStatus(state, workload, pods),
    explanation: [
      ...causeSentences(state, isOwn),
      ...conditionSentencesOf(state, (of) => of === name),
      ...reasons.slice(0, 2).map(({ reason }) => reasonSentence(reason)),
    ],
    remedy: causesNow(state, isOwn)[0]?.remedy,
    facts: primaryFacts(state, name),
    lists: [
      itemList(
        "Success rate",
        services.map((id) => serviceItem(state, id)),
      ),
      podList(state, "Pods", pods),
    ],
  };
}

function podsOf({ playback, pods }: ClusterState, workload: number): number[] {
  const all = playback.pods.workload;
  const found: number[] = [];
  for (let pod = all.indexOf(workload); pod >= 0; pod = all.indexOf(workload, pod + 1))
    if (pods.of(pod).phase !== "gone") found.push(pod);
  return found;
}

function workloadStatus(state: ClusterState, workload: number, pods = podsOf(state, workload)): Status {
  const phases = pods.map((pod) => podPhase(state, pod));
  const ready = phases.filter((phase) => phase === "ready").length;
  const wanted = state.workloads.of(workload) ?? phases.filter((phase) => phase !== "terminating").length;
  const status = replicasStatus(ready, wanted);
  return wanted === 0 ? status : { ...status, text: `${ready} of ${wanted} Ready and responding` };
}

function primaryFacts({ playback, applications }: ClusterState, workload: string): Fact[] {
  const id = playback.applications.findIndex(({ workloads }) => workloads.includes(workload));
  if (id < 0) return [];
  const name = playback.pods.name[applications.of(id)];
  if (name === undefined) return [{ label: "Primary", value: "none" }];
  return [{ label: "Primary", value: nameText(`pod/${name}`), selection: { kind: "pod", name } }];
}

export function serviceItem({ playback, services }: ClusterState, id: number): Item {
  const name = playback.services[id]?.name ?? "";
  const rate = services.of(id);
  return {
    selection: { kind: "service", name },
    text: nameText(name),
    detail: percentText(rate),
    health: failingHealth(1 - rate),
  };
}

export function inspectService(state: ClusterState, id: number): Findings {
  const { playback } = state;
  const { name, workloads = [] } = playback.services[id] ?? {};
  const { detail, health } = serviceItem(state, id);
  const isOwn = ({ service }: PlaybackCause): boolean => service === name;
  const causes = causesNow(state, isOwn);
  const related = [...new Set([...workloads, ...causes.map(({ object }) => object)])].flatMap(
    (of): Item[] => {
      const index = playback.workloads.indexOf(of);
      if (index < 0) return [];
      const status = workloadStatus(state, index);
      const ready = status.text.replace(" Ready and responding", "");
      return [
        {
          selection: { kind: "workload", name: of },
          text: subjectText(of),
          detail: ready,
          health: status.health,
        },
      ];
    },
  );
  return {
    status: { text: `${detail} of requests succeed`, health },
    explanation: [...causeSentences(state, isOwn), ...conditionSentencesOf(state, (of) => of === name)],
    remedy: causes[0]?.remedy,
    lists: [itemList("Workloads", related)],
  };
}

/** `reason` is that of one group, or "" for all groups. */
export function inspectPending(state: ClusterState, reason: string): Findings {
  const groups = state.pending.filter((group) => reason === "" || group.reason === reason);
  const pods = groups.flatMap((group) => group.pods);
  const reasons = groups.map(
    (group): Item => ({
      selection: { kind: "pending", name: group.reason },
      text: shortReason(group.reason),
      detail: String(group.pods.length),
      health: "degraded",
    }),
  );
  return {
    status: { text: countText(pods.length, "pod"), health: pods.length === 0 ? "ok" : "degraded" },
    explanation: reason === "" ? [] : [reasonSentence(reason)],
    lists: [
      itemList("By reason", reason === "" ? reasons : []),
      workloadList(state, "By workload", pods),
      podList(state, "Pods", pods),
    ],
  };
}
