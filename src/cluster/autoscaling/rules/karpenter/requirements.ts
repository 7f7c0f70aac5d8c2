/**
 * Sets of allowed label values (pkg/scheduling in Karpenter). NodePools, pods, nodes and instance types are all
 * described by such sets, and adding a pod to a NodeClaim intersects theirs.
 */
import {
  LABEL_CAPACITY_TYPE,
  LABEL_NODE_POOL,
  type NodePoolRequirement,
} from "../../../../kube/api/karpenter.ts";
import type { Labels } from "../../../../kube/api/metadata.ts";
import {
  LABEL_REGION,
  LABEL_REGION_BETA,
  LABEL_ZONE,
  LABEL_ZONE_BETA,
} from "../../../../kube/api/well-known.ts";
import { LABEL_INSTANCE_TYPE } from "../../../../kube/machines/allocatable.ts";

export interface Requirement {
  /** If true, `values` are excluded and all others within the bounds are allowed. */
  readonly isComplement: boolean;
  readonly values: ReadonlySet<string>;
  /** Inclusive bounds. If one is finite, only integers are allowed. */
  readonly min: number;
  readonly max: number;
  readonly minValues: number;
}

/** By label key. */
export type LabelRequirements = ReadonlyMap<string, Requirement>;

export const ANY_VALUE: Requirement = {
  isComplement: true,
  values: new Set(),
  min: Number.NEGATIVE_INFINITY,
  max: Number.POSITIVE_INFINITY,
  minValues: 0,
};

export const WELL_KNOWN_LABELS: readonly string[] = [
  LABEL_NODE_POOL,
  LABEL_CAPACITY_TYPE,
  LABEL_ZONE,
  LABEL_REGION,
  LABEL_INSTANCE_TYPE,
  "kubernetes.io/arch",
  "kubernetes.io/os",
  "node.kubernetes.io/windows-build",
];

/** The deprecated labels, and the zone labels of the CSI drivers that the AWS and Azure providers add. */
const ALIASES: ReadonlyMap<string, string> = new Map([
  [LABEL_ZONE_BETA, LABEL_ZONE],
  [LABEL_REGION_BETA, LABEL_REGION],
  ["beta.kubernetes.io/arch", "kubernetes.io/arch"],
  ["beta.kubernetes.io/os", "kubernetes.io/os"],
  ["beta.kubernetes.io/instance-type", LABEL_INSTANCE_TYPE],
  ["topology.ebs.csi.aws.com/zone", LABEL_ZONE],
  ["topology.disk.csi.azure.com/zone", LABEL_ZONE],
]);

export function normalizedKey(key: string): string {
  return ALIASES.get(key) ?? key;
}

/** Without values, this requires that the label does not exist. */
export function oneOf(values: Iterable<string>): Requirement {
  return { ...ANY_VALUE, isComplement: false, values: new Set(values) };
}

export function requirementsOf(terms: readonly NodePoolRequirement[]): LabelRequirements {
  const all = new Map<string, Requirement>();
  for (const term of terms) {
    const key = normalizedKey(term.key);
    const requirement = { ...requirementOf(term), minValues: term.minValues ?? 0 };
    all.set(key, intersection(all.get(key) ?? ANY_VALUE, requirement));
  }
  return all;
}

const byLabels = new WeakMap<Labels, LabelRequirements>();

export function labelRequirements(labels: Labels): LabelRequirements {
  let all = byLabels.get(labels);
  if (all === undefined) {
    const entries = Object.entries(labels).filter(([key]) => !Object.hasOwn(labels, ALIASES.get(key) ?? ""));
    all = new Map(entries.map(([key, value]) => [normalizedKey(key), oneOf([value])]));
    byLabels.set(labels, all);
  }
  return all;
}

function requirementOf({ operator, values }: NodePoolRequirement): Requirement {
  const bound = Number(values[0]);
  switch (operator) {
    case "In":
      return oneOf(values);
    case "DoesNotExist":
      return oneOf([]);
    case "NotIn":
      return { ...ANY_VALUE, values: new Set(values) };
    case "Exists":
      return ANY_VALUE;
    case "Gt":
    case "Gte":
      return { ...ANY_VALUE, min: operator === "Gt" ? bound + 1 : bound };
    case "Lt":
    case "Lte":
      return { ...ANY_VALUE, max: operator === "Lt" ? bound - 1 : bound };
  }
}

export function allows(requirement: Requirement, value: string): boolean {
  return requirement.values.has(value) !== requirement.isComplement && isWithin(requirement, value);
}

