/** Everything that `run` and `compare` print about a result. */

import type { ScenarioResults } from "../../assessment/scenario-results.ts";
import { counted } from "../../base/text-table.ts";
import { durationText } from "../../base/units/duration-text.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { CompactResult } from "../../experiments/runner/experiment.ts";
import { separateFailuresOf } from "../../experiments/statistics/failure-runs.ts";
import { serviceTableOf } from "../data/service-table.ts";
import { measuredText } from "../recovery-text.ts";
import { REPORT_FILE } from "../report-file-name.ts";
import type { Summary } from "../summary/types.ts";
import { firstScreenLines } from "./first-screen.ts";
import { isolationLines } from "./isolation.ts";
import { policyScreenLines } from "./policy-screen.ts";
import { ResultView, underFailures } from "./result-view.ts";
import { type Line, styledLines } from "./styles.ts";
import { proseLines, proseWidth } from "./wrap.ts";

export interface ReportParts {
  readonly result: CompactResult;
  readonly model: Model;
  readonly answer: Summary;
  readonly report: ScenarioResults;
  /** Prints the first screen uncut. A comparison also gets its table of all metrics. */
  readonly details: boolean;
  readonly folder: string;
  readonly files: readonly string[];
  readonly width: number;
  /** The shell words that start Seatrial. */
  readonly program?: string | undefined;
  readonly hasTryFixes?: boolean;
}

export function reportLines(parts: ReportParts): Line[] {
  const { result, model, answer, report, details, folder, files, width, program, hasTryFixes } = parts;
  const layout = { width, program, folder, showAll: details };
  if (answer.choice) return policyScreenLines(result, model, answer, { ...layout, files });
  const unfinished = `Incomplete: ${result.replications.length} of ${result.outcomes.length} runs finished.`;
  const question = answer.question === "" ? [] : [`Question: ${answer.question}`];
  const scope = proseLines(details ? [...question, scopeText(result)] : [], proseWidth(width));
  return firstScreenLines(
    answer,
    { ...layout, hasTryFixes },
    {
      serviceTable: serviceTableOf(report, answer, model),
      incomplete: styledLines(result.complete ? [] : [unfinished], "warning"),
      isolation: result.replications.length > 0 ? isolationTableLines(parts) : [],
      files: [...styledLines(scope, "dim"), ...fileLines(parts)],
    },
  );
}

/** The table has means, so it covers only the worst failure if the failures take turns. */
function isolationTableLines({ result, model, answer, width }: ReportParts): Line[] {
  const separateFailures = separateFailuresOf(model);
  const failure = separateFailures.length < 2 ? undefined : answer.recovery?.failures[0]?.failure;
  const shown =
    failure === undefined
      ? result
      : underFailures(result, separateFailures, [{ policy: answer.policy, failure }]);
  const lines = isolationLines(new ResultView(shown), width, false);
  if (failure === undefined || lines.length === 0) return lines;
  return [
    ...styledLines(proseLines([`Under ${failure}, the worst failure:`], proseWidth(width)), "dim"),
    ...lines,
  ];
}

function scopeText({ header, replications }: CompactResult): string {
  const { name, seed, policies, warmUpUs } = header;
  const policyText = policies.length === 1 ? `policy ${policies[0]}` : `${policies.length} policies`;
  const version = header.kubernetesVersion === undefined ? "" : `, Kubernetes ${header.kubernetesVersion}`;
  const measured = measuredText({ ...header, runs: replications });
  const warmUp = warmUpUs === 0 ? "" : ` after ${durationText(warmUpUs)} of warm-up`;
  return `${name}: ${policyText}, ${counted(header.replications, "replication")}, ${measured}${warmUp}, seed "${seed}"${version}`;
}

function fileLines({ folder, files, details }: ReportParts): string[] {
  if (files.length === 0) return [];
  const hasReport = files.includes(REPORT_FILE);
  return [
    ...(hasReport ? [`Report: ${folder}/${REPORT_FILE}`] : []),
    ...(details || !hasReport ? [`CSV files: ${folder}`] : []),
  ];
}
