/** Turns each machine of a NodePool or node group into one group for each zone, and adds its spare nodes to the topology. */
import { amountsOf } from "../../cluster/autoscaling/rules/karpenter/amounts.ts";
import { podRequirementsOf } from "../../cluster/autoscaling/rules/karpenter/pods.ts";
import type { NodeGroupModel } from "../../cluster/autoscaling/rules/model.ts";
import type { Labels } from "../../kube/api/metadata.ts";
import { LABEL_INSTANCE_TYPE } from "../../kube/machines/allocatable.ts";
import { capacityTypeOf, type PriceList, priceOf, relativePrice } from "../../kube/machines/prices.ts";
import {
  type Centre,
  LABEL_HOSTNAME,
  LABEL_REGION,
  LABEL_ZONE,
  type Topology,
  type TopologyNode,
} from "../../topology/topology.ts";
import { isPlaceLabel, type Machine, podsPerNode, priceOfMachine } from "./launchable-machines.ts";
import type { PodDemands } from "./pod-demands.ts";

/** A NodePool, or an entry of `autoscaling.nodes.groups`. */
export interface NodeSource {
  readonly name: string;
  readonly machines: readonly Machine[];
  /** The zones in which it launches nodes. */
  readonly zones: readonly Centre[];
  readonly describedZones?: readonly number[] | undefined;
  readonly minSize: number;
  readonly maxSize?: number | undefined;
  /** The NodePool's `limits.cpu`. */
  readonly cpuLimitMilli?: number | undefined;
  readonly missingTags?: readonly string[] | undefined;
}

export interface SpareContext {
  readonly pods: PodDemands;
  readonly prices: PriceList | undefined;
  /** The `price` of the scenario's pool that a node comes from. */
  readonly priceOfNode: (node: TopologyNode) => number | undefined;
  readonly avoidsFailedZones: boolean;
}

/** The default `maxSurge` of a Deployment adds a quarter. */
const SURGE = 1.25;
/** The most spare nodes in a zone of a machine whose pods also fit on a larger one, and of any other. */
const SMALL_SPARES_MAX = 4;
const SPARES_MAX = 500;

/** `groups` has one list for each source. */
export function withSpareNodes(
  topology: Topology,
  sources: readonly NodeSource[],
  context: SpareContext,
): { readonly topology: Topology; readonly groups: readonly (readonly NodeGroupModel[])[] } {
  const nodes = [...topology.nodes];
  const nodeNames = new Set(nodes.map(({ name }) => name));
  const poolNames = new Set<string>();
  const addSpare = ({ labels, taints, allocatable }: Machine, zone: Centre, pool: string, place: Labels) => {
    const name = unusedName(nodeNames, (ordinal) => `${zone.name}-${pool}-${ordinal}`);
    const own = { ...place, ...labels, [LABEL_HOSTNAME]: name };
    const spare = {
      centre: zone.id,
      rack: -1,
      pool,
      unschedulable: false,
      joinsAtUs: Number.POSITIVE_INFINITY,
    };
    return nodes.push({ id: nodes.length, name, labels: own, taints, allocatable, ...spare }) - 1;
  };
  const places = topology.centres.map((zone) => placeLabelsOf(topology, zone));
  const groups = sources.map((source) => {
    const { maxSize, missingTags, describedZones } = source;
    const kept = new Set(keptNodes(source));
    const spares = spareCounts(source, context.pods);
    return source.machines.flatMap((machine) => {
      const base = poolNameOf(source, machine);
      const pool = unusedName(poolNames, (ordinal) => (ordinal === 0 ? base : `${base}-${ordinal + 1}`));
      const { count = 0, isOpenEnded = false } = spares.get(machine) ?? {};
      return topology.centres.flatMap((zone): NodeGroupModel[] => {
        const initial = machine.nodes.filter(({ centre }) => centre === zone.id);
        const place = places[zone.id] ?? {};
        const length = source.zones.includes(zone) ? count : 0;
        const added = Array.from({ length }, () => addSpare(machine, zone, pool, place));
        const ids = [...initial.map(({ id }) => id), ...added];
        const template = ids.at(-1);
        if (template === undefined) return [];
        return [
          {
            name: `${zone.name}/${pool}`,
            minSize: initial.filter((node) => kept.has(node)).length,
            maxSize: ids.length,
            count: initial.length,
            nodes: ids,
            template,
            stock: Number.POSITIVE_INFINITY,
            ...pricesOf(machine, place, context),
            parent: {
              name: source.name,
              maxSize: maxSize ?? Number.POSITIVE_INFINITY,
              ...(describedZones && { describedZones }),
            },
            ...(isOpenEnded && length > 0 && { isOpenEnded }),
            ...(context.avoidsFailedZones && { avoidsFailedZone: true }),
            ...(missingTags && { missingTags }),
          },
        ];
      });
    });
  });
  return { topology: { ...topology, nodes }, groups };
}

