/** A full cluster whose pods preempt each other, with victims that take their time to go: the search decides what the literal scan decides. */
import { afterEach, describe, expect, it, vi } from "vitest";
import { fromWhole } from "../../src/base/units/quantity.js";
import { RandomStreams } from "../../src/engine/random.js";
import type { Labels } from "../../src/kube/api/objects.js";
import { compileMatchLabels } from "../../src/kube/api/selectors.js";
import { FastScan } from "../../src/policies/fast/fast-scan.js";
import { SchedulingFramework } from "../../src/policies/framework/framework.js";
import { compileNode } from "../../src/policies/framework/node.js";
import { Nominator } from "../../src/policies/framework/nominator.js";
import type {
  Decision,
  PluginFactory,
  PodInfo,
  PostFilterResult,
} from "../../src/policies/framework/types.js";
import { defaultProfile } from "../../src/policies/profiles.js";
import { registryWith } from "../../src/policies/registry.js";
import { LABEL_HOSTNAME, LABEL_ZONE } from "../../src/topology/topology.js";
import { affinity, type PodText, SmallCluster, selector, spreadOver, term } from "./small-cluster.js";

const STEPS = 400;
/** `npm run nightly` asks for more. */
const LIVES = Number(process.env.SEATRIAL_TWIN_LIVES ?? 1);

const on = (key: string, app: string) => term(key, selector({ app }));
const evenly = (key: string, app: string, maxSkew: number) =>
  spreadOver(key, { labelSelector: selector({ app }), maxSkew, nodeTaintsPolicy: "Honor" });

const DEPLOYMENTS: readonly (readonly [string, PodText])[] = [
  ["batch", { cpu: "3", memory: "2Gi" }],
  ["batch", { cpu: "2", memory: "7Gi" }],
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
  ["large", { cpu: "12", memory: "9Gi", priority: 3 }],
  ["meek", { cpu: "6", priority: 3, preemptionPolicy: "Never" }],
];

const BUDGETS = ["batch", "web"].map((app, disruptionsAllowed) => ({
  namespace: "default",
  matches: compileMatchLabels({ app }),
  disruptionsAllowed,
  disruptedPods: new Set<string>(),
}));

class Life {
  /** Attempts: while others were nominated, by outcome; and of nominated pods that went elsewhere. */
  readonly seen = { scheduled: 0, unschedulable: 0, elsewhere: 0 };
  readonly #cluster = new SmallCluster([]);
  readonly #nominator = new Nominator();
  readonly #schedulers: readonly [SchedulingFramework, SchedulingFramework];
  readonly #chance;
  readonly #templates: readonly PodInfo[];
  readonly #placed = new Map<PodInfo, number>();
  readonly #victims: PodInfo[] = [];
  readonly #nominated: PodInfo[] = [];
  #pods = 0;

