/** The data of the report that compares scheduling policies. */
import type { Ranking } from "../../base/metrics/ranking.js";
import { durationText } from "../../base/units/duration-text.js";
import { groupedBy } from "../../base/units/lists.js";
import type { ReportInput } from "../report-input.js";
import { isMissed } from "../summary/objectives.js";
import { showsDifference } from "../summary/ranking-text.js";
import { closeAmountText, metricTitle } from "../summary/spread.js";
import { summaryOf } from "../summary/summary.js";
import { countText, listText } from "../words.js";
import type { AnyChart } from "./chart-types.js";
import { isolationMatrix, isolationNumber, type PolicySummary, serviceMatrix } from "./compare-matrices.js";
import { differenceOf, furtherRankings } from "./difference.js";
import { limitFor, objectiveMatrix, objectiveNumber } from "./objective-matrix.js";
import { bestNumbers, type RankingSource, rankingChart, rankingNumbers, varies } from "./ranking-chart.js";
import type { LargeNumber, Note, ReportBase } from "./report.js";
import { type RunReport, type RunReportInput, runReportOf } from "./run.js";
import { areObjectivesAssumed, verdictOf } from "./verdict.js";

export interface CompareReport extends ReportBase {
  readonly kind: "compare";
  /** What happened under the baseline, if the verdict is about the ranking. Otherwise "". */
  readonly baseline: string;
  /** The charts that answer the scenario's question. */
  readonly charts: readonly AnyChart[];
  /** The rankings by the other usual metrics. */
  readonly furtherCharts: readonly AnyChart[];
  /** The report of each policy that finished a run, the baseline first. */
  readonly policies: readonly { readonly name: string; readonly report: RunReport }[];
  readonly warnings: readonly string[];
  readonly method: readonly Note[];
}

export function compareReportOf(parts: RunReportInput): CompareReport {
  const { input, summary, runs } = parts;
  const { rankings = [], objectives } = input;
  const policies = input.policies
    .filter((policy) => runs.some((run) => run.policy === policy))
    .map((policy) => policySummary(input, policy));
  const further = furtherRankings(input.policies, input.summary, rankings);
  const [varying, constant] = [further.filter(varies), further.filter((ranking) => !varies(ranking))];
  const candidates = groupedBy(objectives, ({ policy }) => policy);
  const reports = policies.map(({ name, input: own, summary: ofPolicy }) => ({
    name,
    report: runReportOf({
      ...parts,
      skippedPolicies: 0,
      input: own,
      summary: ofPolicy,
      runs: runs.filter(({ policy }) => policy === name),
    }),
  }));
  const baseline = summary.baseline && `With ${summary.policy}: ${summary.baseline}`;
  return {
    kind: "compare",
    name: input.name,
    verdict: verdictOf(summary, numbersOf(parts, policies, reports[0]?.report), summary.assumptions),
    text: [
      baseline,
      ...rankings.map(rankingText),
      ...summary.objectives.map(({ text }) => `Objective ${text}`),
    ],
    baseline,
    charts: [
      ...mainCharts(input, policies, further),
      ...objectiveMatrix(candidates, "policy", areObjectivesAssumed(input)),
    ],
    furtherCharts: varying
      .sort((a, b) => Number(showsDifference(b)) - Number(showsDifference(a)))
      .map((ranking) => rankingChart(sourceOf(input, ranking), "policy")),
    policies: reports,
    warnings: [...new Set([...parts.warnings, ...runs.flatMap((run) => run.warnings)])],
    method: methodOf(parts, constant),
  };
}

