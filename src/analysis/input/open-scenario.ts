/** From a scenario file and a command's options to a study that can run; every mistake stops it before it does. */

import { quoted } from "../../base/shell-word.js";
import { formatDuration } from "../../base/units/time.js";
import type { StudyModel } from "../../cluster/model.js";
import type { FileSource } from "../../kube/read/files.js";
import { closestOf, formatProblem, Problems } from "../../kube/read/problems.js";
import { type CompiledScenario, compile, loadScenario } from "../../scenario/compile/compile.js";
import type { NodePoolCount } from "../../scenario/compile/topology.js";
import { questionOf } from "../../scenario/question.js";
import { parseScenario, type ScenarioFile } from "../../scenario/scenario.js";
import { BadInput, stopOnErrors } from "./bad-input.js";
import { refuseOtherKind } from "./file-kind.js";
import { recorded, userFiles } from "./files.js";
import type { ScenarioOptions } from "./options.js";
import { type ChosenPolicy, checkPolicyFiles, choosePolicies, policyNames } from "./policy-choice.js";
import { scenarioFile } from "./shipped.js";

/** A scenario that was opened with a command's options. */
export interface OpenedScenario<Options extends ScenarioOptions = ScenarioOptions> {
  /** As the user named it. */
  readonly file: string;
  readonly parsed: ScenarioFile;
  /** What its first comment asks; "": nothing. */
  readonly question: string;
  readonly policies: readonly ChosenPolicy[];
  readonly options: Options;
  readonly from: FileSource;
  /** Paths of the files read so far. */
  readonly read: ReadonlySet<string>;
  /** SHA-256 of those that were hashed, by path; filled by study-inputs.ts. */
  readonly hashes: Map<string, string | null>;
  /** Where this is a variant of a study: the study's file, and which. */
  readonly variantOf?: { readonly file: string; readonly variant: number };
}

export interface CompiledStudy {
  readonly study: StudyModel;
  readonly objectives: CompiledScenario["objectives"];
  readonly plan: CompiledScenario["plan"];
  /** Warnings as lines. */
  readonly warnings: readonly string[];
}

/**
 * Reads the scenario and chooses its policies: those asked for, else all of them or the `first`. Throws
 * {@link BadInput} with every mistake.
 */
export async function openScenario<Options extends ScenarioOptions>(
  file: string,
  options: Options,
  which: "first" | "all",
): Promise<OpenedScenario<Options>> {
  const { from, read } = recorded(userFiles());
  const path = scenarioFile(file, from);
  refuseOtherKind(path, from, "Scenario");
  const { scenario } = parseScenario(path, from);
  if (scenario === undefined) {
    // Once more, with the manifests that it names: all mistakes of one pass.
    stopOnErrors(loadScenario(path, from).problems);
    throw new BadInput([`${file}: expected a scenario`]);
  }
  const problems = new Problems();
  const asked =
    options.policy ?? (which === "all" ? policyNames(scenario) : policyNames(scenario).slice(0, 1));
  const policies = await choosePolicies(asked, scenario, from, problems);
  if (problems.hasErrors) {
    const { problems: further } = compile(scenario, from, overridesOf(options));
    throw new BadInput([...problems.list(), ...further.list()].map(formatProblem));
  }
  const question = questionOf(from.readFile(path) ?? "");
  return { file, parsed: scenario, question, policies, options, from, read, hashes: new Map() };
}

/** Compiles an opened scenario, with another node count of a pool where one is given. */
export async function compileStudy(
  opened: OpenedScenario,
  nodePoolCounts: readonly NodePoolCount[] = [],
): Promise<CompiledStudy> {
  const problems = new Problems();
  const compiled = compileOpened(opened, nodePoolCounts, problems);
  if (compiled !== undefined) await checkPolicyFiles(compiled.study, problems);
  stopOnErrors(problems);
  if (compiled === undefined)
    throw new BadInput([`${opened.parsed.file}: expected a scenario that compiles`]);
  return { ...compiled, warnings: problems.list().map(formatProblem) };
}

/** The same without a look into the policies' files; errors and warnings go to `problems`. */
export function compileOpened(
  { parsed, policies, options, from }: Pick<OpenedScenario, "parsed" | "policies" | "options" | "from">,
  nodePoolCounts: readonly NodePoolCount[],
  problems: Problems,
): Omit<CompiledStudy, "warnings"> | undefined {
  const { scenario } = parsed;
  const own = scenario.spec.policies ?? ["default"];
  const added = policies.flatMap(({ written }) => (written === undefined ? [] : [written]));
  // Appended, so that the scenario's own keep their places in messages.
  const widened = { ...parsed, scenario: withPolicies(scenario, [...own, ...added]) };
  const overrides = overridesOf(options);
  const compiled = compile(
    widened,
    from,
    nodePoolCounts.length === 0 ? overrides : { ...overrides, nodePoolCounts },
  );
  for (const problem of compiled.problems.list()) problems.add(problem);
  for (const { pool } of nodePoolCounts) checkPool(parsed, pool, "--nodes", problems);
  if (compiled.study !== undefined) checkTimes(compiled.study, problems);
  if (compiled.study === undefined) return undefined;
  const chosen = policies.flatMap(
    ({ name }) => compiled.study?.policies.filter((policy) => policy.name === name) ?? [],
  );
  return {
    study: { ...compiled.study, policies: chosen },
    objectives: compiled.objectives,
    plan: compiled.plan,
  };
}

