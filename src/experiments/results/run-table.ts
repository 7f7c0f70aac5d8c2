/** Builds a table that has separate rows for each run. */
import { inflateRawSync } from "node:zlib";
import type { CompactRun, Replication } from "../../base/metrics/replication.ts";
import type { Table, TableCell } from "./columns.ts";

/** A run whose rows are already formatted as CSV (rendered-runs.ts). */
export interface RenderedRun extends CompactRun {
  /** The chunks of CSV for each file. Those of a long table are compressed. */
  readonly csv: ReadonlyMap<string, readonly (string | Uint8Array)[]>;
}

export type WritableRun = Replication | RenderedRun;

interface RunTable extends Omit<Table, "rows"> {
  rowsOf(run: Replication): readonly (readonly TableCell[])[];
}

/**
 * Yields the rows of one run at a time, each prefixed with its policy and replication. A last column `cluster` is left
 * out unless the scenario has several clusters.
 */
export function byRuns(
  replications: readonly WritableRun[],
  { file, header, rowsOf, about }: RunTable,
): Table {
  const isCut = header.at(-1) === "cluster" && replications[0]?.clusters === undefined;
  function* rows(): Table["rows"] {
    for (const run of replications) {
      if ("csv" in run) yield* chunksOf(run, file);
      else
        for (const row of rowsOf(run))
          yield [run.policy, run.replication, ...(isCut ? row.slice(0, -1) : row)];
    }
  }
  return { file, header: isCut ? header.slice(0, -1) : header, rows: rows(), ...(about && { about }) };
}

export function* chunksOf({ csv }: RenderedRun, file: string): Iterable<string> {
  for (const chunk of csv.get(file) ?? [])
    yield typeof chunk === "string" ? chunk : new TextDecoder().decode(inflateRawSync(chunk));
}
