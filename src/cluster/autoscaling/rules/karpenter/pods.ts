/** What Karpenter derives from a pod: its requirements, the order of its preferences, and whether it can move. */
import { type Micros, parseGoDuration } from "../../../../base/units/time.ts";
import type { NodeSelectorRequirement } from "../../../../kube/api/affinity.ts";
import { DO_NOT_DISRUPT, LABEL_CAPACITY_TYPE, LABEL_NODE_POOL } from "../../../../kube/api/karpenter.ts";
import type { PodSpec } from "../../../../kube/api/pods.ts";
import { isTolerated, type Taint, type Toleration } from "../../../../kube/api/tolerations.ts";
import { LABEL_HOSTNAME } from "../../../../kube/api/well-known.ts";
import { type LabelRequirements, labelRequirements, narrowed, requirementsOf } from "./requirements.ts";
import type { PodState } from "./types.ts";

export interface PodRequirements {
  /** The node selector and the first required node affinity term. */
  readonly strict: LabelRequirements;
  /** These and the heaviest preferred term. */
  readonly preferred: LabelRequirements;
}

const requirementsBySpec = new WeakMap<PodSpec, PodRequirements>();

export function podRequirementsOf(spec: PodSpec): PodRequirements {
  let found = requirementsBySpec.get(spec);
  if (found === undefined) {
    const { required = [], preferred = [] } = spec.affinity?.nodeAffinity ?? {};
    const strict = narrowed(
      labelRequirements(spec.nodeSelector),
      requirementsOf(required[0]?.matchExpressions ?? []),
    );
    const heaviest = heaviestFirst(preferred)[0]?.preference.matchExpressions ?? [];
    found = { strict, preferred: narrowed(strict, requirementsOf(heaviest)) };
    requirementsBySpec.set(spec, found);
  }
  return found;
}

/** Unlike the scheduler, Karpenter treats PreferNoSchedule like any other effect. */
export function untoleratedTaint(taints: readonly Taint[], { tolerations }: PodSpec): Taint | undefined {
  return taints.find((taint) => !isTolerated(tolerations, taint));
}

/** Returns the spec without its next preference, or undefined if it has none left (Preferences.Relax). */
export function relaxed(spec: PodSpec, hasSoftTaints: boolean): PodSpec | undefined {
  const next = withoutFirstRequiredTerm(spec) ?? withoutHeaviestTerm(spec) ?? withoutSoftSpread(spec);
  if (next !== undefined || !hasSoftTaints) return next;
  const tolerating = toleratingSoftTaints(spec);
  return tolerating === spec ? undefined : tolerating;
}

export function withoutFirstRequiredTerm(spec: PodSpec): PodSpec | undefined {
  const { required = [], preferred = [] } = spec.affinity?.nodeAffinity ?? {};
  if (required.length < 2) return undefined;
  return {
    ...spec,
    affinity: { ...spec.affinity, nodeAffinity: { required: required.slice(1), preferred } },
  };
}

function withoutHeaviestTerm(spec: PodSpec): PodSpec | undefined {
  for (const kind of ["podAffinity", "podAntiAffinity", "nodeAffinity"] as const) {
    const terms: readonly { readonly weight: number }[] = spec.affinity?.[kind]?.preferred ?? [];
    if (terms.length === 0) continue;
    const rest = { ...spec.affinity?.[kind], preferred: heaviestFirst(terms).slice(1) };
    return { ...spec, affinity: { ...spec.affinity, [kind]: rest } };
  }
  return undefined;
}

function withoutSoftSpread(spec: PodSpec): PodSpec | undefined {
  const constraints = [...spec.topologySpreadConstraints];
  const index = constraints.findIndex(({ whenUnsatisfiable }) => whenUnsatisfiable === "ScheduleAnyway");
  const last = constraints.pop();
  if (index < 0 || last === undefined) return undefined;
  if (index < constraints.length) constraints[index] = last;
  return { ...spec, topologySpreadConstraints: constraints };
}

const SOFT_TAINTS: Toleration = { key: "", operator: "Exists", value: "", effect: "PreferNoSchedule" };

export function toleratingSoftTaints(spec: PodSpec): PodSpec {
  const has = spec.tolerations.some(({ key, effect }) => key === "" && effect === SOFT_TAINTS.effect);
  return has ? spec : { ...spec, tolerations: [...spec.tolerations, SOFT_TAINTS] };
}

function heaviestFirst<Term extends { readonly weight: number }>(terms: readonly Term[]): Term[] {
  return terms.toSorted((a, b) => b.weight - a.weight);
}

/** Returns why Karpenter does not plan for this Pending pod at all (Provisioner.Validate), if it does not. */
export function reasonToIgnore(spec: PodSpec, wellKnown: ReadonlySet<string>): string | undefined {
  const pools = podRequirementsOf(spec).preferred.get(LABEL_NODE_POOL);
  if (pools?.isComplement === false && pools.values.size === 0) return "it must not run on Karpenter's nodes";
  const terms = spec.affinity?.nodeAffinity?.required ?? [];
  if (terms.some(({ matchFields }) => matchFields.length > 0)) return "its node affinity uses matchFields";
  const expressions: NodeSelectorRequirement[] = [
    ...Object.entries(spec.nodeSelector).map(([key, value]) => ({
      key,
      operator: "In" as const,
      values: [value],
    })),
    ...terms.flatMap(({ matchExpressions }) => matchExpressions),
  ];
  for (const { key, operator, values } of expressions) {
    if (key === LABEL_HOSTNAME || (/(?:^|\.)karpenter\.sh\//.test(key) && !wellKnown.has(key)))
      return `it selects nodes by the restricted label ${key}`;
    if (key === LABEL_CAPACITY_TYPE && operator === "In" && !values.some((one) => CAPACITY_TYPES.has(one)))
      return `it selects an unknown ${key}`;
  }
  return undefined;
}

const CAPACITY_TYPES: ReadonlySet<string> = new Set(["on-demand", "spot", "reserved"]);

export function isActive({ hasEnded, isTerminating }: Pick<PodState, "hasEnded" | "isTerminating">): boolean {
  return !hasEnded && !isTerminating;
}

/** Whether the pod needs another node if its own is removed (IsReschedulable). */
export function isMovable(pod: PodState): boolean {
  const { ownerKind, isTerminating } = pod;
  if (ownerKind === "DaemonSet" || ownerKind === "Node") return false;
  return isActive(pod) || (isTerminating && ownerKind === "StatefulSet");
}

/** Returns the time until which the do-not-disrupt annotation protects the pod. Its value is "true" or a duration. */
export function protectedUntilUs(
  pod: Pick<PodState, "annotations" | "startedUs" | "hasEnded" | "isTerminating">,
): Micros {
  const value = pod.annotations[DO_NOT_DISRUPT];
  if (value === undefined || !isActive(pod)) return Number.NEGATIVE_INFINITY;
  if (value === "true") return Number.POSITIVE_INFINITY;
  const durationUs = parseGoDuration(value) ?? 0;
  return durationUs > 0 ? (pod.startedUs ?? Number.POSITIVE_INFINITY) + durationUs : Number.NEGATIVE_INFINITY;
}
