/**
 * `seatrial schedule` shows on which nodes the Pending pods of a cluster snapshot would be scheduled. It does
 * not simulate the passage of time.
 */

import { type Command, InvalidArgumentError, Option } from "commander";
import { headroomJson, headroomText } from "../../../report/terminal/headroom.ts";
import { placementText } from "../../../report/terminal/placement.ts";
import { withRenderedScenario } from "../../../snapshot/queries/open-snapshot.ts";
import { placementCsv, placementJson } from "../../../snapshot/queries/placement-data.ts";
import {
  fitIntoSnapshot,
  type ScheduledSnapshot,
  type ScheduleQuery,
  scheduleSnapshot,
} from "../../../snapshot/queries/schedule-snapshot.ts";
import { EXIT } from "../exit.ts";
import { collect } from "../options.ts";
import type { Run } from "../program.ts";
import { addAutoscalerOptions, addChangeOptions } from "../snapshot-options.ts";
import { type Terminal, warningsTo } from "../terminal.ts";

const EXAMPLES = `
Examples:
  # Schedule the Pending pods in queue order
  seatrial schedule --snapshot cluster.json

  # Also schedule the pods of new manifests, and print them as YAML
  seatrial schedule --snapshot cluster.json --add shop.yaml -o yaml

  # Add three nodes, drain two nodes, or lose a zone
  seatrial schedule --snapshot cluster.json --add-nodes 3 --like node-17
  seatrial schedule --snapshot cluster.json --drain node-4 --drain node-5
  seatrial schedule --snapshot cluster.json --without-zone zone-a

  # Show what Karpenter would launch and remove, at your prices
  seatrial schedule --snapshot cluster.json --prices prices.csv

  # Show how many more pods of a workload fit, and where
  seatrial schedule --snapshot cluster.json --fit shop/web`;

interface Options extends ScheduleQuery {
  readonly output: "table" | "yaml" | "csv" | "json";
  readonly fit?: readonly string[];
  readonly requireAll?: boolean;
  readonly quiet?: boolean;
}

export function defineScheduleCommand(command: Command, run: Run): void {
  command
    .description(
      "Applies the given changes to a snapshot, and then schedules its Pending pods one by one, as kube-scheduler would. Time is not simulated: pods start and stop instantly.",
    )
    .requiredOption(
      "--snapshot <path...>",
      "the output of kubectl get -o yaml or -o json (files, folders, or - for standard input), or a scenario",
    )
    .option("--config <file>", "KubeSchedulerConfiguration (default: kube-scheduler's default profile)");
  addAutoscalerOptions(addChangeOptions(command))
    .option("--no-preemption", "disable preemption")
    .addOption(
      new Option(
        "--tie-break <rule>",
        "how to choose among nodes with the same score: at random, by kube-scheduler's heap, the first in node order, or the lowest name (default: random in 1.34, heap since 1.35)",
      ).choices(["random", "heap", "first", "name"]),
    )
    .option("--seed <text>", "random seed", "1")
    .addOption(
      new Option("-o, --output <format>", "table, yaml (reduced pods with nodeName), csv or json")
        .argParser(outputFormat)
        .default("table"),
    )
    .option(
      "--fit <pod>",
      "show how many more such pods fit, and where; takes a manifest, or a workload of the snapshot as namespace/name (repeatable)",
      collect,
    )
    .option("--require-all", "exit with 1 if any pod stays Pending or any Job waits for admission")
    .option("--strict", "fail instead of warning if the input uses a scheduling feature that is not modelled")
    .option("--quiet", "do not print warnings")
    .addHelpText("after", EXAMPLES)
    .action((options: Options) =>
      run(async (terminal) => schedule(await withRenderedScenario(options), terminal)),
    );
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
    return EXIT.success;
  }
  const scheduled = scheduleSnapshot(options, warn);
  terminal.out(rendered(options.output, scheduled, terminal.width));
  return options.requireAll === true && !scheduled.isComplete ? EXIT.missed : EXIT.success;
}

function rendered(
  format: Options["output"],
  { report, manifests }: ScheduledSnapshot,
  width: number,
): string {
  switch (format) {
    case "table":
      return placementText(report, width);
    case "csv":
      return placementCsv(report).trimEnd();
    case "yaml":
      return manifests().trimEnd();
    case "json":
      return placementJson(report);
  }
}
