/** Generates the table of simplifications in docs/reference/simplifications.md. */
import { SIMPLIFICATIONS } from "../../src/outages/simplifications/table.js";
import { code, markdownTable } from "./markdown.js";

export function simplificationsReference(): string {
  return markdownTable(
    ["Name", "Simplification", "A run relied on it if", "What settles it"],
    Object.entries(SIMPLIFICATIONS).map(([name, { limit, when, remedy }]) => [
      code(name),
      limit,
      when,
      remedy === undefined
        ? ""
        : `${code(remedy.field)}: ${remedy.page ? `[${remedy.text}](${remedy.page})` : remedy.text}.`,
    ]),
  );
}
