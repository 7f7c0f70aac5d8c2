/** The words around the table of services, on the screen and on paper. */
import { type CellState, resultMark, resultWord } from "../../data/service-states.ts";
import type { ServiceCell, ServiceTableRow } from "../../data/service-table.ts";

/** Returns one state for each mark that the cells have, the worst first. */
export function keyStates(rows: readonly ServiceTableRow[]): CellState[] {
  const marks = new Set(
    rows.flatMap(({ cells }) => cells.flatMap((cell) => (cell ? resultMark(cell.state) : []))),
  );
  return (["missed", "atRisk"] as const).filter((state) => marks.has(resultMark(state)));
}

/** For example `RTO of web`. */
export function rowTitle({ kind, metric, name }: ServiceTableRow): string {
  return `${kind === "called" ? "Outage" : metric.toUpperCase()} of ${name}`;
}

/** For example `objective 4m, missed`. */
export function resultText({ state, objective }: ServiceCell): string {
  const word = resultWord(state);
  if (objective === "") return word || "no objective";
  return `objective ${objective}${word && `, ${word}`}`;
}

/** For example `4m / site 1h`. */
export function objectivesText({ objectives }: ServiceTableRow): string {
  return objectives.join(" / ") || "no objective";
}
