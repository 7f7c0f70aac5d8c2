/**
 * Makes the label that stands at the top of every answer about a scenario or a plan.
 *
 * A judgement has one of six results (judgement/reasons.ts), but a user who must act needs only three words: PASS, WARN and
 * FAIL. A PASS also promises that the answer does not rest on a lucky placement. An answer that lacks some of its challenge
 * therefore says MET instead. A WARN and a FAIL stay, because what the runs have shown is true without the challenge too.
 * A challenge that was stopped, or that has skipped a variant, gives a WARN already in the judgement (`UnchallengedCause`).
 *
 * For example, every run recovers within the objective, so the result is `met` and the label is PASS. With `--no-challenge`,
 * the status is still `pass`, but the label is MET. If the challenge adds the reason `atRisk`, the result is `warn`, and the
 * label is WARN.
 *
 * The exit code does not follow from the label alone; see exit-code.ts.
 */

import type { Judgement } from "./judgement/judge.ts";
import { type JudgedResult, RESULTS, type Reason, type ReasonKind } from "./judgement/reasons.ts";

/** It is shown in capitals. `none` shows no label. */
export type VerdictStatus = "pass" | "warn" | "fail" | "none";

const STATUS_BY_RESULT: Readonly<Record<JudgedResult, VerdictStatus>> = {
  missed: "fail",
  // The runs cannot show that the bound holds, so the requirement cannot be called met.
  undecided: "fail",
  untested: "warn",
  warn: "warn",
  met: "pass",
  // Nothing is required, and no reason counts without a requirement.
  none: "none",
};

/** The keys are released, in the JSON of an answer and in the library. */
export interface Label {
  /** Without the challenge, it is that of the scenario's own runs. */
  readonly status: VerdictStatus;
  /**
   * An override, such as `MET` or `1 OF 3 FAIL`, which is shown instead of the status. It is usually absent, and the label is
   * then the status in capitals.
   */
  readonly label?: string;
  /**
   * False if something that was not tried could change the status: another placement, or a failure that `--failure` has left
   * out. `UnchallengedCause` lists the causes. It is true for an answer that needed no challenge.
   */
  readonly challenged: boolean;
}

const MET = "MET";

/** `omission` is undefined if the answer had its whole challenge, or needed none. */
export function labelOf(
  judgement: Pick<Judgement, "result">,
  omission: Reason<"unchallenged"> | undefined,
): Label {
  const status = statusOf(judgement);
  const challenged = omission === undefined;
  return status === "pass" && !challenged ? { status, label: MET, challenged } : { status, challenged };
}

export function statusOf({ result }: Pick<Judgement, "result">): VerdictStatus {
  return STATUS_BY_RESULT[result];
}

export function fails(judgement: Pick<Judgement, "result">): boolean {
  return statusOf(judgement) === "fail";
}

export function worseStatusFirst(a: VerdictStatus, b: VerdictStatus): number {
  const order = RESULTS.map((result) => STATUS_BY_RESULT[result]);
  return order.indexOf(a) - order.indexOf(b);
}

/**
 * Replaces the FAIL of a comparison in which only some candidates miss an objective. A bare FAIL would seem to be about the
 * candidate that the headline recommends.
 */
export function partialFailLabel(missingCount: number, candidateCount: number): Pick<Label, "label"> {
  const isPartial = missingCount > 0 && missingCount < candidateCount;
  return isPartial ? { label: `${missingCount} OF ${candidateCount} FAIL` } : {};
}

/** The label that a scenario has with a fix. A fix that has a reason against it with another seed is no PASS. */
export function fixLabelOf({ status, label }: Label, hasReasonWithOtherSeed: boolean): string {
  if (status === "pass" && hasReasonWithOtherSeed) return "WARN";
  return label ?? status.toUpperCase();
}

/** The first row whose kind is among the reasons gives the label. The order is released, and differs from the reasons' ranks. */
const PLAN_LABELS: readonly { readonly kind: ReasonKind; readonly label: string }[] = [
  { kind: "interrupted", label: "INTERRUPTED" },
  { kind: "refuted", label: "NOT CONFIRMED" },
  { kind: "infeasible", label: "NOT ENOUGH" },
  { kind: "uncountedPods", label: "MAY BE TOO SMALL" },
  { kind: "blockedDrain", label: "DRAIN BLOCKED" },
  { kind: "unsimulated", label: "NOT SIMULATED" },
];

/** The label that the library and needs.csv give a plan. The terminal and the report show that of {@link labelOf}. */
export function planLabelOf({ result, reasons }: Judgement, challenged = true): string | undefined {
  if (result === "met") return challenged ? "CONFIRMED" : MET;
  const kinds = new Set(reasons.map(({ kind }) => kind));
  return PLAN_LABELS.find(({ kind }) => kinds.has(kind))?.label;
}
