/** A web tier and its database in two clusters, with timers that make the answers easy to work out by hand. */
import { present } from "../../../src/base/assert.ts";
import type { Replication } from "../../../src/base/metrics/replication.ts";
import { SECOND } from "../../../src/base/units/time.ts";
import { nodePool, workloadOf } from "../../small-scenario.ts";
import { metricOf, serviceOf, unpairedRunOf, WEB } from "./support.ts";

export const DB = "statefulset/default/db";

export function storeOf(name: string, replicas: number): object {
  const store = workloadOf(name, replicas, {}, "StatefulSet") as { spec: object };
  const spec = {
    accessModes: ["ReadWriteOnce"],
    storageClassName: "disk",
    resources: { requests: { storage: "1Gi" } },
  };
  const claim = { metadata: { name: "data" }, spec };
  return {
    ...store,
    spec: { ...store.spec, podManagementPolicy: "Parallel", volumeClaimTemplates: [claim] },
  };
}

function roleService(name: string, role: string): object {
  const spec = { selector: { app: "db", "spilo-role": role }, ports: [{ port: 80 }] };
  return { ...serviceOf(name), spec };
}

export const DISK = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name: "disk" },
  provisioner: "disk.example",
  volumeBindingMode: "WaitForFirstConsumer",
};

/** Service `db` selects the primary, and `reads` the replicas. */
export const OBJECTS = [
  workloadOf("web", 2),
  serviceOf("web"),
  storeOf("db", 3),
  roleService("db", "master"),
  roleService("reads", "replica"),
  DISK,
];

export const TIMERS = { of: DB, detection: "20s", promotion: "5s" };
export const PATRONI = { ...TIMERS, profile: "patroni" };

export const RAFT = { ...TIMERS, serves: "majority" };
/** A workload whose Service `db` selects all pods of the database. */
export const PLAIN = {
  objects: [workloadOf("web", 2), serviceOf("web"), storeOf("db", 3), serviceOf("db"), DISK],
};

const centre = (name: string) => ({ name, nodePools: [nodePool("app", 3)] });

export interface DataCase {
  readonly rule?: object;
  /** The fields of the database's item in `spec.data`. */
  readonly data?: object | null;
  readonly across?: object | null;
  /** The steps of each runbook, by the time at which it begins. */
  readonly runbooks?: Readonly<Record<string, readonly object[]>>;
  readonly workload?: object;
  readonly [field: string]: unknown;
}

/**
 * Cluster `main` is in centre a, and `dr` in centre far, 10 ms and 1 MB/s away. Each has users of its own, who stay there.
 * The database takes 100 writes a second, and its standby is 5 s behind.
 */
export function specOf({
  rule = PATRONI,
  data,
  across = { lag: "5s" },
  runbooks = {},
  workload,
  ...more
}: DataCase): object {
  return {
    horizon: "12m",
    topology: {
      sites: [
        { name: "city", centres: [centre("a")] },
        { name: "remote", centres: [centre("far")] },
      ],
      links: [{ between: ["a", "far"], oneWay: "10ms", bandwidth: "1MB/s" }],
    },
    network: { healRetransmission: false },
    workload: {
      objects: OBJECTS,
      traffic: [{ service: "web", from: { far: "10/s" } }],
      calls: [{ from: WEB, to: "db" }],
      ...workload,
    },
    applications: { rules: [rule] },
    data:
      data === null
        ? undefined
        : [{ of: DB, writes: "100/s", ...(across && { acrossClusters: across }), ...data }],
    actors: Object.entries(runbooks).map(([at, steps]) => ({ name: `at-${at}`, at, do: steps })),
    ...more,
  };
}

export const GLOBAL = { healRetransmission: false, globalServices: ["db"] };
export const MAIN_LOST = { name: "lost", kind: "power", scope: { cluster: "main" }, at: "3m" };
export const LINK_CUT = { name: "cut", kind: "linkDown", scope: { between: ["a", "far"] }, at: "3m" };

export function step(kind: string, location: string, of = DB): object {
  return { [kind]: { of, [kind === "switchover" ? "to" : "in"]: location } };
}

/** All times are in whole seconds, and a period that lasts until the end of the run ends with null. */
export function outcomeOf(data: DataCase) {
  const run: Replication = unpairedRunOf(specOf(data), { events: true });
  const seconds = (us: number | null) => (us === null ? null : Math.round(us / SECOND));
  const steps = (run.runbooks ?? []).flatMap((one) => one.steps);
  return {
    run,
    metric: (name: string, of = DB) => present(metricOf(run, name, of), `the run has ${name} of ${of}`),
    periods: (condition: string) =>
      (run.conditions ?? [])
        .filter((one) => one.condition === condition)
        .map(({ fromUs, untilUs }) => [seconds(fromUs), seconds(untilUs)]),
    /** The periods of over a second in which requests to the Service failed, each with its cause. */
    failing: (service = "web") =>
      (run.causes ?? [])
        .filter(({ of, fromUs, untilUs }) => of === `service/default/${service}` && untilUs - fromUs > SECOND)
        .sort((a, b) => a.fromUs - b.fromUs)
        .map((one) => [
          one.facts?.outage ?? one.kind,
          seconds(one.fromUs),
          one.ongoing ? null : seconds(one.untilUs),
        ]),
    /** When each step ended, or why it was refused. */
    ends: steps.map(({ refusal, endUs }) => refusal ?? seconds(endUs)),
  };
}
