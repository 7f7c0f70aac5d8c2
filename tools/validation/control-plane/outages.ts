/**
 * Extracts the values that are compared for `etcd` recordings. In these, etcd, the API server, the controller
 * manager or the scheduler is temporarily stopped while all nodes stay healthy.
 */
import type { NumericQuantity, TextQuantity } from "./quantities.ts";
import type { Action, Recording, TimelineRow } from "./recording.ts";
import { processOf } from "./script.ts";

/**
 * The tolerance for times around an outage, from the recordings' documentation. It is wide, because
 * reconnection times depend on backoff.
 */
const TIMES_MS = 3000;
/**
 * The fraction of the seeds that must reproduce the recorded order of exits and recoveries. It is low,
 * because it is random whether the controller manager or the scheduler recovers first, and whether a standby
 * saw the last Lease renewal.
 */
const SOME_SEEDS = 0.01;
const STEP_MS = 300;
/**
 * Timing noise on the recording machine can delay an event by up to this much (see the recordings' README).
 */
const NOISE_MS = 100;

const LEADERS = ["kube-controller-manager", "kube-scheduler"] as const;

export function outageQuantities(
  recording: Recording,
  rows: readonly TimelineRow[],
): (NumericQuantity | TextQuantity)[] {
  return stopsOf(recording).flatMap((stop, nth) => {
    const name = `${nth}, ${stop.name} ${stop.what === "kill" ? "killed" : "stopped"} for ${Math.round((stop.backMs - stop.ms) / 1000)} s`;
    const during = rows.filter(({ ms }) => ms > stop.ms && ms < stop.endMs);
    const target = processOf(stop.name);
    const exits = during.filter(
      ({ kind, what, name: component }) =>
        kind === "proc" && what === "exit" && processOf(component) !== target,
    );
    const own = during.filter(
      ({ kind, what, name: component }) =>
        kind === "proc" && what === "exit" && processOf(component) === target,
    );
    const leaders = LEADERS.flatMap((component) =>
      during.filter((row) => row.kind === "leader" && row.name === component && row.what !== "").slice(0, 1),
    );
    const pod = podSteps(recording, during, stop);
    const isLeader = target === "kube-controller-manager" || target === "kube-scheduler";
    const sinceMs = isLeader ? stop.ms : stop.backMs;
    const quantities: (NumericQuantity | TextQuantity)[] = [
      {
        quantity: `${name}: nodes, taints, pods and endpoints that changed`,
        outcome: objectChanges(recording, during),
        seeds: 1,
      },
      {
        quantity: `${name}: processes that exit`,
        outcome: inOrder(exits).join(", ") || "none",
        seeds: SOME_SEEDS,
      },
      ...LEADERS.map((component) => ({
        quantity: `${name}: ${component} exits after`,
        values: exits.filter((row) => processOf(row.name) === component).map(({ ms }) => ms - stop.ms),
        tolerance: { near: TIMES_MS },
      })),
      ...leaders.map((row) => ({
        quantity: `${name}: ${row.name} leads, after ${isLeader ? "the stop" : "the recovery"}`,
        values: [row.ms - sinceMs],
        tolerance: { near: TIMES_MS },
      })),
      {
        quantity: `${name}: order of recovery`,
        outcome: orderOf([
          ...leaders.filter(({ name: component }) => component === "kube-scheduler"),
          ...pod,
        ]),
        seeds: SOME_SEEDS,
      },
      ...podQuantities(name, pod, leaders, sinceMs),
    ];
    if (isLeader) {
      const exitDelays = own.map(({ ms }) => ms - stop.backMs);
      quantities.push({
        quantity: `${name}: resumed → exit`,
        values: exitDelays,
        tolerance: { near: STEP_MS },
      });
    }
    return quantities;
  });
}

/**
 * Returns the creation and binding times of the test pod that a client tries to create during the outage. The
 * binding is timed from when the pod exists and a scheduler is the leader.
 */
function podQuantities(
  name: string,
  pod: readonly TimelineRow[],
  leaders: readonly TimelineRow[],
  sinceMs: number,
): NumericQuantity[] {
  const [created, bound] = pod;
  const scheduler = leaders.find(({ name: component }) => component === "kube-scheduler");
  if (created === undefined) return [];
  const quantities: NumericQuantity[] = [
    { quantity: `${name}: pod created`, values: [created.ms - sinceMs], tolerance: { near: TIMES_MS } },
  ];
  if (bound === undefined) return quantities;
  const readyMs =
    scheduler === undefined || scheduler.ms > bound.ms ? created.ms : Math.max(created.ms, scheduler.ms);
  const quantity = `${name}: pod created and scheduler leading → bound`;
  return [...quantities, { quantity, values: [bound.ms - readyMs], tolerance: { near: TIMES_MS } }];
}

interface Stop extends Action {
  readonly backMs: number;
  /** The start of the next outage, or the end of the recording. */
  readonly endMs: number;
}

export function stopsOf({ actions, endMs }: Recording): Stop[] {
  const stops = actions.filter(({ what }) => what === "stop" || what === "kill");
  return stops.map((stop, nth) => ({
    ...stop,
    backMs:
      actions.find((act) => act.ms > stop.ms && act.name === stop.name && act.what === "back")?.ms ?? endMs,
    endMs: stops[nth + 1]?.ms ?? endMs,
  }));
}

/**
 * Returns the "created" and "bound" events of the test pod that a client keeps trying to create during the
 * outage.
 */
function podSteps(
  { actions }: Recording,
  during: readonly TimelineRow[],
  { ms, endMs }: Stop,
): TimelineRow[] {
  const name =
    actions.find((act) => act.what === "pod-create-ok" && act.ms > ms && act.ms < endMs)?.name ?? "";
  const own = during.filter((row) => row.kind === "pod" && row.name === name);
  const steps = ["created", "bound"].flatMap((what) => own.filter((row) => row.what === what).slice(0, 1));
  return steps;
}

/**
 * Summarises the changes to nodes, taints, pods and endpoints during an outage, ignoring the test pods that
 * the recording script created.
 */
function objectChanges({ actions }: Recording, during: readonly TimelineRow[]): string {
  const own = new Set(actions.filter(({ what }) => what === "pod-create-ok").map(({ name }) => name));
  const changes = during.filter(
    ({ kind, name }) => ["node", "taint", "pod", "ep"].includes(kind) && !own.has(name),
  );
  if (changes.length === 0) return "none";
  return [...new Set(changes.map(({ kind, what }) => `${kind} ${what}`))].slice(0, 3).join(", ");
}

/**
 * Describes the events in time order. Events less than `STEP_MS` apart count as simultaneous and keep their
 * given order.
 */
function orderOf(rows: readonly TimelineRow[]): string {
  const order: TimelineRow[] = [];
  for (const row of rows) {
    const later = order.findIndex(({ ms }) => ms > row.ms + STEP_MS);
    order.splice(later < 0 ? order.length : later, 0, row);
  }
  return order
    .map(({ kind, name, what }) => (kind === "leader" ? `${name} leads` : `pod ${what}`))
    .join(", ");
}

/**
 * Lists the processes in the order in which they exited. Exits within `NOISE_MS` of each other count as
 * simultaneous and are sorted by name.
 */
function inOrder(exits: readonly TimelineRow[]): string[] {
  const groups: TimelineRow[][] = [];
  for (const exit of exits) {
    const last = groups.at(-1);
    if (last !== undefined && exit.ms - (last[0]?.ms ?? 0) <= NOISE_MS) last.push(exit);
    else groups.push([exit]);
  }
  return groups.flatMap((group) => group.map(({ name }) => processOf(name)).sort());
}
