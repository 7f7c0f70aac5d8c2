/**
 * Formats each run as CSV as soon as it ends, while the worker threads continue with other runs. Little
 * formatting is then left for the end of the experiment, when only the main thread is busy. A run's pods, nodes
 * and events are kept only as CSV text, which takes less memory than objects. Its smaller tables are kept both as
 * text and as objects, and so are the jobs of the first replication, for the report.
 */

import { deflateRawSync } from "node:zlib";
import type { Replication } from "../../base/metrics/replication.ts";
import { rowChunks } from "./csv.ts";
import type { RenderedRun } from "./run-table.ts";
import { runTablesOf } from "./scenario-tables.ts";

/** Each failure of a large cluster repeats the rows of all its nodes and pods, which as text would fill the heap. */
const PLAIN_CHUNKS_MAX = 2;

/** Throws if a value is not finite. */
export function renderRun(run: Replication, firstReplication = 0): RenderedRun {
  const { pods: _pods, nodes: _nodes, events: _events, jobs, ...compact } = run;
  const csv = new Map(runTablesOf([run], true).map((table) => [table.file, packed([...rowChunks(table)])]));
  return { ...compact, ...(jobs && run.replication === firstReplication && { jobs }), csv };
}

function packed(chunks: readonly string[]): readonly (string | Uint8Array)[] {
  if (chunks.length <= PLAIN_CHUNKS_MAX) return chunks;
  // The copy releases the larger buffer of which zlib returns a part.
  return chunks.map((chunk) => new Uint8Array(deflateRawSync(new TextEncoder().encode(chunk), { level: 1 })));
}
