/** Checks each environment of a repository by itself. */

import { type CheckResult, type Finding, TRIAL_KINDS, type TrialKind } from "../base/check/result.ts";
import type { Omission } from "../base/problem.ts";
import { BadInput } from "../experiments/input/bad-input.ts";
import { omittedPath } from "../kube/read/omissions.ts";
import { type CheckOptions, type CheckOutput, startCheck } from "./check.ts";
import type { EnvironmentInput } from "./open-environments.ts";
import { isUndivided } from "./production.ts";
import type { CheckInput } from "./types.ts";

export interface CheckedInput extends EnvironmentInput {
  readonly output: CheckOutput;
}

export interface EnvironmentsOptions extends Omit<CheckOptions, "skip" | "onProgress" | "onSafeFixes"> {
  readonly skip: (environment: EnvironmentInput, finding: Finding) => boolean;
  readonly onProgress?: (stage: "environments" | "trials" | "fixes", finished: number, total: number) => void;
  /** Called with the result of each environment once all findings are known, and again when fixes arrive. */
  readonly onFindings?: ((results: readonly CheckResult[]) => void) | undefined;
}

/** Searches for the fixes of some environments. Returns all environments, with the fixes that are known so far. */
export type FindFixes = (wanted: readonly EnvironmentInput[]) => Promise<CheckedInput[]>;

/**
 * The findings of all environments come before any fix. With several environments, the files of each are in a folder of
 * its own, and only whole ones count as progress.
 */
export async function checkEnvironments(
  environments: readonly EnvironmentInput[],
  { skip, onProgress, onFindings, ...options }: EnvironmentsOptions,
): Promise<FindFixes> {
  const isOnly = environments.length === 1;
  // Environments have many workloads in common, and those are simulated once.
  const shared = {
    ...options,
    known: options.known ?? new Map(),
    ...(isOnly && onProgress && { onProgress }),
    // A finding that environments share would appear twice while only some of them have its fix.
    ...(isOnly && onFindings && { onSafeFixes: (result: CheckResult) => onFindings([result]) }),
  };
  const refusals: BadInput[] = [];
  const refused = (error: unknown, { name, input }: EnvironmentInput): CheckOutput => {
    if (!(error instanceof BadInput)) throw error;
    refusals.push(error);
    // An error that every environment has is most likely one of seatrial.yaml.
    if (refusals.length === environments.filter(({ hasWorkload }) => hasWorkload).length) throw refusals[0];
    return nothingChecked(input, [
      omittedPath(`environment ${name}`, `it cannot be simulated: ${error.lines[0]}`),
    ]);
  };
  const checked: CheckedInput[] = [];
  const showFindings = () => onFindings?.(checked.map(({ output }) => output.result));
  const folders = new Set<string>();
  // Production keeps its folders when examples are set apart from it.
  const topLevel = isUndivided(environments) && environments.find(({ isProduction }) => isProduction);
  const finishers = new Map<EnvironmentInput, () => Promise<void>>();
  for (const [index, environment] of environments.entries()) {
    if (!isOnly) onProgress?.("environments", index, environments.length);
    const { name, input, hasWorkload } = environment;
    const folder = environment === topLevel ? "" : folderOf(name, folders);
    const own: CheckOptions = {
      ...shared,
      out: `${options.out}${folder && `/${folder}`}`,
      skip: (one) => skip(environment, one),
    };
    const started = hasWorkload
      ? await startCheck(input, own).catch((error: unknown) => refused(error, environment))
      : nothingChecked(input, []);
    checked.push({ ...environment, output: withoutFixes(started.result) });
    finishers.set(environment, async () => {
      const output =
        "finish" in started
          ? await started.finish().catch((error: unknown) => refused(error, environment))
          : started;
      checked[index] = { ...environment, output: folder === "" ? output : inFolder(output, folder) };
    });
  }
  showFindings();
  return async (wanted) => {
    for (const [index, environment] of wanted.entries()) {
      if (!isOnly) onProgress?.("fixes", index, wanted.length);
      await finishers.get(environment)?.();
    }
    showFindings();
    return [...checked];
  };
}

/** File systems differ in the characters that they allow, and some ignore case. */
function folderOf(name: string, taken: Set<string>): string {
  const plain = `environments/${name
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "-")
    .slice(0, 80)}`;
  const folder = taken.has(plain) ? `${plain}_${taken.size}` : plain;
  taken.add(folder);
  return folder;
}

function inFolder(output: CheckOutput, folder: string): CheckOutput {
  const moved = (files: CheckOutput["files"]) =>
    files.map((file) => ({ ...file, path: `${folder}/${file.path}` }));
  const placed = (findings: readonly Finding[]) =>
    findings.map((finding) =>
      finding.scenario === undefined ? finding : { ...finding, scenario: `${folder}/${finding.scenario}` },
    );
  return {
    ...output,
    result: { ...output.result, findings: placed(output.result.findings) },
    without: async (obstacles, revised) => {
      const { findings, kept } = await output.without(obstacles, revised);
      return { findings: placed(findings), kept };
    },
    files: moved(output.files),
    fixedTrials: () => {
      const { scenarios, files } = output.fixedTrials();
      const entries = Object.entries(scenarios).map(([id, path]) => [id, `${folder}/${path}`]);
      return { scenarios: Object.fromEntries(entries), files: moved(files) };
    },
  };
}

function nothingChecked({ name, unread = [] }: CheckInput, gaps: readonly Omission[]): CheckOutput {
  const trials = Object.fromEntries(TRIAL_KINDS.map((kind) => [kind, 0])) as Record<TrialKind, number>;
  const unchecked = [...gaps, ...unread].map(
    (omission): Omission => ({ ...omission, isOfSkippedEnvironment: true }),
  );
  return withoutFixes({
    name,
    findings: [],
    services: [],
    workloads: [],
    workers: [],
    unchecked,
    trials,
    runs: 0,
    assumptions: [],
  });
}

function withoutFixes(result: CheckResult): CheckOutput {
  return {
    result,
    files: [],
    edits: [],
    fields: new Map(),
    stages: [],
    without: () => Promise.resolve({ findings: [], kept: new Set() }),
    fixedTrials: () => ({ scenarios: {}, files: [] }),
  };
}
