/** The entry point of `seatrial plan --layouts`, which finds the cheapest design that meets a scenario's objectives. */

import { omissionOfPlan } from "../../assessment/challenge/left-out.ts";
import type { Reason } from "../../assessment/judgement/reasons.ts";
import { reasonsAgainstDesign, unmetHarmsOf } from "../../assessment/plan/design-trial.ts";
import { present } from "../../base/assert.ts";
import type { Model } from "../../cluster/model/model.ts";
import { BadInput, warnOf } from "../../experiments/input/bad-input.ts";
import { compileAndValidate, openScenario } from "../../experiments/input/open-scenario.ts";
import type { ResultsFolder } from "../../experiments/results/results-folder.ts";
import { keepingWorkers } from "../../experiments/runner/idle-workers.ts";
import { chooseByCriteria } from "../../experiments/statistics/choice.ts";
import { recoversHome } from "../../scenario/designs/arrangement.ts";
import { compileObjectives, type Objective } from "../../scenario/objectives.ts";
import { LAYOUTS } from "../../scenario/schema/layouts.ts";
import type { ExceptionInput } from "../../scenario/schema/requirements.ts";
import type { ObjectiveInput } from "../../scenario/schema/scenario.ts";
import { PLAN_FILES, type PlanFolder, withPlanFolder } from "../plan-folder.ts";
import { flagOf, type PlanHooks, type PlanOptions, PlanStopped, SEARCH_OPTIONS } from "../plan-options.ts";
import { challengePlanned, type PlanRisks, refutingRisks } from "../risks.ts";
import { atPeakTraffic } from "../variant.ts";
import { basisOf, type DesignBasis } from "./basis.ts";
import type { LayoutOmission } from "./candidates.ts";
import { challenged, challengedChoice, type ScreenDesign } from "./challenged-choice.ts";
import type { Design } from "./design.ts";
import { modelOfDesign, scenarioOf } from "./design-scenario.ts";
import { type FailedDesign, failedDesigns } from "./failed-designs.ts";
import { type Goal, goalOf, objectivesOf, statedCapacity } from "./goal.ts";
import { type DesignImprovement, improvedAnswer, improvedNearest } from "./improvement.ts";
import { isMissed, missedObjectives } from "./misses.ts";
import { type PlannedDesign, plannedDesign } from "./planned-design.ts";
import { DesignSearch, type RatedDesign } from "./search.ts";
import { Sizer } from "./sizes.ts";
import {
  COMPARED_STAGE,
  type Conflicting,
  cheapestMeeting,
  conflictIn,
  hasSameFailures,
  type TradeOff,
  tradeOffsOf,
} from "./trade-offs.ts";
import { STAGES, type StoredTrial, TrialRunner } from "./trial-runner.ts";

export interface DesignPlan {
  readonly basis: DesignBasis;
  readonly goal: Goal;
  readonly folder: string;
  /** All designs, beginning with today's. */
  readonly designs: readonly RatedDesign[];
  readonly omitted: readonly LayoutOmission[];
  readonly best: RatedDesign | undefined;
  /** Today's design, and the best or the nearest of each layout. */
  readonly shown: readonly { readonly assessment: RatedDesign; readonly model: Model | undefined }[];
  /** The shown designs that fail, with what explains that. */
  readonly failed: readonly FailedDesign[];
  /** One for each objective of the goal, if there is an answer. */
  readonly tradeOffs: readonly TradeOff[];
  readonly conflict: readonly Conflicting[];
  /** The answer for all of the load if the goal is a part of it, or else for today's part. */
  readonly otherCapacity: { readonly fraction: number; readonly best: RatedDesign | undefined } | undefined;
  /** The user's objectives that apply to none of the losses of `--survive`. */
  readonly untested: readonly Objective[];
  /** What keeps the trials of the answer from a plain PASS. */
  readonly reasons: readonly Reason[];
  readonly runs: number;
  readonly planned: PlannedDesign | undefined;
  /** What other placements in the answer show. */
  readonly placements: PlanRisks | undefined;
  readonly omission: Reason<"unchallenged"> | undefined;
  /** What the known fixes reach on the answer, or on the nearest design, and the file that has them. */
  readonly improvement: DesignImprovement | undefined;
  readonly improved: PlannedDesign | undefined;
}

