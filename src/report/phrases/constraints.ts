/**
 * Puts the diagnosis of Pending pods and its remedy into one sentence, for `explain`, `schedule` and `plan`. Pods with the same
 * sentence are counted together.
 */
import { NO_REASONS, type PendingReasons, type ReasonCode } from "../../base/metrics/pending-reasons.ts";
import { parseReasons } from "../../base/metrics/reasons-from-messages.ts";
import type { Setting } from "../../base/metrics/settings.ts";
import { bindingOf, type ConstraintKind, kindOfReason } from "../../outages/diagnosis/binding.ts";
import { diagnosePending } from "../../outages/diagnosis/diagnose.ts";
import { moreNodesHelp } from "../../outages/diagnosis/rejections.ts";
import { adviceFor } from "../../remedies/list/list.ts";
import { chainText } from "./roots.ts";

/** The constraint that keeps a number of pods Pending. */
export interface BindingConstraint {
  readonly kind: ConstraintKind;
  readonly code: ReasonCode;
  /** kube-scheduler's reason, such as `Insufficient cpu`. */
  readonly reason: string;
  /** The field of the pod that must change, if there is one. */
  readonly field?: Setting;
  /** The number of pods that it blocks. */
  readonly pods: number;
  /** Whether more nodes of an existing type would help. */
  readonly moreNodesHelp: boolean;
  /** The problem and its remedy, as one sentence without a full stop. */
  readonly text: string;
}

/** Returns the constraints that keep pods Pending. The constraint that blocks the most pods comes first. */
export function constraintsOf(
  pending: Iterable<{ readonly reasons?: PendingReasons | undefined; readonly pods?: number }>,
): BindingConstraint[] {
  const byText = new Map<string, BindingConstraint>();
  for (const { reasons = NO_REASONS, pods = 1 } of pending) {
    const constraint = constraintOf(reasons);
    if (constraint === undefined) continue;
    byText.set(constraint.text, { ...constraint, pods: pods + (byText.get(constraint.text)?.pods ?? 0) });
  }
  return [...byText.values()].sort((a, b) => b.pods - a.pods);
}

/** Returns undefined if the scheduler gave no reason. */
export function constraintOf(reasons: PendingReasons): Omit<BindingConstraint, "pods"> | undefined {
  const binding = bindingOf(reasons);
  // A placement rule comes first, because it would also keep the pod off new or larger nodes.
  const main =
    binding?.reasons.find(({ code }) => code !== "resource" && code !== "pods") ?? binding?.reasons[0];
  if (binding === undefined || main === undefined) return undefined;
  // There is no run whose conditions could lengthen the chain, and the callers name the pods themselves.
  const diagnosis = diagnosePending([], "", reasons);
  return {
    kind: kindOfReason(main),
    code: main.code,
    reason: main.reason,
    ...(diagnosis.field && { field: diagnosis.field.setting }),
    moreNodesHelp: moreNodesHelp(binding),
    text: [chainText(diagnosis.chain), adviceFor(diagnosis)].filter((part) => part !== "").join("; "),
  };
}

/**
 * Like {@link constraintsOf}, for users of the library who have only each pod's last FailedScheduling message, such
 * as the `message` column of pods.csv or the events of a real cluster.
 */
export function bindingConstraints(
  pending: Iterable<{ readonly message: string; readonly pods?: number }>,
): BindingConstraint[] {
  return constraintsOf(
    Array.from(pending, ({ message, pods = 1 }) => ({ reasons: parseReasons(message), pods })),
  );
}
