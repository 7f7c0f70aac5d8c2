/** `seatrial init`: a first scenario, made from manifests or a snapshot that are there. */
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import type { Command } from "commander";
import { BadInput } from "../../analysis/input/bad-input.js";
import { refuseToOverwrite, userFiles, withTexts, writeFiles } from "../../analysis/input/files.js";
import { counted } from "../../base/text-table.js";
import type { Estate } from "../../scenario/init/nodes.js";
import { scenarioText, servedServices } from "../../scenario/init/scenario.js";
import { type Mistakes, sourceOf } from "../../scenario/init/source.js";
import { tried } from "../../scenario/init/trial.js";
import { EXIT } from "./exit.js";
import { nameOf } from "./names.js";
import { addWorkerOptions, poolOf } from "./options.js";
import type { Run } from "./program.js";
import { progressLine } from "./progress.js";
import type { Terminal } from "./terminal.js";

const EXAMPLES = `
Manifests may also be a running cluster's (kubectl get … -A -o yaml) or rendered ones:
  helm template shop charts/shop | seatrial init -
  kubectl kustomize overlays/production | seatrial init -

Examples:
  seatrial init                      from the manifests of this folder; without any, a small shop
  seatrial init k8s/ redis.yaml
  seatrial init cluster.yaml --out studies/first`;

interface Options {
  readonly out: string;
  readonly workers: number;
  readonly heap?: number;
}

export function addInitCommand(program: Command, run: Run): void {
  const command = program
    .command("init")
    .summary("make a first scenario from your manifests")
    .description(
      "Makes a scenario that runs at once: your manifests on nodes that hold them, users for every Service, a zone that fails, and promises that a trial has kept. Overwrites nothing.",
    )
    .argument("[file...]", "manifests or a snapshot: files, folders, patterns, or - for the standard input")
    .option("--out <dir>", "folder of the scenario", ".");
  addWorkerOptions(command)
    .addHelpText("after", EXAMPLES)
    .action((files: readonly string[], options: Options) =>
      run((terminal) => init(files, options, terminal)),
    );
}

async function init(paths: readonly string[], options: Options, terminal: Terminal): Promise<number> {
  const from = userFiles();
  const { out } = options;
  const scenarioPath = join(out, "scenario.yaml");
  if (existsSync(scenarioPath)) {
    throw new BadInput([`${scenarioPath}: is there already; --out DIR puts a new one into another folder`]);
  }
  const tell = (line: string): void => terminal.err(line);
  const name = projectOf(paths, out);
  const source = usable(sourceOf({ paths, name, out }, from, tell));
  refuseToOverwrite(out, source.files, false);
  terminal.status(`${name}: looking for nodes that hold it …`);
  let onProgress: ReturnType<typeof progressLine> | undefined;
  const first = usable(
    await tried(source, scenarioPath, withTexts(from, out, source.files), {
      ...poolOf(options),
      tell,
      onNodes: () => {
        terminal.status("");
        onProgress = progressLine(terminal, name);
      },
      onProgress: (progress) => onProgress?.(progress),
    }),
  );
  const written = writeFiles(out, [{ path: "scenario.yaml", text: scenarioText(first) }, ...source.files]);
  for (const path of written) terminal.out(path);
  const services = servedServices(source.objects).length;
  const nodes = nodesOf(first.estate);
  const counts = [
    ...(nodes === 0 ? [] : [`${counted(nodes, "node")} in ${counted(first.zones.length, "zone")}`]),
    counted(source.objects.length, "object"),
    `${counted(services, "service")} with users`,
  ];
  terminal.out(`${counts.join(", ")}; next: seatrial run ${scenarioPath}`);
  return EXIT.fine;
}

function usable<Made extends object>(made: Made | Mistakes): Made {
  if ("mistakes" in made) throw new BadInput(made.mistakes);
  return made;
}

function nodesOf(estate: Estate | undefined): number {
  const inZone = (estate?.pools ?? []).reduce((sum, { count }) => sum + count, 0);
  return inZone * (estate?.zones.length ?? 0);
}

/** What folders of manifests are called in all projects. */
const GENERIC = /^(?:\.|-|k8s|kubernetes|manifests?|deploy(?:ment)?s?|release|yaml|base|config)$/i;

/** A name for the scenario: the file's or folder's, else that of the folder around it. */
function projectOf([first = "."]: readonly string[], out: string): string {
  const path = first === "-" ? resolve(out) : resolve(first.replace(/\.(?:ya?ml|json)$/, ""));
  const steps = path.split(/[/\\]/).filter((step) => step !== "");
  return nameOf(steps.findLast((step) => !GENERIC.test(step) && !/[*?]/.test(step)) ?? out);
}
