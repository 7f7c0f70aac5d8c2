/**
 * Finds the files of a scenario's source that also serve environments which the scenario does not simulate.
 *
 * The writer edits no base and no earlier values file of a source that the user names. Three cases are left, which only a search
 * of the repository shows:
 * - A chart without further values has only its values.yaml, on which values-staging.yaml or the values of a deployer build.
 * - The kustomization that the scenario names is itself the base of another environment.
 * - Flux or Argo CD sends one folder to several clusters.
 */
import { posix } from "node:path";
import { isDeepEqual } from "../../base/units/plain-data.js";
import { Deployments, isChangedByDeployer, isDeploymentOf } from "../deployments.js";
import { valuesFilesIn, valuesFilesOf } from "../discovery/chart-roots.js";
import { environmentOfPath, isSameEnvironment } from "../discovery/names.js";
import { scan } from "../discovery/scan.js";
import type { ScenarioSource } from "../scenario-sources.js";
import type { Release, Source } from "../types.js";
import { lineageOf } from "./verify.js";

/** Returns each such file with one of its readers. `all` are the sources of the scenario. */
export async function otherReadersOf(
  { given, releases, repository: { checkout } }: ScenarioSource,
  all: readonly ScenarioSource[],
): Promise<Map<string, string>> {
  const defaults = defaultsOf(given.source);
  const hasDeployers = releases.some(({ deployer }) => deployer !== undefined);
  if (!hasDeployers && valuesFilesIn(given.source).some((file) => file !== defaults)) return new Map();
  const scanned = scan([checkout.root], checkout.from);
  const readers = new Map<string, string>();
  const chart = scanned.charts.find(({ folder }) => posix.join(folder, "values.yaml") === defaults);
  const used = all.flatMap((source) => valuesFilesIn(source.given.source));
  const unused = chart && valuesFilesOf(chart, scanned, checkout.from).find((file) => !used.includes(file));
  if (defaults !== undefined && unused !== undefined) readers.set(defaults, unused);
  const environmentOf = (folder: string) => environmentOfPath(posix.relative(checkout.root, folder));
  const folders = all.flatMap((source) => source.given.paths);
  for (const { folder, files } of given.source.kind === "kustomization" ? scanned.kustomizations : []) {
    const name = environmentOf(folder);
    // clusters/prod may only wrap apps/production.
    const isSimulated = folders.some((path) => isSameEnvironment(name, environmentOf(path)));
    if (name !== undefined && !isSimulated) for (const file of files) readers.set(file, folder);
  }
  if (!hasDeployers && defaults === undefined) return readers;
  const found = await new Deployments(checkout, "", scanned).search(all.map((source) => source.given));
  const simulated = all.flatMap((source) => source.releases.flatMap(lineageOf));
  for (const release of found?.environments.flatMap((environment) => environment.releases) ?? []) {
    const { deployer, files } = release;
    if (deployer === undefined || simulated.some((other) => isSameDeployment(release, other))) continue;
    for (const file of files) readers.set(file, `${deployer.kind} ${deployer.name} in ${deployer.file}`);
  }
  return readers;
}

/** Returns the values.yaml of a chart in the repository. */
export function defaultsOf(source: Source): string | undefined {
  return source.kind === "chart" && typeof source.chart === "string"
    ? posix.join(source.chart, "values.yaml")
    : undefined;
}

/** The search finds the simulated releases again, possibly below a further root, which gives them other ids. */
function isSameDeployment(found: Release, simulated: Release): boolean {
  if (simulated.deployer === undefined && simulated.source.kind === "chart")
    return isDeploymentOf(found, simulated.source) && !isChangedByDeployer(found, simulated);
  const deployersOf = (release: Release) =>
    lineageOf(release).flatMap(({ deployer, id }) =>
      deployer ? { file: deployer.file, name: id.slice(deployer.parent.id.length) } : [],
    );
  const [path, known] = [deployersOf(found), deployersOf(simulated)];
  return known.length > 0 && isDeepEqual(path.slice(0, known.length), known);
}
