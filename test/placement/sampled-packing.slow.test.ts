/** Tests the sampled placements of a policy that fills one node after another. */
import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { samplingSteps } from "../../src/placement/sampling/samples.ts";
import { app } from "../outages/company.ts";
import { start } from "./started.ts";

const WEB = "deployment/default/web";
const THREE_ZONES = { a: 1, b: 1, c: 1 };

describe("a new cluster whose policy packs pods", () => {
  const BEST_FIT = { policies: [{ name: "best-fit", plugin: "BestFit" }] };
  const layoutsOf = (objects: object[], nodes: Record<string, number>) => {
    const { started, options } = start(objects, nodes, BEST_FIT);
    const samples = samplingSteps([started], options).flatMap((step) => step());
    return samples.map(({ clusters }) => present(clusters[0], "there is a cluster").layout);
  };
  const agent = (cpu: number): object => {
    const { spec, ...head } = app("agent", 1, { kind: "DaemonSet", cpu })[0] as { spec: object };
    return { ...head, spec: { ...spec, replicas: undefined } };
  };

  it("can follow a DaemonSet into the first zone", () => {
    // Four nodes that are chosen at random are all in zone a once in 130 times.
    const layouts = layoutsOf([...app("web", 8, { cpu: 3 }), agent(1)], { a: 10, b: 10, c: 10 });
    const gathered = layouts.filter((layout) => layout.every(({ node }) => node.startsWith("a-")));
    expect(gathered.length).toBeGreaterThan(10);
    expect(gathered.length).toBeLessThan(60);
  });

  it("leaves each node the capacity for a DaemonSet's pod that comes late", () => {
    for (const layout of layoutsOf([...app("web", 9, { cpu: 2 }), agent(1)], THREE_ZONES))
      expect(layout.map(({ node }) => node[0]).sort()).toEqual([..."aaabbbccc"]);
  });

  it("can schedule a pod before one of a higher priority", () => {
    const urgent = {
      apiVersion: "scheduling.k8s.io/v1",
      kind: "PriorityClass",
      metadata: { name: "urgent" },
      value: 9,
    };
    const objects = [
      urgent,
      ...app("big", 1, { cpu: 6 }),
      ...app("web", 2, { cpu: 2, pod: { priorityClassName: "urgent" } }),
    ];
    // If web comes first, its pods share a node. Otherwise one fills that of big.
    const sizes = layoutsOf(objects, THREE_ZONES).map(
      (layout) => new Set(layout.flatMap(({ workload, node }) => (workload === WEB ? node : []))).size,
    );
    expect(new Set(sizes)).toEqual(new Set([1, 2]));
  });
});
