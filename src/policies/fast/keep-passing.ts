import type { Rejection } from "../framework/decision.ts";
import type { GroupedRule } from "./grouped-rule.ts";

/**
 * Compacts `nodes[from..end)` to the nodes that pass the plugin's batch `filter`, and returns the new end.
 * This is a generic implementation of {@link GroupedRule.keep}.
 */
export function keepPassing(rule: GroupedRule, nodes: Int32Array, from: number, end: number): number {
  const verdicts = new Array<Rejection | undefined>(end - from).fill(undefined);
  rule.filter?.(nodes.subarray(from, end), end - from, verdicts);
  let kept = from;
  for (let i = from; i < end; i++) if (verdicts[i - from] === undefined) nodes[kept++] = nodes[i] as number;
  return kept;
}
