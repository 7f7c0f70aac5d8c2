/**
 * Tests the search for the first pod that two policies place on different nodes, and the report of both
 * policies' scores.
 */
import { describe, expect, it } from "vitest";
import { firstDivergence } from "../../src/outages/divergence.ts";
import { divergenceLines } from "../../src/report/terminal/divergence.ts";
import { loadScenario } from "../../src/scenario/compile/compile.ts";
import { memory } from "../scenario/support.ts";

const pod = (name: string, cpu: string): string =>
  `{ apiVersion: v1, kind: Pod, metadata: { name: ${name} }, spec: { containers: [{ name: c, image: i, resources: { requests: { cpu: "${cpu}" } } }] } }`;

const study = (policies: string, mode = "ideal") => {
  const text = `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: two }
spec:
  horizon: 1m
  controlPlane: { mode: ${mode} }
  topology:
    sites:
      - name: s
        centres:
          - name: c
            nodePools:
              - { name: small, count: 1, allocatable: { cpu: "4", memory: 8Gi } }
              - { name: large, count: 1, allocatable: { cpu: "8", memory: 8Gi } }
  workload:
    objects:
      - ${pod("only-large", "5")}
      - ${pod("either", "2")}
  policies: [${policies}]
`;
  const { compiled } = loadScenario("s.yaml", memory({ "s.yaml": text }));
  if (compiled === undefined) throw new Error("the scenario compiles");
  return compiled;
};

describe("two policies", () => {
  it.each(["ideal", "full"])("part at the first pod that has a choice (%s)", async (mode) => {
    const found = await firstDivergence(study("BestFit, FirstFit", mode), 0);
    expect(found).toMatchObject({
      pod: "default/either",
      same: 1,
      // The pod would leave 1 of 8 CPUs free on the large node and 2 of 4 on the small one. BestFit prefers
      // the tighter fit, and FirstFit takes the first node.
      sides: [
        { policy: "BestFit", node: "c-large-0", nodes: [{ node: "c-large-0" }, { node: "c-small-0" }] },
        { policy: "FirstFit", node: "c-small-0" },
      ],
    });
    const lines = divergenceLines(found, ["BestFit", "FirstFit"]).join("\n");
    expect(lines).toContain("After 1 identical placement, the next decision differs: default/either");
    expect(lines).toMatch(/c-large-0 +\d+ \(BestFit \d+\) +0/);
  });

  it("that agree never part", async () => {
    const found = await firstDivergence(study("BestFit, { name: again, plugin: BestFit }"), 0);
    expect(found).toBeUndefined();
    expect(divergenceLines(found, ["a", "b"])).toMatchSnapshot();
  });
});
