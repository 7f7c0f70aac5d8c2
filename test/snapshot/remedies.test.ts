/**
 * Tests that the suggested fixes for a Pending pod are those an operator would choose, and that they take all
 * identical Pending replicas into account.
 */
import { describe, expect, it } from "vitest";
import { describeChanges } from "../../src/snapshot/change-text.js";
import { Explainer, type Explanation } from "../../src/snapshot/explain.js";
import { clusterOf, type Json, nodeJson, objectsOf, podJson } from "./support.js";

const ZONE = "topology.kubernetes.io/zone";
const HOSTNAME = "kubernetes.io/hostname";
const CONTROL_PLANE = { key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" };
const DEAD = [
  { key: "node.kubernetes.io/unreachable", effect: "NoSchedule" },
  { key: "node.kubernetes.io/unreachable", effect: "NoExecute" },
];

const spread = (topologyKey: string, more: Json = {}): Json => ({
  topologySpreadConstraints: [
    {
      maxSkew: 1,
      topologyKey,
      whenUnsatisfiable: "DoNotSchedule",
      labelSelector: { matchLabels: { app: "web" } },
      ...more,
    },
  ],
});

/**
 * Builds one pod of a ReplicaSet for each entry of `nodes`. The pod is bound to that node, or Pending if the
 * entry is undefined.
 */
function replicas(nodes: readonly (string | undefined)[], spec: Json): Json[] {
  const owner = { kind: "ReplicaSet", name: "web" };
  return nodes.map((node, index) =>
    podJson(`web-${index}`, { ...(node === undefined ? {} : { node }), owner, labels: { app: "web" }, spec }),
  );
}

function explained(items: readonly Json[]): Explanation {
  const [first] = new Explainer(clusterOf(objectsOf(items))).explainPending();
  if (first === undefined) throw new Error("a pod is pending");
  return first;
}

/**
 * Returns the suggestions as text. If a suggestion would schedule only some of the Pending pods, a count such
 * as "(3 of 4)" is appended.
 */
function remedies({ suggestions }: Explanation): string[] {
  return suggestions.map(({ changes, places }) => {
    const partly =
      places === undefined || places.pods === places.of ? "" : ` (${places.pods} of ${places.of})`;
    return `${describeChanges(changes)}${partly}`;
  });
}

describe("a spread constraint that counts a domain which cannot take pods", () => {
  const workers = ["w-1", "w-2", "w-3"];

  it("gets nodeTaintsPolicy: Honor as its first suggestion, and the tainted node is named", () => {
    const found = explained([
      nodeJson("cp-1", { taints: [CONTROL_PLANE] }),
      ...workers.map((name) => nodeJson(name)),
      ...replicas([...workers, undefined, undefined, undefined, undefined], spread(HOSTNAME)),
    ]);
    expect(found.verdict.kind).toBe("untilRuleChanges");
    expect(found.causes).toEqual([
      `cp-1 counts as a domain of ${HOSTNAME} with 0 matching pods but cannot take a new one (node cp-1 has the taint ${CONTROL_PLANE.key}), so no other domain may have more than 1`,
    ]);
    const texts = remedies(found);
    expect(texts[0]).toBe(`set nodeTaintsPolicy: Honor in the spread constraint over ${HOSTNAME}`);
    // The tainted node has no pods, so maxSkew 2 allows two pods on each of the three workers. That schedules
    // three of the four Pending pods.
    expect(texts).toContain(`set maxSkew: 2 in the spread constraint over ${HOSTNAME} (3 of 4)`);
    expect(texts).toContain("add 4 nodes like w-1");
    expect(texts.join()).not.toContain("remove pod");
  });

  it("never gets a suggestion to tolerate a failed node", () => {
    const found = explained([
      nodeJson("a", { zone: "a" }),
      nodeJson("b", { zone: "b" }),
      nodeJson("c", { zone: "c", taints: DEAD }),
      ...replicas(["a", "b", undefined], spread(ZONE)),
    ]);
    expect(found.suggestions.flatMap(({ nodes }) => nodes)).toContain("a");
    const texts = remedies(found).join("\n");
    expect(texts).toContain("nodeTaintsPolicy: Honor");
    expect(texts).toContain("repair node c");
    expect(texts).not.toContain("a toleration for node.kubernetes.io");
  });
});

describe("a spread constraint over missing domains", () => {
  it("suggests a node in another zone if there are fewer domains than minDomains", () => {
    const found = explained([
      nodeJson("a-1", { zone: "a" }),
      nodeJson("a-2", { zone: "a" }),
      ...replicas(["a-1", undefined], spread(ZONE, { minDomains: 2 })),
    ]);
    expect(found.causes).toEqual([
      `minDomains requires 2 domains of ${ZONE}, but there is 1 (a); add a node in another domain`,
    ]);
    expect(remedies(found)).toContain(`add a node like a-1 in another domain (${ZONE}=another)`);
  });

  it("suggests the label if no node has it", () => {
    const found = explained([
      nodeJson("n-1"),
      nodeJson("n-2"),
      ...replicas([undefined, undefined], spread(ZONE)),
    ]);
    expect(found.causes).toEqual([
      `no node has the label ${ZONE}, which is the topologyKey of a spread constraint`,
    ]);
    expect(remedies(found)).toContain(`add the label ${ZONE} to every node that lacks it`);
  });
});

describe("a lack of free capacity", () => {
  it("is resolved by moving running pods, each to a node on which it fits", () => {
    const gpus = (count: string) => ({ requests: { "example.com/gpu": count } });
    const node = (name: string) => nodeJson(name, { more: { "example.com/gpu": "4" } });
    const found = explained([
      ...["g-1", "g-2", "g-3"].map(node),
      podJson("one", { node: "g-1", ...gpus("1") }),
      podJson("two", { node: "g-1", ...gpus("2") }),
      podJson("pair", { node: "g-2", ...gpus("2") }),
      podJson("three", { node: "g-3", ...gpus("3") }),
      podJson("train", gpus("4")),
    ]);
    // The pod "train" needs all 4 GPUs of a node. Moving "one" to g-3 frees enough of g-1 for "pair", and
    // moving "pair" there empties g-2.
    expect(remedies(found)).toContain(
      "move pod default/one from node g-1 to g-3, and move pod default/pair from node g-2 to g-1",
    );
    expect(found.causes).toEqual([
      "4 example.com/gpu free on these 3 nodes, but at most 2 on any one node; the pod requests 4",
    ]);
  });

  it("is resolved by a higher priority for a DaemonSet pod, which can run on only one node", () => {
    const pin = { key: "metadata.name", operator: "In", values: ["n-1"] };
    const required = { nodeSelectorTerms: [{ matchFields: [pin] }] };
    const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } };
    const found = explained([
      nodeJson("n-1", { pods: "1" }),
      nodeJson("n-2"),
      podJson("web", { node: "n-1" }),
      podJson("agent-n-1", { owner: { kind: "DaemonSet", name: "agent" }, spec: { affinity } }),
    ]);
    const [critical] = found.suggestions.filter(({ evicts }) => evicts !== undefined);
    expect(critical).toMatchObject({
      changes: [{ kind: "setPriority", priorityClassName: "system-node-critical", priority: 2_000_001_000 }],
      evicts: ["default/web"],
      nodes: ["n-1"],
    });
  });
});
