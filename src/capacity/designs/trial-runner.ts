/**
 * Tries a scenario under its standard failures, exactly as `seatrial run --each-failure` does. The failures come in
 * stages, so that a design which fails early costs few runs. A trial keeps its measurements and not its verdicts, so
 * it also answers questions about other bounds.
 */

import { present } from "../../base/assert.js";
import type { ClassifiedFailure } from "../../base/failures/failure-selectors.js";
import type { Replication } from "../../base/metrics/replication.js";
import type { ScenarioModel } from "../../cluster/model/model.js";
import { lostCentresOf } from "../../cluster/model/requirements.js";
import { entityNumber } from "../../engine/random.js";
import { resultOf, scenarioOutcome } from "../../experiments/runner/experiment.js";
import { type Journal, type RunPlan, runPlan } from "../../experiments/runner/runner.js";
import { type EndedRun, heldRun, planRuns, type RunIndex } from "../../experiments/runner/runs.js";
import { compileWithFailures } from "../../outages/compile-failures.js";
import { classifyFailure } from "../../scenario/failure-classes.js";
import type { Scenario } from "../../scenario/schema/scenario.js";
import { type PlanHooks, PlanStopped } from "../plan-options.js";
import { withScenario } from "../variant.js";
import type { DesignBasis } from "./basis.js";
import { needsIn } from "./fixes.js";
import { type Goal, isAmong } from "./goal.js";
import { compileAsWritten, roundsOf, usesEachFailure } from "./planned-design.js";
import { type DesignTrial, NO_FAILURE, trialOf } from "./trial.js";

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
  readonly #journal: Journal<DesignTrial>;
  readonly #ended: ReadonlyMap<number, EndedRun<DesignTrial>>;
  #compiled: { readonly scenario: Scenario; readonly key: string; readonly compiled: ScenarioModel }[] = [];

  constructor(basis: DesignBasis, execution: PlanHooks, folder: string, journal: Journal<DesignTrial>) {
    this.#basis = basis;
    this.#execution = execution;
    this.#folder = folder;
    this.#journal = journal;
    this.#ended = new Map(journal.ended.map((run) => [run.variant, run]));
  }

  /** Returns one case for each failure of the stage. Throws `BadInput` if the scenario is invalid. */
  async casesOf(staged: StagedScenario): Promise<TrialCase[]> {
    const { scenario, goal, stage } = staged;
    const rounds = roundsIn(stage, this.#basis, goal);
    const redundant: TrialStage = usesEachFailure(scenario, this.#basis, goal) ? "asWritten" : "othersAgain";
    if (rounds.length === 0 || stage === redundant) return [];
    const groups: readonly TrialGroup[] = STAGE_RUNS[stage].groups;
    const { model } = await this.#compile(staged);
    const due = model.failures
      .map((one) => ({
        failure: classifyFailure(one, model.topology),
        losesHome: this.#basis.home.every((centre) => lostCentresOf(one, model.topology).includes(centre)),
      }))
      .filter(({ failure }) => isAmong(goal.tested, failure) && groups.includes(groupOf(failure)));
    const all = groups.includes("none") ? [{ failure: NO_FAILURE, losesHome: false }, ...due] : due;
    return all.map((one) => ({ ...staged, ...one, rounds }));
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
    const cases: (TrialCase & { own: ScenarioModel; id: number })[] = [];
    for (const one of batch) cases.push({ ...one, own: await this.#modelOf(one), id: idOf(one) });
    const caseOf = (variant: number) => present(cases[variant], "a run has a failure");
    const trials = cases.map(({ id }) => {
      const stored = retrials ? undefined : this.#ended.get(id);
      return stored?.status === "done" ? stored.read() : undefined;
    });
    const ended = cases.map((): EndedRun<Replication>[] => []);
    const plan: RunPlan<"cluster", Replication> = {
      variantCount: cases.length,
      simulation: (variant) => {
        const { own, scenario } = caseOf(variant);
        const failureVariants = cases.filter((one) => one.scenario === scenario).length;
        // Only the search for fixes asks which step of a runbook ended an outage.
        const options = { ...own.options, runbookCredit: retrials !== undefined };
        return { kind: "cluster", ...own, options, failureVariants };
      },
      runs: (variant) => (!retrials && this.#ended.has(caseOf(variant).id) ? [] : caseOf(variant).rounds),
      keep: (run) => run,
      endsWorkers: cases.some(({ own }) => own.policies.some(({ file }) => file !== undefined)),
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
        const { own, rounds, goal, id } = caseOf(run.variant);
        const runs = present(ended[run.variant], "a run belongs to a case");
        if (runs.push(run) < rounds.length) return;
        const result = resultOf(own, runs.sort((a, b) => a.replication - b.replication).map(scenarioOutcome));
        hasFailed ||= result.failed.length > 0;
        if (result.failed.length > 0) return onFailedRuns?.(result.failed);
        const trial = trialOf(own, result, this.#basis, goal);
        trials[run.variant] = trial;
        if (retrials)
          retrials.set(present(batch[run.variant], "a run has a case"), { trial, needs: needsIn(own, runs) });
        else this.#journal.add(heldRun({ variant: id, policyIndex: 0, replication: 0 }, trial));
      },
    });
    if (hasFailed || signal?.aborted === true) throw new PlanStopped(this.#folder);
    for (const { rounds } of cases) this.runs += rounds.length;
    return trials.map((trial) => present(trial, "every trial has ended"));
  }

  async #modelOf(one: TrialCase): Promise<ScenarioModel> {
    const compiled = await this.#compile(one);
    const failure = compiled.model.failures.find(({ name }) => name === one.failure.name);
    const failures = one.failure === NO_FAILURE ? [] : [present(failure, "the case is from this scenario")];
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
      omitsMachines:
        !groups.includes("machines") || !(tested.includes("anyNode") || tested.includes("anyRack")),
    };
    const key = JSON.stringify([replications, seed, scope, stage === "asWritten"]);
    const known = this.#compiled.find((one) => one.scenario === scenario && one.key === key);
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

function groupOf({ classes }: ClassifiedFailure): TrialGroup {
  if (classes.includes("anyCentre")) return "centres";
  if (classes.includes("anySite") || classes.includes("anyCluster")) return "sites";
  return classes.includes("anyLink") || classes.includes("anyIsolation") ? "network" : "machines";
}

/** Identifies a trial in the journal, whatever the order of the search. */
function idOf({ scenario, goal, stage, failure }: TrialCase): number {
  return entityNumber(JSON.stringify([scenario, goal, stage, failure.name]));
}
