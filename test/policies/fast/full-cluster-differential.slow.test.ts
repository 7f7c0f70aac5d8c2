/**
 * A differential test of the scheduler's fast scan on over 100 nodes. A few Deployments fill the
 * cluster until pods no longer fit, and then their pods are removed. The scan's counts and stored results are
 * thus updated and reused thousands of times. Every decision must equal that of the reference scan, which
 * runs the plugins on one node after another.
 */
import { describe, expect, it, vi } from "vitest";
import { fromWhole } from "../../../src/base/units/quantity.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import type { TopologySpreadConstraint } from "../../../src/kube/api/affinity.ts";
import type { Labels } from "../../../src/kube/api/metadata.ts";
import type { Taint } from "../../../src/kube/api/tolerations.ts";
import { DEFAULT_NODE_RESOURCES_FIT_ARGS as FIT } from "../../../src/policies/args.ts";
import { FastScan } from "../../../src/policies/fast/fast-scan.ts";
import type { Decision } from "../../../src/policies/framework/decision.ts";
import { SchedulingFramework } from "../../../src/policies/framework/framework.ts";
import { compileNode } from "../../../src/policies/framework/node.ts";
import { Nominator } from "../../../src/policies/framework/nominator.ts";
import type { PodInfo } from "../../../src/policies/framework/pod-info.ts";
import type { ProfileSpec } from "../../../src/policies/framework/profile-spec.ts";
import { defaultProfile } from "../../../src/policies/profiles.ts";
import { registryWith } from "../../../src/policies/registry.ts";
import { LABEL_HOSTNAME, LABEL_ZONE } from "../../../src/topology/topology.ts";
import { gateOrNightly } from "../../base/sample-size.ts";
import { SmallCluster, selector, spreadOver, type TestPod, term } from "../small-cluster.ts";

const NODES = gateOrNightly(130, 240);
const STEPS = gateOrNightly(1_000, 2_000);
/** The number of random runs per test case. `npm run nightly` raises it. */
const RUNS = Number(process.env.SEATRIAL_DIFFERENTIAL_RUNS ?? 1);
const TAINT: Taint = { key: "dedicated", value: "data", effect: "NoSchedule" };

const requiredTerm = (key: string, app: string) => ({
  required: [term(key, selector({ app }))],
  preferred: [],
});
const preferredTerm = (key: string, app: string) => ({
  required: [],
  preferred: [{ weight: 5, podAffinityTerm: term(key, selector({ app })) }],
});
const evenly = (key: string, app: string) => [spreadOver(key, { labelSelector: selector({ app }) })];

const DEPLOYMENTS: readonly (readonly [string, TestPod])[] = [
  ["web", { cpu: "1", memory: "1Gi" }],
  ["web", { cpu: "1300m", memory: "3Gi", tolerations: [{ ...TAINT, operator: "Equal" }] }],
  ["idle", { cpu: "0" }],
  ["large", { cpu: "9", memory: "2Gi" }],
  ["cache", { cpu: "500m", memory: "17Gi" }],
  [
    "lonely",
    { cpu: "2", memory: "4Gi", affinity: { podAntiAffinity: requiredTerm(LABEL_HOSTNAME, "lonely") } },
  ],
  ["lonely", { cpu: "100m" }],
  [
    "shy",
    {
      cpu: "1",
      affinity: {
        podAntiAffinity: requiredTerm(LABEL_HOSTNAME, "web"),
        podAffinity: preferredTerm(LABEL_HOSTNAME, "cache"),
      },
    },
  ],
  ["friend", { cpu: "700m", affinity: { podAffinity: requiredTerm(LABEL_HOSTNAME, "large") } }],
  ["zones", { cpu: "3", memory: "5Gi", spread: evenly(LABEL_ZONE, "zones") }],
  ["hosts", { cpu: "2", spread: evenly(LABEL_HOSTNAME, "hosts") }],
  ["urgent", { cpu: "6", priority: 5, affinity: { podAffinity: preferredTerm(LABEL_ZONE, "web") } }],
  // This Deployment starts only in the second half of a run. It is the first to select on the `disk` label,
  // which forces the fast scan to rebuild its groups of equivalent nodes.
  ["fast", { cpu: "1", memory: "6Gi", nodeSelector: { disk: "ssd" } }],
];

const hosts = (app: string, rest: Partial<TopologySpreadConstraint>) => [
  spreadOver(LABEL_HOSTNAME, { labelSelector: selector({ app }), ...rest }),
];
const avoiding = (app: string, ...keys: string[]) => ({
  podAntiAffinity: { required: [], preferred: keys.flatMap((key) => preferredTerm(key, app).preferred) },
});

