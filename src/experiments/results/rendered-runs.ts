/**
 * Formats each run as CSV as soon as it ends, while the worker threads continue with other runs. Little
 * formatting is then left for the end of the experiment, when only the main thread is busy. A run's pods, nodes
 * and events are kept only as CSV text, which takes less memory than objects. Its smaller tables are kept both as
 * text and as objects, and so are the jobs of the first replication, for the report.
 */
import type { Replication } from "../../base/metrics/replication.js";
import { rowChunks } from "./csv.js";
import type { RenderedRun } from "./run-table.js";
import { runTablesOf } from "./scenario-tables.js";

/** Throws if a value is not finite. */
export function renderRun(run: Replication, firstReplication = 0): RenderedRun {
  const { pods: _pods, nodes: _nodes, events: _events, jobs, ...compact } = run;
  const csv = new Map(runTablesOf([run], true).map((table) => [table.file, [...rowChunks(table)]]));
  return { ...compact, ...(jobs && run.replication === firstReplication && { jobs }), csv };
}
