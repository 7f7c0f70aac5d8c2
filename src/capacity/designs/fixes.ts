/** Applies remedies of `--try-fixes` to the scenario of a design. They change settings that no design chooses, and no manifests. */

import { type HarmToFix, needsOf } from "../../assessment/fixes/needs.ts";
import { versionResults } from "../../assessment/version-results.ts";
import type { CompactRun } from "../../base/metrics/replication.ts";
import type { ScenarioModel } from "../../cluster/model/model.ts";
import type { RunOutcome } from "../../experiments/runner/runs.ts";
import { ChangeSet, type Move } from "../../remedies/fixes/change-set.ts";
import { EditedFiles } from "../../remedies/fixes/files.ts";
import type { DiagnosedNeed } from "../../remedies/fixes/fix.ts";
import type { FixName } from "../../remedies/list/remedy.ts";
import type { Scenario } from "../../scenario/schema/scenario.ts";
import type { DesignBasis } from "./basis.ts";

const DESIGN_FIXES: readonly FixName[] = [
  "shorterTtl",
  "fasterChecks",
  "serviceCheck",
  "rerouting",
  "parallelSteps",
  "failsafe",
  "fasterFailover",
  "gracePeriod",
  "tolerations",
];

/** A design chooses the replication of its stores, but not that of the `copies` in `spec.data`. */
export function isDesignFix({ fix, subject, model }: DiagnosedNeed): boolean {
  if (fix !== "syncReplication") return DESIGN_FIXES.includes(fix);
  return model.data?.some(({ of, source }) => of === subject && source !== undefined) === true;
}

/** More nodes change a design's runbooks, so each proposal is asked again. */
export function withFixes(scenario: Scenario, moves: readonly Move[], { opened }: DesignBasis): ChangeSet {
  const document = { ...opened.parsed.document, data: scenario };
  const files = new EditedFiles({ ...opened, parsed: { ...opened.parsed, scenario, document } }, []);
  return moves.reduce(
    (one, { wanted, alternative }) => one.with(wanted, alternative) ?? one,
    new ChangeSet(files),
  );
}

/** `waitsForCapacity` is true if an RTO also bounds the wait for the required capacity, during which no request need fail. */
export function needsIn(compiled: ScenarioModel, runs: readonly RunOutcome<CompactRun>[]) {
  return (harm: HarmToFix, waitsForCapacity: boolean): DiagnosedNeed[] => {
    const results = versionResults({ compiled, objectives: [] }, runs, true);
    const [{ model }, run] = [results, results.runs[0]];
    const eviction: DiagnosedNeed[] =
      run && waitsForCapacity
        ? [{ fix: "tolerations", subject: "", model, run, failures: model.failures }]
        : [];
    return [...needsOf(results, harm), ...eviction].filter(isDesignFix);
  };
}
