/** Everything that `run` and `compare` print about a result. */

import { counted } from "../../base/text-table.js";
import { durationText } from "../../base/units/duration-text.js";
import type { Model } from "../../cluster/model/model.js";
import type { CompactResult } from "../../experiments/runner/experiment.js";
import type { Verdict } from "../../experiments/runner/objectives.js";
import { failureOfRun, separateFailuresOf } from "../../experiments/statistics/failure-runs.js";
import { summarise } from "../../experiments/statistics/summary.js";
import { POLICIES_FILE } from "../policies-csv.js";
import { measuredText } from "../recovery-text.js";
import { REPORT_FILE } from "../report-file-name.js";
import type { Summary } from "../summary/types.js";
import { firstScreenLines } from "./first-screen.js";
import { isolationLines } from "./isolation.js";
import { differenceLines, metricTableLines } from "./metric-tables.js";
import { policyScreenLines } from "./policy-screen.js";
import { ResultView } from "./result-view.js";
import { stageLines } from "./stages.js";
import { joinedSections, type Line, styledLines } from "./styles.js";
import { detailSections } from "./summary.js";
import { timelineLines } from "./timeline.js";
import { verdictDetailLines } from "./variant-verdicts.js";
import { proseWidth, wrapped } from "./wrap.js";

export interface ReportParts {
  readonly result: CompactResult;
  readonly model: Model;
  readonly verdicts: readonly Verdict[];
  readonly answer: Summary;
  /** Also prints all metrics, the differences, the recovery stages and the timeline. */
  readonly details: boolean;
  readonly folder: string;
  readonly files: readonly string[];
  readonly width: number;
  /** The shell words that start Seatrial. */
  readonly program?: string | undefined;
  readonly hasTryFixes?: boolean;
}

export function reportLines({
  result,
  model,
  verdicts,
  answer,
  details,
  folder,
  files,
  width,
  program,
  hasTryFixes,
}: ReportParts): Line[] {
  if (answer.choice)
    return policyScreenLines(result, model, answer, { width, program, folder, files, showAll: details });
  const hasRuns = result.replications.length > 0;
  const layout = { width, program, folder, hasTryFixes };
  const unfinished = `Incomplete: ${result.replications.length} of ${result.outcomes.length} runs finished.`;
  const incomplete = styledLines(result.complete ? [] : [unfinished], "warning");
  const failure = answer.rankedUnder ?? answer.recovery?.failures[0]?.failure;
  const { narrowed, title } = underFailure(result, separateFailuresOf(model), failure);
  const view = new ResultView(narrowed);
  const dim = (text: string): Line[] => styledLines(wrapped(text, proseWidth(width), "  "), "dim");
  const titled = (lines: readonly Line[]): Line[] => (lines.length === 0 ? [] : [...dim(title), ...lines]);
  const isolation = hasRuns ? isolationLines(view, width, details) : [];
  if (!details)
    return firstScreenLines(answer, layout, {
      incomplete,
      isolation: titled(isolation),
      files: fileLines(folder, files),
    });
  const [verdict = [], ...summary] = detailSections(answer, layout);
  const tables = hasRuns
    ? [
        isolation,
        metricTableLines(view, width),
        differenceLines(view, width),
        stageLines(view, width),
        timelineLines(narrowed, model, width),
        objectiveLines(verdicts, result.header.policies, width),
      ]
    : [];
  return joinedSections([
    [...verdict, ...incomplete],
    ...summary.slice(0, -1),
    titled(joinedSections(tables)),
    summary.at(-1) ?? [],
    [
      ...dim(answer.question === "" ? "" : `Question: ${answer.question}`),
      ...dim(scopeText(result)),
      ...wrapped(files.length === 0 ? "" : `Written to ${folder}: ${files.join(", ")}`, width, "  "),
    ],
  ]);
}

/** The tables of means cover one failure, if the failures take turns. */
function underFailure(
  result: CompactResult,
  separateFailures: readonly string[],
  failure: string | undefined,
): { narrowed: CompactResult; title: string } {
  if (separateFailures.length < 2) return { narrowed: result, title: "" };
  const replications = result.replications.filter(
    ({ replication }) => failureOfRun(replication, separateFailures) === failure,
  );
  const { rows, comparison } = summarise(result.header.policies, replications);
  return {
    narrowed: { ...result, replications, summary: rows, comparison },
    title: `Under ${failure}, the worst failure:`,
  };
}

function scopeText({ header, replications }: CompactResult): string {
  const { name, seed, policies, warmUpUs } = header;
  const policyText = policies.length === 1 ? `policy ${policies[0]}` : `${policies.length} policies`;
  const version = header.kubernetesVersion === undefined ? "" : `, Kubernetes ${header.kubernetesVersion}`;
  const measured = measuredText({ ...header, runs: replications });
  const warmUp = warmUpUs === 0 ? "" : ` after ${durationText(warmUpUs)} of warm-up`;
  return `${name}: ${policyText}, ${counted(header.replications, "replication")}, ${measured}${warmUp}, seed "${seed}"${version}`;
}

/** Lists every objective for each subject and policy. Missed ones come first, because they need action. */
function objectiveLines(verdicts: readonly Verdict[], policies: readonly string[], width: number): Line[] {
  if (verdicts.length === 0) return [];
  const sorted = verdicts.toSorted((a, b) => Number(a.met) - Number(b.met));
  return [
    "Objectives",
    ...sorted.flatMap((one) => verdictDetailLines(one, policies.length === 1 ? "" : one.policy, width)),
  ];
}

function fileLines(folder: string, files: readonly string[]): string[] {
  if (files.length === 0) return [];
  return [
    ...(files.includes(POLICIES_FILE) ? [`Table:  ${folder}/${POLICIES_FILE}`] : []),
    files.includes(REPORT_FILE) ? `Report: ${folder}/${REPORT_FILE}` : `CSV files: ${folder}`,
  ];
}
