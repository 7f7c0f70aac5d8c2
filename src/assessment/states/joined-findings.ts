/** Joins what the challenge has found in several states, so that the user reads each weakness once, and the worst first. */

import { type Challenge, decidingMisses, type Risk } from "../challenge/risks.ts";
import { distinctMisses } from "../challenge/witnessed-risks.ts";
import { joinedFindings } from "../choice/candidates.ts";
import { isSameMiss } from "./state-runs.ts";

/** A subject that the own runs of a state let down needs no further risk for a placement in it, but gains its misses. */
export function withPlacementRisks(ofOwnRuns: readonly Risk[], ofPlacements: readonly Risk[]): Risk[] {
  const extended = ofOwnRuns.map((risk) => {
    const parts = [risk, ...ofPlacements.filter(({ of }) => of === risk.of)];
    return {
      ...risk,
      misses: distinctMisses(parts.map(({ misses, history }) => ({ misses, placement: { history } }))),
    };
  });
  return [...extended, ...ofPlacements.filter(({ of }) => !ofOwnRuns.some((risk) => risk.of === of))];
}

/** `found` is the challenge in one further state. Its risks and doubts are left out where `earlier` says as much. */
export function joinedChallenges(earlier: Challenge, found: Challenge): Challenge {
  const { risks, untried, deciding = [] } = earlier;
  const added = {
    ...found,
    risks: found.risks.filter((risk) => addsMiss(risk, risks)),
    untried: found.untried.filter(({ of }) => ![...untried, ...risks].some((known) => known.of === of)),
    deciding: (found.deciding ?? []).filter(({ name }) => !deciding.some((known) => known.name === name)),
    // Whether a row was searched is a question about the scenario as it is written.
    searches: [],
  };
  const all = joinedFindings([earlier, added]);
  return {
    ...all,
    risks: all.risks.toSorted((a, b) => gravityOf(b) - gravityOf(a)),
    chosenRuns: [...earlier.chosenRuns, ...found.chosenRuns],
  };
}

function addsMiss(risk: Risk, known: readonly Risk[]): boolean {
  const asGrave = known
    .filter((other) => gravityOf(other) >= gravityOf(risk))
    .flatMap(({ misses }) => misses);
  return risk.misses.some((miss) => !asGrave.some((other) => isSameMiss(other, miss)));
}

/** A risk that decides the verdict outranks one that a new cluster has, and that outranks one that takes a history. */
function gravityOf(risk: Risk): number {
  return Number(decidingMisses(risk).length > 0) + Number(risk.history === "new");
}
