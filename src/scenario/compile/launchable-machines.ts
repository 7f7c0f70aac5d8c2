/**
 * Chooses the machines that a node autoscaler can launch in a run.
 *
 * A run has a fixed list of nodes, so every machine that may be launched needs a spare node in the topology. A NodePool
 * can allow a thousand instance types. It gets those of its present nodes, and the few from the catalogue that are the
 * cheapest for its pods, in steps of at least twice the price.
 */
import { parseQuantity, wholeValue } from "../../base/units/quantity.ts";
import {
  type Amounts,
  amountsOf,
  fits,
  minus,
  requestsOf,
  sumOf,
} from "../../cluster/autoscaling/rules/karpenter/amounts.ts";
import {
  podRequirementsOf,
  toleratingSoftTaints,
  untoleratedTaint,
  withoutFirstRequiredTerm,
} from "../../cluster/autoscaling/rules/karpenter/pods.ts";
import {
  allows,
  allowsAbsence,
  conflictingKey,
  intersects,
  type LabelRequirements,
  labelRequirements,
  narrowed,
  oneOf,
  type Requirement,
  WELL_KNOWN_LABELS,
} from "../../cluster/autoscaling/rules/karpenter/requirements.ts";
import { poolRequirementsOf } from "../../cluster/autoscaling/rules/karpenter/templates.ts";
import { LABEL_CAPACITY_TYPE, LABEL_NODE_POOL, type NodePool } from "../../kube/api/karpenter.ts";
import type { Labels, ResourceList } from "../../kube/api/metadata.ts";
import type { PodSpec } from "../../kube/api/pods.ts";
import type { Taint } from "../../kube/api/tolerations.ts";
import { LABEL_HOSTNAME, machineLabels } from "../../kube/api/well-known.ts";
import { allocatableOf, LABEL_INSTANCE_TYPE, labelsOf } from "../../kube/machines/allocatable.ts";
import type { MachineType } from "../../kube/machines/catalogue.ts";
import { isProviderLabel, providerLabelsOf } from "../../kube/machines/karpenter-labels.ts";
import { capacityTypeOf, relativePrice } from "../../kube/machines/prices.ts";
import type { TopologyNode } from "../../topology/topology.ts";
import type { PodDemands, TemplateDemand } from "./pod-demands.ts";

/** A kind of node, whatever its zone. */
export interface Machine {
  readonly labels: Labels;
  readonly taints: readonly Taint[];
  readonly allocatable: ResourceList;
  /** The nodes of this kind at the start of the run. */
  readonly nodes: readonly TopologyNode[];
  /** Set if its NodePool no longer allows it. */
  readonly isRetired?: true;
  /** Set if the catalogue does not describe it, so that it is assumed to have what its pods need. */
  readonly isAssumed?: true;
}

const GIB = 2 ** 30;
/** The node class sets the size of the disk. It is not read, so the disk must not be why a pod gets no node. */
const DISK_GIB = 1024;
/** The pods of a NodePool without nodes get types that hold these fractions of them all. */
const BATCH_FRACTIONS = [1, 1 / 2, 1 / 4, 1 / 8, 1 / 16, 1 / 64];
/** The resources of some EC2 types that the catalogue lacks (WellKnownResources in karpenter-provider-aws). */
const UNLISTED_RESOURCE = /^(?:(?:vpc\.amazonaws|aws\.amazon|amd)\.com|habana\.ai)\//;

/** The labels whose values depend on where a node is. */
export function isPlaceLabel(key: string): boolean {
  return /[/.](?:zone|zone-id|region|rack)$/.test(key);
}

/** Nodes are of one kind if they agree in their size, and in every label that some pod selects. */
export function machinesOfNodes(
  nodes: readonly TopologyNode[],
  taints: readonly Taint[],
  { selectedLabels }: PodDemands,
): Machine[] {
  const kindOf = ({ labels, allocatable }: TopologyNode): string =>
    JSON.stringify([
      [LABEL_INSTANCE_TYPE, ...selectedLabels.filter((key) => !isPlaceLabel(key))].map((key) => labels[key]),
      capacityTypeOf(labels),
      // The memory of equal machines differs a little.
      [String(allocatable.cpu), Math.round(wholeValue(allocatable.memory ?? 0n) / GIB)],
      Object.keys(allocatable).filter((name) => name.includes("/") && (allocatable[name] ?? 0n) > 0n),
    ]);
  return Array.from(Map.groupBy(nodes, kindOf).values(), (same): Machine => {
    const least = (name: string, first: bigint): bigint =>
      // biome-ignore lint/complexity/useMathMinMax: Math takes no bigint.
      same.map(({ allocatable }) => allocatable[name] ?? 0n).reduce((a, b) => (b < a ? b : a), first);
    const amounts = Object.entries(same[0]?.allocatable ?? {});
    const labels = Object.entries(same[0]?.labels ?? {}).filter(
      ([key, value]) =>
        key !== LABEL_HOSTNAME && !isPlaceLabel(key) && same.every((node) => node.labels[key] === value),
    );
    return {
      labels: Object.fromEntries(labels),
      taints,
      allocatable: Object.fromEntries(amounts.map(([name, first]) => [name, least(name, first)])),
      nodes: same,
    };
  });
}

