/**
 * Finds the charts and overlays among the paths of `seatrial init`, and renders them as the scenario will.
 *
 * A check judges every environment of a repository, but a scenario is about one cluster. Each path is therefore searched as
 * `seatrial check` searches it, with the additions in discovery/scenario-search.ts, and must have one environment that is plainly
 * production, unless `--environment` chooses. The paths that the user names together run together. A path with nothing to render is read as
 * plain manifests, and so is one that has readable manifests but cannot be rendered. A chart or an overlay that Flux or Argo CD
 * changes is replaced by its deployer (deployers.ts).
 *
 * For example, `deploy` has the overlays `dev` and `production`, and `db.yaml` is a manifest. The scenario gets the entry
 * `{ kustomization: deploy/overlays/production }` and the path `db.yaml`.
 */

import { posix } from "node:path";
import { present } from "../../../base/assert.ts";
import type { Omission } from "../../../base/problem.ts";
import { passWarning } from "../../../base/warn.ts";
import { listText } from "../../../base/words.ts";
import { type CheckConfig, NO_CONFIG } from "../../../check/config.ts";
import { type GuessedSource, guessSources } from "../../../check/init/sources.ts";
import { openCheckFiles } from "../../../check/open-check.ts";
import { folderOf, openEnvironments, placesOf } from "../../../check/open-environments.ts";
import { plainProductionAmong } from "../../../check/production.ts";
import { BadInput, unknownValue, type Warn } from "../../../experiments/input/bad-input.ts";
import { DEFAULT_KUBERNETES_VERSION } from "../../../kube/api/version.ts";
import type { FileSource, RenderingProblem } from "../../../kube/read/file-source.ts";
import { omittedPath } from "../../../kube/read/omissions.ts";
import type { EncodingOption } from "../../../kube/read/table-file.ts";
import { generatedDocument, type YamlDocument } from "../../../kube/read/yaml-document.ts";
import { repositoryRoot } from "../../../repository/checkout.ts";
import { blockedInto } from "../../../repository/deployed.ts";
import type { EnvironmentPart } from "../../../repository/deployments.ts";
import { valuesFilesIn } from "../../../repository/discovery/chart-roots.ts";
import { chartField, isOtherJson, normalised, scan } from "../../../repository/discovery/scan.ts";
import { sourceFolder } from "../../../repository/environments.ts";
import { hasMixedPaths } from "../../../repository/exclusions.ts";
import { identityOf } from "../../../repository/fixes/data.ts";
import { defaultsOf } from "../../../repository/fixes/other-readers.ts";
import { rootOf } from "../../../repository/fixes/verify.ts";
import { isAmong } from "../../../repository/given-sources.ts";
import type { RenderedRepository } from "../../../repository/repository.ts";
import { renderScenarioSource, UNNAMED } from "../../../repository/scenario-sources.ts";
import type { Environment, Release, Source } from "../../../repository/types.ts";
import { isClusterFile } from "../../../scenario/init/cluster-files.ts";
import { findManifests } from "../../../scenario/init/manifests.ts";
import type { Guess } from "../../../scenario/init/part.ts";
import { canBeStudied, type InitRequest, type ReferencedSources } from "../../../scenario/init/source.ts";
import { SCENARIO_FILE } from "../../../scenario/init/starter.ts";
import { isTable } from "../../../scenario/init/table/table-files.ts";
import { mapPaths } from "../../../scenario/paths.ts";
import { source as sourceSchema, type WrittenSource } from "../../../scenario/schema/check-sources.ts";
import { withExcuses } from "../../../scenario/sources/excuses.ts";
import { isSamePath } from "../../../scenario/sources/walk.ts";
import { unnamedClusterFiles } from "./cluster-files.ts";
import { asDeployed, type Deployed, NOT_DEPLOYED } from "./deployers.ts";
import {
  areVariantsOfOneChart,
  choiceAmong,
  choiceOf,
  type EnvironmentChoice,
  hasDeployers,
  isManifestsBesideCharts,
  isPlain,
  productionAmong,
  SOURCES_FIELD,
  severalEnvironments,
} from "./environments.ts";
import { valuesToWrite } from "./given-values.ts";
import { leftOutOf } from "./left-out.ts";
import { otherSources } from "./other-sources.ts";
import { unclaimedAssumption, withoutOptionalFolders } from "./unclaimed.ts";

