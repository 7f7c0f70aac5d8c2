/** `seatrial import FORMAT`: a published trace of any size becomes a table of tasks and a scenario that plays it. */
import {
  closeSync,
  createReadStream,
  existsSync,
  mkdirSync,
  openSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import { type Command, InvalidArgumentError } from "commander";
import { BadInput } from "../../analysis/input/bad-input.js";
import { refuseToOverwrite, userFiles, writeFiles } from "../../analysis/input/files.js";
import { counted } from "../../base/text-table.js";
import { milliValue, parseQuantity, wholeValue } from "../../base/units/quantity.js";
import { formatDuration, MINUTE, type Micros, SECOND } from "../../base/units/time.js";
import { expandPaths } from "../../kube/read/files.js";
import { formatProblem, Problems } from "../../kube/read/problems.js";
import {
  type Machine,
  RowProblems,
  type TableReader,
  type TraceContext,
  type TraceFormat,
  type TraceTask,
} from "../../kube/traces/format.js";
import { TRACE_FORMATS } from "../../kube/traces/formats.js";
import { LineFeeder } from "../../kube/traces/lines.js";
import { TASKS_HEADER, taskLine } from "../../kube/traces/tasks.js";
import { EXIT } from "./exit.js";
import { nameOf } from "./names.js";
import { positiveDuration, wholeNumber } from "./options.js";
import type { Run } from "./program.js";
import type { Terminal } from "./terminal.js";

interface Options {
  readonly out: string;
  readonly types?: string;
  readonly cpu: number;
  readonly memory: number;
  readonly nodes?: number;
  readonly from?: Micros;
  readonly span?: Micros;
  readonly fraction?: number;
  readonly skipBadRows?: boolean;
  readonly force?: boolean;
}

/** Adds a command for each format of the shelf. */
export function addTraceCommands(command: Command, run: Run): void {
  for (const format of TRACE_FORMATS) {
    const own = command
      .command(format.name)
      .summary(format.description)
      .description(
        `Makes a scenario of ${format.description}. Reads files of any size, packed with gzip or not, in little memory.`,
      )
      .argument("<file...>", `${format.tasks}: files in their order, or patterns`)
      .requiredOption("--out <dir>", "folder of the scenario");
    if (format.types !== undefined) own.requiredOption("--types <file>", format.types.table);
    own
      .option("--cpu <quantity>", "cores of a machine; shares in the trace are of it", cores, 64_000)
      .option("--memory <quantity>", "memory of a machine; shares in the trace are of it", mebibytes, 262_144)
      .addOption(
        wholeNumber(
          "--nodes <n>",
          "machines (default: so many that 70 % of their cores or memory is asked for)",
          1,
        ),
      )
      .option("--from <duration>", "leave out what arrives before, e.g. 24h", positiveDuration)
      .option("--span <duration>", "only what arrives within so long, e.g. 6h", positiveDuration)
      .option("--fraction <percent>", "only so many of the tasks, evenly chosen, e.g. 1%", share)
      .option("--skip-bad-rows", "leave out rows that are not as published, and name them")
      .option("--force", "overwrite files that are there already")
      .action((files: readonly string[], options: Options) =>
        run((terminal) => importTrace(format, files, options, terminal)),
      );
  }
}

const TASKS = "tasks.csv";

async function importTrace(
  format: TraceFormat,
  written: readonly string[],
  options: Options,
  terminal: Terminal,
): Promise<number> {
  const problems = new Problems();
  const files = written.flatMap((path) =>
    existsSync(path) ? [path] : expandPaths([path], { ...userFiles() }, problems),
  );
  for (const path of [...files, ...(options.types === undefined ? [] : [options.types])]) {
    if (!existsSync(path) || statSync(path).isDirectory())
      problems.addFileError(path, "expected a file that can be read");
  }
  if (problems.hasErrors) throw new BadInput(problems.list().map(formatProblem));
  const { out, force = false } = options;
  refuseToOverwrite(
    out,
    [
      { path: TASKS, text: "" },
      { path: "scenario.yaml", text: "" },
    ],
    force,
  );
  const table = new TaskTable(out, options);
  try {
    const rows = new RowProblems();
    const machine: Machine = { cpuMilli: options.cpu, memoryMib: options.memory };
    const context: TraceContext = { machine, rows, emit: (task) => table.add(task) };
    const tasks = await readerOf(format, context, options, terminal);
    for (const file of files) await readTable(file, tasks, rows, terminal);
    tasks.end();
    const isWrong = rows.count > 0 && options.skipBadRows !== true;
    const more = rows.count - rows.kept.length;
    const lines = [
      ...rows.kept.map((problem) => formatProblem(isWrong ? problem : { ...problem, severity: "warning" })),
      ...(more > 0 ? [`${more} more rows are not as published`] : []),
    ];
    if (isWrong) throw new BadInput([...lines, "--skip-bad-rows leaves them out"]);
    for (const line of lines) terminal.err(line);
    if (table.count === 0) throw new BadInput([`${files.join(" ")}: expected tasks, but none is left`]);
    table.keep();
  } finally {
    table.close();
  }
  const [scenario = ""] = writeFiles(out, [
    { path: "scenario.yaml", text: scenarioText(format, options, table) },
  ]);
  terminal.out(join(out, TASKS));
  terminal.out(scenario);
  terminal.out(
    `${counted(table.count, "task")}, ${counted(table.pods, "pod")}; next: seatrial run ${scenario}`,
  );
  return EXIT.fine;
}

async function readerOf(
  format: TraceFormat,
  context: TraceContext,
  { types }: Options,
  terminal: Terminal,
): Promise<TableReader> {
  if (format.types === undefined || types === undefined) return format.read(context);
  const [first, tasks] = format.types.read(context);
  await readTable(types, first, context.rows, terminal);
  first.end();
  return tasks;
}

/** Of a file read and a text written at once: small enough that what is left behind is cleared away with the youngest objects. */
const CHUNK_LENGTH = 1 << 16;

/** First bytes of what gzip has packed. */
const GZIP = [0x1f, 0x8b];

async function readTable(
  file: string,
  table: TableReader,
  rows: RowProblems,
  terminal: Terminal,
): Promise<void> {
  const feeder = new LineFeeder(file, rows, (line, cellsOf) => table.line(line, cellsOf));
  let bytes = 0;
  try {
    for await (const chunk of unpacked(file)) {
      feeder.write(chunk);
      bytes += chunk.length;
      terminal.status(`${file}: ${(bytes / 2 ** 20).toFixed(0)} MiB read`);
    }
  } catch (error) {
    throw new BadInput([`${file}: ${error instanceof Error ? error.message : String(error)}`]);
  }
  feeder.end();
  terminal.status("");
}

/** Opens the file once: what comes through a pipe comes once. */
async function* unpacked(file: string): AsyncGenerator<Uint8Array, void, undefined> {
  const source = createReadStream(file, { highWaterMark: CHUNK_LENGTH });
  const chunks: AsyncIterator<Uint8Array> = source[Symbol.asyncIterator]();
  const first = await chunks.next();
  if (first.done === true) return;
  const head = first.value;
  async function* whole(): AsyncGenerator<Uint8Array, void, undefined> {
    yield head;
    yield* { [Symbol.asyncIterator]: () => chunks };
  }
  if (!GZIP.every((byte, index) => head[index] === byte)) {
    yield* whole();
    return;
  }
  const packed = Readable.from(whole(), { objectMode: false });
  const stream = packed.pipe(createGunzip({ chunkSize: CHUNK_LENGTH }));
  // An error of the file is no error of the stream behind it.
  packed.on("error", (error) => stream.destroy(error));
  for await (const chunk of stream) yield chunk as Uint8Array;
}

/** Writes tasks as they come, and knows in sums what a scenario has to say about them. */
class TaskTable {
  count = 0;
  pods = 0;
  lastSeconds = 0;
  readonly #folder: string;
  readonly #file: number;
  readonly #fromSeconds: number;
  readonly #untilSeconds: number;
  readonly #share: number;
  #seen = 0;
  /** Lines that are still to be written, as bytes: as text they would be cleared away late. */
  readonly #bytes = Buffer.allocUnsafe(CHUNK_LENGTH);
  #length = 0;
  #isKept = false;
  /** Machines × seconds of tasks that end; machines, and the same × arrival, of those that do not. */
  readonly #asked = { cpu: new Asked(), memory: new Asked() };
  readonly #machine: Machine;

  constructor(folder: string, { from = 0, span, fraction = 1, cpu, memory }: Options) {
    this.#machine = { cpuMilli: cpu, memoryMib: memory };
    this.#folder = folder;
    this.#fromSeconds = from / SECOND;
    this.#untilSeconds = span === undefined ? Number.POSITIVE_INFINITY : (from + span) / SECOND;
    this.#share = fraction;
    mkdirSync(folder, { recursive: true });
    this.#file = openSync(this.#partial, "w");
    this.#write(TASKS_HEADER);
  }

  get #partial(): string {
    return join(this.#folder, `${TASKS}.partial`);
  }

  add(task: TraceTask): void {
    if (task.atSeconds < this.#fromSeconds || task.atSeconds >= this.#untilSeconds) return;
    const before = Math.floor(this.#seen * this.#share);
    this.#seen += 1;
    if (Math.floor(this.#seen * this.#share) === before) return;
    const atSeconds = task.atSeconds - this.#fromSeconds;
    this.count += 1;
    this.pods += task.pods;
    this.lastSeconds = Math.max(this.lastSeconds, atSeconds);
    const { cpuMilli, memoryMib } = this.#machine;
    this.#asked.cpu.add((task.cpuMilli * task.pods) / cpuMilli, atSeconds, task.seconds);
    this.#asked.memory.add((task.memoryMib * task.pods) / memoryMib, atSeconds, task.seconds);
    this.#write(taskLine({ ...task, atSeconds }));
  }

  /** Asked for on average over the time in which tasks arrive, of cores or memory, whichever is more. */
  meanMachines(): number {
    const { cpu, memory } = this.#asked;
    return Math.max(cpu.mean(this.lastSeconds), memory.mean(this.lastSeconds));
  }

  /** The table is whole. */
  keep(): void {
    this.#flush();
    renameSync(this.#partial, join(this.#folder, TASKS));
    this.#isKept = true;
  }

  close(): void {
    closeSync(this.#file);
    if (!this.#isKept) rmSync(this.#partial, { force: true });
  }

  /** Of digits and words of ours: a byte a character. */
  #write(line: string): void {
    if (this.#length + line.length > CHUNK_LENGTH) this.#flush();
    this.#length += this.#bytes.write(line, this.#length, "latin1");
  }

  #flush(): void {
    writeFileSync(this.#file, this.#bytes.subarray(0, this.#length));
    this.#length = 0;
  }
}

class Asked {
  #ending = 0;
  #staying = 0;
  #stayingFrom = 0;

  add(machines: number, atSeconds: number, seconds: number | undefined): void {
    if (seconds === undefined) {
      this.#staying += machines;
      this.#stayingFrom += machines * atSeconds;
    } else this.#ending += machines * seconds;
  }

  mean(spanSeconds: number): number {
    return (this.#ending + this.#staying * spanSeconds - this.#stayingFrom) / Math.max(1, spanSeconds);
  }
}

const SHARE_ASKED = 0.7;

function scenarioText(format: TraceFormat, options: Options, table: TaskTable): string {
  const { cpu, memory, nodes, out } = options;
  const count = nodes ?? Math.max(1, Math.ceil(table.meanMachines() / SHARE_ASKED));
  const horizon = (Math.floor((table.lastSeconds * SECOND) / MINUTE) + 1) * MINUTE;
  return `# Question: how do ways of placing pods compare on ${format.description}?
#
# The trace says what ran, not on how many of which machines: they are set here.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata:
  name: ${nameOf(out)}
spec:
  seed: "1"
  replications: 8
  horizon: ${formatDuration(horizon)}

  controlPlane: { mode: ideal }

  topology:
    sites:
      - name: site
        centres:
          - name: centre
            nodePools:
              - { name: machine, count: ${count}, allocatable: { cpu: "${cpu / 1000}", memory: ${memory}Mi, pods: "1000" } }

  workload:
    traces:
      # resampled: each replication draws other tasks for the same moments, so that intervals say something
      - tasks: { file: ${TASKS}, order: resampled }

  policies: [default, BestFit, WorstFit]
`;
}

function cores(text: string): number {
  const milli = milliValue(quantity(text));
  if (milli > 0) return milli;
  throw new InvalidArgumentError("Expected more than 0.");
}

function mebibytes(text: string): number {
  const count = Math.floor(wholeValue(quantity(text)) / 2 ** 20);
  if (count > 0) return count;
  throw new InvalidArgumentError("Expected at least 1Mi.");
}

function quantity(text: string): bigint {
  const value = parseQuantity(text);
  if (value === undefined) throw new InvalidArgumentError('Expected a quantity such as "64" or "256Gi".');
  return value;
}

function share(text: string): number {
  const value = Number(text.replace(/%$/, "")) / (text.endsWith("%") ? 100 : 1);
  if (value > 0 && value <= 1) return value;
  throw new InvalidArgumentError('Expected a share above 0, such as "1%".');
}
