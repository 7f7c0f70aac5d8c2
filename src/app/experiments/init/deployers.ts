/**
 * Lets `seatrial init` study a chart or an overlay as Flux or Argo CD deploys it, also if the user names only its folder.
 *
 * A deployer elsewhere in the repository can add values or patches. Without them, the scenario could pass although production
 * would not. The scenario therefore refers to the deployer if that changes anything, or if a fix could otherwise only edit a file
 * that another stage uses too. Values on the command line are used as given, and the verdict then names the deployer.
 *
 * For example, `init charts/web` finds the Applications web-dev and web-prod, and the second one sets the replicas. The scenario
 * gets the entry `{ manifests: argocd/web-prod.yaml }`.
 */
import { posix } from "node:path";
import { PRODUCTION } from "../../../base/check/production-name.ts";
import { listText } from "../../../base/words.ts";
import { plainProductionAmong } from "../../../check/production.ts";
import { unknownValue, type Warn } from "../../../experiments/input/bad-input.ts";
import type { YamlDocument } from "../../../kube/read/yaml-document.ts";
import { textAt } from "../../../repository/deployers/context.ts";
import {
  type DeployedRelease,
  Deployments,
  type EnvironmentPart,
  includesSource,
  isChangedByDeployer,
  isForOtherStage,
  isSameSource,
  lastValuesOf,
  usesValues,
} from "../../../repository/deployments.ts";
import { scanForScenario } from "../../../repository/discovery/scenario-search.ts";
import { sourceFolder } from "../../../repository/environments.ts";
import type { RenderedRepository } from "../../../repository/repository.ts";
import type { Release } from "../../../repository/types.ts";
import type { Guess } from "../../../scenario/init/part.ts";
import { hasOtherStage, isOtherStage } from "../../../scenario/sources/stages.ts";
import { isSamePath } from "../../../scenario/sources/walk.ts";
import { otherStageOf, SOURCES_FIELD, severalEnvironments } from "./environments.ts";

export interface DeployerSearch {
  readonly input: string;
  /** The environment of the releases that are not named after one. */
  readonly name: string;
  readonly environment?: string | undefined;
  readonly hasGivenValues?: boolean;
  /** Set if the input is a chart with several possible values, among which only a deployer can decide. */
  readonly isUndecided: boolean;
  readonly warn: Warn;
}

/** What the deployers mean for the sources that the search of the input has found. */
export interface Deployed {
  /** The sources that `parts` replace. */
  readonly replaced: readonly Release[];
  readonly parts: readonly EnvironmentPart[];
  readonly assumptions: readonly Guess[];
  /** The further names that `--environment` may have. */
  readonly environments: readonly string[];
}

export const NOT_DEPLOYED: Deployed = { replaced: [], parts: [], assumptions: [], environments: [] };

/** Throws {@link BadInput}. */
export async function asDeployed(
  { repository: { checkout }, environment }: EnvironmentPart,
  search: DeployerSearch,
): Promise<Deployed> {
  const sources = environment.releases.filter(
    ({ source, deployer }) => deployer === undefined && source.kind !== "manifests",
  );
  // A search of the whole repository has followed the deployers already.
  if (sources.length === 0 || (isSamePath(checkout.root, search.input) && !search.hasGivenValues))
    return NOT_DEPLOYED;
  const deployments = await Deployments.search(
    checkout,
    scanForScenario([checkout.root], checkout.from),
    search.name,
  );
  if (deployments === undefined) return NOT_DEPLOYED;
  const results: Deployed[] = [];
  for (const bare of sources) results.push(await sourceAsDeployed(bare, deployments, search));
  return {
    replaced: results.flatMap(({ replaced }) => replaced),
    parts: results.flatMap(({ parts }) => parts),
    assumptions: results.flatMap(({ assumptions }) => assumptions),
    environments: results.flatMap(({ environments }) => environments),
  };
}

/** `bare` is the chart or overlay as it renders without a deployer. */
async function sourceAsDeployed(
  bare: Release,
  deployments: Deployments,
  search: DeployerSearch,
): Promise<Deployed> {
  const { root } = deployments.repository;
  const all = deployments.all.filter(({ release }) => includesSource(release, bare.source));
  const environments = [...new Set(all.flatMap(namesOf))];
  const meant = inPlainProduction(meantAmong(all, bare, root, search), search);
  const changing = meant.filter(({ release }) => isChangedByDeployer(release, bare));
  const values = lastValuesOf(bare.source);
  const isNeeded = search.isUndecided || (await needsDeployers(bare, meant, all, deployments));
  if (meant.length === 0 || !isNeeded || search.hasGivenValues) {
    const lacking = [...documentsOf(changing), ...blockedFor(bare, deployments.repository)];
    const assumptions = lackingValues(lacking, changing.length > 0, root, search);
    return { ...NOT_DEPLOYED, assumptions, environments };
  }
  const clusters = [...new Set(meant.map(({ environment }) => environment))];
  const { environment: wanted } = search;
  if (clusters.length > 1 && wanted === undefined) throw severalEnvironments(search.input, clusters);
  if (clusters.length > 1 && wanted !== undefined)
    throw unknownValue("--environment", `one of ${clusters.map(({ name }) => name).join(", ")}`, wanted, []);
  const folder = posix.relative(root, sourceFolder(bare.source)) || "the chart or overlay";
  const text = `${folder} is deployed by ${deployersText(documentsOf(meant), root)}`;
  const stages = meant.map(({ stage, environment }) => stage ?? environment.name);
  return {
    replaced: [bare],
    parts: await deployments.smallestSourcesOf(meant),
    assumptions: [
      { text, field: SOURCES_FIELD },
      ...otherStageOf(stages),
      ...unusedValues(values, meant, root, search),
    ],
    environments,
  };
}

