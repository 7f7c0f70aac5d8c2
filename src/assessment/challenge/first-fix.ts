/** Names the first remedy for each risk. Only `--try-fixes` simulates it (assessment/fixes). */

import { nameText } from "../../base/words.js";
import { DATA_METRICS } from "../../experiments/runner/objectives.js";
import { ChangeSet, caveatsOf } from "../../remedies/fixes/change-set.js";
import { EditedFiles } from "../../remedies/fixes/files.js";
import { FIXES } from "../../remedies/fixes/table.js";
import { FIX_RANKS, type Need } from "../../remedies/list/remedy.js";
import { needsOf } from "../fixes/needs.js";
import type { PlacementSearch } from "./placements.js";
import type { PlacementFindings, RiskFix } from "./risks.js";
import type { PlacementTrial } from "./search.js";
import { mergedRisks } from "./witnessed-risks.js";

const SWITCH_BACK: RiskFix = {
  changes: ["move the primary and its standbys back after each failover or upgrade"],
  edits: [],
  caveats: [],
  simulated: false,
};

/** Returns the findings of the search, with a fix for each risk to which one applies. */
export function withFirstFixes({ files, findings, byStartTime }: PlacementSearch): PlacementFindings {
  if (findings.risks.length === 0) return findings;
  const editedFiles = new EditedFiles(files);
  const risks = byStartTime
    .flatMap((search) => search.risks)
    .map(({ risk, blamedTrials }) => ({
      ...risk,
      fix: firstFix(risk.of, risk.needs ?? [], blamedTrials, editedFiles),
    }));
  return { ...findings, risks: mergedRisks(risks) };
}

/** Returns the change that `--try-fixes` would try first, or null. */
function firstFix(
  of: string,
  needs: readonly Need[],
  findings: readonly PlacementTrial[],
  files: EditedFiles,
): RiskFix | null {
  const own = blamedOn(of, findings);
  const [first] = own;
  if (first === undefined) return null;
  const { results, run, misses } = first;
  const { model } = results;
  const diagnosed = misses.flatMap(({ of: subject, objective }) => {
    const kind =
      objective === undefined ? "state" : DATA_METRICS.includes(objective.metric) ? "data" : "requests";
    return needsOf(results, { kind, of: subject });
  });
  const all = [...needs.map((need) => ({ ...need, model, run, failures: model.failures })), ...diagnosed];
  for (const wanted of all.sort((a, b) => FIX_RANKS[a.fix] - FIX_RANKS[b.fix]))
    for (const alternative of FIXES[wanted.fix].alternatives) {
      const candidate = new ChangeSet(files).with(wanted, alternative);
      if (!candidate?.isPatchable()) continue;
      const changes = candidate.shown();
      return {
        changes: changes.map((one) =>
          one.of === undefined || one.of === nameText(of) ? one.summary : `${one.summary} for ${one.of}`,
        ),
        edits: candidate.files.fieldEdits(),
        caveats: caveatsOf(changes),
        simulated: false,
      };
    }
  return areAboutRoles(of, own) ? SWITCH_BACK : null;
}

function blamedOn(of: string, findings: readonly PlacementTrial[]): PlacementTrial[] {
  return findings.filter(({ culprits }) => culprits.some((one) => one.of === of));
}

function areAboutRoles(of: string, findings: readonly PlacementTrial[]): boolean {
  return findings.every(
    ({ placement, culprits }) =>
      placement.history !== "new" &&
      culprits.some((one) => one.of === of && ["primary", "standby", "syncCopies"].includes(one.kind)),
  );
}
