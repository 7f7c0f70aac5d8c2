/** Formats the results of each kind of experiment as text or as JSON. */

import { rankLayouts } from "../../assessment/choice/layouts/layout-ranking.ts";
import { WITH_JUDGEMENT } from "../../assessment/released-reasons.ts";
import { commandLine, withProgram } from "../../base/command-line.ts";
import { displayNamesIn, withDisplayNames } from "../../base/display-names.ts";
import { counted } from "../../base/text-table.ts";
import { withFormerNames } from "../../base/translation.ts";
import { SECOND } from "../../base/units/time.ts";
import { VERSION } from "../../base/version.ts";
import type { Execution } from "../../experiments/execution/execute.ts";
import { folderOfAllShards } from "../../experiments/execution/shard-folders.ts";
import { withoutRuns } from "../../experiments/statistics/summary.ts";
import { variantComparison } from "../../report/comparison/variants.ts";
import { releasedLayoutsTable, requestLatencyOf } from "../../report/layouts.ts";
import { SCENARIO_ANSWER } from "../../report/summary/released-summary.ts";
import { comparisonLines } from "../../report/terminal/comparison.ts";
import { etcdLines } from "../../report/terminal/etcd.ts";
import { layoutLines } from "../../report/terminal/layouts.ts";
import { reportLines } from "../../report/terminal/report.ts";
import type { Line } from "../../report/terminal/styles.ts";
import { tornadoExtras } from "../../report/terminal/tornado.ts";
import type { ExperimentDetails } from "../experiments/open.ts";
import type { Terminal } from "./terminal.ts";

export function resultLines(...input: Parameters<typeof linesOfKind>): Line[] {
  return withDisplayNames(input[0].head.displayNames, () => linesOfKind(...input));
}

function linesOfKind(
  execution: Execution<ExperimentDetails>,
  showDetails: boolean,
  { width, program }: Pick<Terminal, "width" | "program">,
): Line[] {
  const { head, details, verdicts, folder, files } = execution;
  const layout = { width, program, folder, files, showAll: showDetails };
  switch (details?.kind) {
    case undefined:
      return shardLines(execution, program);
    case "Scenario":
      return reportLines({ ...details, details: showDetails, folder, files, width, program });
    case "Study":
      return [
        // The summary of a shard covers only its own runs, and would otherwise look like that of the whole study.
        ...(head.shard === undefined ? [] : [...shardLines(execution, program), ""]),
        ...comparisonLines(variantComparison(details, { folder }), layout, tornadoExtras(details, width)),
      ];
    case "EtcdStudy":
      return etcdLines(details, verdicts, layout);
    case "Layouts":
      return layoutLines(details, verdicts, layout);
  }
}

function shardLines(
  { head, runs, folder, mainFolder }: Execution<ExperimentDetails>,
  program: Terminal["program"],
): Line[] {
  const shards = folderOfAllShards(mainFolder);
  return [
    `${head.name}, shard ${head.shard}: ${counted(runs.completed, "run")} in ${folder}`,
    `When all shards are in ${shards}, combine them: ${withProgram(commandLine(["merge", shards]), program)}`,
  ];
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
        ...displayNamesIn(head),
        ...times,
        complete,
        answer: withFormerNames(details.answer, SCENARIO_ANSWER),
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
        ...(details.tuning && { tuning: details.tuning }),
      };
      return {
        ...identity,
        answer: withFormerNames(details.answer, WITH_JUDGEMENT),
        ...tables,
        ...variantVerdicts,
        folder,
        files,
      };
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
        answer: withFormerNames(details.answer, WITH_JUDGEMENT),
        summary: summary.map(withoutRuns).map(byVariant),
        comparison: comparison.map(byVariant),
        failed: details.result.failed,
        ...variantVerdicts,
        folder,
        files,
      };
    }
    case "Layouts": {
      const yearly = rankLayouts(details.view).ranked.flatMap(({ name, year }) =>
        year ? { layout: name, ...year } : [],
      );
      const requestLatencies = details.view.layouts.flatMap((layout) => {
        const slowest = requestLatencyOf(layout);
        return slowest ? { layout: layout.name, ...slowest } : [];
      });
      return {
        ...releasedLayoutsTable(details.view),
        ...displayNamesIn(head),
        answer: withFormerNames(details.answer, WITH_JUDGEMENT),
        ...variantVerdicts,
        ...(yearly.length > 0 && { yearly }),
        ...(requestLatencies.length > 0 && { requestLatencies }),
      };
    }
  }
}
