/**
 * Tries a scenario under its standard failures, exactly as `seatrial run --each-failure` does. The failures come in
 * stages, so that a design which fails early costs few runs. A trial keeps its measurements and not its verdicts, so
 * it also answers questions about other bounds.
 */

import { assess } from "../../assessment/assess.ts";
import { type RunsToSimulate, wholeRun } from "../../assessment/own-runs.ts";
import { DESIGN_TRIAL } from "../../assessment/released-reasons.ts";
import type { ScenarioResults } from "../../assessment/scenario-results.ts";
import { present } from "../../base/assert.ts";
import type { ClassifiedFailure } from "../../base/failures/failure-selectors.ts";
import type { Replication } from "../../base/metrics/replication.ts";
import { type Former, withCurrentNames, withFormerNames } from "../../base/translation.ts";
import { sumOf } from "../../base/units/lists.ts";
import type { ScenarioModel } from "../../cluster/model/model.ts";
import { lostCentresOf } from "../../cluster/model/requirements.ts";
import { entityNumber } from "../../engine/random.ts";
import { concurrently } from "../../experiments/runner/concurrency.ts";
import { scenarioOutcome } from "../../experiments/runner/experiment.ts";
import type { Journal } from "../../experiments/runner/runner.ts";
import type { RunOutcome } from "../../experiments/runner/runs.ts";
import { type EndedRun, heldRun, planRuns, type RunIndex } from "../../experiments/runner/runs.ts";
import { compileWithFailures } from "../../outages/compile-failures.ts";
import { classifyFailure } from "../../scenario/failure-classes.ts";
import type { Scenario } from "../../scenario/schema/scenario.ts";
import { isAborted, measuresResponseTimes, type PlanHooks, PlanStopped, poolOf } from "../plan-options.ts";
import { withScenario } from "../variant.ts";
import type { DesignBasis } from "./basis.ts";
import { needsIn } from "./fixes.ts";
import { type Goal, isAmong } from "./goal.ts";
import { compileAsWritten, roundsOf, usesEachFailure } from "./planned-design.ts";
import { type DesignTrial, NO_FAILURE, trialOf } from "./trial.ts";

/** The journal has the trials in their released form. */
export type StoredTrial = Former<DesignTrial, typeof DESIGN_TRIAL>;

type TrialGroup = "none" | "centres" | "sites" | "network" | "machines";

/**
 * What each stage runs, in the order in which a design goes through them. The losses of centres and sites decide the
 * number of nodes, and a lucky placement can hide that there are too few, so those are repeated first.
 */
const STAGE_RUNS = {
  centres: { groups: ["none", "centres"], runs: "first" },
  sites: { groups: ["sites"], runs: "first" },
  lossesAgain: { groups: ["none", "centres", "sites"], runs: "further" },
  newSeed: { groups: ["none", "centres", "sites"], runs: "all" },
  network: { groups: ["network"], runs: "first" },
  machines: { groups: ["machines"], runs: "first" },
  othersAgain: { groups: ["network", "machines"], runs: "further" },
  othersNewSeed: { groups: ["network", "machines"], runs: "first" },
  // Without `--each-failure`, a run of planned.yaml loses every node, and not one of each kind, and never ends early.
  asWritten: { groups: ["centres", "sites", "network", "machines"], runs: "all" },
} as const satisfies Record<string, { groups: readonly TrialGroup[]; runs: string }>;

export type TrialStage = keyof typeof STAGE_RUNS;
export const STAGES = Object.keys(STAGE_RUNS) as readonly TrialStage[];
export const LAST_STAGE: TrialStage = "asWritten";

/** A scenario in one stage of its trials. */
interface StagedScenario {
  readonly scenario: Scenario;
  readonly goal: Goal;
  readonly stage: TrialStage;
}

/** What one trial simulates. */
export interface TrialCase extends StagedScenario {
  readonly failure: ClassifiedFailure;
  readonly losesHome: boolean;
  readonly rounds: readonly RunIndex[];
}

