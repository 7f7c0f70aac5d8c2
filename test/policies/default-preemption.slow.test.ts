import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../src/engine/random.ts";
import { compileLabelSelector } from "../../src/kube/api/selectors.ts";
import type { Decision } from "../../src/policies/framework/decision.ts";
import { SchedulingFramework } from "../../src/policies/framework/framework.ts";
import { Nominator } from "../../src/policies/framework/nominator.ts";
import type { Plugin, PluginFactory } from "../../src/policies/framework/plugin.ts";
import type { PodInfo } from "../../src/policies/framework/pod-info.ts";
import type { DisruptionBudget } from "../../src/policies/framework/post-filter.ts";
import type { ProfileSpec } from "../../src/policies/framework/profile-spec.ts";
import {
  type DryRun,
  defaultPreemption,
  dryRun,
  type PreemptionCandidate,
  pickOne,
} from "../../src/policies/kubernetes/default-preemption.ts";
import { interPodAffinity } from "../../src/policies/kubernetes/inter-pod-affinity.ts";
import { nodeAffinity } from "../../src/policies/kubernetes/node-affinity.ts";
import { nodePorts } from "../../src/policies/kubernetes/node-ports.ts";
import { nodeResourcesFit } from "../../src/policies/kubernetes/node-resources-fit.ts";
import { podTopologySpread } from "../../src/policies/kubernetes/pod-topology-spread.ts";
import { taintToleration } from "../../src/policies/kubernetes/taint-toleration.ts";
import { VictimBudgets } from "../../src/policies/kubernetes/victim-budgets.ts";
import { LABEL_HOSTNAME, LABEL_ZONE } from "../../src/topology/topology.ts";
import { gateOrNightly } from "../base/sample-size.ts";
import { NAMESPACES, nodes, pods } from "./random-clusters.ts";
import {
  affinity,
  SmallCluster,
  selector,
  spreadOver,
  type TestNode,
  type TestPod,
  term,
} from "./small-cluster.ts";

const PLUGINS: readonly PluginFactory[] = [
  taintToleration,
  nodeAffinity,
  nodePorts,
  nodeResourcesFit,
  podTopologySpread,
  interPodAffinity,
  defaultPreemption,
];

const PROFILE: ProfileSpec = {
  schedulerName: "default-scheduler",
  plugins: PLUGINS.map(({ name }) => ({ name, scoreWeight: 0, filter: true, postFilter: true })),
  args: {},
  percentageOfNodesToScore: 100,
  tieBreak: "name",
};

/** A small cluster with a scheduler. */
class Scheduler {
  readonly cluster: SmallCluster;
  readonly framework: SchedulingFramework;
  /**
   * If `probe` is set, each preemption attempt also does an extra dry run and stores its result in `probed`.
   * `limit` is the minimum number of candidate nodes, and `offset` is the index of the first node to try.
   */
  probe: { readonly limit: number; readonly offset: number } | undefined;
  probed: DryRun | undefined;

  constructor(testNodes: readonly TestNode[], budgets: readonly DisruptionBudget[] = []) {
    this.cluster = new SmallCluster(testNodes, NAMESPACES);
    const probing: PluginFactory = {
      ...defaultPreemption,
      create: (args, context) => {
        const plugin = defaultPreemption.create(args, context);
        const postFilter: NonNullable<Plugin["postFilter"]> = (postFilterContext, preemptor, rejections) => {
          if (this.probe !== undefined) {
            const { limit, offset } = this.probe;
            const limits = { minCandidateNodesPercentage: 10, minCandidateNodesAbsolute: limit };
            this.probed = dryRun(
              { ...postFilterContext, below: () => offset },
              preemptor,
              rejections,
              limits,
            );
          }
          if (plugin.postFilter === undefined) throw new Error("the plugin preempts");
          return plugin.postFilter(postFilterContext, preemptor, rejections);
        };
        return { ...plugin, postFilter };
      },
    };
    const factories = PLUGINS.map((factory) => (factory === defaultPreemption ? probing : factory));
    this.framework = new SchedulingFramework(
      PROFILE,
      new Map(factories.map((factory) => [factory.name, factory])),
      {
        cache: this.cluster.cache,
        nominator: new Nominator(),
        streams: new RandomStreams("preemption-test"),
        podDisruptionBudgets: () => budgets,
      },
    );
  }

