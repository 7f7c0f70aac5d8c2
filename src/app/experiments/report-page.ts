/** Builds report.html, which is written next to the tables. */
import { readFileSync } from "node:fs";
import { type DisplayNames, displayNamesIn } from "../../base/display-names.ts";
import { builtFile } from "../../base/package-files.ts";
import { VERSION } from "../../base/version.ts";
import type { ResultFile } from "../../experiments/results/results-folder.ts";
import type { ReportData } from "../../report/data/report.ts";
import { REPORT_FILE } from "../../report/report-file-name.ts";
import { reportHtml } from "../../report/report-html.ts";

export function reportFile(data: ReportData, displayNames?: DisplayNames): ResultFile {
  const script = readFileSync(builtFile("report/page.js"), "utf8");
  return {
    file: REPORT_FILE,
    chunks: reportHtml({ ...data, ...displayNamesIn(data, { displayNames }) }, VERSION, script),
  };
}
