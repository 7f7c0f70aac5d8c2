/** A plan goes on to more nodes if a new cluster refutes its counts. The challenge is replaced by a rule on their number. */

import { afterAll, describe, expect, it, vi } from "vitest";
import { challengePlacements } from "../../src/assessment/challenge/placements.ts";
import type { Risk } from "../../src/assessment/challenge/risks.ts";
import { decidingMisses } from "../../src/assessment/challenge/risks.ts";
import { distinctMisses } from "../../src/assessment/challenge/witnessed-risks.ts";
import { findPlan } from "../../src/capacity/plan-capacity.ts";
import type { PlanOptions } from "../../src/capacity/plan-options.ts";
import type { PlacementHistory } from "../../src/outages/placement-kinds.ts";
import type { SampledPlacement } from "../../src/placement/sampling/samples.ts";
import { Workspace } from "../app/cli/harness.ts";
import { nodePool, workloadOf, writeScenario } from "../small-scenario.ts";
import { simulateOneSeed } from "./one-seed.ts";

vi.mock("../../src/assessment/challenge/placements.ts", { spy: true });

const workspace = new Workspace();
afterAll(() => workspace.remove());
simulateOneSeed();

const MISS = { failure: "loss", of: "deployment/default/web" };
const RISK: Risk = {
  policy: "default",
  of: MISS.of,
  history: "new",
  kind: "unplaced",
  count: 1,
  size: 2,
  place: "node",
  misses: [MISS],
  witness: { file: "risks/web.yaml", fields: {} },
  needs: [],
  fix: null,
};

/** Today's two nodes pass the trials. Today's cluster has no risk, so none is excused. */
async function planWith(nodesNeeded: number, options: PlanOptions) {
  const challenged: number[] = [];
  vi.mocked(challengePlacements).mockImplementation(async (_, { compiled }, { depth }) => {
    const { length } = compiled.model.topology.nodes;
    if (depth === "full") challenged.push(length);
    const isToday = depth !== "full" && length === 2;
    const risks = isToday || length >= nodesNeeded ? [] : [RISK];
    return { samples: 1, simulations: 1, risks, untried: [], searches: [], chosenRuns: [] };
  });
  const ofPool = {
    horizon: "12m",
    failures: [{ kind: "power", scope: { eachNode: true }, at: "2m", separateRuns: true }],
    requirements: { recoverFrom: ["anyNode"] },
  };
  const pools = { a: [nodePool("app", 2, { price: 1 })] };
  const file = writeScenario(workspace, pools, [workloadOf("web", 2)], options.pool ? ofPool : {});
  const { isFeasible, planned } = await findPlan(file, { ...options, out: `${file}-plan` }, { workers: 0 });
  return { isFeasible, challenged, nodes: Number(/count: (\d+)/.exec(planned?.text ?? "")?.[1]) };
}

describe.each<[string, PlanOptions]>([
  ["of all pools", { survive: ["anyNode"] }],
  ["by month", { survive: ["anyNode"], months: 1, growth: 0.01 }],
  ["of one pool", { pool: "a/app", min: 2, max: 5 }],
])("a refuted plan %s", (_, options) => {
  it("gets the fewest nodes that hold, and challenges each count once", async () => {
    const plan = await planWith(4, options);
    expect(plan).toEqual({ isFeasible: true, nodes: 4, challenged: [2, 3, 4] });
  });

  it("keeps its nodes and is not feasible if twice as many do not help", async () => {
    const plan = await planWith(9, options);
    expect(plan).toEqual({ isFeasible: false, nodes: 2, challenged: [2] });
  });
});

it("does not let a miss decide that only history has produced", () => {
  const after = (history: PlacementHistory) => ({ history }) as SampledPlacement;
  const misses = distinctMisses([
    { placement: after("new"), misses: [MISS] },
    { placement: after("upgrade"), misses: [MISS, { ...MISS, failure: "other" }] },
  ]);
  expect([misses.length, decidingMisses({ ...RISK, misses })]).toEqual([2, [MISS]]);
});
