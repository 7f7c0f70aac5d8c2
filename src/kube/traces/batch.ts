/** Importers for traces that have one row per task: Alibaba 2018 and Azure packing. */
import type { TableReader, TraceContext, TraceFormat } from "./format.ts";

/** The values with which the Alibaba trace marks an invalid memory size (trace_2018.md). */
const INVALID_MEMORY: readonly number[] = [-1, 101];

/**
 * The importer for Alibaba's cluster-trace-v2018. Its batch_task.csv has nine columns and no header (see the
 * trace's schema.md).
 */
export const alibaba2018: TraceFormat = {
  name: "alibaba-2018",
  description: "Alibaba's batch tasks of 2018 (cluster-trace-v2018)",
  tasks: "batch_task.csv",
  read: ({ machine, emit, rows }) => ({
    line: (text, cellsOf) => {
      const cells = cellsOf(text);
      if (cells.length !== 9) return rows.bad("", `expected 9 columns, got ${cells.length}`);
      const pods = rows.number(cells[1], "instance_num", 0);
      const start = rows.number(cells[5], "start_time", 0);
      const end = rows.number(cells[6], "end_time", 0, 0);
      // A plan_cpu of 100 is one core. plan_mem is a percentage of a machine's memory.
      const cpu = rows.number(cells[7], "plan_cpu", 0, 0);
      const isInvalid = INVALID_MEMORY.includes(Number(cells[8]));
      if (isInvalid) rows.note("plan_mem is -1 or 101, which means invalid, so the task requests no memory");
      const memory = isInvalid ? 0 : rows.number(cells[8], "plan_mem", 0, 0);
      if (pods === undefined || start === undefined || end === undefined) return;
      if (cpu === undefined || memory === undefined || pods === 0) return;
      // If the end time is not after the start time, the task is treated as still running, unless its status
      // is Terminated.
      emit({
        atSeconds: start,
        seconds: end > start ? end - start : cells[4] === "Terminated" ? 0 : undefined,
        pods,
        cpuMilli: Math.round(cpu * 10),
        memoryMib: Math.round((memory / 100) * machine.memoryMib),
        priority: 0,
      });
    },
    end: () => {},
  }),
};

const SECONDS_PER_DAY = 86_400;

/** The fractions of a machine's cores and memory that a VM type uses. */
interface VmType {
  readonly core: number;
  readonly memory: number;
}

/**
 * The importer for AzureTracesForPacking2020, whose tables vmType and vm must be exported as CSV with
 * headers. A VM type has one row for each hardware generation that supports it, and the first row is used.
 * Times are in days. A VM that outlived the trace has no end time.
 */
export const azurePacking: TraceFormat = {
  name: "azure-packing",
  description: "Azure's VM packing trace (AzureTracesForPacking2020), with its two tables as CSV",
  tasks: "vm.csv",
  read: (context) => azureTasks(context, new Map()),
  types: {
    table: "vmType.csv",
    read: (context) => {
      const types = new Map<string, VmType>();
      const { rows } = context;
      const reader = withHeader(["vmTypeId", "core", "memory"], context, (value) => {
        const core = rows.number(value("core"), "core", 0);
        const memory = rows.number(value("memory"), "memory", 0);
        const id = integerText(value("vmTypeId"));
        if (core !== undefined && memory !== undefined && !types.has(id)) types.set(id, { core, memory });
      });
      return [reader, azureTasks(context, types)];
    },
  },
};

function azureTasks(context: TraceContext, types: ReadonlyMap<string, VmType>): TableReader {
  const { machine, emit, rows } = context;
  return withHeader(["vmTypeId", "starttime", "endtime"], context, (value) => {
    const id = integerText(value("vmTypeId"));
    const type = types.get(id);
    if (type === undefined) return rows.bad("vmTypeId", "expected a VM type from the vmType table", id);
    const start = rows.number(value("starttime"), "starttime", Number.NEGATIVE_INFINITY);
    const end = rows.number(value("endtime"), "endtime", Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY);
    const priority = rows.number(value("priority"), "priority", 0, 0);
    if (start === undefined || end === undefined || priority === undefined) return;
    const from = Math.max(0, start);
    if (end < from) return;
    emit({
      atSeconds: from * SECONDS_PER_DAY,
      seconds: Number.isFinite(end) ? (end - from) * SECONDS_PER_DAY : undefined,
      pods: 1,
      cpuMilli: Math.round(type.core * machine.cpuMilli),
      memoryMib: Math.round(type.memory * machine.memoryMib),
      // In the trace, 0 is high priority and 1 is low. In Kubernetes, a larger value is more important.
      priority: 1 - Math.min(1, priority),
    });
  });
}

/** Removes the ".0" that data frames append to integers in a column with missing values. */
function integerText(text: string | undefined): string {
  return (text ?? "").replace(/\.0+$/, "");
}

/** Reads a table whose first line names its columns, in any order and any case. */
function withHeader(
  required: readonly string[],
  { rows }: TraceContext,
  onRow: (value: (column: string) => string | undefined) => void,
): TableReader {
  let columnIndices: ReadonlyMap<string, number> | undefined;
  return {
    line: (text, cellsOf) => {
      const cells = cellsOf(text);
      if (columnIndices === undefined) {
        const found = new Map(cells.map((name, index) => [name.trim().toLowerCase(), index]));
        columnIndices = found;
        const missing = required.filter((name) => !found.has(name.toLowerCase()));
        if (missing.length > 0) rows.bad("", `expected a header with ${missing.join(", ")}`);
        return;
      }
      const known = columnIndices;
      onRow((column) => cells[known.get(column.toLowerCase()) ?? -1]);
    },
    end: () => {},
  };
}