  /**
   * Tries to schedule the pod, and describes the outcome in one line. The line names the node that fits, or
   * the nominated node and its victims, or gives the failure message.
   */
  attempt(pod: TestPod | PodInfo): string {
    return this.outcome(this.framework.schedule("shape" in pod ? pod : this.cluster.pod(pod)));
  }

  outcome(decision: Decision): string {
    const { cache } = this.cluster;
    if (decision.kind === "scheduled") return `fits ${cache.node(decision.node).name}`;
    if (decision.preemption?.kind !== "nominated") return decision.message;
    const { node, victims, pdbViolations } = decision.preemption;
    const names = victims.map((victim) => victim.name).join(" ");
    return `${cache.node(node).name}: ${names}${pdbViolations > 0 ? ` violating ${pdbViolations}` : ""}`;
  }
}

function node(name: string, cpu: string, existing: readonly TestPod[], zone = "a"): TestNode {
  return { name, cpu, pods: existing, labels: { [LABEL_HOSTNAME]: name, [LABEL_ZONE]: zone } };
}

function pod(name: string, priority: number, cpu: string, rest: Partial<TestPod> = {}): TestPod {
  return { name, priority, cpu, labels: { app: "a" }, ...rest };
}

function budget(
  app: string,
  disruptionsAllowed: number,
  disruptedPods: readonly string[] = [],
): DisruptionBudget {
  const matches = compileLabelSelector(selector({ app }));
  return { namespace: "default", matches, disruptionsAllowed, disruptedPods: new Set(disruptedPods) };
}

