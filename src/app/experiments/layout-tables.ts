/**
 * Writes the result files of a comparison of layouts, which are scenarios that arrange a cluster differently
 * across centres and sites.
 */

import { isChosen } from "../../assessment/challenge/chosen-runs.ts";
import { missedIn } from "../../assessment/choice/layouts/layout-judgement.ts";
import { outcomeOf, shortfallOf } from "../../assessment/choice/layouts/layout-outcomes.ts";
import type { LayoutCell, LayoutsView } from "../../assessment/choice/layouts/layouts-view.ts";
import { type DisplayNames, displayNamesIn } from "../../base/display-names.ts";
import { SECOND } from "../../base/units/time.ts";
import { VERSION } from "../../base/version.ts";
import type { VariantVerdict } from "../../experiments/execution/kind.ts";
import type { Table, TableCell } from "../../experiments/results/columns.ts";
import { writeTables } from "../../experiments/results/csv.ts";
import { withDisplayColumn } from "../../experiments/results/display-column.ts";
import { OBJECTIVES_FILE, objectiveTables } from "../../experiments/results/objective-table.ts";
import type { ResultFile, ResultsFolder } from "../../experiments/results/results-folder.ts";
import { RECOVERY_COLUMNS, RECOVERY_FILE, recoveryCsvRows } from "../../outages/recovery-csv.ts";
import { latencyText, monthlyPriceOf, nodeCountOf, waterfallsOf } from "../../report/layouts.ts";

/** The tables that every result has. */
export const LAYOUT_TABLES = ["layouts.csv", RECOVERY_FILE, "waterfalls.csv", "latencies.csv"];

/** Writes the tables, the other files and manifest.json. Returns the file names, with the manifest first. */
export function writeLayoutResults(
  folder: ResultsFolder,
  view: LayoutsView & { readonly displayNames?: DisplayNames | undefined },
  complete: boolean,
  verdicts: readonly VariantVerdict[],
  others: readonly ResultFile[],
): string[] {
  return writeTables(
    folder,
    [...tablesOf(view), ...objectiveTables(verdicts)].map((table) =>
      withDisplayColumn(table, view.displayNames),
    ),
    (files) => ({ ...manifestOf(view, complete, files), ...displayNamesIn(view) }),
    others,
    [OBJECTIVES_FILE],
  );
}

function tablesOf({ layouts }: LayoutsView): Table[] {
  const variants = layouts.flatMap((layout) => {
    const size = [nodeCountOf(layout), monthlyPriceOf(layout), layout.sketch.currency];
    return layout.cells.map((cell) => ({
      layout: layout.name,
      size: size.map((value) => value ?? null),
      ...cell,
    }));
  });
  return [
    {
      file: "layouts.csv",
      header: [
        ...["layout", "failure", "metric", "of", "unit", "n", "censored", "mean", "ci95Low", "ci95High"],
        ...["nodes", "pricePerMonth", "currency", "replications"],
      ],
      rows: variants.flatMap(({ layout, failure, result, size }) =>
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
          ...size,
          result.replications,
        ]),
      ),
    },
    {
      file: RECOVERY_FILE,
      header: [
        "layout",
        ...RECOVERY_COLUMNS,
        "class",
        "rtoCourse",
        "shortfall",
        "pendingPods",
        "missedObjectives",
      ],
      rows: variants.flatMap((variant) => recoveryRows(variant).map((row) => [variant.layout, ...row])),
    },
    {
      file: "waterfalls.csv",
      header: ["layout", "failure", "until", "workload", "stage", "meanSeconds"],
      rows: variants.flatMap(({ layout, failure, result }) =>
        waterfallsOf(result).flatMap(({ csvName, breakdown }) =>
          breakdown.stages.map(({ stage, us }) => [
            layout,
            failure,
            csvName,
            breakdown.workload,
            stage,
            us / SECOND,
          ]),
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

/** Without `--objectives`, the released column `missed` is empty, although the objectives decide the choice. */
function recoveryRows(cell: LayoutCell): TableCell[][] {
  const { recovery = [] } = cell.result;
  const outcome = outcomeOf(cell);
  const courses = recovery
    .flatMap(({ failures }) => failures)
    .flatMap(({ rows }) => rows.map(({ rto }) => rto?.course ?? null));
  const missed = [...new Set(missedIn(cell).map(({ objective }) => objective.metric))].join(" ");
  return recovery
    .flatMap(recoveryCsvRows)
    .map((row, index) => [
      ...row,
      outcome?.class ?? null,
      courses[index] ?? null,
      shortfallOf(outcome),
      outcome?.capacity.pendingPods ?? null,
      missed,
    ]);
}

function manifestOf(view: LayoutsView, complete: boolean, files: readonly string[]): object {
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
        digests: result.runs
          .filter((run) => !isChosen(run))
          .map((run) => ("digest" in run ? run.digest : "")),
      })),
    })),
  };
}
