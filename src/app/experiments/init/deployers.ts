/**
 * Lets `seatrial init` study a chart or an overlay as Flux or Argo CD deploys it, also if the user names only its folder.
 *
 * A deployer elsewhere in the repository can add values or patches. Without them, the scenario could pass although production
 * would not. The scenario therefore refers to the deployer if that changes anything. Values on the command line are used as given,
 * and the verdict then names the deployer that they replace.
 *
 * For example, `init charts/web` finds the Applications web-dev and web-prod, and the second one sets the replicas. The scenario
 * gets the entry `{ manifests: argocd/web-prod.yaml }`.
 */
import { posix } from "node:path";
import { PRODUCTION } from "../../../base/check/production-name.js";
import { listText } from "../../../base/words.js";
import type { Warn } from "../../../experiments/input/bad-input.js";
import type { YamlDocument } from "../../../kube/read/yaml-document.js";
import { textAt } from "../../../repository/deployers/context.js";
import {
  type DeployedRelease,
  Deployments,
  type EnvironmentPart,
  isChangedByDeployer,
  isDeploymentOf,
} from "../../../repository/deployments.js";
import { valuesFilesIn } from "../../../repository/discovery/chart-roots.js";
import { hasOtherStage, isOtherStage } from "../../../repository/discovery/stages.js";
import { nameOf, sourceFolder } from "../../../repository/environments.js";
import { defaultsOf } from "../../../repository/fixes/other-readers.js";
import type { Checkout } from "../../../repository/in-memory.js";
import type { RenderedRepository } from "../../../repository/repository.js";
import type { Environment, Release } from "../../../repository/types.js";
import type { Guess } from "../../../scenario/init/part.js";
import { choiceOf, FIELD, productionAmong, severalEnvironments } from "./environments.js";

export interface DeployerSearch {
  readonly input: string;
  readonly checkout: Checkout;
  /** The environment of the releases that are not named after one. */
  readonly name: string;
  readonly environment?: string | undefined;
  readonly hasGivenValues?: boolean;
  readonly warn: Warn;
}

export interface Deployed {
  /** What the scenario refers to. */
  readonly parts: readonly EnvironmentPart[];
  readonly assumptions: readonly Guess[];
  /** The further names that `--environment` may have. */
  readonly environments: readonly string[];
}

/**
 * `found` is what the search of the input has chosen, and `choice` states that choice. Returns both as they are if no deployer
 * changes it. Throws {@link BadInput}.
 */
export async function asDeployed(
  found: EnvironmentPart,
  choice: readonly Guess[],
  search: DeployerSearch,
): Promise<Deployed> {
  const { input, checkout, hasGivenValues } = search;
  const { releases } = found.environment;
  const sources = releases.filter(({ source, deployer }) => !deployer && source.kind !== "manifests");
  // A search of the whole repository has followed the deployers already.
  const hasSearchedAll = posix.relative(checkout.root, input) === "" && !hasGivenValues;
  const deployments = new Deployments(checkout, search.name);
  const repository = sources.length === 0 || hasSearchedAll ? undefined : await deployments.search();
  if (repository === undefined) return { parts: [found], assumptions: choice, environments: [] };

  const parts: EnvironmentPart[] = [];
  const assumptions: Guess[] = [];
  const replaced: Release[] = [];
  for (const alone of sources) {
    const environments = environmentsWith(alone, repository, search);
    const changing = environments
      .flatMap((environment) => deploymentsIn(environment, alone))
      .filter((release) => isChangedByDeployer(release, alone));
    const [environment, rival] = environments;
    if (environment === undefined || changing.length === 0 || hasGivenValues) {
      const leftOut = [
        ...changing.map(({ deployer }) => deployer.document),
        ...blockedFor(alone, repository),
      ];
      assumptions.push(...leftOutValues(leftOut, changing.length > 0, search));
      continue;
    }
    if (rival !== undefined) throw severalEnvironments(input, environments);
    const deployed = deploymentsIn(environment, alone);
    parts.push(...(await deployments.smallestSourcesOf(deployed, { repository, environment })));
    const documents = deployed.map(({ deployer }) => deployer.document);
    const folder = posix.relative(checkout.root, sourceFolder(alone.source)) || "the chart or overlay";
    assumptions.push(
      { text: `${folder} is deployed by ${deployersText(documents, checkout.root)}`, field: FIELD },
      ...choiceOf({ ...environment, releases: deployed }, checkout.root, false),
    );
    replaced.push(alone);
  }
  const kept = releases.filter((release) => !replaced.includes(release));
  if (kept.length > 0) {
    parts.unshift({ ...found, environment: { ...found.environment, releases: kept } });
    assumptions.unshift(...choice);
  }
  const environments = repository.environments.filter((environment) =>
    sources.some((alone) => deploymentsIn(environment, alone).length > 0),
  );
  return { parts, assumptions, environments: environments.map(({ name }) => name) };
}

