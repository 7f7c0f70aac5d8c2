/** The entry point of `seatrial plan --layouts`, which finds the cheapest design that meets a scenario's objectives. */
import { VERSION } from "../../base/version.js";
import type { Model } from "../../cluster/model/model.js";
import type { ExperimentHead } from "../../experiments/execution/kind.js";
import { discardJournal, openJournal } from "../../experiments/execution/resume.js";
import { BadInput } from "../../experiments/input/bad-input.js";
import {
  compileAndValidate,
  type OpenedScenario,
  openScenario,
} from "../../experiments/input/open-scenario.js";
import { inputsOfScenario } from "../../experiments/input/provenance.js";
import type { ResultsFolder } from "../../experiments/results/results-folder.js";
import { keepingWorkers } from "../../experiments/runner/idle-workers.js";
import { checkJournalFolder } from "../../experiments/runner/journal-folder.js";
import { choose } from "../../experiments/statistics/choice.js";
import { compileObjectives, type Objective } from "../../scenario/objectives.js";
import { fractionOf } from "../../scenario/scalars.js";
import { LAYOUTS } from "../../scenario/schema/layouts.js";
import type { ObjectiveInput } from "../../scenario/schema/scenario.js";
import { ALL_POOLS_OPTIONS, flagOf } from "../plan-capacity.js";
import { PlanFolder } from "../plan-folder.js";
import { type PlanExecution, type PlanOptions, PlanStopped } from "../plan-options.js";
import { withScenario } from "../variant.js";
import { type Basis, basisOf } from "./basis.js";
import type { Omission } from "./candidates.js";
import type { Design } from "./design.js";
import { scenarioOf } from "./design-scenario.js";
import { type Goal, goalOf, objectivesOf, recoversHome } from "./goal.js";
import { isMissed, missedObjectives } from "./misses.js";
import { type PlannedDesign, plannedDesign } from "./planned-design.js";
import { type Assessment, DesignSearch } from "./search.js";
import { Sizer } from "./sizes.js";
import {
  COMPARED_STAGE,
  type Conflicting,
  cheapestMeeting,
  conflictIn,
  hasSameFailures,
  type TradeOff,
  tradeOffsOf,
} from "./trade-offs.js";
import type { Trial } from "./trial.js";
import { LAST_STAGE, STAGES, TrialRunner } from "./trial-runner.js";

export interface DesignPlan {
  readonly basis: Basis;
  readonly goal: Goal;
  readonly folder: string;
  /** All designs, beginning with today's. */
  readonly designs: readonly Assessment[];
  readonly omitted: readonly Omission[];
  readonly best: Assessment | undefined;
  /** Today's design, and the best or the nearest of each layout. */
  readonly shown: readonly { readonly assessment: Assessment; readonly model: Model | undefined }[];
  /** One for each objective of the goal, if there is an answer. */
  readonly tradeOffs: readonly TradeOff[];
  readonly conflict: readonly Conflicting[];
  /** The answer for all of the load if the goal is a part of it, or else for today's part. */
  readonly otherCapacity: { readonly fraction: number; readonly best: Assessment | undefined } | undefined;
  /** The user's objectives that apply to none of the losses of `--survive`. */
  readonly untested: readonly Objective[];
  readonly runs: number;
  readonly planned: PlannedDesign | undefined;
}

/** The options of a plan for node counts that change the workloads or the machines, or that ask a further question. */
const REFUSED_OPTIONS = ([...ALL_POOLS_OPTIONS, "pool", "min", "max", "until"] as const).filter(
  (option) => option !== "survive" && option !== "prices" && option !== "currency",
);

