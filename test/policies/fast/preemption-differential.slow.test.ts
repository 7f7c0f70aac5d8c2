/**
 * A differential test on a full cluster whose pods preempt each other, with victims that take time to
 * terminate. The scheduler's fast scan must make the same decisions as the reference scan, which runs the
 * plugins on one node after another.
 */
import { isDeepStrictEqual } from "node:util";
import { afterEach, describe, expect, it, vi } from "vitest";
import { fromWhole } from "../../../src/base/units/quantity.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import type { Labels } from "../../../src/kube/api/metadata.ts";
import { compileMatchLabels } from "../../../src/kube/api/selectors.ts";
import { GPU_MILLI } from "../../../src/kube/api/well-known.ts";
import { FastScan } from "../../../src/policies/fast/fast-scan.ts";
import type { Decision } from "../../../src/policies/framework/decision.ts";
import { SchedulingFramework } from "../../../src/policies/framework/framework.ts";
import { compileNode } from "../../../src/policies/framework/node.ts";
import { Nominator } from "../../../src/policies/framework/nominator.ts";
import type { PluginFactory } from "../../../src/policies/framework/plugin.ts";
import type { PodInfo } from "../../../src/policies/framework/pod-info.ts";
import type { PostFilterResult } from "../../../src/policies/framework/post-filter.ts";
import { defaultProfile } from "../../../src/policies/profiles.ts";
import { registryWith } from "../../../src/policies/registry.ts";
import { LABEL_HOSTNAME, LABEL_ZONE } from "../../../src/topology/topology.ts";
import { gateOrNightly } from "../../base/sample-size.ts";
import { affinity, SmallCluster, selector, spreadOver, type TestPod, term } from "../small-cluster.ts";

const STEPS = gateOrNightly(180, 400);
/** The number of random runs per test case. `npm run nightly` raises it. */
const RUNS = Number(process.env.SEATRIAL_DIFFERENTIAL_RUNS ?? 1);

const on = (key: string, app: string) => term(key, selector({ app }));
const evenly = (key: string, app: string, maxSkew: number) =>
  spreadOver(key, { labelSelector: selector({ app }), maxSkew, nodeTaintsPolicy: "Honor" });

const DEPLOYMENTS: readonly (readonly [string, TestPod])[] = [
  ["batch", { cpu: "3", memory: "2Gi" }],
  ["batch", { cpu: "2", memory: "7Gi", gpuMilli: "550" }],
  ["small", { cpu: "200m", memory: "100Mi", priority: 1 }],
  ["web", { cpu: "4", memory: "3Gi", priority: 2 }],
  ["cache", { cpu: "1", memory: "11Gi", priority: 2 }],
  ["lonely", { cpu: "2", priority: 2, affinity: affinity({ requiredAnti: [on(LABEL_HOSTNAME, "lonely")] }) }],
  ["picky", { cpu: "1", priority: 3, affinity: affinity({ requiredAnti: [on(LABEL_HOSTNAME, "small")] }) }],
  ["friend", { cpu: "3", priority: 1, affinity: affinity({ required: [on(LABEL_HOSTNAME, "cache")] }) }],
  ["zones", { cpu: "5", priority: 3, spread: [evenly(LABEL_ZONE, "zones", 1)] }],
  [
    "hosts",
    { cpu: "2", priority: 1, spread: [evenly(LABEL_HOSTNAME, "hosts", 1), evenly(LABEL_ZONE, "hosts", 9)] },
  ],
  ["hosts", { cpu: "500m", priority: 3, spread: [evenly(LABEL_ZONE, "hosts", 1)] }],
  ["rare", { cpu: "1", priority: 2, affinity: affinity({ requiredAnti: [on(LABEL_ZONE, "rare")] }) }],
  [
    "aloof",
    {
      cpu: "100m",
      priority: 3,
      affinity: affinity({ requiredAnti: ["batch", "aloof", "web"].map((app) => on(LABEL_HOSTNAME, app)) }),
    },
  ],
  ["inference", { cpu: "100m", gpuMilli: "600", priority: 2 }],
  ["training", { cpu: "100m", gpuMilli: "1000", priority: 1 }],
  ["large", { cpu: "12", memory: "9Gi", priority: 3 }],
  ["meek", { cpu: "6", priority: 3, preemptionPolicy: "Never" }],
];

