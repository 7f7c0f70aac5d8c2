/**
 * Tries a scenario under its standard failures, exactly as `seatrial run --each-failure` does. The failures come in
 * stages, so that a design which fails early costs few runs. A trial keeps its measurements and not its verdicts, so
 * it also answers questions about other bounds.
 */
import { present } from "../../base/assert.js";
import type { ClassifiedFailure } from "../../base/failures/failure-selectors.js";
import type { Replication } from "../../base/metrics/replication.js";
import type { ScenarioModel } from "../../cluster/model/model.js";
import { resultOf, scenarioOutcome } from "../../experiments/runner/experiment.js";
import { type Journal, type RunPlan, runPlan } from "../../experiments/runner/runner.js";
import { type EndedRun, heldRun, planRuns, type RunIndex } from "../../experiments/runner/runs.js";
import { compileWithFailures } from "../../outages/compile-failures.js";
import { classifyFailure } from "../../scenario/failure-classes.js";
import type { Scenario } from "../../scenario/schema/scenario.js";
import { type PlanExecution, PlanStopped } from "../plan-options.js";
import { withScenario } from "../variant.js";
import type { Basis } from "./basis.js";
import { type Goal, isAmong } from "./goal.js";
import { type Trial, trialOf } from "./trial.js";

type FailureGroup = "none" | "centres" | "sites" | "network" | "machines";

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
} as const satisfies Record<string, { groups: readonly FailureGroup[]; runs: string }>;

export type Stage = keyof typeof STAGE_RUNS;
export const STAGES = Object.keys(STAGE_RUNS) as readonly Stage[];
export const LAST_STAGE: Stage = "othersNewSeed";

/** As many runs of each failure as `--each-failure` makes. */
const ROUNDS = 3;

export function roundsOf({ opened }: Pick<Basis, "opened">): number {
  return opened.options.replications ?? ROUNDS;
}

export class TrialRunner {
  /** The number of runs so far, including those that the journal had. */
  runs = 0;
  readonly #basis: Basis;
  readonly #execution: PlanExecution;
  readonly #folder: string;
  readonly #journal: Journal<Trial>;
  readonly #ended: ReadonlyMap<number, EndedRun<Trial>>;
  /** The search is deterministic, so the number of a trial identifies it in the journal. */
  #trials = 0;

  constructor(basis: Basis, execution: PlanExecution, folder: string, journal: Journal<Trial>) {
    this.#basis = basis;
    this.#execution = execution;
    this.#folder = folder;
    this.#journal = journal;
    this.#ended = new Map(journal.ended.map((run) => [run.variant, run]));
  }

  /** Throws {@link PlanStopped} if it is aborted, or if a run ends in an error, which says nothing about the design. */
  async run(scenario: Scenario, goal: Goal, stage: Stage, label: string): Promise<Trial[]> {
    const rounds = roundsIn(stage, this.#basis, goal);
    const cases = rounds.length === 0 ? [] : await this.#cases(scenario, goal, stage, rounds);
    const first = this.#trials;
    this.#trials += cases.length;
    const trials = cases.map((_, index) => {
      const stored = this.#ended.get(first + index);
      return stored?.status === "done" ? stored.read() : undefined;
    });
    const ended = cases.map((): EndedRun<Replication>[] => []);
    const plan: RunPlan<"cluster", Replication> = {
      variantCount: cases.length,
      simulation: (variant) => ({ kind: "cluster", ...present(cases[variant], "a run has a failure") }),
      runs: (variant) => (this.#ended.has(first + variant) ? [] : rounds),
      keep: (run) => run,
      endsWorkers: cases.some(({ policies }) => policies.some(({ file }) => file !== undefined)),
    };
    const { workers, workerHeapMiB, signal, onSimulating, onFailedRuns } = this.#execution;
    const onProgress = cases.length === 0 ? undefined : onSimulating?.(label);
    let hasFailed = false;
    await runPlan(plan, {
      workers,
      ...(workerHeapMiB !== undefined && { workerHeapMiB }),
      ...(signal && { signal }),
      onProgress: (progress, run) => {
        onProgress?.({ ...progress, outcome: scenarioOutcome(run) });
        const [own, runs] = [present(cases[run.variant], "a run has a failure"), ended[run.variant] ?? []];
        if (runs.push(run) < rounds.length) return;
        const result = resultOf(own, runs.sort((a, b) => a.replication - b.replication).map(scenarioOutcome));
        hasFailed ||= result.failed.length > 0;
        if (result.failed.length > 0) return onFailedRuns?.(result.failed);
        const trial = trialOf(own, result, scenario, this.#basis, goal);
        trials[run.variant] = trial;
        this.#journal.add(heldRun({ variant: first + run.variant, policyIndex: 0, replication: 0 }, trial));
      },
    });
    if (hasFailed || signal?.aborted === true) throw new PlanStopped(this.#folder);
    this.runs += cases.length * rounds.length;
    return trials.map((trial) => present(trial, "every trial has ended"));
  }

  /** Returns one scenario for each failure of the stage. */
  async #cases(
    scenario: Scenario,
    { tested }: Goal,
    stage: Stage,
    rounds: readonly RunIndex[],
  ): Promise<ScenarioModel[]> {
    const { opened, model: today } = this.#basis;
    const groups: readonly FailureGroup[] = STAGE_RUNS[stage].groups;
    const replications = (rounds.at(-1)?.replication ?? 0) + 1;
    const seed = (stage === "newSeed" || stage === "othersNewSeed") && { seed: `${today.seed}-1` };
    const { compiled } = await compileWithFailures({
      ...withScenario(opened, scenario),
      options: { ...opened.options, eachFailure: true, replications, ...seed },
      isComparedWithClusters: tested.includes("anyCluster"),
      omitsMachines:
        !groups.includes("machines") || !(tested.includes("anyNode") || tested.includes("anyRack")),
    });
    const { model } = compiled;
    const options = { ...compiled.options, pendingReasons: true };
    const due = model.failures.filter((failure) => {
      const classified = classifyFailure(failure, model.topology);
      return isAmong(tested, classified) && groups.includes(groupOf(classified));
    });
    return [...(groups.includes("none") ? [[]] : []), ...due.map((failure) => [failure])].map((failures) => ({
      ...compiled,
      replications,
      options,
      model: { ...model, failures },
    }));
  }
}

function roundsIn(stage: Stage, basis: Basis, { objectives, places }: Goal): RunIndex[] {
  // The losses of places are the harder test, and have had the new seed already.
  if (stage === "othersNewSeed" && places.length > 0) return [];
  const all = planRuns(1, roundsOf(basis));
  // One run can rule a design out only if every objective applies to the worst run.
  const first = objectives.every(({ runsFraction }) => runsFraction === 1) ? 1 : all.length;
  return { first: all.slice(0, first), further: all.slice(first), all }[STAGE_RUNS[stage].runs];
}

function groupOf({ classes }: ClassifiedFailure): FailureGroup {
  if (classes.includes("anyCentre")) return "centres";
  if (classes.includes("anySite") || classes.includes("anyCluster")) return "sites";
  return classes.includes("anyLink") || classes.includes("anyIsolation") ? "network" : "machines";
}
