/**
 * A differential test on hundreds of identical nodes. Many of them tie for the best score, and the fast scan
 * reuses most stored scores from one pod to the next. It must choose the same nodes as the reference scan.
 */
import { describe, expect, it } from "vitest";
import { fromWhole } from "../../../src/base/units/quantity.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import { SchedulingFramework } from "../../../src/policies/framework/framework.ts";
import { compileNode } from "../../../src/policies/framework/node.ts";
import { Nominator } from "../../../src/policies/framework/nominator.ts";
import type { PodInfo } from "../../../src/policies/framework/pod-info.ts";
import { defaultProfile } from "../../../src/policies/profiles.ts";
import { registryWith } from "../../../src/policies/registry.ts";
import { LABEL_HOSTNAME, LABEL_ZONE } from "../../../src/topology/topology.ts";
import { gateOrNightly } from "../../base/sample-size.ts";
import { SmallCluster, selector } from "../small-cluster.ts";

const NODES = gateOrNightly(200, 400);
const STEPS = 2.25 * NODES;
const PODS_PER_TURN = 0.16 * NODES;

/**
 * The pods of four Deployments, which request 1 or 2 CPUs. Deployment "d" has anti-affinity that allows only
 * one of its pods per node.
 */
const PODS = ["a", "b", "c", "d"].map((app, i) => ({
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
  [100, "random", "spread"],
  [100, "name", "spread"],
  [70, "heap", "spread"],
  [30, "random", "spread"],
  // Without topology spreading, no zone scores higher than another, so nodes of all zones tie.
  [100, "heap", "not spread"],
  [30, "random", "not spread"],
] as const)(
  "scoring %i %% of hundreds of identical nodes, with ties broken by %s and pods %s",
  (percentage, tieBreak, how) => {
    it("chooses the same nodes as the reference scan while pods and nodes come and go", () => {
      const random = new RandomStreams("equals").stream("steps");
      const cluster = new SmallCluster([]);
      const { cache } = cluster;
      const join = (id: number): void => {
        const labels = { [LABEL_HOSTNAME]: `n${id}`, [LABEL_ZONE]: ["x", "y", "z"][id % 3] as string };
        const allocatable = { cpu: fromWhole(16), memory: fromWhole(2 ** 34), pods: fromWhole(12) };
        const facts = { name: `n${id}`, labels, taints: [], unschedulable: false, allocatable, images: [] };
        cache.addNode(compileNode(facts, id, cluster.resources));
      };
      for (let id = 0; id < NODES; id++) join(id);
      const [fast, reference] = [false, true].map(
        (referenceScan) =>
          new SchedulingFramework(
            { ...defaultProfile(), percentageOfNodesToScore: percentage, tieBreak },
            registryWith(),
            {
              cache,
              nominator: new Nominator(),
              streams: new RandomStreams("equals"),
              podDisruptionBudgets: () => [],
              referenceScan,
            },
          ),
      ) as [SchedulingFramework, SchedulingFramework];
      const placed: { readonly pod: PodInfo; readonly node: number }[] = [];
      for (let step = 0; step < STEPS; step++) {
        // The Deployments take turns for most of the steps, and are then chosen at random. Deployment "d"
        // goes first. Once the other nodes are equally full, the nodes that its anti-affinity rules out are
        // among those tied for the best score.
        const testPod =
          PODS[step < 1.75 * NODES ? (3 + Math.floor(step / PODS_PER_TURN)) % 4 : random.below(4)];
        const pod = cluster.pod({
          ...testPod,
          ...(how !== "spread" && { defaultSpreadSelector: () => false }),
        });
        const decision = fast.schedule(pod);
        expect(decision).toEqual(reference.schedule(pod));
        if (decision.kind !== "scheduled") continue;
        cache.addPod(pod, decision.node);
        placed.push({ pod, node: decision.node });
        const action = random.below(40);
        const leaving = placed[random.below(placed.length)];
        if (action < 12 && leaving !== undefined) {
          placed.splice(placed.indexOf(leaving), 1);
          cache.removePod(leaving.pod, leaving.node);
        }
        if (action === 39) join(cache.nodeIdsEnd);
      }
      expect(placed.length).toBeGreaterThan(NODES);
    });
  },
);