/** The numbers follow the verdict, which is about isolation rules, the ranking, or the baseline's runs. */
function numbersOf(
  { input, summary }: RunReportInput,
  policies: readonly PolicySummary[],
  baseline: RunReport | undefined,
): LargeNumber[] {
  const sources = (input.rankings ?? []).map((ranking) => sourceOf(input, ranking));
  const described = (summary.baseline === "" ? (baseline?.verdict.numbers.slice(0, 2) ?? []) : []).map(
    (number) => ({
      ...number,
      notes: [`with ${summary.policy}`, ...number.notes.slice(0, 1)],
    }),
  );
  const leading = [...isolationNumber(policies), ...described];
  const ranked =
    leading.length === 0
      ? rankingNumbers(sources)
      : bestNumbers(sources).filter(({ label }) => !leading.some((one) => one.label === label));
  const counts = areObjectivesAssumed(input)
    ? []
    : objectiveNumber(
        groupedBy(input.objectives, ({ policy }) => policy),
        "Policies",
      );
  return [...[...leading, ...ranked].slice(0, 4 - counts.length), ...counts];
}

/** Summarises one policy as if it had been run alone. */
function policySummary(all: ReportInput, name: string): PolicySummary {
  const isOwn = ({ policy }: { readonly policy: string }): boolean => policy === name;
  const input = {
    ...all,
    policies: [name],
    runs: all.runs.filter(isOwn),
    summary: all.summary.filter(isOwn),
    objectives: all.objectives.filter(isOwn),
    comparison: [],
    rankings: [],
  };
  return { name, input, summary: summaryOf(input) };
}

/** The deciding metric comes first, unless the scenario is about isolation rules. */
function mainCharts(
  input: ReportInput,
  policies: readonly PolicySummary[],
  further: readonly Ranking[],
): AnyChart[] {
  const {
    rankings = [],
    policies: [before = "", after = "", third],
  } = input;
  const ranked = rankings.map((ranking) => rankingChart(sourceOf(input, ranking), "policy"));
  const difference: AnyChart[] =
    third === undefined
      ? [
          {
            type: "difference",
            ...differenceOf([before, after], input.summary, [...rankings, ...further], rankings.length),
            title: `${after} against ${before}`,
          },
        ]
      : [];
  return [
    ...isolationMatrix(policies),
    ...difference,
    ...ranked.slice(0, 1),
    ...serviceMatrix(policies),
    ...ranked.slice(1),
  ];
}

function sourceOf(
  { summary, objectives, warmUpUs, horizonUs }: ReportInput,
  ranking: Ranking,
): RankingSource {
  const rows = summary.filter(({ metric, of }) => metric === ranking.metric && of === ranking.of);
  return {
    ranking,
    rowOf: (name) => rows.find(({ policy }) => policy === name),
    limit: limitFor(ranking, objectives),
    failing: objectives.filter(isMissed).map(({ policy }) => policy),
    unitNote:
      ranking.metric === "cost" ? `price × node-hours in ${durationText(horizonUs - warmUpUs)}` : undefined,
  };
}

function rankingText({ label, of, unit, rows }: Ranking): string {
  const values = rows.map(
    ({ name, mean }) => `${name} ${mean === null ? "has no mean" : closeAmountText(mean, unit)}`,
  );
  return `${metricTitle(label, of)}, mean of the runs: ${values.join("; ")}.`;
}

function methodOf({ input, runs, command }: RunReportInput, constant: readonly Ranking[]): Note[] {
  const { policies, replications, seed, warmUpUs, horizonUs, kubernetesVersion } = input;
  const missing = policies.length * replications - runs.length;
  const version = kubernetesVersion === undefined ? "" : `, as in Kubernetes ${kubernetesVersion}`;
  const titles = constant.map(
    ({ label, of, unit, rows }) => `${metricTitle(label, of)} (${closeAmountText(rows[0]?.mean ?? 0, unit)})`,
  );
  return [
    {
      text: `Each policy had ${countText(replications, "run")} of ${durationText(horizonUs - warmUpUs)} with the same arrivals and failures, from seed ${seed}${version}.`,
    },
    ...(missing > 0
      ? [{ text: `${countText(missing, "run")} did not finish.`, health: "degraded" as const }]
      : []),
    {
      text: `Differences from ${policies[0]} are paired by replication. They are called significant at 95 % confidence after Holm's correction for multiple comparisons, or if they are the same in every run.`,
    },
    ...(titles.length > 0
      ? [{ text: `The same for all policies: ${listText(titles, titles.length)}.` }]
      : []),
    { text: "Repeat the comparison in the scenario's folder:", command: command() },
  ];
}
