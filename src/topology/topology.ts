/**
 * The static topology: sites (regions), centres (zones), racks and nodes, and the network links between
 * centres. Each object's id is its index in its list. The topology is plain immutable data, and the cluster
 * model tracks which parts are partitioned, powered off or failed.
 */

import { assert } from "../base/assert.ts";
import type { Variate } from "../base/units/variate.ts";
import type { Labels, ResourceList } from "../kube/api/metadata.ts";
import type { Taint } from "../kube/api/tolerations.ts";
import { LABEL_HOSTNAME, LABEL_REGION, LABEL_ZONE, machineLabels } from "../kube/api/well-known.ts";
import type { Routing } from "./routing.ts";

export { LABEL_HOSTNAME, LABEL_REGION, LABEL_ZONE };
/** Seatrial's own label, because Kubernetes has no well-known label for racks. */
export const LABEL_RACK = "topology.seatrial.dev/rack";
/** The label that names the pool a node was created from. */
export const LABEL_POOL = "seatrial.dev/node-pool";

/** A site, which corresponds to a region in the Kubernetes topology labels. */
export interface Site {
  readonly id: number;
  readonly name: string;
}

/** A data centre, which corresponds to a zone in the Kubernetes topology labels. */
export interface Centre {
  readonly id: number;
  readonly name: string;
  readonly site: number;
  /** Set if the centre forwards no traffic between other centres. */
  readonly transit?: false;
  /** The index of its cluster in `Topology.clusters`. Undefined means 0. */
  readonly cluster?: number;
}

export interface Rack {
  readonly id: number;
  /** A unique name of the form `<centre>-r<ordinal from 1>`. */
  readonly name: string;
  readonly centre: number;
}

/** The static description of a node. */
export interface TopologyNode {
  readonly id: number;
  readonly name: string;
  readonly centre: number;
  /** The rack id, or -1 if the node is not in a rack. */
  readonly rack: number;
  /**
   * The name of the node pool, or "" for a node that was read from a Node object or added by `withJoining`.
   */
  readonly pool: string;
  readonly labels: Labels;
  readonly taints: readonly Taint[];
  readonly unschedulable: boolean;
  readonly allocatable: ResourceList;
  /** The features that the kubelet declares, if they are known. */
  readonly declaredFeatures?: readonly string[];
  /** Number of NUMA nodes, which divide the cores equally. Undefined means one. */
  readonly numaNodes?: number;
  /**
   * The time at which the kubelet registers the node, in µs from the start of the run. Undefined means that
   * the node exists from the start. Infinity marks a spare node of a pool (`reserve`), which joins only if it
   * is provisioned during the run.
   */
  readonly joinsAtUs?: number;
  /** Set if only the runbook step `addNodes` delivers the node. */
  readonly isAdded?: true;
  /** The id of the node that this spare node replaces in a surge upgrade. */
  readonly replaces?: number;
}

/** One direction of the network connection between two centres (zones). */
export interface Link {
  readonly from: number;
  readonly to: number;
  /** One-way latency in µs. */
  readonly oneWayUs: Variate;
  /** Fraction of messages that are lost, from 0 to 1. */
  readonly loss: number;
  /** The bandwidth, if the scenario gives one. */
  readonly bytesPerSecond?: number;
}

export interface Topology {
  readonly sites: readonly Site[];
  readonly centres: readonly Centre[];
  readonly racks: readonly Rack[];
  readonly nodes: readonly TopologyNode[];
  /** One link for each ordered pair of different centres, sorted by (from, to). */
  readonly links: readonly Link[];
  /** One-way latency in µs between two nodes in the same centre (zone). */
  readonly withinCentreUs: Variate;
  /** Without it, two centres communicate only over their own link. */
  readonly routing?: Routing;
  /** The names in `spec.clusters`, if the scenario has that field. */
  readonly clusters?: readonly string[];
}

/** The only cluster of a scenario without `spec.clusters` is called `main`. */
export function clusterNames({ clusters = ["main"] }: Pick<Topology, "clusters">): readonly string[] {
  return clusters;
}

export function clusterOfCentre({ centres }: Pick<Topology, "centres">, centre: number): number {
  return centres[centre]?.cluster ?? 0;
}

