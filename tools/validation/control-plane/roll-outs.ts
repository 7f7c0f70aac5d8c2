/** Rolling updates and changes of size (family `roll`). */
import type { Course, Figure } from "./figures.js";
import type { Recording, TimelineRow } from "./recording.js";

/** What happens at once, and what waits for the first new pods. */
const FIRST_WAVE_MS = 1500;
const PODS = 3;
const DURATION = 0.2;
const RATE = 0.1;
const BURST = 40;

export function rollOutFigures(recording: Recording, rows: readonly TimelineRow[]): (Figure | Course)[] {
  const { acts, endMs } = recording;
  return acts.flatMap((act, nth) => {
    const untilMs = acts[nth + 1]?.ms ?? endMs + FIRST_WAVE_MS;
    const own = rows.filter(
      ({ ms, kind, name }) =>
        ms > act.ms && ms < untilMs && kind === "pod" && name.startsWith(`${act.name}-`),
    );
    const times = (what: string): number[] =>
      own.filter((row) => row.what === what).map(({ ms }) => ms - act.ms);
    const [created, deleting, ready, gone] = ["created", "deleting", "ready", "gone"].map(times) as [
      number[],
      number[],
      number[],
      number[],
    ];
    const name = act.what === "roll" ? `roll-out ${nth}` : `${act.name} → ${sizeOf(act.detail)}`;
    const early = (moments: readonly number[]): number => moments.filter((ms) => ms < FIRST_WAVE_MS).length;
    const counted = (quantity: string, value: number): Figure => ({
      quantity: `${name}: ${quantity}`,
      values: [value],
      tolerance: { ranks: PODS },
      plain: true,
    });
    const lasts = (quantity: string, moments: readonly number[], share: number): Figure[] =>
      moments.length === 0
        ? []
        : [{ quantity: `${name}: ${quantity}`, values: [Math.max(...moments)], tolerance: { share } }];
    const isRollOut = act.what === "roll";
    return [
      counted("pods created", created.length),
      counted("pods deleted", deleting.length),
      ...(isRollOut
        ? [counted("created at once", early(created)), counted("deleted at once", early(deleting))]
        : []),
      ...(isRollOut ? [] : rates(name, [...created, ...deleting])),
      ...lasts("last pod created", created, isRollOut ? DURATION : RATE),
      ...lasts("last pod deleted", deleting, isRollOut ? DURATION : RATE),
      ...lasts("duration", [...ready, ...gone], DURATION),
      ...(isRollOut ? bounds(recording, rows, act.ms, untilMs, counted) : []),
    ];
  });
}

/** Pods a second once the client's burst is used up. */
function rates(name: string, moments: readonly number[]): Figure[] {
  const [from, to] = [moments[BURST], moments.at(-1)];
  if (from === undefined || to === undefined || from === to) return [];
  const rate = (1000 * (moments.length - 1 - BURST)) / (to - from);
  return [
    {
      quantity: `${name}: pods a second after the burst`,
      values: [rate],
      tolerance: { share: RATE },
      plain: true,
    },
  ];
}

/** The most pods that were there, and the fewest that were Ready, but for those on their way out. */
function bounds(
  { replicas }: Recording,
  rows: readonly TimelineRow[],
  fromMs: number,
  untilMs: number,
  counted: (quantity: string, value: number) => Figure,
): Figure[] {
  let [there, ready] = [replicas, replicas];
  let [most, fewest] = [there, ready];
  const isReady = new Set<string>();
  const going = new Set<string>();
  for (const { ms, kind, name, what } of rows) {
    if (kind !== "pod" || !name.startsWith("web-") || ms >= untilMs) continue;
    if (ms <= fromMs) {
      if (what === "ready") isReady.add(name);
      continue;
    }
    if (what === "created") there++;
    else if (what === "ready") ready++;
    else if (what === "deleting" && !going.has(name)) {
      going.add(name);
      there--;
      ready--;
    }
    most = Math.max(most, there);
    fewest = Math.min(fewest, ready);
  }
  // New pods may be a few requests ahead of the old ones' deletion.
  const near = { tolerance: { near: PODS } };
  return [
    { ...counted("most pods, terminating ones aside", most), ...near },
    { ...counted("fewest Ready", fewest), ...near },
  ];
}

function sizeOf(detail: unknown): string {
  return typeof detail === "object" && detail !== null && "n" in detail ? String(detail.n) : "";
}