describe("DefaultPreemption selects victims on a node", () => {
  it("reprieves as many pods as possible, the most important first", () => {
    const low = [pod("one", 1, "1"), pod("three", 3, "1"), pod("two", 2, "2")];
    expect(new Scheduler([node("n1", "4", low)]).attempt(pod("x", 10, "1"))).toBe("n1: one");
    // The preemptor needs 2 of the node's 4 CPUs. Victims are reprieved in order of priority while they fit
    // into the other 2: "three" (1 CPU) stays, "two" (2 CPUs) does not fit, and "one" (1 CPU) stays.
    expect(new Scheduler([node("n1", "4", low)]).attempt(pod("x", 10, "2"))).toBe("n1: two");
    expect(new Scheduler([node("n1", "4", low)]).attempt(pod("x", 10, "4"))).toBe("n1: three two one");
  });

  it("treats pods that have run longer as more important, and pods that have not started as least important", () => {
    const equals = [
      pod("young", 1, "1", { startTimeUs: 200 }),
      pod("unstarted", 1, "1", { startTimeUs: Number.POSITIVE_INFINITY }),
      pod("old", 1, "1", { startTimeUs: 100 }),
    ];
    expect(new Scheduler([node("n1", "3", equals)]).attempt(pod("x", 2, "1"))).toBe("n1: unstarted");
    expect(new Scheduler([node("n1", "3", equals)]).attempt(pod("x", 2, "2"))).toBe("n1: young unstarted");
  });

  it("reprieves equal pods in order, but in reverse order if they have not started", () => {
    const equals = (startTimeUs: number) => ["a", "b", "c"].map((name) => pod(name, 1, "1", { startTimeUs }));
    const victimOf = (existing: readonly TestPod[]) =>
      new Scheduler([node("n1", "3", existing)]).attempt(pod("x", 2, "1"));
    expect(victimOf(equals(Number.POSITIVE_INFINITY))).toBe("n1: a");
    expect(victimOf(equals(100))).toBe("n1: c");
  });

  it("never preempts a pod of equal or higher priority", () => {
    const scheduler = new Scheduler([node("n1", "2", [pod("equal", 5, "1"), pod("higher", 6, "1")])]);
    // Verbatim from kube-scheduler.
    expect(scheduler.attempt(pod("x", 5, "1"))).toBe(
      "0/1 nodes are available: 1 Insufficient cpu. preemption: 0/1 nodes are available: " +
        "1 No preemption victims found for incoming pod.",
    );
  });

  it("tries only nodes with a resolvable rejection, and reports the others as kube-scheduler does", () => {
    const gpu = { key: "gpu", value: "", effect: "NoSchedule" as const };
    const testNodes = [
      node("n1", "2", [pod("low", 1, "1"), pod("high", 9, "2")]),
      { ...node("n2", "2", [pod("low2", 1, "1")]), taints: [gpu] },
      // The preemptor requests 2 CPUs and n3 has only 1, so removing pods cannot help.
      node("n3", "1", [pod("low3", 1, "1")]),
      node("n4", "2", [pod("high4", 9, "2")]),
    ];
    // Verbatim from kube-scheduler.
    expect(new Scheduler(testNodes).attempt(pod("x", 5, "2"))).toBe(
      "0/4 nodes are available: 1 node(s) had untolerated taint {gpu: }, 3 Insufficient cpu. " +
        "preemption: 0/4 nodes are available: 1 Insufficient cpu, 1 No preemption victims found for incoming pod, " +
        "2 Preemption is not helpful for scheduling.",
    );
  });

  it("resolves conflicts over host ports, topology spread and anti-affinity", () => {
    const port = { hostPort: 8080 };
    expect(
      new Scheduler([node("n1", "9", [pod("web", 1, "1", port), pod("b", 1, "1")])]).attempt(
        pod("x", 2, "1", port),
      ),
    ).toBe("n1: web");
    // Zone a has two matching pods and zone b has one, so a third in zone a would exceed maxSkew unless one
    // of the two is preempted. Zone b is full, and its pod has priority 9, so the preemptor cannot go there.
    const spread = { spread: [spreadOver(LABEL_ZONE, { maxSkew: 1 })] };
    const zones = [
      node("n1", "9", [pod("s1", 1, "1"), pod("s2", 1, "1")], "a"),
      node("n2", "1", [pod("s3", 9, "1")], "b"),
    ];
    expect(new Scheduler(zones).attempt(pod("x", 2, "1", spread))).toBe("n1: s2");
    const away = affinity({ requiredAnti: [term(LABEL_ZONE, selector({ app: "a" }))] });
    const lonely = [node("n1", "9", [pod("near", 1, "1"), pod("b", 1, "1", { labels: { app: "b" } })])];
    expect(new Scheduler(lonely).attempt(pod("x", 2, "1", { affinity: away }))).toBe("n1: near");
    // Here the existing pod has the anti-affinity against the incoming one.
    const averse = [
      node("n1", "9", [pod("averse", 1, "1", { labels: {}, affinity: away }), pod("b", 1, "1")]),
    ];
    expect(new Scheduler(averse).attempt(pod("x", 2, "1"))).toBe("n1: averse");
  });

  it("does not resolve an anti-affinity conflict that a pod on another node of the domain causes", () => {
    const away = affinity({ requiredAnti: [term(LABEL_ZONE, selector({ app: "a" }))] });
    const other = pod("b", 1, "1", { labels: { app: "b" } });
    const testNodes = [
      node("n1", "9", [pod("near", 1, "1")]),
      node("n2", "9", [pod("near2", 1, "1"), other]),
    ];
    expect(new Scheduler(testNodes).attempt(pod("x", 2, "1", { affinity: away }))).toMatch(
      /preemption: 0\/2 nodes are available: 2 node\(s\) didn't match pod anti-affinity rules\.$/,
    );
  });

  it("counts the pods that are nominated to the node", () => {
    const scheduler = new Scheduler([node("n1", "2", [pod("low", 1, "1"), pod("high", 9, "1")])]);
    scheduler.framework.nominate(scheduler.cluster.pod(pod("nominated", 7, "1")), 0);
    expect(scheduler.attempt(pod("x", 5, "1"))).toMatch(/preemption: .* 1 Insufficient cpu\.$/);
    expect(scheduler.attempt(pod("x", 8, "1")), "a nomination of lower priority does not count").toBe(
      "n1: low",
    );
  });

  it("does not change the cluster or the cycle state", () => {
    const scheduler = new Scheduler([
      node("n1", "2", [pod("low", 1, "2")]),
      node("n2", "2", [pod("low", 1, "2")]),
    ]);
    const { cache } = scheduler.cluster;
    const before = [cache.version, cache.podsOn(0), cache.podsOn(1), cache.requested(0, 0)];
    const first = scheduler.attempt(pod("x", 2, "1"));
    expect([cache.version, cache.podsOn(0), cache.podsOn(1), cache.requested(0, 0)]).toEqual(before);
    expect(scheduler.attempt(pod("x", 2, "1"))).toBe(first);
  });
});

