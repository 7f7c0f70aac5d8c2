/** `seatrial schedule`: where the pods of a snapshot would go, without simulating any time. */
import { type Command, InvalidArgumentError, Option } from "commander";
import { stopOnErrors } from "../../analysis/input/bad-input.js";
import { csvChunks } from "../../analysis/results/csv.js";
import { constraintsOf } from "../../analysis/snapshot/binding.js";
import { PlacementCluster } from "../../analysis/snapshot/cluster.js";
import { Explainer } from "../../analysis/snapshot/explain.js";
import type { ReadObjects } from "../../analysis/snapshot/read.js";
import {
  type ScheduledChanges,
  scheduleAfterChanges,
} from "../../analysis/snapshot/schedule-after-changes.js";
import { utilisationOf } from "../../analysis/snapshot/utilisation.js";
import type { Aftermath } from "../../analysis/snapshot/what-if.js";
import type { KubernetesObject } from "../../kube/api/objects.js";
import { formatProblem, Problems } from "../../kube/read/problems.js";
import { placeOf } from "../../kube/read/snapshot.js";
import type { ProfileSpec } from "../../policies/framework/types.js";
import { type PlacementReport, type PlacementRow, placementText } from "../../report/terminal/placement.js";
import { addDoingsOptions, afterDoings, areAsked, type DoingsOptions } from "./doings.js";
import { EXIT } from "./exit.js";
import { tellHeadroom } from "./headroom.js";
import { collect } from "./options.js";
import type { Run } from "./program.js";
import { podsYaml } from "./schedule-yaml.js";
import { readPlacementFiles } from "./snapshot-files.js";
import type { Terminal } from "./terminal.js";

const EXAMPLES = `
Examples:
  seatrial schedule --snapshot cluster.json                                 the pending pods, in the queue's order
  seatrial schedule --snapshot cluster.json --add shop.yaml                 and those of new manifests
  seatrial schedule --snapshot cluster.json --add-nodes 3 --like node-17    with three more nodes
  seatrial schedule --snapshot cluster.json --drain node-4 --drain node-5   with two nodes drained
  seatrial schedule --snapshot cluster.json --without-centre zone-a         with a centre lost
  seatrial schedule --snapshot cluster.json --fit shop/web                  how many more pods of it fit, and where
  seatrial schedule --snapshot cluster.json --add shop.yaml -o yaml         the placed pods as manifests`;

interface Options extends DoingsOptions {
  readonly snapshot: readonly string[];
  readonly config?: string;
  readonly preemption: boolean;
  readonly tieBreak: ProfileSpec["tieBreak"];
  readonly seed: string;
  readonly output: "table" | "yaml" | "csv" | "json";
  readonly fit?: readonly string[];
  readonly requireAll?: boolean;
  readonly strict?: boolean;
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
  addDoingsOptions(command)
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
  const { snapshot, added, profiles } = readPlacementFiles(
    { ...options, settled: areAsked(options) || options.fit !== undefined },
    terminal,
  );
  const problems = new Problems();
  const aftermath = afterDoings(snapshot.objects, added.objects, options, problems);
  stopOnErrors(problems);
  if (options.quiet !== true) for (const problem of problems.list()) terminal.err(formatProblem(problem));
  const settings = {
    profiles: profiles.map((profile) => chosenProfile(profile, options)),
    seed: options.seed,
  };
  const before = utilisationOf(PlacementCluster.of(snapshot.objects, settings));
  const cluster = PlacementCluster.of(aftermath.objects, { ...settings, volumes: aftermath.volumes });
  const result = scheduleAfterChanges(cluster, aftermath);
  if (options.fit !== undefined) {
    return tellHeadroom(cluster, aftermath.objects, options.fit, options, terminal);
  }
  const report: PlacementReport = {
    rows: rowsOf(cluster, result, aftermath),
    evicted: result.evicted,
    lost: result.lost,
    held: result.held,
    stranded: aftermath.stranded,
    causes: causesByMessage(cluster, result),
    before,
    after: utilisationOf(cluster),
  };
  terminal.out(rendered(options.output, report, cluster, aftermath.objects, { snapshot, added }));
  const pending = report.rows.some(({ outcome }) => outcome === "pending");
  const left = pending || report.held.size > 0;
  return left && options.requireAll === true ? EXIT.missed : EXIT.fine;
}

