/**
 * Checks every number on a printed screen against values that a test computes from the CSV files.
 *
 * A test that looks up the numbers it knows would miss a new, false sentence. So each check here crosses out the text that it
 * has accounted for, and any digit that is left at the end is a violation. Nothing here imports from `src`.
 *
 *     const audit = new ScreenAudit(stdout);
 *     audit.table(["three-nodes", "one-zone"], (name, title) => (title === "Nodes" ? nodesOf(name) : undefined));
 *     audit.sentence(`for ${AMOUNT} a month`, () => [priceOf("three-nodes")]);
 *     audit.ignoreNames(["node-1"]);
 *     return audit.violations();
 */
import { readFileSync } from "node:fs";

const DECIMAL = String.raw`\d+(?:,\d{3})*(?:\.\d+)?`;
const DURATION = String.raw`${DECIMAL}(?:µs|ms|[dhms])(?: \d+(?:\.\d+)?[hms]\b)*`;

/** A group of a regular expression that matches a count, a price, a duration or a percentage, with its sign. */
export const AMOUNT = String.raw`((?<![\w.])[-+−]?[€$£]?(?:${DURATION}(?!\w)|${DECIMAL}(?: %| pp)?))`;

/**
 * What a text must show: a number, which agrees if it rounds to the text, or exact words. Durations are in seconds, and
 * percentages are fractions. With `template`, the text has several numbers, and the template has a `#` for each.
 */
export type Expected = number | string | { readonly template: string; readonly values: readonly number[] };

export interface ScreenTable {
  titles: string[];
  /** In the order of the rows. */
  names: string[];
  chosen: string[];
}

const CHOSEN = " ✓";

export class ScreenAudit {
  readonly #screen: string;
  /** What no check has accounted for yet. */
  #rest: string;
  readonly #violations: string[] = [];

  constructor(screen: string) {
    this.#screen = screen;
    this.#rest = screen;
  }

  get lineCount(): number {
    return this.#screen.trimEnd().split("\n").length;
  }

  /**
   * Checks each cell of the table whose rows start with one of `names`, in all of its blocks. `expectedOf` returns undefined
   * for a cell that it does not know, which then may have no digit. The lines of a cell are joined by ` / `. Call this
   * before the other checks. The titles stay unaccounted for.
   */
  table(
    names: readonly string[],
    expectedOf: (name: string, title: string, text: string) => Expected | undefined,
  ): ScreenTable {
    const found: ScreenTable = { titles: [], names: [], chosen: [] };
    let lines = this.#rest.split("\n");
    for (let block = readTable(lines, names); block !== undefined; block = readTable(lines, names)) {
      const { titles, rows, start, end } = block;
      for (const [marked = "", ...cells] of rows)
        for (const [column, text] of cells.entries()) {
          const [name, title = ""] = [marked.replace(CHOSEN, ""), titles[column]];
          this.#compare(text, expectedOf(name, title, text), `${name}, ${title}`);
        }
      found.titles.push(...titles);
      found.names = rows.map(([name = ""]) => name.replace(CHOSEN, ""));
      found.chosen = found.names.filter((_, row) => rows[row]?.[0]?.endsWith(CHOSEN));
      lines = lines.toSpliced(start, end - start, "", `| ${titles.join(" | ")} |`, "");
    }
    this.require(found.names.length > 0, `no table has a row for ${names.join(" or ")}`);
    this.#rest = lines.join("\n");
    return found;
  }

  /**
   * Checks each place that matches `pattern`, in which a space also matches a line break, and returns how many there are.
   * `expectedOf` gets the texts of the groups, and returns what each must show. Digits outside the groups count as constants.
   */
  sentence(pattern: string, expectedOf: (...groups: string[]) => readonly (Expected | undefined)[]): number {
    let count = 0;
    this.#rest = this.#rest.replace(/\s+/g, " ").replace(new RegExp(pattern, "g"), (...match) => {
      const groups: (string | undefined)[] = match.slice(1, -2);
      const expected = expectedOf(...groups.map((text) => text ?? ""));
      for (const [index, text] of groups.entries())
        if (text !== undefined) this.#compare(text, expected[index], `"${match[0]}"`);
      count++;
      return "¤";
    });
    return count;
  }

  /** Accounts for names and constants that contain digits. Call this after the other checks. */
  ignoreNames(names: readonly string[]): void {
    this.sentence(String.raw`(?<![\w.])(?:${anyOf(names)})(?!\w)`, () => []);
  }

  /** Adds a violation of the test's own, such as a row in the wrong place. */
  require(holds: boolean, what: string): void {
    if (!holds) this.#violations.push(what);
  }

  /** Each violation is followed by the screen. */
  violations(): string[] {
    const left = this.#rest.replace(/\s+/g, " ").match(/.{0,30}\d.{0,30}/g) ?? [];
    const all = [...this.#violations, ...left.map((text) => `no check accounts for "${text}"`)];
    return all.length === 0 ? [] : [`${all.join("; ")}\n${this.#screen}`];
  }

  #compare(text: string, expected: Expected | undefined, where: string): void {
    if (expected === undefined ? /\d/.test(text) : !shows(text, expected))
      this.#violations.push(`${where} shows "${text}" instead of ${JSON.stringify(expected)}`);
  }
}

