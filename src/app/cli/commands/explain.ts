/** `seatrial explain`: why a pod is pending, or goes where it goes, from files alone. */
import type { Command } from "commander";
import { type ExplainQuery, explainSnapshot } from "../../../analysis/snapshot/queries/explain-snapshot.js";
import { explainedSnapshotText, explanationsJson } from "../../../report/terminal/explanations.js";
import { EXIT } from "../exit.js";
import { positiveDuration } from "../options.js";
import type { Run } from "../program.js";
import { addChangeOptions } from "../snapshot-options.js";
import { type Terminal, warningsTo } from "../terminal.js";

const EXAMPLES = `
Make the snapshot with, for instance:
  kubectl get nodes,pods,namespaces,services,replicasets,statefulsets,pdb,priorityclasses,pv,pvc,sc -A -o json > cluster.json

Examples:
  seatrial explain --snapshot cluster.json                             every pending pod
  seatrial explain --snapshot cluster.json --pod shop/web-7d9f-x2k4p   one pod, pending or not
  seatrial explain --snapshot cluster/ --pod shop/web-0 --node n17     one pod on one node
  seatrial explain --snapshot cluster.json --drain node-4              what would be pending after a drain
  seatrial explain --snapshot cluster.json --without-centre zone-a     ... and with a centre lost
  seatrial explain --snapshot scenario.yaml --at 6m                    six minutes into a scenario's run
  kubectl get nodes,pods -A -o yaml | seatrial explain --snapshot - --json`;

interface Options extends ExplainQuery {
  readonly json?: boolean;
  readonly quiet?: boolean;
}

export function addExplainCommand(program: Command, run: Run): void {
  const command = program
    .command("explain")
    .summary("why a pod is pending, node by node, and what would change it")
    .description(
      "Asks the scheduler about pods of a snapshot: which plugin refuses each node and why, or how the scores came about; and what would have to change.",
    )
    .requiredOption(
      "--snapshot <path...>",
      "output of kubectl get -o yaml or json: files, folders, - for the standard input; or a scenario",
    )
    .option("--pod <namespace/name>", "this pod (default: every pending one)")
    .option("--node <name>", "only this node")
    .option("--config <file>", "KubeSchedulerConfiguration (default: kube-scheduler's default profile)")
    .option(
      "--at <duration>",
      "of a scenario: as it stands at this moment of its first run",
      positiveDuration,
    );
  addChangeOptions(command)
    .option("--json", "the answers as JSON on the standard output")
    .option("--strict", "what decides about placement and is not modelled is an error, not a warning")
    .option("--quiet", "no warnings; only errors")
    .addHelpText("after", EXAMPLES)
    .action((options: Options) => run(async (terminal) => explain(options, terminal)));
}

function explain(options: Options, terminal: Terminal): number {
  const result = explainSnapshot(options, warningsTo(terminal, options));
  terminal.out(
    options.json === true ? explanationsJson(result) : explainedSnapshotText(result, terminal.width),
  );
  return EXIT.fine;
}
