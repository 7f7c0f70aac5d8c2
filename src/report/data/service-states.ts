/**
 * The states of a cell in the table of services, and the three words in which every screen gives a result. The pages import
 * them, so this file imports only types.
 */

import type { Health } from "./report.ts";

/**
 * From the worst to the best:
 * - `missed`: an objective or a requirement is missed
 * - `undecided`: the runs cannot show that the objective holds. It reads as "at risk", but it fails the scenario, and so
 *   comes before the other risks.
 * - `atRisk`: the assessment has a reason against a PASS here, such as a miss on another placement, a doubt, or harm that no
 *   objective bounds
 * - `met`: the objective is met
 * - `unjudged`: no objective that the user has chosen applies, or the runs have not tested it
 */
export const CELL_STATES = ["missed", "undecided", "atRisk", "met", "unjudged"] as const;
export type CellState = (typeof CELL_STATES)[number];

interface ResultLook {
  readonly word: string;
  readonly mark: string;
  readonly health: Health;
}

const AT_RISK: ResultLook = { word: "at risk", mark: "?", health: "degraded" };

const RESULTS: Readonly<Record<CellState, ResultLook>> = {
  missed: { word: "missed", mark: "✕", health: "down" },
  undecided: AT_RISK,
  atRisk: AT_RISK,
  met: { word: "met", mark: "", health: "ok" },
  unjudged: { word: "", mark: "", health: "unknown" },
};

/** Returns "" for a value that is not judged. */
export function resultWord(state: CellState): string {
  return RESULTS[state].word;
}

/** Returns "" for a value that needs no attention. */
export function resultMark(state: CellState): string {
  return RESULTS[state].mark;
}

/** Gives the colour on a page. */
export function resultHealth(state: CellState): Health {
  return RESULTS[state].health;
}

/** A lower number needs more attention. The states that need none have the same number. */
export function urgencyOf(state: CellState): number {
  return Math.min(CELL_STATES.indexOf(state), CELL_STATES.indexOf("met"));
}

/** Stands once under a table in which something is met without its whole challenge, as after a miss. */
export const UNSEARCHED_NOTE = "What is met was not fully searched for worse placements.";