const BUDGETS = ["batch", "web"].map((app, disruptionsAllowed) => ({
  namespace: "default",
  matches: compileMatchLabels({ app }),
  disruptionsAllowed,
  disruptedPods: new Set<string>(),
}));

class DifferentialRun {
  /**
   * Shows which cases the run covered. `scheduled` and `unschedulable` count the attempts made while some pod
   * was nominated. `elsewhere` counts the nominated pods that were scheduled on a node other than their
   * nominated one. `gpuFit` counts the failed attempts in which the single GPUs of some node decided.
   */
  readonly seen = { scheduled: 0, unschedulable: 0, elsewhere: 0, gpuFit: 0 };
  readonly #cluster = new SmallCluster([]);
  readonly #nominator = new Nominator();
  readonly #schedulers: readonly [SchedulingFramework, SchedulingFramework];
  readonly #random;
  readonly #templates: readonly PodInfo[];
  readonly #placed = new Map<PodInfo, number>();
  readonly #victims: PodInfo[] = [];
  readonly #nominated: PodInfo[] = [];
  #pods = 0;

  constructor(seed: string, nodes: number, percentageOfNodesToScore: number) {
    const { cache } = this.#cluster;
    this.#random = new RandomStreams(seed).stream("steps");
    this.#templates = DEPLOYMENTS.map(([app, testPod]) =>
      this.#cluster.pod({
        ...testPod,
        labels: { app },
        defaultSpreadSelector: (labels: Labels) => labels.app === app,
      }),
    );
    for (let node = 0; node < nodes; node++) {
      cache.addNode(this.#node(node));
      this.#fill(node);
    }
    const scheduler = (referenceScan: boolean) =>
      new SchedulingFramework({ ...defaultProfile(), percentageOfNodesToScore }, registryWith(), {
        cache,
        nominator: this.#nominator,
        streams: new RandomStreams(seed),
        podDisruptionBudgets: () => BUDGETS,
        referenceScan,
      });
    this.#schedulers = [scheduler(false), scheduler(true)];
  }

  /**
   * Makes a few scheduling attempts and a random change to the cluster. If `isFull` is set, nodes are often
   * refilled with low-priority pods, so that preemption keeps finding victims.
   */
  step(isFull: boolean): void {
    const { cache } = this.#cluster;
    const random = this.#random;
    const anyOf = (list: PodInfo[]): PodInfo | undefined => list.splice(random.below(list.length + 12), 1)[0];
    const again = random.below(2) === 0 ? anyOf(this.#nominated) : undefined;
    if (again !== undefined) this.#attempt({ ...again, id: this.#pods++, nominatedNode: -1 });
    this.#attempt(again ?? this.#next());
    // Often schedule two identical pods in a row, so that the second can reuse cached results. Sometimes
    // clear another pod's nomination between the two, which must invalidate those results.
    if (random.below(4) === 0) {
      const pod = this.#next();
      this.#attempt(pod);
      const ending = random.below(3) === 0 ? anyOf(this.#nominated) : undefined;
      if (ending !== undefined) this.#nominator.denominate(ending);
      this.#attempt({ ...pod, id: this.#pods++, nominatedNode: -1 });
    }
    if (random.below(2) === 0) this.#remove(anyOf(this.#victims));
    const node = random.below(cache.nodeIdsEnd);
    const action = random.below(40);
    if (cache.nodePosition(node) < 0) cache.addNode(this.#node(node));
    else if (action < 2) cache.updateNode(this.#node(node));
    else if (action === 2) cache.removeNode(node);
    else if (isFull && action < 20) {
      this.#vacate(node);
      this.#fill(node);
    }
  }

  /**
   * Removes the pods from every node that has no nominated pod. The scheduler then finds enough feasible
   * nodes to stop its scan early (percentageOfNodesToScore).
   */
  vacateAll(): void {
    for (const node of this.#cluster.cache.nodeOrder)
      if (this.#nominator.podsOn(node) === undefined) this.#vacate(node);
  }

  #vacate(node: number): void {
    for (const pod of this.#cluster.cache.podsOn(node)) this.#remove(pod);
  }

  #fill(node: number): void {
    const { cache } = this.#cluster;
    while (cache.requested(node, 0) + 3_000 <= cache.allocatable(node, 0)) this.#place(this.#next(2), node);
  }

  #attempt(pod: PodInfo): void {
    const [fast, reference] = this.#schedulers;
    const decision = fast.schedule(pod);
    const [actual, expected] = [plain(decision), plain(reference.schedule(pod))];
    // `toEqual` shows the difference, but is slow on so many large values.
    if (!isDeepStrictEqual(actual, expected)) expect(actual, pod.name).toEqual(expected);
    if (!this.#nominator.isEmpty) this.seen[decision.kind]++;
    if (decision.kind === "scheduled") {
      if (pod.nominatedNode >= 0 && pod.nominatedNode !== decision.node) this.seen.elsewhere++;
      this.#nominator.denominate(pod);
      this.#place(pod, decision.node);
      return;
    }
    if (decision.plugins.has("GpuFit")) this.seen.gpuFit++;
    const { preemption } = decision;
    if (preemption?.kind === "nominated") {
      this.#nominator.nominate(pod, preemption.node);
      for (const victim of preemption.victims) {
        this.#cluster.cache.terminatePod(victim, preemption.node, true);
        this.#victims.push(victim);
      }
    } else if (preemption?.kind !== "notEligible") this.#nominator.denominate(pod);
    if (pod.nominatedNode >= 0) this.#nominated.push(pod);
  }

  /** Returns a new pod from one of the first `among` Deployments. */
  #next(among = this.#templates.length): PodInfo {
    const id = this.#pods++;
    const template = this.#templates[this.#random.below(among)] as PodInfo;
    return { ...template, id, name: `pod-${id}`, startTimeUs: this.#random.below(5) };
  }

  #place(pod: PodInfo, node: number): void {
    this.#cluster.cache.addPod(pod, node);
    this.#placed.set(pod, node);
  }

  #remove(pod: PodInfo | undefined): void {
    const node = pod && this.#placed.get(pod);
    if (pod === undefined || node === undefined) return;
    this.#cluster.cache.removePod(pod, node);
    this.#placed.delete(pod);
  }

  #node(id: number) {
    const random = this.#random;
    const name = `n${id}`;
    const facts = {
      name,
      labels: { [LABEL_HOSTNAME]: name, [LABEL_ZONE]: `z${random.below(3)}` },
      taints: random.below(12) === 0 ? [{ key: "dedicated", value: "", effect: "NoSchedule" as const }] : [],
      unschedulable: false,
      allocatable: {
        cpu: fromWhole(random.below(2) === 0 ? 8 : 16),
        memory: fromWhole(24 * 2 ** 30),
        pods: fromWhole(8),
        [GPU_MILLI]: fromWhole(id % 2 === 0 ? 2000 : 3000),
      },
      images: [],
    };
    return compileNode(facts, id, this.#cluster.resources);
  }
}

/** Returns the decision in a comparable form. */
function plain(decision: Decision): unknown {
  if (decision.kind === "scheduled") return decision;
  const { preemption, rejections } = decision;
  const victims = preemption?.kind === "nominated" ? preemption.victims.map(({ id }) => id) : [];
  return { ...decision, preemption: { ...preemption, victims }, rejections: [...rejections] };
}

afterEach(() => vi.restoreAllMocks());

describe.each([
  [120, 100],
  [200, 5],
])("%i nodes, %i per cent scored", (nodes, percentage) => {
  it.each(Array.from({ length: RUNS }, (_, run) => run))(
    "both scans make the same decisions in run %i",
    (seed) => {
      const scan = vi.spyOn(FastScan.prototype, "scanWithRejections");
      const run = new DifferentialRun(`preemption/${seed}`, nodes, percentage);
      for (let step = 0; step < STEPS; step++) run.step(true);
      run.vacateAll();
      for (let step = 0; step < STEPS / 4; step++) run.step(false);
      expect(run.seen.scheduled).toBeGreaterThan(STEPS / 10);
      expect(run.seen.unschedulable).toBeGreaterThan(STEPS / 10);
      expect(scan.mock.calls.length).toBeGreaterThan(STEPS / 2);
      // Not every seed has the rare cases. The first one, which is always run, must have them.
      if (seed > 0) return;
      expect(run.seen.gpuFit).toBeGreaterThan(0);
      if (percentage < 100) expect(run.seen.elsewhere).toBeGreaterThan(0);
    },
  );
});

function schedulerOf({ cache }: SmallCluster, referenceScan = false): SchedulingFramework {
  return new SchedulingFramework(defaultProfile(), registryWith(), {
    cache,
    nominator: new Nominator(),
    streams: new RandomStreams("small"),
    podDisruptionBudgets: () => [],
    referenceScan,
  });
}

it.each([0, 99, 100, 199])(
  "counts the infeasible nominated node %i once, whether it is inside or outside the sample of nodes",
  (node) => {
    const nodes = Array.from({ length: 200 }, (_, id) => ({ name: `n${id}`, cpu: id === node ? "1" : "4" }));
    const [fast, reference] = [false, true].map((referenceScan) => {
      const cluster = new SmallCluster(nodes);
      const scheduler = schedulerOf(cluster, referenceScan);
      const pod = cluster.pod({ cpu: "3" });
      scheduler.nominate(pod, node);
      return [scheduler.schedule(pod), scheduler.schedule(cluster.pod({ cpu: "3" }))];
    });
    expect(fast?.[0]).toMatchObject({ feasible: 100, evaluated: 101 });
    expect(fast).toEqual(reference);
  },
);

it("lets a nominated pod preempt right after a pod of the same shape failed because of that nomination", () => {
  const cluster = new SmallCluster([{ name: "n", cpu: "4", pods: [{ name: "weak", cpu: "2" }] }]);
  const scheduler = schedulerOf(cluster);
  const nominated = cluster.pod({ cpu: "3", priority: 1 });
  const sameShape = { ...nominated, id: 9 };
  scheduler.nominate(nominated, 0);
  expect(scheduler.schedule(sameShape)).toMatchObject({ preemption: { kind: "unschedulable" } });
  expect(scheduler.schedule(nominated)).toMatchObject({ preemption: { victims: [{ name: "weak" }] } });
});

it("does not cache dry runs for a user's modified copy of DefaultPreemption, which may distinguish pods of one shape", () => {
  const original = registryWith().get("DefaultPreemption") as PluginFactory;
  const sparing: PluginFactory = {
    ...original,
    name: "Sparing",
    create: (args, context) => {
      const plugin = original.create(args, context);
      return {
        ...plugin,
        postFilter: (within, pod, rejections) => {
          const open = [...rejections].filter(([node]) => node === 0 || pod.name === "urgent");
          return plugin.postFilter?.(within, pod, new Map(open)) as PostFilterResult;
        },
      };
    },
  };
  const cluster = new SmallCluster([
    { name: "open", cpu: "4", pods: [{ name: "strong", cpu: "2", priority: 5 }] },
    { name: "spared", cpu: "4", pods: [{ name: "weak", cpu: "2" }] },
  ]);
  const profile = defaultProfile();
  const plugins = profile.plugins.map((one) =>
    one.name === original.name ? { ...one, name: "Sparing" } : one,
  );
  const scheduler = new SchedulingFramework({ ...profile, plugins }, registryWith([sparing]), {
    cache: cluster.cache,
    nominator: new Nominator(),
    streams: new RandomStreams("small"),
    podDisruptionBudgets: () => [],
  });
  const pod = cluster.pod({ cpu: "3", priority: 1 });
  expect(scheduler.schedule(pod)).toMatchObject({ preemption: { kind: "unschedulable" } });
  expect(scheduler.schedule({ ...pod, id: 9, name: "urgent" })).toMatchObject({
    preemption: { victims: [{ name: "weak" }] },
  });
});
