/**
 * The library's entry point for callers that have only the text of FailedScheduling messages, such as the `message` column
 * of pods.csv or the events of a real cluster. Seatrial's own code passes the scheduler's reasons as data instead.
 */
import { NO_REASONS, type PendingReasons, type ReasonCount } from "../../base/metrics/pending-reasons.js";
import { failureParts } from "../../policies/framework/failure.js";
import { type BindingConstraint, constraintsOf } from "./binding.js";

/**
 * Returns the constraints that keep pods Pending, given each pod's last FailedScheduling message. The
 * constraint that blocks the most pods comes first.
 */
export function bindingConstraints(
  pending: Iterable<{ readonly message: string; readonly pods?: number }>,
): BindingConstraint[] {
  return constraintsOf(
    Array.from(pending, ({ message, pods = 1 }) => ({ reasons: parseReasons(message), pods })),
  );
}

export function parseReasons(message: string): PendingReasons {
  if (message === "") return NO_REASONS;
  const [filters, postFilter] = failureParts(message);
  const [, preemption] = postFilter.split(/(?:^|, )preemption: /);
  return {
    filters: parseCounts(filters),
    preemption: preemption === undefined ? [] : parseCounts(preemption),
  };
}

/**
 * Parses a message of the form "0/N nodes are available: ..." into reasons with node counts. A reason without
 * a count applies to all N nodes.
 */
function parseCounts(text: string): ReasonCount[] {
  const found = /^0\/(\d+) nodes are available: ?(.*?)\.?$/s.exec(text);
  if (found === null) return [{ nodes: 0, reason: text.replace(/\.$/, "") }];
  const all = Number(found[1]);
  return (found[2] ?? "")
    .split(/, (?=\d+ )/)
    .filter((part) => part !== "")
    .map((part) => {
      const [, count, reason = part] = /^(\d+) (.*)$/s.exec(part) ?? [];
      return { nodes: count === undefined ? all : Number(count), reason };
    });
}
