/** Tests image pulls while the centre that hosts the image registry is down. */
import { describe, expect, it } from "vitest";
import { MINUTE } from "../../../src/base/units/time.js";
import { clusterOf, compiledOf } from "../scenarios.js";

function cluster(
  image: string,
  more = "",
  kubelet = "registry: hub, imagePull: 20s, sandbox: 1s, container: 1s, relist: 0s, readiness: 0s",
) {
  const compiled = compiledOf(
    `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: images }
spec:
  horizon: 30m
  topology: { sites: [{ name: m, centres: [{ name: dc, nodePools: [{ name: w, count: 2, allocatable: { cpu: "4", memory: 8Gi } }] }, { name: hub }] }] }
  controlPlane: { etcd: { members: { dc: 1 } } }
  kubelet: { ${kubelet} }
  workload: { manifests: [web.yaml], rollouts: [{ at: 8m, deployment: default/web, change: { replicas: 4 } }] }
  failures: [{ kind: power, scope: { centre: hub }, at: 5m, for: 10m }${more}]`,
    {
      "web.yaml": `
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec: { replicas: 1, selector: { matchLabels: { app: web } }, template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: web, image: "${image}" }] } } }`,
    },
  );
  const { cluster } = clusterOf(compiled);
  const ready = (minutes: number): number => {
    cluster.sim.run(minutes * MINUTE);
    return [...cluster.store.livePods].filter((pod) => pod.ready).length;
  };
  const rows = () =>
    (cluster.recorder.finish("", 0, "", 0, []).conditions ?? []).filter(
      ({ condition }) => condition === "image",
    );
  return { cluster, ready, rows };
}

describe("a registry in its own centre", () => {
  it("is needed once per node, so during an outage pods start only on nodes that have their image", () => {
    const { cluster: simulated, ready, rows } = cluster("shop/web:1.2");
    expect(ready(4)).toBe(1);
    const [first] = simulated.store.livePods;
    // The four pods are spread over both nodes. The two on the node that has not pulled the image yet cannot
    // start.
    expect(ready(14)).toBe(2);
    expect(
      [...simulated.store.livePods].filter((pod) => pod.ready).every(({ node }) => node === first?.node),
    ).toBe(true);
    expect(ready(21)).toBe(4);
    expect(rows()).toMatchObject([
      { of: "deployment/default/web", amount: expect.any(Number), detail: "hub" },
    ]);
  });

  it("is contacted on every start for an image without a fixed tag", () => {
    const { ready } = cluster("shop/web");
    expect([ready(4), ready(14), ready(21)]).toEqual([1, 1, 4]);
  });

  it("serves a node one image at a time, and each image only once", () => {
    const { cluster: simulated, ready } = cluster("shop/web:1.2");
    ready(1);
    const [pod] = simulated.store.livePods;
    const startedUs = simulated.kubelets.startedUs(pod as NonNullable<typeof pod>);
    expect(startedUs).toBeGreaterThan(22_000_000);
    expect(startedUs).toBeLessThan(24_000_000);
  });
});
