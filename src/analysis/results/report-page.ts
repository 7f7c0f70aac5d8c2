/** Builds report.html, which is written next to the tables. */
import { readFileSync } from "node:fs";
import type { Replication } from "../../base/metrics/replication.js";
import { builtFile } from "../../base/package-files.js";
import { VERSION } from "../../base/version.js";
import type { Model } from "../../cluster/model.js";
import type { ReportData } from "../../report/data/report.js";
import { pageChunks, REPORT_FILE } from "../../report/html.js";
import { type ChartedRun, pageDataOf } from "../../report/page-data.js";
import { reportHtml } from "../../report/report-html.js";
import type { ReportInput } from "../../report/report-input.js";
import type { ExtraFile } from "./csv.js";
import { nodePlaces } from "./report-input.js";

/** The report.html of any command. */
export function reportFile(data: ReportData): ExtraFile {
  return { file: REPORT_FILE, chunks: reportHtml(data, VERSION, drawingScript()) };
}

export function reportPage(
  result: ReportInput,
  runs: readonly (ChartedRun & Pick<Replication, "warnings">)[],
  { topology }: Model,
  warnings: readonly string[],
): ExtraFile {
  const data = pageDataOf(result, runs, nodePlaces(topology));
  const all = [...new Set([...warnings, ...runs.flatMap((run) => run.warnings)])];
  const parts = { result, data, warnings: all, version: VERSION, script: drawingScript() };
  return { file: REPORT_FILE, chunks: pageChunks(parts) };
}

function drawingScript(): string {
  return readFileSync(builtFile("report/page.js"), "utf8");
}
