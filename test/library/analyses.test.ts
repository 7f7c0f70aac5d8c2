/** Tests the library functions that implement the CLI's commands, by calling them directly. */
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import {
  addressUsage,
  BadInput,
  exportIsolation,
  fitIntoSnapshot,
  PlanStopped,
  planCapacity,
  scheduleSnapshot,
  validateFiles,
} from "../../src/index.ts";
import { deployment, Workspace } from "../app/cli/harness.ts";

const shop = new Workspace();
afterAll(() => shop.remove());
shop.write("web.yaml", deployment(4));
shop.write(
  "scenario.yaml",
  `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: library }
spec:
  replications: 1
  horizon: 2m
  topology:
    regions:
      - name: eu
        zones:
          - { name: a, nodePools: &pools [{ name: web, count: 1, allocatable: { cpu: 2, memory: 16Gi } }] }
          - { name: b, nodePools: *pools }
  network: { addresses: { pods: 10.244.0.0/22 } }
  workload: { manifests: [web.yaml] }
  isolation: [{ name: spread, of: deployment/default/web, over: zone, level: preferred }]
  objectives: [{ metric: podsPendingAtEnd, atMost: 0 }]
`,
);
const file = join(shop.folder, "scenario.yaml");
const out = join(shop.folder, "plan");
const ignore = (): void => {};

describe("planCapacity", () => {
  it("sizes one pool by simulation, reports each count, and writes plan.json", async () => {
    const counts: number[] = [];
    const onEvaluated = ({ count }: { count: number }) => void counts.push(count);
    const plan = await planCapacity(
      file,
      { pool: "a/web", min: 0, max: 2, out },
      { workers: 0, onEvaluated },
    );
    expect(plan).toMatchObject({ kind: "singlePool", isFeasible: true, report: { count: 1 } });
    expect(counts.sort()).toEqual([0, 1, 2]);
    expect(JSON.parse(shop.read("plan/plan.json"))).toMatchObject({ pool: "a/web", count: 1 });
  });

  it("sizes all pools for the loss of a zone", async () => {
    const { report } = await planCapacity(
      file,
      { survive: ["anyCentre"], simulate: false, out },
      { workers: 0 },
    );
    expect(report).toMatchObject({ plan: { search: { counts: { "a/web": 2, "b/web": 2 } } } });
  });

  it("stops when it is aborted, and rejects invalid options", async () => {
    const aborted = { workers: 0, signal: AbortSignal.abort() };
    await expect(planCapacity(file, { survive: ["anyNode"], out }, aborted)).rejects.toThrow(PlanStopped);
    await expect(planCapacity(file, { pool: "a/db", max: 2, out }, { workers: 0 })).rejects.toThrow(BadInput);
  });
});

describe("the analyses that simulate nothing", () => {
  it("schedule a changed snapshot and count what still fits", () => {
    const { report, isComplete } = scheduleSnapshot({ snapshot: [file], withoutCentre: ["a"] }, ignore);
    expect(isComplete).toBe(false);
    expect(report.rows.filter(({ outcome }) => outcome === "pending")).toHaveLength(2);
    const query = { snapshot: [file], addNodes: 1, like: "a-web-0" };
    expect(fitIntoSnapshot(query, ["default/web"], ignore)).toMatchObject([{ more: 2 }]);
  });

  it("validate a file, count its addresses and export its isolation rules", async () => {
    expect((await validateFiles([file]))[0]?.what).toContain("2 zones, 2 nodes");
    expect((await addressUsage(file)).use).toContainEqual({ what: "nodes", fits: 4, used: 2 });
    expect((await exportIsolation(file)).text).toContain("topologyKey: topology.kubernetes.io/zone");
  });
});