/** These options have the same meaning as in `seatrial check`. */
export interface InitSourceOptions {
  /** The values files of the only chart. */
  readonly values?: readonly string[] | undefined;
  /** Further values of the only chart, each as the argument of Helm's `--set`. */
  readonly set?: readonly string[] | undefined;
  /** The environment of a repository to study. Default: the one that is plainly production. */
  readonly environment?: string | undefined;
}

interface Search extends InitSourceOptions, EncodingOption {
  readonly name: string;
  readonly out: string;
  readonly strict: boolean;
  readonly warn: Warn;
  /** Set if the chart gets values from the command line, also while they are left out to find its values files. */
  readonly hasGivenValues?: boolean;
  /** The files with the Nodes of a cluster that the search of the path has found, unless the user has named one. */
  readonly clusterFiles?: readonly string[];
}

/** What one path contributes. */
interface PathContent {
  /** The manifests to read as they are. */
  readonly paths: readonly string[];
  readonly entries?: readonly WrittenSource[];
  readonly assumptions?: readonly Guess[];
  readonly unread?: readonly Omission[];
  readonly environments?: readonly string[];
  readonly choice?: EnvironmentChoice | undefined;
  readonly repository?: RenderedRepository;
}

const MISSING_PARTS_MAX = 5;

type SourcesContent = Required<Pick<PathContent, "paths" | "entries" | "assumptions" | "unread">>;

