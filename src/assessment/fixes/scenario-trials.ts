/** Simulates and assesses the candidates of a search for the fixes of a scenario. It repeats no run of a candidate. */

import { present } from "../../base/assert.js";
import { hasTrait } from "../../base/failures/failure-kinds.js";
import type { CompactRun, Replication } from "../../base/metrics/replication.js";
import { BadInput } from "../../experiments/input/bad-input.js";
import type { Version } from "../../experiments/input/derived-scenario.js";
import { scenarioPlan } from "../../experiments/runner/experiment.js";
import { runPlan } from "../../experiments/runner/runner.js";
import { compareTableOrder, planRuns, type RunOutcome } from "../../experiments/runner/runs.js";
import { failureOfRun, separateFailuresOf } from "../../experiments/statistics/failure-runs.js";
import { compileWithFailures } from "../../outages/compile-failures.js";
import type { ChangeSet } from "../../remedies/fixes/change-set.js";
import { challengeAlone } from "../assess.js";
import type { AssessedScenario, AssessOptions } from "../assessed-scenario.js";
import type { ChallengeRecord } from "../challenge/challenge.js";
import { unlessStopped } from "../challenge/errors.js";
import { FailureTrials } from "../challenge/trials.js";
import { harmKindOf } from "../judgement/harm-kind.js";
import { judgeResults } from "../judgement/judge-scenario.js";
import type { Reason } from "../judgement/reasons.js";
import { versionResults } from "../version-results.js";
import { comparedAs, type VersionResults } from "./effects.js";
import { needsOf } from "./needs.js";
import { type OperationHarm, OrdinaryOperation } from "./ordinary-operation.js";
import { harmsOf, lacksObjective, problemOfHarm, problemsOf, type Witnessed } from "./problems.js";
import { type FixEvidence, type FixProblem, type FixTrialScope, INVALID } from "./trials.js";

export interface ScenarioEvidence extends FixEvidence {
  /** It is absent if the candidate could not be simulated, for the reason in `error`. */
  readonly results?: VersionResults;
  readonly assessment?: ChallengeRecord | undefined;
  readonly error?: string;
}

/** The search makes a fix as small as it can, so one seed alone would favour a fix that passes by luck. */
const SEEDS = 3;

interface SimulatedCandidate {
  readonly subject: Omit<AssessedScenario, "outcomes">;
  readonly ended: RunOutcome<CompactRun>[];
}

export class ScenarioTrials {
  /** The results of the unchanged scenario. */
  readonly before: VersionResults;
  readonly #original: AssessedScenario;
  readonly #assessment: ChallengeRecord | undefined;
  readonly #options: AssessOptions;
  readonly #isEachFailure: boolean;
  /** By the seed and the key of the candidate. */
  readonly #simulated = new Map<string, SimulatedCandidate>();
  readonly #numbers = new Map<string, number>();
  /** That of the unchanged scenario. */
  #operation: OrdinaryOperation | undefined;

