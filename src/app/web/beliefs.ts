/** Who took a thing for what, over a whole run: a lane for each who has a view of it. */

import { FAILURE_KINDS } from "../../base/failures/failure-kinds.js";
import { SECOND } from "../../base/units/time.js";
import { NODE_VIEW_COLUMNS, nodeViewCells } from "../../cluster/node-views/node-view-text.js";
import type { NodeView } from "../../cluster/node-views/node-views.js";
import { NODE, type Playback, type Thing } from "./playback.js";

/** Times in seconds. */
export interface Span {
  readonly from: number;
  readonly text: string;
}

export interface Lane {
  readonly who: string;
  /** In order; each lasts until the next. Never empty. */
  readonly spans: readonly Span[];
}

/** A node as each part of the cluster saw it. */
export function lanesOfSights(sights: readonly NodeView[]): Lane[] {
  const rows = nodeViewCells(sights);
  return NODE_VIEW_COLUMNS.map((who, column) => ({
    who,
    spans: merged(
      sights.map(({ fromUs }, row) => ({ from: fromUs / SECOND, text: rows[row]?.[column] ?? "" })),
    ),
  }));
}

/** What became of the thing, and what the control plane took its nodes for. `inside`: ids of its nodes. */
export function lanesOf(playback: Playback, thing: Thing, inside: readonly number[]): Lane[] {
  const truth = { who: "actual state", spans: truthOf(playback, thing, inside) };
  return thing.kind === "link"
    ? [truth]
    : [truth, { who: "node controller", spans: takenFor(playback, inside) }];
}

function truthOf({ failures }: Playback, { kind, name }: Thing, inside: readonly number[]): Span[] {
  const nodes = new Set(inside);
  const hits = failures.filter((failure) =>
    kind === "link" ? failure.lines.includes(name) : failure.nodes.some((node) => nodes.has(node)),
  );
  const moments = [0, ...hits.flatMap(({ from, to }) => [from, to])].filter(Number.isFinite);
  const well = kind === "link" ? "up" : "healthy";
  return merged(
    [...new Set(moments)]
      .sort((a, b) => a - b)
      .map((at) => {
        const now = hits.filter(({ from, to }) => from <= at && at < to);
        const texts = now.map((failure) => {
          const struck = failure.nodes.filter((node) => nodes.has(node)).length;
          const part =
            kind === "link" || struck === inside.length ? "" : ` on ${struck} of ${inside.length} nodes`;
          return `${FAILURE_KINDS[failure.kind].label}${part}`;
        });
        return { from: at, text: texts.length === 0 ? well : [...new Set(texts)].join(", ") };
      }),
  );
}

function takenFor({ nodeSteps }: Playback, inside: readonly number[]): Span[] {
  const states = new Map<number, number>(inside.map((node) => [node, NODE.ready]));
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

/** `Ready`; of several nodes `7 Ready, 3 Unknown`. */
function statesText(states: readonly number[]): string {
  const counts = STATES.map(([state, text]) => ({
    text,
    count: states.filter((one) => one === state).length,
  }));
  const there = counts.filter(({ count }) => count > 0);
  return there.map(({ text, count }) => (there.length === 1 ? text : `${count} ${text}`)).join(", ");
}

/** What lasts for no time, or says the same as before, is no span. */
function merged(spans: readonly Span[]): Span[] {
  const lasting = spans.filter(({ from }, nth) => from !== spans[nth + 1]?.from);
  return lasting.filter(({ text }, nth) => text !== lasting[nth - 1]?.text);
}

/** What a lane says at a moment. */
export function textAt({ spans }: Lane, seconds: number): string {
  return (spans.findLast(({ from }) => from <= seconds) ?? spans[0])?.text ?? "";
}
