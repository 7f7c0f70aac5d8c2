/**
 * Completes the shards that earlier releases wrote of a Study. They are the only runs that cross versions: `merge` refuses
 * the shards of any other experiment from another version, and `--resume` repeats their runs.
 *
 * | Up to | A shard lacks | It is read as |
 * |---|---|---|
 * | 0.1.0 | The Kubernetes version | Unknown |
 * | 0.4.0 | The outcomes of its runs, the challenges, and the metrics before a failure | Unknown, with a warning |
 * | 0.5.0 | `searches`, `needs` and `simulated` in a challenge, and `isMinor` in a reason | Completed below |
 * | 0.6.0 | The placement and the witness of an untried placement | Unknown |
 * | 0.7.0 | The id of a reliance and of a settled doubt | The sentence, by which those releases joined them |
 *
 * What a release did not measure stays unknown, because any value could turn it into a good result. For example, a run without
 * an outcome may have lost data, so it does not get an empty list of reasons.
 *
 * If shards with and without ids are merged, a doubt that one kind has settled leaves the reliances of the other. The answer
 * then keeps that WARN.
 *
 * The tables need no change. Releases have only appended columns, and a missing cell is read like an empty one.
 */

import type { PlacementFindings, Risk, RiskFix } from "../assessment/challenge/risks.ts";
import type { ChallengedVariant } from "../assessment/choice/variants/assess-variants.ts";
import type { SettledDoubt } from "../assessment/doubts/findings.ts";
import type { PolicyOutcome } from "../assessment/judgement/judge.ts";
import type { Reason } from "../assessment/judgement/reasons.ts";
import type { Reliance } from "../assessment/judgement/reliances.ts";
import type { ExperimentHead } from "../experiments/execution/kind.ts";

/** For the runs of a study that requires something, if they have no outcome. */
export const NO_OUTCOME_WARNING =
  "some runs were stored by an earlier version, so the verdict covers only the bounds of the objectives; run them again to check for lost data and lasting outages";

/** Releases up to 0.3.0 started the stored command with `npx`. */
export function migratedHead(head: ExperimentHead): ExperimentHead {
  const { inputs } = head;
  // The manifest may have been edited.
  if (typeof inputs?.command !== "string") return head;
  return { ...head, inputs: { ...inputs, command: inputs.command.replace(/^npx /, "") } };
}

type WithOptional<T, Key extends keyof T> = Omit<T, Key> & Partial<Pick<T, Key>>;

interface StoredRisk extends WithOptional<Omit<Risk, "fix">, "needs"> {
  readonly fix: WithOptional<RiskFix, "simulated"> | null;
}

interface StoredSettledDoubt extends SettledDoubt {
  /** The sentence of the uses that it is about. */
  readonly use?: string;
}

interface StoredFindings extends WithOptional<Omit<PlacementFindings, "risks" | "settled">, "searches"> {
  readonly risks: readonly StoredRisk[];
  readonly settled?: readonly StoredSettledDoubt[];
}

/** An item of placements.json. */
export interface StoredChallenge extends Omit<ChallengedVariant, "findings"> {
  readonly findings: StoredFindings;
}

/** Without `searches`, nothing is known to have been searched. */
export function migratedChallenge(challenge: StoredChallenge): ChallengedVariant {
  const { risks, searches = [], settled, open } = challenge.findings;
  const findings = {
    ...challenge.findings,
    risks: risks.map(migratedRisk),
    searches,
    ...(settled && { settled: settled.map(migratedSettledDoubt) }),
    ...(open && { open: open.map((doubt) => ({ ...doubt, reliance: migratedReliance(doubt.reliance) })) }),
  };
  return { ...challenge, findings };
}

function migratedSettledDoubt({ use, ...doubt }: StoredSettledDoubt): SettledDoubt {
  return use === undefined ? doubt : { ...doubt, id: use };
}

function migratedReliance<Stored extends WithOptional<Reliance, "id">>(reliance: Stored): Stored & Reliance {
  return { ...reliance, id: reliance.id ?? reliance.text };
}

/** Release 0.5.0 simulated every fix that it reported. */
function migratedRisk(risk: StoredRisk): Risk {
  const { needs = [], fix } = risk;
  return { ...risk, needs, fix: fix && { ...fix, simulated: fix.simulated ?? true } };
}

/** Completes an item of the column `outcomeJson`. */
export function migratedOutcome<Outcome extends Pick<PolicyOutcome, "reasons">>(outcome: Outcome): Outcome {
  return outcome.reasons ? { ...outcome, reasons: outcome.reasons.map(migratedReason) } : outcome;
}

/** Release 0.5.0 marked a minor state by listing the Services that would show its harm. */
function migratedReason(reason: Reason): Reason {
  if (reason.kind === "simplification") return migratedReliance(reason);
  return reason.kind === "badState" && "measuredBy" in reason ? { ...reason, isMinor: true } : reason;
}
