/** Builds the {@link Summary} of a scenario's results. */

import { capitalised, listText } from "../../base/words.js";
import { rankCauses } from "../causes.js";
import { incidentSentence, incidentsOf } from "../incidents.js";
import type { ReportInput } from "../report-input.js";
import { type ComparisonAnswer, comparisonAnswer } from "./comparison.js";
import { uncoveredOutages } from "./coverage.js";
import { findingsOf } from "./findings.js";
import { keyNumbersOf } from "./key-numbers.js";
import {
  isMissed,
  missedObjectiveSentence,
  objectiveNote,
  objectiveResults,
  worstStatus,
  worstVerdict,
} from "./objectives.js";
import { isJobFailure, isolationRules, isStuck, outcomeSentences, REQUEST_METRICS } from "./outcome.js";
import { verdictOf } from "./prose.js";
import { failureRows, isHarmed, isUnrecovered, serviceRows } from "./services.js";
import { PolicyResults } from "./spread.js";
import type { KeyNumber, ObjectiveResult, Status, Summary, WorstRun } from "./types.js";
import { withUnmodelled } from "./unmodelled.js";
import { mostHarmfulRun, type PolicyHarm, worstRunBy } from "./worst-run.js";

/** Returns the command that replays a run. */
export type ReplayCommand = (run: { readonly policy: string; readonly replication: number }) => string;

export function summaryOf(input: ReportInput, replayCommand?: ReplayCommand): Summary {
  const { question, rankings = [], assumptions = [], warmUpUs, horizonUs } = input;
  const policies = input.policies.map((policy): PolicyHarm => {
    const results = new PolicyResults(input, policy);
    return { results, services: serviceRows(results) };
  });
  const shown = policies.find(({ results }) => results.runs.length > 0);
  const { results, services } = shown ?? { results: new PolicyResults(input, ""), services: [] };
  const objectives = objectiveResults(
    input.objectives,
    assumptions.some(({ field }) => field === "objectives"),
  );
  const keyNumbers = keyNumbersOf(input, results, services);
  const answerOf = (first: PolicyHarm): ComparisonAnswer =>
    policies.length === 1 ? policyAnswer(input, first, objectives) : comparisonAnswer(input, first, policies);
  const { sentences, baseline } = shown ? answerOf(shown) : NOTHING_FINISHED;
  const uncovered = policies.flatMap((policy) => uncoveredOutages(policy.services, input.objectives));
  const status = statusOf(objectives, policies, uncovered.length > 0);
  // The label must be understandable beside a sentence about an outage, or about the best policy.
  const needsNote = (status === "pass" || status === "fail") && !sentences[0]?.startsWith(MISSED_OBJECTIVE);
  const names = listText([...new Set(uncovered.map(({ name }) => name))]);
  const note = [
    ...(needsNote ? [objectiveNote(objectives, input.objectives)] : []),
    ...(status === "warn" && uncovered.length > 0 ? [`No objective covers the outage of ${names}.`] : []),
  ];
  const summary = {
    verdict: verdictOf(status, [...sentences, ...note]),
    question,
    rankings,
    policy: results.policy,
    runs: results.runs.length,
    baseline,
    incident: incidentText(input, results),
    keyNumbers,
    services,
    failures: failureRows(results, services[0]),
    causes: rankCauses(results.runs, undefined, input.settingLines),
    findings: findingsOf(results, horizonUs - warmUpUs),
    worstRun: worstRunOf(input, policies, keyNumbers, replayCommand),
    objectives,
    assumptions,
  };
  return withUnmodelled(summary, input.unmodelled);
}

const NOTHING_FINISHED = { sentences: ["No run finished."], baseline: "" };
const MISSED_OBJECTIVE = "Objective for ";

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

function statusOf(
  objectives: readonly ObjectiveResult[],
  policies: readonly PolicyHarm[],
  hasUncoveredOutage: boolean,
): Status {
  const status = worstStatus(objectives.map((objective) => objective.status));
  const isStillFailing = ({ results, services }: PolicyHarm): boolean =>
    services.some(isUnrecovered) ||
    isolationRules(results).broken.length > 0 ||
    results.runs.some(({ conditions }) =>
      conditions?.some((row) => row.condition === "unanswered" || isStuck(row) || isJobFailure(row)),
    );
  return status === "pass" && (hasUncoveredOutage || policies.some(isStillFailing)) ? "warn" : status;
}

/** Describes the runs of a single policy. */
function policyAnswer(
  { declaredMetrics = [] }: ReportInput,
  { results, services }: PolicyHarm,
  objectives: readonly ObjectiveResult[],
): ComparisonAnswer {
  const outcome = outcomeSentences(results, services, declaredMetrics);
  const missed = objectives.find(({ status }) => status === "fail");
  // A FAIL must not stand before sentences that do not explain it.
  const isExplained =
    missed === undefined ||
    missed.metric === declaredMetrics[0]?.metric ||
    (REQUEST_METRICS.includes(missed.metric) && services.some(isHarmed));
  const sentences = isExplained ? outcome : [missedObjectiveSentence(missed), ...outcome.slice(0, 1)];
  return { sentences, baseline: "" };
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
