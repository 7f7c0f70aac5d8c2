/**
 * Names a change to try for each risk, without simulating it. Only `--try-fixes` does that (assessment/fixes).
 *
 * The candidates are the fixes that prevent the placement (risk-needs.ts), and those for the causes of the first run that was
 * blamed on the risk. The one with the lowest rank that can be written into the user's files is named. For example, if both
 * pods of `web` can be in one centre of a new cluster, it is "spread over zones".
 */

import { present } from "../../base/assert.ts";
import { nameText } from "../../base/words.ts";
import type { OpenedScenario } from "../../experiments/input/open-scenario.ts";
import type { ExposureKind } from "../../outages/placement-kinds.ts";
import { ChangeSet, caveatsOf } from "../../remedies/fixes/change-set.ts";
import { EditedFiles } from "../../remedies/fixes/files.ts";
import type { DiagnosedNeed } from "../../remedies/fixes/fix.ts";
import { FIXES } from "../../remedies/fixes/table.ts";
import { type Remedies, textOf } from "../../remedies/list/remedy.ts";
import { SWITCH_BACK, UNDO_SCALE_DOWN } from "../../remedies/list/risks.ts";
import { needsOf } from "../fixes/needs.ts";
import { kindOfMetric } from "../judgement/harm-kind.ts";
import type { VersionResults } from "../version-results.ts";
import { poolLimitNeeds, raisesMinimumInVain } from "./futile-fixes.ts";
import type { PlacementSearch } from "./placements.ts";
import type { PlacementFindings, RiskFix, SubjectMiss } from "./risks.ts";
import { mergedRisks, type RiskEvidence } from "./witnessed-risks.ts";

const ROLE_KINDS: readonly ExposureKind[] = ["primary", "standby", "syncCopies"];

/** Returns the findings of the search, with a fix for each risk to which one applies. */
export function withFirstFixes({ files, findings, byStartTime }: PlacementSearch): PlacementFindings {
  if (findings.risks.length === 0) return findings;
  const editedFiles = new EditedFiles(files);
  const risks = byStartTime
    .flatMap((search) => search.risks)
    .map((evidence) => ({ ...evidence.risk, fix: firstFix(evidence, editedFiles) }));
  return { ...findings, risks: mergedRisks(risks) };
}

/** The same for the misses of a run whose placement is not to blame. */
export function fixForMisses(
  files: OpenedScenario,
  results: VersionResults,
  misses: readonly SubjectMiss[],
  subject: string,
): RiskFix | null {
  return firstPatchable(needsOfMisses(results, misses), new EditedFiles(files), subject);
}

function firstFix(evidence: RiskEvidence, files: EditedFiles): RiskFix | null {
  if (evidence.blamedTrials.every(({ placement }) => placement.history === "scaleDown"))
    return withoutEdits(UNDO_SCALE_DOWN);
  const fix = firstPatchable(needsOfRisk(evidence), files, evidence.risk.of);
  return fix ?? (hasOnlyMovedRoles(evidence) ? withoutEdits(SWITCH_BACK) : null);
}

function withoutEdits(remedies: Remedies): RiskFix {
  return { changes: [textOf(remedies)], edits: [], caveats: [], simulated: false };
}

function firstPatchable(
  needs: readonly DiagnosedNeed[],
  files: EditedFiles,
  subject: string,
): RiskFix | null {
  const ranked = needs.toSorted((a, b) => FIXES[a.fix].rank - FIXES[b.fix].rank);
  // No change of a manifest helps pods that have no node even before the failure.
  for (const need of [...poolLimitNeeds(ranked), ...ranked])
    for (const alternative of FIXES[need.fix].alternatives) {
      const candidate = new ChangeSet(files).with(need, alternative);
      if (!candidate?.isPatchable() || candidate.hasWorkByHand()) continue;
      if (raisesMinimumInVain(need, files, candidate.files)) continue;
      return describedFix(candidate, subject);
    }
  return null;
}

function needsOfRisk({ risk, blamedTrials }: RiskEvidence): DiagnosedNeed[] {
  const { results, run, misses } = present(blamedTrials[0], "a risk has a trial");
  const { model } = results;
  const ofPlacement = risk.needs.map((need) => ({ ...need, model, run, failures: model.failures }));
  const needs = [...ofPlacement, ...needsOfMisses(results, misses)];
  if (!risk.isEvenlySpread) return needs;
  const spreadAlready = new Set(ofPlacement.map(({ subject }) => subject));
  return needs.filter(({ fix, subject }) => fix !== "spread" || !spreadAlready.has(subject));
}

/** Busy pods refuse a trace of their requests until the end of any run. Nothing here would find out that its fix is in vain. */
function needsOfMisses(results: VersionResults, misses: readonly SubjectMiss[]): DiagnosedNeed[] {
  const needs = misses.flatMap((miss) => needsOf(results, { kind: harmKindOfMiss(miss), of: miss.of }));
  const substantial = needs.filter(({ cause }) => cause === undefined || cause.failedRequests >= 1);
  return substantial.length > 0 ? substantial : needs;
}

function harmKindOfMiss({ objective, harm }: SubjectMiss): "state" | "data" | "requests" {
  if (harm?.kind === "dataLoss") return "data";
  if (harm !== undefined)
    return harm.condition !== undefined || harm.kind === "noRunningPod" ? "state" : "requests";
  if (objective === undefined) return "state";
  return kindOfMetric(objective.metric);
}

function describedFix(candidate: ChangeSet, subject: string): RiskFix {
  const changes = candidate.shown();
  return {
    changes: changes.map(({ of, summary }) =>
      of === undefined || of === nameText(subject) ? summary : `${summary} for ${of}`,
    ),
    edits: candidate.files.fieldEdits(),
    caveats: caveatsOf(changes),
    simulated: false,
  };
}

/** Whether every miss came from a role that a history has moved. */
function hasOnlyMovedRoles({ risk, blamedTrials }: RiskEvidence): boolean {
  return blamedTrials.every(
    ({ placement, culprits }) =>
      placement.history !== "new" &&
      culprits.some(({ of, kind }) => of === risk.of && ROLE_KINDS.includes(kind)),
  );
}