describe("DefaultPreemption and disruption budgets", () => {
  const cluster = new SmallCluster([]);
  const split = (testNodes: readonly TestPod[], ...budgets: DisruptionBudget[]) => {
    const { violating, others } = new VictimBudgets().split(
      testNodes.map((testPod) => cluster.pod(testPod)),
      budgets,
    );
    return [violating, others].map((list) => list.map(({ name }) => name).join(" "));
  };
  const [p1, p2, p3] = [pod("p1", 3, "1"), pod("p2", 2, "1"), pod("p3", 1, "1")];

  it.each<[string, string[], string[]]>([
    [
      "each pod uses one disruption, and pods beyond the budget violate it",
      split([p1, p2, p3], budget("a", 2)),
      ["p3", "p1 p2"],
    ],
    [
      "a pod violates when any of its budgets is used up, and all of them count it",
      split([p1, p2], budget("a", 9), budget("a", 1)),
      ["p2", "p1"],
    ],
    [
      "pods already being disrupted are not counted again",
      split([p1, p2, p3], budget("a", 2, ["p1"])),
      ["", "p1 p2 p3"],
    ],
    [
      "pods in other namespaces or with other labels are not covered",
      split(
        [
          { ...p1, namespace: "other" },
          { ...p2, labels: { app: "b" } },
        ],
        budget("a", 0),
      ),
      ["", "p1 p2"],
    ],
    [
      "no budget covers a pod without labels",
      split([{ ...p1, labels: {} }], { ...budget("a", 0), matches: () => true }),
      ["", "p1"],
    ],
    ["every pod violates a negative budget", split([p1, p2], budget("a", -1)), ["p1 p2", ""]],
  ])("%s", (_, actual, expected) => {
    expect(actual).toEqual(expected);
  });

  it("reprieves pods that would violate a budget before more important pods that would not", () => {
    const guarded = pod("guarded", 1, "1", { labels: { app: "b" } });
    const testNodes = [node("n1", "2", [guarded, pod("free", 5, "1")])];
    expect(new Scheduler(testNodes).attempt(pod("x", 9, "1")), "without a budget").toBe("n1: guarded");
    expect(new Scheduler(testNodes, [budget("b", 0)]).attempt(pod("x", 9, "1"))).toBe("n1: free");
    expect(new Scheduler(testNodes, [budget("b", 0)]).attempt(pod("x", 9, "2"))).toBe(
      "n1: free guarded violating 1",
    );
  });

  it("continues past the wanted number of candidates while all of them violate a budget", () => {
    const testNodes = ["n1", "n2", "n3", "n4", "n5"].map((name) =>
      node(name, "1", [pod(`on-${name}`, 1, "1", { labels: { app: name === "n4" ? "free" : "a" } })]),
    );
    const scheduler = new Scheduler(testNodes, [budget("a", 0)]);
    scheduler.probe = { limit: 2, offset: 0 };
    expect(scheduler.attempt(pod("x", 2, "1"))).toBe("n4: on-n4");
    expect(scheduler.probed?.candidates.map((candidate) => candidate.node)).toEqual([0, 1, 2, 3]);
  });
});

describe("DefaultPreemption limits its search", () => {
  const many = (count: number) =>
    Array.from({ length: count }, (_, i) => node(`n${i}`, "1", [pod(`p${i}`, 1, "1")]));

  it.each<[number, number, number, number[]]>([
    [5, 2, 0, [0, 1]],
    [5, 2, 4, [4, 0]],
    [5, 100, 1, [1, 2, 3, 4, 0]],
    // The search looks for 10 % of the nodes if that is more than the minimum. Here that is 3 of 30 nodes.
    [30, 1, 28, [28, 29, 0]],
  ])(
    "with %i nodes, a minimum of %i candidates and offset %i, finds the candidates %j",
    (count, limit, offset, expected) => {
      const scheduler = new Scheduler(many(count));
      scheduler.probe = { limit, offset };
      scheduler.attempt(pod("x", 2, "1"));
      expect(scheduler.probed?.candidates.map((candidate) => candidate.node)).toEqual(expected);
    },
  );
});