/** The answer, which is final before the other designs are compared with it. */
export interface ChosenDesign
  extends Pick<
    DesignPlan,
    "basis" | "goal" | "designs" | "untested" | "reasons" | "placements" | "omission"
  > {
  readonly best: RatedDesign;
}

export interface DesignExecution extends PlanHooks {
  /** Called as soon as the answer is confirmed. It is not called if no design passes. */
  readonly onChosen?: (chosen: ChosenDesign) => void;
}

/** The options of a plan for node counts that change the workloads or the machines, or that ask a further question. */
const REFUSED_OPTIONS = SEARCH_OPTIONS.filter(
  (option) => option !== "survive" && option !== "prices" && option !== "currency",
);

/**
 * Throws `BadInput` for invalid input, and {@link PlanStopped} if the search cannot finish. `prepareFiles` may simulate, and
 * returns the function that writes the files.
 */
export async function findDesign(
  file: string,
  options: PlanOptions,
  execution: DesignExecution,
  prepareFiles?: (plan: DesignPlan) => Promise<(folder: ResultsFolder) => void>,
): Promise<DesignPlan> {
  const refused = [
    ...REFUSED_OPTIONS.filter((one) => options[one] !== undefined).map(flagOf),
    ...(options.simulate === false ? ["--no-simulate"] : []),
  ];
  if (refused.length > 0)
    throw new BadInput([
      `${refused.join(", ")}: expected no --layouts; choose the design first, and then plan the nodes of its planned.yaml`,
    ]);
  const given = await openScenario(file, options, "first");
  const basis = await basisOf(await atPeakTraffic(given));
  const objectives = await objectivesOf(basis);
  const { renderings } = given.from;
  return withPlanFolder({ file, options, execution, renderings, isOfDesigns: true }, async (folder) => {
    folder.claim(basis.model.name, basis.opened.read, basis.model);
    const journal = folder.openJournal<StoredTrial>(
      basis.opened,
      (await compileAndValidate(basis.opened)).compiled,
    );
    for (const warning of basis.warnings) warnOf(execution.onWarning, warning);
    const runner = new TrialRunner(basis, execution, folder.path, journal);
    const proceed = async (): Promise<true> => {
      await execution.onSearching?.(undefined);
      if (execution.signal?.aborted === true) throw new PlanStopped(folder.path);
      return true;
    };
    const sizer = new Sizer(basis, proceed);
    const searchFor = (goal: Goal) => new DesignSearch(basis, goal, sizer, runner);
    const found = await keepingWorkers(() => planFor(basis, objectives, searchFor, folder, execution));
    const plan = { ...found, runs: runner.runs };
    if (plan.planned) folder.enter("replay");
    const write = await prepareFiles?.(plan);
    await proceed();
    folder.complete((results) => write?.(results));
    return plan;
  });
}

