/**
 * Collects the information that manifest.json records for repeating an experiment: the command, the hashes of
 * the input files, and the policy definitions.
 */

import { createHash } from "node:crypto";
import { statSync } from "node:fs";
import { dirname, isAbsolute, relative } from "node:path";
import { commandLine } from "../../base/command-line.ts";
import { quoted } from "../../base/shell-word.ts";
import { formatDuration } from "../../base/units/time.ts";
import type { PolicyModel, ScenarioModel } from "../../cluster/model/model.ts";
import type { Rendering } from "../../kube/read/file-source.ts";
import { candidatePaths, chunksOf, type FileSource } from "../../kube/read/files.ts";
import type { ProfileSpec } from "../../policies/framework/profile-spec.ts";
import type { NodePoolCount } from "../../scenario/compile/topology.ts";
import { reducedCopy } from "../../scenario/init/piped.ts";
import { renderingOf, sourceEntries } from "../../scenario/rendered-sources.ts";
import type { ExperimentInputs } from "../results/csv.ts";
import type { recorded } from "./files.ts";
import type { OpenedScenario } from "./open-scenario.ts";
import type { ExperimentInputOptions } from "./options.ts";
import { originalHash } from "./original-hashes.ts";

export type RunSelection = Pick<ExperimentInputOptions, "replication" | "events" | "nodes" | "until">;

/**
 * Returns the `inputs` section of manifest.json for a compiled scenario. The input files are read again to
 * compute their hashes.
 */
export function inputsOfScenario(
  opened: OpenedScenario,
  scenario: Pick<ScenarioModel, "policies">,
  selection: RunSelection,
): ExperimentInputs {
  const { parsed, read, from, hashes } = opened;
  const relativePath = (path: string): string =>
    pathFrom(dirname(opened.variantOf?.file ?? parsed.file), path);
  const code = policyFiles(scenario);
  const overrides = overridesOf(opened, selection, relativePath);
  const renderings = sourceEntries(parsed.scenario.spec).flatMap(
    ({ entry }) => renderingOf(entry, parsed.file, from) ?? [],
  );
  return {
    command: commandOf(opened, overrides, relativePath),
    files: [
      ...hashedFiles([...read, ...code], relativePath, (path) => {
        // The hashes are cached, because `seatrial plan` calls this function for each node count that it tries,
        // and trace files can be large.
        return hashes.getOrInsertComputed(path, () => hashOf(path, from));
      }),
      ...hashedRenderings(renderings),
    ],
    overrides,
    policies: scenario.policies.map((policy) => definitionOf(policy, relativePath)),
  };
}

/**
 * Returns the `inputs` section of manifest.json for an EtcdStudy. `options` maps the name of each
 * command-line flag to its value as text.
 */
export function inputsOfEtcdStudy(
  file: string,
  options: Readonly<Record<string, string | undefined>>,
  { from, read }: ReturnType<typeof recorded>,
): Omit<ExperimentInputs, "policies"> {
  const relativePath = (path: string): string => pathFrom(dirname(file), path);
  const overrides = givenOf(Object.entries(options));
  const words = ["etcd", relativePath(file), ...optionWords(overrides)];
  const files = hashedFiles([...read], relativePath, (path) => hashOf(path, from));
  return { command: commandLine(words), files, overrides };
}

/**
 * Returns the `inputs` section of manifest.json for a Study. `options` maps the name of each command-line
 * flag to its value as text. `model` is the study's first variant in compiled form.
 */
export function inputsOfStudy(
  file: string,
  options: Readonly<Record<string, string | true | undefined>>,
  { from, read }: ReturnType<typeof recorded>,
  model: ScenarioModel,
): ExperimentInputs {
  const relativePath = (path: string): string => pathFrom(dirname(file), path);
  const overrides = givenOf(Object.entries(options));
  const words = ["run", relativePath(file), ...optionWords(overrides)];
  const code = policyFiles(model);
  return {
    command: commandLine(words),
    files: [
      ...hashedFiles([...read, ...code], relativePath, (path) => hashOf(path, from)),
      ...hashedRenderings([...(from.renderings?.byKey.values() ?? [])]),
    ],
    overrides,
    policies: model.policies.map((policy) => definitionOf(policy, relativePath)),
  };
}

