/**
 * Finds the columns that may be objectives under a header that is not known. No list of headers has every language, so the
 * cells decide: in a table without an RTO, a column "Hersteltijd" with "15 min" and "4 uur" is probably that RTO.
 */
import type { CsvRow } from "../../../kube/read/csv.ts";
import { isAboutResources, timeFormatOf } from "./columns.ts";
import { durationIn } from "./durations.ts";
import { isBlank, plainCell } from "./plain-cells.ts";

/** Returns their headers, from the tables that lack an RTO or an RPO. */
export function unusedDurationColumns(rows: readonly CsvRow[]): string[] {
  return [...Map.groupBy(rows, ({ file }) => file).values()].flatMap((table) => {
    const { names = [], columnNames = [] } = table[0]?.header ?? {};
    if (columnNames.includes("rto") && columnNames.includes("rpo")) return [];
    return names.filter((header, index) => {
      // In "CPU limit", 500m is no time.
      if (columnNames[index] !== "" || isAboutResources(header)) return false;
      const filled = table.map((row) => row.textAt(index)).filter((text) => !isBlank(text));
      // A bare 0 is as much a size as a time, so the other cells decide.
      const cells = filled.every((text) => text === "0") ? filled : filled.filter((text) => text !== "0");
      const count = cells.filter((text) => isDuration(text, header)).length;
      return count > 0 && 2 * count >= cells.length;
    });
  });
}

export function isDuration(text: string, header: string): boolean {
  // Of a range such as "2-4h", the upper end is enough.
  const end = plainCell("rto", text).replace(/^\d+\s*[-–~]\s*(?=\d+\s*\p{L})/u, "");
  const seconds = durationIn(end, timeFormatOf(header, ""));
  return seconds !== "none" && seconds !== "unclear";
}
