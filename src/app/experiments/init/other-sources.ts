/**
 * Accounts for the sources of a repository that belong to other environments than the one of the scenario.
 *
 * Such a source is harmless if something shows that it runs elsewhere. Any other may well be a part of production, and is a gap.
 * For example, overlays/staging is harmless beside overlays/production, but a chart without values for any stage is a gap.
 */
import { posix } from "node:path";
import type { Omission } from "../../../base/problem.ts";
import { omittedPath } from "../../../kube/read/omissions.ts";
import { namespaceOf, textAt } from "../../../repository/deployers/context.ts";
import { isSameSource, lastValuesOf } from "../../../repository/deployments.ts";
import { remarkOn } from "../../../repository/discovery/unused.ts";
import { nameOf, sourceFolder, sourcePath } from "../../../repository/environments.ts";
import { rootOf } from "../../../repository/fixes/verify.ts";
import type { RenderedRepository } from "../../../repository/repository.ts";
import { isVariantOf } from "../../../repository/shared-releases.ts";
import type { Environment, Release } from "../../../repository/types.ts";
import { isManifest } from "../../../scenario/init/manifests.ts";
import { isSameEnvironment } from "../../../scenario/sources/names.ts";
import { hasDeployers } from "./environments.ts";

const EXCLUSIONS = {
  example: "it is an example",
  stage: "it is for another stage",
  notDeployed: "the repository's kustomizations leave it out",
} as const;

export function otherSources(
  studied: readonly Environment[],
  { environments, root }: RenderedRepository,
): Omission[] {
  const simulated = studied.flatMap(({ releases }) => releases);
  const simulatedRoots = new Set(simulated.map(rootOf));
  const unclaimed = environments
    .flatMap(({ releases, exclusion }) => (exclusion === undefined ? releases : []))
    .filter((release) => nameOf(release, root) === undefined);
  return environments.flatMap(({ releases, exclusion }) => {
    const others = releases.filter((release) => !simulatedRoots.has(rootOf(release)));
    return [...Map.groupBy(others, rootOf)].flatMap(([top, tree]) => {
      if (isOtherData(top)) return [];
      const path = lastValuesOf(top.source) ?? sourceFolder(top.source);
      const excuse = exclusion === undefined ? whyElsewhere(tree, studied, root) : EXCLUSIONS[exclusion];
      if (excuse !== undefined) return remarkOn(path, excuse);
      const name = posix.relative(root, path) || ".";
      const isValues = lastValuesOf(top.source) !== undefined;
      const entry = isValues ? `${sourcePath(top.source, root)} with the values ${name}` : name;
      return {
        ...omittedPath(path, whyLeftOut(tree, studied, unclaimed, root)),
        remedy: `add ${entry} to workload.manifests if it runs in this environment`,
      };
    });
  });
}

/** The search takes every JSON file for a manifest, such as a schema or a package.json. */
function isOtherData({ source, documents, failure, gaps }: Release): boolean {
  return (
    source.kind === "manifests" && failure === undefined && gaps.length === 0 && !documents.some(isManifest)
  );
}

/** `unclaimed` are the releases that no stage claims. */
function whyLeftOut(
  tree: readonly Release[],
  studied: readonly Environment[],
  unclaimed: readonly Release[],
  root: string,
): string {
  if (tree.every((release) => rootOf(release).source.kind === "chart"))
    return "no values or deployer show whether this chart runs in this environment";
  const simulated = studied.flatMap(({ releases }) => releases);
  const defined = new Set(tree.flatMap(objectsOf).map(({ id }) => id));
  for (const rival of [...simulated, ...unclaimed].filter((release) => !tree.includes(release))) {
    const common = objectsOf(rival).find(({ id }) => defined.has(id));
    if (common !== undefined)
      return `it defines ${common.text}, as ${sourcePath(rival.source, root)} does, so the two cannot be simulated together`;
  }
  return simulated.every(({ cluster }) => cluster !== undefined)
    ? "no deployer sends it to the cluster of this environment"
    : "neither its path nor a deployer shows whether it runs in this environment";
}

/** Many folders repeat their Namespace without being alternatives, so that is left out. */
function objectsOf({ documents }: Release): { id: string; text: string }[] {
  return documents.flatMap(({ data }) => {
    const [kind, name] = [textAt(data, "kind"), textAt(data, "metadata", "name")];
    if (kind === "Namespace" || name === "") return [];
    return { id: `${kind}/${namespaceOf(data)}/${name}`, text: `the ${kind} ${name}` };
  });
}

/** `tree` are the releases of one source in one environment. */
function whyElsewhere(
  tree: readonly Release[],
  studied: readonly Environment[],
  root: string,
): string | undefined {
  const simulated = studied.flatMap(({ releases }) => releases);
  const stages = [
    ...studied.map(({ name }) => name),
    ...simulated.flatMap((release) => nameOf(release, root) ?? []),
  ];
  const named = tree.flatMap((release) => nameOf(release, root) ?? []);
  if (named.length > 0 && !named.some((name) => stages.some((stage) => isSameEnvironment(name, stage))))
    return `it is for another environment, ${named[0]}`;
  const isRemote = simulated.every(({ cluster }) => cluster !== undefined);
  if (isRemote && tree.some((release) => release.deployer !== undefined || hasDeployers(release)))
    return "it deploys to another cluster";
  const isDefaultsOfChart = ({ source }: Release): boolean =>
    lastValuesOf(source) === undefined && simulated.some((other) => isSameSource(other.source, source));
  if (tree.every(isDefaultsOfChart)) return "it is simulated with the values of this environment";
  return isVariantOf(tree, simulated) ? "it is a variant of what is simulated" : undefined;
}
