/** Tests that operators and autoscalers work on the side of a partition that has the etcd quorum, whichever it is. */
import { describe, expect, it } from "vitest";
import type { Replication } from "../../../src/base/metrics/replication.ts";
import { MINUTE } from "../../../src/base/units/time.ts";
import { app, type Parts, run } from "../requests/runs.ts";

const STRETCHED = "{ etcd: { members: { a: 1, b: 1, c: 1 } } }";

function whileCutOff(centre: string, { spec = [], ...parts }: Parts, controlPlane = STRETCHED): Replication {
  const cuts = ["a", "b", "c"]
    .filter((other) => other !== centre)
    .map((other) => `{ kind: linkDown, scope: { between: [${centre}, ${other}] }, at: 70s }`);
  const own = [`controlPlane: ${controlPlane}`, `failures: [${cuts.join(", ")}]`];
  return run({ nodes: [1, 1, 1], ...parts, spec: [...own, ...spec] });
}

function readyPodsCreatedAfter({ pods }: Replication, minutes: number): number {
  return pods.filter(({ createdUs, outcome }) => createdUs >= minutes * MINUTE && outcome === "Ready").length;
}

describe.each(["a", "b", "c"])("while centre %s is cut off from the others", (centre) => {
  const objects = app("web", { replicas: 3, resources: "requests: { cpu: 100m }" });

  it("a change of a workload reaches the cluster", () => {
    const workload = ["rollouts: [{ at: 3m, deployment: default/web, change: { replicas: 5 } }]"];
    expect(readyPodsCreatedAfter(whileCutOff(centre, { objects, workload }), 3)).toBe(2);
  });

  it.each(["karpenter", "cluster-autoscaler"])("%s adds a node in another centre", (by) => {
    const result = whileCutOff(centre, {
      objects: app("web", { replicas: 3, resources: "requests: { cpu: 1500m }" }),
      pool: "min: 1, max: 3",
      workload: ["rollouts: [{ at: 3m, deployment: default/web, change: { replicas: 4 } }]"],
      spec: [`autoscaling: { nodes: { by: ${by}, provisioning: 60s, avoidFailedZones: true } }`],
    });
    expect(readyPodsCreatedAfter(result, 3)).toBe(1);
  });

  it("a managed control plane reaches a webhook in the other centres", () => {
    const terms = `[{ matchExpressions: [{ key: topology.kubernetes.io/zone, operator: NotIn, values: [${centre}] }] }]`;
    const pod = `affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: ${terms} } } }`;
    const rules = `[{ apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods] }]`;
    const webhook = `{ apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: { name: guard }, webhooks: [{ name: guard.example.com, failurePolicy: Fail, clientConfig: { service: { name: guard, namespace: default } }, rules: ${rules} }] }`;
    const parts = {
      objects: [...objects, ...app("guard", { pod }), webhook],
      workload: ["rollouts: [{ at: 3m, deployment: default/web, change: { replicas: 5 } }]"],
    };
    expect(readyPodsCreatedAfter(whileCutOff(centre, parts, "{ managed: true }"), 3)).toBe(2);
  });

  it("an operator can move the pods of its node", () => {
    const spec = [`actors: [{ name: fence, at: 3m, do: [{ outOfService: { centre: ${centre} } }] }]`];
    expect(readyPodsCreatedAfter(whileCutOff(centre, { objects, spec }), 3)).toBe(1);
  });
});
