/** Generates the list of the rules of `seatrial check`, and the page of each rule. */
import { RULES, type RuleName } from "../../src/check/rules/list.ts";
import { codeBlock } from "../../src/report/check/markdown.ts";
import { remedyBlocks } from "./check-remedies.ts";
import { code, markdownTable, paragraph } from "./markdown.ts";

export function ruleTable(): string {
  return markdownTable(
    ["Rule", "What it finds"],
    Object.entries(RULES).map(([rule, { summary }]) => [`[${code(rule)}](../rules/${rule}.md)`, summary]),
  );
}

export function rulePage(rule: RuleName): string {
  const { description, remedy, example } = RULES[rule].help;
  const blocks = [
    `# ${rule}`,
    `<!-- Generated from src/check/rules/${rule}.ts by npm run docs. -->`,
    `${RULES[rule].summary}.`,
    paragraph(description),
    "## What to change",
    paragraph(remedy),
    ...(example === undefined ? [] : [codeBlock(example, "yaml")]),
    ...remedyBlocks(rule),
    "See also [all rules](../reference/check.md#rules), and how to [accept a finding](../reference/check.md#specaccepted).",
  ];
  return `${blocks.join("\n\n")}\n`;
}
