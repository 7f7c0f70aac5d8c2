import { failureParts } from "../../../src/base/metrics/reasons-from-messages.ts";

/** Normalises messages that differ between patch releases of Kubernetes v1.34. */

const TAINT = /^node\(s\) had untolerated taint \{.*\}$/;

/**
 * Converts a FailedScheduling message to the format of v1.34.2 and later, which omits taint names and so
 * counts nodes with different taints together. The simulator names the taints, as v1.34.1 does.
 */
export function withoutTaintNames(message: string): string {
  const [refusals, postFilter] = failureParts(message);
  const [, head, reasons] = /^(0\/\d+ nodes are available: )(.*)\.$/.exec(refusals) ?? [];
  if (head === undefined || reasons === undefined || !refusals.includes("untolerated taint")) return message;
  const counts = new Map<string, number>();
  for (const counted of reasons.split(", ")) {
    const [count = "", ...words] = counted.split(" ");
    const reason = words.join(" ").replace(TAINT, "node(s) had untolerated taint(s)");
    counts.set(reason, (counts.get(reason) ?? 0) + Number(count));
  }
  const parts = Array.from(counts, ([reason, count]) => `${count} ${reason}`).sort();
  return `${head}${parts.join(", ")}.${postFilter === "" ? "" : ` ${postFilter}`}`;
}
