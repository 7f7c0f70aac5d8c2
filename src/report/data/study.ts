/** The data of the report on a Study. */

import { METRICS } from "../../base/metrics/metric-table.ts";
import { counted } from "../../base/text-table.ts";
import { variantNamer } from "../../experiments/results/rankings.ts";
import type { Confirmation } from "../../experiments/results/tuning.ts";
import { isOf } from "../../experiments/statistics/study-summary.ts";
import { summarise } from "../../experiments/statistics/summary.ts";
import { comparisonTexts, pageVerdictOf } from "../comparison/notes.ts";
import type { ComparisonView } from "../comparison/types.ts";
import { variantComparison } from "../comparison/variants.ts";
import type { StudyDetails } from "../experiment-details.ts";
import type { AnyChart } from "./chart-types.ts";
import { gainAgainstRto } from "./compare-trade-off.ts";
import { limitFor, objectiveMatrix } from "./objective-matrix.ts";
import { type RankingSource, rankingChart, rankingNumbers } from "./ranking-chart.ts";
import type { LargeNumber, ReportBase } from "./report.ts";
import { interactionChart, isOrdered, responseCharts, tornadoChart } from "./study-charts.ts";

export interface StudyReport extends ReportBase {
  readonly kind: "study";
  readonly sections: readonly { readonly title: string; readonly charts: readonly AnyChart[] }[];
  readonly comparison: ComparisonView;
  readonly warnings: readonly string[];
  /** How the study was run, and how far its results can be trusted. */
  readonly method: readonly string[];
  readonly command: string;
}

export function studyReport(details: StudyDetails): StudyReport {
  const { head, answer, summary, verdicts, tuning } = details;
  const nameOf = variantNamer(head);
  const sources = answer.rankings.map((ranking): RankingSource => {
    const rows = new Map(summary.rows.filter((row) => isOf(ranking, row)).map((row) => [nameOf(row), row]));
    return { ranking, rowOf: (name) => rows.get(name), limit: limitFor(ranking, verdicts) };
  });
  const candidates = Map.groupBy(
    verdicts,
    ({ variant, policy }) => `${variant}${head.policies.length > 1 ? `, ${policy}` : ""}`,
  );
  // The verdict then quotes the runs on new seeds, whose values differ from those of the charts.
  const hasNewSeeds = tuning !== undefined && "values" in tuning && !tuning.isRepeated;
  const numbers = hasNewSeeds && tuning.outcome === "held" ? confirmedNumbers(tuning) : [];
  const method = methodOf(details);
  const comparison = variantComparison(details);
  return {
    kind: "study",
    name: head.name,
    verdict: pageVerdictOf(comparison, numbers),
    comparison,
    text: [...comparisonTexts(comparison), ...method],
    warnings: head.caveats?.warnings ?? [],
    sections: [
      { title: "", charts: gainAgainstRto(sources[0], details.worstRtos) },
      ...sectionsOf(details, sources, hasNewSeeds ? "In the study's own runs, without the new seeds" : ""),
      { title: "", charts: objectiveMatrix(candidates, "variant", METRICS.Scenario) },
    ].filter(({ charts }) => charts.length > 0),
    method,
    command: head.inputs.command,
  };
}

/** The study's own runs selected the winner, so they tend to overstate its gain. */
function confirmedNumbers({ rankings, values, seeds, baseline, winner }: Confirmation): LargeNumber[] {
  const runs = [baseline, winner].flatMap(({ name }) => {
    const own = values.filter(({ entrant }) => entrant.name === name);
    return [...Map.groupBy(own, ({ replication }) => replication)].map(([replication, metrics]) => ({
      policy: name,
      replication,
      metrics,
    }));
  });
  const { rows } = summarise([baseline.name, winner.name], runs);
  const sources = rankings.map(
    (ranking): RankingSource => ({
      ranking: {
        ...ranking,
        rows: ranking.rows.map((row) => ({ ...row, name: (row.isBaseline ? baseline : winner).name })),
      },
      rowOf: (name) => rows.find((row) => row.policy === name && isOf(ranking, row)),
    }),
  );
  return withNotes(rankingNumbers(sources), [`on ${seeds} new seeds`]);
}

function withNotes(numbers: readonly LargeNumber[], notes: readonly string[]): LargeNumber[] {
  return numbers.map((number) => ({ ...number, notes: [...number.notes, ...notes] }));
}

/** The charts that suit the study's design come first. `title` is that of the first section. */
function sectionsOf(
  details: StudyDetails,
  sources: readonly RankingSource[],
  title: string,
): StudyReport["sections"] {
  const { axes } = details.head;
  const ranked = sources.map((source) => rankingChart(source, "variant"));
  const responses = sources.flatMap((source) => responseCharts(details, source));
  if (axes.length < 2) {
    return axes.some(({ values }) => isOrdered(values))
      ? [
          { title, charts: responses },
          { title: "Ranking", charts: ranked },
        ]
      : [{ title, charts: ranked }];
  }
  return [
    { title, charts: sources.flatMap(({ ranking }) => tornadoChart(details, ranking)) },
    { title: "Response to each parameter", charts: responses },
    {
      title: "Parameters in combination",
      charts: sources.flatMap(({ ranking }) => interactionChart(details, ranking)),
    },
    { title: "Ranking of all variants", charts: ranked },
  ];
}

function methodOf({ head, runs, summary }: StudyDetails): string[] {
  const { axes, policies, seed, kubernetesVersion } = head;
  const variants = new Set(runs.map(({ variant }) => variant)).size;
  const failed = runs.filter(({ status }) => status === "failed").length;
  const version =
    kubernetesVersion === undefined ? "" : ` The first variant uses Kubernetes ${kubernetesVersion}.`;
  return [
    `${counted(variants, "variant")}, ${counted(policies.length, "policy", "policies")} and ${counted(runs.length, "run")}, with seed "${seed}".${version}`,
    ...(failed === 0
      ? []
      : [
          `${counted(failed, "run")} ended with an error and ${failed === 1 ? "is" : "are"} left out; cells.csv has the messages.`,
        ]),
    ...(axes.length === 0
      ? []
      : [
          `The first variant is the baseline: ${axes.map(({ name, values }) => `${name}=${values[0]}`).join(", ")}.`,
        ]),
    ...(summary.primary.length === 0
      ? []
      : [
          "Differences are paired by replication. One is clear if its 95 % interval (paired t, with Bonferroni's correction for multiple comparisons) excludes 0.",
        ]),
  ];
}
