/** Words what a command knows before its result: the row of a failure whose runs have ended, and a FAIL that is certain. */

import type { CertainFail } from "../assessment/challenge/certain-fail.ts";
import { preciseValueText } from "../base/metrics/metric-text.ts";
import { capitalised, listText, nameText } from "../base/words.ts";
import { type FailureOutcome, REQUIREMENTS } from "../outages/types.ts";
import { shownOutcome } from "./failure-groups.ts";
import { missClause } from "./miss-text.ts";
import { NOT_MEASURED, resultCell, rtoCell, storeCell, storeNames } from "./recovery-text.ts";
import { chosenRunClause } from "./state-text.ts";

/** For example `centre a lost: RTO of shop 2m 06s, RPO of db 0s; met`. */
export function failureRowText(outcome: FailureOutcome): string {
  const row = shownOutcome(outcome);
  const [store] = outcome.stores;
  const figures = [
    ...(rtoCell(row) === NOT_MEASURED ? [] : [`RTO of ${nameText(row.of)} ${rtoCell(row)}`]),
    ...(store ? [`RPO of ${storeNames(outcome.stores).get(store.store)} ${storeCell(store, outcome)}`] : []),
  ];
  // A bare "missed" would seem to be about the figures.
  const result = resultCell(outcome);
  const missed = outcome.missed.map((name) => (name === REQUIREMENTS ? "a requirement" : name));
  const parts = [figures.join(", "), result === "missed" ? `${listText(missed)} missed` : result].filter(
    (part) => part !== "",
  );
  return `${outcome.failure}: ${parts.join("; ")}`;
}

/** It speaks of one run, so it stays true if a later one is worse. */
export function certainFailSentence({ missed, state, isOfPlacement }: CertainFail): string {
  const where = chosenRunClause(state && { ...state, ...(!isOfPlacement && { isOwnRun: true }) });
  const run = state || isOfPlacement ? `in a run ${where}` : "in one run";
  const { objective } = missed.miss;
  const bound =
    objective?.metric === "rto" && objective.atMost !== undefined
      ? `; the RTO objective is ${preciseValueText(objective.atMost, "s")}`
      : "";
  return `${capitalised(run)}, ${missClause(missed)}${bound}.`;
}
