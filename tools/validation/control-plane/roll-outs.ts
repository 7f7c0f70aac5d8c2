/**
 * Extracts the values that are compared for `roll` recordings, which contain rolling updates and scaling of
 * Deployments.
 */
import type { NumericQuantity, TextQuantity } from "./quantities.ts";
import type { Recording, TimelineRow } from "./recording.ts";

/**
 * Pod creations and deletions within this fraction of the pods' start delay count as immediate. Later ones had
 * to wait for the first new pods to become Ready.
 */
const FIRST_WAVE = 0.75;
const PODS = 3;
const DURATION = 0.2;
const RATE = 0.1;
const BURST = 40;

export function rolloutQuantities(
  recording: Recording,
  rows: readonly TimelineRow[],
): (NumericQuantity | TextQuantity)[] {
  const { actions, endMs } = recording;
  const firstWaveMs = FIRST_WAVE * recording.startDelayMs;
  return actions.flatMap((action, nth) => {
    const untilMs = actions[nth + 1]?.ms ?? endMs + firstWaveMs;
    const own = rows.filter(
      ({ ms, kind, name }) =>
        ms > action.ms && ms < untilMs && kind === "pod" && name.startsWith(`${action.name}-`),
    );
    const times = (what: string): number[] =>
      own.filter((row) => row.what === what).map(({ ms }) => ms - action.ms);
    const [created, deleting, ready, gone] = ["created", "deleting", "ready", "gone"].map(times) as [
      number[],
      number[],
      number[],
      number[],
    ];
    const name = action.what === "roll" ? `rollout ${nth}` : `${action.name} → ${sizeOf(action.detail)}`;
    const early = (moments: readonly number[]): number => moments.filter((ms) => ms < firstWaveMs).length;
    const counted = (quantity: string, value: number): NumericQuantity => ({
      quantity: `${name}: ${quantity}`,
      values: [value],
      tolerance: { ranks: PODS },
      plain: true,
    });
    const lasts = (quantity: string, moments: readonly number[], relative: number): NumericQuantity[] =>
      moments.length === 0
        ? []
        : [{ quantity: `${name}: ${quantity}`, values: [Math.max(...moments)], tolerance: { relative } }];
    const isRollOut = action.what === "roll";
    return [
      counted("pods created", created.length),
      counted("pods deleted", deleting.length),
      ...(isRollOut
        ? [counted("created immediately", early(created)), counted("deleted immediately", early(deleting))]
        : []),
      ...(isRollOut ? [] : rates(name, [...created, ...deleting])),
      ...lasts("last pod created", created, isRollOut ? DURATION : RATE),
      ...lasts("last pod deleted", deleting, isRollOut ? DURATION : RATE),
      ...lasts("duration", [...ready, ...gone], DURATION),
      ...(isRollOut ? bounds(recording, rows, action.ms, untilMs, counted) : []),
    ];
  });
}

/**
 * Returns the rate at which pods are created or deleted, per second, after the controller's API client has
 * used up its burst.
 */
function rates(name: string, moments: readonly number[]): NumericQuantity[] {
  const [from, to] = [moments[BURST], moments.at(-1)];
  if (from === undefined || to === undefined || from === to) return [];
  const rate = (1000 * (moments.length - 1 - BURST)) / (to - from);
  return [
    {
      quantity: `${name}: pods per second after the burst`,
      values: [rate],
      tolerance: { relative: RATE },
      plain: true,
    },
  ];
}

/**
 * Returns the maximum number of pods and the minimum number of Ready pods during a rollout. Terminating pods
 * are not counted.
 */
function bounds(
  { replicas }: Recording,
  rows: readonly TimelineRow[],
  fromMs: number,
  untilMs: number,
  counted: (quantity: string, value: number) => NumericQuantity,
): NumericQuantity[] {
  let [total, ready] = [replicas, replicas];
  let [most, fewest] = [total, ready];
  const isReady = new Set<string>();
  const terminating = new Set<string>();
  for (const { ms, kind, name, what } of rows) {
    if (kind !== "pod" || !name.startsWith("web-") || ms >= untilMs) continue;
    if (ms <= fromMs) {
      if (what === "ready") isReady.add(name);
      continue;
    }
    if (what === "created") total++;
    else if (what === "ready") ready++;
    else if (what === "deleting" && !terminating.has(name)) {
      terminating.add(name);
      total--;
      ready--;
    }
    most = Math.max(most, total);
    fewest = Math.min(fewest, ready);
  }
  // Allow a difference of a few pods, because the creation of new pods may run a few API requests ahead of
  // the deletion of old ones.
  const near = { tolerance: { near: PODS } };
  return [
    { ...counted("maximum pods, excluding terminating", most), ...near },
    { ...counted("minimum Ready pods", fewest), ...near },
  ];
}

function sizeOf(detail: unknown): string {
  return typeof detail === "object" && detail !== null && "n" in detail ? String(detail.n) : "";
}
