/**
 * Importers for Google's Borg traces, which have one event for each state change of a task, in time order.
 */
import type { TraceContext, TraceFormat, TraceTask } from "./format.ts";

/**
 * The timestamps of the 2011 and 2019 traces both start at 600 s. A timestamp of 0 means "before the trace".
 */
const TRACE_START_US = 600e6;
/**
 * A timestamp of 2^63 - 1 means "after the trace". The bound is lower, so that it also covers a rounded
 * value.
 */
const AFTER_TRACE_US = 9e18;

type Step = "submit" | "schedule" | "evict" | "end" | "other";

interface TaskEvent {
  readonly task: string;
  readonly atUs: number;
  readonly step: Step;
  /** The task's CPU request. Both this and `memory` are fractions of the largest machine's capacity. */
  readonly cpu: number;
  readonly memory: number;
  readonly priority: number;
}

interface OpenTask {
  readonly submittedUs: number;
  /** The time of the task's latest event. */
  latestUs: number;
  /** Whether the task began with a SUBMIT event. */
  readonly isSubmitted: boolean;
  /** The latest requests that the trace gives. Its first rows have none, and updates change them. */
  cpu: number;
  memory: number;
  readonly priority: number;
  /** The time at which the task was last scheduled, or undefined while it is pending. */
  startedUs: number | undefined;
  ranUs: number;
}

/**
 * Combines the trace's events into one record per task. Only unfinished tasks are kept in memory. A task that
 * is evicted and rescheduled is emitted once, with its total running time.
 */
class BorgTasks {
  readonly #open = new Map<string, OpenTask>();
  /** When each task ended whose SUBMIT event has not been seen. */
  readonly #unmatchedEndsUs = new Map<string, number>();
  #latestUs = 0;
  readonly #context: TraceContext;

  constructor(context: TraceContext) {
    this.#context = context;
  }

  handle(event: TaskEvent): void {
    const { task, atUs, step, cpu, memory, priority } = event;
    let open = this.#open.get(task);
    if (atUs >= AFTER_TRACE_US || (step === "other" && open === undefined)) return;
    if (step !== "other") this.#checkOrder(event, open);
    if (open === undefined) {
      // Ignore a task whose start is not in the trace, because its running time is unknown.
      if (step === "end" || step === "evict") {
        this.#unmatchedEndsUs.set(task, atUs);
        return;
      }
      this.#unmatchedEndsUs.delete(task);
      open = {
        submittedUs: atUs,
        latestUs: atUs,
        isSubmitted: step === "submit",
        cpu,
        memory,
        priority,
        startedUs: undefined,
        ranUs: 0,
      };
      this.#open.set(task, open);
    }
    if (cpu > 0) open.cpu = cpu;
    if (memory > 0) open.memory = memory;
    if (step === "schedule") open.startedUs ??= atUs;
    if (step !== "end" && step !== "evict") return;
    if (open.startedUs !== undefined) open.ranUs += Math.max(0, atUs - open.startedUs);
    open.startedUs = undefined;
    if (step === "evict") return;
    this.#open.delete(task);
    if (!open.isSubmitted) this.#unmatchedEndsUs.set(task, atUs);
    // Skip a task that ended before it ever ran.
    if (open.ranUs > 0) this.#context.emit(this.#taskOf(open, open.ranUs));
  }

  end(): void {
    for (const open of this.#open.values()) this.#context.emit(this.#taskOf(open, undefined));
    this.#open.clear();
  }

  /**
   * Refuses the trace if a task's events are out of order, because finished tasks would then seem never to end.
   * Finished tasks are not remembered, so a SCHEDULE event without an open task must not precede any earlier row.
   */
  #checkOrder({ task, atUs, step }: TaskEvent, open: OpenTask | undefined): void {
    const unmatchedUs = step === "schedule" ? this.#latestUs : (this.#unmatchedEndsUs.get(task) ?? 0);
    const previousUs = open?.latestUs ?? unmatchedUs;
    if (atUs < previousUs) {
      const message = `expected rows in order of time (ORDER BY time), but an earlier row has the time ${previousUs}`;
      this.#context.rows.refuse("time", message, atUs);
    }
    if (open !== undefined) open.latestUs = atUs;
    this.#latestUs = Math.max(this.#latestUs, atUs);
  }

  #taskOf({ submittedUs, cpu, memory, priority }: OpenTask, ranUs: number | undefined): TraceTask {
    const { machine } = this.#context;
    return {
      atSeconds: Math.max(0, submittedUs - TRACE_START_US) / 1e6,
      seconds: ranUs === undefined ? undefined : ranUs / 1e6,
      pods: 1,
      cpuMilli: Math.round(cpu * machine.cpuMilli),
      memoryMib: Math.round(memory * machine.memoryMib),
      priority,
    };
  }
}

