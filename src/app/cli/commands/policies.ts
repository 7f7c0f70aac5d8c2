/** `seatrial policies`: lists the built-in policies. */
import type { Command } from "commander";
import { listLines } from "../../../base/text-table.ts";
import { POLICY_REGISTRY } from "../../../policies/registry.ts";
import { DEFAULT_POLICY } from "../../../scenario/compile/policies.ts";
import { EXIT } from "../exit.ts";
import type { Run } from "../program.ts";

const EXAMPLES = `
An entry with origin "research" is a complete policy: it uses the default
filters and is the only scoring plugin. Entries with origin "kubernetes" are
kube-scheduler's plugins. "default" is the scenario's scheduler configuration.

Examples:
  seatrial policies
  seatrial policies --json
  seatrial compare scenario.yaml --policy default --policy BestFit`;

export function definePoliciesCommand(command: Command, run: Run): void {
  command
    .description("Lists the built-in scheduling policies and plugins, each with its name, origin and rule.")
    .option("--json", "print the list as JSON")
    .addHelpText("after", EXAMPLES)
    .action((options: { readonly json?: boolean }) =>
      run(async (terminal) => {
        const policies = POLICY_REGISTRY.map(({ name, origin, description }) => ({
          name,
          origin,
          rule: description,
        }));
        terminal.out(
          options.json === true
            ? JSON.stringify(policies, undefined, 2)
            : listLines([
                ["NAME", "ORIGIN", "RULE"],
                [
                  DEFAULT_POLICY,
                  "scenario",
                  "The scenario's scheduler configuration, with all its profiles.",
                ],
                ...policies.map(({ name, origin, rule }) => [name, origin, rule]),
              ]).join("\n"),
        );
        return EXIT.success;
      }),
    );
}