function isWithin({ min, max }: Pick<Requirement, "min" | "max">, value: string): boolean {
  if (min === ANY_VALUE.min && max === ANY_VALUE.max) return true;
  return /^[+-]?[0-9]+$/.test(value) && Number(value) >= min && Number(value) <= max;
}

/** Returns `a` itself if it is a list of values that `b` does not narrow. */
export function intersection(a: Requirement, b: Requirement): Requirement {
  const minValues = Math.max(a.minValues, b.minValues);
  if (a.isComplement && b.isComplement) {
    const bounds = { min: Math.max(a.min, b.min), max: Math.min(a.max, b.max) };
    if (bounds.min > bounds.max) return { ...oneOf([]), minValues };
    const values = new Set([...a.values, ...b.values].filter((value) => isWithin(bounds, value)));
    return { isComplement: true, values, ...bounds, minValues };
  }
  const [list, other] = a.isComplement ? [b, a] : [a, b];
  const values = [...list.values].filter((value) => allows(other, value));
  if (values.length === list.values.size && minValues === list.minValues) return list;
  return { ...oneOf(values), minValues };
}

/** Intersects the requirements key by key. Returns `base` itself if nothing changes. */
export function narrowed(
  base: LabelRequirements,
  by: Iterable<readonly [string, Requirement]>,
): LabelRequirements {
  let result: Map<string, Requirement> | undefined;
  for (const [key, requirement] of by) {
    const before = (result ?? base).get(key);
    const after = before === undefined ? requirement : intersection(before, requirement);
    if (after === before) continue;
    result ??= new Map(base);
    result.set(key, after);
  }
  return result ?? base;
}

/** Whether the operator is NotIn or DoesNotExist, which a node without the label meets. */
export function allowsAbsence({ isComplement, values }: Requirement): boolean {
  return isComplement === values.size > 0;
}

function overlap(a: Requirement, b: Requirement): boolean {
  if (allowsAbsence(a) && allowsAbsence(b)) return true;
  if (a.isComplement && b.isComplement) return Math.max(a.min, b.min) <= Math.min(a.max, b.max);
  const [list, other] = a.isComplement ? [b, a] : [a, b];
  for (const value of list.values) if (allows(other, value)) return true;
  return false;
}

/** Whether some value is allowed by both, for each key that both have (Requirements.Intersects). */
export function intersects(a: LabelRequirements, b: LabelRequirements): boolean {
  if (a.size > b.size) return intersects(b, a);
  for (const [key, requirement] of a) {
    const other = b.get(key);
    if (other !== undefined && !overlap(requirement, other)) return false;
  }
  return true;
}

/**
 * Returns the first key for which `offered` cannot meet `wanted`, or undefined if they are compatible
 * (Requirements.Compatible). A label that `offered` lacks can have any value if it is in `open`, and else none.
 */
export function conflictingKey(
  offered: LabelRequirements,
  wanted: LabelRequirements,
  open?: ReadonlySet<string>,
): string | undefined {
  for (const [key, requirement] of wanted) {
    const own = offered.get(key);
    const isMet =
      own === undefined ? open?.has(key) || allowsAbsence(requirement) : overlap(own, requirement);
    if (!isMet) return key;
  }
  return undefined;
}

/** Writes the requirement as it appears in a NodeClaim. */
export function termsOf(key: string, requirement: Requirement): NodePoolRequirement[] {
  const { isComplement, min, max, minValues } = requirement;
  const common = { key, ...(minValues > 0 && { minValues }) };
  const bounds: NodePoolRequirement[] = [];
  if (Number.isFinite(min)) bounds.push({ ...common, operator: "Gte", values: [String(min)] });
  if (Number.isFinite(max)) bounds.push({ ...common, operator: "Lte", values: [String(max)] });
  if (bounds.length > 0) return bounds;
  const values = [...requirement.values].sort();
  if (values.length === 0) return [{ ...common, operator: isComplement ? "Exists" : "DoesNotExist", values }];
  return [{ ...common, operator: isComplement ? "NotIn" : "In", values }];
}

/** Writes the requirement in the syntax of a label selector, such as `kubernetes.io/arch=arm64`. */
export function requirementText(key: string, requirement: Requirement | undefined): string {
  const texts = termsOf(key, requirement ?? ANY_VALUE).map(({ operator, values }) => {
    if (operator === "In" && values.length === 1) return `${key}=${values[0]}`;
    if (values.length === 0) return operator === "Exists" ? key : `!${key}`;
    return `${key} ${operator.toLowerCase()} (${values.join(", ")})`;
  });
  return texts.join(", ");
}
