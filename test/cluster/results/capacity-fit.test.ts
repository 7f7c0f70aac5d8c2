import { describe, expect, it } from "vitest";
import { fittingFraction } from "../../../src/base/metrics/remaining-capacity.ts";
import {
  capacityFit,
  type FreeNode,
  type WorkloadDemand,
} from "../../../src/cluster/results/capacity-fit.ts";
import type { Toleration } from "../../../src/kube/api/tolerations.ts";
import { partly } from "../../hand-made.ts";

const GIB = 2 ** 30;

function node(name: string, cores: number, gib: number, fields: Partial<FreeNode> = {}): FreeNode {
  return { name, labels: {}, taints: [], free: { cpu: 1000 * cores, memory: gib * GIB }, ...fields };
}

function demand(
  workload: string,
  cores: number,
  gib: number,
  spec: Partial<WorkloadDemand["spec"]> = {},
): WorkloadDemand {
  const requests = { cpu: 1000 * cores, memory: gib * GIB };
  return { workload, requests, spec: { nodeSelector: {}, tolerations: [], ...spec } };
}

const TAINTED = {
  labels: { role: "data" },
  taints: [{ key: "data", value: "", effect: "NoSchedule" }],
} as const;
const TOLERANT = { tolerations: [partly<Toleration>({ key: "data", operator: "Exists", effect: "" })] };
const ON_DATA = { ...TOLERANT, nodeSelector: { role: "data" } };

describe("the capacity of the remaining nodes", () => {
  it("does not lend a tainted pool to workloads that do not tolerate it", () => {
    const { bottleneck } = capacityFit(
      [demand("web", 30, 1), demand("api", 10, 1), demand("db", 8, 1, ON_DATA)],
      [node("app", 10, 64), node("data", 100, 64, TAINTED)],
    );
    expect(bottleneck).toEqual({ resource: "cpu", requested: 40, available: 10, workloads: ["web", "api"] });
  });

  it("does not lend other nodes to a workload with a node selector", () => {
    const { bottleneck } = capacityFit(
      [demand("web", 10, 1), demand("gpu", 8, 1, { nodeSelector: { gpu: "yes" } })],
      [node("app", 100, 64), node("gpu", 2, 64, { labels: { gpu: "yes" } })],
    );
    expect(bottleneck).toEqual({ resource: "cpu", requested: 8, available: 2, workloads: ["gpu"] });
  });

  it("shares nodes between all workloads that can use them", () => {
    const { bottleneck } = capacityFit(
      [demand("web", 8, 1), demand("db", 8, 1, ON_DATA), demand("any", 24, 1, TOLERANT)],
      [node("app", 10, 64), node("data", 10, 64, TAINTED)],
    );
    expect(bottleneck).toMatchObject({ requested: 40, available: 20 });
  });

  it("is decided by memory if that runs out first", () => {
    const { bottleneck } = capacityFit([demand("web", 12, 80)], [node("a", 5, 10), node("b", 5, 10)]);
    expect([bottleneck?.resource, fittingFraction(bottleneck)]).toEqual(["memory", 0.25]);
  });

  it("has the free cores, even if memory decides", () => {
    const { cores } = capacityFit([demand("web", 12, 80)], [node("a", 5, 10), node("b", 5, 10)]);
    expect(cores).toEqual({ requested: 12, available: 10, workloads: ["web"] });
  });

  it("names a workload that can use no node, and judges the others without it", () => {
    const { bottleneck, withoutNodes } = capacityFit(
      [demand("web", 4, 1), demand("pinned", 50, 1, { nodeSelector: { zone: "lost" } })],
      [node("a", 5, 10)],
    );
    expect([fittingFraction(bottleneck), withoutNodes]).toEqual([1, ["pinned"]]);
  });
});
