/** `seatrial import`: converts a cluster snapshot or a published trace to a scenario folder. */

import { type Command, InvalidArgumentError, Option } from "commander";
import { counted } from "../../../base/text-table.ts";
import { milliValue, parseQuantity, wholeValue } from "../../../base/units/quantity.ts";
import { importOpenb, type OpenbImportOptions } from "../../../experiments/import/openb.ts";
import { importSnapshot, type SnapshotImportOptions } from "../../../experiments/import/snapshot.ts";
import { DEFAULT_MACHINE } from "../../../experiments/import/task-table.ts";
import { importTrace, type TraceImportOptions } from "../../../experiments/import/trace.ts";
import type { ImportedScenario } from "../../../experiments/import/write-scenario.ts";
import { modelledResources } from "../../../kube/read/resources.ts";
import type { TraceFormat } from "../../../kube/traces/format.ts";
import { TRACE_FORMATS } from "../../../kube/traces/formats.ts";
import { KNOWN_PRODUCTS } from "../../../products/known-products.ts";
import { EXIT } from "../exit.ts";
import { parseFraction, positiveDuration, wholeNumber } from "../options.ts";
import type { Run } from "../program.ts";
import { commandFor, type Terminal, warningsTo } from "../terminal.ts";

const EXAMPLES = `
Examples:
  seatrial import snapshot cluster.yaml --out my-cluster
  seatrial import alibaba-2018 batch_task.csv --span 6h --out batch`;

const SNAPSHOT_EXAMPLES = `
To take a snapshot, run seatrial snapshot, or:
${kindLines().join("\n")}
  kubectl get $kinds -A -o json > cluster.json

Examples:
  seatrial import snapshot cluster.yaml --out my-cluster
  seatrial import snapshot nodes.json workloads.yaml --out my-cluster`;

const OPENB_EXAMPLES = `
Examples:
  seatrial import openb --nodes openb_node_list_all_node.csv \\
    --pods openb_pod_list_default.csv --out gpu
  seatrial import openb --nodes nodes.csv --pods pods.csv --lifetimes \\
    --out gpu`;

export function defineImportCommand(command: Command, run: Run): void {
  command
    .description("Creates a scenario folder from a cluster snapshot or a published workload trace.")
    .addHelpText("after", EXAMPLES);
  command
    .command("snapshot")
    .summary("a snapshot of a running cluster")
    .description("Converts a snapshot of a running cluster to manifests and a scenario.")
    .argument(
      "<file...>",
      "the output of kubectl get -o yaml or -o json (files, folders, glob patterns, or - for standard input)",
    )
    .requiredOption("--out <dir>", "folder to write the scenario to")
    .option(
      "--owned",
      "keep the pods that controllers own, so that the run starts from the snapshot's placement (the default)",
    )
    .option("--no-owned", "drop those pods, so that the run schedules them anew")
    .option("--force", "overwrite existing files")
    .addHelpText("after", SNAPSHOT_EXAMPLES)
    .action((files: readonly string[], options: SnapshotImportOptions) =>
      run(async (terminal) => show(importSnapshot(files, options, warningsTo(terminal)), "run", terminal)),
    );
  command
    .command("openb")
    .summary("Alibaba's openb GPU trace")
    .description("Converts the openb GPU trace to a scenario that simulates only scheduling.")
    .requiredOption("--nodes <file>", "node list (openb_node_list_*.csv)")
    .requiredOption("--pods <file>", "pod list (openb_pod_list_*.csv)")
    .requiredOption("--out <dir>", "folder to write the scenario to")
    .option(
      "--lifetimes",
      "create and delete pods at the times in the trace (default: they arrive one by one and keep running)",
    )
    .option("--spacing <duration>", "time between two arrivals (default: 100ms)", positiveDuration)
    .addOption(wholeNumber("--limit <n>", "import only the first n pods", 1))
    .option("--resample", "shuffle the pods in each replication (default: they arrive as recorded)")
    .option(
      "--load <percent>",
      "shuffle and sample pods until they request this much of the GPUs, such as 130%, and compare the GPU allocation",
      parseFraction,
    )
    .option("--force", "overwrite existing files")
    .addHelpText("after", OPENB_EXAMPLES)
    .action((options: OpenbImportOptions) =>
      run(async (terminal) => show(importOpenb(options, warningsTo(terminal)), "compare", terminal)),
    );
  addTraceCommands(command, run);
}

