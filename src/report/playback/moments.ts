/** The moments of a playback that deserve attention. */
import { FAILURE_KINDS, hasTrait } from "../../base/failures/failure-kinds.ts";
import type { NodeState, PodState, RecordedFailure } from "../../base/playback/recording.ts";
import { capitalised, countText, listText, nameText } from "../../base/words.ts";
import type { Health } from "../data/report.ts";
import { applicationText, clusterName, clusterOfPod, podText, textIn } from "./clusters.ts";
import { etcdLanes, forEachChange, lanesOf, quorumLosses } from "./lanes.ts";
import type { Playback } from "./playback.ts";
import { linkNames, PROCESS_NAMES, selectionText, targetTexts } from "./selection.ts";
import { oncePerPlayback } from "./state.ts";
import { FAILING_MIN } from "./status.ts";

export interface PlaybackEvent {
  /** For a group of similar events, the time of the last one. */
  readonly seconds: number;
  readonly text: string;
  readonly health: Health;
}

/** Similar events within this time of the first are one event. */
const GROUP_SECONDS = 10;
/** By this time after a failure, the leaders have moved but Kubernetes has not noticed the failed nodes yet. */
export const OPENING_DELAY_SECONDS = 30;
/** The scopes of failures from narrow to broad. All other scopes are narrower still. */
const BREADTH: readonly string[] = ["node", "rack", "link", "centre", "site", "cluster"];

/** The events of the whole cluster after the warm-up, in order of time. */
export const playbackEvents = oncePerPlayback((playback): readonly PlaybackEvent[] =>
  [
    ...playback.failures.flatMap((failure) => failureEvents(playback, failure)),
    ...routeEvents(playback),
    ...leaderEvents(playback),
    ...nodeEvents(playback),
    ...podEvents(playback),
    ...playback.log.map(
      ({ seconds, name, text }): PlaybackEvent => ({ seconds, text: `${name}: ${text}`, health: "unknown" }),
    ),
  ]
    .filter(({ seconds }) => seconds > playback.startSeconds)
    .sort((a, b) => a.seconds - b.seconds),
);

export function failureEvents(playback: Playback, failure: RecordedFailure): PlaybackEvent[] {
  const { kind, targets, from, to } = failure;
  const begin: PlaybackEvent = { seconds: from, text: failureText(playback, failure), health: "down" };
  if (to === null || targets.length === 0) return [begin];
  const names = listText(targetTexts(playback, targets));
  const subject = hasTrait(kind, "stopsProvider") ? `the provider in ${names}` : names;
  const text = capitalised(`${subject} ${hasTrait(kind, "isMaintenance") ? "uncordoned" : "repaired"}`);
  return [begin, { seconds: to, text, health: "ok" }];
}

/** For example `Zone a lost its power`. */
export function failureText(playback: Playback, { name, kind, targets, slow }: RecordedFailure): string {
  if (targets.length === 0) return `Failure ${name} found nothing to affect`;
  const names = targetTexts(playback, targets);
  // Only the summaries of failures of machines and processes depend on the kinds.
  const kinds = targets.flatMap(({ kind: of }) =>
    of === "pod" || of === "workload" || of === "users" ? [] : [of],
  );
  return capitalised(
    FAILURE_KINDS[kind].summary({ text: listText(names), isPlural: names.length > 1, kinds, slow }),
  );
}

/** Returns the time at which a single picture of the run says the most. */
export function openingSeconds(playback: Playback): number {
  const end = playback.truncatedSeconds ?? playback.endSeconds;
  const breadthOf = ({ targets }: RecordedFailure): number =>
    targets.reduce((most, { kind }) => Math.max(most, BREADTH.indexOf(kind)), -1);
  const failures = playback.failures
    .filter(({ from }) => from >= playback.startSeconds)
    .sort((a, b) => breadthOf(b) - breadthOf(a) || a.from - b.from);
  const period = worstTraffic(playback, end) ?? quorumLosses(playback)[0] ?? failures[0];
  if (period === undefined) return busiestSeconds(playback, end) ?? playback.startSeconds;
  return period.from + Math.min(OPENING_DELAY_SECONDS, ((period.to ?? end) - period.from) / 2);
}

/** Returns the period of constant traffic that loses the most requests within the opening delay. */
function worstTraffic(
  { changes: { traffic } }: Playback,
  end: number,
): { from: number; to: number } | undefined {
  let worst: { from: number; to: number; harm: number } | undefined;
  for (const [row, from] of traffic.seconds.entries()) {
    const to = traffic.seconds[row + 1] ?? end;
    const failed = traffic.states[traffic.state[row] ?? 0]?.failed ?? 0;
    const harm = failed * Math.min(OPENING_DELAY_SECONDS, to - from);
    if (failed >= FAILING_MIN && harm > (worst?.harm ?? 0)) worst = { from, to, harm };
  }
  return worst;
}

/** Returns the last change of a pod's phase after which the most pods existed. */
function busiestSeconds({ changes }: Playback, end: number): number | undefined {
  let [count, most] = [0, 0];
  let busiest: number | undefined;
  forEachChange(changes.pods, (seconds, _, now, before) => {
    count += Number(now.phase !== "gone") - Number(before.phase !== "gone");
    if (now.phase !== before.phase && count >= most && seconds < end) [most, busiest] = [count, seconds];
  });
  return busiest;
}

