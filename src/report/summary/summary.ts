/** Builds the {@link Summary} of a scenario's results. */

import { isChosen } from "../../assessment/challenge/chosen-runs.ts";
import { reportedFindings } from "../../assessment/challenge/reported-risks.ts";
import { plannedComparison } from "../../assessment/choice/policies/planned-results.ts";
import { judgeWithChoice } from "../../assessment/choice/policies/policy-reliability.ts";
import type { ObjectiveMeasurement } from "../../assessment/judgement/judge.ts";
import { isMissed } from "../../assessment/judgement/judge.ts";
import { worstTable } from "../../assessment/judgement/recovery-table.ts";
import { REQUEST_METRICS } from "../../assessment/judgement/requirements.ts";
import { withoutUntested } from "../../assessment/judgement/untested-results.ts";
import { fails } from "../../assessment/label.ts";
import { resultsUnder, type ScenarioResults } from "../../assessment/scenario-results.ts";
import { present } from "../../base/assert.ts";
import { capitalised } from "../../base/words.ts";
import { DATA_METRICS } from "../../experiments/runner/objectives.ts";
import { type RankedCause, rankCauses } from "../causes.ts";
import { incidentSentence, incidentsOf, stepIncidentsOf, stepSentence } from "../incidents.ts";
import { assumptionsOf } from "./assumptions.ts";
import { ownMissSentence } from "./challenge-text.ts";
import { type ComparisonAnswer, comparisonAnswer } from "./comparison.ts";
import { explanationOf, harmExplanation, type Subject } from "./explanation.ts";
import { missedRtoExpiry } from "./facts/expiry.ts";
import { type FactSources, outcomeIn } from "./facts/fact.ts";
import { rankedFacts } from "./facts/table.ts";
import { openedWith, withFailedRuns } from "./failed-runs.ts";
import { objectiveResults, worstVerdict } from "./objectives.ts";
import { withLabel } from "./omissions.ts";
import { findingsOf, statedSentences } from "./prose.ts";
import { scenarioVerdict } from "./scenario-verdict.ts";
import { failureRows, isHarmed, serviceRows } from "./services.ts";
import { PolicyResults } from "./spread.ts";
import { stateAssumptions } from "./state-assumptions.ts";
import type { Explanation, KeyNumber, Summary, WorstRun } from "./types.ts";
import { missSentences, withUnmodelled } from "./unmodelled.ts";
import { mostHarmfulRun, worstRunBy } from "./worst-run.ts";

/** Returns the command that replays a run. */
export type ReplayCommand = (run: { readonly policy: string; readonly replication: number }) => string;

const KEY_NUMBERS_MAX = 4;

