/** `seatrial init`: creates a first scenario from a chart, an overlay, manifests, a snapshot or a table of services. */

import { join } from "node:path";
import type { Command } from "commander";
import { SCENARIO_FILE } from "../../../scenario/init/starter.ts";
import { type InitOptions, initScenario } from "../../experiments/init/init.ts";
import { EXIT } from "../exit.ts";
import { withGroupedWarnings } from "../held-warnings.ts";
import { initScreen } from "../init-screen.ts";
import { addEncodingOption, addWorkerOptions, collect, strictOption } from "../options.ts";
import type { Run } from "../program.ts";
import { type Terminal, warningsTo } from "../terminal.ts";

const EXAMPLES = `
Examples:
  # Use the manifests in this folder, or a sample shop if there are none
  seatrial init

  # Use a Helm chart with its values, or a kustomize overlay
  seatrial init charts/shop --values values-production.yaml
  seatrial init overlays/production

  # Use one environment of a repository, which may have Flux or Argo CD
  seatrial init . --environment prod-eu --out studies/prod-eu

  # Use a repository with the real nodes, zones and StorageClasses
  kubectl get nodes,storageclasses -o yaml > real-cluster.yaml
  seatrial init . real-cluster.yaml

  # Use the given files and folders
  seatrial init k8s/ redis.yaml

  # Use a snapshot of a running cluster
  seatrial snapshot --out cluster.json
  seatrial init cluster.json --out studies/first

  # Use a spreadsheet of services, with the manifests of the databases
  seatrial init services.xlsx data.yaml

  # Write an outage study of two centres in a city and one far away
  seatrial init services.csv --sites city=a,b --sites remote=far

A table of services has a row for each service, like this:
  name,replicas,cpu,memory,startup,calls,profile,pool,growth
  web,6-20,500m,1Gi,20s,api:70% db,,,4% per month
  api,4,2,4Gi,60s,db,,,30% per year
  db,3,4,16Gi,,,patroni,data,
The first four columns are required. A range of replicas becomes an autoscaler.
Other columns: namespace, min replicas, max replicas, CPU target and busy.
With --sites, RTO, RPO, local RTO and local RPO set objectives for a service.
A database or broker needs a profile, such as patroni, cloudnativepg, galera,
mysql-replication, mongodb, redis-sentinel, kafka, rabbitmq or elasticsearch.`;

interface Options extends Pick<InitOptions, "values" | "set" | "environment" | "encoding"> {
  readonly out: string;
  readonly sites?: readonly string[];
  readonly strict?: boolean;
}

export function defineInitCommand(command: Command, run: Run): void {
  command
    .description(
      "Creates a scenario that is ready to run. It refers to your chart, overlay or manifests, and has enough nodes for them, traffic for every Service, failures of zones, nodes and links, and objectives to edit for the Services that users call and for the stores. A snapshot keeps its nodes and the placement of its pods. The output of `kubectl get nodes,storageclasses -o yaml` beside the manifests replaces the guessed nodes and classes. The scenario lists its assumptions. Existing files are never overwritten.",
    )
    .argument(
      "[file...]",
      "charts, overlays, manifests, a snapshot or a table of services as CSV or .xlsx (files, folders, glob patterns, or - for standard input)",
    )
    .option(
      "--sites <site=centres>",
      "write an outage study with links, etcd, DNS, replication, runbooks and objectives; repeat it for each site, the main one first",
      collect,
    )
    .option(
      "--environment <name>",
      "the environment of a repository or a table to study (default: the one that is plainly production)",
    )
    .option("-f, --values <file>", "for one chart: a values file, as in Helm (repeatable)", collect)
    .option("--set <key=value>", "for one chart: values, as in Helm (repeatable)", collect)
    .addOption(strictOption())
    .option("--out <dir>", "folder to write the scenario to", ".");
  addEncodingOption(command);
  addWorkerOptions(command)
    .addHelpText("after", EXAMPLES)
    .action((files: readonly string[], options: Options) =>
      run((terminal) => {
        const grouping = { files: [join(options.out, SCENARIO_FILE)], isOfInit: true } as const;
        return withGroupedWarnings(terminal, grouping, (holding) => init(files, options, holding));
      }),
    );
}

async function init(files: readonly string[], options: Options, terminal: Terminal): Promise<number> {
  const scenario = await initScenario(files, {
    out: options.out,
    sites: options.sites,
    values: options.values,
    set: options.set,
    environment: options.environment,
    encoding: options.encoding,
    strict: options.strict === true,
    warn: warningsTo(terminal),
    onStart: (name) => terminal.status(`${name}: writing the scenario …`),
  });
  for (const line of initScreen(scenario, options.sites !== undefined, terminal)) terminal.out(line);
  return EXIT.success;
}
