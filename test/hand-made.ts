/** Hand-made records and result rows, for tests of one rule that need no simulation. */
import type { CauseRow } from "../src/base/metrics/causes.ts";
import type { ConditionRow } from "../src/base/metrics/conditions.ts";
import { NO_REASONS } from "../src/base/metrics/pending-reasons.ts";
import { type FailureRow, type Replication, STAGES } from "../src/base/metrics/replication.ts";
import { type Micros, SECOND } from "../src/base/units/time.ts";
import type { Variate } from "../src/base/units/variate.ts";
import type { FailureModel } from "../src/cluster/model/failures.ts";
import type { Model } from "../src/cluster/model/model.ts";
import type { SuccessHistory } from "../src/cluster/requests/success-history.ts";
import type { PodRecord } from "../src/cluster/store/records.ts";
import type { TrialFacts } from "../src/outages/trial-facts.ts";
import type { SimplificationFacts } from "../src/simplifications/lists/evidence.ts";
import { layOutTopology } from "../src/topology/topology.ts";

type Whole = string | number | bigint | boolean | ReadonlyMap<unknown, unknown> | ReadonlySet<unknown>;

/** A type in which every field is optional, at any depth. */
export type Partly<T> = unknown extends T
  ? T
  : T extends Whole | ((...args: never[]) => unknown)
    ? T
    : T extends readonly (infer Item)[]
      ? readonly Partly<Item>[]
      : { readonly [Key in keyof T]?: Partly<T[Key]> };

/** Returns an object with only the fields that the rule under test reads. Their names and types are still checked. */
export function partly<T>(fields: Partly<NoInfer<T>>): T {
  return fields as T;
}

export function seconds(count: number): Micros {
  return count * SECOND;
}

export function constant(value: number): Variate {
  return { kind: "constant", value };
}

export const WEB = "deployment/shop/web";
export const DB = "statefulset/shop/db";
export const SERVICE = "service/shop/web";

function centre(name: string, racks: number, count: number) {
  const allocatable = { cpu: 4_000_000_000n, pods: 10_000_000_000n };
  return { name, racks, nodePools: [{ name: "web", count, allocatable, labels: {}, taints: [] }] };
}

/**
 * | Site  | Centre | Racks | Nodes            |
 * |-------|--------|-------|------------------|
 * | metro | 0: a   | 0, 1  | 0, 1: a-web-0, 1 |
 * | metro | 1: b   | 2     | 2, 3: b-web-0, 1 |
 * | far   | 2: c   | 3     | 4: c-web-0       |
 *
 * Each node has 4 CPUs and room for 10 pods.
 */
export const TOPOLOGY = layOutTopology({
  sites: [
    { name: "metro", centres: [centre("a", 2, 2), centre("b", 1, 2)] },
    { name: "far", centres: [centre("c", 1, 1)] },
  ],
  links: [],
  defaultLinkUs: { sameSite: constant(1000), otherSite: constant(15_000) },
  withinCentreUs: constant(100),
  nodes: [],
});

/** Each centre has an etcd member. The other processes run in a and b. */
export const CONTROL_PLANE = {
  etcd: { members: ["a", "b", "c"].map((name, id) => ({ name: `etcd-${name}`, centre: id })) },
  apiServers: { instances: ["a", "b"].map((name, id) => ({ name: `api-${name}`, centre: id })) },
  controllerManager: {
    instances: [0, 1],
    nodeMonitorGracePeriodUs: seconds(40),
    nodeEvictionRate: 0.1,
    secondaryNodeEvictionRate: 0.01,
    unhealthyZoneThreshold: 0.55,
    largeClusterSizeThreshold: 50,
  },
  scheduler: { instances: [0, 1] },
} satisfies Partly<Model["controlPlane"]>;

/** A run of 1000s on {@link TOPOLOGY}, without a warm-up. */
export function modelWith(fields: Partly<Model> = {}): Model {
  return partly<Model>({
    topology: TOPOLOGY,
    controlPlane: CONTROL_PLANE,
    warmUpUs: 0,
    horizonUs: seconds(1000),
    metrics: { recoveryThreshold: 0.99, recoveryHoldUs: seconds(10), seriesIntervalUs: seconds(500) },
    kubelet: { leaseRenewUs: seconds(10), start: {}, terminationUs: { kind: "constant", value: seconds(1) } },
    network: {},
    objects: [],
    arrivals: [],
    rollouts: [],
    traffic: [],
    failures: [],
    actors: [],
    ...fields,
  });
}

export function failureModel(
  kind: FailureModel["kind"],
  targets: FailureModel["targets"],
  fields: Partial<FailureModel> = {},
): FailureModel {
  return { name: kind, kind, targets, occurrence: { kind: "at", timesUs: [seconds(100)] }, ...fields };
}

