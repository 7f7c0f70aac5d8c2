/** Chooses the environment of a repository that `seatrial init` studies. */
import { posix } from "node:path";
import { PRODUCTION } from "../../../base/check/production-name.ts";
import type { Omission } from "../../../base/problem.ts";
import { listText } from "../../../base/words.ts";
import { BadInput } from "../../../experiments/input/bad-input.ts";
import { blockedInto, hasWorkloads } from "../../../repository/deployed.ts";
import { readerOf } from "../../../repository/deployers/registry.ts";
import { nameOf, sourceFolder, sourcePath } from "../../../repository/environments.ts";
import type { RenderedRepository } from "../../../repository/repository.ts";
import type { Environment, Release } from "../../../repository/types.ts";
import type { Guess } from "../../../scenario/init/part.ts";
import { isLoadTest, isOtherStage } from "../../../scenario/sources/stages.ts";
import { isInside } from "../../../scenario/sources/walk.ts";

/** The field of the scenario that the assumptions about its sources point to. */
export const SOURCES_FIELD = "workload.manifests";

/**
 * Leaves out an environment that only holds Applications which deploy to another one and could not be followed, and a load
 * test beside an environment that is named after production.
 */
export function productionAmong<Rated extends Environment>(
  rated: readonly Rated[],
  { blocked }: RenderedRepository,
): Rated[] {
  const isNamed = rated.some(({ name }) => PRODUCTION.test(name));
  const production = rated.filter(({ name }) => !(isNamed && isLoadTest(name)));
  const senders = production
    .flatMap(({ releases }) => blockedInto(releases, blocked))
    .map(({ parent }) => parent);
  return production.filter(
    ({ releases }) => hasWorkloads(releases, blocked) || !senders.some((sender) => releases.includes(sender)),
  );
}

/**
 * The error for a path that has several production environments. Loose charts look like that if a tool that is not rendered
 * deploys them, such as Helmfile. Choosing one would then be wrong, so the error also names such a source among the `unread`.
 */
export function severalEnvironments(
  input: string,
  production: readonly Environment[],
  unread: readonly Omission[] = [],
): BadInput {
  const names = production.map(({ name }) => name);
  const charts = production
    .flatMap(({ releases }) => releases)
    .flatMap(({ source, deployer }) => (source.kind === "chart" && !deployer ? sourceFolder(source) : []));
  const hasCharts = (folder: string): boolean =>
    new Set(charts.filter((chart) => isInside(chart, folder))).size > 1;
  const tools = unread.filter(({ affectsVerdict, remedy }) => affectsVerdict && remedy);
  // It lies above the charts, or in a folder beside theirs.
  const tool =
    tools.find(({ subject }) => hasCharts(posix.dirname(subject))) ??
    tools.find(({ subject }) => hasCharts(posix.dirname(posix.dirname(subject))));
  return new BadInput([
    `${input}: expected one production environment, found ${listText(names, names.length)}; choose one with --environment`,
    ...(tool === undefined
      ? []
      : [`${tool.subject} may deploy these charts together, but ${tool.message}; ${tool.remedy}`]),
  ]);
}

/** The environment that `init` has taken, although the user has not named it. */
export interface EnvironmentChoice {
  readonly name: string;
  /** The other stages, starting with those that may be production too. */
  readonly others: readonly string[];
}

/** Returns nothing if there is no other stage. A folder that no stage claims is none, although it is an environment. */
export function choiceAmong(
  chosen: Environment,
  all: readonly Environment[],
  root: string,
): EnvironmentChoice | undefined {
  const stages = all
    .filter(({ name, releases }) => releases.some((release) => nameOf(release, root) === name))
    .map(({ name }) => name)
    .filter((name) => name !== chosen.name);
  const others = stages.toSorted((a, b) => Number(PRODUCTION.test(b)) - Number(PRODUCTION.test(a)));
  return others.length === 0 ? undefined : { name: chosen.name, others };
}

/** States which environment is studied. `isGuessed` is set if the user has not chosen it among several. */
export function choiceOf({ name, releases }: Environment, root: string, isGuessed: boolean): Guess[] {
  // A folder such as k8s/loadtest gives its environment no name.
  const stages = releases.flatMap((release) => {
    const { source, deployer } = release;
    const isOverlay = source.kind === "kustomization" && deployer === undefined;
    return nameOf(release, root) ?? (isOverlay ? posix.basename(sourcePath(source, root)) : []);
  });
  const stated = otherStageOf(stages);
  return stated.length > 0 || !isGuessed
    ? stated
    : [{ text: `the environment to study is ${name} (--environment)`, field: SOURCES_FIELD }];
}

/** A result for another stage is easily taken for one of production, so that choice is stated beside each verdict. */
export function otherStageOf(stages: readonly string[]): Guess[] {
  const [stage] = stages;
  if (stage === undefined || !stages.every((other) => isOtherStage(other, true) || isLoadTest(other)))
    return [];
  const text = `the environment to study is ${stage}, which does not look like production`;
  return [{ text, field: SOURCES_FIELD, decidesResult: true }];
}

/** Whether the environments differ only in the values of one chart. */
export function areVariantsOfOneChart(environments: readonly Environment[]): boolean {
  const releases = environments.flatMap((environment) => environment.releases);
  return (
    releases.every(({ source, deployer }) => source.kind === "chart" && deployer === undefined) &&
    new Set(releases.map(({ source }) => sourceFolder(source))).size === 1
  );
}

/** Each chart is an environment of its own, so the manifests can be read without the charts. */
export function isManifestsBesideCharts(environments: readonly Environment[]): boolean {
  const [other, ...more] = environments.filter(({ releases }) =>
    releases.some(({ source }) => source.kind !== "chart"),
  );
  return other !== undefined && more.length === 0 && other.releases.every(isPlain);
}

export function isPlain(release: Release): boolean {
  return release.source.kind === "manifests" && release.deployer === undefined && !hasDeployers(release);
}

export function hasDeployers({ documents }: Release): boolean {
  return documents.some(({ data }) => readerOf(data) !== undefined);
}