/** Returns the labels that any node in the zone has because it is there, such as the zone label of a CSI driver. */
export function placeLabelsOf({ nodes, sites }: Topology, zone: Centre): Labels {
  const inZone = nodes.filter(({ centre }) => centre === zone.id);
  const keys = new Set(inZone.flatMap(({ labels }) => Object.keys(labels)));
  const known = [...keys]
    .filter((key) => isPlaceLabel(key) && !key.endsWith("rack"))
    .map((key) => [key, inZone.find(({ labels }) => key in labels)?.labels[key]]);
  return {
    [LABEL_ZONE]: zone.name,
    [LABEL_REGION]: sites[zone.site]?.name ?? "",
    ...Object.fromEntries(known),
  };
}

/**
 * Returns the spare nodes that each machine gets in each zone. They suffice to replace its nodes of any one zone, and
 * the largest machine that accepts a workload can hold all its pods with one zone down.
 */
function spareCounts(
  { machines, zones, maxSize, cpuLimitMilli }: NodeSource,
  { demands, daemons }: PodDemands,
) {
  const usable = machines
    .filter(({ isRetired }) => !isRetired)
    .sort((a, b) => priceOfMachine(b) - priceOfMachine(a));
  const unserved = new Set(demands);
  return new Map(
    usable.map((machine) => {
      const capacityFor = podsPerNode(machine, daemons);
      let [asLargest, asAny] = [0, 0];
      for (const demand of demands) {
        const capacity = capacityFor(demand);
        if (capacity === 0) continue;
        const isPinned = podRequirementsOf(demand.spec).strict.has(LABEL_ZONE);
        const share = (SURGE * demand.count) / capacity / (isPinned ? 1 : Math.max(1, zones.length - 1));
        asAny += share;
        if (unserved.delete(demand)) asLargest += share;
      }
      const inOneZone = zones.map(({ id }) => machine.nodes.filter(({ centre }) => centre === id).length);
      const needed = Math.max(
        Math.min(asLargest, SPARES_MAX),
        Math.min(asAny, SMALL_SPARES_MAX),
        ...inOneZone,
      );
      const withinLimit =
        (cpuLimitMilli ?? Number.POSITIVE_INFINITY) / (amountsOf(machine.allocatable).cpu || 1);
      const allowed = Math.max(1, Math.ceil(Math.min(maxSize ?? Number.POSITIVE_INFINITY, withinLimit)));
      const count = Math.min(Math.ceil(needed) + 1, allowed);
      return [machine, { count, isOpenEnded: asLargest > 0 && count < allowed }];
    }),
  );
}

/** Deals the minimum size round the zones. */
function keptNodes({ machines, minSize }: NodeSource): TopologyNode[] {
  const counts = new Map<number, number>();
  const ranked = machines
    .flatMap(({ nodes }) => nodes)
    .map((node) => {
      const rank = counts.get(node.centre) ?? 0;
      counts.set(node.centre, rank + 1);
      return { node, rank };
    });
  return ranked
    .sort((a, b) => a.rank - b.rank)
    .slice(0, minSize)
    .map(({ node }) => node);
}

function poolNameOf({ name, machines }: NodeSource, { labels }: Machine): string {
  const spot = capacityTypeOf(labels) === "spot" ? ["spot"] : [];
  const type = labels[LABEL_INSTANCE_TYPE]?.toLowerCase().replace(/[._]/g, "-") ?? [];
  return machines.length === 1 ? name : [name, type, spot].flat().join("-");
}

function pricesOf(
  { labels, allocatable, nodes: [first] }: Machine,
  place: Labels,
  { prices, priceOfNode }: SpareContext,
): Pick<NodeGroupModel, "price" | "relativePrice"> {
  const type = labels[LABEL_INSTANCE_TYPE] ?? "";
  const capacityType = capacityTypeOf(labels);
  const listed =
    prices && priceOf(prices, type, { zone: place[LABEL_ZONE], region: place[LABEL_REGION], capacityType });
  if (listed !== undefined) return { price: listed };
  return {
    price: (first && priceOfNode(first)) ?? 0,
    relativePrice: relativePrice(type, amountsOf(allocatable), capacityType),
  };
}

function unusedName(taken: Set<string>, nameOf: (ordinal: number) => string): string {
  let ordinal = 0;
  while (taken.has(nameOf(ordinal))) ordinal++;
  taken.add(nameOf(ordinal));
  return nameOf(ordinal);
}
