/** Compares what a run measures when its first failure begins with the reference: a run without failures that ends then. */
import { expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { isImprovedByHarm } from "../../../src/base/metrics/before-failure.ts";
import { pairedRunsOf, runCluster } from "../../../src/cluster/simulate.ts";
import { measuringBeforeFailure } from "../../../src/cluster/under-policy.ts";
import { registryWith } from "../../../src/policies/registry.ts";
import { textOf } from "../../assessment/challenge/support.ts";
import { seconds } from "../../hand-made.ts";
import { app } from "../../outages/company.ts";
import { compiledOf } from "../scenarios.ts";

const AT_US = seconds(60);
const POD = JSON.stringify({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "task" },
  spec: { containers: [{ name: "main", image: "task", resources: { requests: { cpu: "1" } } }] },
});

function runsOf(controlPlane: object, process: object) {
  const nodePools = [{ name: "w", count: 2, price: 0.3, allocatable: { cpu: "8", memory: "32Gi" } }];
  const spec = {
    warmUp: "20s",
    horizon: "90s",
    controlPlane,
    topology: { sites: [{ name: "city", centres: ["a", "b"].map((name) => ({ name, nodePools })) }] },
    workload: { objects: app("web", 2), arrivals: [{ pods: "pod.yaml", process, duration: "15s" }] },
    failures: ["a", "b"].map((centre, index) => ({
      name: centre,
      kind: "power",
      scope: { centre },
      at: `${60 + 10 * index}s`,
    })),
  };
  const compiled = compiledOf(textOf(spec), { "pod.yaml": POD });
  const [model, policy] = [measuringBeforeFailure(compiled.model), present(compiled.policies[0], "a policy")];
  const control = pairedRunsOf(model, policy, 0, {}, registryWith()).simulate({ failures: [] }, AT_US);
  return {
    use: present(runCluster(model, policy, 0).useBeforeFailure, "the model asks for it"),
    reference: control.results(0).metrics.filter(isImprovedByHarm),
  };
}

it.each([{ etcd: { members: { a: 1 } } }, { managed: true }])(
  "equals the reference with the control plane %j",
  (plane) => {
    const { use, reference } = runsOf(plane, { poisson: "20/min" });
    expect(reference.map(({ metric }) => metric)).toEqual(
      expect.arrayContaining(["nodesUsed", "podsPlaced", "nodeHours", "cost"]),
    );
    expect(use.until(AT_US)?.filter(isImprovedByHarm)).toEqual(reference);
    expect([use.until(AT_US - 1), use.until(seconds(70))]).toEqual([undefined, undefined]);
  },
);

it("leaves it to the reference if anything else, such as an arrival, happens at the instant of the failure", () => {
  expect(runsOf({ managed: true }, { every: "10s" }).use.until(AT_US)).toBeUndefined();
});
