/** The data of the report that compares scheduling policies. */
import type { Ranking } from "../../base/metrics/ranking.js";
import { groupedBy } from "../../base/units/lists.js";
import { countText, listText } from "../../base/words.js";
import { inputUnder, measuredText, type ReportInput } from "../report-input.js";
import { areObjectivesAssumed, isMissed, objectiveSentences } from "../summary/objectives.js";
import { statedSentences, withPolicy } from "../summary/prose.js";
import { differsFromBaseline, showsDifference } from "../summary/ranking-text.js";
import { isHarmed } from "../summary/services.js";
import { closeAmountText, metricTitle } from "../summary/spread.js";
import { summaryOf } from "../summary/summary.js";
import type { Summary } from "../summary/types.js";
import type { AnyChart } from "./chart-types.js";
import { jobMatrix } from "./compare-jobs.js";
import { isolationMatrix, isolationNumber, type PolicySummary, serviceMatrix } from "./compare-matrices.js";
import { BASELINE_LENGTH_MAX, DETAIL_LENGTH_MAX, splitCharts, splitText } from "./compare-screen.js";
import { tradeOffChart } from "./compare-trade-off.js";
import { waitChart } from "./compare-waits.js";
import { differenceOf, furtherRankings } from "./difference.js";
import { limitFor, objectiveMatrix, objectiveNumber } from "./objective-matrix.js";
import { bestNumbers, type RankingSource, rankingChart, rankingNumbers, varies } from "./ranking-chart.js";
import { type RecoveryData, recoveryOf } from "./recovery.js";
import type { LargeNumber, Note, ReportBase, VerdictData } from "./report.js";
import { type RunReport, type RunReportInput, runReportOf } from "./run.js";
import { titleUnder } from "./run-failures.js";
import { verdictOf } from "./verdict.js";

export interface CompareReport extends ReportBase {
  readonly kind: "compare";
  readonly recovery: RecoveryData | null;
  /** The harm under the baseline and its cause, if the verdict is about the ranking. Otherwise "". */
  readonly baseline: string;
  /** The charts between the verdict and the topology. They are null if the page opens with its recovery table. */
  readonly leading: Readonly<Record<"rankings" | "overview", readonly AnyChart[]>> | null;
  /** The charts beside the topology. */
  readonly panelCharts: readonly AnyChart[];
  /** The sentences for which the first screen has no room. */
  readonly findings: readonly string[];
  /** The other charts of the deciding metrics and the objectives. */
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
  // Like the rankings, the charts describe one failure if the failures take turns.
  const { rankedUnder } = input;
  const ranked = rankedUnder === undefined ? input : { ...inputUnder(input, rankedUnder), rankings };
  const named = (chart: AnyChart): AnyChart => ({ ...chart, title: titleUnder(chart.title, rankedUnder) });
  const further = furtherRankings(input.policies, ranked.summary, rankings);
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
  const outcome = withPolicy(summary.policy, summary.baseline);
  const harm = outcome !== "" && summary.services.some(isHarmed) ? statedSentences(summary.facts) : [];
  const baseline = withPolicy(summary.policy, splitText(harm, BASELINE_LENGTH_MAX).shown);
  const main = [
    ...isolationMatrix(policies, ranked),
    ...mainCharts(
      ranked,
      ranked === input ? policies : policies.map(({ name }) => policySummary(ranked, name)),
      summary,
    ).map(named),
  ];
  const sources = [...rankings, ...varying].map((ranking) => sourceOf(ranked, ranking));
  const overview = [...waitChart(ranked), ...tradeOffChart(sources, input.policies)].map(named);
  const recovery = recoveryOf(input);
  const leading = recovery === null ? splitCharts(main, 0) : { panel: [], rest: main };
  const furtherCharts = varying
    .sort((a, b) => Number(showsDifference(b)) - Number(showsDifference(a)))
    .map((ranking) => named(rankingChart(sourceOf(ranked, ranking), "policy")));
  const { panel, rest: otherCharts } = splitCharts(
    leading.rest.length > 0 ? leading.rest : furtherCharts.splice(0, 1),
    baseline === "" ? 0 : 3,
  );
  const { verdict, rest } = compareVerdict(parts, ranked, policies, reports[0]?.report);
  return {
    kind: "compare",
    name: input.name,
    verdict,
    recovery,
    text: [
      rest,
      outcome,
      ...rankings.map(rankingText),
      ...summary.objectives.map(({ text }) => `Objective ${text}`),
    ],
    baseline,
    leading: recovery === null ? { rankings: leading.panel, overview } : null,
    panelCharts: panel,
    findings: [rest, outcome].filter((text) => text !== ""),
    charts: [
      ...differenceCharts(ranked, further).map(named),
      ...otherCharts,
      ...(recovery === null ? [] : overview),
      ...objectiveMatrix(candidates, "policy", areObjectivesAssumed(input)),
    ],
    furtherCharts,
    policies: reports,
    warnings: [...new Set([...parts.warnings, ...runs.flatMap((run) => run.warnings)])],
    method: methodOf(parts, constant),
  };
}