/**
 * Returns the deployed releases that the user means by the source. For example, web-dev and web-prod deploy a chart. Its folder
 * means web-prod, and so does `--values values-prod.yaml`. `--environment dev` and `--values values-dev.yaml` mean web-dev.
 */
function meantAmong(
  all: readonly DeployedRelease[],
  bare: Release,
  root: string,
  { environment: wanted, hasGivenValues }: DeployerSearch,
): DeployedRelease[] {
  const named = all.filter((deployed) => wanted !== undefined && namesOf(deployed).includes(wanted));
  const isProduction = !isForOtherStage(bare, root);
  const ofStage = (named.length > 0 ? named : all).filter(
    (deployed) => deployed.isProduction === isProduction,
  );
  if (named.length > 0) return ofStage.length > 0 ? ofStage : named;
  const direct = ofStage.filter(({ release }) => isSameSource(release.source, bare.source));
  const candidates = direct.length > 0 ? direct : ofStage;
  const chosenValues = wanted !== undefined || hasGivenValues ? lastValuesOf(bare.source) : undefined;
  if (chosenValues === undefined) return candidates;
  const using = candidates.filter(({ release }) => usesValues(release, chosenValues));
  // A file on the command line that no deployer uses takes the place of what production has.
  return using.length === 0 && hasGivenValues && isProduction ? candidates : using;
}

function inPlainProduction(
  meant: readonly DeployedRelease[],
  { name }: DeployerSearch,
): readonly DeployedRelease[] {
  const plain = plainProductionAmong([...new Set(meant.map(({ environment }) => environment))], name);
  return meant.filter(({ environment }) => plain === undefined || environment === plain);
}

/**
 * The deployers are needed if they add anything. Those of a chart also help if they do without its values file, or if a fix cannot
 * edit that file because another deployer uses it. Neither is a reason to study other applications, such as those of an ApplicationSet.
 */
async function needsDeployers(
  bare: Release,
  meant: readonly DeployedRelease[],
  all: readonly DeployedRelease[],
  deployments: Deployments,
): Promise<boolean> {
  const { source } = bare;
  const changing = meant.filter(({ release }) => isChangedByDeployer(release, bare));
  if (source.kind !== "chart") return changing.length > 0;
  const withDefaults = { ...bare, source: { ...source, values: [] } };
  if (changing.some(({ release }) => isChangedByDeployer(release, withDefaults))) return true;
  const values = lastValuesOf(source);
  const isShared = all.some(
    (other) => !meant.includes(other) && (values === undefined || usesValues(other.release, values)),
  );
  if (changing.length === 0 && !isShared) return false;
  const parts = await deployments.smallestSourcesOf(meant);
  return parts
    .flatMap(({ environment }) => environment.releases)
    .every((release) => release.deployer === undefined || includesSource(release, source));
}

function namesOf({ environment, stage }: DeployedRelease): string[] {
  return stage === undefined ? [environment.name] : [stage, environment.name];
}

function documentsOf(deployed: readonly DeployedRelease[]): YamlDocument[] {
  return deployed.map(({ deployer }) => deployer.document);
}

/** A pipeline may deploy production with that file, and the deployers may be for something else. */
function unusedValues(
  file: string | undefined,
  meant: readonly DeployedRelease[],
  root: string,
  { isUndecided }: DeployerSearch,
): Guess[] {
  if (file === undefined || isUndecided || meant.some(({ release }) => usesValues(release, file))) return [];
  const path = posix.relative(root, file);
  const text = `production does not use ${path}, since its deployer does not name that file`;
  return PRODUCTION.test(path) ? [{ text, field: SOURCES_FIELD, decidesResult: true }] : [];
}

/** Returns the deployers of the chart whose values are unknown, for example because they are in another repository. */
function blockedFor({ source }: Release, { blocked, root }: RenderedRepository): YamlDocument[] {
  const definition = posix.join(sourceFolder(source), "Chart.yaml");
  return blocked
    .filter(({ paths = [] }) => paths.some((path) => isSamePath(path, definition)))
    .map(({ document }) => document)
    .filter(
      ({ data, file }) =>
        !isOtherStage(textAt(data, "metadata", "name")) && !hasOtherStage(posix.relative(root, file)),
    );
}

function lackingValues(
  deployers: readonly YamlDocument[],
  canBeStudied: boolean,
  root: string,
  { input, hasGivenValues, warn }: DeployerSearch,
): Guess[] {
  if (deployers.length === 0) return [];
  const values = `the values of ${deployersText(deployers, root)}`;
  const advice = canBeStudied
    ? `to use them, ${hasGivenValues ? "leave out --values and --set" : "pass the file of that object"}`
    : "they cannot be read here, so pass them with --values";
  warn(`${input}: warning: the scenario lacks ${values}; ${advice}`);
  const text = `${values}, which the scenario lacks, would not change the result`;
  return [{ text, field: SOURCES_FIELD, decidesResult: true }];
}

/** For example `Application web-prod in argocd/web-prod.yaml`. */
function deployersText(deployers: readonly YamlDocument[], root: string): string {
  const names = deployers.map(
    ({ data, file }) =>
      `${textAt(data, "kind")} ${textAt(data, "metadata", "name")} in ${posix.relative(root, file)}`,
  );
  return listText([...new Set(names)]);
}
