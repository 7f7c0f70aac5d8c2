/** Reads the input of a starter scenario: a project's manifests or a cluster snapshot. */
import { relative } from "node:path";
import type { FileSource } from "../../kube/read/files.js";
import { Problems } from "../../kube/read/problems.js";
import { readSnapshotFiles, topologyOf } from "../../kube/read/snapshot.js";
import { type TextFile, withTexts } from "../../kube/read/texts.js";
import { isWorkload } from "../../kube/rules/workload-kinds.js";
import { EXAMPLE } from "./example.js";
import { type FoundManifests, findManifests, shortestPaths } from "./manifests.js";
import type { StarterScenario } from "./scenario.js";
import { snapshotManifests } from "./snapshot.js";

export interface Source extends Pick<StarterScenario, "name" | "manifests" | "objects"> {
  /** The files to write next to the scenario. */
  readonly files: readonly TextFile[];
  /** The region and zones of the Node objects in the manifests, if there are any. */
  readonly locations?: { readonly region: string; readonly zones: readonly string[] };
}

/** Formatted error messages that explain why the input cannot be used. */
export interface InputErrors {
  readonly errors: readonly string[];
}

export interface InitRequest {
  /**
   * Files, folders, globs or `-` for standard input. An empty list means the current folder. If that folder
   * has no manifests, a built-in example application is used.
   */
  readonly paths: readonly string[];
  /** The name of the scenario. */
  readonly name: string;
  /** The folder that the scenario will be written to. */
  readonly out: string;
}

/**
 * Reads the manifests from which `seatrial init` generates a scenario. `warn` is called for files and objects
 * that are left out.
 */
export function readSource(
  { paths, name, out }: InitRequest,
  from: FileSource,
  warn: (line: string) => void,
): Source | InputErrors {
  const searchPaths = paths.length === 0 ? [""] : paths;
  // Standard input is kept as text, so that it can be saved next to the scenario.
  const rendered = paths.includes("-") ? from.readFile("-") : undefined;
  const found = findManifests(searchPaths, from);
  if (rendered !== undefined && !found.files.includes("-")) return { errors: found.rejected };
  if (!found.objects.some((object) => object.kind === "Pod" || object.kind === "Node" || isWorkload(object)))
    return withoutManifests(paths, name, found, from);
  for (const line of found.rejected) warn(`left out: ${line}`);
  for (const line of found.notes) warn(line);
  const locations = locationsOf(found);
  const { objects } = found;
  if (locations !== undefined && isSnapshot(found)) {
    const snapshot = readSnapshotFiles(found.files, from, new Problems());
    const files = snapshotManifests(snapshot, false, warn);
    return { name, manifests: ["manifests"], objects, files, locations };
  }
  const files = rendered === undefined ? [] : [{ path: "manifests/rendered.yaml", text: rendered }];
  const existingPaths = shortestPaths(
    found.files.filter((file) => file !== "-"),
    out,
    from,
  );
  const manifests = [
    ...files.map(({ path }) => path),
    ...existingPaths.map((path) => relative(out, path).replaceAll("\\", "/")),
  ];
  return { name, manifests, objects, files, ...(locations === undefined ? {} : { locations }) };
}

function withoutManifests(
  paths: readonly string[],
  name: string,
  { rejected, notes }: FoundManifests,
  from: FileSource,
): Source | InputErrors {
  if (paths.length > 0 || rejected.length > 0) {
    const message = `${paths.join(" ") || "."}: expected Kubernetes manifests with at least one workload, found none`;
    return { errors: [...rejected, ...notes, message] };
  }
  const files = withTexts(from, ".", EXAMPLE);
  const { objects } = findManifests(
    EXAMPLE.map(({ path }) => path),
    files,
  );
  return { name, manifests: ["manifests"], objects, files: EXAMPLE };
}

function locationsOf({ objects }: FoundManifests): Source["locations"] {
  const { regions } = topologyOf(objects);
  const [region] = regions;
  return region === undefined
    ? undefined
    : { region: region.name, zones: regions.flatMap(({ zones }) => zones) };
}

/** The objects come from a running cluster if a pod is already bound to a node or a Node has a UID. */
function isSnapshot({ objects }: FoundManifests): boolean {
  return objects.some(
    (object) =>
      (object.kind === "Pod" && object.spec.nodeName !== undefined) ||
      (object.kind === "Node" && object.metadata.uid !== ""),
  );
}
