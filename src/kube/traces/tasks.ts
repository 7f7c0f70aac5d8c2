/** The tasks.csv format. `seatrial import` writes it while it reads a trace, and a scenario replays it. */

import { fromMilli, fromWhole } from "../../base/units/quantity.ts";
import { SECOND } from "../../base/units/time.ts";
import { newMetadata } from "../api/metadata.ts";
import { emptyPodSpec, type PodTemplate } from "../api/pods.ts";
import type { Job } from "../api/workloads.ts";
import { type CsvRow, csvRows } from "../read/csv.ts";
import { Problems } from "../read/problems.ts";
import type { LoggedJob, TraceTask } from "./format.ts";
import type { ArrivalClassSpec, ArrivalOrder, ArrivalSpec } from "./generators.ts";

const COLUMNS = ["at_seconds", "seconds", "pods", "cpu_milli", "memory_mib", "priority"] as const;

export const TASKS_HEADER = `${COLUMNS.join(",")}\n`;
export const JOBS_HEADER = `${COLUMNS.join(",")},job,user,requested_seconds\n`;

/** Formats a task as a CSV line, with times rounded to milliseconds. */
export function taskLine({
  atSeconds,
  seconds,
  pods,
  cpuMilli,
  memoryMib,
  priority,
  job,
}: TraceTask): string {
  const duration = seconds === undefined ? "" : rounded(seconds);
  const logged = job === undefined ? "" : `,${job.id},${job.user ?? ""},${job.requestedSeconds ?? ""}`;
  return `${rounded(atSeconds)},${duration},${pods},${cpuMilli},${memoryMib},${priority}${logged}\n`;
}

function rounded(seconds: number): number {
  return Math.round(seconds * 1000) / 1000;
}

/** The number of errors that are shown, because a table can have millions of rows with the same one. */
const ERRORS_MAX = 20;

/** Each pod is an arrival, and all arrivals of a run are in memory. */
const PODS_MAX = 50_000_000;

/** The largest accepted values. They keep times exact in microseconds, and priorities within an int32. */
const MAXIMA = {
  at_seconds: 1e9,
  seconds: 1e9,
  pods: 1e6,
  cpu_milli: 1e9,
  memory_mib: 1e9,
  priority: 2 ** 31 - 1,
} as const;

/**
 * Returns the first `limit` tasks by arrival time, with ties in file order. `text` may come in parts that end
 * with a line. Errors are added to `problems`.
 */
export function readTasks(
  text: string | Iterable<string>,
  file: string,
  problems: Problems,
  limit = Number.POSITIVE_INFINITY,
): TraceTask[] {
  let tasks: TraceTask[] = [];
  const earliest = (): TraceTask[] => tasks.sort((a, b) => a.atSeconds - b.atSeconds).slice(0, limit);
  const found = new Problems();
  for (const row of csvRows(text, file, COLUMNS, found)) {
    const task = taskOf(row);
    if (row.ok) tasks.push(task);
    else if (found.errorCount > ERRORS_MAX) break;
    if (tasks.length > 2 * limit) tasks = earliest();
  }
  for (const problem of found.list().slice(0, ERRORS_MAX)) problems.add(problem);
  if (found.errorCount > ERRORS_MAX) problems.addFileError(file, "further errors are not shown");
  if (tasks.length === 0 && !found.hasErrors)
    problems.addFileError(file, "expected at least one task below the header");
  const kept = earliest();
  const pods = kept.reduce((sum, task) => sum + task.pods, 0);
  if (pods <= PODS_MAX) return kept;
  problems.addFileError(
    file,
    `expected at most ${PODS_MAX} pods in the tasks that are replayed, got ${pods}`,
  );
  return [];
}