function chosenProfile(profile: ProfileSpec, { preemption, tieBreak }: Options): ProfileSpec {
  const plugins = preemption
    ? profile.plugins
    : profile.plugins.map((plugin) => ({ ...plugin, postFilter: false }));
  return { ...profile, plugins, tieBreak };
}

/** Kinds of pending pods that are looked at more closely: each costs a copy of the cluster's answers. */
const CAUSES_MAX = 8;

/** What binds the pending pods, by the scheduler's message. */
function causesByMessage(
  cluster: PlacementCluster,
  result: ScheduledChanges,
): Map<string, readonly string[]> {
  const explainer = new Explainer(cluster);
  const causes = new Map<string, readonly string[]>();
  for (const { pod, outcome } of result.placements) {
    if (outcome.kind !== "pending" || causes.has(outcome.message)) continue;
    if (causes.size >= CAUSES_MAX) break;
    const found = explainer.explain(pod, { suggestions: false }).causes;
    const [binding] = constraintsOf([outcome]);
    causes.set(outcome.message, found.length > 0 || binding === undefined ? found : [binding.text]);
  }
  return causes;
}

function rowsOf(cluster: PlacementCluster, result: ScheduledChanges, { added }: Aftermath): PlacementRow[] {
  const { moved } = result;
  return result.placements.map(({ pod, priority, outcome }) => {
    const [namespace = "", name = ""] = pod.split("/");
    const node = outcome.kind === "placed" ? outcome.node : undefined;
    const at = node === undefined ? undefined : cluster.node(node);
    return {
      namespace,
      name,
      priority,
      node,
      zone: at === undefined ? undefined : placeOf(at).zone,
      from: result.evicted.get(pod) ?? moved.get(pod),
      origin: result.evicted.has(pod)
        ? "evicted"
        : moved.has(pod)
          ? "moved"
          : added.has(pod)
            ? "added"
            : "pending",
      outcome: outcome.kind,
      evicted: outcome.kind === "placed" ? outcome.evicted : [],
      message: outcome.kind === "placed" ? undefined : outcome.message,
    };
  });
}

function rendered(
  format: Options["output"],
  report: PlacementReport,
  cluster: PlacementCluster,
  objects: readonly KubernetesObject[],
  files: { readonly snapshot: ReadObjects; readonly added: ReadObjects },
): string {
  switch (format) {
    case "table":
      return placementText(report);
    case "csv":
      return [...csvChunks(csvTable(report.rows))].join("").trimEnd();
    case "yaml":
      return podsYaml(report.rows, cluster, objects, [files.snapshot, files.added]).trimEnd();
    case "json":
      return JSON.stringify(plain(report), undefined, 2);
  }
}

function csvTable(rows: readonly PlacementRow[]) {
  return {
    file: "placements.csv",
    header: [
      "namespace",
      "name",
      "priority",
      "origin",
      "from",
      "outcome",
      "node",
      "zone",
      "evicted",
      "message",
    ],
    rows: rows.map((row) => [
      row.namespace,
      row.name,
      row.priority,
      row.origin,
      row.from ?? null,
      row.outcome,
      row.node ?? null,
      row.zone ?? null,
      row.evicted.join(" "),
      row.message ?? null,
    ]),
  };
}

function plain({ rows, evicted, lost, held, stranded, causes, before, after }: PlacementReport): object {
  const zones = (list: PlacementReport["before"]) =>
    list.map(({ resources, ...zone }) => ({ ...zone, resources: Object.fromEntries(resources) }));
  return {
    placements: rows,
    evicted: Object.fromEntries(evicted),
    lost: Object.fromEntries(lost),
    held: Object.fromEntries(held),
    stranded: Object.fromEntries(stranded),
    causes: Object.fromEntries(causes),
    utilisation: { before: zones(before), after: zones(after) },
  };
}
