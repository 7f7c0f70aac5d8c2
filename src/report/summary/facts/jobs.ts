/** How many Jobs completed. A Job that failed is a condition. */
import { boundsText, listText, nameText, subjectText } from "../../../base/words.js";
import { type PolicyResults, runValueText } from "../spread.js";
import type { Fact, FactSources } from "./fact.js";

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
      return [{ severity: "detail", of, sentences: [sentence], isFinding: true }];
    })
    .slice(0, JOBS_MAX);
}
