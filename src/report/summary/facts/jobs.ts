/** How many Jobs completed. A Job that failed is a condition. */

import { userWaits } from "../../../assessment/choice/policies/user-waits.ts";
import { LOG_METRICS } from "../../../base/metrics/job-metrics.ts";
import { amountText } from "../../../base/metrics/metric-text.ts";
import { boundsText, capitalised, listText, nameText, subjectText } from "../../../base/words.ts";
import { hasExactValue } from "../../../experiments/statistics/ranking.ts";
import { incidentSentence, incidentsOf } from "../../incidents.ts";
import { EXACT_SENTENCES } from "../ranking-text.ts";
import { type PolicyResults, runValueText, waitText } from "../spread.ts";
import type { Fact, FactSources } from "./fact.ts";

/** Leads with the waits if the workload is a log of jobs. A comparison has them in its table. */
export function jobLogFacts(sources: FactSources): Fact[] {
  const { input, results } = sources;
  const [wait, slowdown, fairness] = LOG_METRICS.map((metric) => results.row({ metric, of: "cluster" }));
  if (wait?.runs === undefined || !isJobLog(sources) || input.policies.length > 1) return [];
  const [users, isExact] = [userWaits(input, results.policy), hasExactValue(wait)];
  const seconds = wait.runs.reduce((sum, { value }, _, all) => sum + value / all.length, 0);
  const mean = waitText({ seconds, censored: wait.censored > 0 });
  const ratio = (value: number): string => amountText(value, "ratio");
  const runs = isExact
    ? ""
    : ` (${results.runs.length === 1 ? "one run" : `mean of ${results.runs.length} runs`})`;
  const [worst] = users;
  const sentences = [
    `With ${results.policy}, the mean wait of jobs is ${mean}${slowdown?.mean ? ` and their bounded slowdown is ${ratio(slowdown.mean)}` : ""}${runs}.`,
    worst &&
      fairness?.mean &&
      `Fairness is ${ratio(fairness.mean)}; of ${users.length} users, user ${worst.user} waits longest (${waitText(worst)} on average).`,
    ...(isExact ? EXACT_SENTENCES : []),
  ];
  return [{ severity: "answer", sentences: sentences.filter((text) => typeof text === "string") }];
}

export function isJobLog({ input, results, services }: FactSources): boolean {
  const wait = results.row({ metric: "jobWaitMean", of: "cluster" }) ?? {};
  return services.length === 0 && (hasExactValue(wait) || userWaits(input, results.policy).length > 0);
}

/** Says what failed during the replay of a log, and how many jobs had to start again under the policies. */
export function requeueSentences(sources: FactSources): string[] {
  const { input, results } = sources;
  const incident = incidentSentence(incidentsOf(input), input.terms);
  if (incident === "" || results.takesTurns || !isJobLog(sources)) return [];
  // Only the first replication keeps its jobs.
  const counts = input.runs.flatMap(({ jobs }) => jobs?.filter(({ requeues }) => requeues > 0).length ?? []);
  if (!counts.some(Boolean)) return [capitalised(incident)];
  const jobs = `${boundsText(counts)} ${counts.every((count) => count === 1) ? "job was" : "jobs were"}`;
  return [
    `${capitalised(incident).slice(0, -1)}; ${jobs} requeued${input.replications > 1 ? " in the first run" : ""}.`,
  ];
}

export function jobFacts({ results }: FactSources): Fact[] {
  const counts = jobCounts(results);
  if (counts === undefined) return [];
  const { completed, createdText, text, areAllComplete } = counts;
  const rows = results.runs.flatMap(({ conditions = [] }) => conditions);
  const missed = new Set(
    rows.flatMap(({ condition, of }) => (condition === "missedRuns" ? nameText(of) : [])),
  );
  const sentence = [
    areAllComplete && completed.every((count) => count === 1)
      ? "The Job completed"
      : `${text} Jobs completed`,
    areAllComplete || rows.some(({ condition }) => condition === "jobFailed") ? "" : " before the run ended",
    missed.size === 0 ? "." : `; CronJob ${listText([...missed], 2)} missed runs.`,
  ].join("");
  const number = {
    label: "Jobs completed",
    value: Math.min(...completed),
    unit: "Jobs",
    text: boundsText(completed),
    notes: [`of ${createdText}, by the end`],
  };
  return [{ severity: "result", sentences: [sentence], number }];
}

interface JobCounts {
  /** In each run. */
  readonly completed: readonly number[];
  readonly createdText: string;
  /** For example `3 to 4 of 5`. */
  readonly text: string;
  readonly areAllComplete: boolean;
}

/** Returns undefined if no run had a Job. */
export function jobCounts(results: PolicyResults): JobCounts | undefined {
  if (results.subjects("completion").length === 0) return undefined;
  const jobs = results.runs.map(({ metrics }) => metrics.filter(({ metric }) => metric === "completion"));
  const created = jobs.map(({ length }) => length);
  const completed = jobs.map((own) => own.filter(({ censored }) => !censored).length);
  const areAllComplete = completed.every((count, run) => count === created[run]);
  const createdText =
    areAllComplete || new Set(created).size === 1 ? boundsText(created) : `up to ${Math.max(...created)}`;
  return { completed, createdText, text: `${boundsText(completed)} of ${createdText}`, areAllComplete };
}

const JOBS_MAX = 3;

/** The Jobs that lost a pod but still completed. */
export function interruptedJobFacts({ results }: FactSources): Fact[] {
  const affected = results.runs.flatMap(({ failures }) =>
    failures.filter(({ capacity }) => capacity?.lostPods !== 0).map(({ workload }) => workload),
  );
  return [...new Set(affected)]
    .flatMap((of): Fact[] => {
      const worst = results.spread({ metric: "completion", of })?.worst;
      if (worst === undefined || worst.censored) return [];
      const sentence = `${subjectText(of)} lost a pod and completed within ${runValueText(worst, "s")}.`;
      return [{ severity: "detail", of, sentences: [sentence], startsWithName: true, isFinding: true }];
    })
    .slice(0, JOBS_MAX);
}
