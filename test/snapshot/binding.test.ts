/**
 * Tests how kube-scheduler's FailedScheduling messages are parsed to find the constraint that keeps a pod
 * Pending.
 */

import { describe, expect, it } from "vitest";
import { parseReasons } from "../../src/base/metrics/reasons-from-messages.ts";
import { bindingConstraints } from "../../src/report/phrases/constraints.ts";

const TAINTED = "1 node(s) had untolerated taint {dedicated: gpu}";

describe("parsing a FailedScheduling message", () => {
  it("separates the Filter reasons from the preemption part", () => {
    // Verbatim from kube-scheduler.
    const message = `0/5 nodes are available: ${TAINTED}, 4 Insufficient cpu. preemption: 0/5 nodes are available: 5 Preemption is not helpful for scheduling.`;
    expect(parseReasons(message).filters).toEqual([
      { nodes: 1, code: "taint", reason: TAINTED.slice(2), taint: { key: "dedicated", value: "gpu" } },
      { nodes: 4, code: "resource", reason: "Insufficient cpu", resource: "cpu" },
    ]);
  });

  it("applies a reason without a count to every node", () => {
    // Verbatim from kube-scheduler.
    const message = "0/3 nodes are available: pod has unbound immediate PersistentVolumeClaims. not found";
    expect(parseReasons(message).filters[0]?.nodes).toBe(3);
  });
});

describe("the blocking constraint", () => {
  // Verbatim from kube-scheduler.
  it.each([
    [`${TAINTED}, 4 Insufficient cpu`, "resource", true],
    ["3 Insufficient nvidia.com/gpu", "resource", true],
    ["1 Too many pods, 2 node(s) didn't satisfy plugin(s) [NodeAffinity]", "pods", true],
    [
      "1 node(s) had untolerated taint {a: }, 3 node(s) didn't match pod topology spread constraints",
      "spread",
      false,
    ],
    ["3 node(s) didn't match pod topology spread constraints (missing required label)", "label", false],
    ["30 node(s) didn't match Pod's node affinity/selector", "nodeSelector", false],
    ["2 node(s) didn't match pod anti-affinity rules", "antiAffinity", true],
    ["1 node(s) were unschedulable, 2 node(s) didn't match PersistentVolume's node affinity", "volume", true],
    ["2 node(s) had untolerated taint {node.kubernetes.io/unreachable: }", "taint", false],
  ])('of "%s" is %s', (reasons, kind, moreNodesHelp) => {
    const [binding] = bindingConstraints([{ message: `0/9 nodes are available: ${reasons}.` }]);
    expect(binding).toMatchObject({ kind, moreNodesHelp, pods: 1 });
  });

  it("is not cpu if a spread constraint would reject the full nodes anyway", () => {
    // Verbatim from kube-scheduler.
    const message = (afterPreemption: string) =>
      `0/60 nodes are available: 22 ${TAINTED.slice(2)}, 2 Insufficient cpu, 36 node(s) didn't match pod topology spread constraints. preemption: 0/60 nodes are available: 22 Preemption is not helpful for scheduling, ${afterPreemption}.`;
    const kindOf = (afterPreemption: string) =>
      bindingConstraints([{ message: message(afterPreemption) }])[0]?.kind;
    expect(kindOf("38 node(s) didn't match pod topology spread constraints")).toBe("spread");
    const unknown =
      "36 node(s) didn't match pod topology spread constraints, 2 No preemption victims found for incoming pod";
    expect(kindOf(unknown)).toBe("resource");
  });

  it("is reported with its number of pods, largest first", () => {
    const of = (reason: string) => ({ message: `0/2 nodes are available: 2 ${reason}.` });
    const cpu = of("Insufficient cpu");
    const found = bindingConstraints([of("Insufficient memory"), cpu, cpu, { message: "" }]);
    expect(found.map(({ reason, pods }) => [reason, pods])).toEqual([
      ["Insufficient cpu", 2],
      ["Insufficient memory", 1],
    ]);
  });
});