  constructor(seed: string, nodes: number, percentageOfNodesToScore: number) {
    const { cache } = this.#cluster;
    this.#chance = new RandomStreams(seed).stream("steps");
    this.#templates = DEPLOYMENTS.map(([app, text]) =>
      this.#cluster.pod({
        ...text,
        labels: { app },
        defaultSpreadSelector: (labels: Labels) => labels.app === app,
      }),
    );
    for (let node = 0; node < nodes; node++) {
      cache.addNode(this.#node(node));
      this.#fill(node);
    }
    const scheduler = (literalScan: boolean) =>
      new SchedulingFramework({ ...defaultProfile(), percentageOfNodesToScore }, registryWith(), {
        cache,
        nominator: this.#nominator,
        streams: new RandomStreams(seed),
        podDisruptionBudgets: () => BUDGETS,
        searchFromNodes: 1,
        rejectionsOnDemand: true,
        literalScan,
      });
    this.#schedulers = [scheduler(false), scheduler(true)];
  }

  /** `isFull`: what ends is replaced by weak pods, so that there are always victims. */
  step(isFull: boolean): void {
    const { cache } = this.#cluster;
    const chance = this.#chance;
    const anyOf = (list: PodInfo[]): PodInfo | undefined => list.splice(chance.below(list.length + 12), 1)[0];
    const again = chance.below(2) === 0 ? anyOf(this.#nominated) : undefined;
    if (again !== undefined) this.#attempt({ ...again, id: this.#pods++, nominatedNode: -1 });
    this.#attempt(again ?? this.#next());
    // Like pods come in a row, often with nothing between them but a nomination's end.
    if (chance.below(4) === 0) {
      const pod = this.#next();
      this.#attempt(pod);
      const ending = chance.below(3) === 0 ? anyOf(this.#nominated) : undefined;
      if (ending !== undefined) this.#nominator.denominate(ending);
      this.#attempt({ ...pod, id: this.#pods++, nominatedNode: -1 });
    }
    if (chance.below(2) === 0) this.#remove(anyOf(this.#victims));
    const node = chance.below(cache.nodeIdsEnd);
    const what = chance.below(40);
    if (cache.nodePosition(node) < 0) cache.addNode(this.#node(node));
    else if (what < 2) cache.updateNode(this.#node(node));
    else if (what === 2) cache.removeNode(node);
    else if (isFull && what < 20) {
      this.#vacate(node);
      this.#fill(node);
    }
  }

  /** Then there is room for a sample, while nominations still stand. */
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
    const [grouped, literal] = this.#schedulers;
    const decision = grouped.schedule(pod);
    const asked = this.#chance.below(this.#cluster.cache.nodeIdsEnd);
    expect(plain(decision, asked), pod.name).toEqual(plain(literal.schedule(pod), asked));
    if (!this.#nominator.isEmpty) this.seen[decision.kind]++;
    if (decision.kind === "scheduled") {
      if (pod.nominatedNode >= 0 && pod.nominatedNode !== decision.node) this.seen.elsewhere++;
      this.#nominator.denominate(pod);
      this.#place(pod, decision.node);
      return;
    }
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

  /** Of one of the first so many Deployments. */
  #next(among = this.#templates.length): PodInfo {
    const id = this.#pods++;
    const template = this.#templates[this.#chance.below(among)] as PodInfo;
    return { ...template, id, name: `pod-${id}`, startTimeUs: this.#chance.below(5) };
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
    const chance = this.#chance;
    const name = `n${id}`;
    const facts = {
      name,
      labels: { [LABEL_HOSTNAME]: name, [LABEL_ZONE]: `z${chance.below(3)}` },
      taints: chance.below(12) === 0 ? [{ key: "dedicated", value: "", effect: "NoSchedule" as const }] : [],
      unschedulable: false,
      allocatable: {
        cpu: fromWhole(chance.below(2) === 0 ? 8 : 16),
        memory: fromWhole(24 * 2 ** 30),
        pods: fromWhole(8),
      },
      images: [],
    };
    return compileNode(facts, id, this.#cluster.resources);
  }
}

/** Of the rejections one node's: to list all would have them walked. */
function plain(decision: Decision, node: number): unknown {
  if (decision.kind === "scheduled") return decision;
  const { preemption, rejections } = decision;
  const victims = preemption?.kind === "nominated" ? preemption.victims.map(({ id }) => id) : [];
  return { ...decision, preemption: { ...preemption, victims }, rejections: rejections.get(node) };
}

afterEach(() => vi.restoreAllMocks());

describe.each([
  [120, 100],
  [200, 5],
])("%i nodes, %i per cent scored", (nodes, percentage) => {
  it.each(Array.from({ length: LIVES }, (_, life) => life))("life %i: both scans decide alike", (seed) => {
    const searched = vi.spyOn(FastScan.prototype, "best");
    const life = new Life(`preemption/${seed}`, nodes, percentage);
    for (let step = 0; step < STEPS; step++) life.step(true);
    life.vacateAll();
    for (let step = 0; step < STEPS / 4; step++) life.step(false);
    expect(life.seen.scheduled).toBeGreaterThan(STEPS / 10);
    expect(life.seen.unschedulable).toBeGreaterThan(STEPS / 10);
    if (percentage < 100) expect(life.seen.elsewhere).toBeGreaterThan(0);
    expect(searched.mock.results.filter(({ value }) => value !== undefined).length).toBeGreaterThan(
      STEPS / 2,
    );
  });
});

function schedulerOf({ cache }: SmallCluster, literalScan = false): SchedulingFramework {
  return new SchedulingFramework(defaultProfile(), registryWith(), {
    cache,
    nominator: new Nominator(),
    streams: new RandomStreams("small"),
    podDisruptionBudgets: () => [],
    searchFromNodes: 1,
    literalScan,
  });
}

it.each([
  0, 99, 100, 199,
])("counts nominated node %i, which refuses, once: within the sample or beyond it", (node) => {
  const nodes = Array.from({ length: 200 }, (_, id) => ({ name: `n${id}`, cpu: id === node ? "1" : "4" }));
  const [searched, literal] = [false, true].map((literalScan) => {
    const cluster = new SmallCluster(nodes);
    const scheduler = schedulerOf(cluster, literalScan);
    const pod = cluster.pod({ cpu: "3" });
    scheduler.nominate(pod, node);
    return [scheduler.schedule(pod), scheduler.schedule(cluster.pod({ cpu: "3" }))];
  });
  expect(searched?.[0]).toMatchObject({ feasible: 100, evaluated: 101 });
  expect(searched).toEqual(literal);
});

it("lets a nominated pod preempt where a like one, in whose way it stands, has just tried in vain", () => {
  const cluster = new SmallCluster([{ name: "n", cpu: "4", pods: [{ name: "weak", cpu: "2" }] }]);
  const scheduler = schedulerOf(cluster);
  const nominated = cluster.pod({ cpu: "3", priority: 1 });
  const like = { ...nominated, id: 9 };
  scheduler.nominate(nominated, 0);
  expect(scheduler.schedule(like)).toMatchObject({ preemption: { kind: "unschedulable" } });
  expect(scheduler.schedule(nominated)).toMatchObject({ preemption: { victims: [{ name: "weak" }] } });
});

it("tries anew for a user's changed copy of DefaultPreemption, which may tell like pods apart", () => {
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
