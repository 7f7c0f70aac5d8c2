/** The nodes, links, routing and etcd members of a study. */
import { assert } from "../../../base/assert.ts";
import { counted } from "../../../base/text-table.ts";
import { listText } from "../../../base/words.ts";
import { LABEL_ZONE } from "../../../kube/api/well-known.ts";
import type { ClusterFacts } from "../facts.ts";
import { layoutTopology, type NodePool, namedValues } from "../nodes.ts";
import { type Contribution, combined, type Guess } from "../part.ts";
import { selectorGuesses } from "../parts/topology.ts";
import { itemPaths, marked, onOneLine } from "./placeholder.ts";
import { PLACEHOLDERS } from "./placeholder-table.ts";
import { centresOf, type Site, spreadMembers } from "./sites.ts";

/** Light needs 5 µs for each kilometre of fibre, so these are 100 km and 2,000 km. */
const ONE_WAY = { within: "500us", between: "10ms" } as const;
/** A general-purpose cloud machine costs about $0.05 an hour for each core with 4 GiB. */
const CORES_PER_PRICE_UNIT = 20;
const CONTROL_PLANE_PRICE = 2 / CORES_PER_PRICE_UNIT;
const ROUTING = { protocol: "bgp", bfd: { interval: "1s", multiplier: 3 } } as const;

export function infrastructure(facts: ClusterFacts, sites: readonly Site[]): Contribution {
  const field = "controlPlane.etcd.members";
  return combined([
    nodes(facts, sites),
    links(sites),
    centresOf(sites).length > 2 ? routing() : {},
    {
      spec: { controlPlane: { etcd: { members: spreadMembers(sites) } } },
      comments: { [field]: "each centre with a member also has an API server" },
      assumptions: [{ text: "one cluster with its own etcd spans all centres", field }],
    },
    onOneLine(field),
    { spec: { controlPlane: { price: CONTROL_PLANE_PRICE } } },
    marked(["controlPlane.price"], PLACEHOLDERS.controlPlanePrice, {
      text: `${CONTROL_PLANE_PRICE} an hour for each control plane node`,
      value: CONTROL_PLANE_PRICE,
    }),
  ]);
}

export function otherZoneWarnings({ objects, zones }: ClusterFacts): string[] {
  const others = namedValues(objects, LABEL_ZONE).filter((zone) => !zones.includes(zone));
  return others.length === 0
    ? []
    : [`warning: the manifests select zones that are not among the centres: ${listText(others)}`];
}

function nodes({ layout, table }: ClusterFacts, sites: readonly Site[]): Contribution {
  assert(layout !== undefined, "a study estimates its nodes");
  return combined([nodePools(layout.pools, sites), { assumptions: selectorGuesses(layout.pools, table) }]);
}

/** Gives each centre the pools, with a price. Their counts, sizes and prices are placeholders. */
export function nodePools(estimated: readonly NodePool[], sites: readonly Site[]): Contribution {
  const pools = estimated.map((pool) => ({
    ...pool,
    price: Number(pool.allocatable.cpu) / CORES_PER_PRICE_UNIT,
  }));
  const nodeText = (name: string): string => (name === "nodes" ? "node" : `${name} node`);
  const ofSites = sites.flatMap(({ name, centres }, index): Contribution[] => {
    const lists = itemPaths(`topology.sites[${index}].centres`, centres).map((path) => `${path}.nodePools`);
    const format = centres.length > 1 ? { anchor: `${name.replaceAll(".", "_")}-pools` } : {};
    const place = centres.length > 1 ? `each centre of ${name}` : centres[0];
    return [
      {
        spec: { topology: layoutTopology({ pools, region: name, zones: centres }) },
        formats: Object.fromEntries(lists.map((path) => [path, format])),
      },
      onOneLine(...itemPaths(lists[0] ?? "", pools)),
      ...pools.map((pool, nth) =>
        marked([`${lists[0]}[${nth}]`], PLACEHOLDERS.nodes, {
          asks: `the nodes in ${place}, and the size and hourly price of one`,
          text: `${counted(pool.count, nodeText(pool.name))} in ${place}`,
          field: `topology.sites[${name}].centres[].nodePools[${pool.name}].count`,
          value: pool.count,
        }),
      ),
    ];
  });
  const ofPools = pools.flatMap(({ name, allocatable, price }): Guess[] => {
    const field = `topology.sites[].centres[].nodePools[${name}]` as const;
    const { cpu = "", memory = "" } = allocatable;
    return [
      { text: `${cpu} cores on each ${nodeText(name)}`, field: `${field}.allocatable.cpu`, placeholder: cpu },
      {
        text: `${memory} on each ${nodeText(name)}`,
        field: `${field}.allocatable.memory`,
        placeholder: memory,
      },
      { text: `${price} an hour for each ${nodeText(name)}`, field: `${field}.price`, placeholder: price },
    ];
  });
  return combined([...ofSites, { assumptions: ofPools }]);
}

function links(sites: readonly Site[]): Contribution {
  const centres = centresOf(sites);
  const all = centres.flatMap((from, index) =>
    centres.slice(index + 1).map((to) => {
      const between: [string, string] = [from, to];
      const isWithin = sites.some((site) => between.every((end) => site.centres.includes(end)));
      return { between, oneWay: isWithin ? ONE_WAY.within : ONE_WAY.between };
    }),
  );
  if (all.length === 0) return {};
  const mark = (value: string, ends: string, anchor: string): Contribution =>
    marked(
      itemPaths("topology.links", all, ({ oneWay }) => oneWay === value),
      PLACEHOLDERS.delay,
      {
        asks: `half the ping time between the ${ends}; about 1ms for 130 km`,
        text: `${value} between the ${ends}`,
        value,
        key: "oneWay",
        anchor,
      },
    );
  return combined([
    { spec: { topology: { links: all } } },
    mark(ONE_WAY.between, "sites", "delay"),
    sites.length > 1
      ? mark(ONE_WAY.within, "centres of a site", "local-delay")
      : mark(ONE_WAY.within, "centres", "delay"),
  ]);
}

function routing(): Contribution {
  const field = "topology.routing";
  return combined([
    { spec: { topology: { routing: ROUTING } } },
    onOneLine(field),
    marked([field], PLACEHOLDERS.bfdMultiplier, {
      text: `BFD gives up after ${ROUTING.bfd.multiplier} missed checks`,
      value: ROUTING.bfd.multiplier,
    }),
    marked([field], PLACEHOLDERS.bfdInterval, {
      asks: "what reroutes a failed link; or { protocol: ospf, dead: 40s }",
      text: `BGP with BFD every ${ROUTING.bfd.interval}`,
      value: ROUTING.bfd.interval,
    }),
  ]);
}