  /** Without the assessment of the unchanged scenario, no candidate gets one either. */
  constructor(original: AssessedScenario, assessment: ChallengeRecord | undefined, options: AssessOptions) {
    const { eachFailure, failure } = original.opened.options;
    this.#original = original;
    this.#assessment = assessment;
    this.#options = options;
    this.#isEachFailure = eachFailure === true && failure === undefined;
    this.before = versionResults(original, original.outcomes ?? [], this.#isEachFailure, assessment);
    this.#simulated.set("0 ", { subject: original, ended: [...(original.outcomes ?? [])] });
  }

  /** With `isRanking`, every harm is a problem, and otherwise every reason against a PASS. */
  async evaluate(
    candidate: ChangeSet,
    scope: FixTrialScope,
    isRanking: boolean,
  ): Promise<ScenarioEvidence | undefined> {
    try {
      if (scope.depth === "challenge") return await this.#challenged(candidate, scope, isRanking);
      const { model, replications } = this.#original.compiled;
      const rounds = Math.ceil(replications / Math.max(1, separateFailuresOf(model).length));
      let found: ScenarioEvidence | undefined = { problems: [] };
      const seeds =
        scope.depth === "runs"
          ? [0]
          : Array.from({ length: Math.max(0, SEEDS - rounds) }, (_, one) => one + 1);
      for (const seed of seeds) {
        const own = await this.#runs(candidate, scope, seed);
        if (own === undefined) return undefined;
        const results = versionResults(own.subject, own.ended, this.#isEachFailure);
        // Only the challenge tries the worse reading of a simplification.
        const reasons = reasonsIn(results, scope).filter(({ kind }) => kind !== "simplification");
        const problems = isRanking ? harmsOf(results) : problemsOf(reasons, results);
        found = {
          ...(seed === 0 && { results, uncovered: uncoveredIn(results) }),
          problems: [...found.problems, ...problems],
        };
      }
      if (scope.depth !== "runs" || scope.failures !== undefined) return found;
      const harms = await this.#harmsOf(candidate);
      return harms && { ...found, problems: [...found.problems, ...harms.map(problemOfHarm)] };
    } catch (error) {
      if (!(error instanceof BadInput)) throw error;
      return { problems: [INVALID], error: error.message };
    }
  }

  /** The search recommends no candidate without a trial of all its runs, so that trial also tests ordinary operation. */
  async #harmsOf(candidate: ChangeSet): Promise<OperationHarm[] | undefined> {
    if (candidate.moves.length === 0) return [];
    const { subject } = present(this.#simulated.get(`0 ${candidate.key}`), "its runs come first");
    const { progressOf: _, ...runner } = this.#options;
    this.#operation ??= new OrdinaryOperation(this.#original.compiled, runner);
    return new OrdinaryOperation(subject.compiled, runner).harmsAgainst(this.#operation);
  }

  async #challenged(
    candidate: ChangeSet,
    scope: FixTrialScope,
    isRanking: boolean,
  ): Promise<ScenarioEvidence | undefined> {
    const own = await this.#runs(candidate, { depth: "runs" }, 0);
    if (own === undefined) return undefined;
    const { subject, ended } = own;
    const options = this.#optionsFor(candidate);
    // A ranking only needs figures that are comparable: those of the worst placement, wherever the original has one.
    const chosen = this.#assessment?.chosenRuns.map(({ failure }) => comparedAs(failure, this.before)) ?? [];
    const wanted = isRanking ? { ...scope, failures: chosen } : scope;
    const isWanted = ({ name }: { readonly name: string }): boolean => this.#isIn(wanted, name, subject);
    const isOriginal = candidate.moves.length === 0;
    const needsOwn = this.#assessment !== undefined && !isOriginal && wanted.failures?.length !== 0;
    const assessment = needsOwn
      ? await challengeAlone({ ...subject, outcomes: ended }, "full", { ...options, isWanted })
      : isOriginal
        ? this.#assessment
        : undefined;
    if (needsOwn && assessment === undefined) return undefined;
    if (assessment?.omission?.cause === "policyError") throw new BadInput([assessment.omission.error]);
    const results = versionResults(subject, ended, this.#isEachFailure, assessment);
    if (isRanking) return { results, assessment, problems: harmsOf(results) };
    const witnessed = await unlessStopped(() => witnessedNeeds(subject, assessment, options));
    return (
      witnessed && {
        results,
        assessment,
        problems: problemsOf(reasonsIn(results, scope), results, witnessed),
      }
    );
  }

  /** Returns the runs of the scope, or undefined if it was interrupted. */
  async #runs(
    candidate: ChangeSet,
    scope: FixTrialScope,
    seed: number,
  ): Promise<SimulatedCandidate | undefined> {
    const key = `${seed} ${candidate.key}`;
    const own = this.#simulated.get(key) ?? { subject: await this.#compiled(candidate, seed), ended: [] };
    this.#simulated.set(key, own);
    const { subject, ended } = own;
    const separate = separateFailuresOf(subject.compiled.model);
    const isWanted = ({ replication }: { readonly replication: number }): boolean =>
      this.#isIn(scope, failureOfRun(replication, separate), subject);
    const runs = planRuns(1, subject.compiled.replications).filter(
      (one) => isWanted(one) && !ended.some(({ replication }) => replication === one.replication),
    );
    const { progressOf, ...runner } = this.#optionsFor(candidate);
    const onProgress = progressOf?.("");
    const options = { ...runner, ...(onProgress && { onProgress, onRunning: onProgress }) };
    if (runs.length > 0)
      ended.push(...(await runPlan(scenarioPlan(subject.compiled, runs, compact), options)));
    if (ended.some(({ status }) => status === "skipped")) return undefined;
    const failed = ended.find((run) => run.status === "failed");
    if (failed !== undefined) throw new BadInput(failed.error.split("\n", 1));
    return { subject, ended: ended.filter(isWanted).sort(compareTableOrder) };
  }

  async #compiled({ files }: ChangeSet, seed: number): Promise<SimulatedCandidate["subject"]> {
    const edited = files.edited();
    const other = { ...edited.options, seed: `${this.#original.compiled.model.seed}-${seed}` };
    const opened = seed === 0 ? edited : { ...edited, options: other };
    const { compiled, objectives } = await compileWithFailures(opened, opened.options.nodes);
    // As in `seatrial run`, the paired run shows which Pending pods only wait for the repair.
    return {
      opened,
      objectives,
      purpose: "verdict",
      compiled: { ...compiled, options: { ...compiled.options, controlRun: true } },
    };
  }

  #isIn({ failures }: FixTrialScope, failure: string | undefined, { compiled: { model } }: Version): boolean {
    if (failures === undefined || failure === undefined || separateFailuresOf(model).length === 0)
      return true;
    return failures.includes(comparedAs(failure, { model, isEachFailure: this.#isEachFailure }));
  }

  #optionsFor({ key }: ChangeSet): AssessOptions {
    const number = this.#numbers.get(key) ?? this.#numbers.size + 1;
    this.#numbers.set(key, number);
    const { progressOf, ...runner } = this.#options;
    const named = (part: string) =>
      present(progressOf, "it was checked")(`fixes, attempt ${number}${part && ` on ${part}`}`);
    return { ...runner, ...(progressOf && { progressOf: named }) };
  }
}

/** The runs of some failures say nothing about the others, nor about the whole. */
function reasonsIn(results: VersionResults, { failures }: FixTrialScope): Reason[] {
  const reasons = judgeResults(results.whole).reasons.filter((one) => !lacksObjective(one));
  if (failures === undefined) return reasons;
  return reasons.filter(
    ({ failure }) => failure !== undefined && failures.includes(comparedAs(failure, results)),
  );
}

/** Partitions do not count, because pods that are spread over centres always depend on the links between them. */
function uncoveredIn(results: VersionResults): FixProblem[] {
  const { reasons, uncovered = [] } = judgeResults(results.whole);
  const outages = reasons.filter(({ kind }) => kind === "uncoveredOutage");
  const isLoss = ({ failure }: Reason): boolean =>
    results.model.failures.every(
      ({ name, kind }) => name !== failure || !hasTrait(kind, "partitionsNetwork"),
    );
  return problemsOf([...uncovered.filter(isLoss), ...outages], results).map((one) => ({
    ...one,
    needs: () => [],
  }));
}

/** Simulates each witness again, because an assessment keeps no run of it. */
async function witnessedNeeds(
  { opened, ...version }: SimulatedCandidate["subject"],
  assessment: ChallengeRecord | undefined,
  { progressOf: _, ...runner }: AssessOptions,
): Promise<Witnessed[]> {
  const { risks = [], deciding = [] } = assessment?.findings ?? {};
  const trials = new FailureTrials(version, 0, { ...runner, depth: "full", purpose: version.purpose });
  const all: Witnessed[] = [];
  for (const one of [
    ...risks,
    ...deciding.map((doubt) => ({ ...doubt, misses: [doubt.miss], history: undefined, needs: [] })),
  ]) {
    const { of, misses, history, needs = [], witness } = one;
    const failures = misses.map(({ failure }) => failure);
    const own = witness.fields.failures
      ? undefined
      : version.compiled.model.failures.find(({ name }) => name === failures[0]);
    const results = await trials.witnessed(opened, witness.fields, own);
    const diagnosed = judgeResults(results.whole).reasons.flatMap((reason) => {
      const kind = harmKindOf(reason);
      return kind ? needsOf(results, { kind, of: reason.of, failure: reason.failure }) : [];
    });
    const { model } = results;
    const run = present(results.runs[0], "a witness has a run");
    const ofRisk = needs.map((need) => ({ ...need, model, run, failures: model.failures }));
    all.push({ of, failures, isNew: history === "new", needs: [...ofRisk, ...diagnosed] });
  }
  return all;
}

function compact({ pods: _pods, nodes: _nodes, events: _events, ...run }: Replication): CompactRun {
  return run;
}
