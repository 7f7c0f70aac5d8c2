/**
 * Confirms a candidate for a plan's second answer. The changed files are planned as the first ones were: the same search, the
 * same simulations of the objectives, and the same challenge. The candidate passes if it is still cheaper, blocks no ordinary
 * operation, and has no weakness that the first plan lacks.
 *
 * For example, packing saves four nodes, but puts both replicas of `web` on one. A plan excuses an outage that today's nodes
 * have too, and with the changed files they do. The first plan has no such exception, so the candidate is rejected.
 */

import type { BlockedOperation } from "../../base/operations.ts";
import { sumOf } from "../../base/units/lists.ts";
import { isDeepEqual } from "../../base/units/plain-data.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import { FIXED_FILE } from "../../experiments/results/fix-file-names.ts";
import type { Counts } from "../../placement/pools/counts.ts";
import { objectiveKey } from "../../scenario/objectives.ts";
import { chosenOf, plannedOf, withRisks } from "../chosen-nodes.ts";
import type { SimulatorSetup } from "../loss-simulator.ts";
import { planMonths } from "../months/plan-months.ts";
import { poolsFrom } from "../months/schedule.ts";
import type { MultiPoolPlan, MultiPoolReport } from "../multi-pool-report.ts";
import { Planner } from "../plan.ts";
import { judgePlan } from "../plan-evidence.ts";
import { isAborted, PlanStopped } from "../plan-options.ts";
import { type PlanTotals, totalsOfMonths, totalsOfToday } from "../plan-totals.ts";
import type { PlannedFile } from "../planned.ts";
import type { ChallengeContext } from "../risks.ts";
import { singleTypePlans } from "../single-types.ts";
import { cheapestVerified } from "../verified-search.ts";
import { type Plannable, type Sized, savesEnough } from "./excess.ts";
import { countsBetween, fewestHarmless, operationTest, withoutUnneededKinds } from "./harmless-changes.ts";
import type { Saving } from "./saving-trials.ts";

export interface FirstAnswer {
  readonly plan: MultiPoolPlan;
  readonly sized: Sized;
  /** It is undefined for a plan by placement only. */
  readonly simulator: SimulatorSetup | undefined;
}

export interface ConfirmedSaving {
  /** It has the confirmed counts. */
  readonly saving: Saving;
  readonly totals: { readonly planned: PlanTotals; readonly alternative: PlanTotals };
  readonly planned: PlannedFile;
}

export interface SavingOutcome {
  /** It is absent if the candidate is rejected. */
  readonly confirmed?: ConfirmedSaving;
  /** Set if that is because it blocks this operation. */
  readonly blocks?: BlockedOperation;
}

/** The returned function throws {@link PlanStopped} if it is interrupted. */
export function savingConfirmation(
  first: FirstAnswer,
  context: ChallengeContext,
): (saving: Saving) => Promise<SavingOutcome> {
  const { execution, folder } = context;
  const test = first.simulator && operationTest(first.sized, execution, folder.path);
  const confirm = async (saving: Saving): Promise<SavingOutcome> => {
    const blockedOn = async (counts: Counts) => test?.(saving.setup, counts);
    const candidates = countsBetween(saving.counts, amplestCounts(saving, first.sized)).filter((counts) =>
      savesEnough({ ...saving, counts }, first.sized),
    );
    const harmless = await fewestHarmless(candidates, blockedOn);
    if ("blocked" in harmless) return { blocks: harmless.blocked };
    const tested = await withoutUnneededKinds(harmless.counts, saving.counts, blockedOn);
    const least = tested === saving.counts ? undefined : tested;
    const second = await plannedAgain(first, saving, least, context);
    if (isAborted(execution)) throw new PlanStopped(folder.path);
    if (!second?.planned || !second.isFeasible || isWeaker(second, first.plan)) return {};
    const [planned, alternative] = [
      totalsOf(first.plan.report, first.sized),
      totalsOf(second.report, saving),
    ];
    if (!planned || !alternative || alternative.nodes >= planned.nodes) return {};
    if (sumOf(alternative.costs, Number) >= sumOf(planned.costs, Number)) return {};
    // The confirmation searches again, and can end with other counts.
    const { counts } = alternative;
    const blocks = isDeepEqual(counts, tested) ? undefined : await blockedOn(counts);
    if (blocks !== undefined) return { blocks };
    return {
      confirmed: { saving: { ...saving, counts }, totals: { planned, alternative }, planned: second.planned },
    };
  };
  return (saving) =>
    confirm(saving).catch((error: unknown) => {
      // The changed files can be invalid with the fewer nodes, for example if the scenario names one of the others.
      if (error instanceof BadInput) return {};
      throw error;
    });
}

