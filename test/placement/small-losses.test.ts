import { range } from "d3-array";
import { describe, expect, it, vi } from "vitest";
import { RandomStreams } from "../../src/engine/random.ts";
import { afterLoss, type LostAndDrained } from "../../src/placement/after-loss.ts";
import type { PlacedPod, PlacementCluster } from "../../src/placement/cluster.ts";
import { inHardOrder } from "../../src/placement/orders.ts";
import { pendingPods, schedulePending } from "../../src/placement/schedule.ts";
import { smallLosses } from "../../src/placement/small-losses.ts";
import { clusterOf, type Json, nodeJson, objectsOf, type PodJson, podJson } from "../snapshot/support.ts";

/** Seed 20 is the first with harmless losses both with and without a copy. `npm run nightly` sets SEATRIAL_CASES. */
const SEEDS = process.env.SEATRIAL_CASES ? range(Number(process.env.SEATRIAL_CASES)) : range(20, 25);

const keysOf = (pods: readonly PlacedPod[]): string[] => pods.map(({ key }) => key).sort();
const ownedBy = (name: string, kind = "ReplicaSet") => ({ owner: { kind, name } });
const HOSTNAME = "kubernetes.io/hostname";

const STORAGE_CLASS = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name: "disk" },
  provisioner: "disk.example.com",
  volumeBindingMode: "WaitForFirstConsumer",
};
const CLAIM = {
  storageClassName: "disk",
  accessModes: ["ReadWriteOnce"],
  resources: { requests: { storage: "1Gi" } },
};
const EPHEMERAL = { volumes: [{ name: "scratch", ephemeral: { volumeClaimTemplate: { spec: CLAIM } } }] };

/** Returns a nearly full cluster, in which some pods may be Pending. */
function seededCluster(seed: number): PlacementCluster {
  const random = new RandomStreams(`${seed}`).stream("cluster");
  const nodes = range(8).map((index) => nodeJson(`n${index}`, { zone: `z${index % 3}` }));
  const workloads = range(7).flatMap((index): Json[] => {
    const [name, labels] = [`w${index}`, { app: `w${index}` }];
    const labelSelector = { matchLabels: labels };
    const apart = {
      requiredDuringSchedulingIgnoredDuringExecution: [{ labelSelector, topologyKey: HOSTNAME }],
    };
    const spread = {
      maxSkew: 1,
      topologyKey: "topology.kubernetes.io/zone",
      whenUnsatisfiable: "DoNotSchedule",
    };
    const kinds: PodJson[] = [
      {},
      ownedBy(name, "StatefulSet"),
      { ...ownedBy(name), spec: EPHEMERAL },
      { ...ownedBy(name), spec: { affinity: { podAntiAffinity: apart } } },
      { ...ownedBy(name), spec: { topologySpreadConstraints: [{ ...spread, labelSelector }] } },
      { ...ownedBy(name), labels: { ...labels, "scheduling.x-k8s.io/pod-group": name } },
    ];
    const pod = {
      labels,
      cpu: `${500 * (1 + random.below(4))}m`,
      priority: random.below(3),
      ...(kinds[random.below(3 * kinds.length)] ?? ownedBy(name)),
    };
    const budget = {
      apiVersion: "policy/v1",
      kind: "PodDisruptionBudget",
      metadata: { name },
      spec: { selector: labelSelector, maxUnavailable: 1 },
      status: { disruptionsAllowed: 1 },
    };
    return [budget, ...range(2 + random.below(4)).map((replica) => podJson(`${name}-${replica}`, pod))];
  });
  const cluster = clusterOf(objectsOf([STORAGE_CLASS, ...nodes, ...workloads]));
  schedulePending(cluster);
  return cluster;
}

describe("the rehearsal of small losses", () => {
  it("agrees with afterLoss on seeded clusters, whatever was lost before", () => {
    const losses: LostAndDrained[] = range(8).flatMap((index) => {
      const [node, next] = [`n${index}`, `n${(index + 1) % 8}`];
      return [{ nodes: [node] }, { nodes: [node, next] }, { nodes: [node], drained: [next] }];
    });
    const seen = new Set<string>();
    for (const seed of SEEDS) {
      const placement = seededCluster(seed);
      const rehearse = smallLosses(placement);
      const copy = vi.spyOn(placement, "copy");
      for (const [index, loss] of losses.entries()) {
        const order = index % 2 === 0 ? pendingPods : inHardOrder;
        const after = afterLoss(placement, loss, order);
        const emptied = [undefined, ...loss.nodes, ...(loss.drained ?? [])];
        const preempted = [...placement.pods].filter(
          ({ key, node, object }) => !emptied.includes(node) && after.find(key)?.object !== object,
        );
        copy.mockClear();
        const found = rehearse(loss, order);
        expect([found.pending, found.preempted].map(keysOf), `seed ${seed}, ${JSON.stringify(loss)}`).toEqual(
          [pendingPods(after), preempted].map(keysOf),
        );
        const harm = preempted.length > 0 ? "preempted" : found.pending.length > 0 ? "Pending" : "none";
        seen.add(`${copy.mock.calls.length > 0 ? "copied" : "shared"} ${harm}`);
      }
    }
    expect(seen.size, [...seen].join()).toBe(6);
  });

  it("copies the cluster only once, even if each loss preempts a pod", () => {
    const placement = clusterOf(
      objectsOf(
        range(3).flatMap((index) => {
          const node = `n${index}`;
          return [
            nodeJson(node),
            podJson(`api-${index}`, { node, cpu: "2", priority: 1, ...ownedBy("api") }),
            podJson(`batch-${index}`, { node, cpu: "2", ...ownedBy("batch") }),
          ];
        }),
      ),
    );
    const copy = vi.spyOn(placement, "copy");
    const rehearse = smallLosses(placement);
    for (const node of ["n0", "n1", "n2", "n0"]) {
      const { pending, preempted } = rehearse({ nodes: [node] });
      expect([pending.length, preempted.length]).toEqual([2, 1]);
    }
    expect(copy).toHaveBeenCalledTimes(1);
  });
});
