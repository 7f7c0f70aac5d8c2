/** How each state of a cell is shown. A mark and words always accompany the colour. */
import type { Health } from "../../data/report.ts";
import type { CellState } from "../../data/service-states.ts";
import type { ServiceCell, ServiceTableRow } from "../../data/service-table.ts";

interface CellLook {
  readonly health: Health;
  readonly mark: string;
  readonly label: string;
}

export const CELL_LOOKS: Readonly<Record<CellState, CellLook>> = {
  missed: { health: "down", mark: "✕", label: "missed" },
  undecided: { health: "down", mark: "?", label: "not decided" },
  atRisk: { health: "degraded", mark: "!", label: "at risk" },
  warning: { health: "degraded", mark: "△", label: "warning" },
  metSoFar: { health: "unknown", mark: "○", label: "met so far" },
  met: { health: "ok", mark: "✓", label: "met" },
  unjudged: { health: "unknown", mark: "", label: "not judged" },
};

/** For example `RTO of web`. */
export function rowTitle({ kind, metric, name }: ServiceTableRow): string {
  return `${kind === "called" ? "Outage" : metric.toUpperCase()} of ${name}`;
}

/** For example `objective 4m, missed`. */
export function resultText({ state, objective }: ServiceCell): string {
  if (objective === "") return state === "unjudged" ? "no objective" : CELL_LOOKS[state].label;
  return `objective ${objective}, ${CELL_LOOKS[state].label}`;
}

/** For example `4m / site 1h`. */
export function objectivesText({ objectives }: ServiceTableRow): string {
  return objectives.join(" / ") || "no objective";
}