/** The alternatives of a regular expression that matches any of the texts. The longest comes first. */
export function anyOf(texts: readonly string[]): string {
  const escaped = texts.toSorted((a, b) => b.length - a.length).map(RegExp.escape);
  return escaped.join("|") || "(?!)";
}

/** Joins the parts of a cell. */
export function joined(parts: readonly Expected[], separator = ""): Expected {
  const templates = parts.map((part) =>
    typeof part === "object"
      ? part
      : typeof part === "number"
        ? { template: "#", values: [part] }
        : { template: part, values: [] },
  );
  return {
    template: templates.map(({ template }) => template).join(separator),
    values: templates.flatMap(({ values }) => values),
  };
}

export function shows(text: string, expected: Expected): boolean {
  if (typeof expected === "string") return text === expected;
  const { template, values } =
    typeof expected === "number" ? { template: "#", values: [expected] } : expected;
  const pattern = template
    .split("#")
    .map((part) => (part === "" ? "" : anyOf([part])))
    .join(AMOUNT);
  const amounts = new RegExp(`^${pattern}$`).exec(text)?.slice(1);
  return (
    amounts?.length === values.length &&
    amounts.every((amount, index) => {
      const { value, step } = amountOf(amount);
      return Math.abs(value - (values[index] ?? Number.NaN)) <= (step / 2) * (1 + 1e-6);
    })
  );
}

const SECONDS: Readonly<Record<string, number>> = { d: 86_400, h: 3_600, m: 60, s: 1, ms: 1e-3, µs: 1e-6 };

/** `step` is the value of the last digit. A duration that ends in minutes or hours is exact to the second. */
export function amountOf(text: string): { value: number; step: number } {
  const parts = [...text.replaceAll(",", "").matchAll(/(\d+(?:\.(\d+))?)(µs|ms|[dhms]| %| pp)?/g)].map(
    ([, digits, decimals = "", unit]) => {
      const scale = unit === undefined ? 1 : (SECONDS[unit] ?? 0.01);
      return { value: Number(digits) * scale, step: Math.min(1, scale) / 10 ** decimals.length };
    },
  );
  const size = parts.reduce((sum, { value }) => sum + value, 0);
  return { value: /^[-−]/.test(text) ? -size : size, step: parts.at(-1)?.step ?? 0 };
}

/** Columns are separated by two or more spaces in every line. A title can take several lines. */
function readTable(lines: readonly string[], names: readonly string[]) {
  const isRow = (line = ""): boolean =>
    names.some((name) => line.replace(CHOSEN, "").startsWith(`${name}  `));
  const firstRow = lines.findIndex((line) => isRow(line));
  if (firstRow < 1) return undefined;
  let [start, end] = [firstRow - 1, firstRow];
  while (lines[start - 1]?.startsWith("    ")) start--;
  while (isRow(lines[end]) || lines[end]?.startsWith("    ")) end++;
  const block = lines.slice(start, end);
  const width = Math.max(...block.map(({ length }) => length));
  const mask = Array.from({ length: width }, (_, position) =>
    block.some((line) => (line[position] ?? " ") !== " ") ? "x" : " ",
  );
  const spans = [...mask.join("").matchAll(/x+(?: x+)*/g)];
  const cells = block.map((line) =>
    spans.map(({ index, 0: { length } }) => line.slice(index, index + length).trim()),
  );
  const header = cells.slice(0, firstRow - start);
  const titles = spans.map((_, column) => header.flatMap((line) => line[column] || []).join(" "));
  const rows: string[][] = [];
  for (const line of cells.slice(header.length)) {
    const above = line[0] === "" ? rows.pop() : undefined;
    rows.push(above?.map((text, column) => [text, line[column]].filter(Boolean).join(" / ")) ?? line);
  }
  return { titles: titles.slice(1), rows, start, end };
}

export type CsvRow = Readonly<Record<string, string>>;

export function readCsv(path: string): CsvRow[] {
  const records: string[][] = [[]];
  const fields = readFileSync(path, "utf8").matchAll(/(?:"((?:[^"]|"")*)"|([^,\r\n]*))(,|\r?\n)/g);
  for (const [, quoted, plain = "", separator] of fields) {
    records.at(-1)?.push(quoted?.replaceAll('""', '"') ?? plain);
    if (separator !== ",") records.push([]);
  }
  const [header = [], ...rows] = records.slice(0, -1);
  return rows.map((row) => Object.fromEntries(header.map((title, column) => [title, row[column] ?? ""])));
}

/** The rows that have all of these values. */
export function where(rows: readonly CsvRow[], values: CsvRow): CsvRow[] {
  return rows.filter((row) => Object.entries(values).every(([column, value]) => row[column] === value));
}

/** The numbers of a column, without its empty cells. */
export function numbersOf(rows: readonly CsvRow[], column: string): number[] {
  return rows.flatMap((row) => {
    const text = row[column];
    if (text === undefined) throw new Error(`the file has no column ${column}`);
    return text === "" ? [] : Number(text);
  });
}
