/** A small company with a portal and a database, and the search for its design. */
import { join } from "node:path";
import { basisOf } from "../../../src/capacity/designs/basis.ts";
import { goalOf, objectivesOf } from "../../../src/capacity/designs/goal.ts";
import { DesignSearch } from "../../../src/capacity/designs/search.ts";
import { Sizer } from "../../../src/capacity/designs/sizes.ts";
import { TrialRunner } from "../../../src/capacity/designs/trial-runner.ts";
import type { PlanOptions } from "../../../src/capacity/plan-options.ts";
import { openScenario } from "../../../src/experiments/input/open-scenario.ts";
import type { Workspace } from "../../app/cli/harness.ts";

export interface Company {
  readonly objectives?: readonly object[];
  readonly layouts?: object;
  /** The pods of the portal. Four fit on a node, which costs 1 an hour. A control plane machine costs 0.1. */
  readonly pods?: number;
  readonly replicas?: number;
  /** That of the database's pods. */
  readonly affinity?: object;
  /** The cores of a pod of the portal. */
  readonly cpu?: number;
  /** Further objects, and further fields of `spec.workload`. */
  readonly objects?: readonly object[];
  readonly workload?: object;
  readonly hasRemote?: boolean;
  readonly remoteNodes?: number;
  /** Replaces fields of `spec`. */
  readonly spec?: object;
}

export const [PORTAL, PG] = ["deployment/shop/portal", "statefulset/shop/pg"];
export const CITY = { site: "city" };
export const TIMES = { decide: "10m", restoreEtcd: "5m", promote: "1m" };
/** The one-way latency to the remote centre. */
export const REMOTE_MS = 9;

const ZONE = "topology.kubernetes.io/zone";
/** Keeps the database out of centre b, and its replicas in different centres. */
export const NOT_IN_B = {
  nodeAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: {
      nodeSelectorTerms: [{ matchExpressions: [{ key: ZONE, operator: "NotIn", values: ["b"] }] }],
    },
  },
  podAntiAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: [
      { topologyKey: ZONE, labelSelector: { matchLabels: { app: "pg" } } },
    ],
  },
};

export function rto(atMost: string, under: unknown): object {
  return { metric: "rto", of: PORTAL, atMost, over: "worst", under };
}

export function rpo(atMost: string, under: unknown): object {
  return { metric: "rpo", of: PG, atMost, over: "worst", under };
}

export function workload(kind: string, name: string, replicas: number, cpu = 1, affinity?: object): object {
  const labels = { app: name };
  const containers = [{ name, image: name, resources: { requests: { cpu } } }];
  const spec = {
    replicas,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers, affinity } },
  };
  return { apiVersion: "apps/v1", kind, metadata: { name, namespace: "shop" }, spec };
}

export function scenarioOfCompany({
  objectives,
  layouts,
  pods = 2,
  replicas = 2,
  affinity,
  cpu = 1,
  objects = [],
  workload: fields,
  hasRemote = true,
  remoteNodes = 0,
  spec,
}: Company): string {
  const centre = (name: string, count: number) => ({
    name,
    nodePools: [{ name: "app", count, price: 1, allocatable: { cpu: 4, memory: "16Gi" } }],
  });
  const service = (name: string, selector: object) => ({
    apiVersion: "v1",
    kind: "Service",
    metadata: { name, namespace: "shop" },
    spec: { selector, ports: [{ port: 80 }] },
  });
  const remote = hasRemote ? [{ name: "remote", centres: [centre("far", remoteNodes)] }] : [];
  const links = [
    ["a", "b", 1],
    ...(hasRemote
      ? [
          ["a", "far", REMOTE_MS],
          ["b", "far", REMOTE_MS],
        ]
      : []),
  ];
  const own = {
    warmUp: "1m",
    horizon: "10m",
    topology: {
      sites: [{ name: "city", centres: [centre("a", 3), centre("b", 3)] }, ...remote],
      links: links.map(([from, to, ms]) => ({ between: [from, to], oneWay: `${ms}ms` })),
    },
    controlPlane: { price: 0.1, etcd: { members: { a: 2, b: 1 } } },
    network: { entryPoints: [{ name: "gslb", kind: "dns", check: { service: "shop/portal" } }] },
    applications: { rules: [{ of: PG, profile: "patroni", replication: { mode: "async", lag: "5s" } }] },
    data: [
      { of: PG, writes: "10/s", ...(hasRemote && { backup: { every: "1h", in: "far", restore: "20m" } }) },
    ],
    workload: {
      traffic: [{ service: "shop/portal", from: { city: "10/s" } }],
      calls: [{ from: PORTAL, to: "shop/pg" }],
      objects: [
        workload("Deployment", "portal", pods, cpu),
        service("portal", { app: "portal" }),
        workload("StatefulSet", "pg", replicas, 1, affinity),
        service("pg", { app: "pg", "spilo-role": "master" }),
        ...objects,
      ],
      ...fields,
    },
    objectives,
    plan: { layouts },
    ...spec,
  };
  return JSON.stringify(
    { apiVersion: "seatrial.dev/v1alpha1", kind: "Scenario", metadata: { name: "shop" }, spec: own },
    undefined,
    1,
  );
}

export async function searchOf(
  workspace: Workspace,
  company: Company,
  options: PlanOptions = {},
  capacity = 1,
) {
  const file = join(workspace.folder, workspace.write("company.yaml", scenarioOfCompany(company)));
  const basis = await basisOf(await openScenario(file, { replications: 1, ...options }, "first"));
  const goal = goalOf(basis, await objectivesOf(basis), capacity);
  const runner = new TrialRunner(basis, { workers: 0 }, workspace.folder, { ended: [], add: (run) => run });
  const search = new DesignSearch(basis, goal, new Sizer(basis, async () => true), runner);
  return { basis, goal, search, runner };
}