/** Throws `BadInput` for invalid input, and {@link PlanStopped} if the search cannot finish. `save` is called while the folder is held. */
export async function findDesign(
  file: string,
  options: PlanOptions,
  execution: PlanExecution,
  save?: (plan: DesignPlan, folder: ResultsFolder) => Promise<void>,
): Promise<DesignPlan> {
  const refused = [
    ...REFUSED_OPTIONS.filter((one) => options[one] !== undefined).map(flagOf),
    ...(options.simulate === false ? ["--no-simulate"] : []),
  ];
  if (refused.length > 0)
    throw new BadInput([
      `${refused.join(", ")}: expected no --layouts; choose the design first, and then plan the nodes of its planned.yaml`,
    ]);
  const basis = await basisOf(await openScenario(file, options, "first"));
  const objectives = await objectivesOf(basis);
  const planFolder = new PlanFolder(file, options, true);
  try {
    const folder = planFolder.claim(basis.model.name, basis.opened.read);
    checkJournalFolder(folder.path);
    const { onWarning } = execution;
    for (const line of basis.warnings) onWarning?.(line);
    const journal = openJournal<Trial>(folder.path, await headOf(basis.opened), {
      resume: options.resume === true,
      keepOnDisk: false,
      onWarning,
    });
    const runner = new TrialRunner(basis, execution, folder.path, journal);
    const sizer = new Sizer(basis, async () => {
      await execution.onSearching?.(undefined);
      if (execution.signal?.aborted === true) throw new PlanStopped(folder.path);
      return true;
    });
    const searchFor = (goal: Goal) => new DesignSearch(basis, goal, sizer, runner);
    const found = await keepingWorkers(() => planFor(basis, objectives, searchFor, folder.path)).finally(() =>
      journal.close(),
    );
    const plan = { ...found, runs: runner.runs };
    await save?.(plan, folder);
    discardJournal(folder.path, onWarning);
    return plan;
  } catch (error) {
    if (!(error instanceof PlanStopped)) throw error;
    planFolder.removePlanned();
    throw new PlanStopped(
      error.folder,
      "Stopped; add --resume to continue with the trials that have finished.",
    );
  } finally {
    planFolder.release();
  }
}

