/** Generates the manual's table of failure kinds. */

import { FAILURE_KINDS } from "../../src/base/failures/failure-kinds.js";
import { documentedKey, documentedValue } from "../../src/scenario/spellings.js";

export const FAILURE_KINDS_HEADER = "| Kind | Scopes | Effect |\n|---|---|---|\n";

/** Returns a Markdown table. */
export function failureKindsReference(): string {
  const rows = Object.entries(FAILURE_KINDS).map(([name, { scopes, description, details }]) => {
    const effect = details === undefined ? description : `${description} ${details}`;
    return `| \`${documentedValue(name)}\` | ${scopes.map((scope) => `\`${documentedKey(scope)}\``).join(", ")} | ${effect} |\n`;
  });
  return FAILURE_KINDS_HEADER + rows.join("");
}
