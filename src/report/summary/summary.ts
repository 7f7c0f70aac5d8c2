/** Builds the {@link Summary} of a scenario's results. */

import { capitalised, listText } from "../../base/words.js";
import { rankCauses } from "../causes.js";
import { incidentSentence, incidentsOf } from "../incidents.js";
import type { ReportInput } from "../report-input.js";
import { type ComparisonAnswer, comparisonAnswer } from "./comparison.js";
import { rankedFacts } from "./facts/table.js";
import {
  areObjectivesAssumed,
  isMissed,
  objectiveNote,
  objectiveResults,
  uncoveredOutages,
  worstStatus,
  worstVerdict,
} from "./objectives.js";
import { findingsOf, statedSentences, verdictOf } from "./prose.js";
import { failureRows, REQUEST_METRICS, serviceRows } from "./services.js";
import { PolicyResults } from "./spread.js";
import type { KeyNumber, Summary, WorstRun } from "./types.js";
import { withUnmodelled } from "./unmodelled.js";
import { mostHarmfulRun, type PolicyHarm, worstRunBy } from "./worst-run.js";

/** Returns the command that replays a run. */
export type ReplayCommand = (run: { readonly policy: string; readonly replication: number }) => string;

const KEY_NUMBERS_MAX = 4;

export function summaryOf(input: ReportInput, replayCommand?: ReplayCommand): Summary {
  const { question, rankings = [], assumptions = [] } = input;
  const objectives = objectiveResults(input.objectives, areObjectivesAssumed(input));
  const outcomeOf = (policy: string) => {
    const results = new PolicyResults(input, policy);
    const services = serviceRows(results);
    const causes = rankCauses(results.runs, undefined, input.settingLines);
    const facts =
      results.runs.length === 0 ? [] : rankedFacts({ input, results, services, causes, objectives });
    return { results, services, causes, facts };
  };
  const policies = input.policies.map(outcomeOf);
  const shown = policies.find(({ results }) => results.runs.length > 0);
  const { results, services, causes } = shown ?? outcomeOf("");
  const { sentences, baseline, facts } =
    shown === undefined
      ? NOTHING_FINISHED
      : policies.length === 1
        ? { sentences: statedSentences(shown.facts), baseline: "", facts: shown.facts }
        : comparisonAnswer(input, shown, policies);
  const uncovered = policies.flatMap((policy) => uncoveredOutages(policy.services, input.objectives));
  const warns = uncovered.length > 0 || policies.some((policy) => policy.facts.some((fact) => fact.warns));
  const measured = worstStatus(objectives.map((objective) => objective.status));
  const status = measured === "pass" && warns ? "warn" : measured;
  // The label must be understandable beside a sentence about an outage, or about the best policy.
  const needsNote = (status === "pass" || status === "fail") && facts[0]?.kind !== "missedObjective";
  const names = listText([...new Set(uncovered.map(({ name }) => name))]);
  const note = [
    ...(needsNote ? [objectiveNote(objectives, input.objectives)] : []),
    ...(status === "warn" && uncovered.length > 0 ? [`No objective covers the outage of ${names}.`] : []),
  ];
  const keyNumbers = facts.flatMap(({ metric }) => metric ?? []).slice(0, KEY_NUMBERS_MAX);
  const summary = {
    verdict: verdictOf(status, [...sentences, ...note]),
    question,
    rankings,
    policy: results.policy,
    runs: results.runs.length,
    baseline,
    incident: incidentText(input, results),
    recovery: input.recovery?.find(({ policy }) => policy === results.policy) ?? null,
    facts,
    keyNumbers,
    services,
    failures: failureRows(results, services[0]),
    causes,
    findings: findingsOf(facts),
    worstRun: worstRunOf(input, policies, keyNumbers, replayCommand),
    objectives,
    assumptions,
  };
  return withUnmodelled(summary, input.unmodelled);
}

const NOTHING_FINISHED: ComparisonAnswer = { sentences: ["No run finished."], baseline: "", facts: [] };

function incidentText(input: ReportInput, results: PolicyResults): string {
  const incidents = incidentsOf(input);
  if (!results.takesTurns) {
    const scopes = new Map(incidents.map(({ name, scope }) => [name, scope]));
    const varies = input.runs.some(({ failures }) =>
      failures.some(({ failure, scope }) => scopes.get(failure) !== scope),
    );
    const note = varies ? " The target differs between runs." : "";
    return capitalised(incidentSentence(incidents, input.terms)) + note;
  }
  const first = incidentSentence(incidentsOf({ runs: results.runs.slice(0, 1) }), input.terms);
  return `The runs simulate ${input.separateFailures?.length} failures in turn, one each. For example, ${first}`;
}

function worstRunOf(
  input: ReportInput,
  policies: readonly PolicyHarm[],
  [keyNumber]: readonly KeyNumber[],
  replayCommand: ReplayCommand | undefined,
): WorstRun | null {
  const all = policies.map(({ results }) => results);
  const missed = worstVerdict(
    input.objectives.filter((one) => isMissed(one) && !REQUEST_METRICS.includes(one.objective.metric)),
  );
  const choice =
    (missed && worstRunBy({ metric: missed.objective.metric, of: missed.of }, all)) ??
    mostHarmfulRun(policies) ??
    (keyNumber && worstRunBy(keyNumber, all));
  if (choice === undefined) return null;
  const runs = input.runs.filter(
    ({ policy, replication }) => policy === choice.policy && replication === choice.replication,
  );
  const own = all.some(({ takesTurns }) => takesTurns)
    ? `${incidentSentence(incidentsOf({ runs }), input.terms).slice(0, -1)}; `
    : "";
  return { ...choice, text: own + choice.text, command: replayCommand?.(choice) ?? null };
}
