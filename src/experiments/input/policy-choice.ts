/**
 * Resolves `--policy`: a policy of the scenario, a built-in policy, a policy file or a scheduler
 * configuration.
 */
import { basename, dirname, extname, isAbsolute, relative } from "node:path";
import { closestOf } from "../../base/spelling.ts";
import type { PolicyModel, ScenarioModel } from "../../cluster/model/model.ts";
import type { FileSource } from "../../kube/read/files.ts";
import type { Problems } from "../../kube/read/problems.ts";
import type { PluginFactory } from "../../policies/framework/plugin.ts";
import { loadPolicy, PolicyFileError } from "../../policies/load.ts";
import { argProblems } from "../../policies/policy-args.ts";
import { POLICY_EXTENSIONS } from "../../policies/policy-files.ts";
import { POLICY_REGISTRY, registryWith } from "../../policies/registry.ts";
import { DEFAULT_POLICY } from "../../scenario/compile/policies.ts";
import type { ScenarioFile } from "../../scenario/scenario.ts";
import type { PolicyInput } from "../../scenario/schema/scenario.ts";
import { addProblem } from "../../scenario/shape.ts";

export interface ChosenPolicy {
  readonly name: string;
  /** What the user wrote, for the command that repeats a run. */
  readonly argument: string;
  /** The entry to add to the scenario's policies. It is undefined if the scenario already has the policy. */
  readonly written?: PolicyInput;
}

const CONFIGURATION = [".yaml", ".yml", ".json"];

/** Resolves the arguments in order. Errors are added to `problems`. `all` are those whose names must differ. */
export async function choosePolicies(
  choices: readonly string[],
  parsed: ScenarioFile,
  from: FileSource,
  problems: Problems,
  all = choices,
): Promise<ChosenPolicy[]> {
  const chosen: ChosenPolicy[] = [];
  for (const argument of choices) {
    const policy = await choosePolicy(argument, all, parsed, from, problems);
    if (policy === undefined) continue;
    if (chosen.some(({ name }) => name === policy.name)) {
      problems.addFileError("--policy", `expected each policy once, ${policy.name} is given twice`);
    } else chosen.push(policy);
  }
  return chosen;
}

async function choosePolicy(
  argument: string,
  all: readonly string[],
  parsed: ScenarioFile,
  from: FileSource,
  problems: Problems,
): Promise<ChosenPolicy | undefined> {
  const own = policyNames(parsed);
  if (own.includes(argument)) return { name: argument, argument };
  const extension = extname(argument);
  if (POLICY_EXTENSIONS.includes(extension)) {
    const name = await nameInFile(argument, problems);
    if (name === undefined) return undefined;
    return { name, argument, written: { name, file: relativeToScenario(parsed, argument) } };
  }
  if (CONFIGURATION.includes(extension)) {
    if (from.readFile(argument) === undefined) {
      problems.addFileError("--policy", `expected a file that can be read, got "${argument}"`);
      return undefined;
    }
    const name = configurationName(argument, all);
    return { name, argument, written: { name, configuration: relativeToScenario(parsed, argument) } };
  }
  const builtIn = [DEFAULT_POLICY, ...POLICY_REGISTRY.map(({ name }) => name)];
  if (builtIn.includes(argument)) return { name: argument, argument, written: argument };
  const suggestion = closestOf(argument, [...own, ...builtIn]);
  const hint = suggestion === undefined ? "" : `; did you mean "${suggestion}"?`;
  problems.addFileError(
    "--policy",
    `expected a policy of the scenario, a built-in policy (seatrial policies), or a .ts, .js, .py or .yaml file, got "${argument}"${hint}`,
  );
  return undefined;
}

/** Files of the same name, such as the results of two studies, are told apart by the nearest folder that differs. */
export function configurationName(file: string, all: readonly string[]): string {
  const name = basename(file, extname(file));
  const foldersOf = (path: string): string[] =>
    dirname(path)
      .split(/[/\\]/)
      .filter((step) => !/^\.*$/.test(step))
      .reverse();
  const namesakes = all
    .filter((other) => other !== file && basename(other) === basename(file))
    .map(foldersOf);
  const folder = foldersOf(file).find((step, depth) => namesakes.every((other) => other[depth] !== step));
  return namesakes.length === 0 || folder === undefined ? name : `${folder}-${name}`;
}

/** Names of the scenario's own policies. */
export function policyNames({ scenario }: ScenarioFile): string[] {
  const written = scenario.spec.policies ?? [DEFAULT_POLICY];
  return written.map((policy) => (typeof policy === "string" ? policy : policy.name));
}

/** Converts a path that is relative to the working folder into one that is relative to the scenario. */
function relativeToScenario({ file }: ScenarioFile, path: string): string {
  return isAbsolute(path) ? path : relative(dirname(file), path);
}

async function nameInFile(file: string, problems: Problems): Promise<string | undefined> {
  try {
    const policy = await loadPolicy(file);
    registryWith([policy]);
    return policy.name;
  } catch (error) {
    problems.addFileError(file, messageOf(error));
    return undefined;
  }
}

/**
 * Loads the scenario's policy files in the same way as the worker threads do, so that errors in them are
 * found before any run starts. `loaded` saves a study from loading a file for each variant.
 */
export async function checkPolicyFiles(
  scenario: ScenarioModel,
  parsed: ScenarioFile,
  problems: Problems,
  loaded = new Map<string, Promise<PluginFactory>>(),
): Promise<void> {
  for (const policy of scenario.policies) {
    if (policy.file === undefined) continue;
    try {
      const key = JSON.stringify([policy.file, policy.command]);
      const loading = loaded.get(key) ?? loadPolicy(policy.file, policy.command);
      loaded.set(key, loading);
      const factory = await loading;
      const { name } = factory;
      registryWith([factory]);
      checkArgs(policy.name, factory, parsed, problems);
      if (!usesPlugin(policy, name)) {
        const message = `the policy in this file is called "${name}"; expected \`plugin: ${name}\` in the scenario's policy "${policy.name}"`;
        problems.addFileError(policy.file, message);
      }
    } catch (error) {
      problems.addFileError(policy.file, messageOf(error));
    }
  }
}

function checkArgs(name: string, factory: PluginFactory, parsed: ScenarioFile, problems: Problems): void {
  const index = policyNames(parsed).indexOf(name);
  const written = parsed.scenario.spec.policies?.[index];
  if (typeof written !== "object" || written.args === undefined) return;
  const place = { document: parsed.document, at: ["spec", "policies", index, "args"] };
  if (factory.args === undefined) {
    const message = `${factory.name} declares no args, so a misspelt one would go unnoticed`;
    addProblem(place, [], { message, warning: "weakDesign" }, problems);
    return;
  }
  for (const problem of argProblems(factory.args, written.args))
    addProblem(place, [problem.name], problem, problems);
}

function usesPlugin({ profiles }: PolicyModel, name: string): boolean {
  return profiles.some(({ plugins }) => plugins.some((plugin) => plugin.name === name));
}

function messageOf(error: unknown): string {
  if (error instanceof PolicyFileError) return error.reason;
  return error instanceof Error ? error.message : String(error);
}
