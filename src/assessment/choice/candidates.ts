/** Joins the assessments of several policies, layouts, variants or months. Their witnesses share a folder. */

import { sumOf } from "../../base/units/lists.js";
import type { ChallengeRecord } from "../challenge/challenge.js";
import type { PlacementFindings, Risk } from "../challenge/risks.js";
import { WITNESS_FOLDER, withDistinctFile } from "../challenge/witness.js";
import type { DecidingDoubt } from "../doubts/findings.js";

export { WITNESS_FOLDER };

export type CandidateEvidence = Omit<ChallengeRecord, "policy">;

export function joinedFindings(all: readonly PlacementFindings[]): PlacementFindings {
  const files = new Set<string>();
  const distinct = <Found extends Risk | DecidingDoubt>(one: Found): Found => ({
    ...one,
    witness: { ...one.witness, file: withDistinctFile(one.witness.file, files) },
  });
  return {
    samples: sumOf(all, ({ samples }) => samples),
    simulations: sumOf(all, ({ simulations }) => simulations),
    risks: all.flatMap(({ risks }) => risks).map(distinct),
    settled: all.flatMap(({ settled = [] }) => settled),
    open: all.flatMap(({ open = [] }) => open),
    deciding: all.flatMap(({ deciding = [] }) => deciding).map(distinct),
    untried: all.flatMap(({ untried }) => untried),
    searches: all.flatMap(({ searches = [] }) => searches),
  };
}

/** Returns undefined if there is none. */
export function joinedEvidence<Part extends Omit<CandidateEvidence, "chosenRuns">>(
  all: readonly Part[],
): Omit<CandidateEvidence, "chosenRuns"> | undefined {
  if (all.length === 0) return undefined;
  const omission = all.find((one) => one.omission !== undefined)?.omission;
  return {
    findings: joinedFindings(all.map(({ findings }) => findings)),
    bases: Object.fromEntries(all.flatMap(({ bases }) => Object.entries(bases))),
    ...(omission && { omission }),
  };
}

/** Marks the risks, and the scenario of their witnesses, as those of a layout, variant or month. It has one policy. */
export function asCandidate<Part extends Pick<CandidateEvidence, "findings" | "bases">>(
  part: Part,
  candidate: string,
  filePrefix: string,
): Part {
  const { risks, deciding = [] } = part.findings;
  const marked = <Found extends Risk | DecidingDoubt>(one: Found): Found => {
    const file = one.witness.file.replace(`${WITNESS_FOLDER}/`, `${WITNESS_FOLDER}/${filePrefix}.`);
    return { ...one, candidate, witness: { ...one.witness, file } };
  };
  return {
    ...part,
    findings: { ...part.findings, risks: risks.map(marked), deciding: deciding.map(marked) },
    bases: Object.fromEntries(Object.values(part.bases).map((base) => [candidate, base])),
  };
}
