/** `report.html`: from a study's result to the page that lies beside its tables. */
import { existsSync, readFileSync } from "node:fs";
import { assert } from "../assert.js";
import type { Model } from "../cluster/model.js";
import type { ExtraFile } from "../experiment/csv.js";
import { nodePlaces } from "../experiment/told.js";
import type { Replication } from "../metrics/replication.js";
import { pageChunks } from "../report/html.js";
import { type PicturedRun, pageDataOf } from "../report/page-data.js";
import type { StudyResult } from "../report/result.js";
import { VERSION } from "./version.js";

export const REPORT_FILE = "report.html";

export function reportPage(
  result: StudyResult,
  runs: readonly (PicturedRun & Pick<Replication, "warnings">)[],
  { topology }: Model,
  warnings: readonly string[],
): ExtraFile {
  const data = pageDataOf(result, runs, nodePlaces(topology));
  const all = [...new Set([...warnings, ...runs.flatMap((run) => run.warnings)])];
  const parts = { result, data, warnings: all, version: VERSION, script: drawingScript() };
  return { file: REPORT_FILE, chunks: pageChunks(parts) };
}

/** Bundled by `npm run build`; from TypeScript sources (the tests) it is the one in the package's dist folder. */
function drawingScript(): string {
  const beside = new URL("../report/page.js", import.meta.url);
  const built = existsSync(beside) ? beside : new URL("../../dist/report/page.js", import.meta.url);
  assert(existsSync(built), `${built.pathname} is missing: the package is not built (npm run build)`);
  return readFileSync(built, "utf8");
}
