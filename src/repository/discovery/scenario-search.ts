/**
 * Extends the search for sources where a scenario needs more than a check.
 *
 * A check lists what it has left out, and its verdict reflects that. A scenario is about one environment, so if the search
 * misses production, another environment is studied in its place and can pass. Two layouts would cause that:
 * - overlays/loadtest includes overlays/production, which therefore counts as a base.
 * - The user names charts/shop, whose values are in environments/production/values.yaml.
 */
import { posix } from "node:path";
import { nameOf, sourceFolder } from "../environments.js";
import type { Tree } from "../expand.js";
import type { Checkout } from "../in-memory.js";
import type { Release, Source } from "../types.js";
import { valuesFilesOf } from "./chart-roots.js";
import { environmentOfPath, isSameEnvironment } from "./names.js";
import { type Scan, scan } from "./scan.js";
import { isLoadTest, isOtherStage } from "./stages.js";
import { withoutTestData } from "./test-data.js";
import { isInside } from "./walk.js";

/** Returns a tree for each overlay of production that only other environments include. */
export async function includedProductionTrees(
  { includedProduction }: Scan,
  found: readonly Tree[],
  root: string,
  expand: (source: Source) => Promise<Tree>,
): Promise<Tree[]> {
  const isCovered = (folder: string, trees: readonly Tree[]): boolean =>
    trees.some(({ releases }) => releases.some((release) => standsFor(release, folder, root)));
  const candidates = await Promise.all(
    includedProduction
      .filter((folder) => !isCovered(folder, found))
      .map(async (folder) => ({ folder, tree: await expand({ kind: "kustomization", folder }) })),
  );
  const trees = candidates.map(({ tree }) => tree);
  return candidates.flatMap(({ folder, tree }) => {
    const others = trees.filter((other) => other !== tree);
    return isCovered(folder, others) ? [] : tree;
  });
}

/** Whether the release is the form in which the overlay is deployed, as clusters/prod is for apps/production. */
function standsFor(release: Release, overlay: string, root: string): boolean {
  if (![...release.files].some((file) => posix.dirname(file) === overlay)) return false;
  const folder = sourceFolder(release.source);
  const name = nameOf(release, root) ?? "";
  if (release.deployer !== undefined) return folder === overlay || !(isOtherStage(name) || isLoadTest(name));
  // A kustomization above the overlay is the entry point of its repository.
  if (folder !== overlay && isInside(overlay, folder)) return true;
  // Overlays beside each other are alternatives, even if their paths give the same name.
  if (posix.dirname(folder) === posix.dirname(overlay)) return false;
  const included = environmentOfPath(posix.relative(root, overlay)) ?? posix.basename(overlay);
  return isSameEnvironment(name, included);
}

/** Adds the values files that a search of the whole repository pairs with the scanned charts. */
export function withValuesElsewhere(
  scanned: Scan,
  folders: readonly string[],
  { root, from }: Pick<Checkout, "root" | "from">,
): Scan {
  const isScanned = (path: string): boolean => folders.some((folder) => isInside(path, folder));
  if (scanned.charts.length === 0 || isScanned(root)) return scanned;
  const whole = withoutTestData(scan([root], from), [root]).kept;
  const paired = whole.charts
    .filter(({ folder }) => scanned.charts.some((chart) => posix.relative(chart.folder, folder) === ""))
    .flatMap((chart) => valuesFilesOf(chart, whole, from))
    .filter((file) => !isScanned(file));
  const added = (files: readonly string[]): string[] => files.filter((file) => paired.includes(file));
  return {
    ...scanned,
    values: [...new Set([...scanned.values, ...added(whole.values)])],
    settings: [...scanned.settings, ...added(whole.settings)],
  };
}