export function summaryOf(given: ScenarioResults, replayCommand?: ReplayCommand): Summary {
  const input = withoutUntested(given);
  const { question, rankings = [] } = input;
  const inputs = inputsByFailure(input);
  // Of verdicts that are equally bad, the one that is reported is the first in the recovery table.
  const places = new Map([...inputs.keys()].map((failure, index) => [failure, index]));
  const placeOf = ({ failure = "" }: ObjectiveMeasurement): number => places.get(failure) ?? 0;
  const verdicts = input.objectives.toSorted((a, b) => placeOf(a) - placeOf(b));
  const outcomeOf = (policy: string) => withFacts(sourcesOf(input, policy, inputs));
  const policies = input.policies.map(outcomeOf);
  const shown = policies.find(({ results }) => results.runs.length > 0);
  const { results, services, causes, recovery } = shown ?? outcomeOf("");
  const own: ComparisonAnswer =
    shown === undefined
      ? NOTHING_FINISHED
      : policies.length === 1
        ? { sentences: statedSentences(shown.facts), baseline: "", facts: shown.facts }
        : comparisonAnswer(input, shown, policies);
  const { baseline, facts } = own;
  const planned = shown && plannedComparison({ ...input, planned: input.planned?.map(withoutUntested) });
  const answer = planned ? plannedAnswer(planned, own) : own;
  const worst = worstTable(input.recovery ?? []);
  const keyNumbers = facts.flatMap(({ metric }) => metric ?? []).slice(0, KEY_NUMBERS_MAX);
  const { choice, policyTable } = answer;
  const judgement = judgeWithChoice(input, choice, planned);
  const chosen = policies.filter(({ results: { policy } }) => choice?.chosen.includes(policy) ?? true);
  const { quoted, topic, ...verdict } = scenarioVerdict(
    judgement,
    answer,
    policies,
    objectiveResults(verdicts, input, choice?.chosen),
  );
  const summary = {
    ...verdict,
    explanation:
      shown && policies.length === 1
        ? explanationOf(shown, judgement, topic, verdict.opening.sentences)
        : { cause: [] },
    judgement,
    ...(input.placements && { placements: reportedFindings(input.placements) }),
    question,
    rankings,
    ...(choice && { choice }),
    ...(policyTable && { policyTable }),
    policy: results.policy,
    runs: results.runs.length,
    baseline,
    incident: incidentText(input, results),
    recovery,
    ...(worst && worst.failures[0]?.result !== recovery?.failures[0]?.result && { worseRecovery: worst }),
    ...(input.worstFailures && { worstFailures: input.worstFailures }),
    ...(input.rankedUnder !== undefined && { rankedUnder: input.rankedUnder }),
    facts: facts.map((fact) => (quoted.includes(fact) ? { ...fact, explainsLabel: true } : fact)),
    keyNumbers,
    services,
    failures: failureRows(results, services[0]),
    causes,
    diagnoses: facts.flatMap(({ diagnosis, failure }) =>
      diagnosis ? { ...diagnosis, ...(failure !== undefined && { failure }) } : [],
    ),
    findings: findingsOf(facts),
    worstRun: worstRunOf(input, policies, keyNumbers, replayCommand),
    ...(input.terms && { terms: input.terms }),
    assumptions: [
      ...assumptionsOf(input, policies.flatMap(coveredParts)),
      ...(fails(judgement) ? [] : stateAssumptions(input, chosen.flatMap(coveredParts), judgement)),
    ],
    ...(input.inventory && { inventory: input.inventory }),
  };
  const { unmodelled = [] } = input;
  const qualified = openedWith(missSentences(unmodelled), withUnmodelled(summary, unmodelled));
  return withLabel(withFailedRuns(qualified, input), input.omission, input.onlyFailure);
}

/** The explanation that a summary has if its verdict is about this harm. The results have one policy. */
export function explainHarm(input: ScenarioResults, subject: Subject): Explanation {
  const policy = present(input.policies[0], "results have a policy");
  return harmExplanation(subject, sourcesOf(input, policy, inputsByFailure(input)));
}

function inputsByFailure(input: ScenarioResults): Map<string, ScenarioResults> {
  const failures = (input.recovery ?? []).flatMap((table) => table.failures.map(({ failure }) => failure));
  return new Map([...new Set(failures)].map((failure) => [failure, resultsUnder(input, failure)]));
}

function withFacts(sources: FactSources) {
  return { ...sources, facts: sources.results.runs.length === 0 ? [] : rankedFacts(sources) };
}

/** With `--survive`, the planned clusters give the answer. Of the file's own, it keeps the misses that decide the exit code. */
function plannedAnswer(planned: ScenarioResults, fileAnswer: ComparisonAnswer): ComparisonAnswer {
  const policies = (planned.apart ?? []).flatMap((one) =>
    one.policies.map((policy) => sourcesOf(one, policy, inputsByFailure(one))),
  );
  const first = present(policies[0], "a policy has a plan");
  const { miss, sentences, ...answer } = comparisonAnswer(planned, { ...first, facts: [] }, policies);
  const ofPlans = [...sentences, ...(miss === undefined ? [] : [miss])];
  const failing = fileAnswer.policyTable?.rows.flatMap((row) => (fails(row) ? row.policy : [])) ?? [];
  const hasChoice = (answer.choice?.recommended ?? []).length > 0;
  const ownMiss = ownMissSentence(failing, hasChoice);
  // Without a policy to choose, the reason for the FAIL comes first.
  if (ownMiss !== undefined && !hasChoice) return { ...answer, sentences: [ownMiss, ...ofPlans] };
  return { ...answer, sentences: ofPlans, miss: ownMiss };
}

/** Returns the results under each failure that an objective covers, or under all if they share their runs. */
function coveredParts(sources: FactSources): readonly FactSources[] {
  return sources.underFailures?.filter((one) => !outcomeIn(one)?.isUncovered) ?? [sources];
}