/** `rest` has the sentences of the summary's verdict for which the page's verdict has no room. */
function compareVerdict(
  parts: RunReportInput,
  ranked: ReportInput,
  policies: readonly PolicySummary[],
  baseline: RunReport | undefined,
): { verdict: VerdictData; rest: string } {
  const { input, summary } = parts;
  const verdict = verdictOf(summary, numbersOf(parts, ranked, policies, baseline), summary.assumptions);
  // The summary ends with the missed objective, which the page must not cut off.
  const missed = verdict.status === "fail" ? objectiveSentences(summary.objectives).slice(0, 1) : [];
  const detail = [...new Set([...missed, ...summary.verdict.sentences])].filter(
    (text) => text !== verdict.headline,
  );
  const { shown, rest } = splitText(detail, DETAIL_LENGTH_MAX);
  const passing = policies.filter(({ input: own }) => !own.objectives.some(isMissed)).length;
  // A bare FAIL would seem to be about the policy that the headline praises.
  const label = verdict.status === "fail" &&
    passing > 0 && { label: `${policies.length - passing} OF ${input.policies.length} FAIL` };
  return { verdict: { ...verdict, ...label, detail: shown }, rest };
}

/** The numbers follow the verdict, which is about isolation rules, the ranking, or the baseline's runs. */
function numbersOf(
  { input, summary }: RunReportInput,
  under: ReportInput,
  policies: readonly PolicySummary[],
  baseline: RunReport | undefined,
): LargeNumber[] {
  const sources = orderedRankings(input, summary).map((ranking) => sourceOf(under, ranking));
  const described = (summary.baseline === "" ? (baseline?.verdict.numbers.slice(0, 2) ?? []) : []).map(
    (number) => ({
      ...number,
      notes: [`with ${summary.policy}`, ...number.notes.slice(0, 2)],
    }),
  );
  const leading = [...isolationNumber(policies), ...described];
  const ranked =
    leading.length === 0
      ? rankingNumbers(sources)
      : bestNumbers(sources).filter(({ label }) => !leading.some((one) => one.label === label));
  // Beside a WARN, a count of the policies that meet the objectives would say that all is well.
  const counts =
    areObjectivesAssumed(input) || summary.verdict.status === "warn"
      ? []
      : objectiveNumber(
          groupedBy(input.objectives, ({ policy }) => policy),
          "Policies",
        );
  const scope = input.rankedUnder === undefined ? [] : [`under ${input.rankedUnder}`];
  const scoped = ranked.map((number) => ({ ...number, notes: [...number.notes, ...scope] }));
  return [...[...leading, ...scoped].slice(0, 4 - counts.length), ...counts];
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

/** The first chart is about the same thing as the headline: Jobs, the deciding metric or the Services. */
function mainCharts(input: ReportInput, policies: readonly PolicySummary[], summary: Summary): AnyChart[] {
  const ranked = orderedRankings(input, summary).map((ranking) =>
    rankingChart(sourceOf(input, ranking), "policy"),
  );
  const leading = summary.baseline === "" ? 0 : 1;
  return [
    ...jobMatrix(policies),
    ...ranked.slice(0, leading),
    ...serviceMatrix(policies),
    ...ranked.slice(leading),
  ];
}

/** Beside a verdict about the baseline, the metrics in which another policy differs from it come first. */
function orderedRankings({ rankings = [] }: ReportInput, { baseline }: Summary): readonly Ranking[] {
  if (baseline !== "") return rankings;
  return rankings.toSorted((a, b) => Number(differsFromBaseline(b)) - Number(differsFromBaseline(a)));
}

/** Two policies are also shown as before, after and difference. */
function differenceCharts(
  { rankings = [], policies, summary }: ReportInput,
  further: readonly Ranking[],
): AnyChart[] {
  const [before = "", after = "", third] = policies;
  if (third !== undefined) return [];
  const difference = differenceOf([before, after], summary, [...rankings, ...further], rankings.length);
  return [{ type: "difference", ...difference, title: `${after} against ${before}` }];
}

function sourceOf(input: ReportInput, ranking: Ranking): RankingSource {
  const { summary, objectives } = input;
  const rows = summary.filter(({ metric, of }) => metric === ranking.metric && of === ranking.of);
  return {
    ranking,
    rowOf: (name) => rows.find(({ policy }) => policy === name),
    limit: limitFor(ranking, objectives),
    failing: objectives.filter(isMissed).map(({ policy }) => policy),
    unitNote: ranking.metric === "cost" ? `price × node-hours in ${measuredText(input)}` : undefined,
  };
}

function rankingText({ label, of, unit, rows }: Ranking): string {
  const values = rows.map(
    ({ name, mean }) => `${name} ${mean === null ? "has no mean" : closeAmountText(mean, unit)}`,
  );
  return `${metricTitle(label, of)}, mean of the runs: ${values.join("; ")}.`;
}

function methodOf({ input, runs, command }: RunReportInput, constant: readonly Ranking[]): Note[] {
  const { policies, replications, seed, kubernetesVersion } = input;
  const missing = policies.length * replications - runs.length;
  const version = kubernetesVersion === undefined ? "" : `, as in Kubernetes ${kubernetesVersion}`;
  const titles = constant.map(
    ({ label, of, unit, rows }) => `${metricTitle(label, of)} (${closeAmountText(rows[0]?.mean ?? 0, unit)})`,
  );
  return [
    {
      text: `Each policy had ${countText(replications, "run")} of ${measuredText(input)} with the same arrivals and failures, from seed ${seed}${version}.`,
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
