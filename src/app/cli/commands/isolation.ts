/**
 * `seatrial isolation`: audits the isolation of a snapshot, or exports a scenario's rules as Kubernetes
 * manifests.
 */

import type { Command } from "commander";
import { writeFiles } from "../../../experiments/input/files.ts";
import { auditLines } from "../../../report/terminal/isolation-audit.ts";
import { type AuditQuery, auditIsolation, violatesRequiredRule } from "../../../snapshot/isolation/audit.ts";
import { exportIsolation, type IsolationExportOptions } from "../../../snapshot/isolation/export.ts";
import { withRenderedScenario } from "../../../snapshot/queries/open-snapshot.ts";
import { EXIT } from "../exit.ts";
import { clusterOption } from "../options.ts";
import type { Run } from "../program.ts";
import { type Terminal, warningsTo } from "../terminal.ts";

const EXAMPLES = `
Examples:
  seatrial isolation check --snapshot cluster.yaml
  seatrial isolation export scenario.yaml`;

const EXPORT_EXAMPLES = `
Examples:
  # Print patches as a kustomize component
  seatrial isolation export scenario.yaml

  # Write the component to a folder
  seatrial isolation export scenario.yaml --out isolation

  # Print the scenario's manifests with the patches applied
  seatrial isolation export scenario.yaml --manifests`;

const CHECK_EXAMPLES = `
Examples:
  # Check a running cluster against its own manifests
  kubectl get nodes,namespaces,pods,replicasets,deployments,statefulsets \\
    -A -o json | seatrial isolation check --snapshot -

  # Also check the rules of a scenario
  seatrial isolation check --snapshot cluster.yaml --rules scenario.yaml`;

export function defineIsolationCommand(command: Command, run: Run): void {
  command
    .description(
      "Audits how the pods of a snapshot are spread and separated, or exports a scenario's isolation rules as Kubernetes fields.",
    )
    .addHelpText("after", EXAMPLES);
  command
    .command("check")
    .summary("find broken rules in a snapshot, and how many pods one zone, rack or node holds")
    .description(
      "Checks the running pods of a snapshot against the spread constraints, anti-affinity and node selection in their manifests, which Kubernetes enforces only during scheduling. Can also check a scenario's rules. Exits with 1 if a required rule is broken.",
    )
    .requiredOption(
      "--snapshot <path...>",
      "the output of kubectl get -o yaml or -o json (files, folders, or - for standard input)",
    )
    .option("--rules <scenario>", "also check the rules in this scenario's spec.isolation")
    .option("--json", "print all findings as JSON")
    .option("--quiet", "do not print warnings")
    .addHelpText("after", CHECK_EXAMPLES)
    .action((options: CheckOptions) =>
      run(async (terminal) => check(await withRenderedScenario(options), terminal)),
    );
  command
    .command("export")
    .summary("export a scenario's rules as manifest patches")
    .description(
      "Converts the rules in spec.isolation to the pod fields that make kube-scheduler enforce them. The result is a kustomize component with JSON patches for the scenario's workloads. Changes that the nodes need are printed as kubectl commands.",
    )
    .argument("<scenario>", "a scenario file, or the name of a shipped scenario")
    .addOption(clusterOption())
    .option("--manifests", "export complete manifests, with any credentials in them, instead of patches")
    .option("--out <folder>", "write kustomization.yaml (or manifests.yaml) to this folder")
    .option("--force", "overwrite existing files")
    .option("--rack-label <key>", "node label that names racks (default: topology.seatrial.dev/rack)")
    .addHelpText("after", EXPORT_EXAMPLES)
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
  return violatesRequiredRule(audit) ? EXIT.missed : EXIT.success;
}

interface ExportOptions extends IsolationExportOptions {
  readonly out?: string;
  readonly force?: boolean;
}

async function exportRules(file: string, options: ExportOptions, terminal: Terminal): Promise<number> {
  const { files, text, commands, warnings } = await exportIsolation(file, options);
  for (const warning of warnings) terminal.err(warning);
  if (commands.length > 0) terminal.err("Also run these commands, which the manifests do not cover:");
  for (const command of commands) terminal.err(`  ${command}`);
  const { out, force = false } = options;
  if (out === undefined) terminal.out(text.trimEnd());
  else for (const path of writeFiles(out, files, force)) terminal.out(path);
  return EXIT.success;
}