/**
 * The importer's action for each event type of the 2011 trace, in the order SUBMIT, SCHEDULE, EVICT, FAIL,
 * FINISH, KILL, LOST, UPDATE_PENDING, UPDATE_RUNNING.
 */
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

/**
 * The importer for Google's clusterdata-2011-2. Its task_events table has 13 columns and no header (see
 * version 2.1 of the trace's format and schema document).
 */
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
        const [time, , job, index, , type, , , priorityText, cpuFraction, memoryFraction] = cells;
        const atUs = rows.number(time, "time", 0);
        const step = stepOf(type, STEPS_2011, "event type", context);
        const priority = rows.number(priorityText, "priority", 0, 0);
        const cpu = rows.number(cpuFraction, "CPU request", 0, 0);
        const memory = rows.number(memoryFraction, "memory request", 0, 0);
        if (atUs === undefined || step === undefined) return;
        if (priority === undefined || cpu === undefined || memory === undefined) return;
        tasks.handle({ task: `${job}/${index}`, atUs, step, cpu, memory, priority });
      },
      end: () => tasks.end(),
    };
  },
};

/**
 * The importer's action for each event type of the 2019 trace, in the order SUBMIT, QUEUE, ENABLE, SCHEDULE,
 * EVICT, FAIL, FINISH, KILL, LOST, UPDATE_PENDING, UPDATE_RUNNING.
 */
const STEPS_2019: readonly Step[] = [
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
];

type Values = (column: string) => string | undefined;

/**
 * The importer for the instance_events table of Google's clusterdata-2019, exported from BigQuery as CSV with
 * a header or as JSON Lines. The rows must be in time order (ORDER BY time). Rows of Borg's alloc sets are
 * skipped, because those only reserve resources for other tasks.
 */
export const google2019: TraceFormat = {
  name: "google-2019",
  description: "Google's Borg cells of 2019 (clusterdata-2019), exported from BigQuery in time order",
  tasks: "instance_events.csv or .json",
  read: (context) => {
    const tasks = new BorgTasks(context);
    const { rows } = context;
    let header: ReadonlyMap<string, number> | undefined;
    const handle = (value: Values): void => {
      const atUs = rows.number(value("time"), "time", 0);
      const step = stepOf(value("type"), STEPS_2019, "type", context);
      const priority = rows.number(value("priority"), "priority", 0, 0);
      const cpu = rows.number(value("resource_request.cpus"), "resource_request.cpus", 0, 0);
      const memory = rows.number(value("resource_request.memory"), "resource_request.memory", 0, 0);
      if (atUs === undefined || step === undefined || value("collection_type") === "1") return;
      if (priority === undefined || cpu === undefined || memory === undefined) return;
      const task = `${value("collection_id")}/${value("instance_index")}`;
      tasks.handle({ task, atUs, step, cpu, memory, priority });
    };
    return {
      line: (text, cellsOf) => {
        if (text.startsWith("{")) {
          const object = parseJsonObject(text);
          if (object === undefined) return rows.bad("", "expected a JSON object");
          return handle((column) => textAt(object, column));
        }
        const cells = cellsOf(text);
        if (cells.includes("collection_id")) {
          // Each file may have its own header. BigQuery may flatten nested names with an underscore.
          const names = cells.map((name) => name.replace("resource_request_", "resource_request."));
          header = new Map(names.map((name, index) => [name, index]));
          return;
        }
        if (header === undefined) return rows.bad("", "expected a header with the column names");
        const columnIndices = header;
        handle((column) => cells[columnIndices.get(column) ?? -1]);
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
  if (step === undefined) rows.bad(column, `expected an event type from 0 to ${steps.length - 1}`, text);
  return step;
}

function parseJsonObject(text: string): Readonly<Record<string, unknown>> | undefined {
  try {
    return JSON.parse(text) as Readonly<Record<string, unknown>>;
  } catch {
    return undefined;
  }
}

/**
 * Returns the value at a dotted path as a string. BigQuery exports integers as strings and records as nested
 * objects.
 */
function textAt(object: Readonly<Record<string, unknown>>, column: string): string | undefined {
  let value: unknown = object;
  for (const step of column.split(".")) {
    if (typeof value !== "object" || value === null) return undefined;
    value = (value as Readonly<Record<string, unknown>>)[step];
  }
  return value === undefined || value === null ? undefined : String(value);
}
