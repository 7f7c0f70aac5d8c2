/**
 * Simulates failure schedules in place of a scenario's own failures, and decides whether each causes a miss.
 *
 * This differs from the judgement of `seatrial run` in two ways, because the schedules are random. An objective that a
 * schedule does not test is left out, and is reported only if no schedule tests it. And a run that ends before the recovery
 * is repeated with a longer horizon, because the scenario's was not chosen for that failure.
 *
 * For example, a run lasts 5 minutes, and all pods must be back within 5 minutes of a failure. A schedule takes a node's
 * power at 2 minutes, for 5 minutes. The run ends 3 minutes later, which decides nothing. A second run lasts until the
 * repair, plus the 15 minutes that the cluster needs to settle, and shows the miss.
 */

import { present } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import { longestUs, settlingUs } from "../../cluster/horizon/settling.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import type { Model, ScenarioModel } from "../../cluster/model/model.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import type { Version } from "../../experiments/input/derived-scenario.ts";
import { compileOpened, type OpenedScenario } from "../../experiments/input/open-scenario.ts";
import { type ObjectiveContext, objectiveContext } from "../../experiments/runner/objective-context.ts";
import { evaluateObjectives, isUntested, type Verdict } from "../../experiments/runner/objectives.ts";
import type { PoolOptions } from "../../experiments/runner/pool.ts";
import { runPlan } from "../../experiments/runner/runner.ts";
import { planRuns } from "../../experiments/runner/runs.ts";
import { type SummaryRow, summarise } from "../../experiments/statistics/summary.ts";
import { Problems } from "../../kube/read/problems.ts";
import { type TrialFacts, trialFactsOf } from "../../outages/trial-facts.ts";
import type { Objective } from "../../scenario/objectives.ts";
import { withDerivedScenario } from "../../scenario/scenario.ts";
import { parseFailures } from "../../scenario/schema/failures.ts";
import type { JudgedHarm } from "../judgement/harms.ts";
import { isMissed, isTested, judge, type PolicyOutcome } from "../judgement/judge.ts";
import { outcomesOf } from "../judgement/outcomes.ts";
import type { Reason } from "../judgement/reasons.ts";
import { failsRequirement } from "../judgement/required-recovery.ts";
import { requirementsOf } from "../judgement/requirements.ts";
import type { FailureSchedule } from "./failure-schedules.ts";

export type ScheduleMiss = (
  | { readonly kind: "objective"; readonly verdict: Verdict }
  | { readonly kind: "requirement"; readonly harm: JudgedHarm }
) & {
  /** Whether a longer run could still pass. */
  readonly isUndecided: boolean;
};

export interface ScheduleRun {
  readonly failures: FailureSchedule;
  /** Set if the run must be longer than the scenario's. */
  readonly horizonUs?: Micros | undefined;
}

/** A miss, and the length of the run that shows it. */
type ShownMiss = { readonly miss: ScheduleMiss } & Pick<ScheduleRun, "horizonUs">;

/** It remembers what all trials so far have tested and assumed, which qualifies a search that finds no miss. */
export class ScheduleTrials {
  readonly #opened: OpenedScenario;
  readonly #objectives: readonly Objective[];
  readonly #policy: string;
  readonly #pool: PoolOptions;
  readonly #tested = new Set<Objective>();
  readonly #simplificationsByName = new Map<string, Reason>();

  constructor(opened: OpenedScenario, { compiled, objectives }: Version, pool: PoolOptions) {
    this.#opened = opened;
    this.#objectives = objectives;
    this.#policy = present(compiled.policies[0], "a scenario has a policy").name;
    this.#pool = pool;
  }

  get untested(): Objective[] {
    return this.#objectives.filter((objective) => !this.#tested.has(objective));
  }

