/** Reports the runs that ended in an error. */

import { withProgram } from "../../base/command-line.ts";
import { counted } from "../../base/text-table.ts";
import type { RunError } from "../../experiments/execution/kind.ts";
import { parseErrorText } from "../../experiments/runner/worker-messages.ts";
import type { Terminal } from "./terminal.ts";
import { REPEAT_LABEL } from "./terminal-text.ts";

/** Prints each distinct error once, with the command that repeats the first run that had it. */
export function reportFailures(failed: readonly RunError[], terminal: Terminal): void {
  const groups = new Map<string, { readonly first: RunError; count: number }>();
  for (const run of failed) {
    const key = `${run.policy}\n${parseErrorText(run.error).summary}`;
    const group = groups.get(key) ?? { first: run, count: 0 };
    group.count++;
    groups.set(key, group);
  }
  for (const { first, count } of groups.values()) {
    const { variant, policy, replication, error, repeat, policyFile } = first;
    const run = [
      ...(variant === undefined ? [] : [`variant ${variant}`]),
      ...(policy === undefined ? [] : [`policy ${policy}`]),
      `replication ${replication}`,
    ].join(", ");
    const { summary, isLivelock } = parseErrorText(error);
    const source = policyFile === undefined ? "internal error in" : `error in the policy file ${policyFile},`;
    if (policyFile !== undefined && isLivelock) {
      terminal.err(`the policy file ${policyFile} is the likely cause of an error in ${run}: ${summary}`);
      terminal.err("check whether it preempts jobs that then start again at once");
    } else terminal.err(`${source} ${run}: ${error}`);
    if (count > 1) terminal.err(`${counted(count, "run")} ended in this error`);
    if (repeat !== undefined) terminal.err(`${REPEAT_LABEL}${withProgram(repeat, terminal.program)}`);
  }
}