/** Returns the counts up to which nodes are given back. A new pool that is in use may get as many as any other. */
function amplestCounts({ counts }: Sized, first: Sized): Counts {
  const savedMax = Math.max(
    ...Object.entries(counts).map(([pool, count]) => (first.counts[pool] ?? 0) - count),
  );
  const added = Object.entries(counts).filter(([pool, count]) => !(pool in first.counts) && count > 0);
  return { ...first.counts, ...Object.fromEntries(added.map(([pool, count]) => [pool, count + savedMax])) };
}

/**
 * Returns the first plan with the counts and the findings of the changed files. `least` are the nodes that ordinary operation
 * needs, if the pods alone would fit on fewer.
 */
async function plannedAgain(
  first: FirstAnswer,
  { setup, planner, timeline, supply }: Saving,
  least: Counts | undefined,
  given: ChallengeContext,
): Promise<MultiPoolPlan | undefined> {
  const { opened, model, policy, pools, sizing, task } = setup;
  const { setAside, outagesAsToday, excused, reasons, calleeOutages, ...report } = first.plan.report;
  const onPhase = (phase: string): void => given.execution.onPhase?.(`${phase} with changed manifests`);
  const execution = { ...given.execution, onPhase };
  onPhase("Planning");
  const simulator = first.simulator && {
    ...first.simulator,
    opened,
    model,
    policy,
    pools,
    resize: sizing.applyTo,
    execution,
    isSideQuestion: true,
  };
  const findings = async (): Promise<Partial<MultiPoolReport>> => {
    if (timeline && report.byMonth)
      return {
        byMonth: await planMonths(
          { timeline, pools: supply, length: report.byMonth.length },
          setup,
          simulator,
        ),
      };
    // A new planner does not know the checks of the shorter search, so it finds what a plan of the patched files does.
    const fresh = new Planner(planner.cluster, {
      ...planner.task,
      ...(least && { pools: poolsFrom(planner, least) }),
    });
    const singleTypes = await singleTypePlans(fresh, fresh.space.pools, 1);
    const placed = fresh.improved(await fresh.search());
    const { search, ...verification } = await cheapestVerified(placed, singleTypes, fresh, setup, simulator);
    return { ...verification, plan: { ...report.plan, search } };
  };
  const plan = {
    ...first.plan,
    placements: undefined,
    report: { ...report, pools, now: task.now, ...(await findings()) },
  };
  const chosen = plan.report.settled ? chosenOf(plan.report, setup, timeline) : undefined;
  if (chosen === undefined) return undefined;
  const planned = await plannedOf(chosen, given.folder.path, FIXED_FILE);
  return withRisks({ ...plan, planned }, chosen, timeline, { ...given, opened });
}

function isWeaker(second: MultiPoolPlan, first: MultiPoolPlan): boolean {
  const known = new Set(weaknessesOf(first));
  return weaknessesOf(second).some((weakness) => !known.has(weakness));
}

/** One reason stands for all the objectives that a plan sets aside, for all the outages of a workload, or for all late months. */
function weaknessesOf(plan: MultiPoolPlan): string[] {
  const { setAside = [], excused = [] } = plan.report.byMonth ?? plan.report;
  const lateMonths = plan.report.byMonth?.months.filter(({ missing }) => missing !== undefined) ?? [];
  return [
    ...lateMonths.map(({ month }) => ["late", month]),
    ...judgePlan(plan).reasons.map(({ kind, of }) => ["reason", kind, of]),
    ...setAside.map(({ objective }) => ["objective", objectiveKey(objective)]),
    ...excused.map(({ kind, of, under }) => ["outage", kind, of, under]),
  ].map((weakness) => JSON.stringify(weakness));
}

function totalsOf({ plan, byMonth }: MultiPoolReport, { setup, supply }: Plannable): PlanTotals | undefined {
  if (byMonth) return totalsOfMonths({ pools: supply, length: byMonth.length }, byMonth.months.slice(1));
  return plan.search.counts === null ? undefined : totalsOfToday(setup.pools, plan.search.counts);
}
