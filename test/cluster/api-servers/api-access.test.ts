/** Tests that operators and autoscalers work on the side of a partition that has the etcd quorum, whichever it is. */
import { describe, expect, it } from "vitest";
import type { Replication } from "../../../src/base/metrics/replication.js";
import { MINUTE } from "../../../src/base/units/time.js";
import { app, type Parts, run } from "../requests/runs.js";

function whileCutOff(centre: string, { spec = [], ...parts }: Parts): Replication {
  const cuts = ["a", "b", "c"]
    .filter((other) => other !== centre)
    .map((other) => `{ kind: linkDown, scope: { between: [${centre}, ${other}] }, at: 70s }`);
  const controlPlane = "controlPlane: { etcd: { members: { a: 1, b: 1, c: 1 } } }";
  return run({ nodes: [1, 1, 1], ...parts, spec: [controlPlane, `failures: [${cuts.join(", ")}]`, ...spec] });
}

function readyPodsCreatedAfter({ pods }: Replication, minutes: number): number {
  return pods.filter(({ createdUs, outcome }) => createdUs >= minutes * MINUTE && outcome === "Ready").length;
}

describe.each(["a", "b", "c"])("while centre %s is cut off from the etcd quorum", (centre) => {
  const objects = app("web", { replicas: 3, resources: "requests: { cpu: 100m }" });

  it("a change of a workload reaches the cluster", () => {
    const workload = ["rollouts: [{ at: 3m, deployment: default/web, change: { replicas: 5 } }]"];
    expect(readyPodsCreatedAfter(whileCutOff(centre, { objects, workload }), 3)).toBe(2);
  });

  it("an operator can move the pods of its node", () => {
    const spec = [`actors: [{ name: fence, at: 3m, do: [{ outOfService: { centre: ${centre} } }] }]`];
    expect(readyPodsCreatedAfter(whileCutOff(centre, { objects, spec }), 3)).toBe(1);
  });
});