function deploymentsIn({ releases }: Environment, { source }: Release): DeployedRelease[] {
  return releases.filter((release) => isDeploymentOf(release, source));
}

/** Returns the environments whose deployers stand for `alone`, which was rendered without one. */
function environmentsWith(
  alone: Release,
  repository: RenderedRepository,
  { environment: wanted, hasGivenValues }: DeployerSearch,
): Environment[] {
  const all = repository.environments.filter((environment) => deploymentsIn(environment, alone).length > 0);
  const named = all.filter(({ name }) => name === wanted);
  if (named.length > 0) return named;
  const productionOf = (environments: readonly Environment[]): Environment[] =>
    productionAmong(
      environments.filter(({ exclusion }) => exclusion === undefined),
      repository,
    );
  const ownValues = valuesFilesIn(alone.source).findLast((file) => file !== defaultsOf(alone.source));
  if (ownValues === undefined && alone.source.kind === "chart") return productionOf(all);
  const sharing = all.filter(
    (environment) =>
      ownValues === undefined ||
      deploymentsIn(environment, alone).some(({ source }) =>
        valuesFilesIn(source).some((file) => posix.relative(file, ownValues) === ""),
      ),
  );
  const production = productionOf(sharing);
  if (production.length > 0) return production;
  // A deployer for staging may build on what production has, so it counts only if the source itself is for such a stage.
  if (sharing.length > 0) return isOtherStage(nameOf(alone, repository.root) ?? "") ? sharing : [];
  // A pipeline may deploy production with the values file, and Argo CD only the other stages.
  return wanted === undefined && !hasGivenValues ? all.filter(({ name }) => PRODUCTION.test(name)) : [];
}

/** Returns the deployers of the chart whose values are unknown, for example because they are in another repository. */
function blockedFor({ source }: Release, { blocked, root }: RenderedRepository): YamlDocument[] {
  const definition = posix.join(sourceFolder(source), "Chart.yaml");
  return blocked
    .filter(({ paths = [] }) => paths.some((path) => posix.relative(path, definition) === ""))
    .map(({ document }) => document)
    .filter(
      ({ data, file }) =>
        !isOtherStage(textAt(data, "metadata", "name")) && !hasOtherStage(posix.relative(root, file)),
    );
}

function leftOutValues(
  deployers: readonly YamlDocument[],
  canBeStudied: boolean,
  { input, checkout, warn }: DeployerSearch,
): Guess[] {
  if (deployers.length === 0) return [];
  const values = `the values of ${deployersText(deployers, checkout.root)}`;
  const advice = canBeStudied
    ? "to use them, leave out --values and --set"
    : "they cannot be read here, so pass them with --values";
  warn(`${input}: warning: the scenario lacks ${values}; ${advice}`);
  return [{ text: `${values} change nothing`, field: FIELD, decidesResult: true }];
}

/** For example `Application web-prod in argocd/web-prod.yaml`. */
function deployersText(deployers: readonly YamlDocument[], root: string): string {
  const names = deployers.map(
    ({ data, file }) =>
      `${textAt(data, "kind")} ${textAt(data, "metadata", "name")} in ${posix.relative(root, file)}`,
  );
  return listText([...new Set(names)]);
}
