/** Chooses the kind of experiment for the user's files. A kind's module is loaded only if it is needed. */

import type { Experiment } from "../../experiments/execution/kind.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import { kindOfFile } from "../../experiments/input/file-kind.ts";
import { userFiles } from "../../experiments/input/files.ts";
import type { ExperimentInputOptions } from "../../experiments/input/options.ts";
import { layoutFiles, scenarioFile } from "../../experiments/input/shipped.ts";
import type { ExpectRuns } from "../../experiments/runner/pool.ts";
import type { EtcdDetails, LayoutsDetails, StudyDetails } from "../../report/experiment-details.ts";
import type { ScenarioDetails } from "./scenario.ts";
import { openScenarioExperiment } from "./scenario-experiment.ts";

/** The results of an experiment, discriminated by `kind`. */
export type ExperimentDetails = ScenarioDetails | StudyDetails | EtcdDetails | LayoutsDetails;

export interface OpenExperimentOptions extends ExperimentInputOptions {
  /** Whether a scenario runs under all of its policies (the default) or the first one. `policy` overrides this. */
  readonly defaultPolicies?: "first" | "all";
  /**
   * Called with the expected number of runs before the scenario is compiled, so that worker threads can start
   * early.
   */
  readonly expectRuns?: ExpectRuns;
}

/**
 * Reads and validates an experiment: one Scenario, Study or EtcdStudy, or several scenarios to compare as layouts. A name
 * can be a file, a folder or a shipped scenario. Throws {@link BadInput} with every validation error.
 */
export async function openExperiment(
  names: readonly string[],
  options: OpenExperimentOptions = {},
): Promise<Experiment<ExperimentDetails>> {
  const [file, second] = layoutFiles(names, userFiles());
  return file === undefined || second !== undefined
    ? openComparison(names, options)
    : openFile(file, options);
}

/** Opens one Scenario, Study or EtcdStudy. */
export async function openFile(
  file: string,
  { defaultPolicies = "all", expectRuns, ...options }: OpenExperimentOptions,
): Promise<Experiment<ExperimentDetails>> {
  const from = userFiles();
  // The standard input can be read only once, so its kind is not inspected. It is assumed to be a Scenario.
  const kind = file === "-" ? "Scenario" : kindOfFile(scenarioFile(file, from), from);
  if (options.unsafeFixes && !options.tryFixes)
    throw new BadInput(["--unsafe-fixes: expected together with --try-fixes, whose patch it extends"]);
  if (kind === "Study" || kind === "EtcdStudy")
    refuseOptions(
      options,
      ["tryFixes", "margins", "survive", "drained"],
      `expected a file of kind Scenario, got ${kind}`,
    );
  if (kind === "EtcdStudy") {
    const unsupported = [
      "eachFailure",
      "failure",
      "publishedRates",
      "failOnRisk",
      "policy",
      "primary",
      "until",
      "nodes",
      "events",
      "warmUp",
      "traces",
      "check",
    ] as const;
    refuseOptions(options, unsupported, "expected a Scenario or Study, got an EtcdStudy");
    return (await import("./etcd.ts")).openEtcdExperiment(file, options);
  }
  if (kind === "Study" && options.variant === undefined) {
    const expected = "applies only to a scenario, or to one variant of a study (--variant)";
    refuseOptions(
      options,
      ["policy", "failure", "primary", "until", "nodes", "replication", "events"],
      expected,
    );
    return (await import("./study.ts")).openStudyExperiment(file, options, expectRuns);
  }
  if (kind !== "Study") refuseOptions(options, ["variant"], `expected a file of kind Study, got "${file}"`);
  return openScenarioExperiment(file, options, defaultPolicies, expectRuns);
}

/** Opens one scenario to compare its policies, or several to compare them as layouts. */
export async function openComparison(
  names: readonly string[],
  { defaultPolicies = "all", expectRuns, ...options }: OpenExperimentOptions,
): Promise<Experiment<ExperimentDetails>> {
  const files = layoutFiles(names, userFiles());
  const [file] = files;
  if (file === undefined) throw new BadInput(["expected at least one file"]);
  if (files.length === 1) return openScenarioExperiment(file, options, defaultPolicies, expectRuns);
  refuseOptions(
    options,
    ["failure", "primary", "until", "margins", "survive", "drained"],
    `expected one scenario, got ${files.length} layouts`,
  );
  return (await import("./layouts.ts")).openLayoutsExperiment(files, options);
}

function refuseOptions(
  options: ExperimentInputOptions,
  names: readonly (keyof ExperimentInputOptions)[],
  message: string,
): void {
  const given = names.filter((name) => options[name] !== undefined);
  const flagOf = (name: string): string => `--${name.replace(/[A-Z]/g, "-$&").toLowerCase()}`;
  if (given.length > 0) throw new BadInput(given.map((name) => `${flagOf(name)}: ${message}`));
}