/** Returns the paths that remain to be read, and the rest as references. Throws {@link BadInput}. */
export async function withReferencedSources(
  paths: readonly string[],
  from: FileSource,
  search: Search,
): Promise<Pick<InitRequest, "paths" | "referenced" | "root"> & Pick<PathContent, "choice">> {
  const { values = [], set = [], environment, encoding, name, warn } = search;
  const inputs = paths.length === 0 ? ["."] : [...new Set(paths)];
  const scans = new Map(inputs.map((input) => [input, scan([input], from)]));
  const withChart = inputs.filter((input) => scans.get(input)?.charts.length !== 0);
  const hasValues = values.length + set.length > 0;
  if (hasValues && withChart.length !== 1) {
    const count = [...scans.values()].flatMap(({ charts }) => charts).length;
    const flag = values.length > 0 ? "--values" : "--set";
    throw new BadInput([`${flag}: expected the path of one chart, found ${count}`]);
  }
  // Such a file may lie anywhere, so it does not show where the repository is.
  const isNamedCluster = (input: string): boolean => inputs.length > 1 && isClusterFile(input, from);
  const ofRepository = inputs.filter((input) => !isNamedCluster(input));
  const folders = ofRepository.filter((input) => input !== "-").map((input) => folderOf(input, from));
  const { root } = repositoryRoot(folders, from, from.folder ?? ".");
  const config = configOf(
    ofRepository,
    from,
    [...scans.values()].some(({ needsRendering }) => needsRendering),
  );
  const contents: PathContent[] = [];
  for (const input of inputs) {
    const { needsRendering, manifests, unlisted } = present(scans.get(input), "each input is scanned");
    const isSearched =
      needsRendering ||
      (from.list(input) !== undefined && hasMixedPaths(manifests, { root, inputs: [normalised(input)] })) ||
      config.sources.some((source) => isAmong(source, [input])) ||
      (environment !== undefined && from.list(input) !== undefined);
    const ofInput = withChart.includes(input)
      ? { ...search, hasGivenValues: hasValues }
      : { ...search, values: [], set: [] };
    const candidates = isSearched && ofRepository.length === inputs.length ? [...manifests, ...unlisted] : [];
    const clusterFiles = candidates.filter((file) => isClusterFile(file, from));
    contents.push(
      isSearched
        ? await contentWithSet(input, from, config, { ...ofInput, clusterFiles })
        : { paths: [input] },
    );
  }
  const known = [...new Set(contents.flatMap(({ environments = [name] }) => environments))];
  const hasRepository = contents.some(({ repository }) => repository !== undefined);
  // A table of services can have environments too, and its reader checks the name.
  if (!hasRepository && inputs.some((input) => isTable(input, from, { encoding }))) return { paths, root };
  if (environment !== undefined && !known.includes(environment))
    throw unknownValue("--environment", `one of ${known.join(", ")}`, environment, known);
  if (!hasRepository) return { paths, root };
  if (Object.keys(config.settings.cluster).length > 0)
    warn(
      `${config.settings.document?.file}: warning: its description of the cluster applies only to the check`,
    );
  // A shell expands `overlay/*` to the kustomization and the files that it names.
  const remaining = contents.flatMap((content) =>
    content.paths.filter(
      (path) => !contents.some((other) => other !== content && other.repository?.isUsed(normalised(path))),
    ),
  );
  const isReadElsewhere = (path: string, content: PathContent): boolean =>
    contents.some(
      (other, index) =>
        other !== content &&
        (isSamePath(path, normalised(inputs[index] ?? ".")) || other.repository?.isUsed(path) === true),
    );
  // Two paths can have one deployer.
  const allEntries = contents.flatMap((content) => content.entries ?? []);
  const entries = [...new Map(allEntries.map((entry) => [identityOf(entry), entry])).values()];
  const assumptions = contents.flatMap((content) => content.assumptions ?? []);
  // The user may name what the search of another path has left out.
  const unread = contents.flatMap((content) =>
    (content.unread ?? []).filter(({ subject }) => !isReadElsewhere(subject, content)),
  );
  const { documents, assumptions: ofAddOns } = await renderEntries(entries, remaining, from, search);
  return {
    paths: remaining,
    root,
    choice: contents.find(({ choice }) => choice !== undefined)?.choice,
    referenced: { inputs, entries, assumptions: [...assumptions, ...ofAddOns], documents, unread },
  };
}

/** Plain manifests have never needed seatrial.yaml, so its errors do not stop them. */
function configOf(inputs: readonly string[], from: FileSource, isNeeded: boolean): CheckConfig {
  try {
    return openCheckFiles(inputs, {}, from, () => {}).config;
  } catch (error) {
    if (error instanceof BadInput && !isNeeded) return NO_CONFIG;
    throw error;
  }
}

/** `--set` adds to the values files that the search finds. Otherwise a password would silently replace production's values. */
async function contentWithSet(
  input: string,
  from: FileSource,
  config: CheckConfig,
  search: Search,
): Promise<PathContent> {
  const { values = [], set = [], out } = search;
  if (values.length > 0 || set.length === 0) return contentOf(input, from, config, search);
  const found = await contentOf(input, from, config, { ...search, set: [], strict: false, warn: () => {} });
  const files = (found.entries ?? []).flatMap((entry) => (entry.repository ? [] : (entry.values ?? [])));
  const [entry, ...others] = found.entries ?? [];
  if (files.length === 0 || entry?.chart === undefined || others.length > 0)
    return contentOf(input, from, config, search);
  // The input may also have the charts that this one depends on.
  const content = await contentOf(posix.join(normalised(out), entry.chart), from, config, {
    ...search,
    values: files.map((file) => posix.join(normalised(out), file)),
    environment: undefined,
  });
  return { ...found, entries: present(content.entries, "a chart with values has an entry") };
}

