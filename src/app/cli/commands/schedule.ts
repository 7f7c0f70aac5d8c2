/** `seatrial schedule`: where the pods of a snapshot would go, without simulating any time. */
import { type Command, InvalidArgumentError, Option } from "commander";
import { placementCsv, placementJson } from "../../../analysis/results/placement-data.js";
import {
  fitIntoSnapshot,
  type ScheduledSnapshot,
  type ScheduleQuery,
  scheduleSnapshot,
} from "../../../analysis/snapshot/queries/schedule-snapshot.js";
import { headroomJson, headroomText } from "../../../report/terminal/headroom.js";
import { placementText } from "../../../report/terminal/placement.js";
import { EXIT } from "../exit.js";
import { collect } from "../options.js";
import type { Run } from "../program.js";
import { addChangeOptions } from "../snapshot-options.js";
import { type Terminal, warningsTo } from "../terminal.js";

const EXAMPLES = `
Examples:
  seatrial schedule --snapshot cluster.json                                 the pending pods, in the queue's order
  seatrial schedule --snapshot cluster.json --add shop.yaml                 and those of new manifests
  seatrial schedule --snapshot cluster.json --add-nodes 3 --like node-17    with three more nodes
  seatrial schedule --snapshot cluster.json --drain node-4 --drain node-5   with two nodes drained
  seatrial schedule --snapshot cluster.json --without-centre zone-a         with a centre lost
  seatrial schedule --snapshot cluster.json --fit shop/web                  how many more pods of it fit, and where
  seatrial schedule --snapshot cluster.json --add shop.yaml -o yaml         the placed pods as manifests`;

interface Options extends ScheduleQuery {
  readonly output: "table" | "yaml" | "csv" | "json";
  readonly fit?: readonly string[];
  readonly requireAll?: boolean;
  readonly quiet?: boolean;
}

export function addScheduleCommand(program: Command, run: Run): void {
  const command = program
    .command("schedule")
    .summary("where the pods of a snapshot would go: what if a node, a centre or manifests came or went")
    .description(
      "Places the pending pods of a snapshot one after the other, as the scheduler would, after the changes asked for. No time passes: pods start and stop at once.",
    )
    .requiredOption(
      "--snapshot <path...>",
      "output of kubectl get -o yaml or json: files, folders, - for the standard input; or a scenario",
    )
    .option("--config <file>", "KubeSchedulerConfiguration (default: kube-scheduler's default profile)");
  addChangeOptions(command)
    .option("--no-preemption", "no pod is evicted for another")
    .addOption(
      new Option(
        "--tie-break <rule>",
        "among equal nodes: a seeded draw, the first in node order, the lowest name",
      )
        .choices(["random", "first", "name"])
        .default("random"),
    )
    .option("--seed <text>", "root of the draws", "1")
    .addOption(
      new Option("-o, --output <format>", "table, yaml (pods with nodeName), csv or json")
        .argParser(outputFormat)
        .default("table"),
    )
    .option(
      "--fit <pod>",
      "how many more of it fit, and where: a manifest, or a workload of the snapshot as namespace/name (repeatable)",
      collect,
    )
    .option("--require-all", "exit with 1 where a pod is left pending")
    .option("--strict", "what decides about placement and is not modelled is an error, not a warning")
    .option("--quiet", "no warnings; only errors")
    .addHelpText("after", EXAMPLES)
    .action((options: Options) => run(async (terminal) => schedule(options, terminal)));
}

const FORMATS = ["table", "yaml", "csv", "json"] as const;

function outputFormat(text: string): Options["output"] {
  const found = FORMATS.find((format) => format === text);
  if (found === undefined) throw new InvalidArgumentError(`Expected ${FORMATS.join(", ")}.`);
  return found;
}

function schedule(options: Options, terminal: Terminal): number {
  const warn = warningsTo(terminal, options);
  if (options.fit !== undefined) {
    const headrooms = fitIntoSnapshot(options, options.fit, warn);
    terminal.out(options.output === "json" ? headroomJson(headrooms) : headroomText(headrooms));
    return EXIT.fine;
  }
  const scheduled = scheduleSnapshot(options, warn);
  terminal.out(rendered(options.output, scheduled));
  return options.requireAll === true && !scheduled.isComplete ? EXIT.missed : EXIT.fine;
}

function rendered(format: Options["output"], { report, manifests }: ScheduledSnapshot): string {
  switch (format) {
    case "table":
      return placementText(report);
    case "csv":
      return placementCsv(report).trimEnd();
    case "yaml":
      return manifests().trimEnd();
    case "json":
      return placementJson(report);
  }
}