/** The validated specification of a node pool. */
export interface NodePoolSpec {
  readonly name: string;
  readonly count: number;
  /** Number of additional nodes that can be provisioned during the run. */
  readonly reserve?: number;
  readonly allocatable: ResourceList;
  readonly labels: Labels;
  readonly taints: readonly Taint[];
  readonly numaNodes?: number;
}

export interface CentreSpec {
  readonly name: string;
  readonly racks: number;
  readonly transit?: boolean | undefined;
  readonly nodePools: readonly NodePoolSpec[];
}

export interface SiteSpec {
  readonly name: string;
  readonly centres: readonly CentreSpec[];
}

export interface LinkSpec extends Omit<Link, "from" | "to"> {
  readonly from: string;
  readonly to: string;
}

/**
 * A node that was read from a Node object. Its zone and region labels determine which centre (zone) it
 * belongs to.
 */
export interface PlacedNodeSpec {
  readonly name: string;
  readonly centre: string;
  /** Zero-based index of the rack within the centre, or -1 for none. */
  readonly rack: number;
  readonly labels: Labels;
  readonly taints: readonly Taint[];
  readonly unschedulable: boolean;
  readonly allocatable: ResourceList;
  readonly declaredFeatures?: readonly string[];
}

export interface TopologySpec {
  readonly sites: readonly SiteSpec[];
  readonly links: readonly LinkSpec[];
  /**
   * Default one-way latencies for pairs of centres (zones) that have no explicit link, within one site
   * (region) and between sites.
   */
  readonly defaultLinkUs: { readonly sameSite: Variate; readonly otherSite: Variate };
  readonly withinCentreUs: Variate;
  readonly nodes: readonly PlacedNodeSpec[];
}

/**
 * Builds the topology, assigning ids in the order of the specification. The nodes of a pool are spread
 * round-robin over the centre's racks and are named `<centre>-<pool>-<ordinal>`. A missing link gets the
 * default latency and no loss. The caller must have checked that names are unique and that references
 * resolve.
 */
export function layOutTopology(spec: TopologySpec): Topology {
  const sites: Site[] = [];
  const centres: Centre[] = [];
  const racks: Rack[] = [];
  const nodes: TopologyNode[] = [];
  const firstRackOf = new Map<string, number>();
  for (const site of spec.sites) {
    const siteId = sites.length;
    sites.push({ id: siteId, name: site.name });
    for (const centre of site.centres) {
      const centreId = centres.length;
      centres.push({
        id: centreId,
        name: centre.name,
        site: siteId,
        ...(centre.transit === false && { transit: false }),
      });
      firstRackOf.set(centre.name, racks.length);
      for (let ordinal = 1; ordinal <= centre.racks; ordinal++) {
        racks.push({ id: racks.length, name: `${centre.name}-r${ordinal}`, centre: centreId });
      }
    }
  }
  const centreByName = new Map(centres.map((centre) => [centre.name, centre]));
  const addNode = (
    node: Omit<PlacedNodeSpec, "centre">,
    centre: Centre,
    pool: string,
    rack: Rack | undefined,
    { reserved = false, numaNodes = 1 }: { reserved?: boolean; numaNodes?: number | undefined } = {},
  ): void => {
    nodes.push({
      id: nodes.length,
      name: node.name,
      centre: centre.id,
      rack: rack?.id ?? -1,
      pool,
      labels: {
        ...machineLabels(node.labels),
        [LABEL_HOSTNAME]: node.name,
        [LABEL_REGION]: sites[centre.site]?.name ?? "",
        [LABEL_ZONE]: centre.name,
        ...(rack === undefined ? {} : { [LABEL_RACK]: rack.name }),
        ...(pool === "" ? {} : { [LABEL_POOL]: pool }),
        ...node.labels,
      },
      taints: node.taints,
      unschedulable: node.unschedulable,
      allocatable: node.allocatable,
      ...(node.declaredFeatures && { declaredFeatures: node.declaredFeatures }),
      ...(numaNodes === 1 ? {} : { numaNodes }),
      ...(reserved ? { joinsAtUs: Number.POSITIVE_INFINITY } : {}),
    });
  };
  for (const centre of spec.sites.flatMap((site) => site.centres)) {
    const placed = centreByName.get(centre.name);
    assert(placed !== undefined, `centre ${centre.name} is missing from the topology`);
    const firstRack = firstRackOf.get(centre.name) ?? 0;
    let machine = 0;
    for (const pool of centre.nodePools) {
      for (let ordinal = 0; ordinal < pool.count + (pool.reserve ?? 0); ordinal++, machine++) {
        const rack = centre.racks > 0 ? racks[firstRack + (machine % centre.racks)] : undefined;
        addNode(
          { ...pool, name: `${centre.name}-${pool.name}-${ordinal}`, rack: -1, unschedulable: false },
          placed,
          pool.name,
          rack,
          { reserved: ordinal >= pool.count, numaNodes: pool.numaNodes },
        );
      }
    }
  }
  for (const node of spec.nodes) {
    const centre = centreByName.get(node.centre);
    assert(centre !== undefined, `node ${node.name} is in an unknown centre`);
    const rack = node.rack < 0 ? undefined : racks[(firstRackOf.get(node.centre) ?? 0) + node.rack];
    addNode(node, centre, "", rack);
  }
  return {
    sites,
    centres,
    racks,
    nodes,
    links: allLinks(spec, centres),
    withinCentreUs: spec.withinCentreUs,
  };
}

