import { describe, expect, it } from "vitest";
import { allocatableOf, type NodeSettings } from "../../../src/kube/machines/allocatable.js";
import { machineType, machineTypes } from "../../../src/kube/machines/catalogue.js";
import { priceOf } from "../../../src/kube/machines/prices.js";
import { readPrices } from "../../../src/kube/read/prices.js";
import { formatProblem, Problems } from "../../../src/kube/read/problems.js";
import { loadScenario } from "../../../src/scenario/compile/compile.js";
import { memory } from "../../scenario/support.js";

function allocatable(name: string, settings?: NodeSettings): Record<string, string> {
  const type = machineType(name);
  if (type === undefined) throw new Error(`${name} is not in the catalogue`);
  return allocatableOf(type, settings);
}

describe("a machine type", () => {
  it("of EKS has the resources in Karpenter's instance type reference", () => {
    expect(allocatable("g5.xlarge")).toEqual({
      cpu: "3920m",
      memory: "14162Mi",
      "ephemeral-storage": "17Gi",
      pods: "58",
      "nvidia.com/gpu": "1",
    });
    expect(allocatable("t3.medium")).toMatchObject({ cpu: "1930m", pods: "17" });
  });

  it("of AKS reserves the CPU in Microsoft's table, and memory by its pod limit", () => {
    const reserved = [2, 4, 8, 16, 32, 64].map(
      (cores) => 1000 * cores - Number.parseInt(allocatable(`Standard_D${cores}s_v3`).cpu ?? "", 10),
    );
    expect(reserved).toEqual([100, 140, 180, 260, 420, 740]);
    expect(allocatable("standard_d2s_v3", { maxPods: 30 }).memory).toBe(`${8192 - 615 - 650 - 100}Mi`);
  });

  it("of GKE follows Google's formulas, also for shared-core and custom types", () => {
    expect(allocatable("e2-medium").cpu).toBe("940m");
    expect(allocatable("n2-custom-4-16384").memory).toBe(`${16_384 - 1229 - 2662 - 100}Mi`);
    expect(allocatable("e2-standard-4", { diskGiB: 300 })["ephemeral-storage"]).toBe("170Gi");
  });

  it("has a family, an architecture and positive figures", () => {
    expect(machineType("m7g.large")).toMatchObject({ family: "m7g", size: "large", architecture: "arm64" });
    expect(machineType("Standard_D4ps_v5")).toMatchObject({ family: "Dps_v5", architecture: "arm64" });
    expect(machineTypes().filter((type) => !(type.vcpus * type.memoryMiB * type.maxPods > 0))).toEqual([]);
  });
});

describe("a price file", () => {
  it.each([
    "type,price\nm5.large,0.096\n",
    "\uFEFFInstance Type;Price\r\nm5.large;0,096 €\r\n",
    'Name,API Name,On Demand\nM5 Large,m5.large,"$0.0960 hourly"\nOld,m1.small,unavailable\n',
  ])("is read from %j", (text) => {
    const problems = new Problems();
    expect(priceOf(readPrices(text, "p.csv", problems), "m5.large")).toBe(0.096);
    expect(problems.list()).toEqual([]);
  });

  it("prefers the price of the zone, and keeps spot prices apart", () => {
    const list = readPrices("type,price,spot,zone\nx,1,0.3,\nx,2,,b\n", "p.csv", new Problems());
    const offerings = [{ zone: "a" }, { zone: "b" }, { capacityType: "spot" as const }];
    expect(offerings.map((offering) => priceOf(list, "x", offering))).toEqual([1, 2, 0.3]);
  });

  it.each([
    ["type,price\nx,0.5\n", ""],
    ["type,price\nx,$0.5\n", "$"],
    ["type;Price (EUR)\nx;0,5\n", "EUR"],
    ["type;Price in €/hour\nx;0,5\n", "€"],
    ["type,price_usd\nx,0.5\n", "USD"],
    ["type,price\nx,0.05E+01\n", ""],
    ["type,price\nx,0.5 CHF\n", "CHF"],
    ["type,price,currency\nx,$0.5,cad\n", "CAD"],
  ])("takes the currency of %j to be %j", (text, currency) => {
    const list = readPrices(text, "p.csv", new Problems());
    expect([list.currency, priceOf(list, "x")]).toEqual([currency, 0.5]);
  });

  it.each([
    ["type,price\na,$1\nb,€1\n", "expected all prices in $, but this is in €"],
    ["type,price (EUR)\na,$1\n", "expected all prices in EUR, but this is in $"],
    ["type,price (EUR/month)\na,70\n", 'expected a column "price"'],
  ])("refuses %j", (text, message) => {
    const problems = new Problems();
    readPrices(text, "p.csv", problems);
    expect(problems.list().map(formatProblem)).toEqual([expect.stringContaining(message)]);
  });

  it("reports every invalid or conflicting price with its line", () => {
    const problems = new Problems();
    readPrices("type,price\na,free\nb,1\nb,2\n", "p.csv", problems);
    expect(problems.list().map(({ line }) => line)).toEqual([2, 4]);
  });
});

describe("a node pool with an instanceType", () => {
  const load = (pool: string) =>
    loadScenario(
      "s.yaml",
      memory({
        "p.csv": "type,price\nm7g.large,0.08\n",
        "s.yaml": `{ apiVersion: seatrial.dev/v1alpha1, kind: Scenario, metadata: { name: s }, spec: { horizon: 1m, topology: { prices: p.csv, regions: [{ name: r, zones: [{ name: a, nodePools: [{ name: p, count: 1, ${pool} }] }] }] } } }`,
      }),
    );

  it("gets the type's resources, labels and price", () => {
    const model = load("instanceType: m7g.large, allocatable: { pods: 110 }").compiled?.model;
    expect(model?.topology.nodes[0]).toMatchObject({
      labels: { "kubernetes.io/arch": "arm64", "node.kubernetes.io/instance-type": "m7g.large" },
      allocatable: { cpu: 1_930_000_000n, memory: BigInt(8192 - 615 - 1465 - 100) * 2n ** 20n * 10n ** 9n },
    });
    expect(model?.autoscaling?.nodes?.groups[0]?.price).toBe(0.08);
  });

  it("is rejected with a suggestion if the type is misspelled", () => {
    expect(load("instanceType: m7g.larg").problems.list().map(formatProblem).join()).toContain("m7g.large");
  });
});
