/** `seatrial isolation`: the rules of a scenario as Kubernetes files. */
import type { Command } from "commander";
import { refuseToOverwrite, writeFiles } from "../../../analysis/input/files.js";
import { type AuditQuery, auditIsolation, violatesRequiredRule } from "../../../analysis/isolation/audit.js";
import { exportIsolation, type IsolationExportOptions } from "../../../analysis/isolation/export.js";
import { auditLines } from "../../../report/terminal/isolation-audit.js";
import { EXIT } from "../exit.js";
import type { Run } from "../program.js";
import { type Terminal, warningsTo } from "../terminal.js";

const EXAMPLES = `
Examples:
  seatrial isolation export scenario.yaml                          patches, as a kustomize component
  seatrial isolation export scenario.yaml --out isolation          the same as a folder for \`components\`
  seatrial isolation export scenario.yaml --manifests              the scenario's manifests with the fields in them`;

const CHECK_EXAMPLES = `
Examples:
  kubectl get nodes,namespaces,pods,replicasets,deployments,statefulsets -A -o json | seatrial isolation check --snapshot -
  seatrial isolation check --snapshot cluster.yaml --rules scenario.yaml`;

export function addIsolationCommand(program: Command, run: Run): void {
  const command = program
    .command("isolation")
    .summary("audit a cluster's isolation now, or take a scenario's rules home")
    .description("Who is kept apart from what: audits a snapshot, and writes rules as Kubernetes fields.");
  command
    .command("check")
    .summary("audit a snapshot: broken rules, and what the loss of one centre, rack or node would take")
    .description(
      "Holds the running pods of a snapshot to what their manifests ask for (spread constraints, anti-affinity, nodes), since Kubernetes no longer looks once a pod runs, and to a scenario's rules. Exits with 1 where a required one is broken.",
    )
    .requiredOption(
      "--snapshot <path...>",
      "output of kubectl get nodes,pods,deployments,… -A -o yaml or json: files, folders, - for the standard input",
    )
    .option("--rules <scenario>", "hold it to the rules of this scenario's spec.isolation, too")
    .option("--json", "everything, as JSON")
    .option("--quiet", "no warnings; only errors")
    .addHelpText("after", CHECK_EXAMPLES)
    .action((options: CheckOptions) => run(async (terminal) => check(options, terminal)));
  command
    .command("export")
    .summary("write the rules of a scenario as patches for its manifests")
    .description(
      "Writes the rules of spec.isolation as the fields by which kube-scheduler keeps them: a kustomize component with JSON patches for the scenario's workloads. What nodes need besides is told as kubectl commands.",
    )
    .argument("<scenario>", "scenario file, or the name of a shipped one")
    .option("--manifests", "whole manifests with the fields in them, in place of patches")
    .option("--out <folder>", "write kustomization.yaml (or manifests.yaml) there")
    .option("--force", "overwrite files that are there")
    .option("--rack-label <key>", "node label that names racks (default: topology.seatrial.dev/rack)")
    .addHelpText("after", EXAMPLES)
    .action((file: string, options: ExportOptions) =>
      run((terminal) => exportRules(file, options, terminal)),
    );
}

interface CheckOptions extends AuditQuery {
  readonly json?: boolean;
  readonly quiet?: boolean;
}

function check(options: CheckOptions, terminal: Terminal): number {
  const audit = auditIsolation(options, warningsTo(terminal, options));
  terminal.out(options.json === true ? JSON.stringify(audit, undefined, 2) : auditLines(audit).join("\n"));
  return violatesRequiredRule(audit) ? EXIT.missed : EXIT.fine;
}

interface ExportOptions extends IsolationExportOptions {
  readonly out?: string;
  readonly force?: boolean;
}

async function exportRules(file: string, options: ExportOptions, terminal: Terminal): Promise<number> {
  const { files, text, commands, warnings } = await exportIsolation(file, options);
  for (const warning of warnings) terminal.err(warning);
  if (commands.length > 0) terminal.err("What stands in no manifest:");
  for (const command of commands) terminal.err(`  ${command}`);
  const { out, force = false } = options;
  if (out === undefined) terminal.out(text.trimEnd());
  else {
    refuseToOverwrite(out, files, force);
    for (const path of writeFiles(out, files)) terminal.out(path);
  }
  return EXIT.fine;
}
