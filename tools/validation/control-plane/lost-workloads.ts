/** What becomes of pods of every kind on nodes with different fates (family `work`). */
import type { Rules } from "./compare.js";
import type { Course, Figure } from "./figures.js";
import { podsOn } from "./not-ready.js";
import type { Act, Recording, TimelineRow } from "./recording.js";

const STEP_MS = 300;
/** kube-controller-manager's pod garbage collector: a loop each 20 s, and a quarantine of 40 s for a node that is gone. */
const LOOP_MS = 20_500;
const QUARANTINE_MS = 40_000;

export function lostWorkloadFigures(
  recording: Recording,
  rows: readonly TimelineRow[],
  { periodMs, graceMs }: Rules,
): (Figure | Course)[] {
  const { acts, crashes, recoveries } = recording;
  const pods = rows.filter(({ kind }) => kind === "pod");
  const first = (name: string, what: string, fromMs: number): number | undefined =>
    pods.find((row) => row.ms >= fromMs && row.name === name && row.what === what)?.ms;
  const goneAfter = (what: string): number[] =>
    acts
      .filter((act) => act.what === what)
      .flatMap(({ ms, name }) => {
        const lost = deletedOn(recording, rows, name).filter((pod) => (first(pod, "gone", 0) ?? 0) > ms);
        return lost.flatMap((pod) => first(pod, "gone", ms) ?? []).map((at) => at - ms);
      });
  const backGone = recoveries.flatMap(({ ms, node }) =>
    deletedOn(recording, rows, node).flatMap((pod) => {
      const gone = first(pod, "gone", ms);
      return gone === undefined ? [] : [gone - ms];
    }),
  );
  const silent = crashes.flatMap(({ node, ms }) => {
    const unknown = rows.find((row) => row.ms > ms && row.name === node && row.what === "Ready=Unknown");
    return unknown === undefined ? [] : [unknown.ms - ms];
  });
  return [
    {
      quantity: "crash → Unknown",
      values: silent,
      tolerance: { between: [graceMs - 10_500, graceMs + periodMs + 500], count: 0 },
    },
    {
      quantity: "out-of-service taint → deleted pods gone",
      values: goneAfter("out-of-service taint"),
      tolerance: { between: [0, LOOP_MS] },
    },
    {
      quantity: "Node deleted → its pods gone",
      values: goneAfter("node object deleted"),
      tolerance: { between: [QUARANTINE_MS, QUARANTINE_MS + LOOP_MS + 1000] },
    },
    { quantity: "deleted by force → gone", values: forced(acts, rows), tolerance: { ranks: STEP_MS } },
    { quantity: "node back → deleted pods gone", values: backGone, tolerance: { ranks: 500 } },
    {
      quantity: "StatefulSet: object gone → replacement",
      values: ordinalReplaced(pods),
      tolerance: { ranks: STEP_MS },
    },
    ...["job-terminatingorfailed", "job-failed"].map((job) => ({
      quantity: `${job}: ${job === "job-failed" ? "pod failed" : "deletion begun"} → replacement`,
      values: jobReplaced(pods, job, job === "job-failed" ? "phase=Failed" : "deleting"),
      tolerance: { near: STEP_MS },
    })),
    ...crashes.flatMap(({ node, ms }) => fates(rows, node, ms)),
  ];
}

/** Pods of a crashed node that were told to go while it was silent. */
function deletedOn({ crashes }: Recording, rows: readonly TimelineRow[], node: string): string[] {
  const crash = crashes.find((one) => one.node === node);
  if (crash === undefined) return [];
  const there = new Set(podsOn(rows, node, crash.ms));
  const told = rows.filter(({ ms, name, what }) => ms > crash.ms && what === "deleting" && there.has(name));
  return [...new Set(told.map(({ name }) => name))];
}

function forced(acts: readonly Act[], rows: readonly TimelineRow[]): number[] {
  const deeds = acts.filter(({ what }) => what === "force delete");
  const from = deeds[0]?.ms ?? Number.POSITIVE_INFINITY;
  const gone = rows.filter(
    ({ ms, kind, what }) => ms > from && ms < from + 2000 && kind === "pod" && what === "gone",
  );
  return gone.slice(0, deeds.length).map(({ ms }) => ms - from);
}

/** A StatefulSet's pod has the name of the one before it. */
function ordinalReplaced(pods: readonly TimelineRow[]): number[] {
  return pods.flatMap(({ ms, name, what }) => {
    if (what !== "gone" || !name.startsWith("sts-")) return [];
    const next = pods.find((row) => row.ms >= ms && row.name === name && row.what === "created");
    return next === undefined ? [] : [next.ms - ms];
  });
}

function jobReplaced(pods: readonly TimelineRow[], job: string, since: string): number[] {
  const own = pods.filter(({ name }) => name.startsWith(`${job}-`));
  return own.flatMap(({ ms, what }) => {
    if (what !== since) return [];
    const next = own.find((row) => row.ms >= ms && row.what === "created");
    return next === undefined ? [] : [next.ms - ms];
  });
}

/** In words, what the watcher saw of one pod of each kind on the node, whichever it was. */
function fates(rows: readonly TimelineRow[], node: string, crashMs: number): Course[] {
  const seen = new Map<string, string>();
  for (const pod of podsOn(rows, node, crashMs)) {
    const kind = pod.startsWith("job-") ? pod.slice(0, pod.lastIndexOf("-")) : pod.slice(0, pod.indexOf("-"));
    const own = rows.filter(
      (row) => row.kind === "pod" && row.name === pod && row.ms > crashMs && FATES.includes(row.what),
    );
    const end = own.findIndex(({ what }) => what === "gone");
    const life = end < 0 ? own : own.slice(0, end + 1);
    // A pod that ends is not Ready, whether that is said again or not.
    const words = life
      .map(({ what }) => what)
      .filter((what, nth, all) => what !== "notready" || !all.slice(0, nth).includes("deleting"));
    seen.set(kind, words.join(", ") || "nothing");
  }
  return [...seen].map(([kind, course]) => ({ quantity: `${node}: ${kind}`, course, seeds: 0.9 }));
}

const FATES = ["notready", "ready", "deleting", "gone"];
