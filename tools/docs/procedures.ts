/** Generates the tables of recovery procedures. A profile has its table on the page of its product. */
import { PROCEDURE_NAMES } from "../../src/cluster/applications/rules/procedures.ts";
import { EXTERNAL_PRESETS } from "../../src/scenario/external/presets.ts";
import type { ProcedureRow } from "../../src/scenario/schema/procedures.ts";
import { code, escaped, markdownTable } from "./markdown.ts";

/** Presets that share a table share a section. */
export function presetProcedures(): string {
  const presetsByTable = Map.groupBy(Object.entries(EXTERNAL_PRESETS), ([, { procedures }]) => procedures);
  return Array.from(presetsByTable, ([table, presets]) => {
    const heading = presets.map(([name]) => `The preset ${name}`).join(", ");
    return `## ${heading}\n\n${procedureTable(table)}`;
  }).join("\n");
}

export function procedureTable(table: readonly ProcedureRow[]): string {
  const rows = PROCEDURE_NAMES.flatMap((name) => table.filter(({ step }) => step === name));
  return markdownTable(
    ["Step", "Command", "Behaviour", "Source"],
    rows.map((row) => [
      code(row.step),
      escaped(commandText(row)),
      behaviourText(row),
      sourceText(row.source),
    ]),
  );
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
export function sourceText(source: string): string {
  const [, url = "", within] = /^(\S+?)(?::? (.*))?$/.exec(source) ?? [];
  const page = url.replace(/^https:\/\/(?:www\.|github\.com\/)?/, "");
  return `[${escaped(page)}](${url})${within === undefined ? "" : `: ${escaped(within)}`}`;
}
