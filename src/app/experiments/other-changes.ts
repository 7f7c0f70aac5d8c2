/** Describes the changes that a search for fixes has simulated and does not recommend, and says why it does not. */

import { effectsBetween } from "../../assessment/fixes/effects.ts";
import type { Flaw } from "../../assessment/fixes/flaws.ts";
import { textsOf } from "../../assessment/fixes/improvement.ts";
import type { ScenarioEvidence } from "../../assessment/fixes/scenario-trials.ts";
import type { FixSearchResult } from "../../assessment/fixes/search.ts";
import type { FixTrial } from "../../assessment/fixes/trials.ts";
import type { VersionResults } from "../../assessment/version-results.ts";
import { present } from "../../base/assert.ts";
import type { BlockedOperation } from "../../base/operations.ts";
import type { ChangeSet } from "../../remedies/fixes/change-set.ts";
import type { Improvement, Improvements, UnhelpfulChange } from "../../remedies/improvements/types.ts";

/** Each is compared under the failures under which it was simulated. */
export function otherChanges(
  { trials, stoppedBy }: FixSearchResult<ScenarioEvidence>,
  helpful: readonly FixTrial<ScenarioEvidence>[],
  before: VersionResults,
  allowsUnsafe: boolean,
): UnhelpfulChange[] {
  const simulated = trials.filter(
    ({ candidate, evidence }) =>
      evidence.results &&
      candidate.moves.length > 0 &&
      helpful.every((trial) => trial.candidate.key !== candidate.key),
  );
  return Array.from(Map.groupBy(simulated, ({ candidate }) => candidate.key).values(), (ofCandidate) => {
    const whole = ofCandidate.findLast(
      ({ scope }) => scope.kind === "assessment" || scope.failures === undefined,
    );
    const { candidate, scope, evidence } = present(whole ?? ofCandidate.at(-1), "a group has a trial");
    const failures = whole ? undefined : scope.failures;
    const { better, worse } = effectsBetween(
      before,
      present(evidence.results, "it was simulated"),
      candidate.files.renames,
    );
    const isTried = ({ failure }: Improvement["better"][number]): boolean =>
      failures?.includes(failure ?? "") ?? true;
    const [blocks] = ofCandidate.flatMap(blockedIn);
    return {
      changes: textsOf(candidate),
      better: better.filter(isTried),
      worse: worse.filter(isTried),
      ...(blocks && { blocks }),
      ...(!allowsUnsafe && !candidate.isPatchable() && { isUnsafe: true }),
      // Even a change without a gain can be the first step of a solution.
      ...(!blocks && stoppedBy === "interrupt" && { isUnfinished: true }),
      ...(failures && { screened: { failures, against: [] } }),
    };
  });
}

/** Returns the changes that were tried for an `unsolved` flaw and block an operation, without those of the `solution`. */
export function rejectedChanges(
  trials: readonly FixTrial[],
  unsolved: readonly Flaw[],
  solution: ChangeSet | undefined,
): Improvements["rejected"] {
  const kept = solution ? textsOf(solution) : [];
  const rejected = trials.flatMap((trial) => {
    const [blocks] = blockedIn(trial);
    const { candidate, evidence } = trial;
    const changes = blocks ? textsOf(candidate).filter((text) => !kept.includes(text)) : [];
    // The runs of a scenario do not show a risk, so any candidate may have been tried for one.
    const helps = unsolved.some(({ key }) => evidence.flaws.every((flaw) => flaw.key !== key));
    const isFirstStep = candidate.moves.every(({ wanted }) => wanted.unblocks === undefined);
    return blocks && helps && isFirstStep && changes.length > 0 ? { changes, blocks } : [];
  });
  return [...new Map(rejected.map((entry) => [entry.changes.join(), entry])).values()];
}

function blockedIn({ evidence }: FixTrial): BlockedOperation[] {
  return evidence.flaws.flatMap(({ blocked }) => blocked ?? []);
}
