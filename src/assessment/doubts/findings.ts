/**
 * What the worse readings of the doubts have shown (search.ts), and the reasons that follow from it.
 *
 * A run that relied on a simplification has the reason `simplification`, which gives a WARN. That is the answer without the
 * challenge. {@link withTriedDoubts} corrects it with what the search has found:
 *
 *   finding    the worse reading                                the reasons                       the answer
 *   settled    misses nothing                                   lose that `simplification`        lists an assumption
 *   open       misses nothing, but is no proof                  gain a `simplification`           WARN
 *   deciding   misses something that the scenario meets         gain a `doubt`, with a witness    WARN
 *
 * For example, the runs of the failures `a` and `b` both relied on an unlisted call. Its worse reading holds under `a`, but
 * relies on a further simplification under `b`. The doubt is then settled with `failures: ["a"]` and `isPartial`, and
 * open under `b`. Only `a` loses its reason.
 *
 * The findings are plain data that shards store, and `--json` prints the deciding ones. Their keys are a released format.
 */

import type { SimplificationName } from "../../base/simplification-names.ts";
import type { ScenarioFields } from "../../scenario/schema/scenario.ts";
import type { MeasuredMiss, RiskPlacement, RiskState, WitnessFile } from "../challenge/risks.ts";
import type { Reason } from "../judgement/reasons.ts";
import type { Reliance } from "../judgement/reliances.ts";

/** The lists are absent if no doubt was tried. */
export interface DoubtFindings {
  readonly settled?: readonly SettledDoubt[];
  readonly deciding?: readonly DecidingDoubt[];
  readonly open?: readonly OpenDoubt[];
}

/** Says which uses of a simplification a doubt is about. */
export interface DoubtScope {
  readonly name: SimplificationName;
  /** The id of the uses that it is about. Without it, it is about every use of the simplification. */
  readonly id?: string;
  /** Set if its worse reading says something only about these metrics. */
  readonly metrics?: readonly string[];
}

/** A doubt under whose worse reading nothing new is missed. */
export interface SettledDoubt extends DoubtScope {
  readonly policy: string;
  /** The failures under which that is so. */
  readonly failures: readonly string[];
  /** Set if it needed a trial under a further failure, and is not settled there. */
  readonly isPartial?: true;
}

/** A doubt whose worse reading misses nothing, but relies on a further simplification or keeps a Service from starting. */
export interface OpenDoubt {
  readonly policy: string;
  readonly failure: string;
  readonly reliance: Reliance;
}

/** A doubt under whose worse reading a run has missed an objective that the scenario meets. */
export interface DecidingDoubt extends MeasuredMiss {
  readonly policy: string;
  /** The layout, variant or month, if there are several. */
  readonly candidate?: string;
  readonly name: SimplificationName;
  readonly of: string;
  /** Continues "The objective is met, unless", without a full stop. */
  readonly worse: string;
  /** The field below `spec` in which the user can say what is true. */
  readonly field: string;
  /** Set if the miss takes another state than the written one. */
  readonly state?: RiskState;
  /** Set if the miss needs a placement that the reading's own runs did not have. */
  readonly placement?: RiskPlacement;
  /** The scenario that repeats the miss: its file, and the fields in which it differs from the user's. */
  readonly witness: WitnessFile & { readonly fields: ScenarioFields };
}

/** An answer names only the file of a witness, because its fields can be long. */
export type ReportedDoubt = Omit<DecidingDoubt, "witness"> & { readonly witness: WitnessFile };

/**
 * Returns the reasons of one policy under one failure after the challenge, from those that its runs have given. An
 * undefined `failure` means all failures, which then share their runs. `policy` may be undefined if all findings are of one policy.
 */
export function withTriedDoubts(
  reasons: readonly Reason[],
  { settled = [], deciding = [], open = [] }: DoubtFindings,
  policy: string | undefined,
  failure: string | undefined,
): Reason[] {
  const isOfPolicy = (finding: { readonly policy: string }): boolean =>
    policy === undefined || finding.policy === policy;
  const isOfFailure = (name: string): boolean => failure === undefined || name === failure;

  const settledForPolicy = settled.filter(isOfPolicy);
  const unsettledReasons = reasons.filter(
    (reason) => reason.kind !== "simplification" || !isSettled(reason, settledForPolicy, failure),
  );
  const openReasons = open
    .filter((doubt) => isOfPolicy(doubt) && isOfFailure(doubt.failure))
    .map(({ reliance }): Reason => ({ kind: "simplification", ...reliance }));
  const decidingReasons = deciding
    .filter((doubt) => isOfPolicy(doubt) && isOfFailure(doubt.miss.failure))
    .map(reasonOfDecidingDoubt);
  return [...unsettledReasons, ...openReasons, ...decidingReasons];
}

/** Whether the worse reading of the doubt simulates what the runs relied on, for all the metrics that this can make too good. */
export function isDoubtAbout({ name, id, metrics }: DoubtScope, reliance: Reliance): boolean {
  const isSameUse = name === reliance.name && (id === undefined || id === reliance.id);
  return isSameUse && (metrics === undefined || reliance.metrics.every((metric) => metrics.includes(metric)));
}

export function reportedDoubt(doubt: DecidingDoubt): ReportedDoubt {
  const { fields: _fields, ...witness } = doubt.witness;
  return { ...doubt, witness };
}

/** Without `failure`, the reliance stands for the runs of all failures, and must be settled under each of them. */
function isSettled(
  reliance: Reliance,
  settled: readonly SettledDoubt[],
  failure: string | undefined,
): boolean {
  const doubts = settled.filter((doubt) => isDoubtAbout(doubt, reliance));
  if (failure !== undefined) return doubts.some(({ failures }) => failures.includes(failure));
  return doubts.length > 0 && doubts.every(({ isPartial }) => !isPartial);
}

/** ../judgement/reasons.ts gives the kind `doubt` the result WARN. It is never a FAIL, because the worse reading is a guess. */
function reasonOfDecidingDoubt(doubt: DecidingDoubt): Reason {
  const { policy: _policy, candidate: _candidate, ...details } = reportedDoubt(doubt);
  return { kind: "doubt", ...details };
}
