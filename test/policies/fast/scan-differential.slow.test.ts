/**
 * A differential test of the scheduler's optimised (fast) node scan. After random changes to the cluster, it
 * must make the same decisions as the reference scan, which runs the plugins on one node after another.
 */
import * as fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { fromWhole } from "../../../src/base/units/quantity.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import type { Labels } from "../../../src/kube/api/metadata.ts";
import type { Volume } from "../../../src/kube/api/pods.ts";
import type { Taint } from "../../../src/kube/api/tolerations.ts";
import { FastScan } from "../../../src/policies/fast/fast-scan.ts";
import type { Decision } from "../../../src/policies/framework/decision.ts";
import { SchedulingFramework } from "../../../src/policies/framework/framework.ts";
import { compileNode } from "../../../src/policies/framework/node.ts";
import { Nominator } from "../../../src/policies/framework/nominator.ts";
import type { PluginFactory } from "../../../src/policies/framework/plugin.ts";
import type { PodInfo } from "../../../src/policies/framework/pod-info.ts";
import type { ProfileSpec } from "../../../src/policies/framework/profile-spec.ts";
import { definePolicy } from "../../../src/policies/policy.ts";
import { defaultProfile, withPolicy } from "../../../src/policies/profiles.ts";
import { registryWith } from "../../../src/policies/registry.ts";
import { LABEL_HOSTNAME, LABEL_ZONE } from "../../../src/topology/topology.ts";
import { gateOrNightly } from "../../base/sample-size.ts";
import { NAMESPACES, pods as podsWith } from "../random-clusters.ts";
import { SmallCluster, selector, type TestPod } from "../small-cluster.ts";
import { claim, csiNode, storageClass, tableOf, volume, within } from "../small-volumes.ts";

const TAINTS: readonly (readonly Taint[])[] = [
  [],
  [],
  [],
  [{ key: "gpu", value: "", effect: "NoSchedule" }],
  [{ key: "gpu", value: "", effect: "PreferNoSchedule" }],
  [
    { key: "node.kubernetes.io/unreachable", value: "", effect: "NoExecute" },
    { key: "old", value: "yes", effect: "PreferNoSchedule" },
  ],
];

const VOLUMES = [
  claim("single", { accessModes: ["ReadWriteOncePod"], volumeName: "pv" }),
  claim("in-a", { volumeName: "pv-a" }),
  claim("waits", { storageClassName: "wait" }),
  storageClass("wait", { allowedTopologies: [[{ key: LABEL_ZONE, values: ["a", "b"] }]] }),
  volume("pv", { csi: { driver: "csi.example.com", volumeHandle: "pv" } }),
  volume("pv-a", {
    metadata: { labels: { [LABEL_ZONE]: "a" } },
    nodeAffinity: within(LABEL_ZONE, "a"),
    csi: { driver: "csi.example.com", volumeHandle: "pv-a" },
  }),
  csiNode("n0", 1),
];

const extra: fc.Arbitrary<Partial<TestPod>> = fc.record({
  cpu: fc.constantFrom("0", "1", "2", "3", "9", "20"),
  hostPort: fc.constantFrom(0, 0, 0, 0, 0, 80),
  priority: fc.constantFrom(0, 0, 0, 5, 9),
  volumes: fc.constantFrom<readonly Volume[]>(
    ...new Array<readonly Volume[]>(12).fill([]),
    [{ name: "v", claimName: "in-a" }],
    [{ name: "v", claimName: "waits" }],
  ),
});

/**
 * A mix of random pods. Half may have topology spread constraints, and a sixth may also have pod affinity
 * terms. Two thirds get a selector for default spreading, as if they belonged to a Service.
 */
const PODS = (
  await fc.sample(
    fc.oneof(
      { weight: 3, arbitrary: podsWith({ extra }) },
      { weight: 2, arbitrary: podsWith({ spread: true, extra }) },
      { weight: 1, arbitrary: podsWith({ spread: true, affinity: true, extra }) },
    ),
    { seed: 20_261_217, numRuns: 400 },
  )
).map((testPod, i) => ({
  ...testPod,
  volumes: testPod.namespace === "default" ? (testPod.volumes ?? []) : [],
  terminating: false,
  ...(i % 3 > 0 && { defaultSpreadSelector: (labels: Labels) => labels.app === testPod.labels?.app }),
}));

