/**
 * Converts the fields that isolation rules add to a pod spec into the form used in Kubernetes manifests.
 * Default values are omitted.
 */

import { formatQuantity } from "../../../base/units/quantity.ts";
import type {
  Affinity,
  NodeSelectorTerm,
  PodAffinity,
  PodAffinityTerm,
  TopologySpreadConstraint,
} from "../../../kube/api/affinity.ts";
import type { LabelSelector } from "../../../kube/api/metadata.ts";
import type { PodSpec } from "../../../kube/api/pods.ts";
import type { Toleration } from "../../../kube/api/tolerations.ts";
import { isSame } from "./fields.ts";

type Plain = Readonly<Record<string, unknown>>;

/** A pod spec field that the rules change. `path` consists of field names and list indices. */
export interface SpecChange {
  readonly path: readonly string[];
  /** The items to append to a list, or the field's new value. */
  readonly change: { readonly append: readonly unknown[] } | { readonly value: unknown };
}

const REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
const PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution";

/** Returns the differences between the spec without the rules and the spec with them. */
export function changesOf(plain: PodSpec, enforced: PodSpec): SpecChange[] {
  const changes: SpecChange[] = [];
  const set = (value: unknown, ...path: readonly string[]) => changes.push({ path, change: { value } });
  if (enforced.affinity !== plain.affinity && enforced.affinity !== undefined) {
    set(affinityManifest(enforced.affinity), "affinity");
  }
  if (enforced.topologySpreadConstraints !== plain.topologySpreadConstraints) {
    set(enforced.topologySpreadConstraints.map(constraintManifest), "topologySpreadConstraints");
  }
  const tolerations = enforced.tolerations.filter(
    (one) => !plain.tolerations.some((existing) => isSame(existing, one)),
  );
  if (tolerations.length > 0) {
    changes.push({ path: ["tolerations"], change: { append: tolerations.map(tolerationManifest) } });
  }
  // Only `runtimeClassName` is written to the manifest, because admission adds the RuntimeClass's overhead
  // and node selector.
  if (enforced.runtimeClassName !== plain.runtimeClassName)
    set(enforced.runtimeClassName, "runtimeClassName");
  if (enforced.priorityClassName !== plain.priorityClassName) {
    set(enforced.priorityClassName, "priorityClassName");
  }
  for (const list of ["initContainers", "containers"] as const) {
    enforced[list].forEach(({ resources }, index) => {
      if (isSame(resources.limits, plain[list][index]?.resources.limits)) return;
      const limits = Object.entries(resources.limits).map(([name, amount]) => [name, formatQuantity(amount)]);
      set(Object.fromEntries(limits), list, String(index), "resources", "limits");
    });
  }
  return changes;
}

/** Returns a copy of a manifest's spec with the changes applied. */
export function applyChanges(spec: Plain, changes: readonly SpecChange[]): Plain {
  const result = structuredClone(spec) as Record<string, unknown>;
  for (const { path, change } of changes) {
    const inside = path.slice(0, -1).reduce((value, step) => value[step] as Record<string, unknown>, result);
    const field = path.at(-1) ?? "";
    const existing = inside[field];
    inside[field] =
      "value" in change ? change.value : [...(Array.isArray(existing) ? existing : []), ...change.append];
  }
  return result;
}

function affinityManifest({ nodeAffinity, podAffinity, podAntiAffinity }: Affinity): Plain {
  return withoutUndefined({
    nodeAffinity:
      nodeAffinity &&
      withoutUndefined({
        [REQUIRED]: nodeAffinity.required && {
          nodeSelectorTerms: nodeAffinity.required.map(nodeTermManifest),
        },
        [PREFERRED]: nonEmpty(
          nodeAffinity.preferred.map(({ weight, preference }) => ({
            weight,
            preference: nodeTermManifest(preference),
          })),
        ),
      }),
    podAffinity: podAffinity && podAffinityManifest(podAffinity),
    podAntiAffinity: podAntiAffinity && podAffinityManifest(podAntiAffinity),
  });
}

function nodeTermManifest({ matchExpressions, matchFields }: NodeSelectorTerm): Plain {
  const written = (requirements: NodeSelectorTerm["matchFields"]): unknown =>
    nonEmpty(
      requirements.map(({ values, ...rest }) => withoutUndefined({ ...rest, values: nonEmpty(values) })),
    );
  return withoutUndefined({ matchExpressions: written(matchExpressions), matchFields: written(matchFields) });
}

function podAffinityManifest({ required, preferred }: PodAffinity): Plain {
  return withoutUndefined({
    [REQUIRED]: nonEmpty(required.map(podTermManifest)),
    [PREFERRED]: nonEmpty(
      preferred.map(({ weight, podAffinityTerm }) => ({
        weight,
        podAffinityTerm: podTermManifest(podAffinityTerm),
      })),
    ),
  });
}

function podTermManifest(term: PodAffinityTerm): Plain {
  return withoutUndefined({
    topologyKey: term.topologyKey,
    labelSelector: term.labelSelector && selectorManifest(term.labelSelector),
    namespaces: nonEmpty(term.namespaces),
    namespaceSelector: term.namespaceSelector && selectorManifest(term.namespaceSelector),
    matchLabelKeys: nonEmpty(term.matchLabelKeys),
    mismatchLabelKeys: nonEmpty(term.mismatchLabelKeys),
  });
}

/** An empty selector is kept, because it matches everything. */
function selectorManifest({ matchLabels, matchExpressions }: LabelSelector): Plain {
  return withoutUndefined({
    matchLabels: Object.keys(matchLabels).length === 0 ? undefined : matchLabels,
    matchExpressions: nonEmpty(
      matchExpressions.map(({ values, ...rest }) => withoutUndefined({ ...rest, values: nonEmpty(values) })),
    ),
  });
}

function constraintManifest(constraint: TopologySpreadConstraint): Plain {
  const { nodeAffinityPolicy, nodeTaintsPolicy, labelSelector, minDomains } = constraint;
  return withoutUndefined({
    maxSkew: constraint.maxSkew,
    topologyKey: constraint.topologyKey,
    whenUnsatisfiable: constraint.whenUnsatisfiable,
    minDomains,
    labelSelector: labelSelector && selectorManifest(labelSelector),
    nodeAffinityPolicy: nodeAffinityPolicy === "Honor" ? undefined : nodeAffinityPolicy,
    nodeTaintsPolicy: nodeTaintsPolicy === "Ignore" ? undefined : nodeTaintsPolicy,
    matchLabelKeys: nonEmpty(constraint.matchLabelKeys),
  });
}

function tolerationManifest({ key, operator, value, effect, tolerationSeconds }: Toleration): Plain {
  return withoutUndefined({
    key: key === "" ? undefined : key,
    operator,
    value: value === "" ? undefined : value,
    effect: effect === "" ? undefined : effect,
    tolerationSeconds,
  });
}

function nonEmpty(items: readonly unknown[]): readonly unknown[] | undefined {
  return items.length === 0 ? undefined : items;
}

/** Drops the fields whose value is undefined. */
function withoutUndefined(fields: Plain): Plain {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}
