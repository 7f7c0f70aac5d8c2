/** A proof by counting is compared with a search over all placements of the other pods. */
import { range } from "d3-array";
import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../src/engine/random.ts";
import { Counting } from "../../src/placement/counting.ts";
import { clusterOf, type Json, nodeJson, objectsOf, type PodJson, podJson } from "../snapshot/support.ts";

type Amounts = readonly [cpu: number, memoryGi: number];

const requesting = ([cpu, memory]: Amounts) => ({ cpu: `${cpu}`, memory: `${memory}Gi` });

/** Returns a function that says whether the pod `last` is proven to fit without these nodes. */
function proofFor(nodes: readonly Json[], pods: readonly Json[]) {
  const cluster = clusterOf(objectsOf([...nodes, ...pods]));
  const counting = new Counting(cluster);
  return (lost: readonly string[] = [], drainCount = 0) =>
    counting.fits(cluster.pod("default/last"), { nodes: lost, drainCount });
}

/** Whether some of the other pods can be placed so that no node has the capacity for `last`. */
function canBlock(free: readonly Amounts[], [next, ...others]: readonly Amounts[], last: Amounts): boolean {
  const holds = (node: Amounts, pod: Amounts): boolean => node[0] >= pod[0] && node[1] >= pod[1];
  if (!free.some((node) => holds(node, last))) return true;
  if (next === undefined) return false;
  const placed = free.flatMap((node, index) =>
    holds(node, next) ? [free.with(index, [node[0] - next[0], node[1] - next[1]])] : [],
  );
  return [free, ...placed].some((one) => canBlock(one, others, last));
}

describe("a proof by counting", () => {
  it("is never given if some placement blocks the pod, and is given for most others", () => {
    let [safe, proven] = [0, 0];
    for (const seed of range(120)) {
      const random = new RandomStreams(`${seed}`).stream("sizes");
      const sizeUpTo = (least: number, most: number): Amounts => [
        least + random.below(most - least + 1),
        least + random.below(most - least + 1),
      ];
      const [nodes, others, last] = [
        range(4).map(() => sizeUpTo(5, 9)),
        range(5).map(() => sizeUpTo(1, 3)),
        sizeUpTo(1, 4),
      ];
      const drainCount = random.below(2);
      const isProven = proofFor(
        nodes.map((size, index) => nodeJson(`n${index}`, requesting(size))),
        [
          ...others.map((size, index) => podJson(`p${index}`, requesting(size))),
          podJson("last", requesting(last)),
        ],
      )(["n0"], drainCount);
      const left = nodes.slice(1);
      const choices = drainCount === 0 ? [left] : left.map((_, index) => left.toSpliced(index, 1));
      const isSafe = !choices.some((one) => canBlock(one, others, last));
      expect(isProven && !isSafe, `seed ${seed}`).toBe(false);
      safe += Number(isSafe);
      proven += Number(isProven);
    }
    expect(safe).toBeLessThan(100);
    expect(proven).toBeGreaterThan(safe / 2);
  });

  const small = (count: number) => range(count).map((index) => podJson(`p${index}`, { cpu: "1" }));
  const nodes = (fields = {}) =>
    range(3).map((index) => nodeJson(`n${index}`, { zone: `z${index}`, ...fields }));
  const last = (fields: PodJson = {}) => podJson("last", { cpu: "2", labels: { app: "last" }, ...fields });

  it("ends exactly where the other pods can take three CPUs of each node", () => {
    expect([5, 6].map((count) => proofFor(nodes(), [...small(count), last()])(["n0"]))).toEqual([
      true,
      false,
    ]);
  });

  it("counts the limit on a node's pods", () => {
    expect(["3", "2"].map((pods) => proofFor(nodes({ pods }), [...small(4), last()])(["n0"]))).toEqual([
      true,
      false,
    ]);
  });

  it("counts only the nodes that the pod may use", () => {
    const spec = { nodeSelector: { "topology.kubernetes.io/zone": "z1" } };
    expect([2, 3].map((count) => proofFor(nodes(), [...small(count), last({ spec })])())).toEqual([
      true,
      false,
    ]);
  });

  it("takes the pods of DaemonSets from their nodes", () => {
    const daemons = range(3).map((index) =>
      podJson(`d${index}`, { cpu: "1", node: `n${index}`, owner: { kind: "DaemonSet", name: "d" } }),
    );
    expect([3, 4].map((count) => proofFor(nodes(), [...daemons, ...small(count), last()])(["n0"]))).toEqual([
      true,
      false,
    ]);
  });

  const term = { labelSelector: { matchLabels: { app: "last" } }, topologyKey: "kubernetes.io/hostname" };
  const apart = { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } };
  const spread = { topologySpreadConstraints: [{ ...term, maxSkew: 1, whenUnsatisfiable: "DoNotSchedule" }] };

  it.each([
    ["its anti-affinity", [last({ spec: apart })]],
    ["its required spread", [last({ spec: spread })]],
    ["the anti-affinity of another pod", [last(), podJson("other", { spec: apart })]],
  ])("is not given for a pod that depends on %s", (_, pods) => {
    expect(proofFor(nodes(), [last()])()).toBe(true);
    expect(proofFor(nodes(), pods)()).toBe(false);
  });
});
