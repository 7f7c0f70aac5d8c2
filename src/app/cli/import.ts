/** `seatrial import`: other people's files become a scenario's folder. */
import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { gunzipSync } from "node:zlib";
import type { Command } from "commander";
import { stopOnErrors } from "../../analysis/input/bad-input.js";
import {
  refuseToOverwrite,
  type TextFile,
  userFiles,
  withTexts,
  writeFiles,
} from "../../analysis/input/files.js";
import { counted } from "../../base/text-table.js";
import { decodeText } from "../../base/units/text.js";
import { formatDuration, MILLISECOND, MINUTE, type Micros, SECOND } from "../../base/units/time.js";
import type { FileSource } from "../../kube/read/files.js";
import { formatProblem, Problems } from "../../kube/read/problems.js";
import { readSnapshotFiles, type Snapshot, topologyOf } from "../../kube/read/snapshot.js";
import { NO_FILES } from "../../kube/read/texts.js";
import { readOpenbNodes, readOpenbPods } from "../../kube/traces/openb.js";
import { loadScenario } from "../../scenario/compile/compile.js";
import { snapshotManifests } from "../../scenario/init/snapshot.js";
import { EXIT } from "./exit.js";
import { addTraceCommands } from "./import-trace.js";
import { nameOf } from "./names.js";
import { positiveDuration, wholeNumber } from "./options.js";
import type { Run } from "./program.js";
import type { Terminal } from "./terminal.js";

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
    .action((files: readonly string[], options: SnapshotOptions) =>
      run((terminal) => importSnapshot(files, options, terminal)),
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
    .action((options: OpenbOptions) => run((terminal) => importOpenb(options, terminal)));
  addTraceCommands(command, run);
}

interface SnapshotOptions {
  readonly out: string;
  readonly owned?: boolean;
  readonly force?: boolean;
}

async function importSnapshot(
  files: readonly string[],
  options: SnapshotOptions,
  terminal: Terminal,
): Promise<number> {
  const problems = new Problems();
  const from = userFiles();
  const whole = readSnapshotFiles(files, from, problems);
  if (!problems.hasErrors && !whole.objects.some(({ kind }) => kind === "Node")) {
    problems.addFileError(files.join(" "), "expected Node objects (kubectl get nodes,… -A -o yaml)");
  }
  stopOnErrors(problems);
  const { unlabelled } = topologyOf(whole.objects);
  if (unlabelled.length > 0) {
    const message = `warning: ${unlabelled.length} nodes have no zone label and are taken to stand in one zone of their own`;
    terminal.err(message);
  }
  for (const problem of problems.list()) terminal.err(formatProblem(problem));
  const manifests = snapshotManifests(whole, options.owned === true, (line) => terminal.err(line));
  const scenario = { path: "scenario.yaml", text: snapshotScenario(options.out, files, whole) };
  return write([scenario, ...manifests], options, terminal);
}

