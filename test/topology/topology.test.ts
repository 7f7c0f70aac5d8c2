import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import {
  type CentreSpec,
  LABEL_HOSTNAME,
  LABEL_POOL,
  LABEL_RACK,
  LABEL_REGION,
  LABEL_ZONE,
  layOutTopology,
  linkBetween,
  type NodePoolSpec,
  type PlacedNodeSpec,
  type TopologySpec,
  withJoining,
  withSurgeNodes,
} from "../../src/topology/topology.ts";
import { constant, TOPOLOGY } from "../hand-made.ts";

function pool(name: string, count: number, fields: Partial<NodePoolSpec> = {}): NodePoolSpec {
  return { name, count, allocatable: {}, labels: {}, taints: [], ...fields };
}

function placed(
  name: string,
  centre: string,
  rack: number,
  fields: Partial<PlacedNodeSpec> = {},
): PlacedNodeSpec {
  return { name, centre, rack, labels: {}, taints: [], unschedulable: false, allocatable: {}, ...fields };
}

function topologyOf(centres: readonly CentreSpec[], fields: Partial<TopologySpec> = {}) {
  const defaultLinkUs = { sameSite: constant(1), otherSite: constant(2) };
  const sites = [{ name: "metro", centres }];
  return layOutTopology({
    sites,
    links: [],
    defaultLinkUs,
    withinCentreUs: constant(0),
    nodes: [],
    ...fields,
  });
}

describe("the layout of a topology", () => {
  it("numbers sites, centres and racks in the order of the specification", () => {
    expect(TOPOLOGY.sites).toEqual([
      { id: 0, name: "metro" },
      { id: 1, name: "far" },
    ]);
    expect(TOPOLOGY.centres.map(({ id, name, site }) => `${id} ${name} ${site}`)).toEqual([
      "0 a 0",
      "1 b 0",
      "2 c 1",
    ]);
    expect(TOPOLOGY.racks.map(({ id, name, centre }) => `${id} ${name} ${centre}`)).toEqual([
      "0 a-r1 0",
      "1 a-r2 0",
      "2 b-r1 1",
      "3 c-r1 2",
    ]);
  });

  it("continues the round-robin over the racks from pool to pool, and starts again in each centre", () => {
    const { nodes } = topologyOf([
      { name: "a", racks: 3, nodePools: [pool("web", 2), pool("db", 2)] },
      { name: "b", racks: 2, nodePools: [pool("web", 3)] },
    ]);
    expect(nodes.map(({ id, name, rack }) => `${id} ${name} ${rack}`)).toEqual([
      "0 a-web-0 0",
      "1 a-web-1 1",
      "2 a-db-0 2",
      "3 a-db-1 0",
      "4 b-web-0 3",
      "5 b-web-1 4",
      "6 b-web-2 3",
    ]);
  });

  it("labels a node with its place and pool, unless the pool has a label of its own", () => {
    expect(TOPOLOGY.nodes[4]?.labels).toMatchObject({
      [LABEL_HOSTNAME]: "c-web-0",
      [LABEL_REGION]: "far",
      [LABEL_ZONE]: "c",
      [LABEL_RACK]: "c-r1",
      [LABEL_POOL]: "web",
    });
    const own = pool("web", 1, { labels: { [LABEL_POOL]: "own" } });
    expect(topologyOf([{ name: "a", racks: 1, nodePools: [own] }]).nodes[0]?.labels[LABEL_POOL]).toBe("own");
  });

  it("puts no node of a centre without racks into another centre's rack", () => {
    const { nodes } = topologyOf([
      { name: "a", racks: 0, nodePools: [pool("web", 1)] },
      { name: "b", racks: 1, nodePools: [] },
    ]);
    expect(nodes).toMatchObject([{ rack: -1, unschedulable: false }]);
    expect(nodes[0]?.labels).not.toHaveProperty([LABEL_RACK]);
  });

  it("adds the reserve of a pool as nodes that never join by themselves", () => {
    const pools = [pool("web", 1, { reserve: 2, numaNodes: 2 }), pool("db", 1, { numaNodes: 1 })];
    const { nodes } = topologyOf([{ name: "a", racks: 1, nodePools: pools }]);
    expect(nodes.map(({ joinsAtUs, numaNodes }) => [joinsAtUs, numaNodes])).toEqual([
      [undefined, 2],
      [Number.POSITIVE_INFINITY, 2],
      [Number.POSITIVE_INFINITY, 2],
      [undefined, undefined],
    ]);
  });

  it("places Node objects after the pools, in the racks of their own centre", () => {
    const centres = [
      { name: "a", racks: 2, nodePools: [pool("web", 1)] },
      { name: "b", racks: 2, nodePools: [] },
    ];
    const cordoned = { unschedulable: true, declaredFeatures: ["Swap"] };
    const { nodes } = topologyOf(centres, {
      nodes: [placed("x", "b", 0), placed("y", "b", 1, cordoned), placed("z", "b", -1)],
    });
    expect(nodes.slice(1)).toMatchObject([
      { id: 1, name: "x", centre: 1, rack: 2, pool: "" },
      { id: 2, name: "y", centre: 1, rack: 3, ...cordoned },
      { id: 3, name: "z", centre: 1, rack: -1 },
    ]);
    expect(nodes[1]?.labels).not.toHaveProperty([LABEL_POOL]);
    expect(Object.keys(nodes[1] ?? {})).not.toContain("joinsAtUs");
  });
});