/** Narrows the command of `inputs`, which ends with the options of `overrides`, to a single replication. */
export function replicationCommand({ command, overrides }: ExperimentInputs, replication: number): string {
  const optionsText = (options: Overrides): string =>
    optionWords(options)
      .map((word) => ` ${quoted(word)}`)
      .join("");
  const { replications: _count, until: _until, ...withoutCount } = overrides as Overrides;
  const others =
    "each-failure" in overrides || "failure" in overrides ? (overrides as Overrides) : withoutCount;
  const start = command.slice(0, command.length - optionsText(overrides as Overrides).length);
  return start + optionsText({ ...others, replication: String(replication) });
}

/** The flags that change the simulated system. The others only select and sample its runs. */
const SYSTEM_FLAGS = ["variant", "nodes", "kubernetes-version"];

/**
 * Identifies the inputs of a prediction, and of its drill. Without the flags above or a chart or overlay, it is what `sha256sum FILES | sha256sum`
 * prints. It is undefined if a file could not be read a second time.
 */
export function inputsHash({ files, overrides }: ExperimentInputs): string | undefined {
  if (files.some(({ sha256 }) => sha256 === null)) return undefined;
  const lines = [
    ...files.map(({ file, sha256 }) => `${sha256}  ${file}\n`),
    ...SYSTEM_FLAGS.flatMap((flag) => (flag in overrides ? `--${flag} ${overrides[flag]}\n` : [])),
  ];
  return hashOfText(lines.join(""));
}

/** The paths of the user's policy files. */
export function policyFiles({ policies }: Pick<ScenarioModel, "policies">): string[] {
  return policies.flatMap(({ file }) => (file === undefined ? [] : [file]));
}

function hashedFiles(
  paths: readonly string[],
  relativePath: (path: string) => string,
  hash: (path: string) => string | null,
): ExperimentInputs["files"] {
  return [...new Map(paths.map((path) => [relativePath(path), path]))]
    .map(([file, path]) => ({ file, sha256: hash(path) }))
    .sort((a, b) => (a.file < b.file ? -1 : 1));
}

/** It takes the place of a file's name, in manifest.json and in a message about changed inputs. */
const RENDERED = "the rendered manifests";

/**
 * The same files can give other objects with another version of Helm or kustomize. The hash is that of a reduced copy, which
 * lacks the Secrets and checksums that a chart makes at random.
 */
function hashedRenderings(renderings: readonly Rendering[]): ExperimentInputs["files"] {
  if (renderings.length === 0) return [];
  const hashes = renderings.map(({ documents }) => hashOfText(reducedCopy(documents)));
  return [{ file: RENDERED, sha256: hashOfText(hashes.sort().join("")) }];
}

function hashOfText(text: string): string {
  return createHash("sha256").update(text).digest("hex");
}

type Overrides = Readonly<Record<string, OptionValue>>;
/** It is `true` for a flag without a value. */
type OptionValue = string | readonly string[] | true;

function givenOf(options: readonly (readonly [string, OptionValue | undefined])[]): Overrides {
  return Object.fromEntries(options.flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])));
}

function optionWords(overrides: Overrides): string[] {
  return Object.entries(overrides).flatMap(([name, value]) =>
    value === true ? `--${name}` : [value].flat().flatMap((one) => [`--${name}`, one]),
  );
}

