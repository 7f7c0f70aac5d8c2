/** What the inspector says about a selection at one time. */
import { percentText } from "../../base/metrics/metric-text.ts";
import type { RecordedFailure } from "../../base/playback/recording.ts";
import { termFor } from "../../base/topology-terms.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { SECOND } from "../../base/units/time.ts";
import { capitalised, countText, nameText } from "../../base/words.ts";
import { clusterIds, clusterName, etcdSelection, textIn } from "./clusters.ts";
import { causeSentences, conditionSentencesOf, type Findings, itemList } from "./findings.ts";
import { clusterItems, inspectCluster } from "./inspect-cluster.ts";
import { inspectControlPlane, inspectProcess } from "./inspect-control-plane.ts";
import { inspectLink, inspectNode, inspectPlace } from "./inspect-places.ts";
import {
  inspectPending,
  inspectPod,
  inspectService,
  inspectWorkload,
  pendingItems,
  serviceItem,
  shortWorkloads,
} from "./inspect-workloads.ts";
import {
  mapUsers,
  missingLeaders,
  nodesText,
  runningClusters,
  trafficOf,
  wholePercent,
  withoutQuorum,
} from "./map-data.ts";
import { failureText } from "./moments.ts";

import { failuresOf, indexOf, nodesByCentre, placesOf, type Selection, selectionText } from "./selection.ts";
import { type ClusterState, isDuring, mainCause } from "./state.ts";
import { FAILING_MIN, failingHealth, unavailableNodes } from "./status.ts";
import { inspectStore } from "./stores.ts";

export interface Inspection extends Findings {
  readonly title: string;
  /** The places that contain the selection, the largest first. */
  readonly places: readonly Selection[];
}

/** Without a selection, it explains the main harm at that time. */
export function inspect(state: ClusterState, selection: Selection | undefined): Inspection {
  const { playback } = state;
  if (selection === undefined) return { ...overview(state), places: [] };
  const title = capitalised(selectionText(playback, selection));
  const index = indexOf(playback, selection);
  if (index < 0) return { title, places: [], status: { text: "not in this run", health: "unknown" } };
  const findings = findingsOf(state, selection, index);
  const failures = failureSentences(state, failuresOf(state, selection));
  const places = selection.kind === "link" ? [] : placesOf(state, selection).reverse();
  return { ...findings, title, places, explanation: [...failures, ...(findings.explanation ?? [])] };
}

function findingsOf(state: ClusterState, selection: Selection, index: number): Findings {
  switch (selection.kind) {
    case "cluster":
      return inspectCluster(state, selection, index);
    case "site":
    case "centre":
    case "rack":
      return inspectPlace(state, selection, index);
    case "node":
      return inspectNode(state, index);
    case "link":
      return inspectLink(state, index);
    case "pod":
      return inspectPod(state, selection);
    case "workload":
      return inspectWorkload(state, selection, index);
    case "service":
      return inspectService(state, index);
    case "store":
      return inspectStore(state, index);
    case "pending":
      return inspectPending(state, selection.name);
    case "users":
      return inspectUsers(state);
    case "etcd":
      return inspectControlPlane(state, index);
    default:
      return inspectProcess(state, index);
  }
}

function overview(state: ClusterState): Findings & Pick<Inspection, "title"> {
  const { playback, seconds } = state;
  const cause = mainCause(playback, seconds);
  const failures = playback.failures.filter((failure) => isDuring(failure, seconds));
  const conditions = conditionSentencesOf(state, () => true).slice(0, 2);
  return {
    title: headline(state, failures),
    explanation: [
      ...failureSentences(state, failures),
      ...(cause === undefined ? conditions : [cause.sentence]),
    ],
    remedy: cause?.remedy,
    lists: [
      itemList("Success rate", serviceItems(state)),
      itemList("Clusters", clusterItems(state)),
      itemList("Without a leader", [
        ...withoutQuorum(state).map((cluster) => {
          const selection = etcdSelection(playback, cluster);
          return { selection, text: selectionText(playback, selection), health: "down" as const };
        }),
        ...missingLeaders(state),
      ]),
      itemList("Pending pods", pendingItems(state)),
      itemList("Short of pods", shortWorkloads(state)),
    ],
  };
}