  get simplifications(): Reason[] {
    return [...this.#simplificationsByName.values()];
  }

  /** Returns the first miss of each schedule, or undefined if it has none. A certain miss precedes an undecided one. */
  async firstMisses(schedules: readonly FailureSchedule[]): Promise<(ShownMiss | undefined)[]> {
    const missesBySchedule = await this.#missesOf(schedules.map((failures) => ({ failures })));
    const missesAt = (index: number) => present(missesBySchedule[index], "every schedule was simulated");
    const shown = missesBySchedule.map((misses): ShownMiss | undefined => {
      const miss = misses.find(({ isUndecided }) => !isUndecided) ?? misses[0];
      return miss && { miss };
    });

    const longerRuns = schedules.flatMap((failures, index) => {
      const horizonUs = shown[index]?.miss.isUndecided ? this.#longerHorizonUs(failures) : undefined;
      return horizonUs === undefined ? [] : { index, failures, horizonUs };
    });
    const laterMisses = longerRuns.length === 0 ? [] : await this.#missesOf(longerRuns);
    for (const [position, { index, horizonUs }] of longerRuns.entries()) {
      // The longer run decides only what was undecided. Other objectives, such as the success rate, are about a run of the
      // scenario's length.
      const undecided = missesAt(index).map(objectiveOf);
      const misses = present(laterMisses[position], "every longer run was simulated");
      const miss = misses.find((later) => undecided.includes(objectiveOf(later)));
      shown[index] = miss && { miss, horizonUs };
    }
    return shown;
  }

  /** Returns the time by which the cluster has settled, if that is after the scenario's horizon. */
  #longerHorizonUs(failures: FailureSchedule): Micros | undefined {
    const { model } = compiledWith(this.#opened, { failures });
    const horizonUs = Math.max(...model.failures.map((failure) => settledAtUs(model, failure)));
    return horizonUs > model.horizonUs ? horizonUs : undefined;
  }

  async #missesOf(runs: readonly ScheduleRun[]): Promise<ScheduleMiss[][]> {
    const simulated = await simulateSchedules(this.#opened, runs, this.#pool);
    return simulated.map((run) => this.#judge(run));
  }

  /** Returns the missed objectives, followed by the missed requirements. */
  #judge({ rows, outcome, context, facts }: SimulatedSchedule): ScheduleMiss[] {
    const objectives = this.#objectives;
    const measured = objectives.filter((objective) => !isUntested(objective, rows));
    const verdicts = evaluateObjectives(measured, [this.#policy], rows, context);
    for (const verdict of verdicts)
      if (isTested(verdict) && verdict.judged !== false) this.#tested.add(verdict.objective);

    const applicable = verdicts.filter(({ untested }) => untested === undefined);
    const { reasons } = judge({ ...outcome, verdicts: applicable }, requirementsOf(objectives, facts));
    // The name of a random failure means nothing to the user.
    for (const { failure: _, ...reason } of reasons)
      if (reason.kind === "simplification") this.#simplificationsByName.set(reason.name, reason);

    const ofObjectives = verdicts.filter(isMissed).map((verdict): ScheduleMiss => {
      const { result } = judge({ ...outcome, verdicts: [verdict] }, { objectives });
      return { kind: "objective", verdict, isUndecided: result === "undecided" };
    });
    const ofRequirements = reasons.filter(failsRequirement).map(
      ({ kind, harm }): ScheduleMiss => ({
        kind: "requirement",
        harm,
        isUndecided: kind === "runTooShort",
      }),
    );
    return [...ofObjectives, ...ofRequirements];
  }
}

/** It is undefined for every requirement, so those count as one. */
function objectiveOf(miss: ScheduleMiss): Objective | undefined {
  return miss.kind === "objective" ? miss.verdict.objective : undefined;
}

function settledAtUs(model: Model, failure: FailureModel): Micros {
  const atUs = failure.occurrence.kind === "at" ? Math.max(...failure.occurrence.timesUs) : 0;
  return atUs + longestUs(failure.repairUs) + settlingUs(model, failure);
}

/** What the judgement needs of the scenario that has a schedule's failures. */
interface ScheduleFacts {
  readonly context: ObjectiveContext;
  readonly facts: TrialFacts;
}

/** What it needs of the run. */
interface ScheduleOutcome {
  readonly rows: readonly SummaryRow[];
  readonly outcome: PolicyOutcome;
}

type SimulatedSchedule = ScheduleFacts & ScheduleOutcome;

/** Simulates one replication of each. Throws the error of a run, or the signal's reason if it is aborted. */
async function simulateSchedules(
  opened: OpenedScenario,
  runs: readonly ScheduleRun[],
  pool: PoolOptions,
): Promise<SimulatedSchedule[]> {
  // The runner compiles each schedule only when its turn comes, so the facts are noted then.
  const factsByVariant: ScheduleFacts[] = [];
  const factsOf = (variant: number): ScheduleFacts =>
    present(factsByVariant[variant], "the schedule was compiled");
  const outcomes = await runPlan<"clusterSummary", ScheduleOutcome>(
    {
      variantCount: runs.length,
      simulation: (variant) => {
        const scenario = compiledWith(opened, present(runs[variant], "every variant is a schedule"));
        factsByVariant[variant] = {
          context: objectiveContext(scenario.model),
          facts: trialFactsOf(scenario),
        };
        return { kind: "clusterSummary", ...scenario };
      },
      runs: () => planRuns(1, 1),
      keep: ({ series: _, ...run }, { variant }) => {
        const [outcome] = outcomesOf({ ...factsOf(variant).facts, runs: [run], verdicts: [] }, run.policy);
        return {
          rows: summarise([run.policy], [run]).rows,
          outcome: present(outcome, "a run has an outcome"),
        };
      },
    },
    pool,
  );
  return outcomes.map((run) => {
    if (run.status === "done") return { ...run.read(), ...factsOf(run.variant) };
    throw run.status === "failed" ? new Error(run.error) : pool.signal?.reason;
  });
}

function compiledWith(opened: OpenedScenario, { failures, horizonUs }: ScheduleRun): ScenarioModel {
  const { scenario } = opened.parsed;
  const spec = { ...scenario.spec, failures: parseFailures(failures) };
  const parsed = withDerivedScenario(opened.parsed, { ...scenario, spec });
  const problems = new Problems();
  const options = { ...opened.options, ...(horizonUs !== undefined && { horizon: horizonUs }) };
  const compiled = compileOpened({ ...opened, parsed, options }, [], problems)?.compiled;
  if (compiled === undefined) throw new BadInput(problems.list().map(({ message }) => message));
  return compiled;
}
