/**
 * Finds the fixes for what only the challenge shows. A risk or a doubt comes with a witness, which is a scenario that misses
 * the objective. The challenge keeps no run of it, so it is simulated again, and diagnosed like any other miss.
 */

import { present } from "../../base/assert.ts";
import type { DiagnosedNeed } from "../../remedies/fixes/fix.ts";
import { listed, type Need, needOf, type Remedies } from "../../remedies/list/remedy.ts";
import {
  keepPodsApart,
  PENDING_BEFORE_FAILURE,
  SWITCH_BACK,
  UNDO_SCALE_DOWN,
} from "../../remedies/list/risks.ts";
import type { AssessedScenario, AssessOptions, ChallengeRecord } from "../assess.ts";
import type { Risk } from "../challenge/risks.ts";
import { FailureTrials } from "../challenge/trials.ts";
import { harmKindOf } from "../judgement/harm-kind.ts";
import { judgeResults } from "../judgement/judge-scenario.ts";
import type { VersionResults } from "../version-results.ts";
import { needsForDoubt } from "./doubt-needs.ts";
import { needsOf } from "./needs.ts";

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

/** `isUnchanged` is set for the user's own files, which are the ones that a report gives its general advice for. */
export async function diagnoseWitnesses(
  { opened, ...version }: Omit<AssessedScenario, "outcomes">,
  challenge: ChallengeRecord | undefined,
  { progressOf: _, ...runner }: AssessOptions,
  isUnchanged: boolean,
): Promise<DiagnosedWitness[]> {
  const { risks = [], deciding = [] } = challenge?.findings ?? {};
  const doubts = deciding.map((doubt) => ({
    ...doubt,
    misses: [doubt.miss],
    history: undefined,
    needs: needsForDoubt(doubt),
    advised: [],
  }));
  const advisedRisks = risks.map((risk) => ({
    ...risk,
    advised: isUnchanged || risk.fix !== null ? advisedNeeds(risk) : [],
  }));
  const trials = new FailureTrials(version, 0, { ...runner, depth: "full", purpose: version.purpose });
  const diagnosed: DiagnosedWitness[] = [];
  for (const { of, misses, history, needs = [], advised, witness } of [...advisedRisks, ...doubts]) {
    const failures = misses.map(({ failure }) => failure);
    // A witness that states no failures of its own is run under the scenario's failure that it misses first.
    const injected = witness.fields.failures
      ? undefined
      : version.compiled.model.failures.find(({ name }) => name === failures[0]);
    const results = await trials.witnessed(opened, witness.fields, injected);
    const { model } = results;
    const run = present(results.runs[0], "a witness has a run");
    const inRun = (need: Need): DiagnosedNeed => ({ ...need, model, run, failures: model.failures });
    diagnosed.push({
      of,
      failures,
      isOfNewCluster: history === "new",
      needs: [...needs.map(inRun), ...outageNeeds(results), ...advised.map(inRun)],
    });
  }
  return diagnosed;
}

/** Returns what a report advises for a risk whose fix has no edits. Only the causes of a run can tell where nodes are missing. */
function advisedNeeds(risk: Risk): Need[] {
  return listed(adviceWithoutEdits(risk))
    .flatMap((remedy) => needOf(remedy, risk.of))
    .filter(({ fix }) => fix !== "nodes");
}

function adviceWithoutEdits({ of, kind, history, fix }: Risk): Remedies {
  if (fix !== null)
    return fix.edits.length > 0 ? "" : history === "scaleDown" ? UNDO_SCALE_DOWN : SWITCH_BACK;
  if (kind === "anyPlacement") return "";
  return kind === "pending" ? PENDING_BEFORE_FAILURE : keepPodsApart(of);
}

function outageNeeds(results: VersionResults): DiagnosedNeed[] {
  return judgeResults(results.whole).reasons.flatMap((reason) => {
    const kind = harmKindOf(reason);
    return kind === undefined ? [] : needsOf(results, { kind, of: reason.of, failure: reason.failure });
  });
}