function taskOf(row: CsvRow): TraceTask {
  const bounded = (column: keyof typeof MAXIMA, value: number): number => {
    if (Math.abs(value) > MAXIMA[column]) row.problem(column, `expected at most ${MAXIMA[column]}`);
    return value;
  };
  const seconds = row.optionalAmount("seconds");
  const task = {
    atSeconds: bounded("at_seconds", row.amount("at_seconds")),
    seconds: seconds === undefined ? undefined : bounded("seconds", seconds),
    pods: bounded("pods", row.count("pods")),
    // The scheduler rounds a request up to whole millicores.
    cpuMilli: bounded("cpu_milli", Math.ceil(row.amount("cpu_milli"))),
    memoryMib: bounded("memory_mib", row.amount("memory_mib")),
    priority: bounded("priority", row.optionalInteger("priority") ?? 0),
  };
  if (task.pods === 0) row.problem("pods", "expected a whole number of at least 1");
  const job = loggedJobOf(row);
  return job === undefined ? task : { ...task, job };
}

function loggedJobOf(row: CsvRow): LoggedJob | undefined {
  const id = row.optionalText("job");
  const user = row.optionalValue("user") || undefined;
  const requestedSeconds = row.optionalAmount("requested_seconds");
  if (id !== "") return { id, user, requestedSeconds };
  if ((user ?? requestedSeconds) !== undefined)
    row.problem("job", "expected a job's number or name in a row with a user or a requested time");
  return undefined;
}

/**
 * Converts the tasks to one arrival spec, in which each task defines its own class of pods. Tasks with equal
 * requests and priority share a pod template. A job is one arrival, and any other task is one for each pod.
 */
export function taskArrivals(
  name: string,
  tasks: readonly TraceTask[],
  order: "recorded" | "shuffled" | "resampled",
  requeue = true,
): ArrivalSpec {
  const jobs = new Map<string, Job>();
  const templates = new Map<string, PodTemplate>();
  const atUs: number[] = [];
  const classes: ArrivalClassSpec[] = [];
  for (const [index, task] of tasks.entries()) {
    const key = `${task.cpuMilli}/${task.memoryMib}/${task.priority}`;
    const template = templates.getOrInsertComputed(key, () => templateOf(task));
    const jobKey = `${key}/${task.pods}`;
    const job = task.job && (jobs.get(jobKey) ?? gangOf(name, template, task.pods, requeue));
    if (job !== undefined) jobs.set(jobKey, job);
    const duration = task.seconds === undefined ? undefined : Math.round(task.seconds * SECOND);
    const taskClass: ArrivalClassSpec = {
      name: `task-${index}`,
      weight: 1,
      namespace: "default",
      template: job?.template ?? template,
      ...(job && task.job && { job, logged: task.job }),
      ...(duration === undefined ? {} : { durationUs: { kind: "constant", value: duration } }),
    };
    for (let pod = 0; pod < (job === undefined ? task.pods : 1); pod++) {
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

/**
 * The first pod that is lost stops the whole Job. Without a grace period, its pods are gone as soon as they are deleted,
 * even those on a dead node.
 */
function gangOf(name: string, template: PodTemplate, pods: number, requeue: boolean): Job {
  return {
    kind: "Job",
    metadata: newMetadata(name, { namespace: "default" }),
    parallelism: pods,
    completions: pods,
    backoffLimit: 0,
    podReplacementPolicy: "TerminatingOrFailed",
    completionMode: "NonIndexed",
    gang: { minCount: pods },
    ...(requeue && { requeue }),
    suspend: false,
    template: { ...template, spec: { ...template.spec, terminationGracePeriodSeconds: 0 } },
    status: { succeeded: 0, failed: 0 },
  };
}

function templateOf({ cpuMilli, memoryMib, priority }: TraceTask): PodTemplate {
  const amounts = { cpu: fromMilli(cpuMilli), memory: fromWhole(Math.ceil(memoryMib * 2 ** 20)) };
  const container = { name: "main", image: "", resources: { requests: amounts, limits: amounts }, ports: [] };
  const spec = { ...emptyPodSpec([container]), restartPolicy: "Never" as const, priority };
  return { labels: {}, annotations: {}, spec };
}