function withPolicies(
  scenario: ScenarioFile["scenario"],
  policies: NonNullable<ScenarioFile["scenario"]["spec"]["policies"]>,
): ScenarioFile["scenario"] {
  return { ...scenario, spec: { ...scenario.spec, policies } };
}

function overridesOf(options: ScenarioOptions) {
  return {
    ...(options.seed === undefined ? {} : { seed: options.seed }),
    ...(options.replications === undefined ? {} : { replications: options.replications }),
    ...(options.horizon === undefined ? {} : { horizonUs: options.horizon }),
    ...(options.warmUp === undefined ? {} : { warmUpUs: options.warmUp }),
    ...(options.traces === undefined ? {} : { tracesFolder: options.traces }),
    options: {
      ...(options.check === true ? { checkInvariants: true } : {}),
      ...(options.referenceScan === true ? { referenceScan: true } : {}),
    },
  };
}

/** Whether the topology has the pool, `centre/pool`; `option` is who asked. */
export function checkPool(parsed: ScenarioFile, pool: string, option: string, problems: Problems): void {
  const pools = (parsed.scenario.spec.topology?.sites ?? []).flatMap((site) =>
    site.centres.flatMap((centre) => (centre.nodePools ?? []).map(({ name }) => `${centre.name}/${name}`)),
  );
  if (pools.includes(pool)) return;
  const suggestion = closestOf(pool, pools);
  const hint = suggestion === undefined ? "" : `; did you mean "${suggestion}"?`;
  const known = pools.length === 0 ? "it has no node pools" : `it has ${pools.join(", ")}`;
  problems.addFileError(option, `expected "centre/pool" of ${parsed.file} (${known}), got "${pool}"${hint}`);
}

/** What the options have made of the spans. */
function checkTimes({ model }: StudyModel, problems: Problems): void {
  if (model.warmUpUs < model.horizonUs) return;
  const message = `expected more than the warm-up of ${formatDuration(model.warmUpUs)} (--warm-up makes it shorter), got ${formatDuration(model.horizonUs)}`;
  problems.addFileError("--horizon", message);
}

/** What {@link repeatCommand} needs, as plain data. */
export interface RepeatOptions extends Pick<OpenedScenario, "file" | "policies" | "variantOf"> {
  readonly options: {
    readonly [Key in "horizon" | "warmUp" | "traces" | "check"]?: ScenarioOptions[Key] | undefined;
  };
  readonly nodes?: readonly NodePoolCount[];
}

export function repeatOptions(
  { file, policies, options, variantOf }: OpenedScenario,
  nodes: readonly NodePoolCount[] = [],
): RepeatOptions {
  const { horizon, warmUp, traces, check } = options;
  return {
    file,
    policies,
    options: { horizon, warmUp, traces, check },
    nodes,
    ...(variantOf && { variantOf }),
  };
}

/** Returns the command that repeats one run. */
export function repeatCommand(
  { file, policies, options, variantOf, nodes: givenNodes = [] }: RepeatOptions,
  run: { readonly policy: string; readonly replication: number; readonly seed: string },
  nodes: readonly NodePoolCount[] = givenNodes,
): string {
  const argument = policies.find(({ name }) => name === run.policy)?.argument ?? run.policy;
  const { horizon, warmUp, traces, check } = options;
  const words = [
    "npx",
    "seatrial",
    "run",
    file,
    "--policy",
    argument,
    "--seed",
    run.seed,
    "--replication",
    String(run.replication),
    ...(variantOf === undefined ? [] : ["--variant", String(variantOf.variant)]),
    ...(horizon === undefined ? [] : ["--horizon", formatDuration(horizon)]),
    ...(warmUp === undefined ? [] : ["--warm-up", formatDuration(warmUp)]),
    ...(traces === undefined ? [] : ["--traces", traces]),
    ...nodes.flatMap(({ pool, count }) => ["--nodes", `${pool}=${count}`]),
    ...(check === true ? ["--check"] : []),
    "--workers",
    "0",
  ];
  return words.map(quoted).join(" ");
}

/** Folder of the results where none is named. */
export function resultsFolder({ out }: { readonly out?: string }, name: string, suffix = ""): string {
  return out ?? `results/${name}${suffix}`;
}
