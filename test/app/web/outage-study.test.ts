import { describe, expect, it } from "vitest";
import { isOutageStudy } from "../../../src/app/web/outage-study.ts";

const RARE = "{ kind: power, scope: { eachNode: true }, timeToFailure: 1y, timeToRepair: 1h }";
const TIMED = "{ kind: power, scope: { centre: a }, at: 5m }";
const OBJECTIVE = "{ metric: podsPending, atMost: 0, under: anyNode }";

/** Ten nodes, which run for an hour. */
function scenario(spec: string): string {
  return `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: one }
spec:
  horizon: 1h
  topology: { sites: [{ name: m, centres: [{ name: a, nodePools: [{ name: w, count: 10, allocatable: { cpu: "4", memory: 8Gi } }] }] }] }
  ${spec}`;
}

describe("the web page starts with each failure", () => {
  it.each([
    ["if the failures are rare and have only rates", `failures: [${RARE}]`, true],
    ["if a run expects 10 / 101 failures", `failures: [${RARE.replace("1y", "101h")}]`, true],
    ["not if a run expects 10 / 99 failures", `failures: [${RARE.replace("1y", "99h")}]`, false],
    ["not if one failure has a time", `failures: [${RARE}, ${TIMED}]`, false],
    ["if only an objective names failures", `objectives: [${OBJECTIVE}]`, true],
    ["not if nothing is about failures", "", false],
    ["not if the scenario has errors", `failures: [${RARE.replace("power", "powr")}]`, false],
  ])("%s", (_, spec, expected) => {
    const files = [{ path: "a.yaml", text: scenario(spec) }];
    expect(isOutageStudy({ id: "1", path: "a.yaml", files })).toBe(expected);
  });

  it("if one of the layouts has no failures", () => {
    const timed = scenario(`failures: [${TIMED}]`);
    const comparedWith = (text: string): boolean => {
      const files = [
        { path: "a.yaml", text: timed },
        { path: "b.yaml", text },
      ];
      return isOutageStudy({ id: "1", path: "a.yaml", layouts: ["a.yaml", "b.yaml"], files });
    };
    expect([comparedWith(scenario("")), comparedWith(timed)]).toEqual([true, false]);
  });
});