/** Returns the machines of the NodePool's own nodes, followed by those of `types` that its pods need. */
export function machinesOfNodePool(
  pool: NodePool,
  nodes: readonly TopologyNode[],
  types: readonly MachineType[],
  pods: PodDemands,
): Machine[] {
  const allowed = allowedBy(pool);
  const machines = machinesOfNodes(nodes, pool.taints, pods).map((machine): Machine => {
    const labels = { ...machine.labels, ...pool.labels };
    return {
      ...machine,
      labels,
      ...(!intersects(allowed, labelRequirements(labels)) && { isRetired: true }),
    };
  });
  const hasOwnType = machines.some(({ isRetired }) => !isRetired);
  // Close to its limits, a NodePool may be able to launch only a smaller type than those that it has.
  const wantsSmallerTypes = !hasOwnType || Object.keys(pool.limits).length > 0;
  const overhead = sumOf(pods.daemons.filter((spec) => acceptedAs(spec, pool, allowed)).map(requestsOf));
  const accepted = pods.demands.flatMap((demand) => {
    const spec = acceptedAs(demand.spec, pool, allowed);
    return spec === undefined ? [] : [{ ...demand, spec }];
  });
  const catalogue = offersOf(types, pool.nodeClassGroup);
  const listed = catalogue.filter(({ labels }) => intersects(labels, allowed));
  const offers = listed.length > 0 || hasOwnType ? listed : catalogue.map(withoutIdentity);
  for (const alike of Map.groupBy(accepted, ({ spec }) => selectionText(spec)).values()) {
    const wanted = narrowed(allowed, alike[0] ? podRequirementsOf(alike[0].spec).strict : []);
    const suitable = offers.filter(({ labels }) => intersects(labels, wanted));
    const usable = machines.filter((one) => !one.isRetired && alike[0] && isSelected(one, alike[0].spec));
    const known = usable.map((one) => ({ amounts: amountsOf(one.allocatable), price: priceOfMachine(one) }));
    const batches = hasOwnType ? [] : batchesOf(alike);
    for (const requests of [...batches, ...alike.map(({ spec }) => requestsOf(spec))]) {
      const need = sumOf([requests, overhead]);
      const best = Math.min(...known.filter(({ amounts }) => fits(need, amounts)).map(({ price }) => price));
      if (Number.isFinite(best) && !wantsSmallerTypes) continue;
      const offer = suitable
        .map((one) => withUnlistedResources(one, need))
        .find(({ amounts, price }) => 2 * price <= best && fits(need, amounts));
      if (offer === undefined) continue;
      known.push(offer);
      machines.push(machineOf(offer, wanted, pool));
    }
  }
  // Without any type, Karpenter could not say why it refuses a pod.
  const spare = machines.length > 0 ? undefined : offers.find(({ labels }) => intersects(labels, allowed));
  return spare === undefined ? machines : [machineOf(spare, allowed, pool)];
}

export function resourceListOf(amounts: Amounts): ResourceList {
  return Object.fromEntries(
    Object.entries(amounts).map(([name, amount]) => [
      name,
      parseQuantity(`${amount}${name === "cpu" ? "m" : ""}`) ?? 0n,
    ]),
  );
}

/** Returns how many such pods an empty node of this kind holds beside the DaemonSets. */
export function podsPerNode(
  machine: Machine,
  daemons: readonly PodSpec[],
): (demand: TemplateDemand) => number {
  const accepts = (spec: PodSpec | undefined): boolean =>
    spec !== undefined &&
    untoleratedTaint(machine.taints, toleratingSoftTaints(spec)) === undefined &&
    (isSelected(machine, spec) || accepts(withoutFirstRequiredTerm(spec)));
  const free = minus(amountsOf(machine.allocatable), sumOf(daemons.filter(accepts).map(requestsOf)));
  return ({ spec, needsOwnNode }) => {
    if (!accepts(spec)) return 0;
    const counts = Object.entries(requestsOf(spec)).map(([name, amount]) =>
      amount > 0 ? Math.floor((free[name] ?? 0) / amount) : Number.POSITIVE_INFINITY,
    );
    return Math.max(0, Math.min(...counts, needsOwnNode ? 1 : Number.POSITIVE_INFINITY));
  };
}

/** The price of an on-demand machine, relative to others. */
export function priceOfMachine({ labels, allocatable }: Machine): number {
  return relativePrice(labels[LABEL_INSTANCE_TYPE] ?? "", amountsOf(allocatable), "on-demand");
}

function isSelected({ labels }: Machine, spec: PodSpec): boolean {
  const { strict } = podRequirementsOf(spec);
  const places = new Set([...strict.keys()].filter(isPlaceLabel));
  return conflictingKey(labelRequirements(labels), strict, places) === undefined;
}

