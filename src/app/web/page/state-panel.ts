/**
 * The panel below the map. It shows the cluster's recent events and the state of the selected element at the
 * selected time.
 */

import { percentText } from "../../../base/metrics/metric-text.js";
import { termFor } from "../../../base/topology-terms.js";
import { element } from "../../../report/page/colours.js";
import { timeText } from "../../../report/page/time.js";
import { subjectText } from "../../../report/words.js";
import { type Lane, lanesOf } from "../lanes.js";
import {
  type ClusterState,
  elementText,
  type MapElement,
  NODE,
  type Playback,
  type PlaybackEvent,
  POD,
} from "../playback.js";
import { LaneRows } from "./lane-rows.js";
import { actionButton } from "./what-if.js";

const EVENTS_SHOWN = 8;
const WORKLOADS_SHOWN = 6;
/**
 * Computing each component's view of a node requires another simulation run. In a cluster with more nodes
 * than this, it is done only when the user asks for it.
 */
const AUTO_VIEWS_NODES_MAX = 500;

/** Whether the event is a failure, or a change of leader, node readiness or success rate. */
export function isNotable({ kind }: PlaybackEvent): boolean {
  return /^(?:Failure|Leader|Node\/Ready|Availability)/.test(kind);
}

export class StatePanel {
  readonly root = element("div");
  readonly #playback: Playback;
  readonly #clusterState: ClusterState;
  readonly #recentEvents = new EventList();
  readonly #title = element("h3");
  readonly #state = element("p", "note");
  readonly #own = new EventList();
  readonly #laneRows: LaneRows;
  readonly #loadViews: (node: string) => Promise<readonly Lane[] | undefined>;
  readonly #viewsButton = actionButton("Show each component’s view", () => void this.#showAllViews());
  #selected: MapElement | undefined;
  #seconds = 0;
  /** The ids of the nodes inside the selected element. */
  #nodeIds: readonly number[] = [];
  #names: ReadonlySet<string> = new Set();

