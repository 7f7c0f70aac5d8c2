/**
 * The result of assessing a scenario: its own runs and its challenge, judged together.
 *
 * It simulates nothing, so a command that has loaded both from shards gets the same result as one that has just made them.
 * Each step is computed when it is first read, because a search that discards a candidate needs only the first ones:
 *
 *   ownRuns -> allRuns -> verdicts -> results -> outcomes -> judgement
 *
 * For example, the worst of ten own runs recovers in 50 seconds, and the challenge finds a placement of a new cluster that
 * takes six minutes. The verdict on "the worst run recovers within a minute" is then a miss. That on "the mean is below a minute" is
 * not, because a chosen run is no random sample.
 */

import { present } from "../base/assert.ts";
import type { CompactRun } from "../base/metrics/replication.ts";
import type { Version } from "../experiments/input/derived-scenario.ts";
import type { ExperimentResult } from "../experiments/runner/experiment.ts";
import { objectiveContext } from "../experiments/runner/objective-context.ts";
import { evaluateObjectives, isUntested, type Verdict } from "../experiments/runner/objectives.ts";
import { separateFailuresOf } from "../experiments/statistics/failure-runs.ts";
import { withChosenRuns } from "../experiments/statistics/summary.ts";
import type { ChallengeRecord } from "./challenge/challenge.ts";
import { numberedRuns } from "./challenge/chosen-runs.ts";
import type { Purpose } from "./depth.ts";
import { certaintyOf, type ObjectiveCertainty } from "./judgement/certainty.ts";
import { type Judgement, type PolicyOutcome, withReasons } from "./judgement/judge.ts";
import { judgeResults, outcomesIn, unmodelledReasons } from "./judgement/judge-scenario.ts";
import { judgeOutcomes } from "./judgement/outcomes.ts";
import { requirementsOf } from "./judgement/requirements.ts";
import { type ScenarioResults, scenarioResultsOf } from "./scenario-results.ts";

export interface JudgedScenario extends Version {
  readonly purpose: Purpose;
  /** Set if `--margins` has found how busy the pods may be, so that the runs need no assumption about their load. */
  readonly hasBusyMargin?: boolean | undefined;
}

/** What the judgement reads of a challenge. With several policies, it joins those of all. */
export type JudgedChallenge = Partial<Pick<ChallengeRecord, "findings" | "chosenRuns">>;

export class Assessment<
  Run extends CompactRun = CompactRun,
  Found extends JudgedChallenge = ChallengeRecord,
> {
  readonly scenario: JudgedScenario;
  /** It is undefined at the depth `runs`. */
  readonly challenge: Found | undefined;
  readonly #readRuns: () => ExperimentResult<Run>;

  constructor(scenario: JudgedScenario, readRuns: () => ExperimentResult<Run>, challenge?: Found) {
    this.scenario = scenario;
    this.challenge = challenge;
    this.#readRuns = readRuns;
  }

  #ownRuns: ExperimentResult<Run> | undefined;
  get ownRuns(): ExperimentResult<Run> {
    this.#ownRuns ??= this.#readRuns();
    return this.#ownRuns;
  }

  #allRuns: ExperimentResult<CompactRun> | undefined;
  /** The own runs, followed by those on chosen placements. The latter can be the worst, but are part of no mean. */
  get allRuns(): ExperimentResult<CompactRun> {
    if (this.#allRuns !== undefined) return this.#allRuns;
    const { model, replications } = this.scenario.compiled;
    const { ownRuns } = this;
    const chosen = numberedRuns(this.challenge?.chosenRuns ?? [], separateFailuresOf(model), replications);
    this.#allRuns = {
      ...ownRuns,
      replications: [...ownRuns.replications, ...chosen],
      summary: withChosenRuns(ownRuns.summary, chosen),
    };
    return this.#allRuns;
  }

  #verdicts: readonly Verdict[] | undefined;
  /** The measured value of each objective beside its bound. */
  get verdicts(): readonly Verdict[] {
    if (this.#verdicts !== undefined) return this.#verdicts;
    const { compiled, objectives } = this.scenario;
    const { header, summary } = this.allRuns;
    const context = objectiveContext(compiled.model, this.ownRuns.replications);
    const all = evaluateObjectives(objectives, header.policies, summary, context);
    // With `--failure`, what only the other failures would test is neither met nor reported as untested.
    const needsOtherFailures = ({ objective, untested, judged }: Verdict): boolean =>
      untested !== undefined || (judged !== false && isUntested(objective, summary));
    this.#verdicts = compiled.model.onlyFailure ? all.filter((verdict) => !needsOtherFailures(verdict)) : all;
    return this.#verdicts;
  }

  #certainty: ObjectiveCertainty | undefined;
  /** The objectives whose verdict more runs could reverse. */
  get certainty(): ObjectiveCertainty {
    this.#certainty ??= certaintyOf(this.scenario, this.ownRuns.summary, this.verdicts);
    return this.#certainty;
  }

  #results: ScenarioResults | undefined;
  /** The tables from which the judgement, the choices and the reports start. */
  get results(): ScenarioResults {
    const { compiled, hasBusyMargin } = this.scenario;
    const findings = this.challenge?.findings;
    this.#results ??= scenarioResultsOf(this.allRuns, this.verdicts, "", compiled, findings, hasBusyMargin);
    return this.#results;
  }

  /** The first policy. Only a comparison has others. */
  get policy(): string {
    return present(this.scenario.compiled.policies[0], "a scenario has a policy").name;
  }

  /** What happened under each failure, with the first policy. */
  get outcomes(): readonly PolicyOutcome[] {
    return outcomesIn(this.results, this.policy);
  }

  #judgement: Judgement | undefined;
  get judgement(): Judgement {
    this.#judgement ??= this.scenario.purpose === "plan" ? this.#judgeNodes() : judgeResults(this.results);
    return this.#judgement;
  }

  /** Unlike `judgeResults`, this treats generated objectives like the user's, and ignores the miss of a drill, which no nodes cure. */
  #judgeNodes(): Judgement {
    const { compiled, objectives } = this.scenario;
    const requirements = requirementsOf(objectives, this.results.trialFacts);
    const ofRuns = judgeOutcomes(this.outcomes, this.verdicts, requirements);
    return withReasons(ofRuns, unmodelledReasons(compiled.unmodelled));
  }
}
