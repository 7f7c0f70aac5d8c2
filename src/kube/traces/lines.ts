/** Feeds a trace file to its reader line by line. Only one chunk of the file is in memory at a time. */
import {
  REPLACEMENT_CHARACTER,
  type StreamDecoder,
  streamDecoder,
  undecodedMessage,
} from "../../base/units/text.ts";
import { CsvLines } from "../read/csv-lines.ts";
import type { RowProblems, TableReader } from "./format.ts";

/** Splits chunks of UTF-8 or UTF-16 into lines. It skips empty lines, and keeps the line number in `rows` up to date. */
export class LineFeeder {
  readonly #onLine: TableReader["line"];
  readonly #rows: RowProblems;
  #decoder: StreamDecoder | undefined;
  #incompleteLine = "";

  constructor(file: string, rows: RowProblems, onLine: TableReader["line"]) {
    this.#onLine = onLine;
    this.#rows = rows;
    rows.begin(file);
  }

  write(chunk: Uint8Array): void {
    this.#decoder ??= streamDecoder(chunk);
    const text = this.#incompleteLine + this.#decoder.decode(chunk, { stream: true });
    // A carriage return at the end of the chunk is held back, because a line feed may follow it.
    const lines = text.includes("\r") ? text.split(/\r\n|\n|\r(?!$)/) : text.split("\n");
    this.#incompleteLine = lines.pop() ?? "";
    this.#feed(lines);
  }

  end(): void {
    const last = this.#incompleteLine + (this.#decoder?.decode() ?? "");
    if (last !== "") this.#feed([last.replace(/\r$/, "")]);
  }

  #feed(lines: readonly string[]): void {
    const csv = new CsvLines(lines, ",");
    // Treat an unclosed quote as an ordinary character, because a record of a trace never spans lines.
    const cellsOf = (line: string): string[] => csv.cellsOf(line) ?? line.split(",");
    for (const line of lines) {
      this.#rows.nextLine();
      if (line.includes(REPLACEMENT_CHARACTER)) this.#rows.refuse("", undecodedMessage());
      else if (line !== "") this.#onLine(line, cellsOf);
    }
  }
}
