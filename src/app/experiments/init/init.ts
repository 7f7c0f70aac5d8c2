/** Writes a first scenario for the user's manifests, charts or overlays into a folder. */

import { join } from "node:path";
import { type Assumption, unconditional } from "../../../base/assumption.ts";
import { type DisplayNames, displayNamesIn } from "../../../base/display-names.ts";
import { projectDisplayName, projectName } from "../../../experiments/import/names.ts";
import type { ImportedScenario } from "../../../experiments/import/write-scenario.ts";
import { BadInput } from "../../../experiments/input/bad-input.ts";
import { isPiped, refuseToOverwrite, userFiles, writeFiles } from "../../../experiments/input/files.ts";
import type { AdviseOnSource } from "../../../kube/read/unrendered-sources.ts";
import { isEmptyFile, isEmptyList } from "../../../scenario/init/cluster-files.ts";
import { generateScenario } from "../../../scenario/init/generate.ts";
import { SCENARIO_FILE } from "../../../scenario/init/starter.ts";
import { parseSites } from "../../../scenario/init/study/sites.ts";
import type { ClusterStep } from "./cluster-step.ts";
import type { EnvironmentChoice } from "./environments.ts";
import type { InitSourceOptions } from "./sources.ts";

export interface InitOptions extends InitSourceOptions {
  /** The scenario's folder. */
  readonly out: string;
  /** Fails instead of warning if a file is left out, or has something that is not simulated. */
  readonly strict?: boolean;
  /** Writes an outage study of these sites, each as `SITE=CENTRE,CENTRE`. Production runs in the first. */
  readonly sites?: readonly string[] | undefined;
  /** The encoding of the tables that have no byte order mark, such as `gbk`. */
  readonly encoding?: string | undefined;
  /** Called with each warning about the input. */
  readonly warn: (line: string) => void;
  /** Called with the scenario's name once the input is read. */
  readonly onStart?: (name: string) => void;
  /** Called once the nodes are known. */
  readonly onNodes?: () => void;
}

export interface InitializedScenario extends ImportedScenario {
  readonly zones: number;
  /** The number of Services that receive traffic. */
  readonly services: number;
  /** The guesses in the scenario, each with the line at which it can be corrected. */
  readonly assumptions: readonly Assumption[];
  readonly displayNames?: DisplayNames;
  /** The number of nodes, whether they are generated or given. */
  readonly clusterNodes: number;
  /** Set for a table of services or a study of sites. Its assumptions show how the input was understood. */
  readonly isDesign: boolean;
  readonly environment?: EnvironmentChoice | undefined;
  /** How to replace the guessed nodes or StorageClasses with those of the running cluster. */
  readonly clusterStep?: ClusterStep | undefined;
}

/** A chart or a kustomization is left unrendered only beside plain manifests, or for lack of a program. */
const advise: AdviseOnSource = (kind) =>
  `pass its folder to init as a path of its own, with ${kind === "chart" ? "helm" : "kustomize or kubectl"} installed`;

/**
 * Generates a scenario for the manifests, charts and overlays in `paths` and writes it to `options.out`. It throws instead of
 * overwriting an existing file. `nodes` in the result counts generated nodes, so it is 0 if the input has its
 * own Node objects.
 */
export async function initScenario(
  paths: readonly string[],
  {
    out,
    strict = false,
    sites: written,
    values,
    set,
    environment,
    encoding,
    warn,
    onStart,
    onNodes,
  }: InitOptions,
): Promise<InitializedScenario> {
  const sites = written && parseSites(written);
  if (sites && "errors" in sites) throw new BadInput(sites.errors.map((error) => `--sites ${error}`));
  const refuse = (names: readonly string[]): void =>
    refuseToOverwrite(
      names.map((name) => join(out, name)),
      "use --out DIR to write to another folder",
    );
  refuse([SCENARIO_FILE]);
  const name = projectName(paths, out);
  const displayName = projectDisplayName(paths, out);
  const from = userFiles();
  // A command that fails leaves such a file behind the shell's `>`.
  for (const path of paths.filter((path) => !isPiped(path) && isEmptyFile(path, from)))
    warn(`${path}: warning: it is empty, so the command that wrote it may have failed`);
  // The help and the other commands do not need the modules of the check.
  const { withReferencedSources } = await import("./sources.ts");
  const { choice, ...input } = await withReferencedSources(paths, from, {
    name,
    out,
    strict,
    values,
    set,
    environment,
    encoding,
    warn,
  });
  const request = { ...input, advise, name, displayName, out, strict, sites, environment, encoding };
  const generated = generateScenario(request, from, {
    warn,
    onSource: ({ files }) => {
      refuse(files.map(({ path }) => path));
      onStart?.(name);
    },
  });
  if ("errors" in generated) throw new BadInput(generated.errors);
  onNodes?.();
  const { files, source, starter, compiled } = generated;
  refuse(files.map(({ path }) => path));
  const clusterNodes = compiled.model.topology.nodes.filter(
    ({ joinsAtUs }) => joinsAtUs === undefined,
  ).length;
  const pathsWithObjects = paths.filter((path) => isPiped(path) || !isEmptyList(path, from));
  const isDesign = sites !== undefined || source.table !== undefined;
  // A pipe cannot be read again, and neither a design nor the sample shop has a cluster.
  const hasCluster = !isDesign && files.length === 1 && !paths.some(isPiped);
  const { clusterStepFor } = await import("./cluster-step.ts");
  return {
    paths: writeFiles(out, files),
    clusterNodes,
    isDesign,
    environment: choice,
    clusterStep: hasCluster
      ? clusterStepFor(starter.facts, pathsWithObjects, { out, strict, values, set, environment })
      : undefined,
    nodes: starter.facts.layout === undefined ? 0 : clusterNodes,
    zones: starter.facts.zones.length,
    objects: source.objects.length,
    services: compiled.model.traffic.length,
    assumptions: unconditional(compiled.assumptions),
    ...displayNamesIn(compiled.model),
  };
}
