/** `seatrial compare FILE FILE…`: scenarios that differ in their layout, each failure of each played alone. */

import { BadInput } from "../../analysis/input/bad-input.js";
import { compileStudy, openScenario } from "../../analysis/input/open-scenario.js";
import type { Table } from "../../analysis/results/columns.js";
import { writeTables } from "../../analysis/results/csv.js";
import { makeFolder, writeKept } from "../../analysis/results/results-folder.js";
import { compareLayouts, type LayoutsResult } from "../../analysis/runner/layouts.js";
import { tableBlocks } from "../../base/text-table.js";
import { SECOND } from "../../base/units/time.js";
import { VERSION } from "../../base/version.js";
import { latencyText, layoutsTable, waterfallsOf } from "../../report/layouts.js";
import { layoutsPage } from "../../report/layouts-page.js";
import type { LayoutsView } from "../../report/layouts-view.js";
import { EXIT } from "./exit.js";
import { interruptible } from "./interrupt.js";
import { poolOf, type RunOptions } from "./options.js";
import type { Terminal } from "./terminal.js";

/** Runs all cells, writes and shows the table, and returns the exit code. */
export async function runLayouts(
  files: readonly string[],
  options: RunOptions,
  terminal: Terminal,
): Promise<number> {
  const opened: Awaited<ReturnType<typeof openScenario>>[] = [];
  for (const file of files) opened.push(await openScenario(file, options, "first"));
  const compiled: Awaited<ReturnType<typeof compileStudy>>[] = [];
  for (const one of opened) compiled.push(await compileStudy(one, options.nodes));
  const names = compiled.map(({ study }) => study.model.name);
  const twice = names.find((name, index) => names.indexOf(name) !== index);
  if (twice !== undefined)
    throw new BadInput([`expected each scenario's metadata.name once, ${twice} is there twice`]);
  const without = compiled.findIndex(({ study }) => study.model.failures.length === 0);
  if (without >= 0)
    throw new BadInput([`${files[without]}: expected failures: each of them is a column of the table`]);
  const folder = options.out ?? "results/layouts";
  makeFolder(folder, terminal.err);
  return interruptible(async ({ signal, exitCode }) => {
    const result = await compareLayouts(
      compiled.map(({ study }) => study),
      {
        ...poolOf(options),
        signal,
        onProgress: (finished, total) => {
          if (options.quiet !== true) terminal.status(`layouts: ${finished} of ${total} runs`);
        },
      },
    );
    terminal.status("");
    const questions = opened.map(({ question }) => question);
    const view = viewOf(result, questions);
    const { complaints } = writeKept(folder, () =>
      writeTables(folder, tablesOf(view), (written) => manifestOf(view, result, written), [
        { file: "report.html", chunks: layoutsPage(view, VERSION) },
      ]),
    );
    if (options.json === true) terminal.out(JSON.stringify(layoutsTable(view), undefined, 2));
    else if (options.quiet !== true) show(view, folder, terminal);
    for (const line of [...complaints, ...result.errors]) terminal.err(line);
    const interrupted = exitCode();
    if (interrupted !== undefined) return interrupted;
    return result.errors.length > 0 ? EXIT.internal : complaints.length > 0 ? EXIT.badInput : EXIT.fine;
  });
}

function viewOf({ rows }: LayoutsResult, questions: readonly string[]): LayoutsView {
  return {
    replications: Math.max(...rows.map(({ study }) => study.replications)),
    layouts: rows.map(({ study, latencies, cells }, index) => {
      const { name, seed, warmUpUs, horizonUs } = study.model;
      const header = { name, seed, warmUpUs, horizonUs, replications: study.replications };
      const policies = study.policies.slice(0, 1).map((policy) => policy.name);
      return {
        name,
        latencies,
        question: questions[index] ?? "",
        cells: cells.map(({ failure, runs, summary }) => ({
          failure,
          result: { ...header, policies, question: "", runs, summary, comparison: [], objectives: [] },
        })),
      };
    }),
  };
}

function show(view: LayoutsView, folder: string, terminal: Terminal): void {
  terminal.out(
    "Until users are served as before, without hands, by failure; what is lost for good or with the source is named.",
  );
  for (const block of tableBlocks(layoutsTable(view), terminal.width)) terminal.out(`\n${block.join("\n")}`);
  terminal.out(`\nThe reasons of each cell: ${folder}/report.html`);
}

/** The figures, and the stages of every cell. */
function tablesOf({ layouts }: LayoutsView): Table[] {
  const cells = layouts.flatMap(({ name, cells: own }) => own.map((cell) => ({ layout: name, ...cell })));
  return [
    {
      file: "layouts.csv",
      header: ["layout", "failure", "metric", "of", "unit", "n", "censored", "mean", "ci95Low", "ci95High"],
      rows: cells.flatMap(({ layout, failure, result }) =>
        result.summary.map(({ metric, of, unit, n, censored, mean, ci95Low, ci95High }) => [
          layout,
          failure,
          metric,
          of,
          unit,
          n,
          censored,
          mean,
          ci95Low,
          ci95High,
        ]),
      ),
    },
    {
      file: "waterfalls.csv",
      header: ["layout", "failure", "until", "workload", "stage", "meanSeconds"],
      rows: cells.flatMap(({ layout, failure, result }) =>
        waterfallsOf(result).flatMap(({ title, ledger }) =>
          ledger.stages.map(({ stage, us }) => [layout, failure, title, ledger.workload, stage, us / SECOND]),
        ),
      ),
    },
    {
      file: "latencies.csv",
      header: ["layout", "centre", "writeMedianSeconds"],
      rows: layouts.flatMap(({ name, latencies }) =>
        latencies.map(({ centre, medianUs }) => [name, centre, medianUs / SECOND]),
      ),
    },
  ];
}

function manifestOf(view: LayoutsView, { complete }: LayoutsResult, files: readonly string[]): object {
  return {
    seatrial: VERSION,
    complete,
    files,
    replications: view.replications,
    layouts: view.layouts.map(({ name, latencies, cells }) => ({
      name,
      write: latencyText(latencies),
      cells: cells.map(({ failure, result }) => ({
        failure,
        digests: result.runs.map((run) => ("digest" in run ? run.digest : "")),
      })),
    })),
  };
}
