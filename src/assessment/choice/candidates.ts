/**
 * Joins the challenges of several candidates, such as policies, layouts, variants or months, so that they can be reported
 * as one. Their witnesses are written to the same folder, so each needs a file name of its own.
 */

import { sumOf } from "../../base/units/lists.ts";
import type { ChallengeRecord } from "../challenge/challenge.ts";
import { distinctHistories, type PlacementFindings, type WitnessFile } from "../challenge/risks.ts";
import { distinctUnrestored } from "../challenge/unrestored.ts";
import { WITNESS_FOLDER, withDistinctFile } from "../challenge/witness.ts";

export { WITNESS_FOLDER };

/** What the challenge of one or more candidates has found. */
export type CandidateEvidence = Omit<ChallengeRecord, "policy">;

/** A risk, a deciding doubt or an untried placement. */
export interface Witnessed {
  readonly witness?: WitnessFile;
}

export function withWitnessFile<Finding extends Witnessed>(
  finding: Finding,
  renamed: (file: string) => string,
): Finding {
  const { witness } = finding;
  return witness ? { ...finding, witness: { ...witness, file: renamed(witness.file) } } : finding;
}

export function joinedFindings(parts: readonly PlacementFindings[]): PlacementFindings {
  const takenFiles = new Set<string>();
  const withOwnFile = <Finding extends Witnessed>(finding: Finding): Finding =>
    withWitnessFile(finding, (file) => withDistinctFile(file, takenFiles));
  return {
    samples: sumOf(parts, ({ samples }) => samples),
    ...distinctHistories(parts),
    simulations: sumOf(parts, ({ simulations }) => simulations),
    risks: parts.flatMap(({ risks }) => risks).map(withOwnFile),
    settled: parts.flatMap(({ settled = [] }) => settled),
    open: parts.flatMap(({ open = [] }) => open),
    deciding: parts.flatMap(({ deciding = [] }) => deciding).map(withOwnFile),
    ...(parts.some(({ states }) => states) && {
      states: parts.flatMap(({ states = [] }) => states),
      stateLoads: parts.flatMap(({ stateLoads = [] }) => stateLoads),
    }),
    untried: parts.flatMap(({ untried }) => untried).map(withOwnFile),
    ...distinctUnrestored(parts.flatMap(({ unrestored = [] }) => unrestored)),
    searches: parts.flatMap(({ searches }) => searches),
  };
}

/** Returns undefined if no candidate was challenged. The chosen runs are left out, because each caller numbers them itself. */
export function joinedEvidence<Part extends Omit<CandidateEvidence, "chosenRuns">>(
  parts: readonly Part[],
): Omit<CandidateEvidence, "chosenRuns"> | undefined {
  if (parts.length === 0) return undefined;
  const omission = parts.find((part) => part.omission !== undefined)?.omission;
  return {
    findings: joinedFindings(parts.map(({ findings }) => findings)),
    bases: Object.fromEntries(parts.flatMap(({ bases }) => Object.entries(bases))),
    ...(omission && { omission }),
  };
}

/**
 * Marks the risks and doubts as those of a layout, variant or month, and prefixes the file names of their witnesses. Such a
 * candidate has one policy, so the scenario on which its witnesses are based can be stored under the candidate's name.
 */
export function asCandidate<Part extends Pick<CandidateEvidence, "findings" | "bases">>(
  part: Part,
  candidate: string,
  filePrefix: string,
): Part {
  const { risks, untried, deciding = [] } = part.findings;
  const prefixed = (file: string): string =>
    file.replace(`${WITNESS_FOLDER}/`, `${WITNESS_FOLDER}/${filePrefix}.`);
  const mark = <Finding extends Witnessed>(finding: Finding): Finding =>
    withWitnessFile({ ...finding, candidate }, prefixed);
  return {
    ...part,
    findings: {
      ...part.findings,
      risks: risks.map(mark),
      untried: untried.map(mark),
      deciding: deciding.map(mark),
    },
    bases: Object.fromEntries(Object.values(part.bases).map((base) => [candidate, base])),
  };
}