function headline(state: ClusterState, failures: readonly RecordedFailure[]): string {
  const { playback, services, pending } = state;
  const rates = playback.services.map(({ name }, id) => ({ name, failing: 1 - services.of(id) }));
  const service = mainCause(playback, state.seconds)?.service;
  const failing = rates.filter((one) => one.failing >= FAILING_MIN).sort((a, b) => b.failing - a.failing);
  const worst = failing.find(({ name }) => name === service) ?? failing[0];
  if (worst !== undefined) {
    const name = nameText(worst.name);
    return worst.failing === 1
      ? `${name} is down`
      : `${wholePercent(worst.failing)} of requests to ${name} fail`;
  }
  const lost = clusterIds(playback).find((cluster) => !runningClusters(state).includes(cluster));
  if (lost !== undefined) {
    const users = playback.services.length > 0 ? ", but requests succeed" : "";
    return `Cluster ${clusterName(playback, lost)} is unavailable${users}`;
  }
  const [cluster] = withoutQuorum(state);
  if (cluster !== undefined) return `${textIn("etcd", clusterName(playback, cluster))} has lost its quorum`;
  const waiting = pending.reduce((sum, { pods }) => sum + pods.length, 0);
  if (waiting > 0) return `${countText(waiting, "pod")} ${waiting === 1 ? "is" : "are"} Pending`;
  if (playback.services.length > 0)
    return failures.length > 0 ? "Requests succeed despite the failure" : "Requests succeed";
  const unavailable = unavailableNodes(state, nodesByCentre(playback).flat());
  if (unavailable > 0) return `${nodesText(unavailable)} ${unavailable === 1 ? "is" : "are"} unavailable`;
  return "All nodes are Ready, and no pod is Pending";
}

function serviceItems(state: ClusterState): ReturnType<typeof serviceItem>[] {
  return [...state.playback.services.keys()]
    .sort((a, b) => state.services.of(a) - state.services.of(b))
    .map((id) => serviceItem(state, id));
}

function inspectUsers(state: ClusterState): Findings {
  const { playback, seconds } = state;
  const { entering, failed } = state.traffic.of(0);
  const lost = 1 - entering.reduce((sum, fraction) => sum + fraction, 0);
  const routing = new Map<string, string>();
  for (const entry of playback.log)
    if (entry.kind === "entryPoint" && entry.seconds <= seconds) routing.set(entry.name, entry.text);
  const centres = playback.centres.flatMap(({ name }, id) => {
    const traffic = trafficOf(state, [id]);
    const selection = { kind: "centre", name } as const;
    return traffic === undefined
      ? []
      : [{ selection, text: name, detail: traffic.text, health: traffic.health }];
  });
  const isLosing = failingHealth(Math.min(failed, lost)) !== "ok";
  return {
    status: mapUsers(state) ?? { text: "no traffic", health: "unknown" },
    explanation: [
      ...(isLosing
        ? [`${percentText(lost)} of the requests fail at an entry point, before they reach a pod.`]
        : []),
      ...causeSentences(state, () => true),
    ],
    facts: [...routing].map(([label, value]) => ({ label, value })),
    lists: [
      itemList("Clusters", clusterItems(state)),
      itemList(`Entering by ${termFor("centre", playback.terms)}`, centres),
      itemList("Success rate", serviceItems(state)),
    ],
  };
}

const FAILURES_SHOWN = 3;
const RECENT_SECONDS = 60;

/** Returns a paragraph about those of the failures that are in effect, if there are any. */
function failureSentences(
  { playback, seconds }: ClusterState,
  failures: readonly RecordedFailure[],
): string[] {
  const active = failures.filter((failure) => isDuring(failure, seconds));
  // Containers that crash once have no repair, so such a failure is only of interest while it is recent.
  const lasting = active.filter(({ from, to, targets }) => {
    const isMomentary = to === null && targets.every((one) => one.kind === "pod" || one.kind === "workload");
    return !isMomentary || seconds - from <= RECENT_SECONDS;
  });
  const sentences = [...Map.groupBy(lasting, ({ kind, from }) => `${kind} ${from}`).values()].flatMap(
    (group) => {
      const targets = group.flatMap((one) => one.targets);
      return group
        .slice(0, 1)
        .map(
          (first) =>
            `${failureText(playback, { ...first, targets })} at ${durationText(first.from * SECOND)}.`,
        );
    },
  );
  const earlier = sentences.length - FAILURES_SHOWN;
  const shown = [
    ...sentences.slice(-FAILURES_SHOWN),
    ...(earlier > 0 ? [`Earlier failures still in effect: ${earlier}.`] : []),
  ];
  return shown.length === 0 ? [] : [shown.join(" ")];
}
