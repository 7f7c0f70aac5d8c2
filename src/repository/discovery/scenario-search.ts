/**
 * Extends the search for sources where a scenario needs more than a check.
 *
 * A check lists what it has left out, and its verdict reflects that. A scenario is about one environment, so if the search
 * misses production, another environment is studied in its place and can pass. These layouts would cause that:
 * - The kustomization at the root lists overlays/production, which therefore counts as a base, and gives the root no name.
 * - overlays/loadtest includes overlays/production, which therefore counts as a base.
 * - An Application in examples/ gives charts/shop values that production does not have.
 * - The values of production set only those of subcharts, which the values.yaml of the umbrella chart does not mention.
 * - The output of `kubectl get nodes` lies in the repository, and would be shared by all stages, or left out with one.
 * - The user names charts/shop, whose values are in environments/production/values.yaml.
 */
import { posix } from "node:path";
import type { Omission } from "../../base/problem.ts";
import { listAt } from "../../base/units/plain-data.ts";
import type { FileSource } from "../../kube/read/file-source.ts";
import { isClusterFile } from "../../scenario/init/cluster-files.ts";
import { environmentOfPath, isOverlayOfStage, isSameEnvironment } from "../../scenario/sources/names.ts";
import { isExample, isLoadTest, isOtherStage } from "../../scenario/sources/stages.ts";
import { isInside, isSamePath } from "../../scenario/sources/walk.ts";
import { parseValues, textAt } from "../deployers/context.ts";
import { deployersIn } from "../deployers/registry.ts";
import { nameOf, sourceFolder } from "../environments.ts";
import type { Tree } from "../expand.ts";
import type { Checkout } from "../in-memory.ts";
import { localResources, pathIn, topKustomization } from "../render/kustomization.ts";
import type { KustomizationSource, Release, Source } from "../types.ts";
import { valuesFilesOf } from "./chart-roots.ts";
import { chartField, type Scan, scan } from "./scan.ts";
import { withoutTestData } from "./test-data.ts";

/** Scans the paths. A values file then also fits an umbrella chart by the names of its subcharts. */
export function scanForScenario(inputs: readonly string[], from: FileSource): Scan {
  const scanned = scan(inputs, from);
  const charts = scanned.charts.map((chart) => {
    const listed = dependenciesOf(chart.folder, from).map(
      (dependency) => textAt(dependency, "alias") || textAt(dependency, "name"),
    );
    const vendored = (from.list(posix.join(chart.folder, "charts")) ?? [])
      .filter((name) => name.endsWith("/"))
      .map((name) => chartField(posix.join(chart.folder, "charts", name), "name", from));
    const names = [...listed, ...vendored];
    return names.length === 0 ? chart : { ...chart, subchartKeys: ["global", ...names] };
  });
  const clusterFiles = [...scanned.manifests, ...scanned.unlisted].filter((file) =>
    isClusterFile(file, from),
  );
  const isSource = (file: string): boolean => !clusterFiles.includes(file);
  return {
    ...scanned,
    charts,
    manifests: scanned.manifests.filter(isSource),
    unlisted: scanned.unlisted.filter(isSource),
    accounted: [...scanned.accounted, ...clusterFiles],
    isForScenario: true,
  };
}

/** Returns the folders of the charts that have this one as a subchart, apart from examples. */
export function parentChartsOf(
  chart: string,
  scanned: Scan,
  { root, from }: Pick<Checkout, "root" | "from">,
): string[] {
  const dependsOnChart = (folder: string): boolean =>
    dependenciesOf(folder, from).some((dependency) => {
      const path = /^file:\/\/(.*)/.exec(textAt(dependency, "repository"))?.[1];
      return path !== undefined && isSamePath(posix.join(folder, path), chart);
    });
  return withoutTestData(scanned, [root])
    .kept.charts.map(({ folder }) => folder)
    .filter((folder) => !isExample(posix.relative(root, folder)))
    .filter((folder) => isInside(chart, posix.join(folder, "charts")) || dependsOnChart(folder));
}

function dependenciesOf(chart: string, from: FileSource): readonly unknown[] {
  return listAt(parseValues(from.readFile(posix.join(chart, "Chart.yaml")) ?? ""), "dependencies");
}

