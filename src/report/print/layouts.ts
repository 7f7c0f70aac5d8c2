/**
 * A comparison of layouts on paper: its table, without the advice of the terminal.
 *
 * A dossier has several comparisons, each with its own runs and failures, but the study must have one result. Its row therefore
 * has the values of its own runs, which the screen shows too. All rows have only the failures that an objective covers, so that
 * they answer the same question, and "met" is about all of a row's values.
 */

import { outcomeOf } from "../../assessment/choice/layouts/layout-outcomes.ts";
import { rankLayouts } from "../../assessment/choice/layouts/layout-ranking.ts";
import type { LayoutSketch } from "../../assessment/choice/layouts/layout-sketch.ts";
import type { LayoutCell } from "../../assessment/choice/layouts/layouts-view.ts";
import { coversAny } from "../../assessment/judgement/coverage.ts";
import { requirementsIn } from "../../assessment/judgement/judge-scenario.ts";
import { present } from "../../base/assert.ts";
import { termFor } from "../../base/topology-terms.ts";
import { capitalised, countText, listText } from "../../base/words.ts";
import { worstCell } from "../comparison/layout-failures.ts";
import { layoutsComparison } from "../comparison/layouts.ts";
import { markedText } from "../comparison/marks.ts";
import type { FailureResults } from "../data/run-failures.ts";
import type { LayoutsDetails } from "../experiment-details.ts";
import { priceText } from "../layouts.ts";
import type { Summary } from "../summary/types.ts";

export interface PrintedLayouts {
  readonly statement: string;
  /** Set if the study's own layout misses an objective. A comparison can try more failures than the study does. */
  readonly isOwnMissed: boolean;
  /** The size and the price of the study's own layout. */
  readonly study: Pick<LayoutRow, "design" | "cells">;
  /** The other layouts. */
  readonly rows: readonly LayoutRow[];
  readonly notes: readonly string[];
}

export interface LayoutRow {
  readonly name: string;
  readonly design: string;
  /** By the title of their column. */
  readonly cells: Readonly<Record<string, string>>;
  readonly result: string;
}

/** The first of the compared scenarios must be the study. */
export function printedLayouts(details: LayoutsDetails): PrintedLayouts {
  const { ranked } = rankLayouts(details.view);
  const columns = layoutsComparison(details, []).table?.columns ?? [];
  const sizes = columns.filter(({ id }) => id === "nodes" || id === "price");
  const results = columns.find(({ id }) => id === "objectives")?.cells;
  const studyName = present(details.view.layouts[0], "a comparison has layouts").name;
  const layouts = ranked.map((layout, index) => ({
    layout,
    design: designText(layout.sketch),
    size: Object.fromEntries(
      sizes.map(({ title, cells }) => [title, present(cells[index], "each layout has a cell").text]),
    ),
    result: results?.[index],
  }));
  const study = present(
    layouts.find(({ layout }) => layout.name === studyName),
    "every layout is ranked",
  );
  const rows = layouts
    .filter((entry) => entry !== study)
    .map(({ layout, design, size, result }) => ({
      name: layoutTitle(layout.name),
      design,
      cells: { ...size, ...failureCells(layout.cells.flatMap((cell) => cell.worstOf ?? cell)) },
      result: result?.text ?? "not tested",
    }));
  const partial = ranked
    .filter((layout) => priceText(layout) !== "" && layout.sketch.omitsControlPlane)
    .map(({ name }) => (name === studyName ? "this study" : layoutTitle(name)));
  const outcomes = Array.from(
    Map.groupBy(rows, ({ result }) => result),
    ([result, same]) => `${result} with ${listText(same.map(({ name }) => name))}`,
  );
  return {
    statement: `The objectives are ${outcomes.join(", and ")}.`,
    isOwnMissed: study.result?.isMiss === true,
    study: { design: study.design, cells: study.size },
    rows,
    notes: partial.length === 0 ? [] : [`The price leaves out the control plane for ${listText(partial)}.`],
  };
}

/** Returns the cells of the study itself. */
export function studyCells({ recovery }: Summary, byFailure: readonly FailureResults[]): LayoutRow["cells"] {
  if (recovery === null) return {};
  return failureCells(
    byFailure.flatMap(({ failure, input }) =>
      recovery.failures
        .filter((outcome) => outcome.failure === (failure ?? outcome.failure))
        .map((outcome) => ({
          failure: outcome.failure,
          result: { ...input, recovery: [{ ...recovery, failures: [outcome] }] },
        })),
    ),
  );
}

/** Every layout has the same three columns, so that the rows of several comparisons fit into one table. */
function failureCells(cells: readonly LayoutCell[]): LayoutRow["cells"] {
  const terms = cells[0]?.result.terms;
  const byClass = Map.groupBy(coveredCells(cells), (cell) =>
    ["anyCentre", "anySite"].find((name) => name === outcomeOf(cell)?.class),
  );
  const columns = [
    [`${capitalised(termFor("centre", terms))} lost`, byClass.get("anyCentre")],
    [`${capitalised(termFor("site", terms))} lost`, byClass.get("anySite")],
    ["Other failures", byClass.get(undefined)],
  ] as const;
  return Object.fromEntries(
    columns.flatMap(([title, tried]) => {
      if (tried === undefined) return [];
      const cell = worstCell(tried, true);
      return [[title, [cell, ...(cell.below ?? [])].map((line) => markedText(line, {})).join("\n")]];
    }),
  );
}

/** A cell has only the objectives that were evaluated under its failure, so those of all cells count. */
function coveredCells(cells: readonly LayoutCell[]): LayoutCell[] {
  const objectives = cells.flatMap(({ result }) => requirementsIn(result).objectives);
  return cells.filter(({ result }) =>
    coversAny(
      (result.trialFacts.failures ?? []).flatMap(({ classified }) => classified ?? []),
      { ...requirementsIn(result), objectives },
    ),
  );
}

/** The layouts have the names of the files that `init` writes, such as `etcd-2-2-1`. */
function layoutTitle(name: string): string {
  const [first, ...counts] = name.split("-");
  if (first === "etcd") return `etcd as ${counts.join("\u00a0+\u00a0")}`;
  return { standby: "a standby cluster", "cluster-per-centre": "a cluster in each centre" }[name] ?? name;
}

/** For example `1 cluster, etcd 2 + 2 + 1`, with the members in each centre. */
function designText({ sites, clusters = [] }: LayoutSketch): string {
  const voters = sites.flatMap(({ centres }) => centres.map((centre) => centre.voters));
  const etcd = voters.some((count) => count > 0) ? `, etcd ${voters.join("\u00a0+\u00a0")}` : "";
  return countText(Math.max(1, clusters.length), "cluster") + etcd;
}
