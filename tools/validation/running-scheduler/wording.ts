/** Where the words of one release of Kubernetes v1.34 differ from those of another. */
import { failureParts } from "../../../src/policies/framework/failure.js";

const TAINT = /^node\(s\) had untolerated taint \{.*\}$/;

/**
 * A FailedScheduling message as v1.34.2 and later write it: they name no taint, so that nodes with different ones are counted
 * together. Ours names them, as v1.34.1 does.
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
