/** Plans the nodes for each policy of a comparison, as `seatrial plan --survive` does for one. */

import { join } from "node:path";
import { planLabelOf } from "../../assessment/label.js";
import { assert, present } from "../../base/assert.js";
import type { CapacityPlan } from "../../capacity/plan-capacity.js";
import { PlanStopped } from "../../capacity/plan-options.js";
import { workersIn } from "../../capacity/pools.js";
import type { FollowUpOptions } from "../../experiments/execution/kind.js";
import type { OpenedScenario } from "../../experiments/input/open-scenario.js";
import type { PolicyNeed } from "../../outages/choices/policy-needs.js";
import type { Survival } from "../../outages/survivals.js";
import { planAnswer } from "../../report/plan/answer.js";
import { moneyOf } from "../../report/plan/money.js";
import { conditionText } from "../../report/plan/risks.js";
import { planCapacity } from "./plan.js";

/** Returns undefined if it was interrupted. */
export async function planPolicies(
  { file, policies, options }: OpenedScenario,
  survive: readonly Survival[],
  { progressOf, folder, onWarning: _, ...runner }: FollowUpOptions,
): Promise<PolicyNeed[] | undefined> {
  // The other options concern the scenario's own failures, which a plan replaces.
  const { seed, kubernetesVersion, warmUp, traces } = options;
  const shared = Object.entries({ seed, kubernetesVersion, warmUp, traces }).filter(
    ([, one]) => one !== undefined,
  );
  const needs: PolicyNeed[] = [];
  for (const [index, { name, argument }] of policies.entries()) {
    const own = `plans/${index}-${name.replace(/[^\w-]+/g, "-").slice(0, 60)}`;
    const out = join(present(folder, "a plan needs a results folder"), own);
    try {
      const plan = await planCapacity(
        file,
        { ...Object.fromEntries(shared), policy: [argument], survive, out },
        {
          ...runner,
          onSimulating: (label) => {
            const show = progressOf?.(`${name}, ${label}`);
            return ({ finished, total }) => show?.({ finished, total, resumed: 0 });
          },
        },
      );
      needs.push({ policy: name, survive, folder: own, ...needOf(plan) });
    } catch (error) {
      if (!(error instanceof PlanStopped)) throw error;
      const caveat = "A simulation of the plan ended with an error.";
      needs.push({
        policy: name,
        survive,
        folder: own,
        nodes: null,
        price: null,
        result: "error",
        isUnconfirmed: true,
        caveat,
      });
    }
    if (runner.signal?.aborted === true) return undefined;
  }
  return needs;
}

function needOf(plan: CapacityPlan): Omit<PolicyNeed, "policy" | "survive" | "folder"> {
  assert(plan.kind === "multiPool", "a plan that survives a loss covers all pools");
  const { report, isFeasible, placements } = plan;
  const { counts, cost } = report.plan.search;
  const { verdict, judgement, warnings, confirmation } = planAnswer(plan);
  const money = moneyOf(report);
  const nodes = isFeasible && counts ? workersIn(report.pools, counts) : null;
  const price = { sum: cost, perMonth: money.isMonthly ? money.shown(cost) : null, text: money.amount(cost) };
  const hasCondition = conditionText(placements) !== undefined;
  return {
    nodes,
    price: nodes !== null && money.isPriced ? price : null,
    result: (planLabelOf(judgement, verdict.challenged) ?? verdict.status).toLowerCase(),
    isUnconfirmed:
      nodes === null || confirmation === undefined || hasCondition || (report.setAside?.length ?? 0) > 0,
    caveat: nodes === null ? verdict.sentences.at(-1) : warnings[0],
  };
}
