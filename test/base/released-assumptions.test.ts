import { describe, expect, it } from "vitest";
import type { Assumption } from "../../src/base/assumption.js";
import { withOneList, withTwoLists } from "../../src/base/released-assumptions.js";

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
    expect(JSON.stringify(withTwoLists(COMPILED))).toBe(JSON.stringify(RELEASED));
  });

  it("has that list even if it is empty", () => {
    expect(withTwoLists({ assumptions: [STATED] })).toEqual({ assumptions: [STATED], outageDefaults: [] });
  });

  it("is read back as one list", () => {
    expect(withOneList(RELEASED)).toEqual(COMPILED);
  });
});
