/** With what a study can be repeated: its command, the files that it read, what each policy is. For the manifest. */
import { createHash } from "node:crypto";
import { statSync } from "node:fs";
import { dirname, isAbsolute, relative } from "node:path";
import { quoted } from "../../base/shell-word.js";
import { formatDuration } from "../../base/units/time.js";
import type { PolicyModel, StudyModel } from "../../cluster/model.js";
import { candidatePaths, chunksOf, type FileSource } from "../../kube/read/files.js";
import type { ProfileSpec } from "../../policies/framework/types.js";
import type { NodePoolCount } from "../../scenario/compile/topology.js";
import type { StudyInputs } from "../results/csv.js";
import type { recorded } from "./files.js";
import type { OpenedScenario } from "./open-scenario.js";
import type { ExperimentInputOptions } from "./options.js";

/** What was asked for beside the scenario's own words. */
export type AskedFor = Pick<ExperimentInputOptions, "replication" | "events" | "nodes">;

/** The inputs of a compiled study. Reads its files once more, for their hashes. */
export function studyInputs(opened: OpenedScenario, study: StudyModel, asked: AskedFor): StudyInputs {
  const { parsed, read, from, hashes } = opened;
  const near = (path: string): string => pathFrom(dirname(opened.variantOf?.file ?? parsed.file), path);
  const code = policyFiles(study);
  const overrides = overridesOf(opened, asked, near);
  return {
    command: commandOf(opened, overrides, near),
    files: hashedFiles([...read, ...code], near, (path) => {
      // `plan` asks again for every node count, and traces can be large.
      const hash = hashes.get(path) ?? hashOf(path, from);
      hashes.set(path, hash);
      return hash;
    }),
    overrides,
    policies: study.policies.map((policy) => definitionOf(policy, near)),
  };
}

/** The inputs of a study of etcd: `options` by name, as the command line takes them. */
export function etcdInputs(
  file: string,
  options: Readonly<Record<string, string | undefined>>,
  { from, read }: ReturnType<typeof recorded>,
): Omit<StudyInputs, "policies"> {
  const near = (path: string): string => pathFrom(dirname(file), path);
  const overrides = givenOf(Object.entries(options));
  const words = ["npx", "seatrial", "etcd", near(file), ...optionWords(overrides)];
  const files = hashedFiles([...read], near, (path) => hashOf(path, from));
  return { command: words.map(quoted).join(" "), files, overrides };
}

/** The inputs of a study of variants: `options` as above, `model` its first variant. */
export function variantInputs(
  file: string,
  options: Readonly<Record<string, string | undefined>>,
  { from, read }: ReturnType<typeof recorded>,
  model: StudyModel,
): StudyInputs {
  const near = (path: string): string => pathFrom(dirname(file), path);
  const overrides = givenOf(Object.entries(options));
  const words = ["npx", "seatrial", "run", near(file), ...optionWords(overrides)];
  const code = policyFiles(model);
  return {
    command: words.map(quoted).join(" "),
    files: hashedFiles([...read, ...code], near, (path) => hashOf(path, from)),
    overrides,
    policies: model.policies.map((policy) => definitionOf(policy, near)),
  };
}

/** The paths of the user's policy files. */
export function policyFiles({ policies }: StudyModel): string[] {
  return policies.flatMap(({ file }) => (file === undefined ? [] : [file]));
}

function hashedFiles(
  paths: readonly string[],
  near: (path: string) => string,
  hash: (path: string) => string | null,
): StudyInputs["files"] {
  return [...new Map(paths.map((path) => [near(path), path]))]
    .map(([file, path]) => ({ file, sha256: hash(path) }))
    .sort((a, b) => (a.file < b.file ? -1 : 1));
}

type Overrides = Readonly<Record<string, string | readonly string[]>>;

function givenOf(options: readonly (readonly [string, string | readonly string[] | undefined])[]): Overrides {
  return Object.fromEntries(options.flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])));
}

function optionWords(overrides: Overrides): string[] {
  return Object.entries(overrides).flatMap(([name, value]) =>
    [value].flat().flatMap((one) => [`--${name}`, one]),
  );
}

/** By the options' names, each as the command line takes it. */
function overridesOf(
  { options, variantOf }: OpenedScenario,
  { nodes = [], replication, events }: AskedFor,
  near: (path: string) => string,
): Overrides {
  const { seed, replications, horizon, warmUp, traces } = options;
  return givenOf([
    ["variant", variantOf?.variant.toString()],
    ["seed", seed],
    ["replications", replications?.toString()],
    ["replication", replication?.toString()],
    ["horizon", horizon === undefined ? undefined : formatDuration(horizon)],
    ["warm-up", warmUp === undefined ? undefined : formatDuration(warmUp)],
    ["traces", traces === undefined ? undefined : near(traces)],
    [
      "nodes",
      nodes.length === 0 ? undefined : nodes.map(({ pool, count }: NodePoolCount) => `${pool}=${count}`),
    ],
    ["events", events?.toString()],
  ]);
}

function commandOf(
  { parsed, policies, variantOf }: OpenedScenario,
  overrides: Overrides,
  near: (path: string) => string,
): string {
  const words = [
    "npx",
    "seatrial",
    policies.length === 1 ? "run" : "compare",
    near(variantOf?.file ?? parsed.file),
    // A file is written beside its policy; all others are known by name.
    ...policies.flatMap(({ argument, name, written }) => [
      "--policy",
      typeof written === "object" && argument !== name ? near(argument) : argument,
    ]),
    ...optionWords(overrides),
  ];
  return words.map(quoted).join(" ");
}

/** A path as seen from the scenario's folder, with slashes, so that the same study in another folder reads the same. */
function pathFrom(folder: string, path: string): string {
  if (path === "-") return path;
  const inside = relative(folder, path);
  return (isAbsolute(inside) ? path : inside || ".").replaceAll("\\", "/");
}

/** SHA-256 of the file's bytes, as `sha256sum` prints it; null for what is no plain file. */
function hashOf(path: string, from: FileSource): string | null {
  const text = path === "-" ? from.readFile(path) : undefined;
  if (text !== undefined) return createHash("sha256").update(text).digest("hex");
  const name = candidatePaths(".", path).find(
    (each) => statSync(each, { throwIfNoEntry: false })?.isFile() === true,
  );
  if (name === undefined) return null;
  const hash = createHash("sha256");
  for (const chunk of chunksOf(name)) hash.update(chunk);
  return hash.digest("hex");
}

function definitionOf(
  { name, file, without, profiles }: PolicyModel,
  near: (path: string) => string,
): object {
  return {
    name,
    ...(file === undefined ? {} : { file: near(file) }),
    ...(without === undefined ? {} : { without }),
    profiles: profiles.map(profileEntry),
  };
}

function profileEntry({ schedulerName, plugins, args, ...how }: ProfileSpec): object {
  const names = (those: ProfileSpec["plugins"]): string => those.map(({ name }) => name).join(", ");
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
    // The pods that usually come are worked out from the listed files, and can be thousands.
    args: JSON.parse(JSON.stringify(args, (key, value) => (key === "typicalPods" ? undefined : value))),
    ...how,
  };
}
