import { describe, expect, it } from "vitest";
import { judgeVerdicts } from "../../../src/assessment/judgement/judge-scenario.ts";
import type { ObjectiveContext } from "../../../src/experiments/runner/objective-context.ts";
import { evaluateObjectives } from "../../../src/experiments/runner/objectives.ts";
import { summaryRow } from "../../../src/experiments/statistics/summary.ts";
import { decidingStep } from "../../../src/report/summary/deciding-step.ts";
import { objectiveResults } from "../../../src/report/summary/objectives.ts";
import { objectiveResultCell } from "../../../src/report/summary/prose.ts";
import type { Objective } from "../../../src/scenario/objectives.ts";
import { inputOf, runOf } from "../../report/hand-made-runs.ts";

const [DB, CACHE, ETCD] = ["statefulset/shop/db", "statefulset/shop/cache", "etcd/objects"];
const RPO: Objective = { metric: "rpo", of: "*", atMost: 0, runsFraction: 1, under: ["anyNode"] };
const CONTEXT: ObjectiveContext = {
  separateFailures: ["node", "site"],
  failures: [
    { name: "node", classes: ["anyNode"] },
    { name: "site", classes: ["anySite"] },
  ],
  caches: [CACHE],
};

/** Each store has lost nothing in the run with this number. Run 0 loses a node, and run 1 a site. */
function verdictsOf(objective: Objective, affectedIn: Record<string, number>) {
  const row = (metric: string, of: string, replications: number[]) =>
    summaryRow(
      "default",
      { metric, of, unit: "s" },
      new Map(replications.map((replication) => [replication, { value: 0, censored: false }])),
    );
  const stores = Object.entries(affectedIn).map(([of, replication]) => row("rpo", of, [replication]));
  return evaluateObjectives([objective], ["default"], [row("rto", "cluster", [0, 1]), ...stores], CONTEXT);
}

describe("an RPO for all stores but one", () => {
  const others = { ...RPO, except: [DB] };

  it.each([
    ["another failure affects the other store", { [DB]: 0, [ETCD]: 1 }, "met"],
    ["the other store is a cache", { [DB]: 0, [CACHE]: 0 }, "met"],
    ["there is no other store", { [DB]: 0 }, "met"],
    ["its failure affects no store", { [DB]: 1, [ETCD]: 1 }, "untested"],
    ["its failure does not affect the only store", { [DB]: 1 }, "untested"],
  ])("has the result of the RPO for all stores if %s", (_, affectedIn, result) => {
    const results = [RPO, others].map((objective) => judgeVerdicts(verdictsOf(objective, affectedIn)).result);
    expect(results).toEqual([result, result]);
  });

  it("is shown as met only if another store is left", () => {
    const shown = (affectedIn: Record<string, number>) => {
      const objectives = verdictsOf(others, affectedIn);
      return objectiveResults(objectives, inputOf([runOf(0, [])], [], { objectives })).map(
        objectiveResultCell,
      );
    };
    expect([shown({ [DB]: 0, [ETCD]: 1 }), shown({ [DB]: 0 })]).toEqual([["met"], ["does not apply"]]);
  });

  it("still needs each failure that it names", () => {
    const verdicts = verdictsOf({ ...others, under: ["anyNode", "anyLink"] }, { [DB]: 0, [CACHE]: 0 });
    expect(judgeVerdicts(verdicts).reasons).toMatchObject([{ kind: "noSuchFailure" }]);
  });

  it("is named after neither its wildcard nor the first store, if it was not tested", () => {
    const verdicts = verdictsOf(others, { [DB]: 1, [ETCD]: 1 });
    const [result] = objectiveResults(verdicts, inputOf([runOf(0, [])], [], { objectives: verdicts }));
    expect(result?.sentence).toContain("RPO of the others");
    expect(judgeVerdicts(verdicts).reasons.map((reason) => decidingStep(reason))).toEqual([
      expect.not.stringContaining("*"),
    ]);
  });
});
