/**
 * Tests that each use of randomness, such as watch latency or pod start-up time, has its own sequence of
 * random numbers. A policy that causes extra samples of one kind then does not change the samples of another.
 */
import { describe, expect, it } from "vitest";
import { SECOND } from "../../src/base/units/time.ts";
import { Noise } from "../../src/cluster/core.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { clusterOf, compiledOf, threeCentresScenario } from "./scenarios.ts";

describe("noise", () => {
  it("keeps the numbers of one purpose unchanged when another purpose takes more", () => {
    const noise = (): Noise => new Noise(new RandomStreams("seed/0"), () => 5 * SECOND);
    const plain = noise();
    const disturbed = noise();
    const expected = [plain.uniform("watch"), plain.uniform("watch")];
    disturbed.uniform("fsync");
    const first = disturbed.uniform("watch");
    disturbed.uniform("fsync");
    expect([first, disturbed.uniform("watch")]).toEqual(expected);
    expect(expected[0]).not.toBe(expected[1]);
  });
});

describe("pod startup times", () => {
  it("are sampled again for each revision of a Deployment", () => {
    const compiled = threeCentresScenario("    - { kind: crash, scope: { scheduler: local-dr }, at: 9m }");
    const rollouts = [
      {
        atUs: 120 * SECOND,
        kind: "Deployment" as const,
        namespace: "shop",
        name: "web",
        change: { kind: "template" as const },
      },
    ];
    const { cluster } = clusterOf({ ...compiled, model: { ...compiled.model, rollouts } });
    cluster.sim.run(300 * SECOND);
    const took = (revision: number): number[] =>
      cluster.store.pods
        .filter((pod) => pod.revision === revision)
        .sort((a, b) => a.ordinal - b.ordinal)
        .map((pod) => Math.round((pod.readyUs - pod.boundUs) / SECOND));
    expect(took(2)).toHaveLength(9);
    expect(took(2)).not.toEqual(took(1));
  });
});

describe("a node that lost power briefly", () => {
  it("reports its pods as not Ready after the reboot, and then as Ready", () => {
    const { model, ...study } = threeCentresScenario(
      "    - { kind: power, scope: { node: remote-dr-web-1 }, at: 3m, for: 2s }",
    );
    // With a 5 s boot time, the node is back before the node monitor grace period ends.
    const kubelet = { ...model.kubelet, bootUs: { kind: "constant" as const, value: 5 * SECOND } };
    const { cluster } = clusterOf({ ...study, model: { ...model, kubelet } });
    const { sim, store } = cluster;
    sim.run(179 * SECOND);
    const pod = [...store.livePods].find((one) => model.topology.nodes[one.node]?.name === "remote-dr-web-1");
    expect(pod?.ready).toBe(true);
    const seen: boolean[] = [];
    store.listen((change) => {
      if (change.type === "podStatus" && change.pod === pod) seen.push(change.pod.ready);
    });
    sim.run(model.horizonUs);
    expect(seen).toEqual([false, true]);
  });
});

describe("volumes", () => {
  it("pin a workload to the centre in which its volume was provisioned, even after that centre is lost", () => {
    const scenario = `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: pinned }
spec:
  seed: "volumes"
  warmUp: 1m
  horizon: 10m
  topology:
    sites:
      - name: metro
        centres:
          - { name: alpha, racks: 1, nodePools: [{ name: web, count: 2, allocatable: { cpu: "4", memory: 8Gi, pods: 20 } }] }
          - { name: beta, racks: 1, nodePools: [{ name: web, count: 2, allocatable: { cpu: "4", memory: 8Gi, pods: 20 } }] }
          - { name: gamma, racks: 1, nodePools: [{ name: web, count: 2, allocatable: { cpu: "4", memory: 8Gi, pods: 20 } }] }
  controlPlane: { etcd: { members: { alpha: 1, beta: 1, gamma: 1 } }, apiServers: { alpha: 1, beta: 1, gamma: 1 } }
  workload: { manifests: [db.yaml] }
  failures: [{ kind: power, scope: { centre: gamma }, at: 3m }]
`;
    const manifests = (more: string): string => `
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: zonal }
provisioner: disks.example.com
volumeBindingMode: WaitForFirstConsumer
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data, namespace: shop }
spec: { storageClassName: zonal, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: db, namespace: shop }
spec:
  replicas: 1
  selector: { matchLabels: { app: db } }
  template:
    metadata: { labels: { app: db } }
    spec:
      affinity:
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - { weight: 100, preference: { matchExpressions: [{ key: topology.kubernetes.io/zone, operator: In, values: [gamma] }] } }
      tolerations:
        - { key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30 }
        - { key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 30 }
      containers: [{ name: db, image: db, resources: { requests: { cpu: 500m } } }]
      ${more}
`;
    const outcome = (more: string): { zone: string | undefined; message: string } => {
      const compiled = compiledOf(scenario, { "db.yaml": manifests(more) });
      const { cluster } = clusterOf(compiled);
      cluster.sim.run(compiled.model.horizonUs);
      const [first, replacement] = cluster.store.pods;
      const centre = (node: number): string | undefined =>
        compiled.model.topology.centres[compiled.model.topology.nodes[node]?.centre ?? -1]?.name;
      expect(centre(first?.node ?? -1)).toBe("gamma");
      return { zone: centre(replacement?.node ?? -1), message: replacement?.message ?? "" };
    };
    const pinned = outcome("volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]");
    expect(pinned.zone).toBeUndefined();
    // Verbatim from kube-scheduler.
    expect(pinned.message).toContain("node(s) didn't match PersistentVolume's node affinity");
    expect(["alpha", "beta"]).toContain(outcome("volumes: []").zone);
  });
});
