/** The tasks.csv format. `seatrial import` writes it while it reads a trace, and a scenario replays it. */

import { fromMilli, fromWhole } from "../../base/units/quantity.js";
import { SECOND } from "../../base/units/time.js";
import type { PodTemplate } from "../api/objects.js";
import { emptyPodSpec } from "../api/pods.js";
import type { Problems } from "../read/problems.js";
import { RowProblems, type TraceTask } from "./format.js";
import type { ArrivalClassSpec, ArrivalOrder, ArrivalSpec } from "./generators.js";
import { LineFeeder } from "./lines.js";

const COLUMNS = ["at_seconds", "seconds", "pods", "cpu_milli", "memory_mib", "priority"] as const;

export const TASKS_HEADER = `${COLUMNS.join(",")}\n`;

/** Formats a task as a CSV line, with times rounded to milliseconds. */
export function taskLine({ atSeconds, seconds, pods, cpuMilli, memoryMib, priority }: TraceTask): string {
  const duration = seconds === undefined ? "" : rounded(seconds);
  return `${rounded(atSeconds)},${duration},${pods},${cpuMilli},${memoryMib},${priority}\n`;
}

function rounded(seconds: number): number {
  return Math.round(seconds * 1000) / 1000;
}

/** Returns the tasks sorted by arrival time, with ties in file order. Errors are added to `problems`. */
export function readTasks(chunks: Iterable<Uint8Array>, file: string, problems: Problems): TraceTask[] {
  const tasks: TraceTask[] = [];
  const rows = new RowProblems();
  let isFirst = true;
  const feeder = new LineFeeder(file, rows, (line, cellsOf) => {
    const cells = cellsOf(line);
    if (isFirst) {
      isFirst = false;
      if (`${cells.join(",")}\n` !== TASKS_HEADER)
        rows.bad("", `expected the header ${COLUMNS.join(",")}`, line);
      return;
    }
    const task = taskOf(cells, rows);
    if (task !== undefined) tasks.push(task);
  });
  for (const chunk of chunks) feeder.write(chunk);
  feeder.end();
  for (const problem of rows.kept) problems.add(problem);
  if (rows.count > rows.kept.length) {
    problems.addFileError(file, `${rows.count - rows.kept.length} more errors are not shown`);
  }
  if (tasks.length === 0 && rows.count === 0)
    problems.addFileError(file, "expected at least one task below the header");
  return tasks.sort((a, b) => a.atSeconds - b.atSeconds);
}

function taskOf(cells: readonly string[], rows: RowProblems): TraceTask | undefined {
  const [at, duration, count, cpu, memory, priorityText] = cells;
  const atSeconds = rows.number(at, "at_seconds", 0);
  const seconds = rows.number(duration, "seconds", 0, Number.POSITIVE_INFINITY);
  const pods = rows.number(count, "pods", 1);
  const cpuMilli = rows.number(cpu, "cpu_milli", 0);
  const memoryMib = rows.number(memory, "memory_mib", 0);
  const priority = rows.number(priorityText, "priority", Number.NEGATIVE_INFINITY, 0);
  if (atSeconds === undefined || seconds === undefined || pods === undefined) return undefined;
  if (cpuMilli === undefined || memoryMib === undefined || priority === undefined) return undefined;
  const runSeconds = Number.isFinite(seconds) ? seconds : undefined;
  return { atSeconds, seconds: runSeconds, pods, cpuMilli, memoryMib, priority };
}

/**
 * Converts the tasks to one arrival spec, in which each task defines its own class of pods. Tasks with equal
 * requests and priority share a pod template.
 */
export function taskArrivals(
  name: string,
  tasks: readonly TraceTask[],
  order: "recorded" | "shuffled" | "resampled",
): ArrivalSpec {
  const templates = new Map<string, PodTemplate>();
  const atUs: number[] = [];
  const classes: ArrivalClassSpec[] = [];
  for (const [index, task] of tasks.entries()) {
    const key = `${task.cpuMilli}/${task.memoryMib}/${task.priority}`;
    const template = templates.get(key) ?? templateOf(task);
    templates.set(key, template);
    const duration = task.seconds === undefined ? undefined : Math.round(task.seconds * SECOND);
    const taskClass: ArrivalClassSpec = {
      name: `task-${index}`,
      weight: 1,
      namespace: "default",
      template,
      ...(duration === undefined ? {} : { durationUs: { kind: "constant", value: duration } }),
    };
    for (let pod = 0; pod < task.pods; pod++) {
      atUs.push(Math.round(task.atSeconds * SECOND));
      classes.push(taskClass);
    }
  }
  const orders = { recorded: "sequence", shuffled: { kind: "shuffled" }, resampled: "resampled" } as const;
  return {
    name,
    process: { kind: "times", atUs },
    startUs: 0,
    endUs: (atUs.at(-1) ?? 0) + 1,
    order: orders[order] satisfies ArrivalOrder,
    classes,
  };
}

function templateOf({ cpuMilli, memoryMib, priority }: TraceTask): PodTemplate {
  const amounts = { cpu: fromMilli(cpuMilli), memory: fromWhole(memoryMib) << 20n };
  const container = { name: "main", image: "", resources: { requests: amounts, limits: amounts }, ports: [] };
  const spec = { ...emptyPodSpec([container]), restartPolicy: "Never" as const, priority };
  return { labels: {}, annotations: {}, spec };
}
