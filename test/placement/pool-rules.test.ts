/** Tests the parts of a plan's placement on hand-made clusters. */

import { describe, expect, it } from "vitest";
import { keepingBarePods } from "../../src/placement/after-loss.ts";
import { EvenSpread } from "../../src/placement/pools/even-spread.ts";
import type { LossRules } from "../../src/placement/pools/hard-cases.ts";
import { type PendingRuleOptions, PendingRules } from "../../src/placement/pools/pending-pods.ts";
import { poolNodes, poolsOf } from "../../src/placement/pools/pool-nodes.ts";
import { rareShortfall } from "../../src/placement/pools/spare-slots.ts";
import { schedulePending } from "../../src/placement/schedule.ts";
import { LABEL_RACK } from "../../src/topology/topology.ts";
import { type Partly, partly, TOPOLOGY } from "../hand-made.ts";
import { clusterOf, nodeJson, objectsOf, podJson } from "../snapshot/support.ts";

/** Each list has the CPUs of the pods on one node with 4 CPUs. Pods of one size share a ReplicaSet. */
function placed(...nodes: number[][]) {
  return clusterOf(
    objectsOf(
      nodes.flatMap((sizes, index) => [
        nodeJson(`n${index}`),
        ...sizes.map((cpu, ordinal) =>
          podJson(`p${index}-${ordinal}`, {
            node: `n${index}`,
            cpu: `${cpu}`,
            owner: { kind: "ReplicaSet", name: `size-${cpu}` },
          }),
        ),
      ]),
    ),
  );
}

const FIRST_NODE_LOST: LossRules = {
  losses: [partly({ nodes: ["n0"] })],
  drainCount: 0,
  objectAt: () => undefined,
  pending: new PendingRules({}),
  rivals: new Map(),
};
const LOST_POD = [{ pod: "default/p0-0", message: expect.stringContaining("Insufficient cpu") }];

describe("a large pod whose node is lost", () => {
  it("must also find a node if the other pods are spread evenly", () => {
    const check = new EvenSpread(FIRST_NODE_LOST);
    const lucky = placed([4], [1, 1], []);
    expect(check.shortfall(lucky)).toMatchObject({ drained: [], left: LOST_POD });
    expect(check.shortfall(lucky), "the same case is checked once").toBeUndefined();
  });

  it("cannot use a drained node", () => {
    const cluster = placed([3], [1, 1], []);
    expect(new EvenSpread(FIRST_NODE_LOST).shortfall(cluster)).toBeUndefined();
    expect(new EvenSpread({ ...FIRST_NODE_LOST, drainCount: 1 }).shortfall(cluster)).toMatchObject({
      drained: ["n1"],
      left: LOST_POD,
    });
  });

  /** Of twelve other nodes, `gaps` can hold the lost pod. Rounding on twelve nodes has a deviation of one slot. */
  const withGaps = (gaps: number) =>
    placed([3], ...Array.from({ length: 12 }, (_, index) => [index < gaps ? 1 : 2]));

  // The margin is the mean of the spare slots plus a half. The orders end once it reaches 3.2 + 2 / sqrt(orders).
  it.each<[string, [number, number], number, object | undefined]>([
    ["needs one order with five spare slots", [6, 6], 1, undefined],
    ["needs three orders with four spare slots", [5, 5], 3, undefined],
    ["needs no spare slot if all orders are alike", [1, 1], 16, undefined],
    ["passes with a margin of 2 at a deviation of a half", [2, 3], 16, undefined],
    ["fails with a margin of 1 at that deviation", [1, 2], 16, { isRare: true }],
    ["is assumed to vary no more than rounding does", [1, 7], 16, undefined],
    ["fails with a margin of 3 at the deviation of rounding", [2, 5], 16, { isRare: true }],
    ["fails at once in an order without a gap", [1, 0], 2, {}],
  ])("%s", (_, [even, odd], expectedOrders, shortfall) => {
    const [first, second] = [withGaps(even), withGaps(odd)];
    let orders = 1;
    const found = rareShortfall(first, () => (orders++ % 2 === 0 ? first : second), FIRST_NODE_LOST);
    expect(orders).toBe(expectedOrders);
    expect(found && { isRare: found.isRare, pods: found.left.map(({ pod }) => pod) }).toEqual(
      shortfall && { ...shortfall, pods: ["default/p0-0"] },
    );
  });

  it("needs no other order among pods of its own size", () => {
    expect(rareShortfall(placed([2], [2]), () => expect.unreachable(), FIRST_NODE_LOST)).toBeUndefined();
  });
});

describe("a Pending pod", () => {
  const cluster = clusterOf(
    objectsOf([nodeJson("n0"), podJson("web", { cpu: "5", labels: { app: "web" } })]),
  );
  const servedBy = (selector: Record<string, string>, namespace = "default") => ({
    allowPending: ["*"],
    served: [{ metadata: { namespace }, selector }],
  });

  it.each<[Partly<PendingRuleOptions>, number, number]>([
    [{ allowPending: ["other/*"] }, 1, 1],
    [{ allowPending: ["other/*", "default/*"] }, 0, 0],
    [{ allowPendingIfEvicted: ["other/*", "default/*"] }, 1, 0],
    [servedBy({ app: "web" }), 1, 0],
    [servedBy({ app: "web" }, "other"), 0, 0],
    [servedBy({ app: "web", tier: "front" }), 0, 0],
    [servedBy({}), 0, 0],
  ])("with %j counts as %d in an intact cluster, and as %d after a loss", (options, intact, afterLoss) => {
    const rules = new PendingRules(partly(options));
    expect([rules.left(cluster, true).length, rules.left(cluster).length]).toEqual([intact, afterLoss]);
  });

  it("replaces a preempted pod that has no controller", () => {
    const urgent = podJson("urgent", { cpu: "4", priority: 9 });
    const full = clusterOf(
      objectsOf([
        nodeJson("n0"),
        nodeJson("n1", { cpu: "1" }),
        podJson("bare", { node: "n0", cpu: "1" }),
        urgent,
      ]),
    );
    keepingBarePods(full, () => schedulePending(full));
    expect(full.pod("default/bare").node).toBe("n1");
  });
});

describe("the nodes of a plan", () => {
  it("take the racks of their centre in turn", () => {
    const nodes = poolNodes(TOPOLOGY, poolsOf(TOPOLOGY), { "a/web": 3, "b/web": 0 });
    expect(nodes.map(({ metadata }) => metadata.labels[LABEL_RACK])).toEqual(
      [0, 1, 0, 3].map((rack) => TOPOLOGY.racks[rack]?.name),
    );
  });

  it("include those without a pool, and none that joins later", () => {
    const changes = [{}, { joinsAtUs: 1 }, { pool: "" }, { pool: "", joinsAtUs: 1 }, { joinsAtUs: 1 }];
    const topology = {
      ...TOPOLOGY,
      nodes: TOPOLOGY.nodes.map((node, id) => Object.assign({ ...node }, changes[id])),
    };
    const namesFor = (counts: Record<string, number>) =>
      poolNodes(topology, poolsOf(topology), counts).map(({ metadata }) => metadata.name);
    expect(namesFor({})).toEqual(["a-web-0", "b-web-0"]);
    expect(namesFor({ "c/web": 1 })).toEqual(["a-web-0", "c-web-0", "b-web-0"]);
  });
});
