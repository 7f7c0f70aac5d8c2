/** Generates the page of each simplification in docs/simplifications, and their index in docs/reference/simplifications.md. */

import { SIMPLIFICATION_NAMES, type SimplificationName } from "../../src/base/simplification-names.ts";
import { WARNINGS, type WarningRow } from "../../src/base/warnings.ts";
import { simplificationNamed } from "../../src/simplifications/lists/evidence.ts";
import type { Simplification } from "../../src/simplifications/shared/definition.ts";
import { code, markdownTable, paragraph } from "./markdown.ts";

const ALL = SIMPLIFICATION_NAMES.map(simplificationNamed);

/** The page and the definition of a simplification both have this name. */
export function fileNameOf(name: SimplificationName): string {
  return name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

export function simplificationPage(name: SimplificationName): string {
  const simplification = simplificationNamed(name);
  const { help, metrics, doubt } = simplification;
  const blocks = [
    `# ${name}`,
    `<!-- Generated from src/simplifications/${fileNameOf(name)}.ts by npm run docs. -->`,
    help.description,
    "## When a run relies on it",
    help.when,
    ...(help.details ?? []),
    `It can make these [metrics](../reference/metrics.md) too good: ${metrics.map(code).join(", ")}.`,
    ...warningBlocks(simplification),
    ...(doubt ? ["## Worse reading", doubt.reading, CHALLENGED] : []),
    ...factBlocks(simplification),
    "## What settles it",
    ...remedyBlocks(simplification),
    `If you have checked the real system, add ${code(`{ accepts: ${name}, text: ... }`)} to ${code("spec.assumptions")}.`,
    "See also [all simplifications](../reference/simplifications.md).",
  ];
  return `${blocks.map((block) => (block.startsWith("<!--") ? block : paragraph(block))).join("\n\n")}\n`;
}

const CHALLENGED = "The [challenge](../how-to/challenge-a-pass.md#doubts) simulates this reading.";

function factBlocks({ help: { fact } }: Simplification): string[] {
  if (fact === undefined) return [];
  const fields = fact.overriddenBy.map(code).join(" or ");
  return [
    "## Simulated as a fact",
    fact.text,
    ...(fields === "" ? [] : [`To override that, state ${fields}.`]),
  ];
}

function warningBlocks({ warnings = {} }: Simplification): string[] {
  const items = Object.values(warnings).map(({ about }) => `- ${about}`);
  return items.length === 0 ? [] : ["## Warnings about the input", items.join("\n")];
}

function remedyBlocks({ remedy, correction }: Simplification): string[] {
  if (remedy === undefined) return correction === undefined ? [] : [correction];
  return [
    `In ${code(`spec.${remedy.field}`)}, ${remedy.page ? `[${remedy.text}](${remedy.page})` : remedy.text}.`,
  ];
}

export function factsReference(): string {
  return `${paragraph(
    `${ALL.filter(({ help }) => help.fact)
      .map(linkTo)
      .join(", ")}.`,
  )}\n`;
}

export function doubtsReference(): string {
  return indexOf(ALL.filter(({ doubt }) => doubt !== undefined));
}

export function simplificationsReference(): string {
  return indexOf(ALL.filter(({ doubt }) => doubt === undefined));
}

function indexOf(simplifications: readonly Simplification[]): string {
  return markdownTable(
    ["Name", "Simplification"],
    simplifications.map((simplification) => [linkTo(simplification), simplification.help.description]),
  );
}

export function warningsReference(): string {
  return markdownTable(
    ["Warning", "Is", "What follows"],
    Object.values(WARNINGS).map((row) => [row.about, row.is, consequenceText(row)]),
  );
}

export function simplifiedWarningsReference(): string {
  return `${paragraph(
    `${ALL.filter(({ warnings }) => warnings)
      .map(linkTo)
      .join(", ")}.`,
  )}\n`;
}

function consequenceText(row: WarningRow): string {
  if (row.is !== "doubt") return row.is === "fact" ? row.simulated : row.because;
  switch (row.decidedBy) {
    case "verdict":
      return "Every PASS becomes a WARN, and `--strict` rejects the input.";
    case "state":
      return `The challenge tries the state ${code(row.state)}.`;
  }
}

function linkTo({ name }: Simplification): string {
  return `[${code(name)}](../simplifications/${fileNameOf(name)}.md)`;
}
