/** Writes the witnesses of risks into a results folder. */
import { join } from "node:path";
import { present } from "../../base/assert.js";
import type { TopologyTerms } from "../../base/topology-terms.js";
import { capitalised } from "../../base/words.js";
import { type PortableScenario, portableScenario, portableText } from "../../capacity/scenario-file.js";
import { WITNESS_FOLDER, withFields } from "../../challenges/witness.js";
import type { OpenedScenario } from "../../experiments/input/open-scenario.js";
import type { ExperimentInputOptions } from "../../experiments/input/options.js";
import type { ResultFile, ResultsFolder } from "../../experiments/results/results-folder.js";
import { unlessSystemError } from "../../experiments/results/system-errors.js";
import type { Risk } from "../../outages/risks.js";
import { riskClause } from "../../report/risk-text.js";
import { withPoolCount } from "../../scenario/pool-counts.js";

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
    const base = present(bases[risk.policy], "a risk is of a policy that has run");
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

/** The user's scenario with the command's options, by the name of the policy. */
export type WitnessBases = Readonly<Record<string, PortableScenario>>;

export function witnessBases(
  opened: OpenedScenario<ExperimentInputOptions>,
  terms: TopologyTerms | undefined,
): WitnessBases {
  const { parsed, options, policies } = opened;
  const scenario = (options.nodes ?? []).reduce(withPoolCount, parsed.scenario);
  return Object.fromEntries(
    policies.map((policy) => {
      const own = {
        ...opened,
        parsed: { ...parsed, scenario },
        policies: [policy],
        options: { ...options, ...(policies.length > 1 && { policy: [policy.name] }) },
      };
      return [policy.name, portableScenario(own, terms)];
    }),
  );
}