describe("DefaultPreemption picks one candidate", () => {
  const cluster = new SmallCluster([]);
  let next = 0;
  const candidate = (
    pdbViolations: number,
    ...victims: readonly [priority: number, startTimeUs: number][]
  ): PreemptionCandidate => {
    const list = victims.map(([priority, startTimeUs]) => cluster.pod({ priority, startTimeUs }));
    return { node: next++, victims: list, pdbViolations };
  };
  const pick = (...candidates: PreemptionCandidate[]) =>
    candidates.findIndex((each) => each === pickOne(candidates, (id) => `n${1000 - id}`));

  it.each<[string, number, number]>([
    [
      "1: fewest budget violations, regardless of the rest",
      pick(candidate(1, [1, 0]), candidate(0, [9, 0], [9, 0])),
      1,
    ],
    [
      "2: lowest priority of the most important victim",
      pick(candidate(0, [5, 0]), candidate(0, [4, 0], [4, 0], [4, 0])),
      1,
    ],
    [
      "3: smallest sum of priorities, each offset by the minimum priority",
      pick(candidate(0, [4, 0], [3, 0]), candidate(0, [4, 0], [2, 0])),
      1,
    ],
    [
      "3: an extra victim raises the sum, even with a negative priority",
      pick(candidate(0, [4, 0], [-9, 0]), candidate(0, [4, 0])),
      1,
    ],
    [
      "5: latest start of the longest-running victim",
      pick(candidate(0, [4, 10], [4, 90]), candidate(0, [4, 20], [4, 30])),
      1,
    ],
    [
      "5: only victims of the highest priority count",
      pick(candidate(0, [4, 50], [3, 1]), candidate(0, [4, 40], [3, 40])),
      0,
    ],
    [
      "5: a victim that has not started counts as the latest",
      pick(candidate(0, [4, 50]), candidate(0, [4, Number.POSITIVE_INFINITY])),
      1,
    ],
    ["6: lowest name", pick(candidate(0, [4, 50]), candidate(0, [4, 50]), candidate(0, [4, 50])), 2],
  ])("%s", (_, picked, expected) => {
    expect(picked).toBe(expected);
  });

  it("4: fewest victims, when the minimum priority makes the sums equal", () => {
    const lowest = -2_147_483_648;
    expect(pick(candidate(0, [4, 0], [lowest, 0]), candidate(0, [4, 0]))).toBe(1);
  });

  it("returns undefined when there are no candidates", () => {
    expect(pickOne([], String)).toBeUndefined();
  });
});

describe("DefaultPreemption checks whether a pod may preempt", () => {
  const full = [
    node("n1", "1", [pod("low", 1, "1", { terminatingByPreemption: true })]),
    node("n2", "1", [pod("b", 1, "1")]),
  ];

  it("does not preempt for a pod with preemptionPolicy Never", () => {
    const nonPreempting = pod("x", 9, "1", { preemptionPolicy: "Never" });
    // Verbatim from kube-scheduler.
    expect(new Scheduler(full).attempt(nonPreempting)).toBe(
      "0/2 nodes are available: 2 Insufficient cpu. preemption: not eligible due to preemptionPolicy=Never.",
    );
  });

  it("does not preempt again while victims are still terminating on the nominated node", () => {
    const scheduler = new Scheduler(full);
    const waiting = scheduler.cluster.pod(pod("x", 9, "1"));
    scheduler.framework.nominate(waiting, 0);
    // Verbatim from kube-scheduler.
    expect(scheduler.attempt(waiting)).toBe(
      "0/2 nodes are available: 2 Insufficient cpu. " +
        "preemption: not eligible due to a terminating pod on the nominated node.",
    );
  });

  it.each<[string, readonly TestNode[], number]>([
    [
      "the terminating pod does not have a lower priority",
      [
        node("n1", "1", [pod("low", 9, "1", { terminatingByPreemption: true })]),
        node("n2", "1", [pod("b", 1, "1")]),
      ],
      0,
    ],
    [
      "the terminating pod was not preempted",
      [node("n1", "1", [pod("low", 9, "1", { terminating: true })]), node("n2", "1", [pod("b", 1, "1")])],
      0,
    ],
    [
      "the nominated node has become unresolvable",
      [
        {
          ...node("n1", "1", [pod("low", 1, "1", { terminatingByPreemption: true })]),
          taints: [{ key: "gone", value: "", effect: "NoExecute" }],
        },
        node("n2", "1", [pod("b", 1, "1")]),
      ],
      0,
    ],
    ["the nominated node was deleted", full, 7],
  ])("preempts again if %s", (_, testNodes, nominatedNode) => {
    const scheduler = new Scheduler(testNodes);
    const retrying = scheduler.cluster.pod(pod("x", 9, "1"));
    if (nominatedNode < testNodes.length) scheduler.framework.nominate(retrying, nominatedNode);
    else retrying.nominatedNode = nominatedNode;
    expect(scheduler.attempt(retrying)).toMatch(/^n[12]: (low|b)$/);
  });
});