/** 36 Deployments with various placement rules. With so many, each one runs on only a few of the nodes. */
const MANY_DEPLOYMENTS = Array.from({ length: 36 }, (_, nth): (typeof DEPLOYMENTS)[number] => {
  const app = `app-${nth}`;
  const rules: readonly TestPod[] = [
    {},
    { tolerations: [{ ...TAINT, operator: "Equal" }] },
    { nodeSelector: { disk: "ssd" } },
    { affinity: avoiding(app, LABEL_HOSTNAME) },
    { affinity: avoiding(app, LABEL_HOSTNAME, LABEL_ZONE) },
    { affinity: avoiding(`app-${nth - 3}`, LABEL_HOSTNAME), nodeSelector: { disk: "ssd" } },
    { spread: hosts(app, { nodeTaintsPolicy: "Honor" }) },
    { spread: hosts(app, { maxSkew: 2 }), nodeSelector: { disk: "ssd", [LABEL_ZONE]: "z1" } },
    { spread: hosts(app, {}), nodeSelector: { disk: "ssd", [LABEL_ZONE]: "z0" } },
  ];
  return [
    app,
    { cpu: `${300 + 800 * (nth % 5)}m`, memory: `${1 + (nth % 4)}Gi`, ...rules[nth % rules.length] },
  ];
});

class DifferentialRun {
  readonly cluster = new SmallCluster([]);
  readonly schedulers: readonly [SchedulingFramework, SchedulingFramework];
  readonly #random;
  readonly #templates: PodInfo[];
  readonly #placed: { readonly pod: PodInfo; readonly node: number }[] = [];

  constructor(seed: string, profile: ProfileSpec, deployments = DEPLOYMENTS) {
    const { cache } = this.cluster;
    this.#random = new RandomStreams(seed).stream("steps");
    for (let id = 0; id < NODES; id++) cache.addNode(this.#node(id));
    this.#templates = deployments.map(([app, testPod]) =>
      this.cluster.pod({
        ...testPod,
        labels: { app },
        defaultSpreadSelector: (labels: Labels) => labels.app === app,
      }),
    );
    const shared = {
      cache,
      nominator: new Nominator(),
      podDisruptionBudgets: () => [],
    };
    const scheduler = (referenceScan: boolean) =>
      new SchedulingFramework(profile, registryWith(), {
        ...shared,
        streams: new RandomStreams(seed),
        referenceScan,
      });
    this.schedulers = [scheduler(false), scheduler(true)];
  }