async function planFor(
  basis: DesignBasis,
  objectives: readonly ObjectiveInput[],
  searchFor: (goal: Goal) => DesignSearch,
  planFolder: PlanFolder,
  execution: DesignExecution,
): Promise<Omit<DesignPlan, "runs">> {
  const { onPhase, onChosen } = execution;
  const folder = planFolder.path;
  onPhase?.("Searching for the cheapest design");
  const forFullLoad = searchFor(goalOf(basis, objectives, 1));
  const stated = statedCapacity(basis);
  const today = await capacityToday(basis, forFullLoad);
  const { fraction, waiting: pending } =
    stated === undefined && today?.isDefault ? today : { fraction: stated ?? 1, waiting: [] };
  const down = await downToday(basis, forFullLoad);
  const waiting = [...pending, ...down];
  const goal = { ...goalOf(basis, objectives, fraction), waiting };
  const search = fraction === 1 && waiting.length === 0 ? forFullLoad : searchFor(goal);
  const fileOf = (one: RatedDesign | undefined, name: string) =>
    one?.nodes && plannedDesign(scenarioOf(one.design, one.nodes, basis, goal), basis, goal, folder, name);
  const context = { opened: basis.opened, folder: planFolder, execution };
  const plannedFor = async (one: RatedDesign) =>
    present(await fileOf(one, PLAN_FILES.planned), "a design that passes has nodes");
  const { best, all, placements } = await challengedChoice(search, async (one) =>
    challengePlanned(await plannedFor(one), context),
  );
  const planned = await fileOf(best, PLAN_FILES.planned);
  const untested = compileObjectives(
    objectives.filter((one) => goalOf(basis, [one], 1).objectives.length === 0),
  );
  const reasons = best ? reasonsAgainstDesign(best.trials, goal.objectives) : [];
  const omission = omissionOfPlan(basis.opened.options);
  planFolder.enter("tradeOffs");
  if (best) onChosen?.({ basis, goal, designs: all, untested, reasons, best, placements, omission });
  onPhase?.(best ? "Pricing other objectives" : "Searching for objectives that conflict");
  const searchWithout = (index: number): DesignSearch | undefined => {
    const others = goal.source === "objectives" ? goal.inputs.toSpliced(index, 1) : [];
    const other = { ...goalOf(basis, others, goal.capacity), waiting };
    return others.length > 0 && !hasSameFailures(other, goal) ? searchFor(other) : undefined;
  };
  const otherFraction = goal.capacity < 1 ? 1 : (today?.fraction ?? 1);
  const otherCapacity =
    best && otherFraction !== goal.capacity && recoversHome(basis, goal)
      ? {
          fraction: otherFraction,
          best: await resized(best, search, searchFor({ ...goal, capacity: otherFraction, waiting: down })),
        }
      : undefined;
  const tradeOffs = best ? await tradeOffsOf(search, best, searchWithout) : [];
  const found = best ? [] : await conflictIn(search, searchWithout);
  const stricter = tradeOffs.flatMap((one) => one.stricter?.assessment ?? []);
  planFolder.enter("layouts");
  onPhase?.("Comparing the layouts");
  const { designs, shown } = await comparedByLayout(search, basis, best, [...all, ...stricter], async (one) =>
    refutingRisks(await plannedFor(one), context),
  );
  const conflict = best ? [] : await explained(found, search, { designs, shown });
  const failed = await failedDesigns(
    shown.map(({ assessment }) => assessment),
    search,
    basis,
    folder,
  );
  planFolder.enter("fixes");
  onPhase?.(best ? "Improving the answer" : "Improving the nearest design");
  const improvable = [
    ...shown,
    ...conflict.flatMap(({ relaxed }) => (relaxed?.value === undefined ? [] : relaxed)),
  ];
  const improvement = best
    ? await improvedAnswer(best, tradeOffs, search, basis)
    : await improvedNearest(
        improvable.map(({ assessment }) => assessment),
        search,
        basis,
      );
  return {
    basis,
    goal,
    folder,
    designs,
    omitted: search.omitted,
    best,
    shown,
    failed,
    tradeOffs,
    conflict,
    otherCapacity,
    untested,
    reasons,
    planned,
    placements,
    omission,
    improvement,
    improved: await fileOf(improvement?.reached?.assessment, PLAN_FILES.improved),
  };
}

/** If no looser bound helps, an objective that every layout misses is the reason. A single one is checked against all designs. */
async function explained(
  found: readonly Conflicting[],
  search: DesignSearch,
  { designs, shown }: Pick<DesignPlan, "designs" | "shown">,
): Promise<readonly Conflicting[]> {
  if (found.length > 1) return found;
  const missedByAll = [...search.goal.objectives.keys()]
    .filter((index) => shown.every(({ assessment }) => isMissed(index, assessment.misses)))
    .map((objective) => ({ objective, relaxed: undefined }));
  const only = found[0] ?? missedByAll[0];
  return only ? [{ ...only, metBy: await cheapestMeeting(search, only.objective, designs) }] : [];
}

/** Finds the best or the nearest design of each layout. A later entry of `assessed` says more about a design that was still open. */
async function comparedByLayout(
  search: DesignSearch,
  basis: DesignBasis,
  best: RatedDesign | undefined,
  assessed: readonly RatedDesign[],
  screen: ScreenDesign,
): Promise<Pick<DesignPlan, "designs" | "shown">> {
  const { goal } = search;
  const known = new Map<Design, RatedDesign>();
  const note = (one: RatedDesign): void => {
    if (!known.has(one.design) || (known.get(one.design)?.result === "open" && one.result !== "open"))
      known.set(one.design, one);
  };
  assessed.forEach(note);
  const shown = [];
  for (const layout of ["today", ...LAYOUTS]) {
    const designs = search.designs.filter((design) => design.layout === layout);
    const own = await search.cheapest(goal.objectives, COMPARED_STAGE, { designs });
    own.all.forEach(note);
    const chosen = own.best ?? (await nearestOf(own.all, search));
    if (chosen === undefined) continue;
    const assessment =
      chosen.design === best?.design
        ? best
        : await challenged(
            await search.completed(chosen, goal.places.length > 0 ? "sites" : COMPARED_STAGE),
            search,
            screen,
          );
    known.set(assessment.design, assessment);
    shown.push({ assessment, model: await modelOf(assessment, basis, goal) });
  }
  return { designs: [...known.values()], shown };
}

