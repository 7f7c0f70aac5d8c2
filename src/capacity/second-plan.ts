/**
 * The second answer of a plan that is far above its lower bound: the nodes that would do with changed manifests. It is
 * confirmed like the first, and is given only if it is cheaper and has no weakness that the first lacks.
 */

import type { BlockedOperation } from "../base/operations.js";
import { sumOf } from "../base/units/lists.js";
import { isDeepEqual } from "../base/units/plain-data.js";
import { BadInput } from "../experiments/input/bad-input.js";
import { FIXED_FILE, PATCH_FILE } from "../experiments/results/fix-file-names.js";
import type { Counts } from "../placement/pools/counts.js";
import type { FieldEdit, Solution } from "../remedies/improvements/types.js";
import { type FixPatch, fixPatch, patchFields } from "../remedies/patch/fix-files.js";
import { mayWrite, type Question } from "../remedies/safety.js";
import { objectiveKey } from "../scenario/objectives.js";
import { chosenOf, plannedOf, withRisks } from "./chosen-nodes.js";
import { countsBetween, fewestHarmless, operationTest } from "./harmless-changes.js";
import type { SimulatorSetup } from "./loss-simulator.js";
import { planMonths } from "./months/plan-months.js";
import type { SupplyPool } from "./months/procurement.js";
import { poolsFrom } from "./months/schedule.js";
import { countsBy, leftOfToday, minimumOf } from "./months/supply.js";
import { Timeline } from "./months/timeline.js";
import type { MultiPoolPlan, MultiPoolReport } from "./multi-pool-report.js";
import { Planner } from "./plan.js";
import { judgePlan } from "./plan-evidence.js";
import { isAborted, PlanStopped } from "./plan-options.js";
import { type PlanTotals, totalsOfMonths, totalsOfToday } from "./plan-totals.js";
import type { PlannedFile } from "./planned.js";
import type { ChallengeContext } from "./risks.js";
import { excessOf, type Saving, type SavingChange, savesEnough, savingChanges } from "./saving-changes.js";
import type { PlanSetup } from "./setup.js";
import { verified } from "./verified-search.js";

export interface SecondPlan extends Pick<Solution, "patch" | "byHand"> {
  readonly changes: readonly PlanChange[];
  /** The plan for the manifests as they are. */
  readonly planned: PlanTotals;
  readonly alternative: PlanTotals;
  /** False if the first plan was not simulated either. */
  readonly simulated: boolean;
}

export interface PlanChange extends Pick<SavingChange, "of" | "cause" | "summary" | "caveats"> {
  readonly questions: readonly Question[];
  readonly manualSteps: readonly string[];
  readonly edits: readonly FieldEdit[];
}

export interface ChangedFiles {
  /** The `planned.yaml` of the second plan. */
  readonly planned: PlannedFile;
  /** It is undefined if the manifests were made from a running cluster. */
  readonly patch: FixPatch | undefined;
}

/** What the first plan was made with. */
interface FirstPlanBasis {
  readonly setup: PlanSetup;
  readonly planner: Planner;
  readonly timeline: Timeline | undefined;
  readonly supply: readonly SupplyPool[];
  readonly simulator: SimulatorSetup | undefined;
}

/** A plan by month looks for the changes in its peak. If it is interrupted, the first plan remains as a partial result. */
export async function withSecondPlan(
  given: MultiPoolPlan,
  basis: FirstPlanBasis,
  context: ChallengeContext,
): Promise<MultiPoolPlan> {
  const { plan, byMonth } = given.report;
  const peak = byMonth?.months.find(({ month }) => month === byMonth.peak);
  const counts = byMonth ? peak?.counts : plan.search.counts;
  if (!counts || !given.isFeasible || given.planned === undefined || isAborted(context.execution))
    return given;
  const month = peak?.month ?? 0;
  const sized = { setup: basis.setup, planner: basis.timeline?.plannerIn(month) ?? basis.planner, counts };
  const owned = countsBy(basis.supply, (pool) => Math.max(minimumOf(pool), leftOfToday(pool, month)));
  const excess = await excessOf(sized, owned);
  if (excess === undefined) return given;
  context.folder.enter("secondAnswer");
  let first: MultiPoolPlan = { ...given, report: { ...given.report, excess } };
  const timelineOf = timelines(byMonth && basis.timeline);
  const plannerOf = (changed: PlanSetup): Planner =>
    timelineOf(changed)?.plannerIn(month) ?? new Planner(changed.cluster.inHardOrder(), basis.planner.task);
  try {
    const { opened, execution } = context;
    const { safe, unsafe } = await savingChanges(sized, excess, { opened, plannerOf, owned });
    const saving = (basis.setup.opened.options.unsafeFixes && unsafe) || safe;
    if (unsafe && saving !== unsafe) {
      const leftOut = planChangesOf(unsafe).filter(({ questions }) => !mayWrite(questions, "patch"));
      first = { ...first, report: { ...first.report, excess: { ...excess, leftOut } } };
    }
    if (saving === undefined) return first;
    const test = basis.simulator && operationTest(sized, execution, context.folder.path);
    const blockedOn = async (nodes: Counts) => test?.(saving.setup, nodes);
    const rejected = (blocks: BlockedOperation): MultiPoolPlan => ({
      ...first,
      report: { ...first.report, excess: { ...excess, ...first.report.excess, blocks } },
    });
    const candidates = countsBetween(saving.counts, counts).filter((nodes) =>
      savesEnough({ ...saving, counts: nodes }, sized, sized),
    );
    const harmless = await fewestHarmless(candidates, blockedOn);
    if ("blocked" in harmless) return rejected(harmless.blocked);
    const least = harmless.counts === saving.counts ? undefined : harmless.counts;
    const changed = { ...basis, timeline: timelineOf(saving.setup) };
    const second = await confirmed(first, saving, least, changed, context);
    if (!second?.planned || isAborted(execution) || isWeaker(second, first)) return first;
    const [planned, alternative] = [first, second].map(({ report }) => totalsOf(report, basis));
    if (!planned || !alternative || alternative.nodes >= planned.nodes) return first;
    if (sumOf(alternative.costs, Number) >= sumOf(planned.costs, Number)) return first;
    // The confirmation searches again, and can end with other counts.
    const blocked = isDeepEqual(alternative.counts, harmless.counts)
      ? undefined
      : await blockedOn(alternative.counts);
    if (blocked !== undefined) return rejected(blocked);
    return withFiles(first, saving, { planned, alternative }, second.planned, context);
  } catch (error) {
    // The changed manifests can be invalid with the fewer nodes, for example if the scenario names one of the others.
    if (error instanceof BadInput || (error instanceof PlanStopped && isAborted(context.execution)))
      return first;
    throw error;
  }
}

