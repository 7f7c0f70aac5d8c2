/**
 * Extracts the timings that are compared after the leading kube-controller-manager or kube-scheduler is
 * killed. They show when a standby takes over, what it does first, and what happens to nodes that had already
 * crashed. They are used for `failover` recordings, and for zone failures that include a controller manager.
 */
import type { ControllerSettings } from "./compare.ts";
import type { NumericQuantity, TextQuantity } from "./quantities.ts";
import type { Recording, TimelineRow } from "./recording.ts";

const NO_EXECUTE = "unreachable:NoExecute";
/**
 * The tolerance for the median takeover time when the leader was killed eleven times (`MEDIAN_OF`). It is
 * widened for fewer kills.
 */
const MEDIAN_MS = 1500;
const MEDIAN_OF = 11;
const COMPONENTS = ["kube-controller-manager", "kube-scheduler"] as const;

export function failoverQuantities(
  recording: Recording,
  rows: readonly TimelineRow[],
  { periodMs: passMs, graceMs, elections }: ControllerSettings,
): NumericQuantity[] {
  const takeOvers = COMPONENTS.flatMap((component) => {
    const trials = trialsOf(recording, rows, component);
    const given = recording.killedGracefully && component === "kube-scheduler";
    const waits = trials.map(({ killMs, leaderMs }) => leaderMs - killMs);
    const middle = { median: MEDIAN_MS * Math.max(1, Math.sqrt(MEDIAN_OF / waits.length)) };
    return [
      {
        quantity: `${component}: killed → new leader`,
        values: waits,
        tolerance: given
          ? { near: 1000, ...middle, count: 0 }
          : { between: elections[component].takeOver, ...middle, count: 0 },
      },
    ];
  });
  const controllers = trialsOf(recording, rows, "kube-controller-manager");
  return [
    ...takeOvers,
    {
      quantity: "new scheduler → pending pod bound",
      values: trialsOf(recording, rows, "kube-scheduler").flatMap(({ killMs, leaderMs }) =>
        firstBound(rows, killMs, leaderMs),
      ),
      tolerance: { median: 100 },
    },
    {
      quantity: "new controller manager → first replacement",
      values: controllers.flatMap(({ killMs, leaderMs }) =>
        firstReplacement(recording, rows, killMs, leaderMs),
      ),
      tolerance: { median: 300, near: 500 },
    },
    {
      quantity: "new controller manager → node Unknown",
      values: controllers.flatMap((trial) => freshGrace(recording, rows, trial)),
      tolerance: { between: [graceMs, graceMs + passMs + 500] },
    },
    ...renewedTolerations(recording, rows, controllers),
  ];
}

interface Trial {
  readonly killMs: number;
  readonly leaderMs: number;
}

/** Returns each kill of the component's leader with the time at which another instance took over. */
function trialsOf({ actions }: Recording, rows: readonly TimelineRow[], component: string): Trial[] {
  return actions.flatMap(({ ms, name, what }) => {
    if (what !== "kill-leader" || name !== component) return [];
    const leader = rows.find(
      (row) => row.ms > ms && row.kind === "leader" && row.name === component && row.what !== "",
    );
    return leader === undefined ? [] : [{ killMs: ms, leaderMs: leader.ms }];
  });
}

/**
 * Returns the delay from the new scheduler's takeover to its first binding of a standalone pod that was
 * created while there was no leader.
 */
function firstBound(rows: readonly TimelineRow[], killMs: number, leaderMs: number): number[] {
  const waiting = new Set(created(rows, killMs, leaderMs).filter((name) => !name.startsWith("web-")));
  const bound = rows.find((row) => row.ms >= leaderMs && row.what === "bound" && waiting.has(row.name));
  return bound === undefined ? [] : [bound.ms - leaderMs];
}

/** The delay until the new leader replaces a Deployment pod that was deleted while there was no leader. */
function firstReplacement(
  { actions }: Recording,
  rows: readonly TimelineRow[],
  killMs: number,
  leaderMs: number,
): number[] {
  if (!actions.some(({ ms, what }) => what === "delete-pod" && ms > killMs && ms < leaderMs)) return [];
  const [first] = rows.filter(
    (row) => row.ms >= leaderMs && row.what === "created" && row.name.startsWith("web-"),
  );
  return first === undefined ? [] : [first.ms - leaderMs];
}

function created(rows: readonly TimelineRow[], fromMs: number, toMs: number): string[] {
  return rows
    .filter(({ ms, kind, what }) => ms > fromMs && ms < toMs && kind === "pod" && what === "created")
    .map(({ name }) => name);
}

