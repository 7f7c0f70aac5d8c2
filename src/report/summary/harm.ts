/** Says what happened to the requests of the most harmed Services. The causes have a place of their own. */

import { amountText } from "../../base/metrics/metric-text.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { SECOND } from "../../base/units/time.ts";
import { capitalised, listText, subjectText } from "../../base/words.ts";
import { type RankedCause, rankCauses } from "../causes.ts";
import { incidentsOf } from "../incidents.ts";
import { harmHeadline, lostRequestsClause, SIMILAR_RATE_MAX } from "./headline.ts";
import { furtherOutageSentence, lateRecovery, lateStartSentence, scalingSentence } from "./outage-course.ts";
import { isHarmed, isUnrecovered, runHarms } from "./services.ts";
import { type PolicyResults, runValueText } from "./spread.ts";
import type { ServiceRow, WorstRun } from "./types.ts";
import { slowestRecovery } from "./worst-run.ts";

/** Describes the harm to `first`, its course and the other Services. The runs must have the same failures. */
export function harmSentences(
  results: PolicyResults,
  first: ServiceRow,
  services: readonly ServiceRow[],
): { sentences: string[]; startsWithName: boolean; namesFailure: boolean; beyondTable?: string[] } {
  const others = services.filter((one) => one !== first && isHarmed(one));
  const headline = harmHeadline(results, first, results.missesRto(first.of));
  const { startsWithName } = headline;
  const rest = othersSentence(results, others, services.length);
  if (!headline.isAboutFailure) {
    const events = incidentsOf(results).length > 0 ? "failures" : "steps of the runbooks";
    const recovery = hasRecoveryTime(first) ? `After the ${events}, ${briefHarm(results, first)}.` : "";
    const sentences = [headline.text, recovery, rest];
    return { sentences: sentences.filter((text) => text !== ""), startsWithName, namesFailure: false };
  }
  const deeper = deeperSentence(first, headline.lowestSuccess);
  const { course, longestStage } = courseSentences(results, first);
  const sentences = [headline.text, ...course, deeper, rest].filter((text) => text !== "");
  const beyondTable = [...course, deeper].filter((text) => text !== "" && !longestStage.includes(text));
  return { sentences, startsWithName, namesFailure: true, beyondTable };
}

/** Whether the cause only restates the injected failure. */
function isObvious({ kind }: RankedCause): boolean {
  return kind === "nodeFailure" || kind === "entryFailover" || kind === "noCentreLeft";
}

/** The headline is about the longest outage, which must not hide a shorter but deeper one. */
function deeperSentence({ lowestSuccess }: ServiceRow, reported: number): string {
  if (lowestSuccess === null || lowestSuccess.worst.value > reported - SIMILAR_RATE_MAX) return "";
  return `At another time, its success rate fell to ${amountText(lowestSuccess.worst.value, "share")}.`;
}

/** `harmed` are the harmed Services besides the first, and `total` counts all Services. */
function othersSentence(results: PolicyResults, harmed: readonly ServiceRow[], total: number): string {
  const [second, third] = harmed;
  if (third !== undefined && harmed.length === total - 1)
    return `The other ${harmed.length} Services lost requests too.`;
  if (third !== undefined) return `${harmed.length} more of the ${total} Services lost requests.`;
  if (second !== undefined) return `${briefHarm(results, second)}.`;
  return total === 1
    ? ""
    : `The other ${total === 2 ? "Service" : `${total - 1} Services`} lost no requests.`;
}

function briefHarm(results: PolicyResults, service: ServiceRow): string {
  const { name, recovery } = service;
  if (isUnrecovered(service))
    return `${name} had not recovered when the run ended${results.inRuns(unrecoveredRuns(results, service))}`;
  if (recovery === null || !hasRecoveryTime(service)) return lostRequestsClause(results, service);
  return `${name} recovered ${recovery.runs > 1 ? "within" : "after"} ${runValueText(recovery.worst, "s")}`;
}

function hasRecoveryTime({ recovery }: ServiceRow): boolean {
  return recovery !== null && recovery.worst.value > 0 && !recovery.worst.censored;
}

function unrecoveredRuns(results: PolicyResults, { of }: ServiceRow): { readonly replication: number }[] {
  return runHarms(results, of).filter(({ recovery }) => recovery?.censored);
}

/** Explains the Service's longest outage, and names a further one in the same run. `course` includes `longestStage`. */
function courseSentences(
  results: PolicyResults,
  service: ServiceRow,
): { course: string[]; longestStage: string[] } {
  const none = { course: [], longestStage: [] };
  const causes = rankCauses(results.runs, service.of);
  const [main] = causes;
  if (main === undefined) return none;
  const { stages, row } = slowestRecovery(results, service);
  const run = results.run(service.recovery?.worst.replication ?? -1);
  if (!hasRecoveryTime(service) || run === undefined || row === undefined) return none;
  const [scaling, further] = [scalingSentence(run, row), furtherOutageSentence(results, run, service, row)];
  const late = stages.some(({ stage }) => stage === "repaired")
    ? lateRecovery(run, service, row, main)
    : undefined;
  if (late !== undefined) return { ...none, course: [scaling, late, further] };
  // The stages of a runbook have a table of their own.
  const needsStages = stages.length > 0 && row.users?.some(({ stage }) => stage === "step") !== true;
  const longestStage = isObvious(main) && needsStages ? stageSentences(results, causes, stages) : [];
  return { course: [lateStartSentence(row), ...longestStage, scaling, further], longestStage };
}

/** A recovery whose cause is obvious is explained by its longest stage instead. */
function stageSentences(
  { runs }: PolicyResults,
  causes: readonly RankedCause[],
  stages: WorstRun["stages"],
): string[] {
  const longest = stages.reduce((a, b) => (b.seconds > a.seconds ? b : a));
  const entry = causes.find(({ kind, matters }) => kind === "entryPoint" && matters);
  return [
    entry === undefined
      ? ""
      : `${capitalised(listText(entry.objects.map(subjectText)))} lost requests for ${runs.length > 1 ? "up to " : ""}${durationText(entry.worst.durationUs)}.`,
    `Longest stage: ${durationText(longest.seconds * SECOND)} ${longest.text}.`,
  ];
}
