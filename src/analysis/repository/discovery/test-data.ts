/** Tells the test data and the starter charts of a repository from what it deploys. */
import { posix } from "node:path";
import { ENVIRONMENTS_FOLDER } from "./names.js";
import type { FoundFolder, Scan } from "./scan.js";
import { isInside } from "./walk.js";

/** `test` alone is too often the name of an environment. */
const TEST_FOLDER = /(?:^|\/)(?:tests|e2e|fixtures|starters|__snapshots__|test\/(?:data|integration))(?=\/)/;

/** `folders` are the checked ones, which are never skipped. Nothing is skipped if nothing else would be left. */
export function withoutTestData(
  scanned: Scan,
  folders: readonly string[],
): { readonly kept: Scan; readonly skipped: readonly string[] } {
  const skipped = new Set<string>();
  const keeps = (path: string): boolean => {
    const start = folders.toSorted((a, b) => b.length - a.length).find((one) => isInside(path, one)) ?? path;
    const below = `${posix.relative(start, path)}/`;
    const match = TEST_FOLDER.exec(below);
    if (match === null || ENVIRONMENTS_FOLDER.test(posix.basename(below.slice(0, match.index)))) return true;
    skipped.add(posix.join(start, below.slice(0, match.index + match[0].length)));
    return false;
  };
  const keepsFolder = ({ folder }: FoundFolder): boolean => keeps(folder);
  const kept = {
    ...scanned,
    charts: scanned.charts.filter(keepsFolder),
    kustomizations: scanned.kustomizations.filter(keepsFolder),
    manifests: scanned.manifests.filter(keeps),
    unlisted: scanned.unlisted.filter(keeps),
    values: scanned.values.filter(keeps),
    settings: scanned.settings.filter(keeps),
    includedOverlays: scanned.includedOverlays.filter(keeps),
  };
  const isEmpty = kept.charts.length + kept.kustomizations.length + kept.manifests.length === 0;
  return isEmpty ? { kept: scanned, skipped: [] } : { kept, skipped: [...skipped] };
}
