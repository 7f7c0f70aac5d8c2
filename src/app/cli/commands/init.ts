/** `seatrial init`: a first scenario, made from manifests or a snapshot that are there. */
import type { Command } from "commander";
import { initScenario } from "../../../analysis/import/init.js";
import { counted } from "../../../base/text-table.js";
import { EXIT } from "../exit.js";
import { addWorkerOptions, poolOf } from "../options.js";
import type { Run } from "../program.js";
import { progressLine } from "../progress.js";
import { type Terminal, warningsTo } from "../terminal.js";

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

async function init(files: readonly string[], options: Options, terminal: Terminal): Promise<number> {
  let name = "";
  let onProgress: ReturnType<typeof progressLine> | undefined;
  const { paths, nodes, zones, objects, services } = await initScenario(files, {
    ...poolOf(options),
    out: options.out,
    tell: warningsTo(terminal),
    onStart: (scenarioName) => {
      name = scenarioName;
      terminal.status(`${name}: looking for nodes that hold it …`);
    },
    onNodes: () => {
      onProgress = progressLine(terminal, name);
    },
    onProgress: (progress) => onProgress?.(progress),
  });
  for (const path of paths) terminal.out(path);
  const counts = [
    ...(nodes === 0 ? [] : [`${counted(nodes, "node")} in ${counted(zones, "zone")}`]),
    counted(objects, "object"),
    `${counted(services, "service")} with users`,
  ];
  terminal.out(`${counts.join(", ")}; next: seatrial run ${paths[0]}`);
  return EXIT.fine;
}
