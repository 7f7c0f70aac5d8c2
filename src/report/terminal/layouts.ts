/** The terminal's matrix of layouts and failures. The best layouts and the failures that separate them come first. */

import { counted, tableLines } from "../../base/text-table.js";
import { failuresByInterest, isMissedIn, type RatedLayout, rankLayouts } from "../layout-ranking.js";
import {
  applicationLatencies,
  cellOf,
  isReplicatedDifferently,
  LATENCY_HEADER,
  latencyText,
  lossesOf,
  outcomeOf,
  storeName,
  timeText,
  valueColumns,
} from "../layouts.js";
import type { LayoutsView } from "../layouts-view.js";
import { rpoCell } from "../recovery-text.js";
import { NONE } from "./estimates.js";
import type { VariantTables } from "./variant-output.js";
import { headedBlocks, wrapped } from "./wrap.js";

/** One figure of every layout. */
interface Figure {
  readonly header: string;
  readonly texts: readonly string[];
  /** For a failure: the lost data and the Pending pods. A text is "" if there are none. */
  readonly details?: readonly Figure[];
}

const MISSED = "!";

export function layoutTables(view: LayoutsView, width: number): VariantTables {
  const ranking = rankLayouts(view);
  const { ranked } = ranking;
  const hasMisses = ranked.some(({ cells }) => cells.some(isMissedIn));
  const failures = failuresByInterest(ranking).map((failure) => failureFigure(failure, ranked));
  const latencies = [
    ...applicationLatencies(ranked).filter(({ of }) => isReplicatedDifferently(of, ranked)),
    { header: LATENCY_HEADER, texts: ranked.map((layout) => latencyText(layout.latencies)) },
  ];
  const measured = (figures: readonly Figure[]): Figure[] =>
    figures.filter(({ texts }) => texts.some((text) => text !== NONE));
  const runs = view.replications === 1 ? "one run" : `the worst of ${view.replications} runs`;
  const legend = hasMisses ? ` ${MISSED} marks a missed objective.` : "";
  const title = wrapped(`Recovery time (RTO) in ${runs}.${legend}`, width);
  const names = ranked.map(({ name }) => name);
  const rowsOf = (count: number): string[] =>
    rowPerFigure(names, measured([...valueColumns(ranked), ...latencies, ...failures.slice(0, count)]));
  const more = (total: number, shown: number, noun: string): string[] =>
    total > shown ? [counted(total - shown, `more ${noun}`)] : [];
  const hidden = (counts: readonly string[]): string[] =>
    counts.length > 0 ? [`… and ${counts.join(" and ")}`] : [];
  const tables = (main: readonly string[], best: (count: number) => string[]): VariantTables => ({
    main: [...title, ...main],
    best: (count) => [...title, ...best(count)],
    further: [],
    caveats: [],
  });
  // A few layouts fit side by side, which leaves room for many failures.
  if (rowsOf(failures.length).every(({ length }) => length <= width))
    return tables(rowsOf(failures.length), (count) => [
      ...rowsOf(count),
      ...hidden(more(failures.length, count, "failure")),
    ]);
  const columns = measured([...valueColumns(ranked), ...failures, ...latencies]);
  return tables(rowPerLayout(names, columns, width), (rowsMax) => {
    const linesOf = (count: number): string[] =>
      rowPerLayout(names.slice(0, rowsMax), columns.slice(0, count), width);
    // An empty line starts a second block of columns.
    let count = 1;
    while (count < columns.length && !linesOf(count + 1).includes("")) count++;
    return [
      ...linesOf(count),
      ...hidden([...more(names.length, rowsMax, "layout"), ...more(columns.length, count, "column")]),
    ];
  });
}

function rowPerFigure(names: readonly string[], figures: readonly Figure[]): string[] {
  const rows = figures.flatMap(({ header, texts, details = [] }) => [
    [header, ...texts],
    ...details.map((detail) => [`  ${detail.header}`, ...detail.texts.map((text) => text || "0")]),
  ]);
  return tableLines({ header: ["", ...names], rows, gap: 2 });
}

function rowPerLayout(names: readonly string[], figures: readonly Figure[], width: number): string[] {
  const cellText = ({ texts, details = [] }: Figure, row: number): string =>
    [
      texts[row],
      ...details.flatMap(({ header, texts: own }) => (own[row] ? `${header} ${own[row]}` : [])),
    ].join(", ");
  const rows = names.map((name, row) => [name, ...figures.map((figure) => cellText(figure, row))]);
  return headedBlocks({ header: ["", ...figures.map(({ header }) => header)], rows }, width);
}

function failureFigure(failure: string, layouts: readonly RatedLayout[]): Figure {
  const cells = layouts.map((layout) => cellOf(layout, failure));
  const outcomes = cells.map((cell) => cell && outcomeOf(cell));
  const losses = outcomes.map((outcome) => (outcome ? lossesOf(outcome) : []));
  const details = [
    ...[...new Set(losses.flat().map(({ store }) => store))].map((store) => ({
      header: `${storeName({ store })} RPO`,
      texts: losses.map((own) => own.flatMap((one) => (one.store === store ? rpoCell(one) : [])).join()),
    })),
    { header: "Pending", texts: outcomes.map((outcome) => String(outcome?.capacity.pendingPods || "")) },
  ];
  return {
    header: failure,
    texts: cells.map((cell) =>
      cell ? `${isMissedIn(cell) ? `${MISSED} ` : ""}${timeText(outcomeOf(cell))}` : NONE,
    ),
    details: details.filter(({ texts }) => texts.some((text) => text !== "")),
  };
}