describe("the links", () => {
  it.each([
    [0, 1, 1000],
    [1, 0, 1000],
    [0, 2, 15_000],
    [1, 2, 15_000],
    [2, 0, 15_000],
    [2, 1, 15_000],
  ])("from centre %d to %d take the default of %d µs", (from, to, us) => {
    expect(linkBetween(TOPOLOGY, from, to)).toEqual({ from, to, oneWayUs: constant(us), loss: 0 });
  });

  it("use an explicit latency and loss for that direction only", () => {
    const centres = ["a", "b", "c"].map((name) => ({ name, racks: 1, nodePools: [] }));
    const { links } = topologyOf(centres, {
      links: [{ from: "a", to: "c", oneWayUs: constant(7), loss: 0.5 }],
    });
    expect(links).toHaveLength(6);
    expect(links.filter(({ loss }) => loss > 0)).toEqual([
      { from: 0, to: 2, oneWayUs: constant(7), loss: 0.5 },
    ]);
  });

  it("do not lead from a centre to itself", () => {
    expect(() => linkBetween(TOPOLOGY, 1, 1)).toThrow("links must be sorted");
  });
});

describe("nodes that are added later", () => {
  const like = present(TOPOLOGY.nodes[4], "the node of centre c");

  it("join the racks of their centre in turn, with that centre's labels", () => {
    const centre = present(TOPOLOGY.centres[0], "centre a");
    const { nodes } = withJoining(TOPOLOGY, [{ name: "new", count: 3, atUs: 5, like, centre }]);
    expect(nodes.slice(5)).toMatchObject([
      { id: 5, name: "a-new-0", rack: 0, centre: 0, pool: "", joinsAtUs: 5, allocatable: like.allocatable },
      { id: 6, name: "a-new-1", rack: 1 },
      { id: 7, name: "a-new-2", rack: 0 },
    ]);
    expect(nodes[6]?.labels).toMatchObject({
      [LABEL_HOSTNAME]: "a-new-1",
      [LABEL_REGION]: "metro",
      [LABEL_ZONE]: "a",
      [LABEL_RACK]: "a-r2",
    });
  });

  it.each([
    [0, [-1, -1], undefined],
    [1, [0, 0], "a-r1"],
  ])("do not keep the rack of their template in a centre with %d racks", (racks, ids, label) => {
    const topology = topologyOf([{ name: "a", racks, nodePools: [] }]);
    const centre = present(topology.centres[0], "centre a");
    const { nodes } = withJoining(topology, [{ name: "new", count: 2, atUs: 5, like, centre }]);
    expect(nodes.map(({ rack }) => rack)).toEqual(ids);
    expect(nodes[1]?.labels[LABEL_RACK]).toBe(label);
  });

  it("are schedulable spare copies with unique names in a surge upgrade", () => {
    const nodes = [placed("x", "a", 0, { unschedulable: true }), placed("x-new", "a", 0)];
    const spares = withSurgeNodes(
      topologyOf([{ name: "a", racks: 1, nodePools: [] }], { nodes }),
    ).nodes.slice(2);
    const spare = { unschedulable: false, joinsAtUs: Number.POSITIVE_INFINITY, rack: 0 };
    expect(spares).toMatchObject([
      { id: 2, name: "x-new-new", replaces: 0, labels: { [LABEL_HOSTNAME]: "x-new-new" }, ...spare },
      { id: 3, name: "x-new-new-new", replaces: 1, ...spare },
    ]);
  });
});