/** Returns the pod with the first node affinity term that the NodePool can meet, or undefined if it accepts none. */
export function acceptedAs(spec: PodSpec, pool: NodePool, allowed = allowedBy(pool)): PodSpec | undefined {
  if (untoleratedTaint(pool.taints, toleratingSoftTaints(spec)) !== undefined) return undefined;
  const { strict } = podRequirementsOf(spec);
  const open = new Set([...WELL_KNOWN_LABELS, ...[...strict.keys()].filter(isProviderLabel)]);
  if (conflictingKey(allowed, strict, open) === undefined) return spec;
  const rest = withoutFirstRequiredTerm(spec);
  return rest && acceptedAs(rest, pool, allowed);
}

function allowedBy(pool: NodePool): LabelRequirements {
  return narrowed(poolRequirementsOf(pool), [[LABEL_NODE_POOL, oneOf([pool.metadata.name])]]);
}

function selectionText({ nodeSelector, affinity }: PodSpec): string {
  return JSON.stringify([nodeSelector, affinity?.nodeAffinity?.required?.[0]]);
}

function batchesOf(demands: readonly TemplateDemand[]): Amounts[] {
  const times = (amounts: Amounts, factor: number): Amounts =>
    Object.fromEntries(Object.entries(amounts).map(([name, amount]) => [name, Math.floor(amount * factor)]));
  const total = sumOf(demands.map(({ spec, count }) => times(requestsOf(spec), count)));
  return BATCH_FRACTIONS.map((fraction) => times(total, fraction)).filter(({ pods = 0 }) => pods > 1);
}

interface Offer {
  /** A label that the type is known not to have allows no value. */
  readonly labels: LabelRequirements;
  readonly allocatable: ResourceList;
  readonly amounts: Amounts;
  readonly price: number;
  readonly isAssumed?: true;
}

/** Keeps only the size of a type, which then stands in for one that the catalogue lacks. */
function withoutIdentity(offer: Offer): Offer {
  return { ...offer, labels: new Map(), isAssumed: true };
}

function withUnlistedResources(offer: Offer, need: Amounts): Offer {
  const unlisted = Object.entries(need).filter(([name]) => UNLISTED_RESOURCE.test(name));
  if (unlisted.length === 0) return offer;
  const added = Object.fromEntries(unlisted);
  const allocatable = { ...offer.allocatable, ...resourceListOf(added) };
  return { ...offer, allocatable, amounts: { ...offer.amounts, ...added }, isAssumed: true };
}

/** Each trial of a check compiles its scenario again. */
const offerCache = new WeakMap<MachineType, Map<string, Offer>>();

/** The cheapest comes first. Of equal prices, the catalogue has the newer generation later. */
function offersOf(types: readonly MachineType[], nodeClassGroup: string): Offer[] {
  const offers = types.map((type) => {
    const known = offerCache.get(type) ?? new Map<string, Offer>();
    const offer = known.get(nodeClassGroup) ?? offerOf(type, nodeClassGroup);
    offerCache.set(type, known.set(nodeClassGroup, offer));
    return offer;
  });
  return offers.reverse().sort((a, b) => a.price - b.price);
}

function offerOf(type: MachineType, nodeClassGroup: string): Offer {
  const texts = Object.entries(allocatableOf(type, { diskGiB: DISK_GIB }));
  const allocatable = Object.fromEntries(texts.map(([name, text]) => [name, parseQuantity(text) ?? 0n]));
  const labels = Object.entries({ ...labelsOf(type), ...providerLabelsOf(type, nodeClassGroup) });
  const amounts = amountsOf(allocatable);
  return {
    labels: new Map(labels.map(([key, value]) => [key, oneOf(value === undefined ? [] : [value])])),
    allocatable,
    amounts,
    price: relativePrice(type.name, amounts, "on-demand"),
  };
}

/** A label that the type does not decide gets the first value that the NodePool and the pod allow. */
function machineOf(
  { labels, allocatable, isAssumed }: Offer,
  wanted: LabelRequirements,
  { taints }: NodePool,
): Machine {
  const chosen = [...wanted, ...labels].flatMap(([key, requirement]) => {
    const value = isPlaceLabel(key) ? undefined : firstValueOf(requirement);
    return value === undefined ? [] : [[key, value]];
  });
  const capacityTypes = wanted.get(LABEL_CAPACITY_TYPE);
  // The providers prefer spot wherever it is allowed.
  const capacityType =
    capacityTypes && ["spot", "on-demand", "reserved"].find((one) => allows(capacityTypes, one));
  const all = { ...Object.fromEntries(chosen), [LABEL_CAPACITY_TYPE]: capacityType ?? "on-demand" };
  return {
    labels: { ...machineLabels(all), ...all },
    taints,
    allocatable,
    nodes: [],
    ...(isAssumed && { isAssumed }),
  };
}

/** Returns undefined if a node without the label meets the requirement. */
function firstValueOf(requirement: Requirement): string | undefined {
  const { isComplement, values, min, max } = requirement;
  if (!isComplement) return [...values].sort()[0];
  return allowsAbsence(requirement) ? undefined : String([min, max].find(Number.isFinite) ?? true);
}
