/** `seatrial snapshot`: saves the objects of a running cluster in one file. */

import type { Command } from "commander";
import { counted } from "../../../base/text-table.ts";
import { type TakenSnapshot, takeSnapshot } from "../../../experiments/import/take-snapshot.ts";
import { EXIT } from "../exit.ts";
import { kubectlWith } from "../kubectl.ts";
import type { Run } from "../program.ts";
import type { Terminal } from "../terminal.ts";
import { commandFor } from "../terminal.ts";

const EXAMPLES = `
Examples:
  # Save the cluster of the current context, and simulate it
  seatrial snapshot
  seatrial init cluster.json

  # Save one namespace of another cluster
  seatrial snapshot --context staging --namespace shop --out shop.json

  # The same command as a kubectl plugin
  kubectl seatrial snapshot`;

interface Options {
  readonly out: string;
  readonly kubeconfig?: string;
  readonly context?: string;
  readonly namespace?: string;
  readonly force?: boolean;
}

export function defineSnapshotCommand(command: Command, run: Run): void {
  command
    .description(
      "Runs your kubectl to read every kind that Seatrial models, and writes one JSON file. It changes nothing in the cluster, never reads Secrets, and removes credentials from operators' custom resources. Kinds that you may not list are skipped and named.",
    )
    .option("--out <file>", "file to write", "cluster.json")
    .option("--kubeconfig <file>", "kubeconfig file for kubectl")
    .option("--context <name>", "kubeconfig context (default: the current one)")
    .option("-n, --namespace <name>", "read only this namespace, and the objects without one (default: all)")
    .option("--force", "overwrite an existing file")
    .addHelpText("after", EXAMPLES)
    .action((options: Options) => run((terminal) => snapshot(options, terminal)));
}

async function snapshot(options: Options, terminal: Terminal): Promise<number> {
  const flags = (["kubeconfig", "context"] as const).flatMap((flag) =>
    options[flag] === undefined ? [] : [`--${flag}=${options[flag]}`],
  );
  const taken = await takeSnapshot(kubectlWith(flags), {
    ...options,
    onResource: (plural) => terminal.status(`reading ${plural} …`),
  });
  for (const line of warningsOf(taken, options)) terminal.err(line);
  const { counts } = taken;
  const total = [...counts.values()].reduce((sum, count) => sum + count, 0);
  const sizes = [counted(counts.get("Node") ?? 0, "node"), counted(counts.get("Pod") ?? 0, "pod")];
  terminal.out(options.out);
  terminal.out(
    `${counted(total, "object")} (${sizes.join(", ")}); next: ${commandFor(terminal, ["init", options.out])}`,
  );
  return EXIT.success;
}

function warningsOf({ skipped, counts }: TakenSnapshot, { namespace }: Options): string[] {
  const lines = [...Map.groupBy(skipped, ({ reason }) => reason)].map(([reason, resources]) => {
    const names = resources.map(({ name }) => name).join(", ");
    return reason === "forbidden"
      ? `warning: skipped, because listing them is forbidden: ${names}`
      : `skipped, because the cluster does not serve them: ${names}`;
  });
  const partial =
    "warning: the pods of other namespaces are missing, so the nodes look emptier than they are";
  if (namespace === undefined) return lines;
  // The API server answers with empty lists for a namespace that does not exist.
  const empty =
    counts.get("Pod") === 0 ? [`warning: namespace ${namespace} has no pods, or does not exist`] : [];
  return [...lines, ...empty, partial];
}
