/**
 * Extracts the values that are compared for `work` recordings, which show what happens to the pods of each
 * workload kind on failed nodes.
 */
import type { ControllerSettings } from "./compare.ts";
import { podsOn } from "./not-ready.ts";
import type { NumericQuantity, TextQuantity } from "./quantities.ts";
import type { Action, Recording, TimelineRow } from "./recording.ts";

const STEP_MS = 300;
/**
 * The pod garbage collector runs every 20 s, and this adds a margin of 0.5 s. It waits 40 s (`QUARANTINE_MS`)
 * before it deletes the pods of a deleted node.
 */
const LOOP_MS = 20_500;
const QUARANTINE_MS = 40_000;

export function lostWorkloadQuantities(
  recording: Recording,
  rows: readonly TimelineRow[],
  { periodMs, graceMs }: ControllerSettings,
): (NumericQuantity | TextQuantity)[] {
  const { actions, crashes, recoveries } = recording;
  const pods = rows.filter(({ kind }) => kind === "pod");
  const first = (name: string, what: string, fromMs: number): number | undefined =>
    pods.find((row) => row.ms >= fromMs && row.name === name && row.what === what)?.ms;
  const goneAfter = (what: string): number[] =>
    actions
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
  const detectionDelays = crashes.flatMap(({ node, ms }) => {
    const unknown = rows.find((row) => row.ms > ms && row.name === node && row.what === "Ready=Unknown");
    return unknown === undefined ? [] : [unknown.ms - ms];
  });
  return [
    {
      quantity: "crash → Unknown",
      values: detectionDelays,
      tolerance: { between: [graceMs - 10_500, graceMs + periodMs + 500], median: periodMs / 2, count: 0 },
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
    { quantity: "force delete → pod gone", values: forced(actions, rows), tolerance: { ranks: STEP_MS } },
    { quantity: "node recovered → deleted pods gone", values: backGone, tolerance: { ranks: 500 } },
    {
      quantity: "StatefulSet: object gone → replacement",
      values: ordinalReplaced(pods),
      tolerance: { ranks: STEP_MS },
    },
    ...["job-terminatingorfailed", "job-failed"].map((job) => ({
      quantity: `${job}: ${job === "job-failed" ? "pod failed" : "deletion started"} → replacement`,
      values: jobReplaced(pods, job, job === "job-failed" ? "phase=Failed" : "deleting"),
      tolerance: { near: STEP_MS },
    })),
    ...crashes.flatMap(({ node, ms }) => podOutcomes(rows, node, ms)),
  ];
}

/** Returns the pods of a crashed node whose deletion began after the crash. */
function deletedOn({ crashes }: Recording, rows: readonly TimelineRow[], node: string): string[] {
  const crash = crashes.find((one) => one.node === node);
  if (crash === undefined) return [];
  const there = new Set(podsOn(rows, node, crash.ms));
  const deleting = rows.filter(
    ({ ms, name, what }) => ms > crash.ms && what === "deleting" && there.has(name),
  );
  return [...new Set(deleting.map(({ name }) => name))];
}

function forced(acts: readonly Action[], rows: readonly TimelineRow[]): number[] {
  const deletions = acts.filter(({ what }) => what === "force delete");
  const from = deletions[0]?.ms ?? Number.POSITIVE_INFINITY;
  const gone = rows.filter(
    ({ ms, kind, what }) => ms > from && ms < from + 2000 && kind === "pod" && what === "gone",
  );
  return gone.slice(0, deletions.length).map(({ ms }) => ms - from);
}

/** The delays until StatefulSet pods are replaced. A replacement has the same name as its predecessor. */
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

/** Describes the sequence of states of one pod of each workload kind on the node. */
function podOutcomes(rows: readonly TimelineRow[], node: string, crashMs: number): TextQuantity[] {
  const seen = new Map<string, string>();
  for (const pod of podsOn(rows, node, crashMs)) {
    const kind = pod.startsWith("job-") ? pod.slice(0, pod.lastIndexOf("-")) : pod.slice(0, pod.indexOf("-"));
    const own = rows.filter(
      (row) => row.kind === "pod" && row.name === pod && row.ms > crashMs && POD_STATES.includes(row.what),
    );
    const end = own.findIndex(({ what }) => what === "gone");
    const lifecycle = end < 0 ? own : own.slice(0, end + 1);
    // Drop "notready" after "deleting". A terminating pod is not Ready, whether or not the timeline reports
    // that separately.
    const words = lifecycle
      .map(({ what }) => what)
      .filter((what, nth, all) => what !== "notready" || !all.slice(0, nth).includes("deleting"));
    seen.set(kind, words.join(", ") || "nothing");
  }
  return [...seen].map(([kind, outcome]) => ({ quantity: `${node}: ${kind}`, outcome, seeds: 0.9 }));
}

const POD_STATES = ["notready", "ready", "deleting", "gone"];
