import { expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { lacksCapacity } from "../../src/base/metrics/pending-reasons.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { bindingConstraints, constraintsOf } from "../../src/report/phrases/constraints.ts";
import { compiledOf } from "../cluster/scenarios.ts";

const { model, policies } = compiledOf(
  `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: pending }
spec:
  warmUp: 10s
  horizon: 1m
  topology: { sites: [{ name: lab, centres: [{ name: dc, nodePools: [{ name: w, count: 2, allocatable: { cpu: "4", memory: 8Gi } }] }] }] }
  workload: { manifests: [pods.yaml] }
`,
  {
    "pods.yaml": `
{ apiVersion: v1, kind: Pod, metadata: { name: large }, spec: { containers: [{ name: c, image: i, resources: { requests: { cpu: "5" } } }] } }
---
{ apiVersion: v1, kind: Pod, metadata: { name: picky }, spec: { nodeSelector: { disk: tape }, containers: [{ name: c, image: i }] } }
`,
  },
);
const policy = present(policies[0], "a scenario has a policy");

it("a run reports why pods are Pending as data that agrees with the messages", () => {
  const { pods } = simulate(model, policy, 0, { pendingReasons: true });
  // Verbatim from kube-scheduler.
  expect(pods[0]?.reasons).toEqual({
    filters: [{ nodes: 2, code: "resource", reason: "Insufficient cpu", resource: "cpu" }],
    preemption: [{ nodes: 2, code: "other", reason: "Preemption is not helpful for scheduling" }],
  });
  expect(pods.map(({ reasons }) => reasons !== undefined && lacksCapacity(reasons))).toEqual([true, false]);
  expect(constraintsOf(pods).map(({ kind }) => kind)).toEqual(["resource", "nodeSelector"]);
  expect(constraintsOf(pods)).toEqual(bindingConstraints(pods));
});

it("a run reports no reasons unless they are requested", () => {
  expect(simulate(model, policy, 0).pods.map((pod) => "reasons" in pod)).toEqual([false, false]);
});
