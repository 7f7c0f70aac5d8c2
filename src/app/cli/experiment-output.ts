/** Formats the results of each kind of experiment as text or as JSON. */
import type { Execution } from "../../analysis/experiments/execute.js";
import { withoutRuns } from "../../analysis/statistics/summary.js";
import { counted } from "../../base/text-table.js";
import { SECOND } from "../../base/units/time.js";
import { VERSION } from "../../base/version.js";
import { listText } from "../../base/words.js";
import { recommendationOf } from "../../report/data/layouts-recommendation.js";
import { type LayoutsView, layoutsTable } from "../../report/layouts.js";
import { REPORT_FILE } from "../../report/report-file-name.js";
import type { Answer } from "../../report/summary/types.js";
import { etcdReportLines } from "../../report/terminal/etcd-report.js";
import { reportLines } from "../../report/terminal/report.js";
import { studyLines } from "../../report/terminal/study.js";
import { joinedSections, type Line } from "../../report/terminal/styles.js";
import { verdictLines } from "../../report/terminal/summary.js";
import { variantVerdictLines } from "../../report/terminal/variant-verdicts.js";
import { headedBlocks, wrapped } from "../../report/terminal/wrap.js";
import type { ExperimentDetails } from "../experiments/open.js";

export function resultLines(
  execution: Execution<ExperimentDetails>,
  showDetails: boolean,
  width: number,
): Line[] {
  const { head, details, verdicts, runs, folder, files } = execution;
  const afterVerdict = ({ verdict }: Answer, lines: readonly Line[]): Line[] =>
    joinedSections([verdictLines(verdict, width), variantVerdictLines(verdicts, width), lines]);
  switch (details?.kind) {
    case undefined:
      return [
        `${head.name}, shard ${head.shard}: ${counted(runs.completed, "run")} in ${folder}`,
        "When all shards have finished, combine them with npx seatrial merge.",
      ];
    case "Scenario":
      return reportLines({ ...details, verdicts, details: showDetails, folder, files, width });
    case "Study":
      return afterVerdict(details.answer, studyLines(details, folder, files, width));
    case "EtcdStudy":
      return afterVerdict(details.answer, etcdReportLines({ result: details.result, folder, files, width }));
    case "Layouts":
      return afterVerdict(details.answer, [
        ...recommendationLines(details.view, width),
        ...wrapped(
          "Mean time to recover without manual action, for each layout and failure. Lost data is listed too.",
          width,
        ),
        ...headedBlocks(layoutsTable(details.view), width),
        ...(files.includes(REPORT_FILE) ? ["", `Report with the causes: ${folder}/${REPORT_FILE}`] : []),
      ]);
  }
}

/** The verdict names the layouts that survive the most failures. This chooses among them, if the results can. */
function recommendationLines(view: LayoutsView, width: number): string[] {
  const { chosen, merits } = recommendationOf(view);
  const names = chosen.map(({ name }) => name).join(" or ");
  return merits.length === 0 ? [] : [...wrapped(`Recommended for ${listText(merits)}: ${names}.`, width), ""];
}

export function jsonDocument({
  head,
  details,
  verdicts,
  runs,
  failed,
  folder,
  files,
}: Execution<ExperimentDetails>): object {
  const { inputs: _, ...identity } = head;
  const variantVerdicts = verdicts.length === 0 ? {} : { objectives: verdicts };
  switch (details?.kind) {
    case undefined:
      return { ...identity, runs: runs.completed, failed, folder, files };
    case "Scenario": {
      const { header, complete, summary, comparison } = details.result;
      const times = { warmUpSeconds: header.warmUpUs / SECOND, horizonSeconds: header.horizonUs / SECOND };
      return {
        seatrial: VERSION,
        ...header,
        ...times,
        complete,
        answer: details.answer,
        objectives: verdicts,
        summary: summary.map(withoutRuns),
        comparison,
        failed,
        folder,
        files,
      };
    }
    case "Study": {
      const { rows, primary, comparison, tornado } = details.summary;
      const tables = {
        cells: details.runs,
        summary: rows.map(withoutRuns),
        primaryComparison: primary,
        comparison,
        tornado,
      };
      return { ...identity, answer: details.answer, ...tables, ...variantVerdicts, folder, files };
    }
    case "EtcdStudy": {
      const { study, complete, summary, comparison } = details.result;
      const { name, question, seed, replications, axes, cells } = study;
      // The statistics code names the compared item `policy`. An EtcdStudy compares variants instead, and its
      // JSON output has them under the key `cell`.
      const byVariant = <Row extends { readonly policy: string }>({ policy, ...row }: Row) => ({
        cell: policy,
        ...row,
      });
      return {
        seatrial: VERSION,
        kind: "EtcdStudy",
        name,
        question,
        seed,
        replications,
        axes,
        cells: cells.map((variant) => variant.name),
        complete,
        answer: details.answer,
        summary: summary.map(withoutRuns).map(byVariant),
        comparison: comparison.map(byVariant),
        failed: details.result.failed,
        ...variantVerdicts,
        folder,
        files,
      };
    }
    case "Layouts":
      // The JSON output keeps the header "a write takes" for the write latency column, because users' scripts
      // may depend on it.
      return { ...layoutsTable(details.view, "a write takes"), answer: details.answer, ...variantVerdicts };
  }
}
