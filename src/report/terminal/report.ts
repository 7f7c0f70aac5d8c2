/** Everything that `run` and `compare` print about a result. */

import type { CompactResult } from "../../analysis/runner/experiment.js";
import type { Verdict } from "../../analysis/runner/objectives.js";
import { counted } from "../../base/text-table.js";
import { durationText } from "../../base/units/duration-text.js";
import type { Model } from "../../cluster/model.js";
import { REPORT_FILE } from "../html.js";
import type { ReportInput } from "../report-input.js";
import { isolationLines } from "./isolation.js";
import { differenceLines, metricTableLines } from "./metric-tables.js";
import { ResultView } from "./result-view.js";
import { stageLines } from "./stages.js";
import { summaryBlocks } from "./summary.js";
import { timelineLines } from "./timeline.js";

export interface ReportParts {
  readonly result: CompactResult;
  readonly model: Model;
  readonly verdicts: readonly Verdict[];
  /** The same result in the form that the summary functions take. */
  readonly summaryInput: ReportInput;
  /** Also prints all metrics, the differences, the recovery stages and the timeline. */
  readonly details: boolean;
  readonly folder: string;
  readonly files: readonly string[];
  readonly width: number;
}

export function reportLines(parts: ReportParts): string[] {
  const { result, model, verdicts, summaryInput, details, folder, files, width } = parts;
  const view = new ResultView(result);
  const summary = result.replications.length === 0 ? [] : summaryBlocks(summaryInput, view, width);
  const sections =
    result.replications.length === 0 || !details
      ? []
      : [
          metricTableLines(view, width),
          differenceLines(view, width),
          stageLines(view, width),
          timelineLines(result, model, width),
          verdictLines(verdicts, result.study.policies),
        ];
  const isolation = result.replications.length === 0 ? [] : isolationLines(view, width, details);
  const all = [headLines(result), ...summary, isolation, ...sections, fileLines(folder, files, details)];
  return all
    .filter((lines) => lines.length > 0)
    .flatMap((lines, index) => (index === 0 ? lines : ["", ...lines]));
}

function headLines({ study, replications, complete, outcomes }: CompactResult): string[] {
  const { name, seed, policies, warmUpUs, horizonUs } = study;
  const policyText = policies.length === 1 ? `policy ${policies[0]}` : `${policies.length} policies`;
  const measured = durationText(horizonUs - warmUpUs);
  const warmUp = warmUpUs === 0 ? "" : ` after ${durationText(warmUpUs)} of warm-up`;
  const head = `${name}: ${policyText}, ${counted(study.replications, "replication")}, ${measured}${warmUp}, seed "${seed}"`;
  return [
    head,
    ...(complete ? [] : [`Incomplete: ${replications.length} of ${outcomes.length} runs finished.`]),
  ];
}

/** Missed objectives come first, because they need action. */
function verdictLines(verdicts: readonly Verdict[], policies: readonly string[]): string[] {
  if (verdicts.length === 0) return [];
  const missed = verdicts.filter(({ met }) => !met);
  const lines = [...missed, ...verdicts.filter(({ met }) => met)].map(({ met, judged, policy, detail }) => {
    const policyText = policies.length === 1 ? "" : `${policy}: `;
    return `  ${met ? "met   " : judged === false ? "–     " : "MISSED"}  ${policyText}${detail}`;
  });
  return ["Objectives", ...lines];
}

function fileLines(folder: string, files: readonly string[], details: boolean): string[] {
  if (files.length === 0) return [];
  if (details) return [`Written to ${folder}: ${files.join(", ")}`];
  const more = "Add --details to print all metrics and the recovery stages.";
  if (!files.includes(REPORT_FILE)) return [`CSV files: ${folder}`, more];
  return [`Report: ${folder}/${REPORT_FILE} (CSV files in the same folder)`, more];
}
