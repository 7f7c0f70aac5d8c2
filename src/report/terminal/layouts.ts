/** The terminal's matrix of layouts and failures. The best layouts and the failures that separate them come first. */

import { counted } from "../../base/text-table.js";
import { hasLostData } from "../../outages/recovery-table.js";
import { rankLayouts } from "../layout-ranking.js";
import {
  applicationLatencies,
  cellOf,
  LATENCY_HEADER,
  latencyText,
  outcomeOf,
  shortfallOf,
  timeText,
  valueColumns,
} from "../layouts.js";
import type { LayoutCell, LayoutsView } from "../layouts-view.js";
import { rpoCell } from "../recovery-text.js";
import { NONE } from "./estimates.js";
import type { VariantTables } from "./variant-output.js";
import { headedBlocks, wrapped } from "./wrap.js";

export function layoutTables(view: LayoutsView, width: number): VariantTables {
  const { layouts, shared, unshared } = rankLayouts(view);
  const failureColumn = (header: string) => ({
    header,
    texts: layouts.map((layout) => cellText(cellOf(layout, header))),
  });
  const interestOf = (failure: string): number => {
    const survives = layouts.map(({ outcomes }) =>
      outcomes.some((one) => one.failure === failure && !shortfallOf(one)),
    );
    return !survives.includes(false) ? 0 : survives.includes(true) ? 2 : 1;
  };
  const columns = [
    ...valueColumns(layouts),
    ...shared.toSorted((a, b) => interestOf(b) - interestOf(a)).map(failureColumn),
    ...applicationLatencies(layouts),
    { header: LATENCY_HEADER, texts: layouts.map(({ latencies }) => latencyText(latencies)) },
    ...unshared.map(failureColumn),
  ].filter(({ texts }) => texts.some((text) => text !== NONE));
  const linesOf = (rowsMax: number, columnsMax: number): string[] => {
    const shown = columns.slice(0, columnsMax);
    const rows = layouts
      .slice(0, rowsMax)
      .map(({ name }, row) => [name, ...shown.map(({ texts }) => texts[row] ?? "")]);
    return headedBlocks({ header: ["", ...shown.map(({ header }) => header)], rows }, width);
  };
  const runs = view.replications === 1 ? "one run" : `the worst of ${view.replications} runs`;
  const title = wrapped(`Recovery time (RTO) and data loss (RPO) in ${runs}:`, width);
  return {
    main: [...title, ...linesOf(layouts.length, columns.length)],
    best(rowsMax) {
      // An empty line starts a second block of columns.
      let count = 1;
      while (count < columns.length && !linesOf(rowsMax, count + 1).includes("")) count++;
      const hidden = [
        ...(layouts.length > rowsMax ? [counted(layouts.length - rowsMax, "more layout")] : []),
        ...(columns.length > count ? [counted(columns.length - count, "more column")] : []),
      ];
      return [
        ...title,
        ...linesOf(rowsMax, count),
        ...(hidden.length > 0 ? [`… and ${hidden.join(" and ")}`] : []),
      ];
    },
    further: [],
    caveats: [],
  };
}

function cellText(cell: LayoutCell | undefined): string {
  if (cell === undefined) return NONE;
  const outcome = outcomeOf(cell);
  const loss = outcome?.rows.some(hasLostData)
    ? `, ${outcome.rpo?.censored ? "" : "RPO "}${rpoCell(outcome)}`
    : "";
  return timeText(outcome) + loss;
}
