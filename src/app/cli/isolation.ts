/** `seatrial isolation`: the rules of a scenario as Kubernetes files. */
import type { Command } from "commander";
import { BadInput } from "../../analysis/input/bad-input.js";
import { refuseToOverwrite, writeFiles } from "../../analysis/input/files.js";
import { compileStudy, type OpenedScenario, openScenario } from "../../analysis/input/open-scenario.js";
import type { KubernetesObject } from "../../kube/api/objects.js";
import { expandPaths } from "../../kube/read/files.js";
import { readDocuments } from "../../kube/read/json-documents.js";
import { readManifests } from "../../kube/read/manifests.js";
import { Problems } from "../../kube/read/problems.js";
import type { YamlDocument } from "../../kube/read/yaml-document.js";
import { pathBeside } from "../../scenario/paths.js";
import { EXIT } from "./exit.js";
import { type CheckOptions, checkSnapshot } from "./isolation-check.js";
import { IsolationExport } from "./isolation-export.js";
import type { Run } from "./program.js";
import type { Terminal } from "./terminal.js";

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
    .action((options: CheckOptions) => run(async (terminal) => checkSnapshot(options, terminal)));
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
      run((terminal) => exportIsolation(file, options, terminal)),
    );
}

/** Beside a component: what the rules need besides patches. */
const RESOURCES = "resources.yaml";

interface ExportOptions {
  readonly manifests?: boolean;
  readonly out?: string;
  readonly force?: boolean;
  readonly rackLabel?: string;
}

async function exportIsolation(file: string, options: ExportOptions, terminal: Terminal): Promise<number> {
  const opened = await openScenario(file, {}, "first");
  const { study, warnings } = await compileStudy(opened);
  const { isolation, objects } = study.model;
  if (isolation === undefined || isolation.rules.length === 0) {
    throw new BadInput([
      `${file}: expected spec.isolation, such as [{ name: spread, of: deployment/shop/web, over: centre }]`,
    ]);
  }
  const { manifests = false, out, force = false, rackLabel } = options;
  const exported = new IsolationExport({
    isolation,
    objects,
    raw: rawManifests(opened),
    ...(rackLabel === undefined ? {} : { rackLabel }),
  });
  for (const warning of warnings) terminal.err(warning);
  const commands = exported.commands();
  if (commands.length > 0) terminal.err("What stands in no manifest:");
  for (const command of commands) terminal.err(`  ${command}`);
  const resources = exported.resources();
  if (out === undefined) {
    const text = manifests ? exported.manifests() : exported.component();
    const more = manifests || resources === "" ? "" : `---\n${resources}`;
    terminal.out(`${text}${more}`.trimEnd());
    return EXIT.fine;
  }
  const files = manifests
    ? [{ path: "manifests.yaml", text: exported.manifests() }]
    : [
        { path: "kustomization.yaml", text: exported.component(resources === "" ? undefined : RESOURCES) },
        ...(resources === "" ? [] : [{ path: RESOURCES, text: resources }]),
      ];
  refuseToOverwrite(out, files, force);
  for (const path of writeFiles(out, files)) terminal.out(path);
  return EXIT.fine;
}

/** The scenario's manifests as they stand in their files; they are known to be without mistakes. */
function rawManifests({ parsed, from }: OpenedScenario): Map<KubernetesObject, Record<string, unknown>> {
  const { manifests = [], objects = [] } = parsed.scenario.spec.workload ?? {};
  const problems = new Problems();
  const raw = new Map<KubernetesObject, Record<string, unknown>>();
  const paths = manifests.flatMap((path) => expandPaths([pathBeside(parsed.file, path)], from, problems));
  const documents = [...new Set(paths)].flatMap((path) => [...readDocuments(path, from, problems)]);
  const inline = objects.map(
    (data): YamlDocument => ({ file: parsed.file, data, positionOf: () => ({ line: 1, column: 1 }) }),
  );
  readManifests([...documents, ...inline], problems, {
    onObject: (object, field) => raw.set(object, field.value as Record<string, unknown>),
  });
  return raw;
}
