/** `seatrial init`: creates a first scenario from manifests, a snapshot or a table of services. */

import type { Command } from "commander";
import { counted } from "../../../base/text-table.js";
import { initScenario } from "../../../experiments/import/init.js";
import { EXIT } from "../exit.js";
import { addWorkerOptions, strictOption } from "../options.js";
import type { Run } from "../program.js";
import { commandFor, type Terminal, warningsTo } from "../terminal.js";

const EXAMPLES = `
Examples:
  # Use the manifests in this folder, or a sample shop if there are none
  seatrial init

  # Use the given files and folders
  seatrial init k8s/ redis.yaml

  # Use a snapshot of a running cluster
  seatrial snapshot --out cluster.json
  seatrial init cluster.json --out studies/first

  # Use rendered manifests
  helm template shop charts/shop | seatrial init -
  kubectl kustomize overlays/production | seatrial init -

  # Use a spreadsheet of services, with the manifests of the databases
  seatrial init services.csv data.yaml

A table of services has a row for each service, like this:
  name,replicas,cpu,memory,startup,calls,profile,pool,growth
  web,6-20,500m,1Gi,20s,api:70% db,,,4% per month
  api,4,2,4Gi,60s,db,,,30% per year
  db,3,4,16Gi,,,patroni,data,
The first four columns are required. A range of replicas becomes an autoscaler.
Other columns: namespace, min replicas, max replicas, CPU target and busy.`;

interface Options {
  readonly out: string;
  readonly strict?: boolean;
}

export function addInitCommand(program: Command, run: Run): void {
  const command = program
    .command("init")
    .summary("create a scenario from manifests or a spreadsheet")
    .description(
      "Creates a scenario that is ready to run. It contains your manifests, enough nodes for them, traffic for every Service, an outage of each zone in turn, and an objective to edit. A snapshot keeps its nodes and the placement of its pods. The assumptions are listed. Existing files are never overwritten.",
    )
    .argument(
      "[file...]",
      "manifests, a snapshot or a CSV table of services (files, folders, glob patterns, or - for standard input)",
    )
    .addOption(strictOption())
    .option("--out <dir>", "folder to write the scenario to", ".");
  addWorkerOptions(command)
    .addHelpText("after", EXAMPLES)
    .action((files: readonly string[], options: Options) =>
      run((terminal) => init(files, options, terminal)),
    );
}

async function init(files: readonly string[], options: Options, terminal: Terminal): Promise<number> {
  const { paths, nodes, zones, objects, services, assumptions } = await initScenario(files, {
    out: options.out,
    strict: options.strict === true,
    warn: warningsTo(terminal),
    onStart: (name) => terminal.status(`${name}: writing the scenario …`),
  });
  for (const path of paths) terminal.out(path);
  terminal.out("Assumed:");
  for (const { text, line } of assumptions)
    terminal.out(`  ${text}${line === undefined ? "" : ` (line ${line})`}`);
  const counts = [
    ...(nodes === 0 ? [] : [`${counted(nodes, "node")} in ${counted(zones, "zone")}`]),
    counted(objects, "object"),
    `${counted(services, "Service")} with traffic`,
  ];
  terminal.out(`${counts.join(", ")}; next: ${commandFor(terminal, ["run", paths[0] ?? ""])}`);
  return EXIT.success;
}
