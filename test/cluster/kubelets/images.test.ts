/** Tests image pulls while the centre that hosts the image registry is down. */
import { describe, expect, it } from "vitest";
import { MINUTE, SECOND } from "../../../src/base/units/time.ts";
import { durationsOfPulls, worksOfPulls } from "../../../src/cluster/kubelets/shared-pulls.ts";
import { clusterOf, compiledOf } from "../scenarios.ts";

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

describe("the pulls of one node", () => {
  /** Returns the seconds after which the containers of three pods start, whose images take 60s each. */
  function startsWith(kubelet: object, images = ["a:1", "b:1", "c:1"], failures: object[] = []): number[] {
    const objects = images.map((image, index) => ({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: `pod-${index}` },
      spec: { containers: [{ name: "app", image }] },
    }));
    const nodePools = [{ name: "w", count: 1, allocatable: { cpu: "4", memory: "8Gi" } }];
    const spec = {
      horizon: "5m",
      topology: { sites: [{ name: "m", centres: [{ name: "dc", nodePools }, { name: "hub" }] }] },
      controlPlane: { managed: true },
      kubelet: { registry: "hub", imagePull: "60s", sandbox: "0s", container: "0s", ...kubelet },
      workload: { objects },
      failures,
    };
    const scenario = {
      apiVersion: "seatrial.dev/v1alpha1",
      kind: "Scenario",
      metadata: { name: "pulls" },
      spec,
    };
    const { cluster: simulated } = clusterOf(compiledOf(JSON.stringify(scenario)));
    simulated.sim.run(4 * MINUTE);
    return [...simulated.store.livePods]
      .filter(({ ready }) => ready)
      .map((pod) => 10 * Math.round(simulated.kubelets.startedUs(pod) / (10 * SECOND)))
      .sort((a, b) => a - b);
  }

  it.each([
    [{}, [60, 120, 180]],
    [{ serializeImagePulls: false }, [180, 180, 180]],
    [{ serializeImagePulls: false, pullsAtFullSpeed: 2 }, [90, 90, 90]],
    [{ maxParallelImagePulls: 2, pullsAtFullSpeed: 3 }, [60, 60, 120]],
    [{ prePulledImages: true }, [0, 0, 0]],
  ])("with %j end after %j seconds", (kubelet, seconds) => {
    expect(startsWith(kubelet)).toEqual(seconds);
  });

  it("download an image once for all its pods", () => {
    expect(startsWith({ serializeImagePulls: false }, ["a:1", "a:1", "a:1"])).toEqual([60, 60, 60]);
  });

  it("let a short pull overtake a long one", () => {
    expect(durationsOfPulls([10, 100], 1)).toEqual([20, 110]);
    expect(worksOfPulls([20, 110], 1)).toEqual([10, 100]);
  });

  it("use a mirror while the registry is down", () => {
    const failures = [{ kind: "power", scope: { centre: "hub" }, at: "10s" }];
    expect(startsWith({}, ["a:1"], failures)).toEqual([]);
    expect(startsWith({ registry: ["hub", "dc"] }, ["a:1"], failures)).toEqual([60]);
  });

  it("reject the settings that the kubelet rejects, and those that would have no effect", () => {
    expect(() => startsWith({ serializeImagePulls: true, maxParallelImagePulls: 2 })).toThrow(
      /would not start/,
    );
    expect(() => startsWith({ registry: undefined, prePulledImages: true })).toThrow(/expected registry too/);
  });
});
