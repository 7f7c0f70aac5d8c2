import { describe, expect, it } from "vitest";
import { allocatableOf, type NodeSettings } from "../../../src/kube/machines/allocatable.ts";
import { machineType, machineTypes } from "../../../src/kube/machines/catalogue.ts";
import { priceOf } from "../../../src/kube/machines/prices.ts";
import { readPrices } from "../../../src/kube/read/prices.ts";
import { formatProblem, Problems } from "../../../src/kube/read/problems.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import { memory } from "../../scenario/support.ts";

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

  it.each([
    "type,price,unit\nx,1460,month",
    "type,price,Billing Unit\nx,17520,Yearly",
    "Instance Type,PricePerUnit,Unit,LeaseContractLength\nx,2,Hrs,1yr",
    "sku,retailPrice,unitOfMeasure\nx,2,1 Hour",
    "sku,unitPrice,Unit of Measure\nx,200,100 Hours",
    "type,price,uom\nx,1460,1/Month",
    "type,price,per\nx,48,day",
    "type,price,price_unit\nx,336,USD per instance-week",
    "type,price,unit\nx,2,hour\nx,1460,month",
    "type,price,unit\ny,1,h\nx,2,",
    "type,price,unit\nx,2,USD",
    'type,Price (EUR/month)\nx,"1,460"',
    "type;Monthly cost\nx;1.460,00 €",
    "type;USD/year\nx;17 520",
    "type,pricePerDay\nx,48",
    "type,monthly_price,hourly_price\nx,999,2",
    'type,price\nx,"$1,460.00 / mo"',
    "type,price,term,month\nx,2,3 years,May",
    "type;price\nx;2,000",
    "type;price;Einheit\nx;1460;Monat",
    "type;price;unité\nx;2;heure",
    "type,price,period\nx,1460,month\nipv4,0.5,month",
    "type;price;Einheit\nx;2;Stunde",
    "type,price,warranty,hours\nx,2,3y,1",
    "type,price,unit_name\nx,1460,month",
    "type,hourly_price,billing_cycle\nx,2,monthly",
    "type,price,frequency\nx,2,3.5 GHz",
    "type,price,spot interruptions per month\nx,2,3",
    "type,price,commitment\nx,2,36 months",
    "Prices, updated monthly\ntype,price\nx,2",
  ])("gives an hourly price of 2 for %j", (text) => {
    const problems = new Problems();
    const list = readPrices(text, "p.csv", problems);
    expect(problems.list().map(formatProblem)).toEqual([]);
    expect(priceOf(list, "x")).toBe(2);
  });

  it.each([
    "type,price,spot,unit\nx,1460,365,month",
    "type,price,Spot price per month\nx,2/h,365",
    "type,price,unit,spot,spot_unit\nx,2,hour,12,day",
  ])("converts the spot price of %j", (text) => {
    expect(readPrices(text, "p.csv", new Problems()).prices.map(({ hourly }) => hourly)).toEqual([2, 0.5]);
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
    ["type,price\na,$1\nb,€1\n", "€"],
    ["type,price (EUR)\na,$1\n", "EUR"],
    ["type,price 3yr\na,70\n", 'expected a column "price"'],
    ["type,price (EUR/fortnight)\na,70\n", '"price (EUR/fortnight)"'],
    ["type,price\na,70k/month\n", '"70k/month"'],
    ["type,price,unit\na,70/day,month\n", '"/day"'],
    ["type,price,unit\na,70,month\nb,80,\n", "p.csv:3: price: "],
    ["type,monthly,spot\na,70,20\n", '"monthly"'],
    ...["per month (net)", "quarter", "montly", "p.m."].map((unit) => [
      `type,price,unit\na,70,${unit}`,
      unit,
    ]),
    ["type,price,unit\nm6i.large,2.3,Tag", 'says "Tag"'],
    ["type,price,unit\na,0.048,vCPU-hour", "a whole machine"],
    ["type,price,unit\na,0.1,GB-Mo", "a whole machine"],
    ["type,price,spot per month\na,70,20", "spot per month"],
    ["type,price,hours\nm6i.large,70.08,730", '"price per month"'],
    ["type,hourly_price,unit\na,70,month", '"hourly_price"'],
    ['Monthly prices\ntype,price\na,"1,200"', "the title says"],
    ["type;price;unit\na;1.460;month\n", "1.460"],
    ["type,price,unit\na,$70,EUR/month\n", "EUR"],
  ])("refuses %j", (text, term) => {
    const problems = new Problems();
    readPrices(text, "p.csv", problems);
    expect(problems.list().map(formatProblem)).toEqual([expect.stringContaining(term)]);
    expect(problems.hasErrors).toBe(true);
    expect(problems.list().map(formatProblem)[0]).toMatchSnapshot();
  });

  it.each([
    ["type,price,hours\nx,0.5,730\ny,1,730", 'the column "hours" says "730"'],
    ["type;price;Abrechnung\nx;0,5;pro Monat", 'says "pro Monat"'],
    ["type,price,note\nx,0.5,billed monthly", 'says "billed monthly"'],
    ["type,price,Billing Period\nx,0.5,monthly", 'says "monthly"'],
    ["type,price,term\nx,0.5,1 month", 'says "1 month"'],
    ["type,price,period\nx,0.5,3 years", 'says "3 years"'],
    ["type,price,period\nx,0.5,2026-Q1", 'says "2026-Q1"'],
    ["type,price,unit\nx,$0.5,Europe", 'says "Europe"'],
    ["type,price,unit\nx,0.5,m", 'says "m"'],
    ["type,hourly_price,unit\nx,0.5,month", 'says "month"'],
    ["Prices in EUR per month\ntype,price\nx,0.5", 'the title says "per month"'],
    ["Prices (monthly)\ntype,price\nx,0.5", 'the title says "monthly"'],
    ["type,price,spot per month\nx,0.5,73", 'other prices have the header "spot per month"'],
    ["type,price,spot per vCPU\nx,0.5,1", 'the column "spot per vCPU" is not used'],
    ["type,price,spot_price\nx,0.5,varies", 'the column "spot_price" is not used'],
  ])("reads %j as hourly, with one warning", (text, message) => {
    const problems = new Problems();
    expect(priceOf(readPrices(text, "p.csv", problems), "x")).toBe(0.5);
    expect(problems.list()).toMatchObject([
      { severity: "warning", message: expect.stringContaining(message) },
    ]);
  });

  it.each([
    ["type,price,period\nm6i.large,0.768,monthly", 0.768],
    ["type,price,period\np4d.24xlarge,20.2,1 year", 20.2],
    ["type,price,period,currency\nm6i.large,14,1 year,JPY", 14],
    ["type,price,hours\np5.48xlarge,98,730", 98],
    ["type,price,period\nx,7.3,monthly", 0.01],
    ["type;price per month;Einheit\nx;73;Stück", 0.1],
    ["type;price;Preiseinheit\nx;73/mo;1", 0.1],
  ])("reads %j as %d an hour, and records the assumption", (text, hourly) => {
    expect(readPrices(text, "p.csv", new Problems())).toMatchObject({
      prices: [{ hourly }],
      assumptions: [expect.objectContaining({ text: expect.any(String) })],
    });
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
