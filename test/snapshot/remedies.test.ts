/**
 * Tests that the suggested fixes for a Pending pod are those an operator would choose, and that they take all
 * identical Pending replicas into account.
 */
import { describe, expect, it } from "vitest";
import { describeChanges } from "../../src/snapshot/change-text.ts";
import type { Change } from "../../src/snapshot/changes.ts";
import { Explainer, type Explanation } from "../../src/snapshot/explain.ts";
import { clusterOf, type Json, nodeJson, objectsOf, podJson } from "./support.ts";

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

/** Expects a suggestion that has exactly these changes, records its wording, and returns it. */
function expectSuggestion({ suggestions }: Explanation, ...expected: Partial<Change>[]) {
  const wanted = expected.map((change) => expect.objectContaining(change));
  const suggestion = suggestions.find(
    ({ changes }) =>
      changes.length === wanted.length && changes.every((change, at) => wanted[at].asymmetricMatch(change)),
  );
  expect(suggestion?.changes).toEqual(wanted);
  expect(describeChanges(suggestion?.changes ?? [])).toMatchSnapshot();
  return suggestion;
}

function changesOf({ suggestions }: Explanation): Change[] {
  return suggestions.flatMap(({ changes }) => changes);
}

/** Expects one cause with these names and figures, and records its wording. */
function expectCause({ causes }: Explanation, facts: RegExp): void {
  expect(causes).toEqual([expect.stringMatching(facts)]);
  expect(causes[0]).toMatchSnapshot();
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
    expectCause(found, /^cp-1 .*hostname.* 0 .*control-plane.* 1$/);
    const honor = expectSuggestion(found, { kind: "honorNodeTaints", topologyKey: HOSTNAME });
    expect(found.suggestions[0]).toBe(honor);
    expect(honor?.places).toMatchObject({ pods: 4, of: 4 });
    // The tainted node has no pods, so maxSkew 2 allows two pods on each of the three workers. That schedules
    // three of the four Pending pods.
    const skew = expectSuggestion(found, { kind: "setMaxSkew", topologyKey: HOSTNAME, maxSkew: 2 });
    expect(skew?.places).toMatchObject({ pods: 3, of: 4 });
    const added = expectSuggestion(found, ...Array(4).fill({ kind: "addNode", like: "w-1" }));
    expect(added?.places).toMatchObject({ pods: 4, of: 4 });
    expect(changesOf(found).map(({ kind }) => kind)).not.toContain("removePod");
  });

  it("never gets a suggestion to tolerate a failed node", () => {
    const found = explained([
      nodeJson("a", { zone: "a" }),
      nodeJson("b", { zone: "b" }),
      nodeJson("c", { zone: "c", taints: DEAD }),
      ...replicas(["a", "b", undefined], spread(ZONE)),
    ]);
    expect(found.suggestions.flatMap(({ nodes }) => nodes)).toContain("a");
    const changes = changesOf(found);
    expect(changes).toContainEqual(expect.objectContaining({ kind: "honorNodeTaints" }));
    expect(found.suggestions.map((suggestion) => describeChanges(suggestion.changes)).join()).toContain(
      "repair node c",
    );
    expect(changes.map(({ kind }) => kind)).not.toContain("addToleration");
  });
});

describe("a spread constraint over missing domains", () => {
  it("suggests a node in another zone if there are fewer domains than minDomains", () => {
    const found = explained([
      nodeJson("a-1", { zone: "a" }),
      nodeJson("a-2", { zone: "a" }),
      ...replicas(["a-1", undefined], spread(ZONE, { minDomains: 2 })),
    ]);
    expectCause(found, /^minDomains .* 2 .*zone.* 1 \(a\)/);
    expectSuggestion(found, { kind: "addNode", like: "a-1", labels: { [ZONE]: "another" } });
  });

  it("suggests the label if no node has it", () => {
    const found = explained([
      nodeJson("n-1"),
      nodeJson("n-2"),
      ...replicas([undefined, undefined], spread(ZONE)),
    ]);
    expectCause(found, /topology\.kubernetes\.io\/zone.*topologyKey/);
    expectSuggestion(found, { kind: "labelNodes", key: ZONE });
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
    expectSuggestion(
      found,
      { kind: "movePod", pod: "default/one", from: "g-1", to: "g-3" },
      { kind: "movePod", pod: "default/pair", from: "g-2", to: "g-1" },
    );
    // The 3 nodes have 4 free GPUs together and at most 2 each, and the pod requests 4.
    expectCause(found, /^4 example\.com\/gpu .* 3 .* 2 .* 4$/);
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
