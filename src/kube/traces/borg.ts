/** Tasks from the events of Google's Borg cells: an event for each step of a task's life, in order of time. */
import type { TraceContext, TraceFormat, TraceTask } from "./format.js";

/** Both traces begin 600 s after their time 0, which stands for "before the trace". */
const STARTS_US = 600e6;

type Step = "submit" | "schedule" | "evict" | "end" | "other";

interface TaskEvent {
  readonly task: string;
  readonly atUs: number;
  readonly step: Step;
  /** Shares of the largest machine. */
  readonly cpu: number;
  readonly memory: number;
  readonly priority: number;
}

interface OpenTask {
  readonly submittedUs: number;
  readonly cpu: number;
  readonly memory: number;
  readonly priority: number;
  /** undefined: waits. */
  startedUs: number | undefined;
  ranUs: number;
}

/** Memory grows with the tasks that are there at one time. An evicted task counts once, with all the time that it ran. */
class BorgTasks {
  readonly #open = new Map<string, OpenTask>();
  readonly #context: TraceContext;

  constructor(context: TraceContext) {
    this.#context = context;
  }

  take({ task, atUs, step, cpu, memory, priority }: TaskEvent): void {
    if (step === "other") return;
    let open = this.#open.get(task);
    if (open === undefined) {
      // Its beginning is not in the trace: it cannot be said how long it ran.
      if (step === "end" || step === "evict") return;
      open = { submittedUs: atUs, cpu, memory, priority, startedUs: undefined, ranUs: 0 };
      this.#open.set(task, open);
    }
    if (step === "schedule") open.startedUs ??= atUs;
    if (step !== "end" && step !== "evict") return;
    if (open.startedUs !== undefined) open.ranUs += Math.max(0, atUs - open.startedUs);
    open.startedUs = undefined;
    if (step === "evict") return;
    this.#open.delete(task);
    // Given up before it ever ran.
    if (open.ranUs > 0) this.#context.emit(this.#taskOf(open, open.ranUs));
  }

  end(): void {
    for (const open of this.#open.values()) this.#context.emit(this.#taskOf(open, undefined));
    this.#open.clear();
  }

  #taskOf({ submittedUs, cpu, memory, priority }: OpenTask, ranUs: number | undefined): TraceTask {
    const { machine } = this.#context;
    return {
      atSeconds: Math.max(0, submittedUs - STARTS_US) / 1e6,
      seconds: ranUs === undefined ? undefined : ranUs / 1e6,
      pods: 1,
      cpuMilli: Math.round(cpu * machine.cpuMilli),
      memoryMib: Math.round(memory * machine.memoryMib),
      priority,
    };
  }
}

/** SUBMIT, SCHEDULE, EVICT, FAIL, FINISH, KILL, LOST, UPDATE_PENDING, UPDATE_RUNNING. */
const STEPS_2011: readonly Step[] = [
  "submit",
  "schedule",
  "evict",
  "end",
  "end",
  "end",
  "end",
  "other",
  "other",
];

/** clusterdata-2011-2, task_events: 13 columns without a header (format and schema document of the trace, version 2.1). */
export const google2011: TraceFormat = {
  name: "google-2011",
  description: "Google's Borg cell of 2011 (clusterdata-2011-2)",
  tasks: "task_events/part-*.csv.gz",
  read: (context) => {
    const tasks = new BorgTasks(context);
    const { rows } = context;
    return {
      line: (text, cellsOf) => {
        const cells = cellsOf(text);
        if (cells.length !== 13) return rows.bad("", `expected 13 columns, got ${cells.length}`);
        const [time, , job, index, , type, , , rank, cpuShare, memoryShare] = cells;
        const atUs = rows.number(time, "time", 0);
        const step = stepOf(type, STEPS_2011, "event type", context);
        const priority = rows.number(rank, "priority", 0, 0);
        const cpu = rows.number(cpuShare, "CPU request", 0, 0);
        const memory = rows.number(memoryShare, "memory request", 0, 0);
        if (atUs === undefined || step === undefined) return;
        if (priority === undefined || cpu === undefined || memory === undefined) return;
        tasks.take({ task: `${job}/${index}`, atUs, step, cpu, memory, priority });
      },
      end: () => tasks.end(),
    };
  },
};

/** SUBMIT, QUEUE, ENABLE, SCHEDULE, EVICT, FAIL, FINISH, KILL, LOST, UPDATE_PENDING, UPDATE_RUNNING. */
const STEPS_2019: readonly Step[] = [
  ...([
    "submit",
    "other",
    "other",
    "schedule",
    "evict",
    "end",
    "end",
    "end",
    "end",
    "other",
    "other",
  ] as const),
];

type Values = (column: string) => string | undefined;

/**
 * clusterdata-2019, instance_events as BigQuery exports it: CSV with a header, or an object a line. Rows in order of time
 * (ORDER BY time). Instances of alloc sets hold room for others and are left out.
 */
export const google2019: TraceFormat = {
  name: "google-2019",
  description: "Google's Borg cells of 2019 (clusterdata-2019), exported from BigQuery in order of time",
  tasks: "instance_events.csv or .json",
  read: (context) => {
    const tasks = new BorgTasks(context);
    const { rows } = context;
    let header: ReadonlyMap<string, number> | undefined;
    const take = (value: Values): void => {
      const atUs = rows.number(value("time"), "time", 0);
      const step = stepOf(value("type"), STEPS_2019, "type", context);
      const priority = rows.number(value("priority"), "priority", 0, 0);
      const cpu = rows.number(value("resource_request.cpus"), "resource_request.cpus", 0, 0);
      const memory = rows.number(value("resource_request.memory"), "resource_request.memory", 0, 0);
      if (atUs === undefined || step === undefined || value("collection_type") === "1") return;
      if (priority === undefined || cpu === undefined || memory === undefined) return;
      const task = `${value("collection_id")}/${value("instance_index")}`;
      tasks.take({ task, atUs, step, cpu, memory, priority });
    };
    return {
      line: (text, cellsOf) => {
        if (text.startsWith("{")) {
          const object = objectIn(text);
          if (object === undefined) return rows.bad("", "expected a JSON object");
          return take((column) => textAt(object, column));
        }
        const cells = cellsOf(text);
        if (cells.includes("collection_id")) {
          // A header, of each file that has one. BigQuery may flatten names with an underscore.
          const names = cells.map((name) => name.replace("resource_request_", "resource_request."));
          header = new Map(names.map((name, index) => [name, index]));
          return;
        }
        if (header === undefined) return rows.bad("", "expected a header with the columns' names");
        const places = header;
        take((column) => cells[places.get(column) ?? -1]);
      },
      end: () => tasks.end(),
    };
  },
};

function stepOf(
  text: string | undefined,
  steps: readonly Step[],
  column: string,
  { rows }: TraceContext,
): Step | undefined {
  const step = steps[text === undefined || text === "" ? -1 : Number(text)];
  if (step === undefined) rows.bad(column, `expected an event from 0 to ${steps.length - 1}`, text);
  return step;
}

function objectIn(text: string): Readonly<Record<string, unknown>> | undefined {
  try {
    return JSON.parse(text) as Readonly<Record<string, unknown>>;
  } catch {
    return undefined;
  }
}

/** BigQuery writes whole numbers as texts and records as objects. */
function textAt(object: Readonly<Record<string, unknown>>, column: string): string | undefined {
  let value: unknown = object;
  for (const step of column.split(".")) {
    if (typeof value !== "object" || value === null) return undefined;
    value = (value as Readonly<Record<string, unknown>>)[step];
  }
  return value === undefined || value === null ? undefined : String(value);
}
