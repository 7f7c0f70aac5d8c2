/** Writes the witnesses of risks and doubts into a results folder. */
import { join } from "node:path";
import type { PlacementFindings } from "../../assessment/challenge/risks.ts";
import { type WitnessBases, witnessOf } from "../../assessment/challenge/witness-scenario.ts";
import { WITNESS_FOLDER } from "../../assessment/choice/candidates.ts";
import { present } from "../../base/assert.ts";
import { capitalised } from "../../base/words.ts";
import { portableText } from "../../experiments/results/portable-scenario.ts";
import type { ResultFile, ResultsFolder } from "../../experiments/results/results-folder.ts";
import { unlessSystemError } from "../../experiments/results/system-errors.ts";
import { riskClause } from "../../report/risk-text.ts";

/** The paths in the files are relative to their folder. The witnesses of an earlier result are removed. */
export function witnessFiles(
  findings: PlacementFindings | undefined,
  bases: WitnessBases,
  folder: ResultsFolder,
): ResultFile[] {
  const risks = [
    ...(findings?.risks ?? []).map((one) => ({
      ...one,
      question: `${capitalised(riskClause(one))}. What happens then?`,
    })),
    ...(findings?.untried ?? []).flatMap(({ placement, witness, ...untried }) =>
      placement && witness
        ? { ...untried, witness, question: `${capitalised(riskClause(placement))}. What happens then?` }
        : [],
    ),
    ...(findings?.deciding ?? []).map((one) => ({ ...one, question: `What happens if ${one.worse}?` })),
  ];
  for (const file of folder.recordedIn(WITNESS_FOLDER))
    if (!risks.some(({ witness }) => witness.file === file))
      unlessSystemError(() => folder.removeEarlier(file));
  return risks.map((risk) => {
    const base = present(bases[risk.candidate ?? risk.policy], "a risk is of a policy that has run");
    const comment = `# ${risk.question.replaceAll(/\s/g, " ")}\n#\n# Written by Seatrial. The next result replaces the file, so edit a copy.\n`;
    return {
      file: risk.witness.file,
      chunks: [comment, portableText(witnessOf(risk, base), join(folder.path, WITNESS_FOLDER))],
    };
  });
}
