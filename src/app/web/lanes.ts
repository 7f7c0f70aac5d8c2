/**
 * Builds the timelines (lanes) that show the state of a node, rack, centre or link over a whole run. There is
 * one lane for the actual state and one for each component that observes it.
 */

import { FAILURE_KINDS } from "../../base/failures/failure-kinds.js";
import { SECOND } from "../../base/units/time.js";
import { NODE_VIEW_COLUMNS, nodeViewCells } from "../../cluster/node-views/node-view-text.js";
import type { NodeView } from "../../cluster/node-views/node-views.js";
import { type MapElement, NODE, type Playback } from "./playback.js";

/** A period of a timeline during which the state does not change. `from` is its start time in seconds. */
export interface Span {
  readonly from: number;
  readonly text: string;
}

export interface Lane {
  readonly observer: string;
  /** In order of time and never empty. Each span lasts until the next one starts. */
  readonly spans: readonly Span[];
}

/** Returns a lane for each component's view of a node. */
export function lanesOfViews(views: readonly NodeView[]): Lane[] {
  const rows = nodeViewCells(views);
  return NODE_VIEW_COLUMNS.map((observer, column) => ({
    observer,
    spans: merged(
      views.map(({ fromUs }, row) => ({ from: fromUs / SECOND, text: rows[row]?.[column] ?? "" })),
    ),
  }));
}

/**
 * Returns the timelines of an element of the cluster map. The first shows its actual state. Unless the
 * element is a link, a second one shows the node controller's view of its nodes. `nodeIds` are the nodes
 * inside the element.
 */
export function lanesOf(playback: Playback, target: MapElement, nodeIds: readonly number[]): Lane[] {
  const actual = { observer: "actual state", spans: actualSpans(playback, target, nodeIds) };
  return target.kind === "link"
    ? [actual]
    : [actual, { observer: "node controller", spans: observedSpans(playback, nodeIds) }];
}

function actualSpans({ failures }: Playback, { kind, name }: MapElement, nodeIds: readonly number[]): Span[] {
  const nodes = new Set(nodeIds);
  const affecting = failures.filter((failure) =>
    kind === "link" ? failure.links.includes(name) : failure.nodes.some((node) => nodes.has(node)),
  );
  const moments = [0, ...affecting.flatMap(({ from, to }) => [from, to])].filter(Number.isFinite);
  const healthyText = kind === "link" ? "up" : "healthy";
  return merged(
    [...new Set(moments)]
      .sort((a, b) => a - b)
      .map((at) => {
        const now = affecting.filter(({ from, to }) => from <= at && at < to);
        const texts = now.map((failure) => {
          const affected = failure.nodes.filter((node) => nodes.has(node)).length;
          const part =
            kind === "link" || affected === nodeIds.length
              ? ""
              : ` on ${affected} of ${nodeIds.length} nodes`;
          return `${FAILURE_KINDS[failure.kind].label}${part}`;
        });
        return { from: at, text: texts.length === 0 ? healthyText : [...new Set(texts)].join(", ") };
      }),
  );
}

function observedSpans({ nodeSteps }: Playback, nodeIds: readonly number[]): Span[] {
  const states = new Map<number, number>(nodeIds.map((node) => [node, NODE.ready]));
  const spans = [{ from: 0, text: statesText([...states.values()]) }];
  for (const [step, node] of nodeSteps.node.entries()) {
    if (!states.has(node)) continue;
    states.set(node, nodeSteps.state[step] ?? NODE.ready);
    spans.push({ from: nodeSteps.at[step] ?? 0, text: statesText([...states.values()]) });
  }
  return merged(spans);
}

const STATES = [
  [NODE.ready, "Ready"],
  [NODE.notReady, "NotReady"],
  [NODE.unknown, "Unknown"],
  [NODE.absent, "absent"],
] as const;

/**
 * Summarises node states as `Ready` if all nodes are Ready, or as `7 Ready, 3 Unknown` if their states
 * differ.
 */
function statesText(states: readonly number[]): string {
  const counts = STATES.map(([state, text]) => ({
    text,
    count: states.filter((one) => one === state).length,
  }));
  const present = counts.filter(({ count }) => count > 0);
  return present.map(({ text, count }) => (present.length === 1 ? text : `${count} ${text}`)).join(", ");
}

/** Drops the spans that have no duration or repeat the previous text. */
function merged(spans: readonly Span[]): Span[] {
  const lasting = spans.filter(({ from }, index) => from !== spans[index + 1]?.from);
  return lasting.filter(({ text }, index) => text !== lasting[index - 1]?.text);
}

/** Returns the state that a timeline shows at the given time. */
export function textAt({ spans }: Lane, seconds: number): string {
  return (spans.findLast(({ from }) => from <= seconds) ?? spans[0])?.text ?? "";
}
