/**
 * Extracts the timings that are compared for `three-centres` recordings. In these, one centre (data centre)
 * of a highly available control plane is partitioned from the others and later reconnected.
 */
import type { CentresRecording, CentresRun } from "./centres-run.ts";
import { zoneOf } from "./centres-run.ts";
import type { ControllerSettings } from "./compare.ts";
import { nodeOf } from "./fail-overs.ts";
import type { ElectionTimes } from "./flags.ts";
import type { NumericQuantity, TextQuantity } from "./quantities.ts";
import type { TimelineRow } from "./recording.ts";
import { processOf } from "./script.ts";

const NO_EXECUTE = "unreachable:NoExecute";
const LEADERS = ["kube-controller-manager", "kube-scheduler"] as const;
/**
 * The expected time from the partition to a new etcd leader. The election takes one to two timeouts plus two
 * round trips, counted from the old leader's last heartbeat, which was up to one tick before the partition.
 * Writes then resume within 0.4 s (`WRITE_MS`).
 */
function electionRangeMs({ heartbeatMs, electionMs }: CentresRecording): [number, number] {
  return [electionMs - heartbeatMs, 2 * electionMs + 200];
}

const WRITE_MS = [0, 400] as const;
/**
 * The time allowed for removing the endpoints of many nodes at once. The recording machine ran two clusters
 * of 60 nodes on two cores, so a burst of updates for 20 nodes took up to 3 s.
 */
const BURST_MS = 4000;
/** How much varying watch latency can distort the observed time between two events. */
const WATCH_JITTER_MS = 50;
/**
 * After the partition heals, the reconnected centre's watches resume within 17 s, and each node becomes Ready at its
 * kubelet's next status update. Both limits are from the recordings' documentation.
 */
const WATCH_RESUME_MS = 17_000;
const STATUS_LOOP_MS = 11_000;
/** The recovery takes one write timeout of etcd's transport more or less, depending on which streams have stalled. */
const STREAM_TIMEOUT_MS = 5000;

export function centreLossQuantities(
  recording: CentresRecording,
  run: CentresRun,
  { graceMs, periodMs, tolerationMs, evictionRate, elections }: ControllerSettings,
): (NumericQuantity | TextQuantity)[] {
  const { lost, healMs } = recording;
  const { rows, newEtcdLeadersMs, firstWriteMs, backMs } = run;
  const during = rows.filter(({ ms }) => ms > 0 && ms < healMs);
  const after = rows.filter(({ ms }) => ms >= healMs);
  const isLost = (node: string): boolean => node.startsWith(`${zoneOf(lost)}-`);
  const elected = newEtcdLeadersMs.filter((ms) => ms < healMs);
  const leaders = during.filter(
    (row) => row.kind === "leader" && LEADERS.some((name) => name === row.name) && row.what !== "",
  );
  const controllersMs = leaders.find(({ name }) => name === "kube-controller-manager")?.ms;
  const unknown = during.filter(({ kind, what }) => kind === "node" && what === "Ready=Unknown");
  const tainted = during.filter(({ kind, what }) => kind === "taint" && what === `+${NO_EXECUTE}`);
  const gaps = tainted.slice(1).map(({ ms }, nth) => ms - (tainted[nth]?.ms ?? 0));
  const firstUnknownMs = unknown[0]?.ms ?? Number.NaN;
  const tokenMs = 1000 / evictionRate;
  return [
    {
      quantity: "partition → new etcd leader",
      values: elected.slice(0, 1),
      tolerance: { between: electionRangeMs(recording), count: 0 },
    },
    {
      quantity: "... → first write in a surviving centre",
      values:
        firstWriteMs === undefined
          ? []
          : [firstWriteMs - (elected.findLast((ms) => ms <= firstWriteMs) ?? 0)],
      tolerance: { between: WRITE_MS, count: 0 },
    },
    ...LEADERS.flatMap((name): NumericQuantity[] => [
      {
        quantity: `partition → new ${name}`,
        values: leaders.filter((row) => row.name === name).map(({ ms }) => ms),
        tolerance: { between: elections[name].takeOver, count: 0 },
      },
      {
        quantity: `partition → isolated ${name} exits`,
        values: recording.isKilled ? [] : exitsOf(during, name),
        tolerance: { between: exitTimes(name, elections[name]), count: 0 },
      },
    ]),
    {
      quantity: "nodes Unknown",
      values: unknown.map(({ ms }) => ms - (controllersMs ?? 0)),
      tolerance: {
        between:
          controllersMs === undefined
            ? [graceMs - 10_500, graceMs + periodMs + 1500]
            : [graceMs, graceMs + periodMs + 1500],
        // The range alone would accept nodes that are marked two passes early or late.
        median: periodMs / 2,
        count: 0,
      },
    },
    {
      quantity: "... only in the lost centre",
      outcome: unknown.every(({ name }) => isLost(name)) ? "yes" : "no",
      seeds: 1,
    },
    {
      quantity: "Unknown → endpoint removed",
      values: endpointsOut(during, unknown),
      tolerance: { between: [0, BURST_MS], median: BURST_MS / 4 },
    },
    {
      quantity: "first Unknown → first NoExecute",
      values: tainted.slice(0, 1).map(({ ms }) => ms - firstUnknownMs),
      tolerance: { between: [0, 2500], count: 0 },
    },
    { quantity: "first NoExecute → second", values: gaps.slice(0, 1), tolerance: { median: 2500 } },
    { quantity: "... later gaps", values: gaps.slice(1), tolerance: { median: 0.02 * tokenMs, count: 1 } },
    {
      quantity: "NoExecute + toleration → pod deleted",
      values: deletions(rows, tainted).map((ms) => ms - tolerationMs),
      tolerance: { between: [-WATCH_JITTER_MS, 300] },
    },
    ...replacements(during, recording.startDelayMs),
    {
      quantity: "heal → the centre writes again",
      values: backMs === undefined ? [] : [backMs - healMs],
      tolerance: { between: [0, WATCH_RESUME_MS], median: STREAM_TIMEOUT_MS },
    },
    {
      quantity: "heal → nodes Ready",
      values: after
        .filter(({ kind, name, what }) => kind === "node" && what === "Ready=True" && isLost(name))
        .map(({ ms }) => ms - healMs),
      tolerance: { between: [0, WATCH_RESUME_MS + STATUS_LOOP_MS], median: STREAM_TIMEOUT_MS, count: 0 },
    },
  ];
}

