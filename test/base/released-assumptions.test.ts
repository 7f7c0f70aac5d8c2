import { describe, expect, it } from "vitest";
import { type Assumption, assumed } from "../../src/base/assumption.ts";
import { planAssumptionRecords, WITH_ASSUMPTIONS } from "../../src/base/released-assumptions.ts";
import { withCurrentNames, withFormerNames } from "../../src/base/translation.ts";

const file = "scenario.yaml";
const STATED: Assumption = { text: "a guess", file, line: 3 };
const condition = { decides: "eviction", workloads: ["deployment/shop/web"] } as const;
const COMPILED = {
  replications: 1,
  assumptions: [STATED, { text: "a timer", field: "tolerationSeconds", condition, file }],
  declaredMetrics: [],
};
const RELEASED = {
  replications: 1,
  assumptions: [STATED],
  outageDefaults: [
    {
      decides: "eviction",
      text: "a timer",
      field: "tolerationSeconds",
      workloads: condition.workloads,
      file,
    },
  ] as const,
  declaredMetrics: [],
};

describe("the released form of a compiled scenario", () => {
  it("has the defaults with a condition in a list of their own, with the keys in the released order", () => {
    expect(JSON.stringify(withFormerNames(COMPILED, WITH_ASSUMPTIONS))).toBe(JSON.stringify(RELEASED));
  });

  it("has that list even if it is empty", () => {
    expect(withFormerNames({ assumptions: [STATED] }, WITH_ASSUMPTIONS)).toEqual({
      assumptions: [STATED],
      outageDefaults: [],
    });
  });

  it("is read back as one list", () => {
    expect(withCurrentNames(RELEASED, WITH_ASSUMPTIONS)).toEqual(COMPILED);
  });
});

describe("the assumptions in plan.json", () => {
  it("are phrases that end with their field, and have no list of deciding ones unless one decides", () => {
    const usual = [assumed("a guess"), assumed("a default", "--flag")];
    const assumptions = ["a guess", "a default (--flag)"];
    expect(planAssumptionRecords(usual)).toStrictEqual({ assumptions });
    expect(planAssumptionRecords([...usual, { ...assumed("a fact"), decidesResult: true }])).toEqual({
      assumptions: [...assumptions, "a fact"],
      decidingAssumptions: ["a fact"],
    });
  });
});