async function contentOf(
  input: string,
  from: FileSource,
  config: CheckConfig,
  search: Search,
): Promise<PathContent> {
  const { name, values = [], set = [], environment, warn } = search;
  const asWritten = (reason: BadInput): PathContent => {
    const isAsked = values.length + set.length > 0 || environment !== undefined;
    const isUndecoded = reason.problems.some((problem) => problem?.isUndecoded);
    if (isAsked || isUndecoded || findManifests([input], from).files.length === 0) throw reason;
    warn(`${input}: warning: it is read as plain manifests: ${reason.lines[0]}`);
    return { paths: [input] };
  };
  // The objects' warnings are given when the scenario reads them.
  const options = { name, config, values, set, isForScenario: true, warn: () => {} };
  const opened = await openEnvironments([input], from, options).catch((error: unknown) => {
    if (error instanceof BadInput) return error;
    throw error;
  });
  if (opened instanceof BadInput) return asWritten(opened);
  try {
    const { repository, environments } = opened;
    if (repository === undefined) return { paths: [input] };
    const names = environments.map((candidate) => candidate.name);
    const isListed = config.sources.some((source) => isAmong(source, [input]));
    const required = isListed ? environments : withoutOptionalFolders(environments, repository.root);
    const production = productionAmong(
      required.filter(({ isProduction }) => isProduction),
      repository,
    );
    const named = [...required, ...environments].filter(({ name }) => name === environment).slice(0, 1);
    const plain = plainProductionAmong(production, name);
    const [chosen, ...rivals] = named.length > 0 ? named : plain === undefined ? production : [plain];
    const isUndecided = rivals.length > 0;
    const deployed =
      chosen === undefined || isListed || (isUndecided && !areVariantsOfOneChart(production))
        ? NOT_DEPLOYED
        : await asDeployed({ repository, environment: chosen }, { ...search, input, isUndecided });
    if (chosen === undefined || (isUndecided && deployed.replaced.length === 0)) {
      if (environment !== undefined)
        throw unknownValue("--environment", `one of ${names.join(", ")}`, environment, names);
      const error = severalEnvironments(input, production, opened.unread);
      if (isManifestsBesideCharts(production)) return asWritten(error);
      throw error;
    }
    // No program could render a remote chart.
    const lacking = chosen.releases.find(
      ({ source, missingProgram }) =>
        missingProgram !== undefined && (source.kind !== "chart" || typeof source.chart === "string"),
    );
    if (lacking !== undefined && findManifests([input], from).files.length > 0)
      return asWritten(new BadInput([`${lacking.missingProgram} is not on the PATH`]));
    const kept = {
      repository,
      environment: {
        ...chosen,
        releases: chosen.releases.filter((release) => !deployed.replaced.includes(release)),
      },
    };
    const leftOut = leftOutOf(kept, production, warn);
    const isGuessed = environments.length > 1 && named.length === 0;
    const content = await contentOfChoice(kept, deployed, isGuessed, input, from, search);
    const studied = [chosen, ...deployed.parts.map((part) => part.environment)];
    const isUsed = (file: string): boolean => deployed.parts.some((part) => part.repository.isUsed(file));
    const cluster = unnamedClusterFiles(search.clusterFiles ?? [], chosen.name, repository, input);
    const unread = [
      ...content.unread,
      ...cluster.unread,
      ...otherSources(studied, repository),
      ...(opened.unread ?? []).filter(({ subject }) => !isUsed(subject)),
    ];
    return {
      ...content,
      paths: [...content.paths, ...cluster.paths],
      choice: isGuessed && !isUndecided ? choiceAmong(chosen, environments, repository.root) : undefined,
      unread: withExcuses(unread, placesOf(studied, [input])),
      assumptions: [
        ...content.assumptions,
        ...leftOut,
        ...(isListed ? [] : unclaimedAssumption(chosen, deployed.replaced, repository.root)),
      ],
      environments: [...names, ...deployed.environments],
      repository,
    };
  } finally {
    opened.close();
  }
}

