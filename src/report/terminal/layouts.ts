/** The terminal output of a comparison of layouts. `--details` adds each failure that shares a column with others. */

import { lossesOf, outcomeOf } from "../../assessment/choice/layouts/layout-outcomes.ts";
import { rankLayouts } from "../../assessment/choice/layouts/layout-ranking.ts";
import type { LayoutsView } from "../../assessment/choice/layouts/layouts-view.ts";
import type { VariantVerdict } from "../../experiments/execution/kind.ts";
import { failureColumn, groupOfOne, STORES_MAX } from "../comparison/layout-failures.ts";
import { layoutsComparison, shownFailureGroups } from "../comparison/layouts.ts";
import { markedText } from "../comparison/marks.ts";
import type { LayoutsDetails } from "../experiment-details.ts";
import { failuresByInterest } from "../layout-failures.ts";
import { type ComparisonLayout, comparisonLines } from "./comparison.ts";
import type { Line } from "./styles.ts";
import { headedBlocks } from "./wrap.ts";

export function layoutLines(
  details: LayoutsDetails,
  verdicts: readonly VariantVerdict[],
  layout: ComparisonLayout,
): Line[] {
  const extras = layout.showAll ? [{ lines: failureLines(details.view, layout.width) }] : [];
  return comparisonLines(layoutsComparison(details, verdicts, layout), layout, extras);
}

function failureLines(view: LayoutsView, width: number): string[] {
  const ranking = rankLayouts(view);
  const alone = shownFailureGroups(ranking, view).flatMap(({ failures }) =>
    failures.length === 1 ? failures : [],
  );
  const hasMoreStores = (failure: string): boolean =>
    view.layouts
      .flatMap(({ cells }) =>
        cells.flatMap((cell) => (cell.failure === failure ? (outcomeOf(cell) ?? []) : [])),
      )
      .some((outcome) => lossesOf(outcome).length > STORES_MAX);
  const rows = failuresByInterest(ranking)
    .filter((failure) => !alone.includes(failure) || hasMoreStores(failure))
    .flatMap((failure) => {
      const column = failureColumn(groupOfOne(failure), ranking, Infinity);
      const stacks = column.cells.map((cell) =>
        [cell, ...(cell.below ?? [])].map((line) => markedText(line, column)),
      );
      return Array.from({ length: Math.max(...stacks.map(({ length }) => length)) }, (_, line) => [
        line === 0 ? failure : "",
        ...stacks.map((stack) => stack[line] ?? ""),
      ]);
    });
  const header = ["FAILURE", ...ranking.ranked.map(({ name }) => name)];
  return rows.length === 0 ? [] : headedBlocks({ header, rows, gap: 2 }, width);
}
