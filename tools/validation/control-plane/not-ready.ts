/**
 * Extracts the timings that are compared for `notready` recordings, in which a kubelet reports that its node
 * is not ready.
 */
import type { ControllerSettings } from "./compare.ts";
import { nodeOf } from "./fail-overs.ts";
import type { NumericQuantity, TextQuantity } from "./quantities.ts";
import type { Recording, TimelineRow } from "./recording.ts";

const STEP_MS = 300;
const NO_SCHEDULE = "not-ready:NoSchedule";
const NO_EXECUTE = "not-ready:NoExecute";

export function notReadyQuantities(
  recording: Recording,
  rows: readonly TimelineRow[],
  { periodMs, tolerationMs }: ControllerSettings,
): (NumericQuantity | TextQuantity)[] {
  const passMs = periodMs + STEP_MS;
  const periods = periodsOf(recording, rows);
  const from = (first: keyof NotReadyPeriod, then: keyof NotReadyPeriod): number[] =>
    periods.flatMap((period) => {
      const [a, b] = [period[first], period[then]];
      return typeof a === "number" && typeof b === "number" ? [b - a] : [];
    });
  const deletions = periods.flatMap(({ noExecute, deleted }) =>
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
      quantity: "Ready=True → NoSchedule removed",
      values: from("ready", "noScheduleOff"),
      tolerance: { ranks: STEP_MS, count: 0 },
    },
    {
      quantity: "Ready=True → NoExecute removed",
      values: from("ready", "noExecuteOff"),
      tolerance: { between: [0, passMs], count: 0 },
    },
    {
      quantity: "pods NotReady before they were deleted",
      values: [periods.reduce((sum, { outEarly }) => sum + outEarly, 0)],
      tolerance: { ranks: 0 },
      plain: true,
    },
  ];
}

interface NotReadyPeriod {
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

function periodsOf({ actions, endMs }: Recording, rows: readonly TimelineRow[]): NotReadyPeriod[] {
  return actions.flatMap(({ ms, name, what }) => {
    if (what !== "kubelet-posts-NotReady") return [];
    const backMs =
      actions.find((act) => act.ms > ms && act.name === name && act.what === "kubelet-posts-Ready")?.ms ??
      endMs;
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

/** Returns the pods on the node at the given time. */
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
