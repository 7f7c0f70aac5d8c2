import type { GroupedRule, Rejection } from "../framework/types.js";

/** Implements {@link GroupedRule.keep} by calling the rule's `filter`. */
export function keepPassing(rule: GroupedRule, nodes: Int32Array, from: number, end: number): number {
  const verdicts = new Array<Rejection | undefined>(end - from).fill(undefined);
  rule.filter?.(nodes.subarray(from, end), end - from, verdicts);
  let kept = from;
  for (let i = from; i < end; i++) if (verdicts[i - from] === undefined) nodes[kept++] = nodes[i] as number;
  return kept;
}
