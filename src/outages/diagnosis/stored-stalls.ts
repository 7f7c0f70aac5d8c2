/** Results stored by older versions have no waits. The conditions of the workload's pods stand in for them. */
import type { ConditionRow } from "../../base/metrics/conditions.js";
import { type WaitReason, waitOfCondition, waitsAt } from "../../base/metrics/wait-reasons.js";
import type { RunConditions } from "./run-conditions.js";

export function withStoredStall(row: ConditionRow, conditions: RunConditions): ConditionRow {
  const { of, fromUs, untilUs } = row;
  const during = conditions.during(row, of);
  const { rollout, total = 0, nodes } = during.find(({ condition }) => condition === "rollOut")?.facts ?? {};
  const { waitsFor = "creation", zeroMaxUnavailable: value } = rollout ?? {};
  const who = { of, part: "pods" } as const;
  const waitFor = (reason: WaitReason) => ({ who, fromUs, untilUs, reason });
  // A controller that creates no pod can be in back-off after a condition that has ended.
  const rows = waitsFor === "creation" && !nodes ? conditions.overlapping(row, of) : during;
  const obstacles = ["api", "deletion", "oldPods"].includes(waitsFor) ? [] : rows;
  const reasons = obstacles.flatMap((one) => waitOfCondition(one)?.reason ?? []);
  if (nodes !== undefined && waitsFor !== "deletion") reasons.push({ kind: "lostNode", node: nodes });
  const own = waitFor({
    kind: "rollout",
    waitsFor,
    ...(value && { zeroMaxUnavailable: { value, replicas: total } }),
  });
  const stall = { atUs: fromUs, waits: [own, ...waitsAt(reasons.map(waitFor), who, fromUs)] };
  return { ...row, facts: { ...rows.find(({ facts }) => facts?.pending)?.facts, stall } };
}