/** Leaves out the deployers in the examples of a repository, unless they are all that it has, or the user has named them. */
export function withoutExampleDeployers(
  scanned: Scan,
  inputs: readonly string[],
  { root, from }: Pick<Checkout, "root" | "from">,
): Scan {
  const isInExamples = (path: string): boolean => isExample(posix.relative(root, path));
  const folders = [...scanned.charts, ...scanned.kustomizations].map(({ folder }) => folder);
  if (inputs.some(isInExamples) || folders.every(isInExamples)) return scanned;
  const isExampleDeployer = (file: string): boolean =>
    isInExamples(file) && /\.ya?ml$/.test(file) && deployersIn(from.readFile(file) ?? "") !== undefined;
  return {
    ...scanned,
    manifests: scanned.manifests.filter((file) => !isExampleDeployer(file)),
    kustomizations: scanned.kustomizations.filter(
      ({ folder, files }) => !(isInExamples(folder) && files.some(isExampleDeployer)),
    ),
  };
}

/** These fields of a kustomization change no object. */
const LISTING_FIELDS = ["apiVersion", "kind", "metadata", "resources"];

/**
 * Names each kustomization above an overlay of production after that overlay. If it only lists resources, these take its place.
 * A fix then goes into the overlay, and is deployed whichever of the two is applied.
 */
export async function withoutWrappers(
  found: readonly Tree[],
  { includedProduction }: Scan,
  { root, from }: Pick<Checkout, "root" | "from">,
  expand: (source: Source) => Promise<Tree>,
): Promise<Tree[]> {
  const lists = found.map(async (tree): Promise<Tree[]> => {
    const [top] = tree.releases;
    // Deployers name their own environments.
    const hasDeployers = tree.releases.length > 1 || tree.blocked.length > 0;
    if (top?.source.kind !== "kustomization" || top.failure !== undefined || hasDeployers) return [tree];
    const wrapped = includedProduction.filter((overlay) => isWrapperOf(top, overlay));
    if (wrapped.length === 0 || nameOf(top, root) !== undefined) return [tree];
    const [name, otherName] = new Set(wrapped.map((overlay) => environmentOfOverlay(overlay, root)));
    const environment = otherName === undefined ? name : undefined;
    const resources = environment === undefined ? undefined : listedResources(top.source, from);
    if (resources === undefined) return [{ ...tree, environment }];
    const parts = resources.map(async (source) => {
      const part = await expand(source);
      return isOverlayOfStage(sourceFolder(source)) ? part : { ...part, environment };
    });
    return Promise.all(parts);
  });
  return (await Promise.all(lists)).flat();
}

/** Returns undefined if the kustomization changes its resources, or has a remote one. */
function listedResources(source: KustomizationSource, from: FileSource): Source[] | undefined {
  const gaps: Omission[] = [];
  const kustomization = topKustomization(source, from, gaps);
  const paths = localResources(kustomization, gaps).map((entry) => pathIn(kustomization, entry));
  if (gaps.length > 0 || Object.keys(kustomization.fields).some((key) => !LISTING_FIELDS.includes(key)))
    return undefined;
  return paths.map((path) =>
    from.list(path) === undefined
      ? { kind: "manifests", files: [path] }
      : { kind: "kustomization", folder: path },
  );
}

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
  if (!includesOverlay(release, overlay)) return false;
  const folder = sourceFolder(release.source);
  const name = nameOf(release, root) ?? "";
  if (release.deployer !== undefined) return folder === overlay || !(isOtherStage(name) || isLoadTest(name));
  if (folder === overlay || isWrapperOf(release, overlay)) return true;
  // Overlays beside each other are alternatives, even if their paths give the same name.
  if (posix.dirname(folder) === posix.dirname(overlay)) return false;
  return isSameEnvironment(name, environmentOfOverlay(overlay, root));
}

/** A kustomization above an overlay that it includes is the entry point of its repository. */
function isWrapperOf(release: Release, overlay: string): boolean {
  const folder = sourceFolder(release.source);
  return folder !== overlay && isInside(overlay, folder) && includesOverlay(release, overlay);
}

function includesOverlay({ files }: Release, overlay: string): boolean {
  return [...files].some((file) => posix.dirname(file) === overlay);
}

function environmentOfOverlay(overlay: string, root: string): string {
  return environmentOfPath(posix.relative(root, overlay)) ?? posix.basename(overlay);
}

/** Adds the values files that a search of the whole repository pairs with the scanned charts. */
export function withValuesElsewhere(
  scanned: Scan,
  folders: readonly string[],
  { root, from }: Pick<Checkout, "root" | "from">,
): Scan {
  const isScanned = (path: string): boolean => folders.some((folder) => isInside(path, folder));
  if (scanned.charts.length === 0 || isScanned(root)) return scanned;
  const whole = withoutTestData(scanForScenario([root], from), [root]).kept;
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
