import { describe, expect, it } from "vitest";
import { parseQuantity } from "../../../src/base/units/quantity.ts";
import {
  NodeCores,
  type TakenCores,
  type TopologyPolicy,
} from "../../../src/cluster/isolation/rules/cores.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import type { Container } from "../../../src/kube/api/containers.ts";
import { emptyPodSpec } from "../../../src/kube/api/pods.ts";
import { hasExclusiveCores, qosClassOf } from "../../../src/kube/api/qos.ts";

function container(requests: Record<string, string>, limits: Record<string, string>): Container {
  const amounts = (list: Record<string, string>) =>
    Object.fromEntries(Object.entries(list).map(([name, text]) => [name, parseQuantity(text) ?? 0n]));
  return {
    name: "main",
    image: "",
    ports: [],
    resources: { requests: amounts(requests), limits: amounts(limits) },
  };
}

describe("quality of service", () => {
  const whole = { cpu: "2", memory: "1Gi" };
  it.each([
    ["BestEffort", {}, {}, false],
    ["Burstable", { cpu: "1" }, {}, false],
    ["Burstable", whole, { cpu: "2" }, false],
    ["Guaranteed", whole, whole, true],
    ["Guaranteed", { ...whole, cpu: "1500m" }, { ...whole, cpu: "1500m" }, false],
  ])("%s: requests %o, limits %o", (qos, requests, limits, own) => {
    const spec = emptyPodSpec([container(requests, limits)]);
    expect([qosClassOf(spec), hasExclusiveCores(spec)]).toEqual([qos, own]);
  });
});

describe("exclusive cores by NUMA node", () => {
  /**
   * Creates a machine with two NUMA nodes of four cores each. Each argument is the number of exclusive cores
   * of a pod that is already running on it.
   */
  function machine(...before: readonly number[]): NodeCores {
    const cores = new NodeCores(8, 2);
    for (const count of before) cores.admit([count], "best-effort");
    return cores;
  }

  it.each<[TopologyPolicy, readonly number[], number, string]>([
    ["single-numa-node", [3, 3], 2, "refused"],
    ["restricted", [3, 3], 2, "refused"],
    ["best-effort", [3, 3], 2, "scattered"],
    ["none", [3, 3], 2, "scattered"],
    // The policy `none` gives the CPU manager no topology hints. It takes the last free core of the fuller
    // NUMA node first, even though the other NUMA node could provide both cores.
    ["none", [3], 2, "scattered"],
    ["best-effort", [3], 2, "together"],
    // Six cores cannot fit on one NUMA node of four. `restricted` accepts two NUMA nodes because that is the
    // minimum, but `single-numa-node` rejects the pod.
    ["restricted", [], 6, "together"],
    ["single-numa-node", [], 6, "refused"],
    ["best-effort", [3, 3], 3, "refused"],
  ])("%s, after %o: %i cores are %s", (policy, before, wanted, expected) => {
    const assignment = machine(...before).admit([wanted], policy);
    const found = assignment === undefined ? "refused" : assignment.scattered ? "scattered" : "together";
    expect(found).toBe(expected);
  });

  it("assigns exactly the requested cores, never assigns one twice, and reuses released ones", () => {
    const stream = new RandomStreams("cores").stream("0");
    for (const policy of ["none", "best-effort", "restricted", "single-numa-node"] as const) {
      const [numaNodes, each] = [3, 5];
      const cores = new NodeCores(numaNodes * each, numaNodes);
      const used = [0, 0, 0];
      const held: TakenCores[] = [];
      for (let turn = 0; turn < 120; turn++) {
        const wanted = 1 + stream.below(7);
        const free = used.map((count) => each - count);
        const assignment = cores.admit([wanted], policy);
        const maxFree = Math.max(...free);
        if (policy === "single-numa-node") expect(assignment !== undefined).toBe(wanted <= maxFree);
        else if (policy !== "restricted") {
          expect(assignment !== undefined).toBe(wanted <= free.reduce((sum, count) => sum + count, 0));
        }
        for (const taken of assignment?.taken ?? []) {
          expect(taken.reduce((sum, count) => sum + count, 0)).toBe(wanted);
          taken.forEach((count, node) => {
            used[node] = (used[node] ?? 0) + count;
          });
          held.push(taken);
        }
        for (const count of used) expect(count).toBeLessThanOrEqual(each);
        if (assignment === undefined || stream.below(3) === 0) {
          const [gone] = held.splice(stream.below(Math.max(1, held.length)), 1);
          if (gone === undefined) continue;
          cores.release(gone);
          gone.forEach((count, node) => {
            used[node] = (used[node] ?? 0) - count;
          });
        }
      }
    }
  });
});
