/** What happened and was believed up to the moment shown: in the whole cluster, and of the thing that was clicked. */

import { percentText } from "../../../base/metrics/metric-text.js";
import { termFor } from "../../../base/topology-terms.js";
import { element } from "../../../report/page/colours.js";
import { timeText } from "../../../report/page/time.js";
import { subjectText } from "../../../report/words.js";
import { type Lane, lanesOf } from "../beliefs.js";
import {
  elementText,
  NODE,
  type Playback,
  type PlayedEvent,
  POD,
  type Stage,
  type Thing,
} from "../playback.js";
import { BeliefRows } from "./belief-rows.js";
import { pressed } from "./hand.js";

const EVENTS_SHOWN = 8;
const WORKLOADS_SHOWN = 6;
/** In a larger cluster a node's believers are asked when the user says so: the answer takes another run. */
const NODES_ASKED = 500;

/** Whether it changes who is served, or what the control plane believes. */
export function matters({ kind }: PlayedEvent): boolean {
  return /^(?:Failure|Leader|Node\/Ready|Availability)/.test(kind);
}

export class Known {
  readonly root = element("div");
  readonly #playback: Playback;
  readonly #stage: Stage;
  readonly #happened = new EventList();
  readonly #title = element("h3");
  readonly #state = element("p", "note");
  readonly #own = new EventList();
  readonly #beliefs: BeliefRows;
  readonly #believe: (node: string) => Promise<readonly Lane[] | undefined>;
  readonly #ask = pressed("Show each component’s view", () => void this.#askAll());
  #thing: Thing | undefined;
  #seconds = 0;
  /** Nodes of the thing. */
  #inside: readonly number[] = [];
  #names: ReadonlySet<string> = new Set();

  /** `believe`: a node as each part of the cluster saw it, which takes another run. */
  constructor(
    playback: Playback,
    stage: Stage,
    believe: (node: string) => Promise<readonly Lane[] | undefined>,
  ) {
    this.#playback = playback;
    this.#stage = stage;
    this.#believe = believe;
    this.#beliefs = new BeliefRows(playback.endSeconds);
    this.#state.textContent = `Click a node, rack, ${termFor("centre", playback.terms)} or link to see its state.`;
    this.#ask.hidden = true;
    const happened = element("div");
    happened.append(element("h3", "", "Recent events"), this.#happened.root);
    const about = element("div");
    about.append(this.#title, this.#state);
    const beside = element("div", "beside");
    beside.append(about, happened);
    this.root.append(beside);
    about.append(this.#beliefs.root, this.#ask);
  }

  choose(thing: Thing): void {
    const { nodes } = this.#playback;
    this.#thing = thing;
    this.#inside = nodes.flatMap((node, id) => {
      const names = { node: node.name, rack: node.rack, centre: node.centre, link: undefined };
      return names[thing.kind] === thing.name ? [id] : [];
    });
    this.#names = new Set([thing.name, ...this.#inside.map((id) => nodes[id]?.name ?? "")]);
    this.#title.textContent = elementText(thing, this.#playback);
    this.#beliefs.set(lanesOf(this.#playback, thing, this.#inside));
    this.#ask.hidden = thing.kind !== "node";
    if (thing.kind === "node" && nodes.length <= NODES_ASKED) void this.#askAll();
  }

  async #askAll(): Promise<void> {
    const thing = this.#thing;
    if (thing === undefined) return;
    this.#ask.hidden = true;
    const lanes = await this.#believe(thing.name);
    if (lanes === undefined || this.#thing !== thing) return;
    const [truth] = lanesOf(this.#playback, thing, this.#inside);
    this.#beliefs.set(truth === undefined ? lanes : [truth, ...lanes]);
    this.#beliefs.show(this.#seconds);
  }

  show(seconds: number): void {
    const { events } = this.#playback;
    this.#seconds = seconds;
    this.#beliefs.show(seconds);
    this.#happened.show(lastOf(events, seconds, matters));
    if (this.#thing === undefined) return;
    const words = this.#words(this.#thing);
    if (this.#state.textContent !== words) this.#state.textContent = words;
    this.#own.show(lastOf(events, seconds, ({ subject }) => this.#names.has(subject)));
  }

  /** What stands there, and how much of it is taken for lost. */
  #words({ kind }: Thing): string {
    const { workloads, pods } = this.#playback;
    const counts = new Map<number, number>();
    for (const id of this.#inside) {
      for (const pod of this.#stage.podsOn[id] ?? []) {
        const workload = pods.workload[pod] ?? 0;
        counts.set(workload, (counts.get(workload) ?? 0) + 1);
      }
    }
    const lost = this.#inside.filter((id) => this.#stage.nodeState[id] !== NODE.ready).length;
    const standing = [...counts].sort((a, b) => b[1] - a[1]);
    return [
      ...(kind === "node" || kind === "link" ? [] : [`${this.#inside.length} nodes`]),
      ...(lost === 0 ? [] : [kind === "node" ? "not Ready" : `${lost} not Ready`]),
      ...standing
        .slice(0, WORKLOADS_SHOWN)
        .map(([workload, count]) => `${count} × ${subjectText(workloads[workload] ?? "")}`),
      ...(standing.length > WORKLOADS_SHOWN
        ? [`pods of ${standing.length - WORKLOADS_SHOWN} more workloads`]
        : []),
    ].join(", ");
  }
}

/** How many pods wait, and what the scheduler says of the first. */
export function waitingText({ pods }: Playback, { waiting, podState }: Stage): string {
  if (waiting === 0) return "No Pending pods.";
  const why = pods.complaint[podState.indexOf(POD.waiting)] ?? "";
  return `${waiting} Pending ${waiting === 1 ? "pod" : "pods"}${why === "" ? "." : `: ${why}`}`;
}

/** A list that is written again only when it says something else. */
class EventList {
  readonly root = element("ol", "events");
  #shown: readonly PlayedEvent[] = [];

  show(events: readonly PlayedEvent[]): void {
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

/** The last few up to a moment, the latest first. */
function lastOf(
  events: readonly PlayedEvent[],
  seconds: number,
  fits: (event: PlayedEvent) => boolean,
): PlayedEvent[] {
  let [from, to] = [0, events.length];
  while (from < to) {
    const middle = (from + to) >> 1;
    if ((events[middle]?.at ?? 0) <= seconds) from = middle + 1;
    else to = middle;
  }
  const found: PlayedEvent[] = [];
  const told = new Set<string>();
  for (let at = from - 1; at >= 0 && found.length < EVENTS_SHOWN; at--) {
    const event = events[at];
    // Of a thing that changes step by step, the last step says it.
    const what = `${event?.kind} ${event?.subject}`;
    if (event === undefined || told.has(what) || !fits(event)) continue;
    told.add(what);
    found.push(event);
  }
  return found;
}

function eventText({ kind, subject, detail }: PlayedEvent): string {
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
