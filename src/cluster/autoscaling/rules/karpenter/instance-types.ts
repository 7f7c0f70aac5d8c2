/** Chooses and orders instance types and their offerings (pkg/cloudprovider in Karpenter). */
import { LABEL_CAPACITY_TYPE } from "../../../../kube/api/karpenter.ts";
import type { Labels } from "../../../../kube/api/metadata.ts";
import { LABEL_ZONE } from "../../../../kube/api/well-known.ts";
import { LABEL_INSTANCE_TYPE } from "../../../../kube/machines/allocatable.ts";
import { intersects, type LabelRequirements, labelRequirements, narrowed, oneOf } from "./requirements.ts";
import type { InstanceType, Offering, PlannedClaim } from "./types.ts";
import { sortLikeGo } from "./unstable-sort.ts";

/** Describes a type whose offerings differ only in zone, capacity type and price. */
export function instanceTypeOf(
  type: Pick<InstanceType, "name" | "capacity" | "allocatable">,
  labels: LabelRequirements,
  offerings: readonly Omit<Offering, "requirements">[],
): InstanceType {
  const available = offerings.filter((offering) => offering.available);
  return {
    ...type,
    requirements: new Map([
      ...labels,
      [LABEL_INSTANCE_TYPE, oneOf([type.name])],
      [LABEL_ZONE, oneOf(available.map(({ zone }) => zone))],
      [LABEL_CAPACITY_TYPE, oneOf(available.map(({ capacityType }) => capacityType))],
    ]),
    offerings: offerings.map((offering) => ({
      ...offering,
      requirements: new Map([
        [LABEL_ZONE, oneOf([offering.zone])],
        [LABEL_CAPACITY_TYPE, oneOf([offering.capacityType])],
      ]),
    })),
  };
}

/** Returns the available offerings that the requirements allow. */
function offeringsOf({ offerings }: InstanceType, requirements: LabelRequirements): Offering[] {
  return offerings.filter((offering) => isAllowed(offering, requirements));
}

export function isLaunchable(type: InstanceType, requirements: LabelRequirements): boolean {
  return (
    intersects(type.requirements, requirements) &&
    type.offerings.some((offering) => isAllowed(offering, requirements))
  );
}

function isAllowed(offering: Offering, requirements: LabelRequirements): boolean {
  return offering.available && intersects(offering.requirements, requirements);
}

export function cheapestFirst(
  types: readonly InstanceType[],
  requirements: LabelRequirements,
): InstanceType[] {
  return sortLikeGo([...types], (type) => Math.min(...pricesOf(offeringsOf(type, requirements))));
}

/** The highest price that a launch can have. Providers prefer reserved capacity, and then spot. */
export function worstLaunchPrice(type: InstanceType, requirements: LabelRequirements): number {
  const offerings = offeringsOf(type, requirements);
  for (const preferred of ["reserved", "spot", "on-demand"]) {
    const prices = pricesOf(offerings.filter(({ capacityType }) => capacityType === preferred));
    if (prices.length > 0) return Math.max(...prices);
  }
  return Number.POSITIVE_INFINITY;
}

/** Returns the price of a node with these labels, or undefined if its type has no such offering. */
export function priceOfNode(type: InstanceType, labels: Labels): number | undefined {
  const own = labelRequirements(labels);
  const prices = pricesOf(type.offerings.filter(({ requirements }) => intersects(requirements, own)));
  return prices.length === 0 ? undefined : Math.min(...prices);
}

function pricesOf(offerings: readonly Offering[]): number[] {
  return offerings.map(({ price }) => price);
}

/** For each label with too few different values among the types (minValues), returns how many it has. */
export function unmetMinValues(
  types: readonly InstanceType[],
  requirements: LabelRequirements,
): [string, number][] {
  const unmet: [string, number][] = [];
  for (const [key, { minValues }] of requirements) {
    if (minValues === 0) continue;
    const { size } = new Set(types.flatMap((type) => [...(type.requirements.get(key)?.values ?? [])]));
    // Karpenter finds no violation in an empty list, which fails for having no instance type.
    if (size < minValues && types.length > 0) unmet.push([key, size]);
  }
  return unmet;
}

export interface Launch {
  readonly type: InstanceType;
  readonly offering: Offering;
}

/** Returns the machines among which the cloud provider chooses for a NodeClaim, the cheapest first. */
export function launchesOf({ instanceTypes, requirements }: PlannedClaim): Launch[] {
  return cheapestFirst(instanceTypes, requirements)
    .flatMap((type) => offeringsOf(type, requirements).map((offering) => ({ type, offering })))
    .sort((a, b) => a.offering.price - b.offering.price);
}

export function withOnlySpot(claim: PlannedClaim): PlannedClaim {
  return { ...claim, requirements: narrowed(claim.requirements, [[LABEL_CAPACITY_TYPE, oneOf(["spot"])]]) };
}
