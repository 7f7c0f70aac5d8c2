import { describe, expect, it } from "vitest";
import { company } from "../../outages/company.ts";
import { harmfulSettingsIn } from "../../simplifications/evidence.ts";
import { accepting, client, DB, kafka, lose, measured, onCeph, store } from "./stores.ts";

describe("A store that a profile recognises", () => {
  const keeper = (spec: object) => company(1, store("zookeeper:3.9", []), spec).model;
  const copies = { data: [{ of: DB, writes: "1/s", copies: { from: "a", to: "b", mode: "async" } }] };

  it.each([
    [{}, 1],
    [{ applications: { detect: false } }, undefined],
    [{ applications: { rules: [{ of: DB, serves: "any" }] } }, undefined],
    [accepting("undetectedStore"), undefined],
    [{ ...accepting("undetectedStore"), applications: { detect: true } }, 1],
    [copies, undefined],
    [{ ...copies, applications: { detect: true } }, 1],
  ])("with %j has %s rule", (spec, count) => {
    expect(keeper(spec).applications?.length).toBe(count);
  });

  it("gets no warning if the scenario switches detection off", () => {
    expect(keeper({ applications: { detect: false } }).undetectedStores).toBeUndefined();
  });

  it("keeps its rule if another store has copies", () => {
    const objects = [...store("zookeeper:3.9", []), ...store("zookeeper:3.9", [], 3, "other")];
    expect(company(1, objects, copies).model.applications).toMatchObject([
      { name: "statefulset/default/other" },
    ]);
  });
});

describe("Writes that wait for no replica", () => {
  const objects = [...kafka(), ...client("web", { ACKS: "0" })];
  const data = [{ of: DB, writes: "30/s" }];
  const rule = (settings: object) => ({ applications: { rules: [{ of: DB, ...settings }] } });

  it("are lost only in the partitions of the lost broker", () => {
    const compiled = company(2, objects, { data, ...lose("b"), ...rule({ unreplicatedWrites: "4s" }) });
    expect(["rpo", "writesLost"].map((name) => measured(compiled, name))).toEqual([4, expect.closeTo(40)]);
  });

  it("survive a broker that is shut down", () => {
    expect(measured(company(2, objects, { data, ...lose("b", "drain") }), "rpo")).toBe(0);
  });

  it("keep a warning for a leader that is cut off", () => {
    expect(harmfulSettingsIn(company(2, objects))).toMatchObject([{ after: "partition", harms: "data" }]);
  });

  it("are not simulated if the scenario lists the store's risks", () => {
    expect(company(2, objects, rule({ risks: [] })).model.applications?.[0]).not.toHaveProperty(
      "unreplicatedUs",
    );
  });

  it("are refused for a store whose quorum confirms every write", () => {
    expect(() => company(1, store("zookeeper:3.9", []), rule({ unreplicatedWrites: "1s" }))).toThrow(
      "unreplicatedWrites only with",
    );
  });
});

describe("A Ceph pool", () => {
  const replicated = (size: number, min?: number, failureDomain = "zone") => ({
    failureDomain,
    replicated: { size },
    parameters: { min_size: min },
  });
  const coded = (dataChunks: number, codingChunks: number) => ({
    erasureCoded: { dataChunks, codingChunks },
  });

  it.each([
    [replicated(2, 2), "ab", true],
    [replicated(2), "ab", false],
    [replicated(3, 2, "host"), "ab", true],
    [replicated(3), "abc", false],
    [replicated(4, 2), "ab", false],
    [coded(2, 1), "abc", false],
    [coded(2, 2), "abc", true],
    [coded(4, 2), "abc", true],
    [{}, "ab", false],
    [replicated(3, 3), undefined, true],
    [replicated(3, 3, "host"), undefined, false],
    [replicated(2, 2), undefined, false],
  ])("%j with the centres %s needs them all: %s", (spec, centres, needsAll) => {
    const storage = centres && [{ class: "block", centres: [...centres] }];
    const { placedStores } = company(1, onCeph(spec), { storage }).model;
    expect(placedStores?.[0]?.replication.timeoutUs === Infinity).toBe(needsAll);
  });
});
