/**
 * Reads the Standard Workload Format 2.2 (www.cs.huji.ac.il/labs/parallel/workload/swf.html). It has 18 columns,
 * comments start with a semicolon, and -1 means unknown. Each job is emitted with one pod for each processor.
 */
import type { RowProblems, TableReader, TraceContext, TraceFormat, TraceTask } from "./format.ts";

export const swf: TraceFormat = {
  name: "swf",
  description: "any log of the Parallel Workloads Archive, in the Standard Workload Format",
  tasks: "LOG.swf.gz",
  isJobLog: true,
  read: (context) => swfReader(context),
};

const KIB_PER_MIB = 1024;
/** The status of a record that covers one part of a job that was swapped out in between. */
const PARTIAL_STATUSES: readonly number[] = [2, 3, 4];

function swfReader({ emit, rows, onMachine }: TraceContext): TableReader {
  /** The last job is held back, because its further parts may follow. */
  let last: { task: TraceTask; readonly isPartial: boolean } | undefined;
  let hasSummaries = false;
  const flush = (): void => {
    if (last !== undefined) emit(last.task);
    last = undefined;
  };
  const readComment = (row: string): void => {
    const [, name, count] = /^;\s*(MaxProcs|MaxNodes)\s*:\s*([1-9]\d*)/.exec(row) ?? [];
    if (name !== undefined) onMachine?.({ [name === "MaxProcs" ? "processors" : "nodes"]: Number(count) });
    hasSummaries ||= /^;\s*Preemption\s*:\s*Double/i.test(row);
  };
  return {
    line: (text) => {
      const row = text.trim();
      if (row === "" || row.startsWith(";")) return readComment(row);
      const cells = row.split(/\s+/);
      if (cells.length < 11) return rows.bad("", `expected 18 columns, got ${cells.length}`);
      const task = taskOf(cells, rows);
      if (task === undefined) return;
      const { atSeconds, seconds = 0, pods, job } = task;
      const isPartial = PARTIAL_STATUSES.includes(Number(cells[10]));
      const same = last?.task.job?.id === job?.id ? last : undefined;
      if (isPartial && (hasSummaries || same?.isPartial === false))
        return rows.note("a partial execution is left out, because another record covers the whole job");
      if (isPartial && same !== undefined) {
        same.task = { ...same.task, seconds: (same.task.seconds ?? 0) + Math.max(0, seconds) };
        return rows.note("a partial execution is added to the run time of its job");
      }
      if (atSeconds < 0) return rows.note("a job without a submit time is left out");
      if (seconds < 0 || pods <= 0)
        return rows.note("a job without a run time or processors is left out, as it probably never ran");
      flush();
      last = { task, isPartial };
    },
    end: flush,
  };
}

/** Unknown times and counts are negative in the result. */
function taskOf(cells: readonly string[], rows: RowProblems): TraceTask | undefined {
  const errors = rows.count;
  const field = (number: number, name: string): number => rows.number(cells[number - 1], name, -1, -1) ?? -1;
  const [id, atSeconds, seconds] = [field(1, "job number"), field(2, "submit time"), field(4, "run time")];
  const [allocated, requested] = [field(5, "allocated processors"), field(8, "requested processors")];
  const [usedKib, requestedKib] = [field(7, "used memory"), field(10, "requested memory")];
  const [requestedSeconds, user] = [field(9, "requested time"), field(12, "user")];
  if (rows.count > errors) return undefined;
  return {
    atSeconds,
    seconds,
    pods: Math.ceil(requested > 0 ? requested : allocated),
    cpuMilli: 1000,
    memoryMib: Math.max(0, requestedKib > 0 ? requestedKib : usedKib) / KIB_PER_MIB,
    priority: 0,
    job: {
      id: String(id),
      user: user < 0 ? undefined : String(user),
      requestedSeconds: requestedSeconds > 0 ? requestedSeconds : undefined,
    },
  };
}
