/** Builds report.html, which is written next to the tables. */
import { readFileSync } from "node:fs";
import { type DisplayNames, displayNamesIn } from "../../base/display-names.js";
import { builtFile } from "../../base/package-files.js";
import { VERSION } from "../../base/version.js";
import type { ResultFile } from "../../experiments/results/results-folder.js";
import type { ReportData } from "../../report/data/report.js";
import { REPORT_FILE } from "../../report/report-file-name.js";
import { reportHtml } from "../../report/report-html.js";

export function reportFile(data: ReportData, displayNames?: DisplayNames): ResultFile {
  const script = readFileSync(builtFile("report/page.js"), "utf8");
  return {
    file: REPORT_FILE,
    chunks: reportHtml({ ...data, ...displayNamesIn(data, { displayNames }) }, VERSION, script),
  };
}
