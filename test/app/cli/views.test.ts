/** End-to-end tests of `seatrial views`. */
import { describe, expect, it } from "vitest";
import { Workspace } from "./harness.ts";

const SCENARIO = `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: seen }
spec:
  warmUp: 2m
  horizon: 12m
  topology: { sites: [{ name: m, centres: [{ name: dc, nodePools: [{ name: w, count: 2, allocatable: { cpu: "4", memory: 8Gi } }] }, { name: other }] }] }
  controlPlane: { etcd: { members: { dc: 1 } } }
  workload:
    manifests: [web.yaml]
    traffic: [{ service: default/web, from: { m: 10/s } }]
  failures: [{ kind: apiUnreachable, scope: { node: dc-w-0 }, at: 4m, for: 4m }]`;

const WEB = `
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: web }
spec: { selector: { matchLabels: { app: web } }, template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: web, image: web }] } } }
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { selector: { app: web }, ports: [{ port: 80 }] }`;

describe("seatrial views", () => {
  const workspace = new Workspace();
  workspace.write("scenario.yaml", SCENARIO);
  workspace.write("web.yaml", WEB);

  it("shows how a running node that cannot reach the API server is marked Unknown and loses its traffic", async () => {
    const { code, stdout } = await workspace.inProcess("views", "scenario.yaml", "dc-w-0");
    expect(code).toBe(0);
    const rows = stdout
      .trimEnd()
      .split("\n")
      .map((line) => line.split(/ {3,}/).slice(1).join(" | "));
    expect(rows[0]).toBe("kubelet | node controller | scheduler | proxy endpoints | responding endpoints");
    const healthy = "running | Ready | schedulable | 1 pod | 1 of 1";
    expect([rows[1], rows.at(-1)]).toEqual([healthy, healthy]);
    const positions = [
      "running, no API | Ready | schedulable | 1 pod | 1 of 1",
      "running, no API | Unknown, NoExecute | tainted: unreachable | no pod | –",
    ].map((row) => rows.indexOf(row));
    expect(positions[0]).toBe(2);
    expect(positions[1]).toBeGreaterThan(2);
  });

  it("suggests the closest name for an unknown node", async () => {
    const { code, stderr } = await workspace.inProcess("views", "scenario.yaml", "dc-w-9");
    expect([code, stderr]).toEqual([
      2,
      expect.stringMatching(/expected a node of the scenario, got "dc-w-9"; did you mean "dc-w-\d"/),
    ]);
  });
});
