/** What a first scenario is made of: manifests of a project, or a running cluster's snapshot. */
import { relative } from "node:path";
import type { FileSource } from "../../kube/read/files.js";
import { Problems } from "../../kube/read/problems.js";
import { readSnapshotFiles, topologyOf } from "../../kube/read/snapshot.js";
import { type TextFile, withTexts } from "../../kube/read/texts.js";
import { isWorkload } from "../../kube/rules/workload-kinds.js";
import { EXAMPLE } from "./example.js";
import { type FoundManifests, findManifests, shortestPaths } from "./manifests.js";
import type { FirstScenario } from "./scenario.js";
import { snapshotManifests } from "./snapshot.js";

export interface Source extends Pick<FirstScenario, "name" | "manifests" | "objects"> {
  /** To be written beside the scenario. */
  readonly files: readonly TextFile[];
  /** Where the nodes of the manifests stand, if they have any. */
  readonly places?: { readonly region: string; readonly zones: readonly string[] };
}

/** What cannot be used, as lines. */
export interface Mistakes {
  readonly mistakes: readonly string[];
}

export interface Wanted {
  /** Files, folders, patterns or `-`; none: the whole folder, and a small shop where it has no manifests. */
  readonly paths: readonly string[];
  /** Of the scenario. */
  readonly name: string;
  /** Folder that the scenario will stand in. */
  readonly out: string;
}

/** Reads the manifests; `tell` hears what is left out. */
export function sourceOf(
  { paths, name, out }: Wanted,
  from: FileSource,
  tell: (line: string) => void,
): Source | Mistakes {
  const named = paths.length === 0 ? [""] : paths;
  // Read as one text, so that it can be written beside the scenario.
  const rendered = paths.includes("-") ? from.readFile("-") : undefined;
  const found = findManifests(named, from);
  if (rendered !== undefined && !found.files.includes("-")) return { mistakes: found.refused };
  if (!found.objects.some((object) => object.kind === "Pod" || object.kind === "Node" || isWorkload(object)))
    return withoutManifests(paths, name, found, from);
  for (const line of found.refused) tell(`left out: ${line}`);
  for (const line of found.notes) tell(line);
  const places = placesOf(found);
  const { objects } = found;
  if (places !== undefined && isSnapshot(found)) {
    const snapshot = readSnapshotFiles(found.files, from, new Problems());
    const files = snapshotManifests(snapshot, false, tell);
    return { name, manifests: ["manifests"], objects, files, places };
  }
  const files = rendered === undefined ? [] : [{ path: "manifests/rendered.yaml", text: rendered }];
  const there = shortestPaths(
    found.files.filter((file) => file !== "-"),
    out,
    from,
  );
  const manifests = [
    ...files.map(({ path }) => path),
    ...there.map((path) => relative(out, path).replaceAll("\\", "/")),
  ];
  return { name, manifests, objects, files, ...(places === undefined ? {} : { places }) };
}

function withoutManifests(
  paths: readonly string[],
  name: string,
  { refused, notes }: FoundManifests,
  from: FileSource,
): Source | Mistakes {
  if (paths.length > 0 || refused.length > 0) {
    const what = `${paths.join(" ") || "."}: expected Kubernetes manifests with something that runs, found none`;
    return { mistakes: [...refused, ...notes, what] };
  }
  const files = withTexts(from, ".", EXAMPLE);
  const { objects } = findManifests(
    EXAMPLE.map(({ path }) => path),
    files,
  );
  return { name, manifests: ["manifests"], objects, files: EXAMPLE };
}

function placesOf({ objects }: FoundManifests): Source["places"] {
  const { regions } = topologyOf(objects);
  const [region] = regions;
  return region === undefined
    ? undefined
    : { region: region.name, zones: regions.flatMap(({ zones }) => zones) };
}

/** Of a running cluster: its pods stand somewhere already, or its nodes have a server's marks. */
function isSnapshot({ objects }: FoundManifests): boolean {
  return objects.some(
    (object) =>
      (object.kind === "Pod" && object.spec.nodeName !== undefined) ||
      (object.kind === "Node" && object.metadata.uid !== ""),
  );
}
