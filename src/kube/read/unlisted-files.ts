/** Compares the files in a folder with the `resources` of its kustomizations, which decide what is deployed. */
import { posix } from "node:path";
import { listText } from "../../base/words.ts";
import { expandPaths, type FileSource, kustomizationsAt } from "./files.ts";
import { omittedPath, skippedFileWarning } from "./omissions.ts";
import type { Problems } from "./problems.ts";
import { howToRender, readKustomization } from "./unrendered-sources.ts";

export const UNLISTED = "no kustomization lists it in `resources`";

const MANIFEST = /\bapiVersion"?:(?!\s*["']?seatrial\.dev\/)/;
/** These describe the cluster, so no kustomization lists them. */
const OF_CLUSTER =
  /^\s*(?:- )?"?kind"?:\s*["']?(?:Node|NodeList|ClusterConfig|InstanceGroup|KubeSchedulerConfiguration)\b/m;

/** Expands the paths, but skips the manifests in a folder that its kustomization does not deploy. */
export function deployedFiles(
  paths: readonly string[],
  from: FileSource,
  problems: Problems,
  advise = howToRender,
): string[] {
  const files = expandPaths(paths, from, problems, advise);
  const { unlisted, unread } = listingOf(paths, files, from);
  const reason = `${UNLISTED}; pass it as a path to read it too`;
  for (const file of unlisted)
    problems.add(skippedFileWarning({ ...omittedPath(file, reason), affectsVerdict: false }));
  for (const [file, entries] of unread) {
    const message = `a kustomization is read without ${listText(entries)}: ${howToRender("kustomization", file)}`;
    problems.add({ file, path: "", message, severity: "warning", warning: "otherCommand" });
  }
  return files.filter((file) => !unlisted.has(file));
}

interface Listing {
  /** The manifests below a kustomization that none deploys, unless they are among the paths. */
  readonly unlisted: ReadonlySet<string>;
  /** The entries of `resources` that lead out of the paths, by the folder of their kustomization. */
  readonly unread: ReadonlyMap<string, readonly string[]>;
}

/** Follows the outermost kustomizations in the folders among `paths`, which expand to `files`. */
export function listingOf(paths: readonly string[], files: readonly string[], from: FileSource): Listing {
  const folders = paths.filter((path) => from.list(path) !== undefined);
  const byFolder = new Map(
    kustomizationsAt(folders, from).map((file) => [posix.dirname(posix.normalize(file)), file]),
  );
  const around = (path: string): string[] => {
    const parent = posix.dirname(path);
    if (parent === path || posix.basename(path) === "..") return [];
    return [...(byFolder.has(parent) ? [parent] : []), ...around(parent)];
  };
  const found = new Set(files.map(posix.normalize));
  const withFiles = new Set([...found].flatMap(around));
  const listed = new Set([...byFolder.keys()].filter((folder) => around(folder).length === 0));
  const unread = new Map<string, string[]>();
  for (const folder of listed) {
    const file = byFolder.get(folder);
    for (const entry of file === undefined ? [] : readKustomization(file, from).resources) {
      const path = posix.join(folder, entry, ".");
      listed.add(path);
      if (withFiles.has(folder) && !byFolder.has(path) && !found.has(path))
        unread.getOrInsert(folder, []).push(entry);
    }
  }
  const unlisted = files.filter((file) => {
    const path = posix.normalize(file);
    if (listed.has(path) || around(path).length === 0 || paths.includes(file)) return false;
    const text = from.readFile(file) ?? "";
    return MANIFEST.test(text) && !OF_CLUSTER.test(text);
  });
  return { unlisted: new Set(unlisted), unread };
}
