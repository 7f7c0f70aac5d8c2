/** Generates the table of docs/reference/failure-kinds.md. */
import { FAILURE_KINDS } from "../../src/base/failures/failure-kinds.ts";
import { PARAMETER_GROUPS } from "../../src/scenario/failure-parameters.ts";
import { code, markdownTable } from "./markdown.ts";

export function failureKindsReference(): string {
  const keys = (names: readonly string[]): string => names.map(code).join(", ");
  const machines = FAILURE_KINDS.power.scopes;
  const scopesText = (scopes: readonly string[]): string =>
    machines.every((scope) => scopes.includes(scope))
      ? [
          "machines",
          ...scopes.filter((scope) => !machines.some((machine) => machine === scope)).map(code),
        ].join(", ")
      : keys(scopes);
  const table = markdownTable(
    ["Kind", "Effect", "Scopes", "Parameters"],
    Object.entries(FAILURE_KINDS).map(([name, { scopes, parameters, description }]) => [
      code(name),
      description,
      scopesText(scopes),
      parameters === undefined ? "" : keys(PARAMETER_GROUPS[parameters].fields),
    ]),
  );
  return `In the table, *machines* stands for the scopes ${keys(machines)}.\n\n${table}`;
}
