/** A cluster of many equal nodes that fills and empties: who is equally good is remembered, and the choice is the literal scan's. */
import { describe, expect, it, vi } from "vitest";
import { fromWhole } from "../../src/base/units/quantity.js";
import { RandomStreams } from "../../src/engine/random.js";
import { TieCache } from "../../src/policies/fast/tie-cache.js";
import { SchedulingFramework } from "../../src/policies/framework/framework.js";
import { compileNode } from "../../src/policies/framework/node.js";
import { Nominator } from "../../src/policies/framework/nominator.js";
import type { PodInfo } from "../../src/policies/framework/types.js";
import { defaultProfile } from "../../src/policies/profiles.js";
import { registryWith } from "../../src/policies/registry.js";
import { LABEL_HOSTNAME, LABEL_ZONE } from "../../src/topology/topology.js";
import { SmallCluster, selector } from "./small-cluster.js";

const NODES = 400;

/** Deployments of three sizes; the last one never puts two pods on a node. */
const TEXTS = ["a", "b", "c", "d"].map((app, i) => ({
  labels: { app },
  cpu: ["1", "1", "2", "1"][i] as string,
  defaultSpreadSelector: (labels: Readonly<Record<string, string>>) => labels.app === app,
  ...(app === "d" && {
    affinity: {
      podAntiAffinity: {
        required: [
          {
            topologyKey: LABEL_HOSTNAME,
            labelSelector: selector({ app }),
            namespaces: [],
            matchLabelKeys: [],
            mismatchLabelKeys: [],
          },
        ],
        preferred: [],
      },
    },
  }),
}));

describe.each([
  [100, "random", "spread", 200],
  [100, "name", "spread", 200],
  [70, "random", "spread", 100],
  [30, "random", "spread", 100],
  [0, "name", "spread", 100],
  // Zones are worth the same then, and the last few best nodes of one are as good as the many of another.
  [100, "random", "not spread", 200],
  [30, "random", "not spread", 100],
  [70, "name", "not spread", 100],
] as const)("scoring %i %% of hundreds of equal nodes, ties by %s, %s", (percentage, tieBreak, how, least) => {
  it("chooses what the literal scan chooses, as pods and nodes come and go", () => {
    const chance = new RandomStreams("equals").stream("steps");
    const cluster = new SmallCluster([]);
    const { cache } = cluster;
    const join = (id: number): void => {
      const labels = { [LABEL_HOSTNAME]: `n${id}`, [LABEL_ZONE]: ["x", "y", "z"][id % 3] as string };
      const allocatable = { cpu: fromWhole(16), memory: fromWhole(2 ** 34), pods: fromWhole(12) };
      const facts = { name: `n${id}`, labels, taints: [], unschedulable: false, allocatable, images: [] };
      cache.addNode(compileNode(facts, id, cluster.resources));
    };
    for (let id = 0; id < NODES; id++) join(id);
    const [grouped, literal] = [false, true].map(
      (literalScan) =>
        new SchedulingFramework(
          { ...defaultProfile(), percentageOfNodesToScore: percentage, tieBreak },
          registryWith(),
          {
            cache,
            nominator: new Nominator(),
            streams: new RandomStreams("equals"),
            podDisruptionBudgets: () => [],
            literalScan,
            searchFromNodes: 1,
          },
        ),
    ) as [SchedulingFramework, SchedulingFramework];
    const known = vi.spyOn(TieCache.prototype, "find");
    const placed: { readonly pod: PodInfo; readonly node: number }[] = [];
    for (let step = 0; step < 900; step++) {
      // The last Deployment comes first, too: its nodes are among the many once others have caught up.
      const text = TEXTS[step < 700 ? (3 + (step >> 6)) % 4 : chance.below(4)];
      const pod = cluster.pod({ ...text, ...(how !== "spread" && { defaultSpreadSelector: () => false }) });
      const decision = grouped.schedule(pod);
      expect(decision).toEqual(literal.schedule(pod));
      if (decision.kind !== "scheduled") continue;
      cache.addPod(pod, decision.node);
      placed.push({ pod, node: decision.node });
      const what = chance.below(40);
      const leaving = placed[chance.below(placed.length)];
      if (what < 12 && leaving !== undefined) {
        placed.splice(placed.indexOf(leaving), 1);
        cache.removePod(leaving.pod, leaving.node);
      }
      if (what === 39) join(cache.nodeIdsEnd);
    }
    const found = known.mock.results.filter(({ value }) => value !== undefined).length;
    known.mockRestore();
    expect(found).toBeGreaterThan(least);
  });
});