/**
 * For each node that had crashed before the leader was killed, returns the delay from the takeover until the
 * node became Ready=Unknown. A new leader gives every node a fresh grace period.
 */
function freshGrace(
  { crashes }: Recording,
  rows: readonly TimelineRow[],
  { killMs, leaderMs }: Trial,
): number[] {
  return crashes.flatMap(({ node, ms }) => {
    if (ms > killMs) return [];
    const unknown = rows.find((row) => row.ms > ms && row.name === node && row.what === "Ready=Unknown");
    return unknown === undefined || unknown.ms < leaderMs ? [] : [unknown.ms - leaderMs];
  });
}

/**
 * Measures how a new controller manager removes the existing NoExecute taints and adds them again, which
 * restarts the pods' toleration timers.
 */
function renewedTolerations(
  recording: Recording,
  rows: readonly TimelineRow[],
  trials: readonly Trial[],
): NumericQuantity[] {
  const off: number[] = [];
  const again: number[] = [];
  const deleted: number[] = [];
  const tolerationMs = 1000 * (recording.tolerationSeconds ?? 300);
  for (const { killMs, leaderMs } of trials) {
    for (const { node } of recording.crashes) {
      const own = rows.filter(
        ({ kind, name, what }) => kind === "taint" && name === node && what.endsWith(NO_EXECUTE),
      );
      const before = own.filter(({ ms }) => ms < killMs).at(-1);
      const removed = own.find(({ ms, what }) => ms > leaderMs && what.startsWith("-"));
      if (before?.what !== `+${NO_EXECUTE}` || removed === undefined || removed.ms - leaderMs > 5000)
        continue;
      off.push(removed.ms - leaderMs);
      const added = own.find(({ ms, what }) => ms > removed.ms && what.startsWith("+"));
      if (added === undefined) continue;
      again.push(added.ms - removed.ms);
      // The recording script's standalone pods may be on the same node, and have a toleration of their own.
      const pod = rows.find(
        ({ ms, name, what, detail }) =>
          name.startsWith("web-") && ms > removed.ms && what === "deleting" && nodeOf(detail) === node,
      );
      if (pod !== undefined) deleted.push(pod.ms - added.ms - tolerationMs);
    }
  }
  const single = new Set(recording.crashes.map(({ ms }) => ms)).size === recording.crashes.length;
  return [
    { quantity: "new controller manager → NoExecute removed", values: off, tolerance: { ranks: 500 } },
    // If several nodes crashed together, the rate limiter adds their taints again in a different order, so
    // these times are not compared.
    { quantity: "... and added again", values: single ? again : [], tolerance: { ranks: 300 } },
    { quantity: "NoExecute again + toleration → pod deleted", values: deleted, tolerance: { ranks: 300 } },
  ];
}

export function nodeOf(detail: unknown): string {
  return typeof detail === "object" && detail !== null && "node" in detail
    ? String(detail.node)
    : String(detail);
}

/** Extracts the times of a failed zone's NoExecute taints before and after a controller manager failover. */
export function taintQuantities(
  recording: Recording,
  rows: readonly TimelineRow[],
  tokenMs: number,
): (NumericQuantity | TextQuantity)[] {
  const startMs = recording.crashes[0]?.ms ?? 0;
  const added = rows.filter(
    ({ ms, kind, what }) => ms > startMs && kind === "taint" && what === `+${NO_EXECUTE}`,
  );
  const [trial] = trialsOf(recording, rows, "kube-controller-manager");
  const leaderMs = trial?.leaderMs ?? Number.POSITIVE_INFINITY;
  const before = added.filter(({ ms }) => ms < leaderMs).map(({ ms }) => ms - startMs);
  const after = added.filter(({ ms }) => ms > leaderMs).map(({ ms }) => ms - leaderMs);
  const gaps = after.slice(1).map((ms, index) => ms - (after[index] ?? 0));
  return [
    // The counts may differ. Whether a taint is added before the zone counts as disrupted depends on the
    // timing of the controller's node health checks.
    {
      quantity: "NoExecute taints before the new leader",
      values: before,
      tolerance: { near: 5500, count: 2 },
    },
    { quantity: "new leader → NoExecute taints", values: after, tolerance: { ranks: 5500, count: 1 } },
    {
      quantity: "... their gaps",
      values: gaps.filter((gap) => gap > 0.9 * tokenMs),
      tolerance: { median: 200 },
    },
  ];
}
