/** The matrix that shows what became of the Jobs under each policy. */

import type { ScenarioResults } from "../../assessment/scenario-results.ts";
import type { ConditionName } from "../../base/metrics/conditions.ts";
import { boundsText, subjectText } from "../../base/words.ts";
import type { AnyChart, HeatCell } from "./chart-types.ts";
import type { PolicySummary } from "./compare-matrices.ts";

/** The number of a CronJob's Jobs with each outcome in one run. A Job without a CronJob is counted alone. */
type Outcomes = Readonly<Record<"completed" | "failed" | "unfinished" | "skipped", number>>;

const ROWS_MAX = 5;

/** Has a row for each CronJob or single Job, those with problems first. Returns nothing if there are no problems. */
export function jobMatrix(policies: readonly PolicySummary[]): AnyChart[] {
  const runs = policies.map(({ input }) => input.runs.map(outcomesByOwner));
  const owners = [...new Set(runs.flat().flatMap((run) => [...run.keys()]))];
  const rows = owners.map((of) => ({
    name: subjectText(of),
    cells: runs.map((own) => cellOf(own.flatMap((run) => run.get(of) ?? []))),
  }));
  const troubled = rows.filter(({ cells }) => cells.some((cell) => cell?.note));
  if (troubled.length === 0) return [];
  const more = rows.length > ROWS_MAX ? ` summary.csv has ${rows.length - ROWS_MAX} more.` : "";
  return [
    {
      type: "heatMap",
      title: "Jobs",
      note: `The lowest and the highest number of Jobs in any run.${more}`,
      rowTitle: "workload",
      columns: policies.map(({ name }) => name),
      rows: [...new Set([...troubled, ...rows])].slice(0, ROWS_MAX),
    },
  ];
}

/** The Jobs of an arrival stream are left out, because they have no completion times of their own. */
function outcomesByOwner({
  metrics,
  conditions = [],
}: ScenarioResults["runs"][number]): Map<string, Outcomes> {
  const rowsOf = Map.groupBy(conditions, ({ of }) => of);
  const jobs = Map.groupBy(
    metrics.filter(({ metric }) => metric === "completion"),
    ({ of }) => ownerOf(of),
  );
  return new Map(
    [...jobs].map(([owner, own]) => {
      const subjects = new Set([owner, ...own.map(({ of }) => of)]);
      const count = (name: ConditionName): number =>
        [...subjects]
          .flatMap((of) => rowsOf.get(of) ?? [])
          .reduce((sum, { condition, amount }) => sum + (condition === name ? amount : 0), 0);
      const [completed, failed] = [own.filter(({ censored }) => !censored).length, count("jobFailed")];
      return [
        owner,
        { completed, failed, unfinished: own.length - completed - failed, skipped: count("missedRuns") },
      ];
    }),
  );
}

/**
 * A CronJob names each Job after itself and the minute since 1970 at which it is due. A number that starts with 20 is
 * a date, as in `migrate-20260131`, because such a minute would be before 2010.
 */
function ownerOf(job: string): string {
  return job.replace(/^job\/(.*)-(?!20)\d{8}$/, "cronjob/$1");
}

function cellOf(runs: readonly Outcomes[]): HeatCell | null {
  if (runs.length === 0) return null;
  const most = (key: keyof Outcomes): number => Math.max(...runs.map((run) => run[key]));
  const range = (key: keyof Outcomes): string => boundsText(runs.map((run) => run[key]));
  const problems = (
    [
      ["failed", "failed"],
      ["unfinished", "not done by the end"],
      ["skipped", "never started"],
    ] as const
  ).flatMap(([key, text]) => (most(key) > 0 ? `${range(key)} ${text}` : []));
  return {
    text: `${range("completed")} completed`,
    value: most("completed"),
    note: problems.join("; "),
    health: most("failed") > 0 ? "down" : problems.length > 0 ? "degraded" : "ok",
  };
}
