/** Prints how far each met objective holds. */

import { alignedLeft, widestOf } from "../../base/text-width.ts";
import { type MarginRow, marginsNote } from "../margin-text.ts";
import type { Section } from "./screen.ts";
import { type Line, styledLines } from "./styles.ts";
import { wrapped } from "./wrap.ts";

/** The user has asked for the margins, so they get room before the timeline and the causes. */
const FORMS = [
  { rank: 0, objectives: 4, inputs: 1 },
  { rank: 0.1, objectives: 6, inputs: 2 },
  { rank: 0.25, objectives: 8, inputs: 3 },
  { rank: 0.45, objectives: 12, inputs: 5 },
  { rank: 2, objectives: Infinity, inputs: Infinity },
];
const GAP = "  ";
const LABEL_WIDTH_MIN = 24;

export function marginSection(rows: readonly MarginRow[], width: number, showAll: boolean): Section {
  if (rows.length === 0) return [];
  const countIn = (some: readonly MarginRow[]): number => some.flatMap(({ margins }) => margins).length;
  return FORMS.slice(showAll ? -1 : 0).map(({ rank, objectives, inputs }) => {
    const shown = rows.slice(0, objectives).map((row) => ({ ...row, margins: row.margins.slice(0, inputs) }));
    const hidden = countIn(rows) - countIn(shown);
    const more =
      hidden > 0 || shown.length < rows.length
        ? ` ${hidden > 0 ? `${hidden} more` : "More"}: --details.`
        : "";
    const note = marginsNote(shown.flatMap(({ margins }) => margins)) + more;
    return {
      rank: showAll ? 0 : rank,
      lines: [...tableLines(shown, width), ...styledLines(wrapped(note, width), "dim")],
    };
  });
}

function tableLines(shown: readonly MarginRow[], width: number): Line[] {
  const rows = [
    { label: "OBJECTIVE", reached: "REACHED", conditions: ["HOLDS WHILE"] },
    ...shown.map(({ result: { label, reached }, margins, notes }) => ({
      label,
      reached,
      conditions: [...margins.map(({ condition }) => condition), ...notes],
    })),
  ];
  const reachedWidth = Math.min(widestOf(rows.map(({ reached }) => reached)), "not affected".length);
  const free = width - reachedWidth - 2 * GAP.length;
  const labelWidth = Math.min(
    widestOf(rows.map(({ label }) => label)),
    Math.max(
      Math.min(LABEL_WIDTH_MIN, Math.floor(free / 2)),
      free - widestOf(rows.flatMap(({ conditions }) => conditions)),
    ),
  );
  return rows.flatMap((row, index) => {
    const [labels, values] = [wrapped(row.label, labelWidth, "  "), wrapped(row.reached, reachedWidth)];
    const conditions = row.conditions.flatMap((text) => wrapped(text, free - labelWidth, "  "));
    const lines = Array.from(
      { length: Math.max(labels.length, values.length, conditions.length) },
      (_, line) =>
        [
          alignedLeft(labels[line] ?? "", labelWidth),
          alignedLeft(values[line] ?? "", reachedWidth),
          conditions[line] ?? "",
        ]
          .join(GAP)
          .trimEnd(),
    );
    return index === 0 ? styledLines(lines, "dim") : lines;
  });
}