/** Sizes the chosen design for another part of the load. Only if that fails, or for today's nodes, are the others searched. */
async function resized(
  { design }: RatedDesign,
  search: DesignSearch,
  other: DesignSearch,
): Promise<RatedDesign | undefined> {
  const same =
    design.layout === "today" ? [] : other.designs.filter((_, index) => search.designs[index] === design);
  const { objectives } = other.goal;
  return (
    (await other.cheapest(objectives, COMPARED_STAGE, { designs: same })).best ??
    (await other.cheapest(objectives, COMPARED_STAGE)).best
  );
}

/** The part of the load that today's remote nodes hold. It is the default only if today's design relies on them. */
async function capacityToday(
  basis: DesignBasis,
  search: DesignSearch,
): Promise<{ fraction: number; isDefault: boolean; waiting: ExceptionInput[] } | undefined> {
  if (!recoversHome(basis, search.goal)) return undefined;
  const first = (await search.trialsOfToday("sites")).filter(({ losesHome }) => losesHome);
  const isDefault = search.goal.source !== "survive" && first[0]?.outcome?.rto?.course === "recovers";
  // Pods pack differently in each run, so the default is the least of all the runs by which today's design is judged.
  const further = isDefault && statedCapacity(basis) === undefined ? await search.furtherHomeLosses() : [];
  const fractions = [...first, ...further].flatMap(({ carried }) => (carried > 0 ? carried : []));
  const waiting = [...first, ...further].flatMap(({ judged, recovery, failure: { site, classes } }) =>
    unmetHarmsOf({ judged, recovery })
      .filter((harm) => harm.kind === "pending" && !harm.isCounted)
      .map(({ of }): ExceptionInput => ({ of, harms: ["pending"], under: site ? [{ site }] : [...classes] })),
  );
  return first[0]?.carried ? { fraction: Math.min(...fractions), isDefault, waiting } : undefined;
}

/** No design helps a Service that goes down by itself. One that is down before the failure leaves the design untested. */
async function downToday({ model }: DesignBasis, search: DesignSearch): Promise<ExceptionInput[]> {
  if (model.requirements || model.rollouts.length === 0) return [];
  const outcomes = (await search.trialsOfToday("sites")).map(({ judged }) => judged);
  const all = outcomes.flatMap(({ harms = [], reasons = [] }) => [...harms, ...reasons]);
  return all
    .filter(({ kind, of }) => kind === "down" && !all.some((one) => one.kind === "wasDown" && one.of === of))
    .map(({ of }) => ({ of, harms: ["down"] }));
}

/** Of designs that fail: the one that misses the fewest objectives, and got furthest. */
async function nearestOf(
  failed: readonly RatedDesign[],
  search: DesignSearch,
): Promise<RatedDesign | undefined> {
  const costs: ((one: RatedDesign) => number)[] = [
    ({ stage }) => Number(stage === undefined),
    ({ misses }) => missedObjectives(misses),
    ({ stage }) => (stage === undefined ? 0 : -STAGES.indexOf(stage)),
    ({ design }) => Number(design.addsNodes),
    ({ price }) => price,
  ];
  const [nearest] = chooseByCriteria(
    failed,
    [],
    costs.map((cost) => ({ merit: "objectives", cost })),
  ).chosen;
  if (nearest?.stage === undefined || nearest.untried.length === 0) return nearest;
  // Untried failures can only add misses, so only the design that leads needs them.
  return nearestOf(
    failed.with(failed.indexOf(nearest), await search.completed(nearest, nearest.stage)),
    search,
  );
}

async function modelOf(
  { design, nodes, stage }: RatedDesign,
  basis: DesignBasis,
  goal: Goal,
): Promise<Model | undefined> {
  if (nodes === undefined || stage === undefined) return undefined;
  return modelOfDesign(scenarioOf(design, nodes, basis, goal), basis);
}
