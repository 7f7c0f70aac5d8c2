/**
 * Divides the releases into environments. A release belongs to the cluster that its deployer names, or else to the
 * environment that its path or values file is named after. Two sources that define the same workload or Service are
 * alternatives, and cannot be in one cluster, so each then falls back to a more specific name.
 */
import { posix } from "node:path";
import { groupedBy, sortTexts } from "../../base/units/lists.js";
import { workloadKindOf } from "../../kube/rules/workload-kinds.js";
import { namespaceOf, textAt } from "./deployers/context.js";
import { environmentOfPath, environmentOfValues } from "./discovery/names.js";
import { commonFolder } from "./discovery/walk.js";
import type { Tree } from "./expand.js";
import type { Environment, Release, Source } from "./types.js";

/** Releases that stay together. */
interface Unit {
  readonly releases: readonly Release[];
  /** From the most general to the most specific. "" is the environment of everything without a name. */
  readonly names: readonly string[];
}

/** `root` is the folder at which names start, and `unnamed` the name for what follows no convention. */
export function environmentsOf(trees: readonly Tree[], root: string, unnamed: string): Environment[] {
  let units = trees.flatMap((tree) => unitsOf(tree, root));
  for (;;) {
    const groups = groupedBy(units, ({ names: [name = ""] }) =>
      name === "" || name === "." ? unnamed : name,
    );
    const rivals = new Set([...groups.values()].flatMap(rivalsIn).filter(({ names }) => names.length > 1));
    if (rivals.size === 0)
      return sortTexts([...groups.keys()]).map((name) => ({
        name,
        releases: (groups.get(name) ?? []).flatMap(({ releases }) => releases),
      }));
    units = units.map((unit) => (rivals.has(unit) ? { ...unit, names: unit.names.slice(1) } : unit));
  }
}

function unitsOf({ releases, environment }: Tree, root: string): Unit[] {
  const [first] = releases;
  if (first === undefined) return [];
  if (environment !== undefined)
    return [...groupedBy(releases, ({ cluster = environment }) => cluster)].map(([name, own]) => ({
      releases: own,
      names: [name],
    }));
  const { source } = first;
  const path = sourcePath(source, root);
  // Manifests that were always checked together stay so, whatever their folders are called.
  if (source.kind === "manifests" && releases.length === 1)
    return [{ releases, names: ["", environmentOfPath(path) ?? path, path] }];
  return [...groupedBy(releases, (release) => nameOf(release, root))].map(([name, own]) => {
    if (name !== undefined) return { releases: own, names: [name, `${path} (${name})`] };
    // Unrelated charts, as in a collection of them, would otherwise share one namespace.
    return { releases: own, names: source.kind === "chart" ? [path] : ["", path] };
  });
}

function nameOf({ cluster, deployer, source }: Release, root: string): string | undefined {
  const inherited = cluster ?? (deployer && nameOf(deployer.parent, root));
  if (inherited !== undefined || source.kind !== "chart")
    return inherited ?? environmentOfPath(sourcePath(source, root));
  const files = source.values.flatMap((one) => (one.type === "file" ? [posix.relative(root, one.file)] : []));
  // The values files of a deployer have many kinds of names, and only those of stages are environments.
  const names = files.flatMap(
    (file) => (deployer ? environmentOfPath(file) : environmentOfValues(file)) ?? [],
  );
  return names.at(-1) ?? environmentOfPath(sourcePath(source, root));
}

/** Several files stand for their folder, and a remote chart for its name. */
export function sourceFolder(source: Source): string {
  if (source.kind === "kustomization") return source.folder;
  if (source.kind === "chart") return typeof source.chart === "string" ? source.chart : source.chart.name;
  const [only, other] = source.files;
  return only !== undefined && other === undefined ? only : commonFolder(source.files.map(posix.dirname));
}

/** The same from `root`, so that it does not depend on where the check was started. */
export function sourcePath(source: Source, root: string): string {
  const path = sourceFolder(source);
  const isRemote = source.kind === "chart" && typeof source.chart !== "string";
  return isRemote || path === "-" ? path : posix.relative(root, path) || ".";
}

function rivalsIn(units: readonly Unit[]): Unit[] {
  const owners = groupedBy(
    units.flatMap((unit) =>
      [...new Set(unit.releases.flatMap(servingObjects))].map((key) => ({ key, unit })),
    ),
    ({ key }) => key,
  );
  return [...owners.values()].flatMap((own) => (own.length > 1 ? own.map(({ unit }) => unit) : []));
}

function servingObjects({ documents }: Release): string[] {
  return documents.flatMap(({ data }) => {
    const kind = textAt(data, "kind");
    const isServing = kind === "Service" || (kind !== "Job" && workloadKindOf(kind) !== undefined);
    return isServing ? [`${kind}/${namespaceOf(data)}/${textAt(data, "metadata", "name")}`] : [];
  });
}
