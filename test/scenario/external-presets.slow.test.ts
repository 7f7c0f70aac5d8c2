import { describe, expect, it } from "vitest";
import { pricePerHour } from "../../src/cluster/model/prices.ts";
import { scenarioOfCompany } from "../capacity/designs/support.ts";
import { scenarioText } from "../report/playback/runs.ts";
import { load } from "./init/fixtures.ts";

const loaded = (text: string) => load([{ path: "scenario.yaml", text }]);
const withEntry = (entry: string, lost = "") =>
  loaded(
    scenarioText({
      spec: `external: [{ name: db, ${entry} }]`,
      failures: [...lost].map((zone) => `{ kind: power, scope: { zone: ${zone} }, at: 1m }`).join(),
    }),
  );

describe("a preset", () => {
  it.each([
    ["rds-multi-az, zones: [a, b]", "a", 60, 120],
    ["rds-multi-az, zones: [a]", "a", 240, 240],
    ["rds-multi-az-cluster, zones: [a, b, c]", "a", 35, 35],
    ["rds-multi-az-cluster, zones: [a, b, c]", "b", 0, 0],
    ["aurora, zones: [a, b], witness: c", "a", 30, 60],
    ["aurora, zones: [a, b], witness: c", "b", 0, 0],
    ["aurora, zones: [a, b, c]", "bc", 230, 240],
    ["aurora, zones: [a]", "b", 0, 0],
    ["aurora, zones: [a]", "bc", 240, 240],
    ["cloud-sql, zones: [a, b]", "a", 60, 60],
    ["azure-postgresql, zones: [a, b]", "a", 60, 120],
  ])("%s stops the writes without %s for %d to %d s", (entry, lost, least, most) => {
    const { metrics } = withEntry(`preset: ${entry}`, lost).run(0);
    const stopped = metrics.find(({ metric }) => metric === "writesStopped")?.value;
    expect(stopped).toBeGreaterThanOrEqual(least);
    expect(stopped).toBeLessThanOrEqual(most);
  });

  it.each([
    ["a", false],
    ["ab", true],
  ])("of Aurora with one instance has lost its volume without %s: %s", (lost, isLost) => {
    const { metrics } = withEntry("preset: aurora, zones: [a]", lost).run(0);
    expect(metrics.find(({ metric }) => metric === "rpo")?.censored === true).toBe(isLost);
  });

  it("of Aurora gets no writes into a zone that is isolated", () => {
    const failures = [
      ["isolate", "b", "1m"],
      ["power", "a", "3m"],
      ["power", "c", "3m"],
    ]
      .map(([kind, zone, at]) => `{ kind: ${kind}, scope: { zone: ${zone} }, at: ${at} }`)
      .join();
    const { metrics } = loaded(
      scenarioText({ spec: "external: [{ name: db, preset: aurora, zones: [a, b, c] }]", failures }),
    ).run(0);
    expect(metrics.find(({ metric }) => metric === "rpo")?.value).toBeCloseTo(120, -1);
  });

  it("of Aurora promotes a reader that has missed writes", () => {
    const crash = (zone: string, times: string) =>
      `{ name: ${zone}, kind: crash, scope: { external: { name: db, zone: ${zone} } }, ${times} }`;
    const failures = `${crash("b", "at: 1m, for: 90s")},${crash("a", "at: 2m")}`;
    const { metrics } = loaded(
      scenarioText({ spec: "external: [{ name: db, preset: aurora, zones: [a, b], witness: c }]", failures }),
    ).run(0);
    expect(metrics.find(({ metric }) => metric === "writesStopped")?.value).toBeLessThan(90);
  });

  it.each([
    ["rds-multi-az-cluster", "b", 0],
    ["rds-multi-az-cluster", "far", 1],
    ["aurora", "b", 1],
    ["aurora", "far", 0],
    ["rds-multi-az", "far", 0],
  ])("%s accepts a standby in %s with %d warnings", (preset, centre, count) => {
    const external = [{ name: "db", preset, centres: ["a"], standby: { centres: [centre], lag: "1s" } }];
    const { messages } = loaded(scenarioOfCompany({ spec: { external } }));
    expect(messages.filter((text) => text.includes("offers a standby"))).toHaveLength(count);
  });

  it("is named in the assumptions", () => {
    expect(JSON.stringify(withEntry("preset: cloud-sql, zones: [a, b]").assumptions)).toContain(
      "in 60s (preset cloud-sql)",
    );
  });

  it("refuses zones that the product cannot have", () => {
    expect(() => withEntry("preset: cloud-sql, zones: [a, b, c]")).toThrow("expected 2 different zones");
    const external = [{ name: "db", preset: "cloud-sql", centres: ["a", "far"] }];
    expect(() => loaded(scenarioOfCompany({ spec: { external } }))).toThrow("zones of one region");
  });
});

describe("the price of an external service", () => {
  const clusters = ["city", "remote"].map((name) => ({ name, centres: [name] }));
  it.each([{}, { clusters, controlPlane: {}, data: [], applications: {} }])("counts once with %j", (spec) => {
    const costsAt = (price: number) => {
      const external = [{ name: "db", preset: "cloud-sql", centres: ["a", "b"], price }];
      const { model, run } = loaded(scenarioOfCompany({ remoteNodes: 1, spec: { ...spec, external } }));
      const cost = run(0).metrics.find(({ metric, of }) => metric === "cost" && of === "cluster");
      return { hour: pricePerHour(model) ?? 0, run: cost?.value ?? 0 };
    };
    const [free, paid] = [costsAt(0), costsAt(60)];
    expect(paid.hour - free.hour).toBeCloseTo(60);
    // Nine minutes follow the warm-up.
    expect(paid.run - free.run).toBeCloseTo(9);
  });
});
