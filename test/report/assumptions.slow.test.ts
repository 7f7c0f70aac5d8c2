import { afterAll, describe, expect, it } from "vitest";
import type { Summary } from "../../src/report/summary/types.ts";
import { Workspace } from "../app/cli/harness.ts";
import { workloadOf } from "../small-scenario.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

interface Setup {
  readonly failure: string;
  readonly replicas?: number;
  readonly spec?: string;
  readonly pod?: string;
  readonly traffic?: string;
  readonly object?: string;
}

async function assumptionsOf(setup: Setup): Promise<Summary["assumptions"]> {
  const { failure, replicas = 3, spec = "", pod = "", object = "" } = setup;
  const { traffic = "traffic: [{ service: default/web, from: { eu: 30/s } }]" } = setup;
  const zones = ["a", "b", "c"].map(
    (name) => `{ name: ${name}, nodePools: [{ name: w, count: 1, allocatable: { cpu: "4", memory: 8Gi } }] }`,
  );
  workspace.write(
    "shop.yaml",
    `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  replications: 1
  warmUp: 30s
  horizon: 9m
  controlPlane: { managed: true }
  topology: { regions: [{ name: eu, zones: [${zones}] }] }
  failures: [{ ${failure}, at: 1m }]
  ${spec}
  workload:
    ${traffic}
    objects:
      ${object}
      - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: ${replicas}
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec: { containers: [{ name: main, image: "web:1" }], ${pod} }
`,
  );
  const { stdout } = await workspace.inProcess(
    "run",
    "shop.yaml",
    "--json",
    "--no-challenge",
    "--out",
    "out",
  );
  return (JSON.parse(stdout) as { answer: Summary }).answer.assumptions;
}

/** Returns the fields of the defaults that the summary lists as deciding. */
async function decidingFields(setup: Setup): Promise<string[]> {
  const assumptions = await assumptionsOf(setup);
  return assumptions.flatMap(({ isKey, field }) => (isKey === true && field !== undefined ? field : []));
}

const GRACE_PERIOD = "controlPlane.controllerManager.nodeMonitorGracePeriod";
const ZONE_LOST = "kind: power, scope: { zone: a }";
const NODE_LOST = "kind: power, scope: { nodeOf: deployment/default/web }";

describe("the assumptions of an outage", () => {
  it("include the entry failover if a zone is lost, unless the scenario sets it", async () => {
    const withFailover = (time: string) => ({
      failure: ZONE_LOST,
      spec: `network: { entryFailover: ${time} }`,
    });
    expect(await decidingFields({ failure: ZONE_LOST })).toEqual(["network.entryFailover"]);
    expect(await decidingFields(withFailover("60s"))).toEqual([]);
    expect(await decidingFields(withFailover("10s"))).toEqual([GRACE_PERIOD]);
  });

  it("start with the eviction if the only replica is lost, unless the pod has its own toleration", async () => {
    const others = [GRACE_PERIOD, "workload.timings"];
    expect(await decidingFields({ failure: NODE_LOST, replicas: 1 })).toEqual([
      "tolerationSeconds",
      ...others,
    ]);
    const pod =
      "tolerations: [{ key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 20 }]";
    expect(await decidingFields({ failure: NODE_LOST, replicas: 1, pod })).toEqual(others);
  });

  it("name the workloads without timings if others have them", async () => {
    const assumptions = await assumptionsOf({
      failure: NODE_LOST,
      replicas: 1,
      object: `- ${JSON.stringify(workloadOf("timed", 1))}\n      - ${JSON.stringify(workloadOf("bystander", 1))}`,
      traffic:
        "traffic: [{ service: default/web, from: { eu: 30/s } }]\n    timings: [{ of: deployment/default/timed, listen: 9s }]",
    });
    expect(assumptions.map(({ text }) => text)).toContain("pods start in seconds for web");
  });

  it("include the failover time of a profile", async () => {
    const rule = (more: string) => ({
      failure: ZONE_LOST,
      spec: `applications: { rules: [{ of: deployment/default/web, profile: patroni, primaryIn: [a], ${more} }] }`,
    });
    const field = "applications.rules[].detection";
    expect(await decidingFields(rule(""))).toContain(field);
    expect(await decidingFields(rule("detection: 30s"))).not.toContain(field);
  });

  it("say that users stay in an isolated zone", async () => {
    expect(await decidingFields({ failure: "kind: isolate, scope: { zone: a }" })).toEqual([
      "network.entryPoints",
    ]);
  });

  it("name no entry point if the clients run in the isolated zone", async () => {
    const traffic = "defaultTraffic: { rate: 30/s }";
    expect(await decidingFields({ failure: "kind: isolate, scope: { zone: a }", traffic })).toEqual([
      "workload.traffic",
    ]);
  });
});
