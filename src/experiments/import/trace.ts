/** Converts a published trace of any size to a table of tasks and a scenario that replays it, in constant memory. */
import { existsSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { counted } from "../../base/text-table.ts";
import { decodeText } from "../../base/units/text.ts";
import { formatDuration, SECOND } from "../../base/units/time.ts";
import { listText } from "../../base/words.ts";
import { expandPaths } from "../../kube/read/files.ts";
import { formatProblem, Problems } from "../../kube/read/problems.ts";
import { workbookError } from "../../kube/read/workbooks.ts";
import {
  type Machine,
  RowProblems,
  type TableReader,
  type TraceContext,
  type TraceFormat,
} from "../../kube/traces/format.ts";
import { LineFeeder } from "../../kube/traces/lines.ts";
import { BadInput, stopOnErrors, type Warn } from "../input/bad-input.ts";
import { refuseToOverwrite, userFiles, writeFiles } from "../input/files.ts";
import { JobLog, type JobLogOptions } from "./job-log.ts";
import { jobLogScenario, type ScenarioFrame } from "./job-log-scenario.ts";
import { nameOfPath } from "./names.ts";
import { decompressedChunks } from "./streams.ts";
import { untarred } from "./tar.ts";
import { DEFAULT_MACHINE, TASKS_FILE, type TaskSelection, TaskTable } from "./task-table.ts";
import type { ImportTarget } from "./write-scenario.ts";

/** The options of a trace import. They are named after the flags of `seatrial import FORMAT`. */
export interface TraceImportOptions extends ImportTarget, TaskSelection, JobLogOptions {
  /** The table of machine or task types, for the formats that have one. */
  readonly types?: string;
  readonly skipBadRows?: boolean;
}

export interface TraceImportObserver {
  readonly warn: Warn;
  readonly onProgress?: (file: string, bytesRead: number) => void;
}

export interface ImportedTrace {
  readonly tasksFile: string;
  readonly scenarioFile: string;
  readonly tasks: number;
  readonly pods: number;
  /** The flags with which a job log has the same waits and fewer pods, if there are any. */
  readonly fasterFlags?: string;
}

/** `patterns` lists the paths or glob patterns of the trace's files, in order. Throws {@link BadInput}. */
export async function importTrace(
  format: TraceFormat,
  patterns: readonly string[],
  options: TraceImportOptions,
  observer: TraceImportObserver,
): Promise<ImportedTrace> {
  const problems = new Problems();
  const files = patterns.flatMap((path) =>
    existsSync(path) ? [path] : expandPaths([path], userFiles(), problems),
  );
  for (const path of [...files, ...(options.types === undefined ? [] : [options.types])]) {
    if (!existsSync(path) || statSync(path).isDirectory())
      problems.addFileError(path, "expected a file that can be read");
  }
  stopOnErrors(problems);
  const { out, force = false } = options;
  if (!force) refuseToOverwrite([join(out, TASKS_FILE), join(out, "scenario.yaml")]);
  const { cpu = DEFAULT_MACHINE.cpuMilli, memory = DEFAULT_MACHINE.memoryMib } = options;
  const machine: Machine = { cpuMilli: cpu, memoryMib: memory };
  const log = format.isJobLog && new JobLog(options);
  const table = new TaskTable(out, format.isJobLog === true, machine, options);
  try {
    const rows = new RowProblems();
    const emit: TraceContext["emit"] = (task) => {
      if (!table.selects(task)) return;
      const fitted = log ? log.fitted(task) : task;
      if (fitted !== undefined) table.add(fitted);
    };
    const context: TraceContext = { machine, rows, emit, onMachine: (logged) => log?.describe(logged) };
    const tasks = await readerOf(format, context, options, observer);
    for (const file of files) await readTable(file, tasks, rows, observer);
    tasks.end();
    if (rows.refusal !== undefined) throw new BadInput([rows.refusal]);
    const isRejected = rows.count > 0 && options.skipBadRows !== true;
    const more = rows.count - rows.kept.length;
    const rest = more > 0 ? [`${more} more rows do not match the published format`] : [];
    if (isRejected) throw new BadInput([...rows.kept, ...rest, "use --skip-bad-rows to skip these rows"]);
    const warnings = rows.kept.map((problem) => formatProblem({ ...problem, severity: "warning" }));
    for (const line of [...warnings, ...rest]) observer.warn(line);
    for (const [note, count] of rows.notes) observer.warn(`warning: ${note} (${counted(count, "row")})`);
    for (const line of log?.warnings(table.machinesForLoad(), table.pods) ?? []) observer.warn(line);
    if (table.count === 0) {
      const period = table.tracePeriod?.map((seconds) => formatDuration(seconds * SECOND)).join(" to ");
      const hint = period === undefined ? "" : `; the trace's tasks arrive from ${period}`;
      throw new BadInput([
        `${files.join(" ")}: expected at least one task, but none was found or selected${hint}`,
      ]);
    }
    if (!log && table.oversizedCount > 0) {
      observer.warn(
        `warning: the pods of ${counted(table.oversizedCount, "task")} are larger than a node, so they never start and all waits are censored; raise --cpu or --memory`,
      );
    }
    table.keep();
  } finally {
    table.close();
  }
  const frame = {
    name: nameOfPath(out),
    files: listText(files.map((file) => basename(file).replace(/\s/g, " "))),
    horizon: formatDuration(table.horizonSeconds * SECOND),
    nodes: options.nodes ?? table.machinesForLoad(),
  };
  const text = log
    ? jobLogScenario(frame, log.machine(frame.nodes), table.firstSeconds, options)
    : scenarioText(format, machine, frame);
  const [scenario = ""] = writeFiles(out, [{ path: "scenario.yaml", text }], force);
  const fasterFlags = table.pods > table.count && log?.singleNodeFlags(frame.nodes);
  return {
    tasksFile: join(out, TASKS_FILE),
    scenarioFile: scenario,
    tasks: table.count,
    pods: table.pods,
    ...(fasterFlags && { fasterFlags }),
  };
}

async function readerOf(
  format: TraceFormat,
  context: TraceContext,
  { types }: TraceImportOptions,
  observer: TraceImportObserver,
): Promise<TableReader> {
  if (format.types === undefined || types === undefined) return format.read(context);
  const [first, tasks] = format.types.read(context);
  await readTable(types, first, context.rows, observer);
  first.end();
  return tasks;
}

async function readTable(
  file: string,
  table: TableReader,
  rows: RowProblems,
  observer: TraceImportObserver,
): Promise<void> {
  const feeder = new LineFeeder(file, rows, (line, cellsOf) => table.line(line, cellsOf));
  let bytes = 0;
  try {
    for await (const chunk of untarred(decompressedChunks(file))) {
      if (rows.refusal !== undefined) return;
      const error = bytes === 0 ? workbookError(decodeText(chunk), file) : undefined;
      if (error !== undefined) throw new Error(error);
      feeder.write(chunk);
      bytes += chunk.length;
      observer.onProgress?.(file, bytes);
    }
  } catch (error) {
    throw new BadInput([`${file}: ${error instanceof Error ? error.message : String(error)}`]);
  }
  feeder.end();
}

function scenarioText(
  format: TraceFormat,
  { cpuMilli: cpu, memoryMib: memory }: Machine,
  { name, files, horizon, nodes }: ScenarioFrame,
): string {
  return `# Question: how do scheduling policies compare on the tasks of ${files}?
#
# The format is that of ${format.description}.
# Only the tasks come from the trace. The number and size of the nodes are set in the node pool below.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata:
  name: ${name}
spec:
  seed: "1"
  replications: 8
  # The last task arrives before the horizon. Each run then continues until the tasks have finished.
  horizon: ${horizon}
  finishJobs: true

  controlPlane: { mode: ideal }

  topology:
    sites:
      - name: site
        centres:
          - name: centre
            nodePools:
              - { name: machine, count: ${nodes}, allocatable: { cpu: "${cpu / 1000}", memory: ${memory}Mi, pods: "1000" } }

  workload:
    traces:
      # With "resampled", each replication samples different tasks for the same arrival times.
      # Confidence intervals are meaningful only if the replications differ.
      - tasks: { file: ${TASKS_FILE}, order: resampled }

  policies: [default, BestFit, WorstFit]
`;
}
