/**
 * `seatrial validate`: reports every error in scenarios, manifests, scheduler configurations and policy
 * files.
 */

import type { Command } from "commander";
import { problemRecord } from "../../../base/released-problems.ts";
import { counted } from "../../../base/text-table.ts";
import { formatProblem } from "../../../kube/read/problems.ts";
import { type ValidateOptions, validateFiles } from "../../experiments/validate.ts";
import { EXIT } from "../exit.ts";
import { kubernetesVersionOption, strictOption } from "../options.ts";
import type { Run } from "../program.ts";
import type { Terminal } from "../terminal.ts";

const EXAMPLES = `
The kind field decides how a file is read: as a Scenario, a Study, an EtcdStudy,
a Check (seatrial.yaml) or a KubeSchedulerConfiguration. Other YAML and JSON
files, folders and glob patterns are read as Kubernetes manifests, and .ts and
.js files as policies. A folder with a scenario.yaml stands for that scenario,
but its policy files are loaded only if you name the file.

Examples:
  seatrial validate scenario.yaml
  seatrial validate manifests/ scheduler.yaml mine.ts
  seatrial validate scenario.yaml --json`;

interface Options extends ValidateOptions {
  readonly json?: boolean;
  readonly strict?: boolean;
}

export function defineValidateCommand(command: Command, run: Run): void {
  command
    .description(
      "Reads the given files and the files they refer to, and reports every error with its location. Tries each policy file on the first few pods.",
    )
    .argument(
      "<file...>",
      "scenarios, manifests (files, folders or glob patterns), scheduler configurations or policy files",
    )
    .option("--traces <dir>", "folder that holds the scenarios' trace files")
    .addOption(kubernetesVersionOption("the scenario's, or 1.34 for a scheduler configuration"))
    .addOption(strictOption())
    .option("--json", "print the errors and warnings as JSON")
    .addHelpText("after", EXAMPLES)
    .action((files: readonly string[], options: Options) =>
      run((terminal) => validate(files, options, terminal)),
    );
}

async function validate(files: readonly string[], options: Options, terminal: Terminal): Promise<number> {
  const checked = await validateFiles(files, options);
  if (options.strict === true) for (const { problems } of checked) problems.rejectUnmodelled();
  const problems = checked.flatMap((one) => one.problems.list());
  const errors = problems.filter(({ severity }) => severity === "error").length;
  if (options.json === true) terminal.out(JSON.stringify(problems.map(problemRecord), undefined, 2));
  else {
    for (const problem of problems) terminal.err(formatProblem(problem));
    for (const { file, what, notes = [], problems: own, isEmpty } of checked) {
      if (own.hasErrors || isEmpty) continue;
      terminal.out(`${file}: valid (${what})`);
      for (const note of notes) terminal.out(`  ${note}`);
    }
    if (errors > 0) terminal.err(counted(errors, "error"));
  }
  return errors > 0 ? EXIT.badInput : EXIT.success;
}
