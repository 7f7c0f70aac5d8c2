/** Joins the assessments of several policies, layouts, variants or months. Their witnesses share a folder. */

import { sumOf } from "../base/units/lists.js";
import { WITNESS_FOLDER, withDistinctFile } from "../challenges/witness.js";
import type { PlacementFindings, Risk } from "../outages/risks.js";
import type { Assessment } from "./assess.js";

export { WITNESS_FOLDER };

export type Evidence = Omit<Assessment, "policy">;

export function joinedFindings(all: readonly PlacementFindings[]): PlacementFindings {
  const files = new Set<string>();
  return {
    samples: sumOf(all, ({ samples }) => samples),
    simulations: sumOf(all, ({ simulations }) => simulations),
    risks: all
      .flatMap(({ risks }) => risks)
      .map((risk) => ({
        ...risk,
        witness: { ...risk.witness, file: withDistinctFile(risk.witness.file, files) },
      })),
    untried: all.flatMap(({ untried }) => untried),
    searches: all.flatMap(({ searches = [] }) => searches),
  };
}

/** Returns undefined if there is none. */
export function joined<Part extends Omit<Evidence, "chosenRuns">>(
  all: readonly Part[],
): Omit<Evidence, "chosenRuns"> | undefined {
  if (all.length === 0) return undefined;
  const omission = all.find((one) => one.omission !== undefined)?.omission;
  return {
    findings: joinedFindings(all.map(({ findings }) => findings)),
    bases: Object.fromEntries(all.flatMap(({ bases }) => Object.entries(bases))),
    ...(omission && { omission }),
  };
}

/** Marks the risks, and the scenario of their witnesses, as those of a layout, variant or month. It has one policy. */
export function asCandidate<Part extends Pick<Evidence, "findings" | "bases">>(
  part: Part,
  candidate: string,
  filePrefix: string,
): Part {
  const marked = ({ witness, ...risk }: Risk): Risk => {
    const file = witness.file.replace(`${WITNESS_FOLDER}/`, `${WITNESS_FOLDER}/${filePrefix}.`);
    return { ...risk, candidate, witness: { ...witness, file } };
  };
  return {
    ...part,
    findings: { ...part.findings, risks: part.findings.risks.map(marked) },
    bases: Object.fromEntries(Object.values(part.bases).map((base) => [candidate, base])),
  };
}
