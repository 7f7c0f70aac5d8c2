/** Turns the recovery breakdowns of one run into lanes. */
import {
  CAPACITY_STAGES,
  type CapacityStage,
  type StageSpan,
  USER_STAGES,
  type UserSpan,
  type UserStage,
} from "../../base/metrics/recovery-breakdown.ts";
import { type FailureRow, outageStartUs, type Replication } from "../../base/metrics/replication.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { SECOND } from "../../base/units/time.ts";
import { countText, nameText } from "../../base/words.ts";
import type { Lane, Segment, StageGroup } from "./timeline-types.ts";

/** What each stage waits for, in a few words, and the group that gives it its colour. */
const STAGE_LABELS: Readonly<Record<UserStage | CapacityStage, readonly [string, StageGroup]>> = {
  repaired: ["wait for repair", "repair"],
  shifted: ["manual traffic shift", "repair"],
  triggered: ["wait for the trigger", "detect"],
  reacted: ["decision", "evict"],
  step: ["runbook step", "repair"],
  takenOver: ["takeover", "repair"],
  notNeeded: ["scale-down", "repair"],
  controlPlane: ["wait for leaders", "elect"],
  failover: ["application failover", "elect"],
  noticed: ["detection", "detect"],
  checks: ["health checks", "detect"],
  connections: ["dead connections", "detect"],
  recycled: ["read-only connections", "detect"],
  decided: ["wait for eviction", "evict"],
  created: ["pod creation", "schedule"],
  scheduled: ["scheduling", "schedule"],
  started: ["container start", "start"],
  ready: ["readiness", "start"],
  podsReady: ["wait for a Ready pod", "start"],
  inFlight: ["requests in progress", "start"],
  load: ["overload", "start"],
  endpointsOut: ["endpoint removal", "route"],
  endpointsIn: ["endpoint update", "route"],
  proxies: ["proxy sync", "route"],
  clients: ["client failover", "route"],
  name: ["DNS failover", "route"],
  door: ["virtual IP or route", "route"],
  balancer: ["load balancer", "route"],
  rerouted: ["rerouting", "route"],
  reconnected: ["routers reconnect", "route"],
  retransmitted: ["connections resume", "route"],
  routes: ["pod network routes", "route"],
  names: ["name resolution", "route"],
};

/** The labels of the stages that can have a second span, after what they waited for has happened. */
const REPEATED_LABELS: Readonly<Partial<Record<UserStage | CapacityStage, string>>> = {
  controlPlane: "controllers resume",
  repaired: "connections resume",
};

/** Labels the span at `index`. */
export function stageLabel(
  spans: readonly (StageSpan<UserStage | CapacityStage> & Pick<UserSpan, "step">)[],
  index: number,
): readonly [string, StageGroup] {
  const stage = spans[index]?.stage ?? "controlPlane";
  const [label, group] = STAGE_LABELS[stage];
  const repeated = spans[index - 1]?.stage === stage ? REPEATED_LABELS[stage] : undefined;
  return [spans[index]?.step ?? repeated ?? label, group];
}

/**
 * Returns up to two lanes for the worst workload behind each Service, and for the worst workload of all: the
 * stages until its success rate recovered, and the stages until it had all its replicas again.
 */
export function recoveryLanes(
  { failures, backends = {} }: Pick<Replication, "failures" | "backends">,
  endSeconds: number,
): Lane[] {
  const longest = (rows: readonly FailureRow[], lengthUs: (row: FailureRow) => number): number =>
    rows.reduce((max, row) => Math.max(max, lengthUs(row)), 0);
  const workloads = [...Map.groupBy(failures, ({ workload }) => workload)]
    .map(([workload, rows]) => ({
      workload,
      rows,
      users: longest(rows, (row) => (row.censored ? Number.MAX_VALUE : (row.rtoUs ?? 0))),
      capacity: longest(rows, ({ capacity }) => (capacity ? (capacity.fullUs ?? Number.MAX_VALUE) : 0)),
    }))
    .filter(({ users, capacity }) => users > 0 || capacity > 0)
    .sort((a, b) => b.users - a.users || b.capacity - a.capacity);
  const servicesOf = Map.groupBy(
    Object.keys(backends),
    (service) => workloads.find(({ workload }) => backends[service]?.includes(workload))?.workload,
  );
  return workloads.flatMap(({ workload, rows }, index) => {
    const services = [...(index === 0 ? [""] : []), ...(servicesOf.get(workload) ?? [])];
    if (services.length === 0) return [];
    const name = nameText(workload);
    return [
      { label: `Recovery of ${name}`, segments: joined(rows, (row) => userSegments(row, endSeconds)) },
      { label: `Replicas of ${name}`, segments: joined(rows, (row) => capacitySegments(row, endSeconds)) },
    ].flatMap((lane) => (lane.segments.length === 0 ? [] : { ...lane, services }));
  });
}

function userSegments(row: FailureRow, endSeconds: number): Segment[] {
  if (!row.censored) return stageSegments(row, row.users ?? [], USER_STAGES);
  const from = outageStartUs(row) / SECOND;
  const to = Math.min(endSeconds, from + (row.rtoAtLeastUs ?? Infinity) / SECOND);
  return [{ from, to, text: "did not recover", health: "down" }];
}

function capacitySegments(row: FailureRow, endSeconds: number): Segment[] {
  const { capacity, atUs } = row;
  if (capacity === undefined) return [];
  if (capacity.fullUs !== null) return stageSegments(row, capacity.spans, CAPACITY_STAGES);
  const text = `${capacity.missingPods} of ${countText(capacity.lostPods, "lost pod")} not replaced by the end of the run`;
  return [{ from: atUs / SECOND, to: endSeconds, text, health: "degraded" }];
}

function stageSegments<Stage extends UserStage | CapacityStage>(
  { atUs }: FailureRow,
  spans: readonly StageSpan<Stage>[],
  endings: Readonly<Record<Stage, string>>,
): Segment[] {
  return spans.map(({ stage, fromUs, toUs }, index) => {
    const [label, group] = stageLabel(spans, index);
    return {
      from: (atUs + fromUs) / SECOND,
      to: (atUs + toUs) / SECOND,
      text: `${label} ${durationText(toUs - fromUs)}`,
      stage: group,
      detail: `until ${endings[stage]}`,
    };
  });
}

/** Puts the breakdowns of several failures into one lane. Where they overlap, the earlier failure's is shown. */
function joined(rows: readonly FailureRow[], segmentsOf: (row: FailureRow) => Segment[]): Segment[] {
  const segments: Segment[] = [];
  for (const segment of rows.toSorted((a, b) => a.atUs - b.atUs).flatMap(segmentsOf)) {
    const from = Math.max(segment.from, segments.at(-1)?.to ?? 0);
    if (from < segment.to) segments.push({ ...segment, from });
  }
  return segments;
}