async function planFor(
  basis: Basis,
  objectives: readonly ObjectiveInput[],
  searchFor: (goal: Goal) => DesignSearch,
  folder: string,
): Promise<Omit<DesignPlan, "runs">> {
  const today = await capacityToday(basis, searchFor(goalOf(basis, objectives, 1)));
  const stated = basis.choices.capacity === undefined ? undefined : fractionOf(basis.choices.capacity);
  const goal = goalOf(basis, objectives, stated ?? (today?.isDefault ? today.fraction : 1));
  const search = searchFor(goal);
  const { best, all } = await search.cheapest(goal.objectives, LAST_STAGE);
  const searchWithout = (index: number): DesignSearch | undefined => {
    const others = goal.source === "objectives" ? goal.inputs.toSpliced(index, 1) : [];
    const other = goalOf(basis, others, goal.capacity);
    return others.length > 0 && !hasSameFailures(other, goal) ? searchFor(other) : undefined;
  };
  const otherFraction = goal.capacity < 1 ? 1 : (today?.fraction ?? 1);
  const otherCapacity =
    best && otherFraction !== goal.capacity && recoversHome(basis, goal)
      ? {
          fraction: otherFraction,
          best: await resized(best, search, searchFor({ ...goal, capacity: otherFraction })),
        }
      : undefined;
  const tradeOffs = best ? await tradeOffsOf(search, best, searchWithout) : [];
  const found = best ? [] : await conflictIn(search, searchWithout);
  const stricter = tradeOffs.flatMap((one) => one.stricter?.assessment ?? []);
  const { designs, shown } = await comparedByLayout(search, basis, best, [...all, ...stricter]);
  const conflict = best ? [] : await explained(found, search, { designs, shown });
  const planned =
    best?.nodes &&
    (await plannedDesign(scenarioOf(best.design, best.nodes, basis, goal), basis, goal, folder));
  const untested = compileObjectives(
    objectives.filter((one) => goalOf(basis, [one], 1).objectives.length === 0),
  );
  return {
    basis,
    goal,
    folder,
    designs,
    omitted: search.omitted,
    best,
    shown,
    tradeOffs,
    conflict,
    otherCapacity,
    untested,
    planned,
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
  basis: Basis,
  best: Assessment | undefined,
  assessed: readonly Assessment[],
): Promise<Pick<DesignPlan, "designs" | "shown">> {
  const { goal } = search;
  const known = new Map<Design, Assessment>();
  const note = (one: Assessment): void => {
    if (!known.has(one.design) || (known.get(one.design)?.result === "open" && one.result !== "open"))
      known.set(one.design, one);
  };
  assessed.forEach(note);
  const shown = [];
  for (const layout of ["today", ...LAYOUTS]) {
    const designs = search.designs.filter((design) => design.layout === layout);
    const own = await search.cheapest(goal.objectives, COMPARED_STAGE, { designs });
    own.all.forEach(note);
    const chosen = own.best ?? nearestOf(own.all);
    if (chosen === undefined) continue;
    const assessment =
      chosen.design === best?.design
        ? best
        : await search.completed(chosen, goal.places.length > 0 ? "sites" : COMPARED_STAGE);
    known.set(assessment.design, assessment);
    shown.push({ assessment, model: await modelOf(assessment, basis, goal) });
  }
  return { designs: [...known.values()], shown };
}

/** Sizes the chosen design for another part of the load. Only if that fails, or for today's nodes, are the others searched. */
async function resized(
  { design }: Assessment,
  search: DesignSearch,
  other: DesignSearch,
): Promise<Assessment | undefined> {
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
  basis: Basis,
  search: DesignSearch,
): Promise<{ fraction: number; isDefault: boolean } | undefined> {
  if (!recoversHome(basis, search.goal)) return undefined;
  const trial = (await search.trialsOfToday("sites")).find(({ losesHome }) => losesHome);
  const fraction = trial?.carried ?? 0;
  if (fraction === 0) return undefined;
  return {
    fraction,
    isDefault: search.goal.source !== "survive" && trial?.outcome?.rto?.course === "recovers",
  };
}

/** Of designs that fail: the one that misses the fewest objectives, and got furthest. */
function nearestOf(failed: readonly Assessment[]): Assessment | undefined {
  const costs: ((one: Assessment) => number)[] = [
    ({ stage }) => Number(stage === undefined),
    ({ misses }) => missedObjectives(misses),
    ({ stage }) => (stage === undefined ? 0 : -STAGES.indexOf(stage)),
    ({ design }) => Number(design.addsNodes),
    ({ price }) => price,
  ];
  return choose(
    failed,
    [],
    costs.map((cost) => ({ merit: "objectives", cost })),
  ).chosen[0];
}

async function modelOf(
  { design, nodes, stage }: Assessment,
  basis: Basis,
  goal: Goal,
): Promise<Model | undefined> {
  if (nodes === undefined || stage === undefined) return undefined;
  return (await compileAndValidate(withScenario(basis.opened, scenarioOf(design, nodes, basis, goal))))
    .compiled.model;
}

/** A stopped plan can be resumed only with the same files and options. */
async function headOf(opened: OpenedScenario<PlanOptions>): Promise<ExperimentHead> {
  const { compiled } = await compileAndValidate(opened);
  const { files, overrides } = inputsOfScenario(opened, compiled, {});
  const { survive, currency } = opened.options;
  const prices =
    opened.options.prices === undefined ? undefined : opened.from.readFile(opened.options.prices);
  const own = Object.entries({ survive, currency, prices }).flatMap(([flag, value]) =>
    value === undefined ? [] : [[flag, String(value)]],
  );
  const inputs = {
    command: "seatrial plan --layouts",
    files,
    overrides: { ...overrides, ...Object.fromEntries(own) },
  };
  return { seatrial: VERSION, kind: "Layouts", name: compiled.model.name, inputs };
}