const userPolicy: PluginFactory = definePolicy({
  name: "LikesShortNames",
  dependsOn: "node",
  filter: (view, _pod, node) => (view.podCount(node) > 11 ? "Too many pods for this policy" : undefined),
  score: (view, pod, node) => (view.node(node).name.length * 7 + pod.name.length + view.podCount(node)) % 100,
});

/**
 * A cluster with two schedulers that share one cache. One uses the fast scan and the other the
 * node-by-node reference scan. Their decisions for each pod are compared and then applied to the cache.
 */
class DifferentialRun {
  readonly #cluster = new SmallCluster([], NAMESPACES);
  readonly #nominator = new Nominator();
  readonly #random;
  readonly #schedulers: readonly SchedulingFramework[];
  readonly #placed = new Map<PodInfo, number>();
  readonly #waiting: PodInfo[] = [];
  readonly #counts = { scheduled: 0, unschedulable: 0, nominated: 0 };
  readonly #hasImages: boolean;
  #names = 0;

  constructor(seed: number, nodes: number, profile: ProfileSpec) {
    this.#hasImages = nodes === 40;
    this.#random = new RandomStreams(`differential/${seed}`).stream("steps");
    this.#cluster.cache.setVolumes(tableOf(...VOLUMES));
    for (let node = 0; node < nodes; node++) this.#join(node);
    this.#schedulers = [false, true].map(
      (referenceScan) =>
        new SchedulingFramework(profile, registryWith([userPolicy]), {
          cache: this.#cluster.cache,
          nominator: this.#nominator,
          streams: new RandomStreams(`differential/${seed}`),
          podDisruptionBudgets: () => [
            {
              namespace: "default",
              matches: ({ app }) => app === "a",
              disruptionsAllowed: 1,
              disruptedPods: new Set(),
            },
          ],
          referenceScan,
        }),
    );
  }

  step(): void {
    const { cache } = this.#cluster;
    const action = this.#random.below(20);
    const nodes = cache.nodeOrder;
    const node = nodes[this.#random.below(Math.max(1, nodes.length))];
    const [placed] = [...this.#placed.keys()].slice(this.#random.below(Math.max(1, this.#placed.size)));
    if (action < 11) this.#attempt(this.#next());
    else if (action < 13 && this.#waiting.length > 0) this.#attempt(this.#waiting.shift() as PodInfo);
    else if (action < 16 && placed !== undefined) this.#remove(placed);
    else if (action === 16 && placed !== undefined)
      cache.terminatePod(placed, this.#placed.get(placed) ?? -1, this.#random.below(2) === 0);
    else if (action === 17 && node !== undefined) cache.updateNode(this.#node(node, cache.node(node).name));
    else if (action === 18 && node !== undefined && this.#random.below(3) === 0) cache.removeNode(node);
    else if (action === 19 && this.#random.below(2) === 0) this.#join(cache.nodeIdsEnd);
  }

  get counts(): Readonly<Record<"scheduled" | "unschedulable" | "nominated", number>> {
    return this.#counts;
  }

  #next(): PodInfo {
    return this.#cluster.pod(PODS[this.#random.below(PODS.length)] as TestPod);
  }

  #attempt(pod: PodInfo): void {
    const [fast, reference] = this.#schedulers.map((scheduler) => scheduler.schedule(pod)) as [
      Decision,
      Decision,
    ];
    expect(plain(fast)).toEqual(plain(reference));
    if (fast.kind === "scheduled") {
      this.#counts.scheduled++;
      this.#nominator.denominate(pod);
      this.#cluster.cache.addPod(pod, fast.node);
      this.#placed.set(pod, fast.node);
      return;
    }
    this.#counts.unschedulable++;
    if (fast.preemption?.kind !== "nominated") {
      this.#nominator.denominate(pod);
      return;
    }
    this.#counts.nominated++;
    for (const victim of fast.preemption.victims) this.#remove(victim);
    this.#nominator.nominate(pod, fast.preemption.node);
    this.#waiting.push(pod);
  }

  #remove(pod: PodInfo): void {
    this.#cluster.cache.removePod(pod, this.#placed.get(pod) ?? -1);
    this.#placed.delete(pod);
  }

  #join(id: number): void {
    this.#cluster.cache.addNode(this.#node(id, `n${this.#names++}`));
  }

  #node(id: number, name: string) {
    const pick = <T>(...of: readonly T[]): T => of[this.#random.below(of.length)] as T;
    const zone = pick("a", "b", "c", undefined);
    const rack = pick("r1", "r2", undefined);
    const labels = {
      ...(this.#random.below(30) > 0 && { [LABEL_HOSTNAME]: name }),
      ...(zone !== undefined && { [LABEL_ZONE]: zone }),
      ...(rack !== undefined && { rack }),
    };
    const allocatable = {
      cpu: fromWhole(pick(8, 16, 32)),
      memory: fromWhole(this.#random.below(200) === 0 ? 5 : pick(4, 8) * 2 ** 30),
      pods: fromWhole(pick(5, 12)),
    };
    const facts = {
      name,
      labels,
      taints: pick(...TAINTS),
      unschedulable: this.#random.below(9) === 0,
      allocatable,
    };
    const images = this.#hasImages && id % 3 === 0 ? [{ names: ["main:1"], sizeBytes: 4e8 }] : [];
    return compileNode({ ...facts, images }, id, this.#cluster.resources);
  }
}

/** Returns a decision with its rejections as an ordered list, for comparison. */
function plain(decision: Decision): unknown {
  if (decision.kind === "scheduled") return decision;
  const victims =
    decision.preemption?.kind === "nominated" ? decision.preemption.victims.map(({ id }) => id) : [];
  return {
    ...decision,
    preemption: { ...decision.preemption, victims },
    rejections: [...decision.rejections],
  };
}

/**
 * Returns the plugins of a profile in which six research policies, such as BestFit and RoundRobin, score
 * together. Their weights are similar, so that each can affect the result.
 */
function withResearch(): ProfileSpec["plugins"] {
  const names = ["BestFit", "WorstFit", "DotProduct", "FirstFit", "RoundRobin", "Random"];
  const scoring = names.map((name, i) => ({ name, scoreWeight: 3 + i, filter: true, postFilter: true }));
  return [
    ...withPolicy(defaultProfile(), "BestFit").plugins.filter(({ name }) => !names.includes(name)),
    ...scoring,
  ];
}

const PROFILES: readonly (readonly [string, ProfileSpec])[] = [
  ["the default profile", defaultProfile()],
  ["all nodes scored", { ...defaultProfile(), percentageOfNodesToScore: 100 }],
  [
    "all nodes scored, ties by name",
    { ...defaultProfile(), percentageOfNodesToScore: 100, tieBreak: "name" },
  ],
  [
    "several research policies together",
    { ...withPolicy(defaultProfile(), "BestFit"), plugins: withResearch() },
  ],
  ["the default profile of 1.35", defaultProfile(undefined, "1.35")],
  ["the default profile of 1.36", defaultProfile(undefined, "1.36")],
  ["1.36 with random ties", { ...defaultProfile(undefined, "1.36"), tieBreak: "random" }],
  ["a user's policy", withPolicy(defaultProfile(), "LikesShortNames")],
  [
    "non-default plugin arguments",
    {
      ...defaultProfile(),
      args: {
        NodeAffinity: {
          addedAffinity: {
            required: [
              { matchExpressions: [{ key: "rack", operator: "NotIn", values: ["r2"] }], matchFields: [] },
            ],
            preferred: [],
          },
        },
        InterPodAffinity: { hardPodAffinityWeight: 7, ignorePreferredTermsOfExistingPods: true },
        PodTopologySpread: {
          defaultingType: "List",
          defaultConstraints: [
            {
              topologyKey: "rack",
              maxSkew: 2,
              whenUnsatisfiable: "DoNotSchedule",
              nodeAffinityPolicy: "Honor",
              nodeTaintsPolicy: "Ignore",
              matchLabelKeys: [],
              labelSelector: selector({}),
            },
          ],
        },
      },
    },
  ],
];

describe.each(PROFILES)("with %s", (title, profile) => {
  const steps = title === "the default profile" ? 250 : gateOrNightly(70, 250);

  it.each([6, 40, 150])("both scans make the same decisions on %i nodes", (nodes) => {
    const score = vi.spyOn(FastScan.prototype, "score");
    const run = new DifferentialRun(nodes, nodes, profile);
    for (let step = 0; step < steps; step++) run.step();
    expect(run.counts.scheduled).toBeGreaterThan(steps / 10);
    if (nodes < 50) expect(run.counts.unschedulable).toBeGreaterThan(0);
    const scored = score.mock.calls.length;
    score.mockRestore();
    if (nodes > 40) expect(scored, "decisions made by the fast scan").toBeGreaterThan(steps / 10);
  });
});
