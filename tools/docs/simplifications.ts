/** Generates the tables of simplifications in docs/reference/simplifications.md. */

import { DOUBTS } from "../../src/assessment/doubts/table.ts";
import { SIMPLIFICATIONS } from "../../src/assessment/simplifications/table.ts";
import { SIMPLIFICATION_NAMES, type SimplificationName } from "../../src/base/simplification-names.ts";
import { WARNINGS, type WarningRow } from "../../src/base/warnings.ts";
import { code, markdownTable } from "./markdown.ts";

export function doubtsReference(): string {
  return markdownTable(
    ["Name", "Simplification", "Worse reading", "What decides it"],
    SIMPLIFICATION_NAMES.flatMap((name) => {
      const doubt = DOUBTS[name];
      return doubt ? [[code(name), SIMPLIFICATIONS[name].description, doubt.reading, remedyText(name)]] : [];
    }),
  );
}

export function simplificationsReference(): string {
  return markdownTable(
    ["Name", "Simplification", "A run relied on it if", "What settles it"],
    SIMPLIFICATION_NAMES.filter((name) => DOUBTS[name] === undefined && name !== "wrongPort").map((name) => {
      const { description, when } = SIMPLIFICATIONS[name];
      return [code(name), description, when, remedyText(name)];
    }),
  );
}

export function warningsReference(): string {
  return markdownTable(
    ["Warning", "Is", "What follows"],
    Object.values(WARNINGS).map((row) => [row.about, row.is, consequenceText(row)]),
  );
}

function consequenceText(row: WarningRow): string {
  if (row.is !== "doubt") return row.is === "fact" ? row.simulated : row.because;
  switch (row.decidedBy) {
    case "verdict":
      return "Every PASS becomes a WARN, and `--strict` rejects the input.";
    case "state":
      return `The challenge tries the state ${code(row.state)}.`;
    case "simplification":
    case "objectives":
      return `See ${code(row.name)}.`;
  }
}

function remedyText(name: SimplificationName): string {
  const { remedy } = SIMPLIFICATIONS[name];
  if (remedy === undefined) return "";
  return `${code(remedy.field)}: ${remedy.page ? `[${remedy.text}](${remedy.page})` : remedy.text}.`;
}