  step(id: number): void {
    const { cache } = this.cluster;
    const random = this.#random;
    const template = this.#templates[random.below(this.#templates.length - +(id < STEPS / 2))] as PodInfo;
    this.place({ ...template, id, name: `pod-${id}` });
    for (let leaving = id < 0.8 * STEPS ? +(random.below(5) === 0) : 2; leaving > 0; leaving--)
      for (const { pod, node } of this.#placed.splice(random.below(this.#placed.length + 1), 1))
        cache.removePod(pod, node);
    const node = random.below(cache.nodeIdsEnd + 1);
    const some = this.#placed[random.below(this.#placed.length + 1)];
    const action = random.below(100);
    if (cache.nodePosition(node) < 0) cache.addNode(this.#node(node));
    else if (action < 3) cache.updateNode(this.#node(node));
    else if (action === 3) cache.removeNode(node);
    else if (action === 4 && some !== undefined) cache.terminatePod(some.pod, some.node, false);
  }

  /**
   * Grows the cluster to `nodes` nodes. Then places two pods of random Deployments directly on each node,
   * without running the scheduler.
   */
  scatter(nodes: number): void {
    const { cache } = this.cluster;
    for (let id = cache.nodeIdsEnd; id < nodes; id++) cache.addNode(this.#node(id));
    for (let nth = 0; nth < 2 * nodes; nth++) {
      const template = this.#templates[this.#random.below(this.#templates.length)] as PodInfo;
      const placed = { pod: { ...template, id: STEPS + nth }, node: nth % nodes };
      cache.addPod(placed.pod, placed.node);
      this.#placed.push(placed);
    }
  }

  /**
   * Schedules the pod with both the fast scan and the reference scan, checks that they agree, and places
   * it.
   */
  place(pod: PodInfo): void {
    const [fast, reference] = this.schedulers;
    const decision = fast.schedule(pod);
    expect(serialize(decision), pod.name).toBe(serialize(reference.schedule(pod)));
    if (decision.kind !== "scheduled") return;
    this.cluster.cache.addPod(pod, decision.node);
    this.#placed.push({ pod, node: decision.node });
  }

  #node(id: number) {
    const random = this.#random;
    const name = `n${id}`;
    const labels = {
      [LABEL_HOSTNAME]: name,
      [LABEL_ZONE]: `z${random.below(3)}`,
      disk: random.below(4) === 0 ? "ssd" : "none",
    };
    const isLarge = random.below(3) === 0;
    const allocatable = {
      cpu: fromWhole(isLarge ? 12 : 8),
      memory: fromWhole((isLarge ? 24 : 16) * 2 ** 30),
      pods: fromWhole(isLarge ? 4 : 6),
    };
    const taints = random.below(15) === 0 ? [TAINT] : [];
    return compileNode(
      { name, labels, taints, unschedulable: false, allocatable, images: [] },
      id,
      this.cluster.resources,
    );
  }
}

function serialize(decision: Decision): string {
  if (decision.kind === "scheduled") return JSON.stringify(decision);
  const whole = { ...decision, plugins: [...decision.plugins].sort(), rejections: [...decision.rejections] };
  return JSON.stringify(whole, (key, value) => (key === "shape" ? undefined : value));
}

const ALL: ProfileSpec = { ...defaultProfile(), percentageOfNodesToScore: 100 };
const PACKING = {
  NodeResourcesFit: { ...FIT, scoringStrategy: { ...FIT.scoringStrategy, type: "MostAllocated" } },
};
const isFit = ({ name }: { readonly name: string }) => +(name === "NodeResourcesFit");

const PROFILES: readonly (readonly [string, ProfileSpec, typeof DEPLOYMENTS?])[] = [
  ["many Deployments", ALL, MANY_DEPLOYMENTS],
  ["sampling, many Deployments and MostAllocated", { ...defaultProfile(), args: PACKING }, MANY_DEPLOYMENTS],
  [
    "many Deployments and without the NodeAffinity plugin",
    { ...ALL, plugins: ALL.plugins.filter(({ name }) => name !== "NodeAffinity") },
    MANY_DEPLOYMENTS,
  ],
  ["all nodes scored", ALL],
  ["the default profile of 1.36", defaultProfile(undefined, "1.36")],
  [
    "large samples, MostAllocated and ties by name",
    { ...ALL, percentageOfNodesToScore: 60, args: PACKING, tieBreak: "name" },
  ],
  ["resources as the last filter", { ...ALL, plugins: ALL.plugins.toSorted((a, b) => isFit(a) - isFit(b)) }],
  [
    "InterPodAffinity only scoring",
    {
      ...ALL,
      plugins: ALL.plugins.map((entry) => ({
        ...entry,
        filter: entry.filter && entry.name !== "InterPodAffinity",
      })),
    },
  ],
];

for (const [title, profile, deployments] of PROFILES)
  describe(`with ${title}`, () => {
    it.each(Array.from({ length: RUNS }, (_, nth) => nth))(
      "both scans make the same decisions in run %i",
      (nth) => {
        const score = vi.spyOn(FastScan.prototype, "score");
        try {
          const run = new DifferentialRun(`${title}/${nth}`, profile, deployments);
          for (let id = 0; id < STEPS; id++) run.step(id);
          expect(score.mock.calls.length, "decisions made by the fast scan").toBeGreaterThan(STEPS / 10);
        } finally {
          vi.restoreAllMocks();
        }
      },
    );
  });

it("both scans agree when a Deployment runs on more nodes than are scored", () => {
  const deployments = Array.from({ length: 8 }, (_, nth): (typeof DEPLOYMENTS)[number] => [
    `app-${nth}`,
    {
      cpu: "500m",
      memory: "1Gi",
      ...(nth % 4 === 1 && { affinity: avoiding(`app-${nth - 1}`, LABEL_HOSTNAME) }),
      ...(nth === 7 && { nodeSelector: { disk: "ssd" } }),
    },
  ]);
  const run = new DifferentialRun("large Deployments", { ...ALL, percentageOfNodesToScore: 10 }, deployments);
  run.scatter(1_400);
  const halfSteps = gateOrNightly(50, 150);
  for (let id = STEPS / 2 - halfSteps; id < STEPS / 2 + halfSteps; id++) run.step(id);
});

it("both scans agree when pods have hundreds of distinct requests", () => {
  const run = new DifferentialRun("many requests", ALL);
  const affinity = { podAntiAffinity: requiredTerm(LABEL_HOSTNAME, "lonely") };
  for (let i = 0; i < 700; i++) {
    const labels = { app: i < 60 || i % 10 === 0 ? "lonely" : "other" };
    run.place(run.cluster.pod({ labels, cpu: `${1_000 + 5 * (i % 300)}m`, affinity }));
  }
});

it("prefers a new node that has the pod's image, after pods of that shape have been placed", () => {
  const run = new DifferentialRun("images", ALL);
  const { cache, resources } = run.cluster;
  const pod = run.cluster.pod({ cpu: "1" });
  run.place(pod);
  const allocatable = { cpu: fromWhole(8), memory: fromWhole(2 ** 34), pods: fromWhole(6) };
  const images = [{ names: pod.shape.images, sizeBytes: 200 * 2 ** 30 }];
  cache.addNode(
    compileNode(
      { name: "warm", labels: {}, taints: [], unschedulable: false, allocatable, images },
      NODES,
      resources,
    ),
  );
  for (const scheduler of run.schedulers)
    expect(scheduler.schedule({ ...pod, id: 1, name: "next" })).toMatchObject({ node: NODES });
});
