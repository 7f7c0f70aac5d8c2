/** Reduces a simulated run to the quantities that an incident's recording has, in seconds from its beginning. */

import type { Replication } from "../../../src/base/metrics/replication.ts";
import { SECOND } from "../../../src/base/units/time.ts";
import type { Model } from "../../../src/cluster/model/model.ts";
import { ZERO_SECONDS } from "./setup.ts";

export interface WorkloadOutcome {
  readonly before: number;
  readonly fewestServing: number;
  readonly secondsWithNoneServing: number;
  /** When as many pods served as before, for the rest of the run. It is undefined if that never happened. */
  readonly allBackAt: number | undefined;
  /** For each pod that was created during the incident and became Ready, the time from binding until then. */
  readonly bindToReady: readonly number[];
  /** The scheduler's message for each pod that is Pending at the end. */
  readonly pending: readonly string[];
}

export interface Outcome {
  /** By `namespace/name`. */
  readonly workloads: ReadonlyMap<string, WorkloadOutcome>;
  /** When each node first turned Unknown, and when it first got a NoExecute taint. */
  readonly unknownAt: ReadonlyMap<string, number>;
  readonly taintedAt: ReadonlyMap<string, number>;
  /** When a pod of each name was first marked for deletion. */
  readonly deletedAt: ReadonlyMap<string, number>;
}

const secondsOf = (atUs: number): number => atUs / SECOND - ZERO_SECONDS;

export function outcomeOf(run: Replication, model: Model, end: number): Outcome {
  const nameOf = (workload: string): string => workload.slice(workload.indexOf("/") + 1);
  const series = servingSeries(
    run,
    model,
    new Map(run.pods.map(({ pod, workload }) => [pod, nameOf(workload)])),
  );
  const workloads = new Map(
    [...series].map(([name, points]): [string, WorkloadOutcome] => {
      const pods = run.pods.filter(({ workload }) => nameOf(workload) === name);
      const bindToReady = pods.flatMap(({ createdUs, scheduledUs, readyUs }) =>
        secondsOf(createdUs) < 0 || scheduledUs === null || readyUs === null
          ? []
          : [(readyUs - scheduledUs) / SECOND],
      );
      const pending = pods.filter(({ scheduledUs, endedUs }) => scheduledUs === null && endedUs === null);
      return [
        name,
        { ...summaryOf(points, end), bindToReady, pending: pending.map(({ message }) => message) },
      ];
    }),
  );
  const firstAt = (kind: string, detail: RegExp): Map<string, number> => {
    const events = run.events.filter((event) => event.kind === kind && detail.test(event.detail));
    return new Map(events.toReversed().map(({ subject, atUs }) => [subject, secondsOf(atUs)]));
  };
  return {
    workloads,
    unknownAt: firstAt("Node/Ready", /Unknown/),
    taintedAt: firstAt("Node/taint added", /:NoExecute$/),
    deletedAt: firstAt("Pod/deleting", /^/),
  };
}

type Point = readonly [at: number, serving: number];

/** A pod serves while it is Ready, is not being deleted, and its containers really run. */
function servingSeries(
  { events }: Replication,
  { objects }: Model,
  workloadOf: ReadonlyMap<string, string>,
): Map<string, Point[]> {
  const series = new Map(
    [...workloadOf.values()].map((name): [string, Point[]] => [name, [[-ZERO_SECONDS, 0]]]),
  );
  const states = new Map<string, { ready: boolean; running: boolean; deleted: boolean }>();
  // The pods of the snapshot are Ready before the event log begins.
  const initial = objects.flatMap((pod) =>
    pod.kind === "Pod" && pod.status.ready && pod.metadata.deletionTimestamp === undefined
      ? ["Pod/started", "Pod/ready"].map((kind) => ({
          atUs: 0,
          kind,
          subject: `${pod.metadata.namespace}/${pod.metadata.name}`,
        }))
      : [],
  );
  for (const { atUs, kind, subject } of [...initial, ...events]) {
    const points = kind.startsWith("Pod/") ? series.get(workloadOf.get(subject) ?? "") : undefined;
    if (points === undefined) continue;
    const state = states.getOrInsertComputed(subject, () => ({
      ready: false,
      running: false,
      deleted: false,
    }));
    const isServing = (): number => Number(state.ready && state.running && !state.deleted);
    const before = isServing();
    if (kind === "Pod/created" && atUs > 0)
      Object.assign(state, { ready: false, running: false, deleted: false });
    else if (kind === "Pod/ready" || kind === "Pod/notReady") state.ready = kind === "Pod/ready";
    else if (kind === "Pod/started" || kind === "Pod/stopped") state.running = kind === "Pod/started";
    else if (kind === "Pod/deleting" || kind === "Pod/removed") state.deleted = true;
    if (isServing() !== before)
      points.push([secondsOf(atUs), (points.at(-1)?.[1] ?? 0) + isServing() - before]);
  }
  return series;
}

function summaryOf(points: readonly Point[], end: number): Omit<WorkloadOutcome, "bindToReady" | "pending"> {
  const before = points.findLast(([at]) => at < 0)?.[1] ?? 0;
  const during: Point[] = [[0, before], ...points.filter(([at]) => at >= 0)];
  return {
    before,
    fewestServing: Math.min(...during.map(([, serving]) => serving)),
    secondsWithNoneServing: during.reduce(
      (sum, [at, serving], index) => sum + (serving === 0 ? (during[index + 1]?.[0] ?? end) - at : 0),
      0,
    ),
    allBackAt: during[during.findLastIndex(([, serving]) => serving < before) + 1]?.[0],
  };
}
