/**
 * Builds the topology from the scenario's sites and node pools, and from the Node objects in manifests,
 * snapshots and traces.
 */

import { closestOf } from "../../base/spelling.ts";
import type { Node } from "../../kube/api/nodes.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { placeOf } from "../../kube/read/snapshot.ts";
import {
  type CentreSpec,
  type JoiningSpec,
  LABEL_RACK,
  LABEL_ZONE,
  type LinkSpec,
  layOutTopology,
  type NodePoolSpec,
  type PlacedNodeSpec,
  type SiteSpec,
  type Topology,
  withJoining,
} from "../../topology/topology.ts";
import { TOPOLOGY_DEFAULTS } from "../defaults.ts";
import { bytesPerSecondOf, durationUs, fractionOf, quantityOf, variateUs } from "../scalars.ts";
import type { TopologyInput } from "../schema/topology.ts";
import { addProblem, addUnknown, type Place, placeBelow } from "../shape.ts";
import { deviceLabels } from "./devices.ts";
import { compileRouting } from "./routing.ts";

/** Overrides the node count of one pool, which is named `<centre>/<pool>`. */
export interface NodePoolCount {
  readonly pool: string;
  readonly count: number;
}

/**
 * Compiles `spec.topology`. Returns undefined if it has errors, such as a node or link in an unknown centre.
 * `place` is the location of `spec` in the scenario file.
 */
export function compileTopology(
  input: TopologyInput,
  nodes: readonly Node[],
  overrides: readonly NodePoolCount[],
  place: Place,
  problems: Problems,
): Topology | undefined {
  const before = problems.errorCount;
  const own = (input.sites ?? []).map((site) => siteSpec(site, overrides));
  const sites = own.length > 0 ? own : sitesOfNodes(nodes);
  if (sites.length === 0) {
    const message = "expected sites with node pools, or Node objects in the manifests";
    addProblem(place, ["topology"], { message }, problems);
    return undefined;
  }
  checkNodeNames(sites, nodes, place, problems);
  const placed = placeNodes(sites, nodes, place, problems);
  const links = compileLinks(input, sites, place, problems);
  const routing = input.routing && { routing: compileRouting(input.routing, place, problems) };
  if (problems.errorCount > before) return undefined;
  const { latency = {} } = input;
  const topology = layOutTopology({
    sites,
    links,
    nodes: placed,
    defaultLinkUs: {
      sameSite: variateUs(latency.sameSite ?? TOPOLOGY_DEFAULTS.sameSite),
      otherSite: variateUs(latency.otherSite ?? TOPOLOGY_DEFAULTS.otherSite),
    },
    withinCentreUs: variateUs(latency.withinCentre ?? TOPOLOGY_DEFAULTS.withinCentre),
  });
  if (routing !== undefined && topology.centres.length < 3) {
    const message = "no traffic can be rerouted, because there are fewer than three centres";
    addProblem(place, ["topology", "routing"], { message, warning: "noEffect" }, problems);
  }
  return (input.joining ?? []).reduce(
    (joined, one, index) => {
      const at = placeBelow(place, "topology", "joining", index);
      const spec = joiningSpec(one, durationUs(one.at), joined, at, problems);
      return spec === undefined ? joined : withJoining(joined, [spec]);
    },
    { ...topology, ...routing },
  );
}

/** Returns a test of whether a name has the form of a pool's node, `<centre>-<pool>-<ordinal>`. */
export function poolNodeTest({ sites = [] }: TopologyInput): (name: string) => boolean {
  const pools = new Set(
    sites
      .flatMap(({ centres }) => centres)
      .flatMap(({ name, nodePools = [] }) => nodePools.map((pool) => `${name}-${pool.name}`)),
  );
  return (name) => pools.has(name.replace(/-\d+$/, ""));
}

