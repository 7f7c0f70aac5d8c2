/** The parts of an inspection, and the pieces that several kinds of selection share. */

import { subjectText } from "../../base/words.ts";
import { clusterOfPod, podSelection, podText, selectionIn } from "./clusters.ts";
import type { MapItem } from "./map-data.ts";
import type { PlaybackCause } from "./playback.ts";
import type { Selection } from "./selection.ts";
import { type ClusterState, isDuring, podPhase } from "./state.ts";
import { POD_STATUS, type Status, worstHealth } from "./status.ts";

export interface Findings {
  readonly status?: Status;
  /** Paragraphs that say why it is in this state. */
  readonly explanation?: readonly string[];
  readonly remedy?: string | undefined;
  readonly facts?: readonly Fact[];
  readonly lists?: readonly ItemList[];
}

export interface Fact {
  readonly label: string;
  readonly value: string;
  /** A fraction to draw as a bar. */
  readonly fill?: number;
  /** What the value refers to. */
  readonly selection?: Selection;
}

export interface Item extends MapItem {
  readonly detail?: string;
}

export interface ItemList {
  readonly title: string;
  readonly count: number;
  /** Returns the first items. A list can be long, so they are made only when they are shown. */
  items(limit: number): readonly Item[];
}

export function itemList(title: string, items: readonly Item[]): ItemList {
  return { title, count: items.length, items: (limit) => items.slice(0, limit) };
}

/** Lists pods, the unhealthy ones first. */
export function podList(state: ClusterState, title: string, pods: readonly number[]): ItemList {
  const byPhase = Map.groupBy(pods, (pod) => podPhase(state, pod) as string);
  const sorted = Object.keys(POD_STATUS).flatMap((phase) => byPhase.get(phase) ?? []);
  const primaries = state.playback.applications.map((_, id) => state.applications.of(id));
  const itemOf = (pod: number): Item => {
    const { text, health } = POD_STATUS[podPhase(state, pod)];
    const short = podPhase(state, pod) === "unresponsive" ? "not responding" : text;
    const detail = primaries.includes(pod) ? `primary, ${short}` : short;
    return {
      selection: podSelection(state.playback, pod),
      text: podText(state.playback, pod),
      detail,
      health,
    };
  };
  return { title, count: pods.length, items: (limit) => sorted.slice(0, limit).map(itemOf) };
}

/** Lists the workloads of pods with their numbers, the largest first. */
export function workloadList(state: ClusterState, title: string, pods: readonly number[]): ItemList {
  const { workloads, pods: table } = state.playback;
  const groups = [...Map.groupBy(pods, (pod) => table.workload[pod] ?? -1)].sort(
    (a, b) => b[1].length - a[1].length,
  );
  const itemOf = ([workload, own]: (typeof groups)[number]): Item => {
    const name = workloads[workload] ?? "";
    const health = worstHealth(own.map((pod) => POD_STATUS[podPhase(state, pod)].health));
    const [cluster, other] = new Set(own.map((pod) => clusterOfPod(state.playback, pod)));
    return {
      selection: selectionIn({ kind: "workload", name }, other === undefined ? cluster : undefined),
      text: subjectText(name),
      detail: String(own.length),
      health,
    };
  };
  return { title, count: groups.length, items: (limit) => groups.slice(0, limit).map(itemOf) };
}

const SENTENCES_SHOWN = 3;

export function causesNow(
  { playback, seconds }: ClusterState,
  matches: (cause: PlaybackCause) => boolean,
): PlaybackCause[] {
  return playback.causes.filter((cause) => isDuring(cause, seconds) && matches(cause));
}

export function causeSentences(state: ClusterState, matches: (cause: PlaybackCause) => boolean): string[] {
  return [...new Set(causesNow(state, matches).map(({ sentence }) => sentence))].slice(0, SENTENCES_SHOWN);
}

/** Returns the sentences of the abnormal conditions that hold now and whose subject matches, in one cluster or in all. */
export function conditionSentencesOf(
  { playback, seconds }: ClusterState,
  matches: (of: string) => boolean,
  cluster?: string,
): string[] {
  const holding = playback.conditions
    .filter((one) => isDuring(one, seconds) && matches(one.of))
    .filter((one) => cluster === undefined || (one.cluster ?? cluster) === cluster);
  return [...new Set(holding.map(({ sentence }) => sentence))].slice(0, SENTENCES_SHOWN);
}
