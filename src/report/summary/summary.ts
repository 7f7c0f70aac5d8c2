/** Builds the {@link Summary} of a scenario's results. */

import { groupedBy } from "../../base/units/lists.js";
import { rankCauses } from "../causes.js";
import { incidentSentence, incidentsOf } from "../incidents.js";
import type { ReportInput } from "../report-input.js";
import { capitalised, listText, nameText } from "../words.js";
import { findingsOf } from "./findings.js";
import { keyNumbersOf } from "./key-numbers.js";
import { isMissed, objectiveNote, objectiveResults, worstStatus, worstVerdict } from "./objectives.js";
import { isolationRules, isStuck, jobCounts, outcomeSentences, REQUEST_METRICS } from "./outcome.js";
import { verdictOf } from "./prose.js";
import { rankingSentences, showsDifference } from "./ranking-text.js";
import { failureRows, isHarmed, isUnrecovered, serviceRows } from "./services.js";
import { PolicyResults } from "./spread.js";
import type { KeyNumber, ObjectiveResult, Status, Summary, WorstRun } from "./types.js";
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
  const { sentences, baseline } = shown ? answerOf(input, shown, policies, objectives) : NOTHING_FINISHED;
  const status = statusOf(objectives, policies);
  // The label must be understandable beside a sentence about an outage, or about the best policy.
  const needsNote = (status === "pass" || status === "fail") && !sentences[0]?.startsWith(MISSED_OBJECTIVE);
  const note = needsNote ? [objectiveNote(objectives, input.objectives)] : [];
  return {
    verdict: verdictOf(status, [...withLeadersMiss(sentences, input), ...note]),
    question,
    rankings,
    policy: results.policy,
    runs: results.runs.length,
    baseline,
    incident: incidentText(input, results),
    keyNumbers,
    services,
    failures: failureRows(results, services[0]),
    causes: rankCauses(results.runs),
    findings: findingsOf(results, horizonUs - warmUpUs),
    worstRun: worstRunOf(input, policies, keyNumbers, replayCommand),
    objectives,
    assumptions,
  };
}

const NOTHING_FINISHED = { sentences: ["No run finished."], baseline: "" };
const MISSED_OBJECTIVE = "Objective";

/** If the best policy misses an objective, the headline leads with the policies that meet them all. */
function withLeadersMiss(
  [headline = "", ...others]: readonly string[],
  { objectives }: ReportInput,
): string[] {
  const misses = objectives.some((one) => isMissed(one) && headline.startsWith(`${one.policy} has the `));
  if (!misses) return [headline, ...others];
  const passing = [...groupedBy(objectives, ({ policy }) => policy)]
    .filter(([, own]) => own.every(({ met, judged }) => met && judged !== false))
    .map(([policy]) => policy);
  if (passing.length === 0) return [`${headline.slice(0, -1)}, but misses an objective.`, ...others];
  const verb = passing.length === 1 ? "meets" : "meet";
  return [`Only ${listText(passing)} ${verb} every objective, although ${headline}`, ...others];
}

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

function statusOf(objectives: readonly ObjectiveResult[], policies: readonly PolicyHarm[]): Status {
  const status = worstStatus(objectives.map((objective) => objective.status));
  const isStillFailing = ({ results, services }: PolicyHarm): boolean =>
    services.some(isUnrecovered) ||
    results.runs.some(({ conditions }) =>
      conditions?.some((row) => row.condition === "unanswered" || isStuck(row)),
    );
  return status === "pass" && policies.some(isStillFailing) ? "warn" : status;
}

/** A comparison leads with its ranking if the policies differ, and otherwise with what happened. */
function answerOf(
  input: ReportInput,
  { results, services }: PolicyHarm,
  policies: readonly PolicyHarm[],
  objectives: readonly ObjectiveResult[],
): { sentences: string[]; baseline: string } {
  const { rankings = [], declaredMetrics = [] } = input;
  if (policies.length === 1) {
    const outcome = outcomeSentences(results, services, declaredMetrics);
    const missed = objectives.find(({ status }) => status === "fail");
    // A FAIL must not stand before sentences that do not explain it.
    const isExplained =
      missed === undefined ||
      missed.metric === declaredMetrics[0]?.metric ||
      (REQUEST_METRICS.includes(missed.metric) && services.some(isHarmed));
    const sentences = isExplained ? outcome : [`${MISSED_OBJECTIVE} ${missed.text}`, ...outcome.slice(0, 1)];
    return { sentences, baseline: "" };
  }
  const [isolation, jobs] = [isolationSentences(policies), jobSentences(policies)];
  const ranked = rankingSentences(rankings, "policies", declaredMetrics.length > 0);
  // If requests failed, that matters more than how many nodes the policies use.
  const deciding = rankings.filter(({ metric }) => metric !== "nodesUsed" || !services.some(isHarmed));
  const differ = deciding.some(showsDifference) || declaredMetrics.length > 0;
  const compared = differ ? [...isolation, ...ranked, ...jobs] : [...isolation, ...jobs, ...ranked];
  const outcome = outcomeSentences(results, services, []);
  if (differ || compared.length > ranked.length) return { sentences: compared, baseline: outcome.join(" ") };
  const [first, ...others] = outcome;
  const lead = first === undefined ? [] : [`With ${results.policy}: ${first}`];
  return { sentences: [...lead, ...compared, ...others.slice(0, 2)], baseline: "" };
}

function isolationSentences(policies: readonly PolicyHarm[]): string[] {
  const counts = policies
    .map(({ results }) => ({ policy: results.policy, ...isolationRules(results) }))
    .filter(({ rules }) => rules.length > 0)
    .sort((a, b) => a.broken.length - b.broken.length);
  const total = counts[0]?.rules.length;
  if (total === undefined) return [];
  const [best = [], ...others] = groupedBy(counts, ({ broken }) => broken.length).values();
  const held = (same: typeof counts): number => total - (same[0]?.broken.length ?? 0);
  const names = (same: typeof counts): string => listText(same.map(({ policy }) => policy));
  const broken = best[0]?.broken.map(nameText) ?? [];
  const rest = others.map((same) => `${held(same)} with ${names(same)}`).join("; ");
  return [
    `${held(best)} of ${total} required isolation rules held in every run with ${names(best)}.`,
    ...(broken.length === 0 ? [] : [`Broken with ${best[0]?.policy}: ${listText(broken, 4)}.`]),
    ...(rest === "" ? [] : [`Fewer held with the other policies: ${rest}.`]),
  ];
}

/** Returns nothing if every run completed all its Jobs. */
function jobSentences(policies: readonly PolicyHarm[]): string[] {
  const counts = policies.flatMap(({ results }) => {
    const jobs = jobCounts(results);
    return jobs === undefined ? [] : [{ policy: results.policy, ...jobs }];
  });
  if (counts.every(({ areAllComplete }) => areAllComplete)) return [];
  const parts = [...groupedBy(counts, ({ text }) => text)].map(
    ([count, same]) => `${count} with ${listText(same.map(({ policy }) => policy))}`,
  );
  return [`Jobs completed: ${parts.join("; ")}.`];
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
