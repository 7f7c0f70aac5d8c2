/** Property tests of complete scheduling decisions with the default profile, on random clusters. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../src/engine/random.ts";
import type { NodeDiagnosis } from "../../src/policies/framework/diagnosis.ts";
import { SchedulingFramework } from "../../src/policies/framework/framework.ts";
import { Nominator } from "../../src/policies/framework/nominator.ts";
import { defaultProfile } from "../../src/policies/profiles.ts";
import { registryWith } from "../../src/policies/registry.ts";
import { gateOrNightly } from "../base/sample-size.ts";
import { NAMESPACES, nodes, pods as podsWith } from "./random-clusters.ts";
import { SmallCluster, type TestNode, type TestPod, verdict } from "./small-cluster.ts";

const SEED = 20_250_611;
const RUNS = gateOrNightly(50, 200);

const extra = fc.record({
  cpu: fc.constantFrom("0", "1", "30", "70"),
  hostPort: fc.constantFrom(0, 0, 80, 81),
  priority: fc.constantFrom(0, 5),
});
const plain = podsWith({ extra });
const spreading = podsWith({ spread: true, extra });
/**
 * Only one pod in six may have pod affinity terms, because with many such terms hardly any node stays
 * feasible.
 */
const pods = fc.oneof(
  { weight: 3, arbitrary: plain },
  { weight: 2, arbitrary: spreading },
  { weight: 1, arbitrary: podsWith({ spread: true, affinity: true, extra }) },
);
const clusters = nodes(pods, 3);

function frameworkOf(cluster: SmallCluster): SchedulingFramework {
  return new SchedulingFramework({ ...defaultProfile(), tieBreak: "first" }, registryWith(), {
    cache: cluster.cache,
    nominator: new Nominator(),
    streams: new RandomStreams("properties"),
    podDisruptionBudgets: () => [],
  });
}

describe("adding a node", () => {
  /**
   * The plugins that may reject a previously feasible node after another node is added. A new topology domain
   * can increase the skew, and the new node's pods may have anti-affinity.
   */
  const ALLOWED: readonly string[] = ["PodTopologySpread", "InterPodAffinity"];

  it("makes no other node infeasible, except through topology spread and inter-pod affinity", async () => {
    let feasibleBefore = 0;
    let rejectedAfter = 0;
    await fc.assert(
      fc.property(clusters, clusters, pods, (texts, more, text) => {
        const joining = { ...(more[0] as TestNode), name: "joined" };
        const [before, after] = [texts, [...texts, joining]].map((list) => {
          const cluster = new SmallCluster(list, NAMESPACES);
          return new Map(
            frameworkOf(cluster)
              .diagnose(cluster.pod(text))
              .nodes.map((node) => [node.node, node]),
          );
        }) as [Map<number, NodeDiagnosis>, Map<number, NodeDiagnosis>];
        for (const [node, diagnosis] of before) {
          if (diagnosis.kind !== "feasible") continue;
          feasibleBefore++;
          const now = after.get(node);
          if (now?.kind === "feasible") continue;
          rejectedAfter++;
          expect(ALLOWED).toContain(now?.rejection.plugin);
        }
      }),
      { numRuns: RUNS, seed: SEED },
    );
    expect(feasibleBefore).toBeGreaterThan(RUNS / 2);
    // Some nodes must have become infeasible through the allowed plugins. Otherwise the random clusters would
    // be too simple to test the property.
    expect(rejectedAfter).toBeGreaterThan(0);
  });
});

describe("renaming nodes and namespaces", () => {
  /** Returns a copy of the value with every node and namespace name replaced, wherever it occurs. */
  function renamed<T>(value: T, names: ReadonlyMap<string, string>): T {
    return JSON.parse(JSON.stringify(value), (_key, inner: unknown) =>
      typeof inner === "string" ? (names.get(inner) ?? inner) : inner,
    ) as T;
  }

  const NODE_NAMES = ["n0", "n1", "n2", "n3", "n4", "n5"];
  const permutations = fc
    .tuple(
      fc.shuffledSubarray(NODE_NAMES, { minLength: 6, maxLength: 6 }),
      fc.shuffledSubarray(["default", "other", "bare"], { minLength: 3, maxLength: 3 }),
    )
    .map(([nodeNames, namespaces]) => {
      const old = [...NODE_NAMES, "default", "other", "bare"];
      return new Map(old.map((name, i) => [name, [...nodeNames, ...namespaces][i] as string]));
    });

  it("changes no rejection, score, choice or message", async () => {
    let scheduled = 0;
    let unschedulable = 0;
    await fc.assert(
      fc.property(clusters, pods, permutations, (texts, text, names) => {
        const namespaces = Object.fromEntries(
          Object.entries(NAMESPACES).map(([name, labels]) => [names.get(name) ?? name, labels]),
        );
        const worlds = [
          { texts, text, namespaces: NAMESPACES },
          { texts: renamed(texts, names), text: renamed(text, names), namespaces },
        ];
        const [asIs, otherwise] = worlds.map((world) => {
          const cluster = new SmallCluster(world.texts, world.namespaces);
          const framework = frameworkOf(cluster);
          const pod = cluster.pod({ ...world.text, name: "incoming" } as TestPod);
          const seen = framework.diagnose(pod).nodes.map((node) => resultOf(node));
          const decision = framework.schedule(pod);
          if (decision.kind === "scheduled") scheduled++;
          else unschedulable++;
          // Preemption breaks ties by node name, so the nominated node is not compared.
          const nominated = decision.kind !== "scheduled" && decision.preemption?.kind === "nominated";
          const outcome =
            decision.kind === "scheduled" ? decision.node : nominated ? "nominated" : decision.message;
          return { seen, outcome };
        });
        expect(otherwise).toEqual(asIs);
      }),
      { numRuns: RUNS, seed: SEED },
    );
    expect(scheduled).toBeGreaterThan(RUNS / 4);
    expect(unschedulable).toBeGreaterThan(RUNS / 4);
  });

  function resultOf(node: NodeDiagnosis): unknown {
    if (node.kind === "rejected") return [node.node, node.rejection.plugin, verdict(node.rejection)];
    return [node.node, node.total, node.scores.map(({ plugin, normalized }) => [plugin, normalized])];
  }
});