function addTraceCommands(command: Command, run: Run): void {
  for (const format of TRACE_FORMATS) {
    const subcommand = command
      .command(format.name)
      .summary(format.description)
      .description(
        `Creates a scenario from ${format.description}. Files are streamed, so they can be of any size, and may be packed as .gz or .tar.gz.`,
      )
      .argument("<file...>", `${format.tasks}: the files in order, or glob patterns`)
      .requiredOption("--out <dir>", "folder to write the scenario to");
    if (format.types !== undefined) subcommand.requiredOption("--types <file>", format.types.table);
    for (const option of format.isJobLog ? jobLogOptions() : machineOptions()) subcommand.addOption(option);
    subcommand
      .option("--from <duration>", "skip tasks that arrive before this time, e.g. 24h", positiveDuration)
      .option(
        "--span <duration>",
        "import only the tasks that arrive within this period, e.g. 6h",
        positiveDuration,
      )
      .option(
        "--fraction <percent>",
        "import only this fraction of the tasks, sampled evenly, e.g. 1%",
        fraction,
      )
      .option("--skip-bad-rows", "skip malformed rows with a warning")
      .option("--force", "overwrite existing files")
      .action((files: readonly string[], options: TraceImportOptions) =>
        run((terminal) => convertTrace(format, files, options, terminal)),
      );
  }
}

function machineOptions(): Option[] {
  return [
    new Option("--cpu <quantity>", "CPU of a node; fractions in the trace are relative to it")
      .argParser(cores)
      .default(DEFAULT_MACHINE.cpuMilli, "64"),
    new Option("--memory <quantity>", "memory of a node; fractions in the trace are relative to it")
      .argParser(mebibytes)
      .default(DEFAULT_MACHINE.memoryMib, "256Gi"),
    wholeNumber(
      "--nodes <n>",
      "number of nodes (default: sized so that 70 % of the CPU or memory is requested)",
      1,
    ),
  ];
}

function jobLogOptions(): Option[] {
  const fromHeader = "(default: what gives the machine the size in the log's header)";
  return [
    new Option("--cpu <quantity>", `CPU of a node ${fromHeader}`).argParser(cores),
    new Option("--memory <quantity>", "memory of a node (default: jobs request no memory)").argParser(
      mebibytes,
    ),
    wholeNumber("--nodes <n>", `number of nodes ${fromHeader}`, 1),
    new Option(
      "--resample",
      "sample the jobs anew in each of 8 replications (default: replay them once, as recorded)",
    ),
    new Option("--no-requeue", "let a job that loses a node fail (default: it runs again)"),
  ];
}

async function convertTrace(
  format: TraceFormat,
  files: readonly string[],
  options: TraceImportOptions,
  terminal: Terminal,
): Promise<number> {
  const { tasksFile, scenarioFile, tasks, pods, fasterFlags } = await importTrace(format, files, options, {
    warn: warningsTo(terminal),
    onProgress: (file, bytes) => terminal.status(`${file}: ${(bytes / 2 ** 20).toFixed(0)} MiB read`),
  });
  terminal.out(tasksFile);
  terminal.out(scenarioFile);
  terminal.out(
    `${counted(tasks, format.isJobLog ? "job" : "task")}, ${counted(pods, "pod")}; next: ${commandFor(terminal, ["compare", scenarioFile])}`,
  );
  if (fasterFlags !== undefined) {
    terminal.out(`An import with ${fasterFlags} runs faster, because each job is one pod.`);
    terminal.out("The waits are the same, unless you add failures or other policies.");
  }
  return EXIT.success;
}

function show(
  { paths, nodes, objects, pods }: ImportedScenario & { readonly pods?: number },
  next: "run" | "compare",
  terminal: Terminal,
): number {
  for (const path of paths) terminal.out(path);
  const contents = pods === undefined ? counted(objects, "object") : counted(pods, "pod");
  terminal.out(
    `${counted(nodes, "node")}, ${contents}; next: ${commandFor(terminal, [next, paths[0] ?? ""])}`,
  );
  return EXIT.success;
}

/** Returns the resources that every cluster serves as shell assignments to `kinds`, in lines that fit the help. */
function kindLines(): string[] {
  const names = modelledResources(KNOWN_PRODUCTS).flatMap(({ plural, isStandard }) =>
    isStandard ? [plural] : [],
  );
  const lines = names.join(",").match(/[^,].{0,63}(?=,|$)/g) ?? [];
  return lines.map((line, index) => `  kinds=${index === 0 ? "" : "$kinds,"}${line}`);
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

function fraction(text: string): number {
  const value = Number(text.replace(/%$/, "")) / (text.endsWith("%") ? 100 : 1);
  if (value > 0 && value <= 1) return value;
  throw new InvalidArgumentError('Expected a fraction above 0 and up to 100%, such as "1%".');
}
