/** Kubelets that say that their nodes are not ready (family `notready`). */
import type { Rules } from "./compare.js";
import { nodeOf } from "./fail-overs.js";
import type { Course, Figure } from "./figures.js";
import type { Recording, TimelineRow } from "./recording.js";

const STEP_MS = 300;
const NO_SCHEDULE = "not-ready:NoSchedule";
const NO_EXECUTE = "not-ready:NoExecute";

export function notReadyFigures(
  recording: Recording,
  rows: readonly TimelineRow[],
  { periodMs, tolerationMs }: Rules,
): (Figure | Course)[] {
  const passMs = periodMs + STEP_MS;
  const spells = spellsOf(recording, rows);
  const from = (first: keyof Spell, then: keyof Spell): number[] =>
    spells.flatMap((spell) => {
      const [a, b] = [spell[first], spell[then]];
      return typeof a === "number" && typeof b === "number" ? [b - a] : [];
    });
  const deletions = spells.flatMap(({ noExecute, deleted }) =>
    noExecute === undefined ? [] : deleted.map((ms) => ms - noExecute - tolerationMs),
  );
  return [
    {
      quantity: "kubelet posts → Ready=False",
      values: from("postedMs", "notReady"),
      tolerance: { ranks: STEP_MS, count: 0 },
    },
    {
      quantity: "Ready=False → NoSchedule",
      values: from("notReady", "noSchedule"),
      tolerance: { ranks: STEP_MS, count: 0 },
    },
    {
      quantity: "Ready=False → NoExecute",
      values: from("notReady", "noExecute"),
      tolerance: { between: [0, passMs], count: 0 },
    },
    {
      quantity: "NoExecute + toleration → pod deleted",
      values: deletions,
      tolerance: { ranks: STEP_MS, count: 2 },
    },
    {
      quantity: "Ready=True → NoSchedule off",
      values: from("ready", "noScheduleOff"),
      tolerance: { ranks: STEP_MS, count: 0 },
    },
    {
      quantity: "Ready=True → NoExecute off",
      values: from("ready", "noExecuteOff"),
      tolerance: { between: [0, passMs], count: 0 },
    },
    {
      quantity: "pods out of service before they were deleted",
      values: [spells.reduce((sum, { outEarly }) => sum + outEarly, 0)],
      tolerance: { ranks: 0 },
      plain: true,
    },
  ];
}

interface Spell {
  readonly postedMs: number;
  readonly notReady: number | undefined;
  readonly noSchedule: number | undefined;
  readonly noExecute: number | undefined;
  readonly ready: number | undefined;
  readonly noScheduleOff: number | undefined;
  readonly noExecuteOff: number | undefined;
  readonly deleted: readonly number[];
  readonly outEarly: number;
}

function spellsOf({ acts, endMs }: Recording, rows: readonly TimelineRow[]): Spell[] {
  return acts.flatMap(({ ms, name, what }) => {
    if (what !== "kubelet-posts-NotReady") return [];
    const backMs =
      acts.find((act) => act.ms > ms && act.name === name && act.what === "kubelet-posts-Ready")?.ms ?? endMs;
    const own = rows.filter((row) => row.name === name);
    const first = (text: string, fromMs: number | undefined): number | undefined =>
      fromMs === undefined ? undefined : own.find((row) => row.ms >= fromMs && row.what === text)?.ms;
    const ready = first("Ready=True", backMs);
    const during = rows.filter((row) => row.kind === "pod" && row.ms > ms && row.ms < backMs);
    const deletions = during.filter(
      ({ what: text, detail }) => text === "deleting" && nodeOf(detail) === name,
    );
    const onNode = new Set(podsOn(rows, name, ms));
    const early = during.filter((row) => {
      const deleted = deletions.find((one) => one.name === row.name)?.ms ?? Number.POSITIVE_INFINITY;
      return row.what === "notready" && onNode.has(row.name) && row.ms < deleted;
    });
    return [
      {
        postedMs: ms,
        notReady: first("Ready=False", ms),
        noSchedule: first(`+${NO_SCHEDULE}`, ms),
        noExecute: first(`+${NO_EXECUTE}`, ms),
        ready,
        noScheduleOff: first(`-${NO_SCHEDULE}`, ready),
        noExecuteOff: first(`-${NO_EXECUTE}`, ready),
        deleted: deletions.map((row) => row.ms),
        outEarly: early.length,
      },
    ];
  });
}

/** Pods on the node at that moment. */
export function podsOn(rows: readonly TimelineRow[], node: string, atMs: number): string[] {
  const pods = new Set<string>();
  for (const { ms, kind, name, what, detail } of rows) {
    if (ms >= atMs) break;
    if (kind !== "pod") continue;
    if (what === "bound" && nodeOf(detail) === node) pods.add(name);
    else if (what === "gone") pods.delete(name);
  }
  return [...pods];
}