/** A trial that can be diagnosed, because its runs are kept. */
export interface Retrial {
  readonly trial: DesignTrial;
  readonly needs: ReturnType<typeof needsIn>;
}

/** Enough for the designs that are being tried. Keeping those of all designs would take too much memory. */
const COMPILED_MAX = 8;

export class TrialRunner {
  /** The number of runs so far, including those that the journal had. */
  runs = 0;
  readonly #basis: DesignBasis;
  readonly #execution: PlanHooks;
  readonly #folder: string;
  readonly #journal: Journal<StoredTrial>;
  readonly #ended: ReadonlyMap<number, EndedRun<StoredTrial>>;
  /** The number of failures in each group, in the latest design that has had the group. */
  readonly #groupSizes = new Map<TrialGroup, number>([["none", 1]]);
  #compiled: { readonly scenario: Scenario; readonly key: string; readonly compiled: ScenarioModel }[] = [];

  constructor(basis: DesignBasis, execution: PlanHooks, folder: string, journal: Journal<StoredTrial>) {
    this.#basis = basis;
    this.#execution = execution;
    this.#folder = folder;
    this.#journal = journal;
    this.#ended = new Map(journal.ended.map((run) => [run.variant, run]));
  }

  /** Returns one case for each failure of the stage. Throws `BadInput` if the scenario is invalid. */
  async casesOf(staged: StagedScenario): Promise<TrialCase[]> {
    const { goal, stage } = staged;
    const rounds = this.#roundsOf(staged);
    if (rounds.length === 0) return [];
    const groups: readonly TrialGroup[] = STAGE_RUNS[stage].groups;
    const { model } = await this.#compile(staged);
    const tested = model.failures
      .map((failure) => ({
        failure: classifyFailure(failure, model.topology),
        losesHome: this.#basis.home.every((centre) =>
          lostCentresOf(failure, model.topology).includes(centre),
        ),
      }))
      .filter(({ failure }) => isAmong(goal.tested, failure));
    for (const [group, failures] of Map.groupBy(tested, ({ failure }) => groupOf(failure)))
      this.#groupSizes.set(group, failures.length);
    const due = tested.filter(({ failure }) => groups.includes(groupOf(failure)));
    const all = groups.includes("none") ? [{ failure: NO_FAILURE, losesHome: false }, ...due] : due;
    return all.map((tried) => ({ ...staged, ...tried, rounds }));
  }

  /** Estimates the runs of a stage without compiling it. Until a design has lost its machines, each of today's counts. */
  expectedRuns(staged: StagedScenario): number {
    const machineCount = testsMachines(staged.goal) ? this.#basis.model.topology.nodes.length : 0;
    const sizeOf = (group: TrialGroup): number =>
      this.#groupSizes.get(group) ?? (group === "machines" ? machineCount : 0);
    return this.#roundsOf(staged).length * sumOf<TrialGroup>(STAGE_RUNS[staged.stage].groups, sizeOf);
  }

  /** Reports the runs that the search for a design still expects, or 0 at its end. */
  estimate(runsLeft: number): void {
    this.#execution.onEstimate?.("designs", runsLeft);
  }

  /** Returns none for a stage that the scenario does not need. */
  #roundsOf({ scenario, goal, stage }: StagedScenario): RunIndex[] {
    const redundant: TrialStage = usesEachFailure(scenario, this.#basis, goal) ? "asWritten" : "othersAgain";
    return stage === redundant ? [] : roundsIn(stage, this.#basis, goal);
  }

  /**
   * Throws {@link PlanStopped} if it is aborted, or if a run ends in an error, which says nothing about the design. The journal
   * keeps no runs, so it is not used if `retrials` asks for them.
   */
  async run(
    batch: readonly TrialCase[],
    label: string,
    retrials?: Map<TrialCase, Retrial>,
  ): Promise<DesignTrial[]> {
    const stored = batch.map((trialCase) => (retrials ? undefined : this.#storedTrial(trialCase)));
    const missing = batch.filter((_, index) => stored[index] === undefined);
    const onProgress = batch.length === 0 ? undefined : this.#execution.onSimulating?.(label);
    const total = sumOf(missing, ({ rounds }) => rounds.length);
    let finished = 0;
    const onRunEnded = (run: EndedRun<Replication>): void =>
      onProgress?.({ finished: ++finished, total, outcome: scenarioOutcome(run) });

    const models = new Map<TrialCase, ScenarioModel>();
    for (const trialCase of missing) {
      const failureVariants = batch.filter(({ scenario }) => scenario === trialCase.scenario).length;
      const model = await this.#modelOf(trialCase);
      // Only the search for fixes asks which step of a runbook ended an outage.
      const runbookCredit = retrials !== undefined;
      const responseTimes = measuresResponseTimes(trialCase.goal.objectives, this.#execution);
      const options = { ...model.options, runbookCredit, responseTimes };
      models.set(trialCase, { ...model, options, failureVariants });
    }
    const simulated = new Map(
      await concurrently(models, this.#execution, async ([trialCase, compiled]) => {
        return [trialCase, await this.#assess(trialCase, compiled, onRunEnded, retrials)] as const;
      }),
    );
    const trials = batch.flatMap((trialCase, index) => stored[index] ?? simulated.get(trialCase) ?? []);
    if (trials.length < batch.length || isAborted(this.#execution)) throw new PlanStopped(this.#folder);
    this.runs += sumOf(batch, ({ rounds }) => rounds.length);
    return trials;
  }

  /** Repeats the runs of a trial for a diagnosis. They tell the search nothing new, so they do not count. */
  async resultsOf(trialCase: TrialCase): Promise<ScenarioResults> {
    const { goal, failure, rounds } = trialCase;
    const model = await this.#modelOf(trialCase);
    const responseTimes = measuresResponseTimes(goal.objectives, this.#execution);
    const compiled = { ...model, options: { ...model.options, responseTimes } };
    const objectives = goal.objectives.flatMap(({ under, ...objective }) =>
      under === undefined || isAmong(under, failure) ? objective : [],
    );
    const runs = { keep: wholeRun, replications: rounds.map(({ replication }) => replication) };
    const pool = poolOf(this.#execution);
    const assessment = await assess({ compiled, objectives, purpose: "plan", runs }, "runs", pool);
    const failed = assessment?.ownRuns.failed ?? [];
    if (failed.length > 0) this.#execution.onFailedRuns?.(failed);
    if (assessment === undefined || failed.length > 0) throw new PlanStopped(this.#folder);
    return assessment.results;
  }

  #storedTrial(trialCase: TrialCase): DesignTrial | undefined {
    const stored = this.#ended.get(idOf(trialCase));
    return stored?.status === "done"
      ? withCurrentNames<DesignTrial, typeof DESIGN_TRIAL>(stored.read(), DESIGN_TRIAL)
      : undefined;
  }

  /** Returns undefined if it was aborted, or if a run ended in an error. */
  async #assess(
    trialCase: TrialCase,
    compiled: ScenarioModel,
    onRunEnded: (run: EndedRun<Replication>) => void,
    retrials: Map<TrialCase, Retrial> | undefined,
  ): Promise<DesignTrial | undefined> {
    let ended: readonly RunOutcome<Replication>[] = [];
    const runs: RunsToSimulate<Replication> = {
      keep: wholeRun,
      replications: trialCase.rounds.map(({ replication }) => replication),
      onProgress: (_, run) => onRunEnded(run),
      onEnded: (outcomes) => {
        ended = outcomes;
      },
    };
    // A search has thousands of runs, which repay every worker, even if those of one trial would not.
    const pool = { ...poolOf(this.#execution), savesWorkers: false };
    const assessment = await assess({ compiled, objectives: [], purpose: "plan", runs }, "runs", pool);
    if (assessment === undefined) return undefined;
    const { failed } = assessment.ownRuns;
    if (failed.length > 0) {
      this.#execution.onFailedRuns?.(failed);
      return undefined;
    }
    const trial = trialOf(assessment, this.#basis, trialCase.goal);
    if (retrials) retrials.set(trialCase, { trial, needs: needsIn(compiled, ended) });
    else
      this.#journal.add(
        heldRun(
          { variant: idOf(trialCase), policyIndex: 0, replication: 0 },
          withFormerNames(trial, DESIGN_TRIAL),
        ),
      );
    return trial;
  }

  async #modelOf(trialCase: TrialCase): Promise<ScenarioModel> {
    const compiled = await this.#compile(trialCase);
    const failure = compiled.model.failures.find(({ name }) => name === trialCase.failure.name);
    const failures =
      trialCase.failure === NO_FAILURE ? [] : [present(failure, "the case is from this scenario")];
    const metrics = { ...compiled.model.metrics, normalLatency: true } as const;
    return { ...compiled, model: { ...compiled.model, failures, metrics } };
  }

  async #compile({ scenario, goal, stage }: StagedScenario): Promise<ScenarioModel> {
    const { opened, model: today } = this.#basis;
    const { tested } = goal;
    const groups: readonly TrialGroup[] = STAGE_RUNS[stage].groups;
    const replications = (roundsIn(stage, this.#basis, goal).at(-1)?.replication ?? 0) + 1;
    const seed = (stage === "newSeed" || stage === "othersNewSeed") && { seed: `${today.seed}-1` };
    const scope = {
      isComparedWithClusters: tested.includes("anyCluster"),
      omitsMachines: !groups.includes("machines") || !testsMachines(goal),
    };
    const key = JSON.stringify([replications, seed, scope, stage === "asWritten"]);
    const known = this.#compiled.find((entry) => entry.scenario === scenario && entry.key === key);
    if (known !== undefined) return known.compiled;
    const options = { ...opened.options, eachFailure: true, replications, ...seed };
    const all =
      stage === "asWritten"
        ? await compileAsWritten(scenario, this.#basis, goal, this.#folder)
        : (await compileWithFailures({ ...withScenario(opened, scenario), options, ...scope })).compiled;
    const compiled = { ...all, replications, options: { ...all.options, pendingReasons: true } };
    this.#compiled = [{ scenario, key, compiled }, ...this.#compiled].slice(0, COMPILED_MAX);
    return compiled;
  }
}

function roundsIn(stage: TrialStage, basis: DesignBasis, { objectives, places }: Goal): RunIndex[] {
  // The losses of places are the harder test, and have had the new seed already.
  if (stage === "othersNewSeed" && places.length > 0) return [];
  const all = planRuns(1, roundsOf(basis));
  // One run can rule a design out only if every objective applies to the worst run.
  const first = objectives.every(({ runsFraction }) => runsFraction === 1) ? 1 : all.length;
  return { first: all.slice(0, first), further: all.slice(first), all }[STAGE_RUNS[stage].runs];
}

function testsMachines({ tested }: Goal): boolean {
  return tested.includes("anyNode") || tested.includes("anyRack");
}

function groupOf({ classes }: ClassifiedFailure): TrialGroup {
  if (classes.includes("anyCentre")) return "centres";
  if (classes.includes("anySite") || classes.includes("anyCluster")) return "sites";
  return classes.includes("anyLink") || classes.includes("anyIsolation") ? "network" : "machines";
}

/** Identifies a trial in the journal, whatever the order of the search. */
function idOf({ scenario, goal, stage, failure }: TrialCase): number {
  return entityNumber(JSON.stringify([scenario, goal, stage, failure.name]));
}
