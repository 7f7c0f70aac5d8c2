/** Joins the challenges of several layouts or variants into one list of risks, and one folder of witnesses. */

import { sumOf } from "../../base/units/lists.js";
import { ofCandidate } from "../../challenges/witness.js";
import type { ResultFile, ResultsFolder } from "../../experiments/results/results-folder.js";
import { type ReportedFindings, type Risk, reportedRisk } from "../../outages/risks.js";
import type { ChallengedScenario } from "./challenge.js";
import { witnessFiles } from "./witness-files.js";

/** It was challenged under one policy. */
export interface ChallengedCandidate extends Omit<ChallengedScenario, "chosenRuns"> {
  readonly name: string;
  readonly filePrefix: string;
}

export function candidateFindings(candidates: readonly ChallengedCandidate[]): ReportedFindings {
  const all = candidates.map(({ findings }) => findings);
  return {
    samples: sumOf(all, ({ samples }) => samples),
    simulations: sumOf(all, ({ simulations }) => simulations),
    risks: candidates.flatMap(risksOf).map(reportedRisk),
    untried: all.flatMap(({ untried }) => untried),
  };
}

export function candidateWitnesses(
  candidates: readonly ChallengedCandidate[],
  folder: ResultsFolder,
): ResultFile[] {
  const all = candidates.flatMap(({ name, bases }) =>
    Object.values(bases).map((base) => [name, base] as const),
  );
  return witnessFiles(candidates.flatMap(risksOf), Object.fromEntries(all), folder);
}

function risksOf({ name, filePrefix, findings }: ChallengedCandidate): Risk[] {
  return findings.risks.map((risk) => ofCandidate(risk, name, filePrefix));
}
