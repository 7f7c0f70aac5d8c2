/**
 * Splits lines of CSV into cells, for small tables and for traces alike.
 *
 * csv-parse reads every line that contains a quote. A line without one is only split at its separators, which gives the
 * same cells about four times as fast. Working line by line keeps line numbers exact, and keeps a stray quote from
 * swallowing the rest of a file.
 */
import { loadCsvParse } from "./lazy-dependencies.ts";

interface CsvOptions {
  /** Whether whitespace outside quotes is removed from a line that contains a quote. The default is true. */
  readonly trim?: boolean;
}

/** Consecutive lines of a CSV file, without their line endings. */
export class CsvLines {
  readonly #lines: readonly string[];
  readonly #separator: string;
  readonly #options: CsvOptions;
  #quotedCells: ReadonlyMap<string, string[] | undefined> | undefined;

  constructor(lines: readonly string[], separator: string, options: CsvOptions = {}) {
    this.#lines = lines;
    this.#separator = separator;
    this.#options = options;
  }

  /** Returns the cells of one of the lines, or undefined if the line ends inside a quoted cell. */
  cellsOf(line: string): string[] | undefined {
    if (!line.includes('"')) return line.split(this.#separator);
    this.#quotedCells ??= this.#parseQuotedLines();
    return this.#quotedCells.get(line) ?? parseCsvRecord(line, this.#separator, this.#options);
  }

  /**
   * Parses all lines that contain a quote in one call, because setting up the parser costs several times as
   * much as parsing a line. Returns the cells by line text. The map is empty if the lines do not parse as
   * exactly one record each.
   */
  #parseQuotedLines(): ReadonlyMap<string, string[] | undefined> {
    const quoted = this.#lines.filter((line) => line.includes('"'));
    const records = parseRecords(quoted.join("\n"), this.#separator, this.#options);
    if (typeof records === "string" || records.length !== quoted.length) return new Map();
    return new Map(quoted.map((line, index) => [line, records[index]]));
  }
}

/** Returns the cells of one record, which may span lines, or undefined if the text ends inside a quoted cell. */
export function parseCsvRecord(
  text: string,
  separator: string,
  options: CsvOptions = {},
): string[] | undefined {
  const records = parseRecords(text, separator, options);
  if (typeof records !== "string") return records[0];
  // If a quote is misplaced, as in the title `"Shop" in May`, treat the quotes as ordinary characters.
  return records === "unclosed quote" ? undefined : text.split(separator);
}

function parseRecords(
  text: string,
  separator: string,
  { trim = true }: CsvOptions,
): string[][] | "unclosed quote" | "misplaced quote" {
  const { parse, CsvError } = loadCsvParse();
  try {
    return parse(text, {
      delimiter: separator,
      record_delimiter: "\n",
      relax_column_count: true,
      relax_quotes: true,
      trim,
    });
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
    return error.code === "CSV_QUOTE_NOT_CLOSED" ? "unclosed quote" : "misplaced quote";
  }
}
