/**
 * Formats each run as CSV as soon as it ends, while the workers continue with other runs. That leaves little
 * work after the last run, when all cores but one are idle. Pods and events are kept only as text, which
 * takes less memory than their objects. The short tables are kept in both forms.
 */
import type { Replication } from "../../base/metrics/replication.js";
import type { RunIndex } from "../runner/runs.js";
import { rowChunks } from "./csv.js";
import { type RenderedRun, runTablesOf } from "./scenario-tables.js";

/**
 * Returns a function for the runs of one scenario, which may arrive in any order. It keeps the pods as
 * objects only for the earliest replication so far of the first policy, because the report draws that run. It
 * throws if a value is not finite.
 */
export function runRenderer(): (run: Replication, index: RunIndex) => RenderedRun {
  let first = Number.POSITIVE_INFINITY;
  return (run, { policyIndex, replication }) => {
    const { pods, events: _, ...compact } = run;
    const csv = new Map(runTablesOf([run], true).map((table) => [table.file, [...rowChunks(table)]]));
    if (policyIndex !== 0 || replication > first) return { ...compact, csv };
    first = replication;
    return { ...compact, csv, pods };
  };
}
