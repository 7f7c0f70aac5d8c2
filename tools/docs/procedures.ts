/** Generates the tables of docs/reference/procedures.md from the built-in profiles and presets. */
import { PROCEDURE_NAMES } from "../../src/cluster/applications/rules/procedures.ts";
import { BUILT_IN_PROFILES } from "../../src/scenario/applications/registry.ts";
import { EXTERNAL_PRESETS } from "../../src/scenario/external/presets.ts";
import type { ProcedureRow } from "../../src/scenario/schema/procedures.ts";
import { code, escaped, headingLink, markdownTable } from "./markdown.ts";
import { SharedRows } from "./shared-rows.ts";

const PRODUCTS = [
  ...BUILT_IN_PROFILES,
  ...Object.entries(EXTERNAL_PRESETS).map(([name, { procedures }]) => ({
    title: `The preset ${name}`,
    procedures,
  })),
];

/** Profiles that share a table share a section. */
export function proceduresReference(): string {
  const tables = new Set(PRODUCTS.map(({ procedures = [] }) => procedures));
  const without = BUILT_IN_PROFILES.filter(({ procedures = [] }) => procedures.length === 0);
  const shared = new SharedRows<string>();
  return [
    `These profiles have no rows: ${without.map(({ name }) => code(name)).join(", ")}.\n`,
    ...[...tables].filter((table) => table.length > 0).map((table) => section(table, shared)),
  ].join("\n");
}

function section(table: readonly ProcedureRow[], shared: SharedRows<string>): string {
  const titles = PRODUCTS.flatMap(({ title, procedures }) => (procedures === table ? title : []));
  const rows = PROCEDURE_NAMES.flatMap((name) => table.filter(({ step }) => step === name)).map((row) => ({
    name: code(row.step),
    cells: [code(row.step), escaped(commandText(row)), behaviourText(row), sourceText(row.source)],
    isAlwaysPrinted: false,
  }));
  const heading = titles.join(", ");
  const cells = shared.cellsOf(heading, rows, (steps, earlier) => [
    steps,
    `As under ${headingLink(earlier, earlier)}`,
    "",
    "",
  ]);
  return `## ${heading}\n\n${markdownTable(["Step", "Command", "Behaviour", "Source"], cells)}`;
}

function commandText({ command = "", refused, risk }: ProcedureRow): string {
  return refused === undefined
    ? `${command}${risk === undefined ? "" : `. A pass gets a warning, because ${risk}.`}`
    : `Refused, because ${refused.because}. Instead, ${refused.instead}.`;
}

function behaviourText({ step, command, refused, risk, source, ...behaviour }: ProcedureRow): string {
  return Object.entries(behaviour)
    .map(([key, value]) => code(`${key}: ${Array.isArray(value) ? `[${value.join(", ")}]` : value}`))
    .join(", ");
}

/** A source is a URL, optionally followed by a colon and the files or the heading to read there. */
function sourceText(source: string): string {
  const [url = "", within] = source.split(": ");
  return `[${escaped(within ?? new URL(url).hostname)}](${url})`;
}