/** Refers to the chosen releases that no deployer replaces, and to the deployers. */
async function contentOfChoice(
  chosen: EnvironmentPart,
  deployed: Deployed,
  isGuessed: boolean,
  input: string,
  from: FileSource,
  search: Search,
): Promise<SourcesContent> {
  const kept = chosen.environment.releases.length === 0 ? [] : [chosen];
  const contents: SourcesContent[] = [];
  for (const part of [...kept, ...deployed.parts])
    contents.push(await contentOfPart(part, input, from, search));
  return {
    paths: contents.flatMap(({ paths }) => paths),
    entries: contents.flatMap(({ entries }) => entries),
    unread: contents.flatMap(({ unread }) => unread),
    assumptions: [
      ...kept.flatMap(({ environment, repository }) => choiceOf(environment, repository.root, isGuessed)),
      ...deployed.assumptions,
      ...contents.flatMap(({ assumptions }) => assumptions),
    ],
  };
}

async function contentOfPart(
  { repository, environment }: EnvironmentPart,
  input: string,
  from: FileSource,
  search: Search,
): Promise<SourcesContent> {
  const roots = environment.releases.map(rootOf);
  const senders = blockedInto(environment.releases, repository.blocked).map(({ parent }) => rootOf(parent));
  const releases = [...environment.releases, ...new Set(senders.filter((root) => !roots.includes(root)))];
  const guessed = await guessSources(
    { ...repository, environments: [{ ...environment, releases }] },
    { folder: repository.root, inputs: [input], from },
  );
  const content = contentOfSources(guessed, from, search, (root) =>
    environmentOfEntry(root, environment, repository),
  );
  const besideScenario = (path: string): string =>
    posix.relative(normalised(search.out), posix.join(repository.root, path)) || ".";
  const entries = content.entries.map((entry) =>
    entry.repository === undefined
      ? mapPaths(sourceSchema, entry, besideScenario)
      : { ...mapPaths(sourceSchema, entry, besideScenario), chart: entry.chart },
  );
  return { ...content, entries };
}

/** An entry names its environment only if its deployers also serve another one. */
function environmentOfEntry(
  root: Release,
  chosen: Environment,
  repository: RenderedRepository,
): string | undefined {
  const isOfRoot = (release: Release): boolean => rootOf(release) === root;
  const ofChosen = chosen.releases.filter(isOfRoot);
  const isDivided = repository.environments.some(({ releases }) =>
    releases.some((release) => isOfRoot(release) && !ofChosen.includes(release)),
  );
  if (!isDivided) return undefined;
  const isShared = ofChosen.length > 0 && ofChosen.every((release) => chosen.shared?.includes(release));
  return isShared ? UNNAMED : chosen.name;
}

/** A source that cannot be rendered is left out, unless none can be or `--strict` is set. Its entry then gives the error. */
function contentOfSources(
  guessed: readonly GuessedSource[],
  from: FileSource,
  { strict, warn }: Search,
  environmentOf: (root: Release) => string | undefined,
): SourcesContent {
  const skipsFailures = !strict && guessed.some(({ isRendered }) => isRendered);
  const paths: string[] = [];
  const entries: WrittenSource[] = [];
  const unread: Omission[] = [];
  const assumptions: Guess[] = [];
  for (const { root, entry: guess, isRendered } of guessed) {
    const { source } = root;
    const { environment: _, set: placeholders = {}, ...entry } = guess;
    if (source.kind === "manifests" && isPlain(root)) {
      paths.push(...source.files.filter((file) => !isOtherJson(file, from)));
    } else if (!isRendered && skipsFailures) {
      // The failure quotes paths from the current folder, so it is not stored.
      warn(`left out: ${sourceFolder(source)} cannot be rendered: ${present(root.failure, "it has failed")}`);
      const advice =
        "add an entry to workload.manifests, and correct the error that `seatrial validate` then shows";
      unread.push(omittedPath(sourceFolder(source), `it cannot be rendered; ${advice}`));
    } else {
      const set = source.kind === "chart" ? valuesToWrite(source, placeholders, from, warn) : {};
      assumptions.push(...defaultValuesOf(source, from));
      const environment = hasDeployers(root) ? environmentOf(root) : undefined;
      entries.push({
        ...entry,
        ...(Object.keys(set).length > 0 && { set }),
        ...(environment && { environment }),
      });
    }
  }
  return { paths, entries, assumptions, unread };
}

