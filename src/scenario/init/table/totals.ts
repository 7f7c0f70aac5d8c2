/**
 * Finds the totals and subtotals in a table of services. Spreadsheets name a subtotal after its group, as in
 * "Shop Total", but "Order Total" can be a service. A row with such a label is therefore left out only if its numbers
 * are the sums of the rows next to it. In doubt a row is kept, because a missing service would make a plan too small.
 */
import type { CsvRow } from "../../../kube/read/csv.js";

/** An amount is 0 if its cell is empty or invalid. */
interface Row {
  readonly cells: CsvRow;
  readonly replicas: number;
  readonly millicores: number;
  readonly memoryBytes: number;
}

const TOTAL =
  "(?:grand |sub[- ]?|sous-|eind)?tota(?:l[est]?|les|al)|(?:grand |del|total)?s[uo]mm?[ae]?|(?:gesamt|teil|zwischen)(?:summe|ergebnis)|(?:ins)?gesamt|razem|celkem|yhteensä|összesen|toplam|итого?|всего|[集合小総總总][計计]|汇总|요약|합계";
/** These words are also common names of services, so they are no label by themselves. */
const AGGREGATE = "result|ergebnis|r[ée]sultaa?t|resultado|risultato|count|average|max|min|anzahl|mittelwert";
const BARE_LABEL = new RegExp(`^(?:${TOTAL})(?: (?:g[ée]n[ée]rale?|geral|complessivo|result))?:?$`, "i");
const LABEL = new RegExp(
  `^(?:${TOTAL})(?:[\\s:(]|$)|^(?:${AGGREGATE})\\s|[\\s(](?:${TOTAL}|${AGGREGATE})[:)]?$`,
  "i",
);

/** Returns the lines of the totals, and by line the names of the services that may be totals. */
export function totalsAmong(rows: readonly Row[]) {
  const totals = new Set(rows.filter((row) => isTotalByLabel(row, rows)));
  const labelled = rows.filter((row) => labelOf(row) !== undefined);
  const groupOf = (row: Row, step: 1 | -1): readonly Row[] => {
    const index = rows.indexOf(row);
    const side = step > 0 ? rows.slice(index + 1) : rows.slice(0, index).reverse();
    return summedRows(
      row,
      side.filter((one) => !totals.has(one)),
    );
  };
  // A sum over several groups is found only after their subtotals.
  for (let before = -1; before < totals.size; ) {
    before = totals.size;
    for (const row of labelled.filter((one) => !totals.has(one))) {
      const isSum = ([-1, 1] as const).some((step) => {
        const group = groupOf(row, step);
        if (group.length !== 1) return group.length > 1;
        // Two services often have the same size, so a group of one must also lie between the rows of totals.
        const beyond = rows[rows.indexOf(row) + 2 * step];
        const hasSubtotals = [...totals].some((one) => !BARE_LABEL.test(labelOf(one) ?? ""));
        const isNamed = group.flatMap(textsOf).some((text) => labelOf(row)?.replace(LABEL, "") === text);
        return (hasSubtotals || isNamed) && (beyond === undefined || totals.has(beyond));
      });
      if (isSum) totals.add(row);
    }
  }
  // The sums also give away a label in another language.
  const doubtful = rows.filter(
    (row) =>
      !totals.has(row) &&
      (LABEL.test(nameOf(row)) || (/\s|total/i.test(nameOf(row)) && groupOf(row, -1).length > 1)),
  );
  return {
    totals: new Set(Array.from(totals, ({ cells }) => cells.line)),
    doubtful: new Map(doubtful.map((row) => [row.cells.line, nameOf(row)])),
  };
}

function isTotalByLabel(row: Row, rows: readonly Row[]): boolean {
  const label = labelOf(row);
  if (label === undefined) return false;
  // A service can be named "sum". Spreadsheets capitalise their labels.
  if (/^[a-z]+$/.test(label) && row.cells.ok)
    return (
      row.replicas >= rows.reduce((sum, one) => sum + (labelOf(one) === undefined ? one.replicas : 0), 0)
    );
  const isUnnamed = /^\d*$|[^\w\s-]/.test(nameOf(row));
  const isIncomplete = row.replicas * row.millicores * row.memoryBytes === 0 && !row.cells.ok;
  return BARE_LABEL.test(label) || isUnnamed || (isIncomplete && /^(?:grand )?total/i.test(label));
}

/** The label is in the column by which the rows are grouped, which need not be that of the names. */
function labelOf(row: Row): string | undefined {
  const texts = textsOf(row);
  const candidates =
    nameOf(row) === "" ? texts : [nameOf(row), ...texts.slice(0, 1).filter((text) => BARE_LABEL.test(text))];
  return candidates.find((text) => LABEL.test(text));
}

function nameOf({ cells }: Row): string {
  return cells.optionalText("name");
}

function textsOf({ cells }: Row): string[] {
  return cells.header.names.map((_, index) => cells.textAt(index)).filter((text) => text !== "");
}

/** A spreadsheet saves its numbers rounded, as it shows them. */
const ROUNDING = 0.02;

/** Returns the first rows of `others` that add up to all amounts of `total`, or none. */
function summedRows(total: Row, others: readonly Row[]): readonly Row[] {
  if (total.replicas + total.millicores + total.memoryBytes === 0) return [];
  let replicas = 0;
  const last = others.findIndex((other, index) => {
    replicas += other.replicas;
    if (total.replicas > 0 && replicas !== total.replicas) return false;
    const group = others.slice(0, index + 1);
    return addsUp(group, total, "millicores", "cpu") && addsUp(group, total, "memoryBytes", "memory");
  });
  return others.slice(0, last + 1);
}

/** A total may count each row or each replica. A spreadsheet's SUM skips cells with a unit, such as 500m. */
function addsUp(
  group: readonly Row[],
  total: Row,
  amount: "millicores" | "memoryBytes",
  column: string,
): boolean {
  const weights = [
    () => 1,
    (row: Row) => row.replicas,
    (row: Row) => Number(/\d$/.test(row.cells.optionalText(column))),
  ];
  const sums = weights.map((weight) => group.reduce((sum, row) => sum + weight(row) * row[amount], 0));
  return total[amount] === 0 || sums.some((sum) => Math.abs(sum - total[amount]) <= ROUNDING * sum);
}
