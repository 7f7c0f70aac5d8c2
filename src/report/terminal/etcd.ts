/** The terminal output of an EtcdStudy. `--details` adds each variant, each client, and a plot of the usual trade-off. */

import { fittedTableLines } from "../../base/text-table.ts";
import { HOUR } from "../../base/units/time.ts";
import { nameText } from "../../base/words.ts";
import type { VariantVerdict } from "../../experiments/execution/kind.ts";
import type { EtcdExperimentResult } from "../../experiments/results/etcd-result.ts";
import { etcdComparison, etcdVariantTable } from "../comparison/etcd.ts";
import type { EtcdDetails } from "../experiment-details.ts";
import { closeAmountText } from "../summary/spread.ts";
import { SummaryIndex } from "../summary-index.ts";
import { type ComparisonLayout, comparisonLines } from "./comparison.ts";
import { comparisonTableSection } from "./comparison-table.ts";
import { NONE } from "./estimates.ts";
import { plotLines } from "./plot.ts";
import type { Line } from "./styles.ts";
import { wrapped } from "./wrap.ts";

export function etcdLines(
  details: EtcdDetails,
  verdicts: readonly VariantVerdict[],
  layout: ComparisonLayout,
): Line[] {
  const { result } = details;
  const { width, showAll } = layout;
  const variants = showAll ? etcdVariantTable(details, verdicts) : undefined;
  return comparisonLines(etcdComparison(details, verdicts), layout, [
    { lines: variants ? comparisonTableSection(variants, width, true).flatMap(({ lines }) => lines) : [] },
    // A study of one variant compares nothing, so its clients are what there is to see.
    { lines: clientLines(result, width), rank: result.study.cells.length === 1 ? 3 : undefined },
    { lines: tradeOffLines(result, width) },
  ]);
}

const CLIENT_COLUMNS = [
  ["Success rate", "answered"],
  ["Median", "latencyP50"],
  ["p99", "latencyP99"],
  ["Outage", "outage"],
  ["Longest", "outageLongest"],
  ["Stale reads", "staleReads"],
  ["Oldest data", "staleAgeMax"],
] as const;

/** The figures are means. A column is left out if it would have only zeros. */
function clientLines({ study, summary }: EtcdExperimentResult, width: number): string[] {
  const index = new SummaryIndex(summary);
  const clients = index.subjects("operations");
  if (clients.length === 0) return [];
  const columns = CLIENT_COLUMNS.filter(([, metric]) => clients.some((of) => index.isNonZero(metric, of)));
  const hasVariants = study.cells.length > 1;
  const rows = study.cells.flatMap(({ name }) =>
    clients.map((of) => [
      ...(hasVariants ? [name] : []),
      nameText(of),
      ...columns.map(([, metric]) => {
        const row = index.row(name, metric, of);
        return row?.mean == null ? NONE : closeAmountText(row.mean, row.unit);
      }),
    ]),
  );
  const labels = [...(hasVariants ? ["VARIANT"] : []), "CLIENT"];
  const header = [...labels, ...columns.map(([title]) => title)];
  return fittedTableLines({ header, rows, labelColumns: labels.length, gap: 2 }, width);
}

const LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
const PLOTTED_VARIANTS_MIN = 3;

/** Plots each variant's write outage against its unnecessary elections, unless one of them is always 0. */
function tradeOffLines({ study: { cells }, summary }: EtcdExperimentResult, width: number): string[] {
  const index = new SummaryIndex(summary);
  if (cells.length < PLOTTED_VARIANTS_MIN || cells.length > LETTERS.length) return [];
  if (!index.isNonZero("falseElections", "group") || !index.isNonZero("writeOutage", "clients")) return [];
  const points = cells.flatMap(({ name, horizonUs, warmUpUs }, variant) => {
    const [x, y] = [index.row(name, "falseElections", "group"), index.row(name, "writeOutage", "clients")];
    const hours = (horizonUs - warmUpUs) / HOUR;
    if (x?.mean == null || y?.mean == null) return [];
    return { name, letter: LETTERS.charAt(variant), x: x.mean / hours, y: y.mean / hours };
  });
  return [
    "Write outage in seconds per hour (y) against unnecessary elections per hour (x)",
    ...plotLines(points, width),
    ...points.flatMap(({ letter, name }) => wrapped(`${letter}  ${name}`, width, "  ")),
  ];
}
