/** `seatrial import`: other people's files become a scenario's folder. */
import { type Command, InvalidArgumentError } from "commander";
import { importOpenb, type OpenbImportOptions } from "../../../analysis/import/openb.js";
import { importSnapshot, type SnapshotImportOptions } from "../../../analysis/import/snapshot.js";
import { importTrace, type TraceImportOptions } from "../../../analysis/import/trace.js";
import type { ImportedScenario } from "../../../analysis/import/write-scenario.js";
import { counted } from "../../../base/text-table.js";
import { milliValue, parseQuantity, wholeValue } from "../../../base/units/quantity.js";
import type { TraceFormat } from "../../../kube/traces/format.js";
import { TRACE_FORMATS } from "../../../kube/traces/formats.js";
import { EXIT } from "../exit.js";
import { positiveDuration, wholeNumber } from "../options.js";
import type { Run } from "../program.js";
import { type Terminal, warningsTo } from "../terminal.js";

const SNAPSHOT_EXAMPLES = `
Make the snapshot with, for instance:
  kubectl get nodes,namespaces,priorityclasses,storageclasses,pv,pvc,deployments,statefulsets,daemonsets,jobs,services,pdb,pods \\
    -A -o yaml > cluster.yaml

Examples:
  seatrial import snapshot cluster.yaml --out my-cluster
  seatrial import snapshot nodes.json workloads.yaml --out my-cluster --owned`;

const OPENB_EXAMPLES = `
Examples:
  seatrial import openb --nodes openb_node_list_all_node.csv --pods openb_pod_list_default.csv --out gpu
  seatrial import openb --nodes nodes.csv --pods pods.csv --lifetimes --out gpu-lifetimes`;

export function addImportCommand(program: Command, run: Run): void {
  const command = program
    .command("import")
    .summary("make a scenario of a cluster's snapshot or a published trace")
    .description("Makes a scenario's folder of a cluster's snapshot or of a published trace.");
  command
    .command("snapshot")
    .description(
      "A running cluster, as kubectl get -o yaml (or json) shows it, becomes manifests and a scenario.",
    )
    .argument(
      "<file...>",
      "output of kubectl get -o yaml or -o json: files, folders, patterns, or - for the standard input",
    )
    .requiredOption("--out <dir>", "folder of the scenario")
    .option("--owned", "keep pods that controllers own: the run starts from the snapshot's own placement")
    .option("--force", "overwrite files that are there already")
    .addHelpText("after", SNAPSHOT_EXAMPLES)
    .action((files: readonly string[], options: SnapshotImportOptions) =>
      run(async (terminal) => show(importSnapshot(files, options, warningsTo(terminal)), terminal)),
    );
  command
    .command("openb")
    .description("The openb GPU trace becomes a scenario of placement alone.")
    .requiredOption("--nodes <file>", "node list (openb_node_list_*.csv)")
    .requiredOption("--pods <file>", "pod list (openb_pod_list_*.csv)")
    .requiredOption("--out <dir>", "folder of the scenario")
    .option(
      "--lifetimes",
      "pods come and go at the trace's own times; otherwise they arrive one by one and stay",
    )
    .option("--spacing <duration>", "between two arrivals (default: 100ms)", positiveDuration)
    .addOption(wholeNumber("--limit <n>", "only the first so many pods", 1))
    .option("--force", "overwrite files that are there already")
    .addHelpText("after", OPENB_EXAMPLES)
    .action((options: OpenbImportOptions) =>
      run(async (terminal) => show(importOpenb(options, warningsTo(terminal)), terminal)),
    );
  addTraceCommands(command, run);
}

function addTraceCommands(command: Command, run: Run): void {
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
      .action((files: readonly string[], options: TraceImportOptions) =>
        run((terminal) => convertTrace(format, files, options, terminal)),
      );
  }
}

async function convertTrace(
  format: TraceFormat,
  files: readonly string[],
  options: TraceImportOptions,
  terminal: Terminal,
): Promise<number> {
  const { tasksFile, scenarioFile, tasks, pods } = await importTrace(format, files, options, {
    warn: warningsTo(terminal),
    onProgress: (file, bytes) => terminal.status(`${file}: ${(bytes / 2 ** 20).toFixed(0)} MiB read`),
  });
  terminal.out(tasksFile);
  terminal.out(scenarioFile);
  terminal.out(`${counted(tasks, "task")}, ${counted(pods, "pod")}; next: seatrial run ${scenarioFile}`);
  return EXIT.fine;
}

function show({ paths, nodes, objects }: ImportedScenario, terminal: Terminal): number {
  for (const path of paths) terminal.out(path);
  terminal.out(`${counted(nodes, "node")}, ${counted(objects, "object")}; next: seatrial run ${paths[0]}`);
  return EXIT.fine;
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
