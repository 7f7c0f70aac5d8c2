/** Traces with a row for each task: Alibaba's of 2018, Azure's for packing, and the Standard Workload Format. */
import type { TableReader, TraceContext, TraceFormat } from "./format.js";

/** cluster-trace-v2018, batch_task.csv: nine columns without a header (schema.md of the trace). */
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
      // 100 is a core; memory is a percentage of a machine's.
      const cpu = rows.number(cells[7], "plan_cpu", 0, 0);
      const memory = rows.number(cells[8], "plan_mem", 0, 0);
      if (pods === undefined || start === undefined || end === undefined) return;
      if (cpu === undefined || memory === undefined || pods === 0) return;
      // A task that had not ended has an end of 0, or one before its start.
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

const SECONDS_A_DAY = 86_400;

/** A machine's share that a type of virtual machine takes. */
interface VmType {
  readonly core: number;
  readonly memory: number;
}

/**
 * AzureTracesForPacking2020: its tables vmType and vm as CSV with headers. A type has a row for each generation of machines
 * that can have it; the first counts. Times are days; a machine that still ran has no end.
 */
export const azurePacking: TraceFormat = {
  name: "azure-packing",
  description: "Azure's virtual machines for packing (AzureTracesForPacking2020), its two tables as CSV",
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
        const id = wholeText(value("vmTypeId"));
        if (core !== undefined && memory !== undefined && !types.has(id)) types.set(id, { core, memory });
      });
      return [reader, azureTasks(context, types)];
    },
  },
};

function azureTasks(context: TraceContext, types: ReadonlyMap<string, VmType>): TableReader {
  const { machine, emit, rows } = context;
  return withHeader(["vmTypeId", "starttime", "endtime"], context, (value) => {
    const id = wholeText(value("vmTypeId"));
    const type = types.get(id);
    if (type === undefined) return rows.bad("vmTypeId", "expected a type of the table vmType", id);
    const start = rows.number(value("starttime"), "starttime", Number.NEGATIVE_INFINITY);
    const end = rows.number(value("endtime"), "endtime", Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY);
    const priority = rows.number(value("priority"), "priority", 0, 0);
    if (start === undefined || end === undefined || priority === undefined) return;
    const from = Math.max(0, start);
    if (end < from) return;
    emit({
      atSeconds: from * SECONDS_A_DAY,
      seconds: Number.isFinite(end) ? (end - from) * SECONDS_A_DAY : undefined,
      pods: 1,
      cpuMilli: Math.round(type.core * machine.cpuMilli),
      memoryMib: Math.round(type.memory * machine.memoryMib),
      // 0 is high and 1 is low there; larger is more important here.
      priority: 1 - Math.min(1, priority),
    });
  });
}

/** Data frames write whole numbers of a column with gaps as 7.0. */
function wholeText(text: string | undefined): string {
  return (text ?? "").replace(/\.0+$/, "");
}

/** A table whose first line names its columns, in any order and case. */
function withHeader(
  required: readonly string[],
  { rows }: TraceContext,
  take: (value: (column: string) => string | undefined) => void,
): TableReader {
  let places: ReadonlyMap<string, number> | undefined;
  return {
    line: (text, cellsOf) => {
      const cells = cellsOf(text);
      if (places === undefined) {
        const found = new Map(cells.map((name, index) => [name.trim().toLowerCase(), index]));
        places = found;
        const missing = required.filter((name) => !found.has(name.toLowerCase()));
        if (missing.length > 0) rows.bad("", `expected a header with ${missing.join(", ")}`);
        return;
      }
      const known = places;
      take((column) => cells[known.get(column.toLowerCase()) ?? -1]);
    },
    end: () => {},
  };
}

const KIB_A_MIB = 1024;

/**
 * Standard Workload Format 2.2 (Feitelson's Parallel Workloads Archive): 18 columns, comments begin with a semicolon, −1 is
 * unknown. A job of more processors than a machine has becomes several pods.
 */
export const swf: TraceFormat = {
  name: "swf",
  description: "any log of the Parallel Workloads Archive, in the Standard Workload Format",
  tasks: "LOG.swf.gz",
  read: ({ machine, emit, rows }) => ({
    line: (text) => {
      const row = text.trim();
      if (row === "" || row.startsWith(";")) return;
      const cells = row.split(/\s+/);
      if (cells.length < 11) return rows.bad("", `expected 18 columns, got ${cells.length}`);
      const at = rows.number(cells[1], "submit time", 0);
      const ran = rows.number(cells[3], "run time", -1);
      const allocated = rows.number(cells[4], "allocated processors", -1);
      const requested = rows.number(cells[7], "requested processors", -1, -1);
      const usedKib = rows.number(cells[6], "used memory", -1);
      const requestedKib = rows.number(cells[9], "requested memory", -1, -1);
      if (at === undefined || ran === undefined || allocated === undefined || requested === undefined) return;
      if (usedKib === undefined || requestedKib === undefined) return;
      const processors = requested > 0 ? requested : allocated;
      // Cancelled before it ran.
      if (ran < 0 || processors <= 0) return;
      const each = Math.min(processors, Math.max(1, Math.floor(machine.cpuMilli / 1000)));
      const kib = Math.max(0, requestedKib > 0 ? requestedKib : usedKib);
      emit({
        atSeconds: at,
        seconds: ran,
        pods: Math.ceil(processors / each),
        cpuMilli: each * 1000,
        memoryMib: Math.round((kib * each) / KIB_A_MIB),
        priority: 0,
      });
    },
    end: () => {},
  }),
};
