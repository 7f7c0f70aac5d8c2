/** Plans the nodes for each policy of a comparison, as `seatrial plan --survive` does for one, and runs the planned cluster. */

import { join } from "node:path";
import { type AssessOptions, assess } from "../../assessment/assess.ts";
import { Assessment } from "../../assessment/assessment.ts";
import { type Witnessed, withWitnessFile } from "../../assessment/choice/candidates.ts";
import { LOSSES_IN_FULL_MAX } from "../../assessment/choice/policies/planned-results.ts";
import type { PolicyNeed } from "../../assessment/choice/policies/policy-needs.ts";
import { planLabelOf } from "../../assessment/label.ts";
import { compactRun } from "../../assessment/own-runs.ts";
import type { ScenarioResults } from "../../assessment/scenario-results.ts";
import { assert, present } from "../../base/assert.ts";
import type { MultiPoolPlan } from "../../capacity/multi-pool-report.ts";
import type { CapacityPlan } from "../../capacity/plan-capacity.ts";
import { PLAN_FILES } from "../../capacity/plan-folder.ts";
import { PlanStopped } from "../../capacity/plan-options.ts";
import { workersIn } from "../../capacity/pools.ts";
import { measuringBeforeFailure, measuringSkew } from "../../cluster/under-policy.ts";
import type { FollowUpOptions } from "../../experiments/execution/kind.ts";
import { userFiles } from "../../experiments/input/files.ts";
import { type OpenedScenario, openScenario } from "../../experiments/input/open-scenario.ts";
import type { ExperimentInputOptions } from "../../experiments/input/options.ts";
import { compileWithFailures } from "../../outages/compile-failures.ts";
import type { Survival } from "../../outages/survivals.ts";
import { planAnswer } from "../../report/plan/answer.ts";
import { moneyOf } from "../../report/plan/money.ts";
import { conditionText } from "../../report/plan/risks.ts";
import { planCapacity } from "./plan.ts";

export interface PolicyPlans {
  readonly needs: readonly PolicyNeed[];
  /** The results of each planned cluster. */
  readonly planned: readonly ScenarioResults[];
}

/** Returns undefined if it was interrupted. */
export async function planPolicies(
  { file, policies, options, from: { renderings } }: OpenedScenario<ExperimentInputOptions>,
  survive: readonly Survival[],
  { progressOf, folder, onWarning: _, ...runner }: FollowUpOptions,
): Promise<PolicyPlans | undefined> {
  // The other options concern the scenario's own failures, which a plan replaces.
  const { seed, kubernetesVersion, warmUp, traces, replications, primary, drained } = options;
  const needs: PolicyNeed[] = [];
  const planned: ScenarioResults[] = [];
  for (const [index, { name, argument }] of policies.entries()) {
    const planFolder = `plans/${index}-${name.replace(/[^\w-]+/g, "-").slice(0, 60)}`;
    const out = join(present(folder, "a plan needs a results folder"), planFolder);
    try {
      const plan = await planCapacity(
        file,
        { ...given({ seed, kubernetesVersion, warmUp, traces, drained }), policy: [argument], survive, out },
        {
          ...runner,
          skipsSecondPlan: true,
          renderings,
          onSimulating: (label) => {
            const show = progressOf?.(`${name}, ${label}`);
            return ({ finished, total }) => show?.({ finished, total, resumed: 0 });
          },
        },
      );
      assert(plan.kind === "multiPool", "a plan that survives a loss covers all pools");
      const need = { policy: name, survive, ...given({ drained }), folder: planFolder, ...needOf(plan) };
      needs.push(need);
      if (need.nodes !== null && plan.planned && !runner.signal?.aborted) {
        const asked = {
          ...plan.planned.options,
          ...given({ seed, kubernetesVersion, replications, primary }),
        };
        const opened = await openScenario(join(out, PLAN_FILES.planned), asked, "first", {
          ...userFiles(),
          renderings,
        });
        const results = await plannedResults(opened, need, plan, {
          ...runner,
          ...(progressOf && { progressOf }),
        });
        if (results) planned.push(results);
      }
    } catch (error) {
      if (!(error instanceof PlanStopped)) throw error;
      const caveat = "A simulation of the plan ended with an error.";
      needs.push({
        policy: name,
        survive,
        ...given({ drained }),
        folder: planFolder,
        nodes: null,
        price: null,
        result: "error",
        isUnconfirmed: true,
        caveat,
      });
    }
    if (runner.signal?.aborted === true) return undefined;
  }
  return { needs, planned };
}

function given<Options extends object>(
  options: Options,
): { [Key in keyof Options]?: NonNullable<Options[Key]> } {
  return Object.fromEntries(Object.entries(options).filter(([, one]) => one !== undefined)) as object;
}

/** Does what `seatrial run planned.yaml` does, but takes the risks from the plan. Returns undefined if it was interrupted. */
async function plannedResults(
  opened: OpenedScenario<ExperimentInputOptions>,
  { policy, folder }: PolicyNeed,
  { placements, report }: MultiPoolPlan,
  { progressOf, ...runner }: AssessOptions,
): Promise<ScenarioResults | undefined> {
  const written = await compileWithFailures(opened);
  // The file leaves out the objectives that no number of nodes meets, but the policy misses them all the same.
  const setAside = report.setAside?.map(({ objective }) => objective) ?? [];
  const { model, policies, options, wantedReplications = written.compiled.replications } = written.compiled;
  const losses = Math.max(1, model.failures.length);
  const replications = losses * Math.ceil(wantedReplications * Math.min(1, LOSSES_IN_FULL_MAX / losses));
  const version = {
    compiled: { ...written.compiled, replications },
    objectives: [...written.objectives, ...setAside],
  };
  assert(policies[0]?.name === policy, "planned.yaml has the policy of its plan");
  const compiled = {
    ...version.compiled,
    model: measuringBeforeFailure(measuringSkew(model)),
    options: { ...options, controlRun: true },
  };
  const onProgress = progressOf?.(`${policy} on its planned nodes`);
  const runs = { keep: compactRun, ...(onProgress && { onProgress }) };
  // The plan has found the risks and tried the doubts. The comparison lacks only the runs on the worst placements.
  const assessed = await assess(
    { opened, ...version, compiled, purpose: "comparison", runs },
    "placements",
    runner,
  );
  if (assessed === undefined) return undefined;
  const { findings, chosenRuns } = present(assessed.challenge, "the placements were challenged");
  const { risks, untried, settled = [], deciding = [], open = [] } = placements ?? findings;
  const inFolder = <Found extends Witnessed>(finding: Found): Found =>
    withWitnessFile(finding, (file) => `${folder}/${file}`);
  const ofPlan = {
    risks: risks.map(inFolder),
    untried: untried.map(inFolder),
    settled,
    deciding: deciding.map(inFolder),
    open,
  };
  const challenge = { findings: { ...findings, ...ofPlan }, chosenRuns };
  return new Assessment(assessed.scenario, () => assessed.ownRuns, challenge).results;
}

function needOf(plan: CapacityPlan & MultiPoolPlan): Omit<PolicyNeed, "policy" | "survive" | "folder"> {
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