/** Returns the same months for changed manifests. They are kept, because the search has checked counts for their peak. */
function timelines(first: Timeline | undefined): (changed: PlanSetup) => Timeline | undefined {
  const known = new WeakMap<PlanSetup, Timeline>();
  return (changed) => {
    if (first !== undefined && !known.has(changed)) {
      const today = new Planner(changed.cluster.inHardOrder(), first.today.task);
      known.set(changed, new Timeline(today, changed.model, first.projection));
    }
    return known.get(changed);
  };
}

/**
 * Returns the first plan with the counts and the findings of the changed manifests, whose timeline `basis` has.
 * `least` are the nodes that ordinary operation needs, if the pods alone would fit on fewer.
 */
async function confirmed(
  first: MultiPoolPlan,
  { setup, planner }: Saving,
  least: Counts | undefined,
  basis: FirstPlanBasis,
  given: ChallengeContext,
): Promise<MultiPoolPlan | undefined> {
  const { opened, model, sizing } = setup;
  const { setAside, outagesAsToday, excused, reasons, ...report } = first.report;
  const onPhase = (phase: string): void => given.execution.onPhase?.(`${phase} with changed manifests`);
  const execution = { ...given.execution, onPhase };
  onPhase("Planning");
  const simulator = basis.simulator && {
    ...basis.simulator,
    opened,
    model,
    resize: sizing.applyTo,
    execution,
    isSideQuestion: true,
  };
  const { timeline } = basis;
  const own = async (): Promise<Partial<MultiPoolReport>> => {
    if (timeline && report.byMonth)
      return {
        byMonth: await planMonths(
          { timeline, pools: basis.supply, length: report.byMonth.length },
          setup,
          simulator,
        ),
      };
    const limited = least
      ? new Planner(planner.cluster, { ...planner.task, pools: poolsFrom(planner, least) })
      : planner;
    const { search, ...verification } = await verified(await limited.search(), limited, setup, simulator);
    return { ...verification, plan: { ...report.plan, search } };
  };
  const plan = { ...first, placements: undefined, report: { ...report, ...(await own()) } };
  const chosen = plan.report.settled ? chosenOf(plan.report, setup, timeline) : undefined;
  if (chosen === undefined) return undefined;
  const planned = await plannedOf(chosen, given.folder.path, FIXED_FILE);
  return withRisks({ ...plan, planned }, chosen, timeline, { ...given, opened });
}

function isWeaker(second: MultiPoolPlan, first: MultiPoolPlan): boolean {
  const [own = [], known = []] = [second, first].map((plan) => judgePlan(plan).reasons);
  // One reason stands for all the objectives that a plan sets aside.
  const [missed = [], missedBefore = []] = [second, first].map(({ report }) =>
    ((report.byMonth ?? report).setAside ?? []).map(({ objective }) => objectiveKey(objective)),
  );
  return (
    own.some(({ kind, of }) => !known.some((one) => one.kind === kind && one.of === of)) ||
    missed.some((key) => !missedBefore.includes(key))
  );
}

function totalsOf(
  { plan, byMonth }: MultiPoolReport,
  { setup, supply }: FirstPlanBasis,
): PlanTotals | undefined {
  if (byMonth) return totalsOfMonths({ pools: supply, length: byMonth.length }, byMonth.months.slice(1));
  return plan.search.counts === null ? undefined : totalsOfToday(setup.pools, plan.search.counts);
}

function planChangesOf({ files, changes }: Saving): PlanChange[] {
  return changes.map(({ of, cause, summary, caveats, questions = [], manualSteps = [], edits }) => ({
    of,
    cause,
    summary,
    caveats,
    questions,
    manualSteps,
    edits: files.fieldEdits(edits),
  }));
}

function withFiles(
  first: MultiPoolPlan,
  saving: Saving,
  totals: Pick<SecondPlan, "planned" | "alternative">,
  planned: PlannedFile,
  { folder }: ChallengeContext,
): MultiPoolPlan {
  const isWritten = folder.mayWrite([FIXED_FILE, PATCH_FILE]);
  const patch = isWritten && !folder.hasConverted ? fixPatch(saving.files) : undefined;
  const withChanges: SecondPlan = {
    changes: planChangesOf(saving),
    ...totals,
    simulated: first.report.byMonth ? first.report.byMonth.simulated.length > 0 : first.report.simulated,
    ...(patch ? patchFields(patch) : { byHand: [] }),
  };
  return {
    ...first,
    report: { ...first.report, withChanges },
    ...(isWritten && { changedFiles: { planned, patch } }),
  };
}
