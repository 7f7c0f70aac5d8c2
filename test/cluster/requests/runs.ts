/** Runs small scenarios around one Service, `default/web`, and checks that their request counts agree. */
import { expect } from "vitest";
import type { Replication } from "../../../src/base/metrics/replication.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { compiledOf } from "../scenarios.ts";

export const READINESS = "readinessProbe: { httpGet: { path: /, port: 80 }, periodSeconds: 5 }";

export interface App {
  readonly replicas?: number;
  /** Further fields, as members of a YAML flow mapping. */
  readonly container?: string;
  readonly pod?: string;
  readonly deployment?: string;
  readonly service?: string;
  readonly resources?: string;
}

/** Returns a Deployment and its Service. */
export function app(name: string, parts: App = {}): string[] {
  const { replicas = 2, container = READINESS, pod = "", deployment = "", service = "" } = parts;
  const { resources = 'requests: { cpu: "1" }, limits: { cpu: "1" }' } = parts;
  const template = `{ metadata: { labels: { app: ${name} } }, spec: { containers: [{ name: c, image: "c:1", resources: { ${resources} }, ${container} }], ${pod} } }`;
  return [
    `{ apiVersion: apps/v1, kind: Deployment, metadata: { name: ${name} }, spec: { replicas: ${replicas}, selector: { matchLabels: { app: ${name} } }, template: ${template}, ${deployment} } }`,
    `{ apiVersion: v1, kind: Service, metadata: { name: ${name} }, spec: { selector: { app: ${name} }, ports: [{ port: 80 }], ${service} } }`,
  ];
}

export interface Parts {
  readonly objects?: readonly string[];
  /** The number of nodes in each of the centres a, b and c. Each node has 2 cores. */
  readonly nodes?: readonly number[];
  readonly pool?: string;
  /** The value of `topology.disks`. */
  readonly disks?: string;
  /** The items of `topology.links`. */
  readonly links?: string;
  readonly traffic?: string;
  /** Further lines of `spec.workload` and of `spec`. */
  readonly workload?: readonly string[];
  readonly spec?: readonly string[];
  readonly horizon?: string;
}

export function run(parts: Parts): Replication {
  const { objects = app("web"), nodes = [3], pool = "", traffic = "from: { a: 50/s }" } = parts;
  const { workload = [], spec = [], horizon = "6m" } = parts;
  const centres = nodes.map(
    (count, i) =>
      `{ name: ${"abc"[i]}, nodePools: [{ name: w, count: ${count}, allocatable: { cpu: "2", memory: 8Gi }, ${pool} }] }`,
  );
  const { model, policies } = compiledOf(`
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: requests }
spec:
  warmUp: 1m
  horizon: ${horizon}
  topology: { sites: [{ name: s, centres: [${centres.join(", ")}] }], links: [${parts.links ?? ""}]${parts.disks ? `, disks: ${parts.disks}` : ""} }
  ${spec.join("\n  ")}
  workload:
    objects: [${objects.join(", ")}]
    traffic: [{ service: default/web, ${traffic} }]
    ${workload.join("\n    ")}
`);
  const [policy] = policies;
  if (policy === undefined) throw new Error("a study has a policy");
  const result = simulate(model, policy, 0);
  const { sent, answered, failed, waiting } = totalsOf(result);
  expect(answered + failed + waiting).toBeCloseTo(sent, 4);
  const { of } = totalsOf(result);
  const own = result.causes?.filter((row) => row.of === of);
  expect(own?.reduce((sum, row) => sum + row.failedRequests, 0)).toBeCloseTo(failed, 4);
  expect(result.metrics.find((one) => one.metric === "requestsLost" && one.of === of)?.value).toBe(failed);
  for (const { lostRequests } of result.failures) expect(lostRequests).toBeLessThanOrEqual(failed + 1e-6);
  expect(result.causes?.filter((row) => row.kind === "unknown" && row.failedRequests > 1e-3)).toEqual([]);
  return result;
}

export function totalsOf({ requests = [] }: Replication) {
  const [totals] = requests;
  if (totals === undefined) throw new Error("the run has traffic");
  return totals;
}