function routeEvents(playback: Playback): PlaybackEvent[] {
  const events: PlaybackEvent[] = [];
  forEachChange(playback.changes.links, (seconds, link, { via, cut }, before) => {
    if (via === before.via || cut !== "none") return;
    const name = selectionText(playback, { kind: "link", name: linkNames(playback)[link] ?? "" });
    const text = capitalised(`${name} ${via === undefined ? "is used again" : `is rerouted through ${via}`}`);
    events.push({ seconds, text, health: via === undefined ? "ok" : "degraded" });
  });
  return events;
}

function leaderEvents(playback: Playback): PlaybackEvent[] {
  const { changes, processes, applications, stores = [] } = playback;
  const storeLanes = stores.flatMap((name) => lanesOf(playback, { kind: "store", name }));
  const events = [...etcdLanes(playback), ...storeLanes].flatMap(({ label, segments }) =>
    segments.map(({ from, text, health = "unknown" }) => ({
      seconds: from,
      text: `${label}: ${text}`,
      health,
    })),
  );
  forEachChange(changes.processes, (seconds, id, now) => {
    const { kind = "etcdMember", name, cluster } = processes[id] ?? {};
    const component = textIn(PROCESS_NAMES[kind], clusterName(playback, cluster));
    if (now === "leader" && kind !== "etcdMember")
      events.push({ seconds, text: `${component}: leader ${name}`, health: "ok" });
  });
  forEachChange(changes.applications, (seconds, id, pod) => {
    const primary = pod < 0 ? "no primary" : `primary ${podText(playback, pod)}`;
    const text = `${applicationText(playback, id, nameText(applications[id]?.name ?? ""))}: ${primary}`;
    events.push({ seconds, text, health: pod < 0 ? "down" : "ok" });
  });
  return events;
}

type Happening = readonly [text: string, health: Health];

function nodeEvents(playback: Playback): PlaybackEvent[] {
  const { changes, nodes, centres, startSeconds } = playback;
  const clusterOf = (node: number) => clusterName(playback, centres[nodes.centre[node] ?? -1]?.cluster);
  const groups = new EventGroups("node", (node) => nodes.name[node] ?? "");
  forEachChange(changes.nodes, (seconds, node, now, before) => {
    if (seconds > startSeconds) groups.add(seconds, node, nodeHappening(now, before), clusterOf(node));
  });
  return groups.events();
}

function nodeHappening(now: NodeState, before: NodeState): Happening | undefined {
  if (now.ready !== before.ready) {
    if (now.ready === "absent") return ["removed", "unknown"];
    if (before.ready === "absent") return ["joined", "ok"];
    return now.ready === "True" ? ["Ready again", "ok"] : ["marked NotReady", "down"];
  }
  if (now.isEvicting && !before.isEvicting) return ["tainted NoExecute", "down"];
  if (now.isCordoned === before.isCordoned) return undefined;
  return now.isCordoned ? ["cordoned", "degraded"] : ["uncordoned", "ok"];
}

function podEvents(playback: Playback): PlaybackEvent[] {
  const { changes, pods, startSeconds } = playback;
  const groups = new EventGroups("pod", (pod) => nameText(`pod/${pods.name[pod]}`));
  forEachChange(changes.pods, (seconds, pod, now, before) => {
    if (seconds > startSeconds)
      groups.add(seconds, pod, podHappening(now, before), clusterOfPod(playback, pod));
  });
  return groups.events();
}

function podHappening(now: PodState, before: PodState): Happening | undefined {
  if (now.reason !== undefined && before.reason === undefined) return ["could not be scheduled", "degraded"];
  if (now.phase === before.phase) return undefined;
  if (now.phase === "terminating") return ["marked for deletion", "unknown"];
  return now.phase === "ready" ? ["became Ready", "ok"] : undefined;
}

/** Merges what happens to several nodes or pods of a cluster in a short time, as in `23 nodes marked NotReady`. */
class EventGroups {
  readonly #noun: string;
  readonly #nameOf: (subject: number) => string;
  readonly #groups: { happening: Happening; first: number; seconds: number; subjects: Set<number> }[] = [];
  /** The index of the latest group of each text. */
  readonly #latest = new Map<string, number>();

  constructor(noun: string, nameOf: (subject: number) => string) {
    this.#noun = noun;
    this.#nameOf = nameOf;
  }

  add(seconds: number, subject: number, what: Happening | undefined, cluster: string | undefined): void {
    if (what === undefined) return;
    const happening: Happening = [textIn(what[0], cluster), what[1]];
    const group = this.#groups[this.#latest.get(happening[0]) ?? -1];
    if (group !== undefined && seconds - group.first <= GROUP_SECONDS) {
      group.seconds = seconds;
      group.subjects.add(subject);
    } else {
      this.#latest.set(happening[0], this.#groups.length);
      this.#groups.push({ happening, first: seconds, seconds, subjects: new Set([subject]) });
    }
  }

  events(): PlaybackEvent[] {
    return this.#groups.map(({ happening: [text, health], seconds, subjects }) => {
      const [first = 0] = subjects;
      const who =
        subjects.size === 1 ? `${this.#noun} ${this.#nameOf(first)}` : countText(subjects.size, this.#noun);
      return { seconds, text: capitalised(`${who} ${text}`), health };
    });
  }
}
