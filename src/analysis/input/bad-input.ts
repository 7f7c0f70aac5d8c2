/** How the library reports invalid input. */
import { formatProblem, type Problems } from "../../kube/read/problems.js";

/** Validation errors, formatted for the user. The command line prints them and exits with code 2. */
export class BadInput extends Error {
  override readonly name = "BadInput";
  readonly lines: readonly string[];

  constructor(lines: readonly string[]) {
    super(lines.join("\n"));
    this.lines = lines;
  }
}

/** Throws {@link BadInput} with all problems, warnings included, if at least one is an error. */
export function stopOnErrors(problems: Problems): void {
  if (problems.hasErrors) throw new BadInput(problems.list().map(formatProblem));
}
