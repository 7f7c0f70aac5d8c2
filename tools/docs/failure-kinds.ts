/** Generates the table of docs/reference/failure-kinds.md. */
import { FAILURE_KINDS } from "../../src/base/failures/failure-kinds.js";
import { PARAMETER_GROUPS } from "../../src/scenario/failure-parameters.js";
import { code, markdownTable } from "./markdown.js";

export function failureKindsReference(): string {
  const keys = (names: readonly string[]): string => names.map(code).join(", ");
  return markdownTable(
    ["Kind", "Effect", "Scopes", "Parameters"],
    Object.entries(FAILURE_KINDS).map(([name, { scopes, parameters, description }]) => [
      code(name),
      description,
      keys(scopes),
      parameters === undefined ? "" : keys(PARAMETER_GROUPS[parameters].fields),
    ]),
  );
}
