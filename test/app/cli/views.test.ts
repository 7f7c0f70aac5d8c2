/** One node as each part of the cluster sees it. */
import { describe, expect, it } from "vitest";
import { Workshop } from "./harness.js";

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
  failures: [{ kind: loseApi, scope: { node: dc-w-0 }, at: 4m, for: 4m }]`;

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
  const shop = new Workshop();
  shop.write("scenario.yaml", SCENARIO);
  shop.write("web.yaml", WEB);

  it("shows a kubelet without an API: it runs, is given up one after the other, and users lose a pod that answers", async () => {
    const { code, stdout } = await shop.inProcess("views", "scenario.yaml", "dc-w-0");
    expect(code).toBe(0);
    const rows = stdout
      .trimEnd()
      .split("\n")
      .map((line) => line.split(/ {3,}/).slice(1).join(" | "));
    expect(rows[0]).toBe("kubelet | node controller | scheduler | proxies send to | users are answered by");
    const well = "runs | Ready | takes pods | 1 pod | 1 of 1";
    expect([rows[1], rows.at(-1)]).toEqual([well, well]);
    const places = [
      "runs, no API | Ready | takes pods | 1 pod | 1 of 1",
      "runs, no API | Unknown, evicts | avoids it: unreachable | no pod | –",
    ].map((row) => rows.indexOf(row));
    expect(places[0]).toBe(2);
    expect(places[1]).toBeGreaterThan(2);
  });

  it("names the node that was meant", async () => {
    const { code, stderr } = await shop.inProcess("views", "scenario.yaml", "dc-w-9");
    expect([code, stderr]).toEqual([
      2,
      expect.stringMatching(/expected a node of the scenario, got "dc-w-9"; did you mean "dc-w-\d"/),
    ]);
  });
});