function snapshotScenario(out: string, files: readonly string[], { objects }: Snapshot): string {
  const { regions } = topologyOf(objects);
  const zone = regions[0]?.zones[0] ?? "zone";
  const services = objects.flatMap((object) =>
    object.kind === "Service" && object.selector !== undefined
      ? [`${object.metadata.namespace}/${object.metadata.name}`]
      : [],
  );
  const traffic = services.map((name) => `  #     - { service: ${name}, from: { ${zone}: 10/s } }`);
  return `${[
    `# Question: what happens to this cluster (${files.map((file) => basename(file)).join(", ")}) when something fails?`,
    "#",
    `# Regions and zones: ${regions.map(({ name, zones }) => `${name} (${zones.join(", ")})`).join(", ")}, from the nodes' labels.`,
    "# Add failures, traffic and objectives, then: seatrial run scenario.yaml",
    "apiVersion: seatrial.dev/v1alpha1",
    "kind: Scenario",
    "metadata:",
    `  name: ${nameOf(out)}`,
    "spec:",
    '  seed: "1"',
    "  warmUp: 2m",
    "  horizon: 20m",
    "",
    "  workload:",
    "    manifests: [manifests]",
    ...(traffic.length === 0 ? [] : ["  #   traffic: # requests a second, by where users enter", ...traffic]),
    "",
    "  # failures:",
    `  #   - { name: zone-lost, kind: power, scope: { centre: ${zone} }, at: 5m, for: 10m }`,
  ].join("\n")}\n`;
}

interface OpenbOptions {
  readonly nodes: string;
  readonly pods: string;
  readonly out: string;
  readonly lifetimes?: boolean;
  readonly spacing?: Micros;
  readonly limit?: number;
  readonly force?: boolean;
}

/** As in the scenario that comes with Seatrial: quick, and more than a scheduling cycle apart. */
const SPACING = 100 * MILLISECOND;

async function importOpenb(options: OpenbOptions, terminal: Terminal): Promise<number> {
  const problems = new Problems();
  const from = userFiles();
  if (options.lifetimes === true && options.spacing !== undefined) {
    problems.addFileError("--spacing", "expected at most one of --lifetimes and --spacing");
  }
  const nodes = readInput(options.nodes, from, problems);
  const pods = readInput(options.pods, from, problems);
  if (nodes !== undefined) readOpenbNodes(nodes, options.nodes, problems);
  const all = pods === undefined ? [] : readOpenbPods(pods, options.pods, problems);
  stopOnErrors(problems);
  const spacing = options.spacing ?? SPACING;
  const kept = all.slice(0, options.limit);
  const last =
    options.lifetimes === true
      ? Math.max(0, ...kept.map((pod) => pod.deletionSeconds * SECOND))
      : kept.length * spacing;
  const arrivals = options.lifetimes === true ? "lifetimes: true" : `spacing: ${formatDuration(spacing)}`;
  const limit = options.limit === undefined ? "" : `\n          limit: ${options.limit}`;
  const copies = [
    { path: `trace/${basename(options.nodes, ".gz")}`, text: nodes ?? "" },
    { path: `trace/${basename(options.pods, ".gz")}`, text: pods ?? "" },
  ];
  const text = `# Question: which way of placing pods gets the most of this trace's work onto its machines?
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata:
  name: ${nameOf(options.out)}
spec:
  seed: "1"
  replications: 4
  horizon: ${formatDuration((Math.floor(last / MINUTE) + 1) * MINUTE)}

  controlPlane: { mode: ideal }

  workload:
    traces:
      - openb:
          nodes: ${copies[0]?.path}
          pods: ${copies[1]?.path}
          ${arrivals}${limit}

  policies: [default, FirstFit, BestFit, WorstFit, DotProduct]
`;
  return write([{ path: "scenario.yaml", text }, ...copies], options, terminal);
}

function readInput(file: string, from: FileSource, problems: Problems): string | undefined {
  const text = file.endsWith(".gz") ? unpackedText(file) : from.readFile(file);
  if (text === undefined) problems.addFileError(file, "expected a file that can be read");
  return text;
}

function unpackedText(file: string): string | undefined {
  try {
    return decodeText(gunzipSync(readFileSync(file)));
  } catch {
    return undefined;
  }
}

/** Writes the scenario once it is known to be a good one. */
function write(
  files: readonly TextFile[],
  options: { readonly out: string; readonly force?: boolean },
  terminal: Terminal,
): number {
  const { study, problems } = loadScenario("scenario.yaml", withTexts(NO_FILES, "", files));
  stopOnErrors(problems);
  for (const problem of problems.list()) terminal.err(formatProblem(problem));
  refuseToOverwrite(options.out, files, options.force === true);
  const paths = writeFiles(options.out, files);
  for (const path of paths) terminal.out(path);
  terminal.out(
    `${counted(study?.model.topology.nodes.length ?? 0, "node")}, ${counted(study?.model.objects.length ?? 0, "object")}; next: seatrial run ${paths[0]}`,
  );
  return EXIT.fine;
}