/**
 * Returns the expected range of times from the partition until the isolated leader exits. kube-scheduler
 * takes longer, because it first tries to release its Lease, and that request hangs for half the renew
 * deadline.
 */
function exitTimes(
  name: (typeof LEADERS)[number],
  { exit: [low, high], release }: ElectionTimes,
): [number, number] {
  const hangsMs = name === "kube-scheduler" ? release : 0;
  return [low + hangsMs, high + hangsMs];
}

function exitsOf(during: readonly TimelineRow[], process: string): number[] {
  const exits = during.filter(({ kind, what }) => kind === "proc" && what === "exit");
  return exits
    .filter(({ name }) => processOf(name.replace(/^[A-Z]\//, "")) === process)
    .slice(0, 1)
    .map(({ ms }) => ms);
}

/**
 * For each pod on a node that became Ready=Unknown, returns the delay until the pod stopped being a ready
 * endpoint.
 */
function endpointsOut(during: readonly TimelineRow[], unknown: readonly TimelineRow[]): number[] {
  const unknownSince = new Map(unknown.map(({ ms, name }) => [name, ms]));
  return during.flatMap(({ ms, kind, name, what, detail }) => {
    const from = unknownSince.get(nodeOf(detail));
    if (kind !== "pod" || what !== "notready" || from === undefined) return [];
    const out = during.find(
      (row) => row.ms >= ms - 300 && row.kind === "ep" && row.name === name && !row.what.startsWith("R"),
    );
    return out === undefined ? [] : [out.ms - from];
  });
}

function deletions(rows: readonly TimelineRow[], tainted: readonly TimelineRow[]): number[] {
  return tainted.flatMap(({ ms, name }) => {
    const deleted = rows.filter(
      (row) => row.ms > ms && row.what === "deleting" && nodeOf(row.detail) === name,
    );
    return deleted.map((row) => row.ms - ms);
  });
}

function replacements(during: readonly TimelineRow[], startDelayMs: number): NumericQuantity[] {
  const created = during.filter(({ kind, what }) => kind === "pod" && what === "created");
  const later = (name: string, what: string): number | undefined =>
    during.find((row) => row.kind === "pod" && row.name === name && row.what === what)?.ms;
  const between = (from: number | undefined, to: number | undefined): number[] =>
    from === undefined || to === undefined ? [] : [to - from];
  return [
    {
      quantity: "replacement created → bound",
      values: created.flatMap(({ ms, name }) => between(ms, later(name, "bound"))),
      tolerance: { between: [0, 500] },
    },
    {
      quantity: "... → Ready",
      values: created.flatMap(({ name }) => between(later(name, "bound"), later(name, "ready"))),
      tolerance: { between: [startDelayMs - 10, startDelayMs + 700] },
    },
  ];
}