/** Resolves a group of nodes that joins at `atUs`. `place` is the group's location in the scenario file. */
export function joiningSpec(
  { name, count = 1, like, centre }: Omit<NonNullable<TopologyInput["joining"]>[number], "at">,
  atUs: number,
  { nodes, centres }: Topology,
  place: Place,
  problems: Problems,
): JoiningSpec | undefined {
  const model = nodes.find((node) => node.name === like);
  if (model === undefined) {
    addUnknown(
      place,
      ["like"],
      { what: "a node", value: like, known: nodes.map((one) => one.name) },
      problems,
    );
    return undefined;
  }
  const target = centres.find((one) =>
    centre === undefined ? one.id === model.centre : one.name === centre,
  );
  if (target === undefined) {
    const known = centres.map((one) => one.name);
    addUnknown(place, ["centre"], { what: "a centre", value: centre ?? "", known }, problems);
    return undefined;
  }
  const taken = new Set(nodes.map((node) => node.name));
  for (let ordinal = 0; ordinal < count; ordinal++) {
    const own = `${target.name}-${name}-${ordinal}`;
    if (!taken.has(own)) continue;
    const message = `expected unique node names, but ${own} already exists`;
    addProblem(place, ["name"], { message, value: name }, problems);
    return undefined;
  }
  return { name, count, atUs, like: model, centre: target };
}

type SiteInput = NonNullable<TopologyInput["sites"]>[number];
type PoolInput = NonNullable<SiteInput["centres"][number]["nodePools"]>[number];

function siteSpec(site: SiteInput, overrides: readonly NodePoolCount[]): SiteSpec {
  return {
    name: site.name,
    centres: site.centres.map((centre) => ({
      name: centre.name,
      racks: centre.racks ?? 0,
      transit: centre.transit,
      nodePools: (centre.nodePools ?? []).map((pool) => {
        const spec = poolSpec(pool);
        const own = overrides.findLast((one) => one.pool === `${centre.name}/${pool.name}`);
        if (own === undefined) return spec;
        if (spec.reserve === undefined || spec.reserve === 0) return { ...spec, count: own.count };
        // The pool's maximum stays the same, so more initial nodes leave fewer for the autoscaler to add.
        const reserve = Math.max(0, spec.count + spec.reserve - own.count);
        return { ...spec, count: own.count, reserve };
      }),
    })),
  };
}

export function poolSpec(pool: PoolInput): NodePoolSpec {
  const allocatable = { pods: TOPOLOGY_DEFAULTS.pods, ...pool.allocatable };
  return {
    name: pool.name,
    count: pool.count,
    ...((pool.max ?? 0) > pool.count ? { reserve: (pool.max ?? 0) - pool.count } : {}),
    allocatable: Object.fromEntries(
      Object.entries(allocatable).map(([name, amount]) => [name, quantityOf(amount)]),
    ),
    ...(pool.numaNodes === undefined ? {} : { numaNodes: pool.numaNodes }),
    labels: { ...pool.labels, ...deviceLabels(pool.devices) },
    taints: (pool.taints ?? []).map(({ key, value = "", effect }) => ({ key, value, effect })),
  };
}

/** Derives the sites, centres and racks from the nodes' labels, in order of first appearance. */
function sitesOfNodes(nodes: readonly Node[]): SiteSpec[] {
  const siteOf = new Map<string, string>();
  const racksOf = new Map<string, Set<string>>();
  for (const node of nodes) {
    const { zone, region } = placeOf(node);
    if (!siteOf.has(zone)) siteOf.set(zone, region);
    const racks = racksOf.get(zone) ?? new Set();
    const rack = node.metadata.labels[LABEL_RACK];
    if (rack !== undefined) racks.add(rack);
    racksOf.set(zone, racks);
  }
  const centres = new Map<string, CentreSpec[]>();
  for (const [zone, site] of siteOf) {
    const centre: CentreSpec = { name: zone, racks: racksOf.get(zone)?.size ?? 0, nodePools: [] };
    centres.getOrInsert(site, []).push(centre);
  }
  return [...centres].map(([name, list]) => ({ name, centres: list }));
}

function checkNodeNames(
  sites: readonly SiteSpec[],
  nodes: readonly Node[],
  place: Place,
  problems: Problems,
): void {
  const names = new Set<string>();
  for (const { name: centre, nodePools } of sites.flatMap((site) => site.centres)) {
    for (const { name: pool, count } of nodePools) {
      for (let ordinal = 0; ordinal < count; ordinal++) names.add(`${centre}-${pool}-${ordinal}`);
    }
  }
  for (const { metadata } of nodes) {
    if (names.has(metadata.name)) {
      const message = `expected unique node names, but "${metadata.name}" occurs twice`;
      addProblem(place, ["topology"], { message }, problems);
    }
    names.add(metadata.name);
  }
}