  /** `loadViews` returns each component's view of a node. It has to simulate the run again to do so. */
  constructor(
    playback: Playback,
    state: ClusterState,
    loadViews: (node: string) => Promise<readonly Lane[] | undefined>,
  ) {
    this.#playback = playback;
    this.#clusterState = state;
    this.#loadViews = loadViews;
    this.#laneRows = new LaneRows(playback.endSeconds);
    this.#state.textContent = `Click a node, rack, ${termFor("centre", playback.terms)} or link to see its state.`;
    this.#viewsButton.hidden = true;
    const recent = element("div");
    recent.append(element("h3", "", "Recent events"), this.#recentEvents.root);
    const about = element("div");
    about.append(this.#title, this.#state);
    const beside = element("div", "beside");
    beside.append(about, recent);
    this.root.append(beside);
    about.append(this.#laneRows.root, this.#viewsButton);
  }

  choose(target: MapElement): void {
    const { nodes } = this.#playback;
    this.#selected = target;
    this.#nodeIds = nodes.flatMap((node, id) => {
      const names = { node: node.name, rack: node.rack, centre: node.centre, link: undefined };
      return names[target.kind] === target.name ? [id] : [];
    });
    this.#names = new Set([target.name, ...this.#nodeIds.map((id) => nodes[id]?.name ?? "")]);
    this.#title.textContent = elementText(target, this.#playback);
    this.#laneRows.set(lanesOf(this.#playback, target, this.#nodeIds));
    this.#viewsButton.hidden = target.kind !== "node";
    if (target.kind === "node" && nodes.length <= AUTO_VIEWS_NODES_MAX) void this.#showAllViews();
  }

  async #showAllViews(): Promise<void> {
    const target = this.#selected;
    if (target === undefined) return;
    this.#viewsButton.hidden = true;
    const lanes = await this.#loadViews(target.name);
    if (lanes === undefined || this.#selected !== target) return;
    const [actual] = lanesOf(this.#playback, target, this.#nodeIds);
    this.#laneRows.set(actual === undefined ? lanes : [actual, ...lanes]);
    this.#laneRows.show(this.#seconds);
  }

  show(seconds: number): void {
    const { events } = this.#playback;
    this.#seconds = seconds;
    this.#laneRows.show(seconds);
    this.#recentEvents.show(lastOf(events, seconds, isNotable));
    if (this.#selected === undefined) return;
    const description = this.#describe(this.#selected);
    if (this.#state.textContent !== description) this.#state.textContent = description;
    this.#own.show(lastOf(events, seconds, ({ subject }) => this.#names.has(subject)));
  }

  /** Describes the element's pods and how many of its nodes are not Ready. */
  #describe({ kind }: MapElement): string {
    const { workloads, pods } = this.#playback;
    const counts = new Map<number, number>();
    for (const id of this.#nodeIds) {
      for (const pod of this.#clusterState.podsOn[id] ?? []) {
        const workload = pods.workload[pod] ?? 0;
        counts.set(workload, (counts.get(workload) ?? 0) + 1);
      }
    }
    const notReady = this.#nodeIds.filter((id) => this.#clusterState.nodeState[id] !== NODE.ready).length;
    const largest = [...counts].sort((a, b) => b[1] - a[1]);
    return [
      ...(kind === "node" || kind === "link" ? [] : [`${this.#nodeIds.length} nodes`]),
      ...(notReady === 0 ? [] : [kind === "node" ? "not Ready" : `${notReady} not Ready`]),
      ...largest
        .slice(0, WORKLOADS_SHOWN)
        .map(([workload, count]) => `${count} × ${subjectText(workloads[workload] ?? "")}`),
      ...(largest.length > WORKLOADS_SHOWN
        ? [`pods of ${largest.length - WORKLOADS_SHOWN} more workloads`]
        : []),
    ].join(", ");
  }
}

/** The number of Pending pods, with the scheduler's message for the first one. */
export function pendingText({ pods }: Playback, { waiting, podState }: ClusterState): string {
  if (waiting === 0) return "No Pending pods.";
  const why = pods.schedulerMessage[podState.indexOf(POD.waiting)] ?? "";
  return `${waiting} Pending ${waiting === 1 ? "pod" : "pods"}${why === "" ? "." : `: ${why}`}`;
}

/** A list that updates the DOM only when its events change. */
class EventList {
  readonly root = element("ol", "events");
  #shown: readonly PlaybackEvent[] = [];

  show(events: readonly PlaybackEvent[]): void {
    if (events.length === this.#shown.length && events.every((event, index) => event === this.#shown[index]))
      return;
    this.#shown = events;
    this.root.replaceChildren(
      ...events.map((event) => {
        const item = element("li");
        item.append(element("time", "", timeText(event.at)), element("span", "", ` ${eventText(event)}`));
        return item;
      }),
    );
  }
}

/** Returns the last matching events up to `seconds`, the latest first. */
function lastOf(
  events: readonly PlaybackEvent[],
  seconds: number,
  matches: (event: PlaybackEvent) => boolean,
): PlaybackEvent[] {
  let [from, to] = [0, events.length];
  while (from < to) {
    const middle = (from + to) >> 1;
    if ((events[middle]?.at ?? 0) <= seconds) from = middle + 1;
    else to = middle;
  }
  const found: PlaybackEvent[] = [];
  const seen = new Set<string>();
  for (let at = from - 1; at >= 0 && found.length < EVENTS_SHOWN; at--) {
    const event = events[at];
    // Only the latest event of each kind and subject is shown.
    const what = `${event?.kind} ${event?.subject}`;
    if (event === undefined || seen.has(what) || !matches(event)) continue;
    seen.add(what);
    found.push(event);
  }
  return found;
}

function eventText({ kind, subject, detail }: PlaybackEvent): string {
  switch (kind) {
    case "Failure/begin":
      return `failure ${subject} starts`;
    case "Failure/end":
      return `failure ${subject} ends`;
    case "Node/Ready":
      return detail === "True"
        ? `${subject} is Ready`
        : `${subject} is marked NotReady${detail === "Unknown" ? " (unreachable)" : ""}`;
    case "Node/taint added":
      return `${subject} is tainted ${detail}`;
    case "Node/taint removed":
      return `taint ${detail} is removed from ${subject}`;
    case "Leader":
      return detail === "none" ? `${subject} has no leader` : `${subject} leader: ${detail}`;
    case "Availability":
      return `success rate of ${subject}: ${percentText(Number(detail))}`;
    default:
      return `${subject}: ${detail}`;
  }
}