/** Production seldom runs a chart's defaults, and they often have other replicas. */
function defaultValuesOf(source: Source, from: FileSource): Guess[] {
  if (source.kind !== "chart" || typeof source.chart !== "string") return [];
  if (valuesFilesIn(source).some((file) => file !== defaultsOf(source))) return [];
  const name = chartField(source.chart, "name", from);
  const text = `the chart ${name} is deployed with only its default values file`;
  return [{ text, field: SOURCES_FIELD, decidesResult: true }];
}

/** The facts come from the entries as they are written, so that they are those of a run. */
async function renderEntries(
  entries: readonly WrittenSource[],
  plainPaths: readonly string[],
  from: FileSource,
  { out, strict, warn }: Search,
): Promise<Pick<ReferencedSources, "documents" | "assumptions">> {
  const document = generatedDocument(posix.join(normalised(out), SCENARIO_FILE));
  const documents: YamlDocument[] = [];
  const problems: RenderingProblem[] = [];
  for (const entry of entries) {
    const rendering = await renderScenarioSource(
      entry,
      { document, path: [] },
      from,
      DEFAULT_KUBERNETES_VERSION,
    );
    documents.push(...rendering.documents);
    problems.push(...rendering.problems);
  }
  const missing = problems.filter(({ warning }) => warning === "missingSource");
  // Without a workload no scenario is written, so the missing parts are the cause, and nothing can ignore them.
  const isEmpty = missing.length > 0 && plainPaths.length === 0 && lacksWorkloads(documents, from);
  const errors = problems.filter(
    (problem) => problem.warning === undefined || ((strict || isEmpty) && missing.includes(problem)),
  );
  const addOns = new Set<string>();
  for (const { message, warning, omission, isAddOn } of problems) {
    if (warning === undefined || (warning === "missingSource" && (strict || isEmpty))) continue;
    if (isAddOn) {
      addOns.add(present(omission, "an add-on has a name").subject);
      continue;
    }
    const acceptance = omission?.affectsVerdict
      ? `. To end this warning, add { text: ..., ignores: [${omission.subject}] } to spec.assumptions`
      : "";
    const line = `warning: ${message}${acceptance}`;
    const omissions = omission === undefined ? [] : [omission];
    passWarning(warn, line, { file: "", path: "", message, severity: "warning", warning, omissions });
  }
  if (isEmpty) throw noWorkloadError(errors, missing);
  if (errors.length > 0) throw new BadInput(errors.map(({ message }) => message));
  const ignores = [...addOns];
  const text = `the remote add-ons (${listText(ignores)}) take no capacity and serve no request`;
  return { documents, assumptions: ignores.length === 0 ? [] : [{ text, ignores }] };
}

/** A repository of Flux can have dozens of remote charts and nothing else. Its cluster has rendered them all. */
function noWorkloadError(
  errors: readonly RenderingProblem[],
  missing: readonly RenderingProblem[],
): BadInput {
  const hidden = missing.slice(MISSING_PARTS_MAX);
  const parts = hidden.length === 0 ? "these parts" : `these parts and ${hidden.length} more`;
  return new BadInput([
    ...errors.filter((error) => !hidden.includes(error)).map(({ message }) => message),
    `expected at least one workload, found none without ${parts}; to study them as they run, use \`seatrial snapshot\``,
  ]);
}

/** An invalid object may well be a workload, and its own error says more. */
function lacksWorkloads(documents: readonly YamlDocument[], from: FileSource): boolean {
  const { objects, renderedErrors } = findManifests([], from, undefined, documents);
  return renderedErrors.length === 0 && !objects.some(canBeStudied);
}
