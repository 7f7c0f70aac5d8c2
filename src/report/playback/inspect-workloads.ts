/** The inspection of pods, workloads, Services and groups of Pending pods. */

import { percentText } from "../../base/metrics/metric-text.ts";
import { countText, nameText } from "../../base/words.ts";
import {
  applicationsOf,
  applicationText,
  clusterIds,
  clusterName,
  clustersIn,
  isPodIn,
  podSelection,
  podText,
  selectionIn,
  subjectIn,
} from "./clusters.ts";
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
} from "./findings.ts";
import { nodeExplanation } from "./inspect-places.ts";
import { replicasStatus } from "./lanes.ts";
import { elapsedText, pendingText, runningClusters } from "./map-data.ts";
import type { PlaybackCause } from "./playback.ts";
import { quantityText, shownResources } from "./resources.ts";
import { currentPod, type Selection, selectionText } from "./selection.ts";
import { type ClusterState, NOT_TRIED, podPhase } from "./state.ts";
import { failingHealth, nodeLook, POD_STATUS, type Status } from "./status.ts";

export function inspectPod(state: ClusterState, selection: Selection): Findings {
  const { playback } = state;
  const pod = currentPod(state, selection);
  const phase = podPhase(state, pod);
  const since = state.pods.since(pod);
  const workload = playback.workloads[playback.pods.workload[pod] ?? -1] ?? "";
  const owner = selectionIn({ kind: "workload", name: workload }, selection.cluster);
  const requests = playback.amounts[playback.pods.requests[pod] ?? -1] ?? [];
  const isPrimary = playback.applications.some((_, id) => state.applications.of(id) === pod);
  const status = POD_STATUS[phase];
  const gone = since === undefined ? "not created yet" : `ended ${elapsedText(state, since)} ago`;
  return {
    status: { ...status, text: phase === "gone" ? gone : `${isPrimary ? "primary, " : ""}${status.text}` },
    explanation: [
      ...podExplanation(state, pod),
      ...(phase === "ready" || phase === "gone"
        ? []
        : conditionSentencesOf(state, (of) => of === workload, selection.cluster)),
    ],
    facts: [
      { label: "Workload", value: selectionText(playback, owner), selection: owner },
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
  const node = state.playback.pods.node[pod] ?? -1;
  const look = nodeLook(state.nodes.of(node));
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

export function inspectWorkload(state: ClusterState, selection: Selection, workload: number): Findings {
  const { playback } = state;
  const { name, cluster } = selection;
  const clusters = clustersIn(playback, selection);
  const pods = podsOf(state, workload).filter((pod) => isPodIn(playback, pod, selection));
  const services = playback.services.flatMap(({ workloads }, id) => (workloads.includes(name) ? [id] : []));
  const isOwn = ({ object }: PlaybackCause): boolean => object === name;
  const reasons = state.pending.filter((group) =>
    group.pods.some((pod) => playback.pods.workload[pod] === workload && isPodIn(playback, pod, selection)),
  );
  return {
    status: workloadStatus(state, workload, clusters),
    explanation: [
      ...causeSentences(state, isOwn),
      ...conditionSentencesOf(state, (of) => of === name, cluster),
      ...reasons.slice(0, 2).map(({ reason }) => reasonSentence(reason)),
    ],
    remedy: causesNow(state, isOwn)[0]?.remedy,
    facts: primaryFacts(state, selection),
    lists: [
      itemList(
        "Success rate",
        services.map((id) => serviceItem(state, id)),
      ),
      itemList("By cluster", clusters.length > 1 ? itemsByCluster(state, workload) : []),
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

function workloadStatus(state: ClusterState, workload: number, clusters: readonly number[]): Status {
  const { ready, wanted } = replicasOf(state, workload, clusters);
  const status = replicasStatus(ready, wanted);
  return wanted === 0 ? status : { ...status, text: `${ready} of ${wanted} Ready and responding` };
}

function workloadItem(state: ClusterState, workload: number, cluster: number): Item {
  const { playback } = state;
  const { ready, wanted } = replicasOf(state, workload, [cluster]);
  const { health } = replicasStatus(ready, wanted);
  const name = playback.workloads[workload] ?? "";
  const selection = selectionIn({ kind: "workload", name }, clusterName(playback, cluster));
  return { selection, text: selectionText(playback, selection), detail: `${ready} of ${wanted}`, health };
}

/** Leaves out those of several clusters that do not have the workload. */
function itemsByCluster(state: ClusterState, workload: number): Item[] {
  const { playback } = state;
  const hasIt = (cluster: number): boolean =>
    playback.clusters === undefined ||
    isScalable(state, workload, cluster) ||
    replicasOf(state, workload, [cluster]).wanted > 0;
  return clusterIds(playback)
    .filter(hasIt)
    .map((cluster) => workloadItem(state, workload, cluster));
}

/** Lists the workloads that have fewer serving pods than `spec.replicas`, the worst first. */
export function shortWorkloads(state: ClusterState): Item[] {
  return scalableItems(state, runningClusters(state), (fraction) => fraction < 1);
}

/** Lists the workloads that have `spec.replicas`, in ascending order of the fraction that serves. */
export function scalableItems(
  state: ClusterState,
  clusters: readonly number[],
  isListed: (fraction: number) => boolean = () => true,
): Item[] {
  return clusters
    .flatMap((cluster) =>
      [...state.playback.workloads.keys()].flatMap((workload) => {
        const { ready, wanted } = replicasOf(state, workload, [cluster]);
        const fraction = wanted === 0 ? 1 : ready / wanted;
        return isScalable(state, workload, cluster) && isListed(fraction)
          ? { workload, cluster, fraction }
          : [];
      }),
    )
    .sort((a, b) => a.fraction - b.fraction)
    .map(({ workload, cluster }) => workloadItem(state, workload, cluster));
}

function isScalable({ playback, workloads }: ClusterState, workload: number, cluster: number): boolean {
  return workloads.of(subjectIn(playback, workload, cluster)) !== null;
}

function replicasOf(
  { playback, workloads, placement }: ClusterState,
  workload: number,
  clusters: readonly number[],
): { readonly ready: number; readonly wanted: number } {
  let [ready, wanted] = [0, 0];
  for (const cluster of clusters) {
    const subject = subjectIn(playback, workload, cluster);
    ready += placement.serving[subject] ?? 0;
    wanted += workloads.of(subject) ?? placement.active[subject] ?? 0;
  }
  return { ready, wanted };
}

function primaryFacts({ playback, applications }: ClusterState, workload: Selection): Fact[] {
  return applicationsOf(playback, workload).map((id) => {
    const [label, pod] = [applicationText(playback, id, "Primary"), applications.of(id)];
    if (playback.pods.name[pod] === undefined) return { label, value: "none" };
    return { label, value: podText(playback, pod), selection: podSelection(playback, pod) };
  });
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
  const related = [...new Set([...workloads, ...causes.map(({ object }) => object)])]
    .map((of) => playback.workloads.indexOf(of))
    .flatMap((workload) => (workload < 0 ? [] : itemsByCluster(state, workload)));
  return {
    status: { text: `${detail} of requests succeed`, health },
    explanation: [...causeSentences(state, isOwn), ...conditionSentencesOf(state, (of) => of === name)],
    remedy: causes[0]?.remedy,
    lists: [itemList("Workloads", related)],
  };
}

export function pendingItems({ playback, pending }: ClusterState): Item[] {
  return pending.map((group) => ({
    selection: { kind: "pending", name: group.reason },
    text: pendingText(playback, group),
    detail: String(group.pods.length),
    health: "degraded",
  }));
}

/** `reason` is that of one group, or "" for all groups. */
export function inspectPending(state: ClusterState, reason: string): Findings {
  const groups = state.pending.filter((group) => reason === "" || group.reason === reason);
  const pods = groups.flatMap((group) => group.pods);
  return {
    status: { text: countText(pods.length, "pod"), health: pods.length === 0 ? "ok" : "degraded" },
    explanation: reason === "" ? [] : [reasonSentence(reason)],
    lists: [
      itemList("By reason", reason === "" ? pendingItems(state) : []),
      workloadList(state, "By workload", pods),
      podList(state, "Pods", pods),
    ],
  };
}