/** `inputs` has the runs of each failure. */
function sourcesOf(
  input: ScenarioResults,
  policy: string,
  inputs: ReadonlyMap<string, ScenarioResults>,
): FactSources {
  const results = new PolicyResults(input, policy);
  const recovery = input.recovery?.find((table) => table.policy === policy) ?? null;
  const sources = { input, results, services: serviceRows(results), recovery };
  if (!results.takesTurns || recovery === null) {
    const { failure } = input;
    const causes = rankCauses(results.runs, undefined, input.settingLines, missedRtoExpiry(sources)).map(
      (one): RankedCause => withRiskFix(one, sources),
    );
    return {
      ...sources,
      causes: failure === undefined ? causes : causes.map((one) => ({ ...one, failure })),
    };
  }
  const underFailures = recovery.failures.map(({ failure }) =>
    sourcesOf(present(inputs.get(failure), "every failure has runs"), policy, inputs),
  );
  return { ...sources, underFailures, causes: underFailures.flatMap(({ causes }) => causes) };
}

/** The fix of a risk replaces the remedy for its placement. The scenario's own runs can have that under a similar failure. */
function withRiskFix(
  cause: RankedCause,
  { input, results, recovery }: Omit<FactSources, "causes">,
): RankedCause {
  const { worst, objects, roots } = cause;
  const classOf = (name: string | undefined) =>
    recovery?.failures.find(({ failure }) => failure === name)?.class;
  const isPlacement =
    isChosen(results.run(worst.replication)) ||
    roots.some((root) => root === "noRule" || root === "notKeptApart");
  const risk = (isPlacement ? (input.placements?.risks ?? []) : []).find(
    ({ policy, of, fix, misses }) =>
      fix !== null &&
      policy === results.policy &&
      objects.includes(of) &&
      misses.some(({ failure }) => classOf(failure) === classOf(input.failure)),
  );
  return risk?.fix ? { ...cause, remedy: "", hasSimulatedFix: risk.fix.simulated } : cause;
}

const NOTHING_FINISHED: ComparisonAnswer = { sentences: ["No run finished."], baseline: "", facts: [] };

/** Failures that take turns have the recovery table instead. */
function incidentText(input: ScenarioResults, results: PolicyResults): string {
  if (results.takesTurns) return "";
  const incidents = incidentsOf(input);
  const scopes = new Map(incidents.map(({ name, scope }) => [name, scope]));
  const varies = input.runs.some(({ failures }) =>
    failures.some(({ failure, kind, scope }) => kind !== "step" && scopes.get(failure) !== scope),
  );
  const note = varies ? " The target differs between runs." : "";
  const failures = capitalised(incidentSentence(incidents, input.terms)) + note;
  return `${failures} ${stepSentence(stepIncidentsOf(input))}`.trim();
}

function worstRunOf(
  input: ScenarioResults,
  outcomes: readonly FactSources[],
  [keyNumber]: readonly KeyNumber[],
  replayCommand: ReplayCommand | undefined,
): WorstRun | null {
  const all = outcomes.map(({ results }) => results);
  // The recovery table has the lost data, and the causes that are shown first are those of its first failure.
  const missed = worstVerdict(
    input.objectives.filter(
      (one) => isMissed(one) && ![...REQUEST_METRICS, ...DATA_METRICS].includes(one.objective.metric),
    ),
  );
  const harmed = outcomes.map(
    (own) => own.underFailures?.find(({ services }) => services.some(isHarmed)) ?? own,
  );
  const choice =
    (missed && worstRunBy({ metric: missed.objective.metric, of: missed.of }, all)) ??
    mostHarmfulRun(harmed) ??
    (keyNumber && worstRunBy(keyNumber, all));
  if (choice === undefined) return null;
  const runs = input.runs.filter(
    ({ policy, replication }) => policy === choice.policy && replication === choice.replication,
  );
  const incident = all.some(({ takesTurns }) => takesTurns)
    ? incidentSentence(incidentsOf({ runs }), input.terms).slice(0, -1)
    : undefined;
  const state = runs[0]?.facts?.state;
  const failure = outcomes
    .flatMap(({ underFailures = [] }) => underFailures)
    .find(({ results }) => results.policy === choice.policy && results.run(choice.replication))
    ?.input.failure;
  const described = {
    ...choice,
    ...(incident !== undefined && { text: `${incident}; ${choice.text}`, incident }),
    ...(failure !== undefined && { failure }),
  };
  if (runs.some(isChosen)) return { ...described, isChosen: true, ...(state && { state }), command: null };
  return { ...described, command: replayCommand?.(choice) ?? null };
}