describe("DefaultPreemption on random clusters", () => {
  const extra = fc.record({
    priority: fc.integer({ min: 0, max: 3 }),
    cpu: fc.constantFrom("0", "1", "1", "2"),
    startTimeUs: fc.constantFrom(0, 10, Number.POSITIVE_INFINITY),
    hostPort: fc.constantFrom(0, 0, 0, 80),
  });
  // Remove the pods' pod affinity terms (anti-affinity stays). A preemptor with required affinity could
  // depend on one of its victims, and removing more pods would then not always help.
  const withoutOwnAffinity = pods({ spread: true, affinity: true, extra }).map((testPod) => ({
    ...testPod,
    ...(testPod.affinity && {
      affinity: { ...testPod.affinity, podAffinity: { required: [], preferred: [] } },
    }),
  }));
  const preemptor = fc
    .tuple(withoutOwnAffinity, fc.integer({ min: 1, max: 4 }))
    .map(([testPod, priority]) => ({ ...testPod, priority, cpu: "2" }));
  // Let only the first pod of a node use the host port. A node's used ports are a set, so if two pods used
  // the port, removing either would wrongly free it.
  const onePort = (list: readonly TestPod[]) =>
    list.map((testPod, i) => (i === 0 ? testPod : { ...testPod, hostPort: 0 }));
  const clusters = nodes(withoutOwnAffinity, 4).map((list) =>
    list.map((testPod) => ({ ...testPod, cpu: "4", pods: onePort(testPod.pods ?? []) })),
  );

  it("finds a minimal set of lower-priority victims that makes the pod fit, and fails only if there is none", async () => {
    const numRuns = gateOrNightly(72, 300);
    const seen = new Map<string, number>();
    await fc.assert(
      fc.property(clusters, preemptor, (testNodes, testPod) => {
        const scheduler = new Scheduler(testNodes, [budget("a", 1)]);
        const incoming = scheduler.cluster.pod(testPod);
        const decision = scheduler.framework.schedule(incoming);
        if (decision.kind === "scheduled") return;
        const result = decision.preemption;
        seen.set(result?.kind ?? "none", (seen.get(result?.kind ?? "none") ?? 0) + 1);
        if (result?.kind === "nominated") {
          expect(result.victims.every((victim) => victim.shape.priority < incoming.shape.priority)).toBe(
            true,
          );
          expect(fitsWithout(scheduler, incoming, result.node, result.victims)).toBe(true);
          for (const spared of result.victims) {
            const others = result.victims.filter((victim) => victim !== spared);
            expect(fitsWithout(scheduler, incoming, result.node, others), spared.name).toBe(false);
          }
        } else {
          for (const [id, { code }] of decision.rejections) {
            const lower = scheduler.cluster.cache
              .podsOn(id)
              .filter((other) => other.shape.priority < incoming.shape.priority);
            if (code === "Unschedulable") expect(fitsWithout(scheduler, incoming, id, lower)).toBe(false);
          }
        }
      }),
      { numRuns, seed: 21 },
    );
    expect(seen.get("nominated"), "nominated").toBeGreaterThan(numRuns / 6);
    expect(seen.get("unschedulable"), "unschedulable").toBeGreaterThan(numRuns / 6);
  });
});

/**
 * Returns whether `incoming` fits node `id` without the pods in `gone`. To be independent of the preemption
 * dry run, it removes those pods from the cache, runs the filters from scratch, and then puts the pods back.
 */
function fitsWithout(scheduler: Scheduler, incoming: PodInfo, id: number, gone: readonly PodInfo[]): boolean {
  const { cache } = scheduler.cluster;
  for (const other of gone) cache.removePod(other, id);
  const { nodes: diagnosed } = scheduler.framework.diagnose(incoming);
  for (const other of gone) cache.addPod(other, id);
  return diagnosed.some((entry) => entry.node === id && entry.kind === "feasible");
}
