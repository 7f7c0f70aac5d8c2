/** Exports a scenario's isolation rules as the Kubernetes fields that enforce them. */

import { BadInput } from "../../experiments/input/bad-input.ts";
import { chosenCluster } from "../../experiments/input/cluster-choice.ts";
import { compileAndValidate, openScenario } from "../../experiments/input/open-scenario.ts";
import { writtenManifests } from "../../experiments/input/written-manifests.ts";
import { formatProblem } from "../../kube/read/problems.ts";
import type { TextFile } from "../../kube/read/texts.ts";
import { IsolationExport } from "./export-files.ts";

export interface IsolationExportOptions {
  /**
   * If true, exports whole manifests with the fields added. The default is a kustomize component with
   * patches.
   */
  readonly manifests?: boolean;
  /**
   * The node label that names racks in the user's cluster. If it is set, it replaces Seatrial's own rack
   * label in the output.
   */
  readonly rackLabel?: string;
  /** It is required if the scenario has several clusters. */
  readonly cluster?: string;
}

export interface ExportedIsolation {
  /** The export as files of a folder. */
  readonly files: readonly TextFile[];
  /** The content of the files as one YAML stream. */
  readonly text: string;
  /** The kubectl commands for settings outside the manifests: node taints and namespace labels. */
  readonly commands: readonly string[];
  readonly warnings: readonly string[];
}

/** The file for the objects that the kustomize component adds: PriorityClasses and ResourceQuotas. */
const RESOURCES = "resources.yaml";

export async function exportIsolation(
  file: string,
  options: IsolationExportOptions = {},
): Promise<ExportedIsolation> {
  const opened = await openScenario(file, {}, "first");
  const { compiled: scenario, warnings } = await compileAndValidate(opened);
  const { name, model } = chosenCluster(scenario.model, options.cluster);
  const { isolation, objects } = model;
  if (isolation === undefined || isolation.rules.length === 0) {
    throw new BadInput([
      `${file}: expected spec.isolation, such as [{ name: spread, of: deployment/shop/web, over: centre }]`,
    ]);
  }
  const { rackLabel } = options;
  const exported = new IsolationExport({
    isolation,
    objects,
    raw: writtenManifests(opened.parsed, opened.from, name),
    ...(rackLabel === undefined ? {} : { rackLabel }),
  });
  const output =
    options.manifests === true ? singleFile("manifests.yaml", exported.manifests()) : componentOf(exported);
  return { ...output, commands: exported.commands(), warnings: warnings.map(formatProblem) };
}

type Output = Pick<ExportedIsolation, "files" | "text">;

function componentOf(exported: IsolationExport): Output {
  const resources = exported.resources();
  if (resources === "") return singleFile("kustomization.yaml", exported.component());
  return {
    files: [
      { path: "kustomization.yaml", text: exported.component(RESOURCES) },
      { path: RESOURCES, text: resources },
    ],
    text: `${exported.component()}---\n${resources}`,
  };
}

function singleFile(path: string, text: string): Output {
  return { files: [{ path, text }], text };
}