function placeNodes(
  sites: readonly SiteSpec[],
  nodes: readonly Node[],
  place: Place,
  problems: Problems,
): PlacedNodeSpec[] {
  const centres = new Map(sites.flatMap((site) => site.centres).map((centre) => [centre.name, centre]));
  const only = centres.size === 1 ? [...centres.keys()][0] : undefined;
  const racks = new Map<string, Map<string, number>>();
  const placed: PlacedNodeSpec[] = [];
  for (const node of nodes) {
    const { name, labels } = node.metadata;
    const { zone } = placeOf(node);
    const centre = centres.get(zone) ?? centres.get(only ?? "");
    if (centre === undefined) {
      const message = `expected Node ${name} to have the label ${LABEL_ZONE} with the name of a centre in the topology`;
      addProblem(
        place,
        ["topology", "sites"],
        {
          message: `${message}, but its zone is "${zone}"`,
          suggestion: closestOf(zone, centres.keys()),
        },
        problems,
      );
      continue;
    }
    placed.push({
      name,
      centre: centre.name,
      rack: rackOrdinal(racks, centre, labels[LABEL_RACK]),
      labels,
      taints: node.taints,
      unschedulable: node.unschedulable,
      allocatable: node.allocatable,
      ...(node.declaredFeatures && { declaredFeatures: node.declaredFeatures }),
    });
  }
  return placed;
}

/**
 * Returns the index of a node's rack. A label such as `<centre>-r2` selects that rack, and other labels are
 * numbered in order of appearance. Returns -1 if the node has no rack label or the centre has too few racks.
 */
function rackOrdinal(
  racks: Map<string, Map<string, number>>,
  centre: CentreSpec,
  label: string | undefined,
): number {
  if (label === undefined || centre.racks === 0) return -1;
  const prefix = `${centre.name}-r`;
  const named = label.startsWith(prefix) ? Number(label.slice(prefix.length)) : Number.NaN;
  if (Number.isInteger(named) && named >= 1 && named <= centre.racks) return named - 1;
  const seen = racks.getOrInsertComputed(centre.name, () => new Map<string, number>());
  const ordinal = seen.get(label) ?? seen.size;
  if (ordinal >= centre.racks) return -1;
  seen.set(label, ordinal);
  return ordinal;
}

function compileLinks(
  input: TopologyInput,
  sites: readonly SiteSpec[],
  place: Place,
  problems: Problems,
): LinkSpec[] {
  const siteOf = new Map(
    sites.flatMap((site) => site.centres.map((centre) => [centre.name, site.name] as const)),
  );
  const links: LinkSpec[] = [];
  const { latency = {} } = input;
  for (const [index, link] of (input.links ?? []).entries()) {
    const path = ["topology", "links", index];
    const [a, b] = link.between ?? [link.from ?? "", link.to ?? ""];
    const ends: readonly (readonly [string, readonly (string | number)[]])[] =
      link.between === undefined
        ? [
            [a, [...path, "from"]],
            [b, [...path, "to"]],
          ]
        : [
            [a, [...path, "between", 0]],
            [b, [...path, "between", 1]],
          ];
    for (const [end, at] of ends) {
      if (siteOf.has(end)) continue;
      addUnknown(place, at, { what: "a centre", value: end, known: [...siteOf.keys()] }, problems);
    }
    if (a === b) addProblem(place, path, { message: "expected two different centres" }, problems);
    const isSameSite = siteOf.get(a) === siteOf.get(b);
    const fallback = isSameSite
      ? (latency.sameSite ?? TOPOLOGY_DEFAULTS.sameSite)
      : (latency.otherSite ?? TOPOLOGY_DEFAULTS.otherSite);
    const oneWayUs = variateUs(link.oneWay ?? fallback);
    const loss = fractionOf(link.loss ?? TOPOLOGY_DEFAULTS.loss);
    const capacity = link.bandwidth === undefined ? {} : { bytesPerSecond: bytesPerSecondOf(link.bandwidth) };
    const directions = link.between === undefined ? [[a, b] as const] : [[a, b] as const, [b, a] as const];
    for (const [from, to] of directions) {
      if (links.some((other) => other.from === from && other.to === to)) {
        addProblem(place, path, { message: `expected only one link from ${from} to ${to}` }, problems);
      }
      links.push({ from, to, oneWayUs, loss, ...capacity });
    }
  }
  return links;
}
