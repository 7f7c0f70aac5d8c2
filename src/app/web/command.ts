/** The command line that repeats what the page shows. */

import { commandLine } from "../../base/command-line.ts";
import type { ExperimentHead } from "../../experiments/execution/kind.ts";
import { ALL_POLICIES, type RunChoice } from "./messages.ts";

/** `files` are the arguments that name the scenario, the study or the layouts. */
export function commandOf(kind: ExperimentHead["kind"], files: readonly string[], choice: RunChoice): string {
  const { policies, horizon, runs, variant, eachFailure, search } = choice;
  const named = policies.filter((policy) => policy !== ALL_POLICIES);
  const option = (name: string, value: string): string[] => (value === "" ? [] : [name, value]);
  const comparesPolicies = variant === "" && (policies.length > 1 || policies.includes(ALL_POLICIES));
  const verbs = {
    Scenario: comparesPolicies ? "compare" : "run",
    Study: "run",
    EtcdStudy: "etcd",
    Layouts: "compare",
  };
  const words = [
    verbs[kind],
    ...files,
    ...(eachFailure === true ? ["--each-failure"] : []),
    ...(search === null ? [] : [search === "fixes" ? "--try-fixes" : "--margins"]),
    ...option("--variant", variant),
    ...named.flatMap((policy) => ["--policy", policy]),
    ...option("--replications", runs),
    ...option("--horizon", horizon),
  ];
  return commandLine(words);
}

/**
 * Names a file for a command. An unchanged example is named as it ships, and needs no saved files. Any other path
 * starts with `./`, so that the command fails, instead of running the example, if the files were not saved.
 */
export function fileArgument(path: string, isShipped: boolean): string {
  const name = path.replace(/\/scenario\.yaml$/, "");
  return isShipped && !name.includes("/") ? name : `./${path}`;
}
