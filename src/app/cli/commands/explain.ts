/**
 * `seatrial explain`: why a pod is Pending or why it goes to a certain node, computed from files without a
 * cluster.
 */

import type { Command } from "commander";
import { explainedSnapshotText, explanationsJson } from "../../../report/terminal/explanations.ts";
import { type ExplainQuery, explainSnapshot } from "../../../snapshot/queries/explain-snapshot.ts";
import { withRenderedScenario } from "../../../snapshot/queries/open-snapshot.ts";
import { EXIT } from "../exit.ts";
import { positiveDuration } from "../options.ts";
import type { Run } from "../program.ts";
import { addAutoscalerOptions, addChangeOptions } from "../snapshot-options.ts";
import { type Terminal, warningsTo } from "../terminal.ts";

const EXAMPLES = `
To take a snapshot:
  kinds=nodes,pods,namespaces,services,replicasets,statefulsets,pdb
  kubectl get $kinds,priorityclasses,pv,pvc,sc -A -o json > cluster.json

Examples:
  # Explain every Pending pod
  seatrial explain --snapshot cluster.json

  # Explain one pod, Pending or not, on one node
  seatrial explain --snapshot cluster.json --pod shop/web-0 --node n17

  # Explain the pods that would be Pending after a drain or the loss of a zone
  seatrial explain --snapshot cluster.json --drain node-4
  seatrial explain --snapshot cluster.json --without-zone zone-a

  # Explain the Pending pods six minutes into a scenario's first run
  seatrial explain --snapshot scenario.yaml --at 6m

  # Read the snapshot from standard input
  kubectl get nodes,pods -A -o yaml | seatrial explain --snapshot - --json`;

interface Options extends ExplainQuery {
  readonly json?: boolean;
  readonly quiet?: boolean;
}

export function defineExplainCommand(command: Command, run: Run): void {
  command
    .description(
      "Runs the scheduler on the pods of a snapshot. For each node, shows which plugin rejects it and why, or how it was scored. Suggests changes that would let a Pending pod be scheduled.",
    )
    .requiredOption(
      "--snapshot <path...>",
      "the output of kubectl get -o yaml or -o json (files, folders, or - for standard input), or a scenario",
    )
    .option("--pod <namespace/name>", "explain this pod (default: every Pending pod)")
    .option("--node <name>", "show only this node")
    .option("--config <file>", "KubeSchedulerConfiguration (default: kube-scheduler's default profile)")
    .option(
      "--at <duration>",
      "for a scenario: use the state at this time of its first run",
      positiveDuration,
    );
  addAutoscalerOptions(addChangeOptions(command))
    .option("--json", "print the explanations as JSON")
    .option("--strict", "fail instead of warning if the input uses a scheduling feature that is not modelled")
    .option("--quiet", "do not print warnings")
    .addHelpText("after", EXAMPLES)
    .action((options: Options) =>
      run(async (terminal) => explain(await withRenderedScenario(options), terminal)),
    );
}

function explain(options: Options, terminal: Terminal): number {
  const result = explainSnapshot(options, warningsTo(terminal, options));
  terminal.onJson?.(explanationsJson(result));
  terminal.out(
    options.json === true ? explanationsJson(result) : explainedSnapshotText(result, terminal.width),
  );
  return EXIT.success;
}
