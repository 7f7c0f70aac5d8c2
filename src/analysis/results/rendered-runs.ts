/**
 * Runs that become CSV as they end, while the workers go on with others. Little is then left to do after the last one, when all cores
 * but one stand still. Pods and events are kept as text alone, in less memory than their objects take; the short tables are kept both ways.
 */
import type { Replication } from "../../base/metrics/replication.js";
import type { RunIndex } from "../runner/runs.js";
import { rowChunks } from "./csv.js";
import { type RenderedRun, runTablesOf } from "./scenario-tables.js";

/**
 * For the cells of one study, in any order. Pods stay objects, too, where the report may draw them: in the first policy's first run,
 * of those that have ended. Throws where a figure is none.
 */
export function runRenderer(): (run: Replication, cell: RunIndex) => RenderedRun {
  let first = Number.POSITIVE_INFINITY;
  return (run, { policyIndex, replication }) => {
    const { pods, events: _, ...figures } = run;
    const csv = new Map(runTablesOf([run], true).map((table) => [table.file, [...rowChunks(table)]]));
    if (policyIndex !== 0 || replication > first) return { ...figures, csv };
    first = replication;
    return { ...figures, csv, pods };
  };
}