/** Nodes that join during the run. They are named `<centre>-<name>-<ordinal>`. */
export interface JoiningSpec {
  readonly name: string;
  readonly count: number;
  readonly atUs: number;
  /** The template from which the new nodes copy their resources, labels and taints. */
  readonly like: TopologyNode;
  readonly centre: Centre;
}

/**
 * Returns the topology with the joining nodes appended, so existing ids do not change. The new nodes are
 * spread round-robin over their centre's racks.
 */
export function withJoining(topology: Topology, joining: readonly JoiningSpec[]): Topology {
  const nodes = [...topology.nodes];
  for (const { name, count, atUs, like, centre } of joining) {
    const racks = topology.racks.filter((rack) => rack.centre === centre.id);
    const { [LABEL_RACK]: _, ...labels } = like.labels;
    for (let ordinal = 0; ordinal < count; ordinal++) {
      const rack = racks[ordinal % Math.max(1, racks.length)];
      const own = `${centre.name}-${name}-${ordinal}`;
      nodes.push({
        ...like,

        id: nodes.length,
        name: own,
        centre: centre.id,
        rack: rack?.id ?? -1,
        pool: "",
        joinsAtUs: atUs,
        labels: {
          ...labels,
          [LABEL_HOSTNAME]: own,
          [LABEL_REGION]: topology.sites[centre.site]?.name ?? "",
          [LABEL_ZONE]: centre.name,
          ...(rack === undefined ? {} : { [LABEL_RACK]: rack.name }),
        },
      });
    }
  }
  return { ...topology, nodes };
}

function allLinks(spec: TopologySpec, centres: readonly Centre[]): Link[] {
  const links: Link[] = [];
  for (const from of centres) {
    for (const to of centres) {
      if (from === to) continue;
      const own = spec.links.find((link) => link.from === from.name && link.to === to.name);
      const fallback = from.site === to.site ? spec.defaultLinkUs.sameSite : spec.defaultLinkUs.otherSite;
      links.push({ ...(own ?? { oneWayUs: fallback, loss: 0 }), from: from.id, to: to.id });
    }
  }
  return links;
}

/** Returns the link from one centre to a different one. */
export function linkBetween(topology: Topology, from: number, to: number): Link {
  const count = topology.centres.length;
  const link = topology.links[from * (count - 1) + (to > from ? to - 1 : to)];
  assert(link !== undefined && link.from === from && link.to === to, "links must be sorted by (from, to)");
  return link;
}

/** Adds a spare copy of every node, named `<node>-new`, which a surge upgrade can provision. */
export function withSurgeNodes(topology: Topology): Topology {
  const { nodes } = topology;
  const names = new Set(nodes.map(({ name }) => name));
  const spares = nodes.map((node): TopologyNode => {
    let name = `${node.name}-new`;
    while (names.has(name)) name += "-new";
    names.add(name);
    return {
      ...node,
      id: nodes.length + node.id,
      name,
      pool: "",
      labels: { ...node.labels, [LABEL_HOSTNAME]: name },
      unschedulable: false,
      joinsAtUs: Number.POSITIVE_INFINITY,
      replaces: node.id,
    };
  });
  return { ...topology, nodes: [...nodes, ...spares] };
}
