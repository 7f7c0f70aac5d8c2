/** Tests admission webhooks whose pods are unavailable: which workloads get no new pods, and for how long. */
import { describe, expect, it } from "vitest";
import { MINUTE } from "../../../src/base/units/time.ts";
import { clusterOf, compiledOf } from "../scenarios.ts";

interface Setup {
  readonly policy?: string;
  readonly more?: string;
  readonly failures?: string;
  readonly actors?: string;
  readonly controlPlane?: string;
}

/**
 * Builds a cluster with two Deployments. `guard` is a single pod that serves a webhook for pod creations.
 * `shop` is scaled from 1 to 2 replicas at minute 6.
 */
function cluster({ policy = "Fail", more = "", failures = "", actors = "", controlPlane = "{}" }: Setup) {
  const deployment = (name: string, replicas: number) => `
apiVersion: apps/v1
kind: Deployment
metadata: { name: ${name}, namespace: ${name} }
spec:
  replicas: ${replicas}
  selector: { matchLabels: { app: ${name} } }
  template: { metadata: { labels: { app: ${name} } }, spec: { terminationGracePeriodSeconds: 1, containers: [{ name: c, image: i, resources: { requests: { cpu: "1" } } }] } }
`;
  const compiled = compiledOf(
    `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: webhooks }
spec:
  horizon: 30m
  topology: { sites: [{ name: m, centres: [{ name: dc, nodePools: [{ name: w, count: 3, allocatable: { cpu: "4", memory: 8Gi } }] }] }] }
  controlPlane: ${controlPlane}
  workload: { manifests: [all.yaml] }
  actors:
    - { name: growth, at: 6m, do: [{ scale: { of: deployment/shop/shop, replicas: 2 } }] }
${actors}
  failures: [${failures}]`,
    {
      "all.yaml": [
        deployment("guard", 1),
        deployment("shop", 1),
        "apiVersion: v1\nkind: Service\nmetadata: { name: guard, namespace: guard }\nspec: { selector: { app: guard }, ports: [{ port: 443 }] }",
        `apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: { name: guard }
webhooks:
  - name: guard.example.com
    clientConfig: { service: { namespace: guard, name: guard } }
    rules: [{ operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [pods] }]
    failurePolicy: ${policy}
    sideEffects: None
    admissionReviewVersions: [v1]
    ${more}`,
      ].join("\n---\n"),
    },
  );
  const { cluster: simulated } = clusterOf(compiled);
  const ready = (minutes: number): readonly [guard: number, shop: number] => {
    simulated.sim.run(minutes * MINUTE);
    const pods = [...simulated.store.livePods].filter((pod) => pod.ready && pod.deletingUs < 0);
    const count = (name: string) => pods.filter(({ namespace }) => namespace === name).length;
    return [count("guard"), count("shop")];
  };
  const refused = () =>
    (simulated.recorder.finish("", 0, "", 0, []).conditions ?? []).filter(
      ({ condition }) => condition === "refused",
    );
  return { ready, refused };
}

const EXCLUDE_OWN_NAMESPACE =
  "namespaceSelector: { matchExpressions: [{ key: kubernetes.io/metadata.name, operator: NotIn, values: [guard] }] }";
const scaleGuard = (replicas: number) => `{ scale: { of: deployment/guard/guard, replicas: ${replicas} } }`;
/** The replacement comes after a pause, because a pod that has just been deleted can still admit it. */
const DELETE_WEBHOOK_PODS = `    - { name: slip, at: 5m, do: [${scaleGuard(0)}, { wait: 5s }, ${scaleGuard(1)}] }`;

describe("an admission webhook", () => {
  it.each(["{ managed: true }", "{ nodes: [dc-w-1] }"])(
    "answers the API servers of the control plane %s",
    (controlPlane) => {
      const { ready, refused } = cluster({ controlPlane });
      expect(ready(10)).toEqual([1, 2]);
      expect(refused()).toEqual([]);
    },
  );
  it("that intercepts its own pods blocks their replacement, and therefore all new pods", () => {
    const { ready, refused } = cluster({ actors: DELETE_WEBHOOK_PODS });
    expect(ready(4.9)).toEqual([1, 1]);
    expect(ready(20)).toEqual([0, 1]);
    const rows = refused().map(({ of, untilUs, detail }) => [of, untilUs, detail]);
    expect(rows.sort()).toEqual([
      ["deployment/guard/guard", null, "guard.example.com"],
      ["deployment/shop/shop", null, "guard.example.com"],
    ]);
  });

  it("that excludes its own namespace recovers, and other workloads get their pods on the next retry", () => {
    const { ready, refused } = cluster({ more: EXCLUDE_OWN_NAMESPACE, actors: DELETE_WEBHOOK_PODS });
    expect(ready(4.9)).toEqual([1, 1]);
    expect(ready(10)).toEqual([1, 2]);
    expect(refused().every(({ untilUs }) => untilUs !== null)).toBe(true);
  });

  it("with failurePolicy Ignore blocks no pods", () => {
    const { ready, refused } = cluster({ policy: "Ignore", actors: DELETE_WEBHOOK_PODS });
    expect(ready(8)).toEqual([1, 2]);
    expect(refused()).toEqual([]);
  });

  it("on an unresponsive node makes each attempt time out, until its endpoint is removed and a new pod responds", () => {
    const failures = "{ kind: power, scope: { nodeOf: deployment/guard/guard }, at: 355s }";
    const { ready, refused } = cluster({ more: `timeoutSeconds: 5\n    ${EXCLUDE_OWN_NAMESPACE}`, failures });
    expect(ready(14)).toEqual([1, 2]);
    // `amount` counts the refused pod creations. The dead webhook pod remains an endpoint for 40 to 56 s.
    // During that time, each attempt takes the 5 s webhook timeout plus a back-off delay that doubles.
    const row = refused().find(({ of }) => of === "deployment/shop/shop");
    expect(row?.amount).toBeGreaterThan(5);
    expect(row?.amount).toBeLessThan(25);
  });
});
