/**
 * Finds the totals and subtotals in a table of services. Spreadsheets name a subtotal after its group, as in
 * "Shop Total", but "Order Total" can be a service. A row with such a label is therefore left out only if its numbers
 * are the sums of the rows next to it. In doubt a row is kept with a warning or refused, because a missing service
 * would make a plan too small.
 */
import { type CsvRow, TOTALS } from "../../../kube/read/csv.ts";
import { textsOf } from "./cells.ts";

/** An amount is 0 if its cell is empty or invalid. */
interface Row {
  readonly cells: CsvRow;
  readonly replicas: number;
  readonly millicores: number;
  readonly memoryBytes: number;
}

const TOTAL =
  "(?:grand |sub[- ]?|sous-|eind)?tota(?:l[est]?|les|al)|(?:grand |del|total)?s[uo]mm?[ae]?|(?:gesamt|teil|zwischen)(?:summe|ergebnis)|(?:ins)?gesamt|razem|celkem|yhteensä|összesen|toplam|итого?|всего|[集合小総總总][計计]|汇总|요약|합계";
const LABEL = new RegExp(
  `^(?:${TOTAL})(?![\\p{L}\\d_-])|[\\s(](?:${TOTAL}|ergebnis)[:)*]?$|[小合总總][计計][:：]?$`,
  "iu",
);
const BARE_LABEL = new RegExp(
  `^(?:${TOTAL})(?: (?:g[ée]n[ée]rale?|geral|complessivo|result|min(?:imum)?|max(?:imum)?|\\(.*\\)))?[:：*]?$`,
  "i",
);
/** These words are common in the names of services, so they are a label only in a row that lacks a name or replicas. */
const AGGREGATE = /\s(?:r[ée]sult(?:aa?t|ado)?|risultato|count|average|max|min|anzahl|mittelwert)$/i;

/** A row whose label or numbers suggest a total, and what it is taken for. */
interface PossibleTotal {
  readonly line: number;
  readonly label: string;
  readonly kind: "total" | "service" | "unclear";
}

export function totalsAmong(rows: readonly Row[]): PossibleTotal[] {
  const labelled = rows.filter((row) => labelOf(row) !== "");
  const totals = new Set(labelled.filter(cannotBeService));
  // A sum over several groups is found only after their subtotals.
  for (let before = -1; before < totals.size;) {
    before = totals.size;
    for (const row of labelled) if (!totals.has(row) && isSum(row, rows, totals)) totals.add(row);
  }
  return rows.flatMap((row): PossibleTotal | [] => {
    const [line, label] = [row.cells.line, labelOf(row) || nameOf(row)];
    if (totals.has(row)) return { line, label, kind: "total" };
    const above = sideOf(row, -1, rows, totals);
    const mayBeOutdated = TOTALS.test(label) && above[0] !== undefined && isLarger(row, above[0]);
    if (mayBeOutdated) return { line, label, kind: "unclear" };
    // The sums also give away a label in another language.
    const isSuspect =
      labelled.includes(row) ||
      AGGREGATE.test(label) ||
      (/\s|total/i.test(label) && summedRows(row, above).length > 1);
    return isSuspect ? { line, label, kind: "service" } : [];
  });
}

function cannotBeService(row: Row): boolean {
  const label = labelOf(row);
  if (!/\p{L}/u.test(nameOf(row))) return true;
  // A service can be named "sum". Spreadsheets capitalise their labels.
  return TOTALS.test(label) && (lacksReplicas(row) || (BARE_LABEL.test(label) && !/^[a-z]+$/.test(label)));
}

function isSum(row: Row, rows: readonly Row[], totals: ReadonlySet<Row>): boolean {
  const label = labelOf(row);
  // The total that ends a table may predate an edit. The plainer its label, the fewer of its sums must still hold.
  const isLast = TOTALS.test(label) && row === rows.at(-1);
  const matchesMin = BARE_LABEL.test(label) ? 1 : 2;
  return ([-1, 1] as const).some((step) => {
    const side = sideOf(row, step, rows, totals);
    if (
      isLast &&
      side.length > 1 &&
      side.every(({ replicas }) => replicas < row.replicas) &&
      matchingSums(side, row) >= matchesMin
    )
      return true;
    const group = summedRows(row, side);
    if (group.length !== 1) return group.length > 1;
    // Two services often have the same size, so a group of one must also lie between the rows of totals.
    const beyond = rows[rows.indexOf(row) + 2 * step];
    const hasSubtotals = [...totals].some((one) => !BARE_LABEL.test(labelOf(one)));
    const subject = label.replace(LABEL, "").trim();
    const isNamed =
      subject === "" ? /total/i.test(label) && step < 0 : group.flatMap(plainTextsOf).includes(subject);
    return (hasSubtotals || isNamed) && (beyond === undefined || totals.has(beyond));
  });
}

/** Returns the services above or below a row, from the nearest. */
function sideOf(row: Row, step: 1 | -1, rows: readonly Row[], totals: ReadonlySet<Row>): Row[] {
  const index = rows.indexOf(row);
  const side = step > 0 ? rows.slice(index + 1) : rows.slice(0, index).reverse();
  return side.filter((one) => !totals.has(one));
}

function isLarger(row: Row, other: Row): boolean {
  return (
    row.replicas > other.replicas && row.millicores > other.millicores && row.memoryBytes > other.memoryBytes
  );
}

/** Returns "" if there is no label. It is in the column by which the rows are grouped, which need not be that of the names. */
function labelOf(row: Row): string {
  const [name, texts] = [nameOf(row), plainTextsOf(row)];
  const isIncomplete = name === "" || lacksReplicas(row);
  const candidates = name === "" ? texts : [name, ...texts.slice(0, 1)];
  return candidates.find((text) => LABEL.test(text) || (isIncomplete && AGGREGATE.test(text))) ?? "";
}

function lacksReplicas({ cells, replicas }: Row): boolean {
  return replicas === 0 && !/\d/.test(cells.optionalText("replicas"));
}

/** A table that comes from Markdown has its totals in bold. */
const BOLD = "**";

function nameOf({ cells }: Row): string {
  return cells.optionalText("name").replaceAll(BOLD, "");
}

function plainTextsOf({ cells }: Row): string[] {
  return textsOf(cells).map((text) => text.replaceAll(BOLD, ""));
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

function matchingSums(group: readonly Row[], total: Row): number {
  return [
    total.replicas === group.reduce((sum, { replicas }) => sum + replicas, 0),
    total.millicores > 0 && addsUp(group, total, "millicores", "cpu"),
    total.memoryBytes > 0 && addsUp(group, total, "memoryBytes", "memory"),
  ].filter(Boolean).length;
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
