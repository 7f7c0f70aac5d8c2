/** Decides whose placements a comparison of layouts challenges, and joins the findings. */

import { WITNESS_FOLDER } from "../../challenges/witness.js";
import type { ResultFile, ResultsFolder } from "../../experiments/results/results-folder.js";
import { rankLayouts, withWorstLosses } from "../../outages/choices/layout-ranking.js";
import type { LayoutsView } from "../../outages/choices/layouts-view.js";
import { type ReportedFindings, type Risk, reportedRisk } from "../../outages/risks.js";
import type { ChallengedScenario } from "./challenge.js";
import { witnessFiles } from "./witness-files.js";

/** By the name of the layout. */
export type LayoutChallenges = ReadonlyMap<string, ChallengedScenario>;

/**
 * Returns the next layout to challenge. A challenge can cost the winner its place, so `view` must include those that are
 * `done`. With `needsAll`, the result of every layout decides the exit code.
 */
export function nextToChallenge(
  view: LayoutsView,
  done: LayoutChallenges,
  needsAll: boolean,
): string | undefined {
  const { chosen, ranked } = rankLayouts(withWorstLosses(view));
  return (needsAll ? ranked : chosen).find(({ name }) => !done.has(name))?.name;
}

/** The risks of the best layout come first. */
export function layoutFindings(challenges: LayoutChallenges, view: LayoutsView): ReportedFindings {
  const all = Array.from(challenges.values(), ({ findings }) => findings);
  return {
    samples: all.reduce((sum, { samples }) => sum + samples, 0),
    simulations: all.reduce((sum, { simulations }) => sum + simulations, 0),
    risks: rankLayouts(view).ranked.flatMap(({ name }) => risksOf(name, challenges).map(reportedRisk)),
    untried: all.flatMap(({ untried }) => untried),
  };
}

export function layoutWitnesses(challenges: LayoutChallenges, folder: ResultsFolder): ResultFile[] {
  const risks = [...challenges.keys()].flatMap((name) => risksOf(name, challenges));
  const bases = [...challenges].flatMap(([name, own]) =>
    Object.values(own.bases).map((base) => [name, base] as const),
  );
  return witnessFiles(risks, Object.fromEntries(bases), folder);
}

function risksOf(layout: string, challenges: LayoutChallenges): Risk[] {
  return (challenges.get(layout)?.findings.risks ?? []).map(({ witness, ...risk }) => ({
    ...risk,
    layout,
    witness: { ...witness, file: witness.file.replace(`${WITNESS_FOLDER}/`, `${WITNESS_FOLDER}/${layout}.`) },
  }));
}
