import { describe, expect, it } from "vitest";
import { failureFields, placementFields, witnessFile } from "../../../src/assessment/challenge/witness.ts";
import { withFields } from "../../../src/experiments/input/derived-scenario.ts";
import type { OpenedScenario } from "../../../src/experiments/input/open-scenario.ts";
import type { ScenarioSpec } from "../../../src/scenario/schema/scenario.ts";
import { constant, DB, type Partly, partly, seconds, WEB } from "../../hand-made.ts";

function openedWith(spec: Partly<ScenarioSpec>): OpenedScenario {
  return partly({ parsed: { scenario: { spec } } });
}

describe("a witness", () => {
  it("pins the sampled pods and roles, and keeps the user's other pins", () => {
    const other = { of: "job/shop/report", nodes: ["c"] };
    const opened = openedWith({ workload: { placement: [{ of: WEB, nodes: ["c"] }, other] } });
    const layout = [
      { workload: WEB, node: "a" },
      { workload: DB, node: "a" },
      { workload: DB, node: "b" },
    ];
    const roles = [{ of: DB, primary: "b", synchronous: ["a"] }];
    expect(placementFields(opened, partly({ clusters: [{ layout, roles }] })).workload?.placement).toEqual([
      other,
      { of: WEB, nodes: ["a"], exact: true },
      { of: DB, nodes: ["a", "b"], exact: true, primaryOn: ["b"], synchronousOn: ["a"] },
    ]);
  });

  it("needs only the seed of a simulated start", () => {
    expect(placementFields(openedWith({}), partly({ seed: "placement-3" }))).toEqual({ seed: "placement-3" });
  });

  it("has one run of its failure, and only the objectives that it misses", () => {
    const [rto, rpo] = [
      { metric: "rto", of: WEB },
      { metric: "rpo", of: DB },
    ] as const;
    const opened = openedWith({ objectives: [rto, { ...rpo, under: ["anyCentre"] }] });
    const failure = {
      turn: { kind: "power", repairUs: constant(seconds(30)) },
      scope: { centre: "a" },
    } as const;
    expect(
      failureFields(
        partly({ failure, run: { endUs: seconds(600) } }),
        opened,
        [rto, rpo],
        [{ objective: rpo }, {}],
        seconds(120),
      ),
    ).toEqual({
      replications: 1,
      horizon: "10m",
      failures: [{ kind: "power", scope: { centre: "a" }, at: "2m", for: "30s" }],
      objectives: [rpo],
    });
  });

  it("has the horizon of its run, which a flag can have set, also if it keeps the file's failures", () => {
    const finding = { failure: {}, results: { model: { horizonUs: seconds(960) } } };
    expect(failureFields(partly(finding), openedWith({ horizon: "1h" }), [], [], 0)).toEqual({
      replications: 1,
      horizon: "16m",
    });
  });

  it("no longer ends with the traces once it has a horizon", () => {
    const { scenario } = openedWith({ endWithTraces: true }).parsed;
    expect(withFields(scenario, {}).spec).toEqual({ endWithTraces: true });
    expect(withFields(scenario, { horizon: "1m" }).spec).toEqual({ horizon: "1m" });
  });

  it("gets a short file name of its own", () => {
    const taken = new Set<string>();
    const subjects = [DB, "statefulset/other/db", "cluster", `deployment/shop/${"x".repeat(99)}`];
    expect(subjects.map((of) => witnessFile(of, "centre EU/West", taken))).toEqual(
      ["db-in-eu-west", "db-in-eu-west-2", "pods-in-eu-west", "x".repeat(80)].map(
        (stem) => `risks/${stem}.yaml`,
      ),
    );
  });
});