/** Maps the name of each flag that was given to its value as text. */
function overridesOf(
  { options, variantOf }: OpenedScenario,
  { nodes = [], replication, events, until }: RunSelection,
  relativePath: (path: string) => string,
): Overrides {
  const { seed, replications, horizon, warmUp, traces, primary } = options;
  return givenOf([
    ["variant", variantOf?.variant.toString()],
    ["each-failure", options.eachFailure || undefined],
    ["failure", options.failure],
    ["published-rates", options.publishedRates || undefined],
    ["no-challenge", options.challenge === false || undefined],
    ["seed", seed],
    ["replications", replications?.toString()],
    ["replication", replication?.toString()],
    ["horizon", horizon === undefined ? undefined : formatDuration(horizon)],
    ["warm-up", warmUp === undefined ? undefined : formatDuration(warmUp)],
    ["traces", traces === undefined ? undefined : relativePath(traces)],
    [
      "nodes",
      nodes.length === 0 ? undefined : nodes.map(({ pool, count }: NodePoolCount) => `${pool}=${count}`),
    ],
    ["kubernetes-version", options.kubernetesVersion],
    ["events", events?.toString()],
    ["primary", primary && `${primary.metric}:${primary.of}`],
    ["until", until?.toString()],
  ]);
}

function commandOf(
  { parsed, policies, variantOf }: OpenedScenario,
  overrides: Overrides,
  relativePath: (path: string) => string,
): string {
  // Only `run` takes a variant, and runs it under all policies of its study by default.
  const named = variantOf !== undefined && policies.length > 1 ? [] : policies;
  const words = [
    named.length <= 1 ? "run" : "compare",
    relativePath(variantOf?.file ?? parsed.file),
    // A policy that comes from a file is given by its path, and any other by its name.
    ...named.flatMap(({ argument, name, written }) => [
      "--policy",
      typeof written === "object" && argument !== name ? relativePath(argument) : argument,
    ]),
    ...optionWords(overrides),
  ];
  return commandLine(words);
}

/**
 * Makes a path relative to the scenario's folder and gives it forward slashes. manifest.json is then the same
 * wherever the scenario is stored.
 */
function pathFrom(folder: string, path: string): string {
  if (path === "-") return path;
  const inside = relative(folder, path);
  return (isAbsolute(inside) ? path : inside || ".").replaceAll("\\", "/");
}

/** The SHA-256 of the file as `sha256sum` prints it, or of the original of a job's copy. It is null if it is not a regular file. */
function hashOf(path: string, from: FileSource): string | null {
  const text = path === "-" || from.isUnwritten?.(path) ? from.readFile(path) : undefined;
  if (text !== undefined) return hashOfText(text);
  const name = candidatePaths(".", path).find(
    (each) => statSync(each, { throwIfNoEntry: false })?.isFile() === true,
  );
  if (name === undefined) return null;
  const hash = createHash("sha256");
  for (const chunk of chunksOf(name)) hash.update(chunk);
  return originalHash(name, hash.digest("hex"));
}

function definitionOf(
  { name, file, command, without, scheduler, profiles }: PolicyModel,
  relativePath: (path: string) => string,
): object {
  return {
    name,
    ...(file === undefined ? {} : { file: relativePath(file) }),
    ...(command && { command }),
    ...(without === undefined ? {} : { without }),
    ...(scheduler === undefined ? {} : { scheduler }),
    profiles: profiles.map(profileEntry),
  };
}

function profileEntry({ schedulerName, plugins, args, ...settings }: ProfileSpec): object {
  const names = (list: ProfileSpec["plugins"]): string => list.map(({ name }) => name).join(", ");
  const noFilter = names(plugins.filter(({ filter }) => !filter));
  const noPostFilter = names(plugins.filter(({ postFilter }) => !postFilter));
  return {
    schedulerName,
    plugins: names(plugins),
    ...(noFilter === "" ? {} : { noFilter }),
    ...(noPostFilter === "" ? {} : { noPostFilter }),
    scores: Object.fromEntries(
      plugins.flatMap(({ name, scoreWeight }) => (scoreWeight === 0 ? [] : [[name, scoreWeight]])),
    ),
    // The plugin argument `typicalPods` is left out. It can have thousands of entries, and it is derived from
    // input files whose hashes are already recorded.
    args: JSON.parse(JSON.stringify(args, (key, value) => (key === "typicalPods" ? undefined : value))),
    ...settings,
  };
}
