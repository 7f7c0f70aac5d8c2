/** Writes the witnesses of risks into a results folder. */
import { join } from "node:path";
import { present } from "../../base/assert.js";
import { capitalised } from "../../base/words.js";
import { WITNESS_FOLDER, withFields } from "../../challenges/witness.js";
import { type PortableScenario, portableText } from "../../experiments/results/portable-scenario.js";
import type { ResultFile, ResultsFolder } from "../../experiments/results/results-folder.js";
import { unlessSystemError } from "../../experiments/results/system-errors.js";
import type { Risk } from "../../outages/risks.js";
import { riskClause } from "../../report/risk-text.js";

/** The paths in the files are relative to their folder. The witnesses of an earlier result are removed. */
export function witnessFiles(
  risks: readonly Risk[],
  bases: WitnessBases,
  folder: ResultsFolder,
): ResultFile[] {
  for (const file of folder.recordedIn(WITNESS_FOLDER))
    if (!risks.some(({ witness }) => witness.file === file))
      unlessSystemError(() => folder.removeEarlier(file));
  return risks.map((risk) => {
    const base = present(bases[risk.candidate ?? risk.policy], "a risk is of a policy that has run");
    const { spec, ...head } = withFields(base.scenario, risk.witness.fields);
    // With the same name, its run would replace the results that it belongs to.
    const scenario = {
      ...head,
      metadata: { name: `${head.metadata.name.replace(/-risk$/, "").slice(0, 58)}-risk` },
      spec,
    };
    const comment = `# ${capitalised(riskClause(risk))}. What happens then?\n#\n# Written by Seatrial. The next result replaces the file, so edit a copy.\n`;
    return {
      file: risk.witness.file,
      chunks: [comment, portableText({ ...base, scenario }, join(folder.path, WITNESS_FOLDER))],
    };
  });
}

/** The user's scenario with the command's options, by the name of the policy or candidate. */
export type WitnessBases = Readonly<Record<string, PortableScenario>>;
