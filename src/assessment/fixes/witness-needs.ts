/**
 * Finds the fixes for what only the challenge shows. A risk or a doubt comes with a witness, which is a scenario that misses
 * the objective. The challenge keeps no run of it, so it is simulated again, and diagnosed like any other miss.
 */

import { present } from "../../base/assert.js";
import type { DiagnosedNeed } from "../../remedies/fixes/fix.js";
import { needsForDoubt } from "../../remedies/list/doubts.js";
import type { AssessedScenario, AssessOptions, ChallengeRecord } from "../assess.js";
import { FailureTrials } from "../challenge/trials.js";
import { harmKindOf } from "../judgement/harm-kind.js";
import { judgeResults } from "../judgement/judge-scenario.js";
import type { VersionResults } from "../version-results.js";
import { needsOf } from "./needs.js";

export interface DiagnosedWitness {
  /** The subject of the risk or doubt. */
  readonly of: string;
  /** The failures under which an objective is missed. */
  readonly failures: readonly string[];
  /** Whether it is a placement that a new cluster can get, without any history. */
  readonly isOfNewCluster: boolean;
  /** The fixes that prevent the placement come before those for the outage on it. */
  readonly needs: readonly DiagnosedNeed[];
}

export async function diagnoseWitnesses(
  { opened, ...version }: Omit<AssessedScenario, "outcomes">,
  challenge: ChallengeRecord | undefined,
  { progressOf: _, ...runner }: AssessOptions,
): Promise<DiagnosedWitness[]> {
  const { risks = [], deciding = [] } = challenge?.findings ?? {};
  const doubts = deciding.map((doubt) => ({
    ...doubt,
    misses: [doubt.miss],
    history: undefined,
    needs: needsForDoubt(doubt),
  }));
  const trials = new FailureTrials(version, 0, { ...runner, depth: "full", purpose: version.purpose });
  const diagnosed: DiagnosedWitness[] = [];
  for (const { of, misses, history, needs = [], witness } of [...risks, ...doubts]) {
    const failures = misses.map(({ failure }) => failure);
    // A witness that states no failures of its own is run under the scenario's failure that it misses first.
    const injected = witness.fields.failures
      ? undefined
      : version.compiled.model.failures.find(({ name }) => name === failures[0]);
    const results = await trials.witnessed(opened, witness.fields, injected);
    const { model } = results;
    const run = present(results.runs[0], "a witness has a run");
    const placementNeeds = needs.map((need) => ({ ...need, model, run, failures: model.failures }));
    diagnosed.push({
      of,
      failures,
      isOfNewCluster: history === "new",
      needs: [...placementNeeds, ...outageNeeds(results)],
    });
  }
  return diagnosed;
}

function outageNeeds(results: VersionResults): DiagnosedNeed[] {
  return judgeResults(results.whole).reasons.flatMap((reason) => {
    const kind = harmKindOf(reason);
    return kind === undefined ? [] : needsOf(results, { kind, of: reason.of, failure: reason.failure });
  });
}
