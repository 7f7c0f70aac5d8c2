/** etcd, the API server or a leader stopped for a while, with all nodes well (family `etcd`). */
import type { Course, Figure } from "./figures.js";
import type { Act, Recording, TimelineRow } from "./recording.js";
import { processOf } from "./script.js";

/** Asked for by the recordings: connections come back when their back-off says so. */
const TIMES_MS = 3000;
/** Which of two leaders comes first is a matter of chance, and so is whether a standby saw the last renewal. */
const SOME_SEEDS = 0.01;
const STEP_MS = 300;
/** Single steps are late by up to so much on the recording's machine (README of the recordings). */
const NOISE_MS = 100;

const LEADERS = ["kube-controller-manager", "kube-scheduler"] as const;

export function outageFigures(recording: Recording, rows: readonly TimelineRow[]): (Figure | Course)[] {
  return stopsOf(recording).flatMap((stop, nth) => {
    const name = `${nth}, ${stop.name} ${stop.what === "kill" ? "killed" : "stopped"} for ${Math.round((stop.backMs - stop.ms) / 1000)} s`;
    const during = rows.filter(({ ms }) => ms > stop.ms && ms < stop.endMs);
    const target = processOf(stop.name);
    const exits = during.filter(
      ({ kind, what, name: who }) => kind === "proc" && what === "exit" && processOf(who) !== target,
    );
    const own = during.filter(
      ({ kind, what, name: who }) => kind === "proc" && what === "exit" && processOf(who) === target,
    );
    const leaders = LEADERS.flatMap((component) =>
      during.filter((row) => row.kind === "leader" && row.name === component && row.what !== "").slice(0, 1),
    );
    const pod = podSteps(recording, during, stop);
    const isLeader = target === "kube-controller-manager" || target === "kube-scheduler";
    const sinceMs = isLeader ? stop.ms : stop.backMs;
    const figures: (Figure | Course)[] = [
      {
        quantity: `${name}: nodes, taints, pods and endpoints that changed`,
        course: flips(recording, during),
        seeds: 1,
      },
      {
        quantity: `${name}: who exits`,
        course: inOrder(exits).join(", ") || "nobody",
        seeds: SOME_SEEDS,
      },
      ...LEADERS.map((component) => ({
        quantity: `${name}: ${component} exits after`,
        values: exits.filter((row) => processOf(row.name) === component).map(({ ms }) => ms - stop.ms),
        tolerance: { near: TIMES_MS },
      })),
      ...leaders.map((row) => ({
        quantity: `${name}: ${row.name} leads, since ${isLeader ? "the stop" : "the return"}`,
        values: [row.ms - sinceMs],
        tolerance: { near: TIMES_MS },
      })),
      {
        quantity: `${name}: order of recovery`,
        course: orderOf([...leaders.filter(({ name: who }) => who === "kube-scheduler"), ...pod]),
        seeds: SOME_SEEDS,
      },
      ...podFigures(name, pod, leaders, sinceMs),
    ];
    if (isLeader) {
      const woken = own.map(({ ms }) => ms - stop.backMs);
      figures.push({ quantity: `${name}: woken → exit`, values: woken, tolerance: { near: STEP_MS } });
    }
    return figures;
  });
}

/** The pod can be bound once it is there and a scheduler leads. */
function podFigures(
  name: string,
  pod: readonly TimelineRow[],
  leaders: readonly TimelineRow[],
  sinceMs: number,
): Figure[] {
  const [created, bound] = pod;
  const scheduler = leaders.find(({ name: who }) => who === "kube-scheduler");
  if (created === undefined) return [];
  const figures: Figure[] = [
    { quantity: `${name}: pod created`, values: [created.ms - sinceMs], tolerance: { near: TIMES_MS } },
  ];
  if (bound === undefined) return figures;
  const readyMs =
    scheduler === undefined || scheduler.ms > bound.ms ? created.ms : Math.max(created.ms, scheduler.ms);
  const quantity = `${name}: a scheduler leads, the pod is there → bound`;
  return [...figures, { quantity, values: [bound.ms - readyMs], tolerance: { near: TIMES_MS } }];
}

interface Stop extends Act {
  readonly backMs: number;
  /** The next stop, or the end. */
  readonly endMs: number;
}

export function stopsOf({ acts, endMs }: Recording): Stop[] {
  const stops = acts.filter(({ what }) => what === "stop" || what === "kill");
  return stops.map((stop, nth) => ({
    ...stop,
    backMs:
      acts.find((act) => act.ms > stop.ms && act.name === stop.name && act.what === "back")?.ms ?? endMs,
    endMs: stops[nth + 1]?.ms ?? endMs,
  }));
}

/** The pod that a client insists on creating. */
function podSteps({ acts }: Recording, during: readonly TimelineRow[], { ms, endMs }: Stop): TimelineRow[] {
  const name = acts.find((act) => act.what === "pod-create-ok" && act.ms > ms && act.ms < endMs)?.name ?? "";
  const own = during.filter((row) => row.kind === "pod" && row.name === name);
  const steps = ["created", "bound"].flatMap((what) => own.filter((row) => row.what === what).slice(0, 1));
  return steps;
}

/** Of everything but the pods that the client creates. */
function flips({ acts }: Recording, during: readonly TimelineRow[]): string {
  const own = new Set(acts.filter(({ what }) => what === "pod-create-ok").map(({ name }) => name));
  const changes = during.filter(
    ({ kind, name }) => ["node", "taint", "pod", "ep"].includes(kind) && !own.has(name),
  );
  if (changes.length === 0) return "none";
  return [...new Set(changes.map(({ kind, what }) => `${kind} ${what}`))].slice(0, 3).join(", ");
}

/** In order of time, where they are further apart than a step; else as listed. */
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

/** Names of processes by their exits; of those that come as close as the machine's noise the order says nothing. */
function inOrder(exits: readonly TimelineRow[]): string[] {
  const groups: TimelineRow[][] = [];
  for (const exit of exits) {
    const last = groups.at(-1);
    if (last !== undefined && exit.ms - (last[0]?.ms ?? 0) <= NOISE_MS) last.push(exit);
    else groups.push([exit]);
  }
  return groups.flatMap((group) => group.map(({ name }) => processOf(name)).sort());
}