/** A pod of {@link WEB} that has been Ready on node 0 from the start. */
export function podRecord(id: number, fields: Partly<PodRecord> = {}): PodRecord {
  return partly<PodRecord>({
    id,
    namespace: "shop",
    name: `web-${id}`,
    workload: WEB,
    template: { labels: {}, spec: {} },
    owner: { kind: "ReplicaSet", id: 0 },
    ordinal: -1,
    revision: 1,
    onlyNode: -1,
    durationUs: Number.POSITIVE_INFINITY,
    createdUs: 0,
    services: [],
    phase: "Running",
    node: 0,
    ready: true,
    readyChangedUs: 0,
    deletingUs: -1,
    gracePeriodUs: seconds(30),
    disruptionReason: "",
    removed: false,
    boundUs: 0,
    readyUs: 0,
    endedUs: -1,
    message: "",
    reasons: NO_REASONS,
    ...fields,
  });
}

/** The fields of a pod that has no node. */
export const PENDING = { phase: "Pending", node: -1, ready: false, boundUs: -1, readyUs: -1 } as const;

/** Times are in seconds. */
export function conditionRow(
  of: string,
  condition: ConditionRow["condition"],
  from: number,
  until: number | null,
  fields: Partial<ConditionRow> = {},
): ConditionRow {
  const [fromUs, untilUs] = [seconds(from), until === null ? null : seconds(until)];
  return { of, condition, cause: null, amount: 1, unit: "pods", fromUs, untilUs, detail: "", ...fields };
}

/** 100 requests to {@link SERVICE} failed for want of a pod of {@link WEB}. Times are in seconds. */
export function causeRow(
  kind: CauseRow["kind"],
  from: number,
  until: number,
  fields: Partial<CauseRow> = {},
): CauseRow {
  const period = { fromUs: seconds(from), untilUs: seconds(until), ongoing: false };
  return { of: SERVICE, kind, object: WEB, effect: "noReadyPod", ...period, failedRequests: 100, ...fields };
}

/** Returns the stages of a row of failures.csv. Times are in seconds, and the other stages were not reached. */
export function stagesAt(times: Partial<Record<(typeof STAGES)[number], number>>): FailureRow["stages"] {
  const entries = STAGES.map((stage) => [stage, times[stage] === undefined ? null : seconds(times[stage])]);
  return Object.fromEntries(entries);
}

/** Centre a loses power at 100s for good. All requests to {@link WEB} fail for 50s. */
export function failureRow(fields: Partial<FailureRow> = {}): FailureRow {
  return {
    failure: "outage",
    kind: "power",
    scope: "centre/a",
    atUs: seconds(100),
    endedUs: null,
    workload: WEB,
    stages: stagesAt({}),
    rtoUs: seconds(50),
    censored: false,
    lostRequests: 0,
    preShare: 1,
    minShare: 0,
    ...fields,
  };
}

/** Returns consecutive spans from 0, each of which ends at the given second. */
export function spansEndingAt<Stage extends string>(...ends: readonly (readonly [Stage, number])[]) {
  return ends.map(([stage, end], index) => ({
    stage,
    fromUs: seconds(ends[index - 1]?.[1] ?? 0),
    toUs: seconds(end),
  }));
}

/** Lists metrics as `metric of: value`. A lower bound is written `>= value`. */
export function valuesOf(
  metrics: readonly { metric: string; of: string; value: number; censored?: boolean }[],
): Record<string, number | string> {
  return Object.fromEntries(
    metrics.map(({ metric, of, value, censored }) => {
      const rounded = Number(value.toFixed(6));
      return [`${metric} ${of}`, censored ? `>= ${rounded}` : rounded];
    }),
  );
}

/**
 * Returns the history of a Service with 10 requests per second in a run of 1000s. Each step has the second from which a
 * success rate holds.
 */
export function successHistory(...steps: readonly (readonly [number, number])[]): SuccessHistory {
  return {
    atUs: steps.map(([at]) => seconds(at)),
    successRates: steps.map(([, rate]) => rate),
    outcomes: steps.map(([at, rate], index) => {
      const ended = 10 * ((steps[index + 1]?.[0] ?? 1000) - at);
      return { ended, failed: ended * (1 - rate) };
    }),
    countedFromUs: 0,
    ratePerSecond: 10,
  };
}

/** A scenario without stores, calls or load. */
export const NO_SIMPLIFICATIONS: SimplificationFacts = {
  accepted: [],
  stores: [],
  calls: [],
  evidence: {},
  slowdowns: [],
  links: [],
  users: [],
  withLoad: [],
};

export const NO_EVIDENCE = { evidence: [], facts: NO_SIMPLIFICATIONS, measured: undefined };

/** A run of 20 minutes, without a warm-up and without etcd. */
export function trialFacts(fields: Partial<TrialFacts> = {}): TrialFacts {
  return {
    horizonUs: seconds(1200),
    warmUpUs: 0,
    hasEtcd: false,
    entryServices: [],
    simplifications: NO_SIMPLIFICATIONS,
    ...fields,
  };
}

export function runFacts(fields: Partial<Replication["facts"]> = {}): Replication["facts"] {
  return { interventionsUs: [], ...fields };
}

/** The fields of a run in which no request was sent and no operator acted. */
export const QUIET_RUN = { requests: [], causes: [], outages: [], facts: runFacts() } as const;
