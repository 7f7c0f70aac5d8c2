/** What rules add to a pod's spec, as the plain data that stands in a manifest; defaults are left out. */

import { formatQuantity } from "../../../base/units/quantity.js";
import type {
  Affinity,
  LabelSelector,
  NodeSelectorTerm,
  PodAffinity,
  PodAffinityTerm,
  PodSpec,
  Toleration,
  TopologySpreadConstraint,
} from "../../../kube/api/objects.js";
import { isSame } from "./fields.js";

type Plain = Readonly<Record<string, unknown>>;

/** A field of a pod's spec that is another with the rules; the steps to it are names of fields and places in lists. */
export interface SpecChange {
  readonly path: readonly string[];
  /** Items that a list gets, or the field's new value. */
  readonly change: { readonly append: readonly unknown[] } | { readonly value: unknown };
}

const REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
const PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution";

/** From the spec without the rules to the one with them. */
export function changesOf(plain: PodSpec, enforced: PodSpec): SpecChange[] {
  const changes: SpecChange[] = [];
  const set = (value: unknown, ...path: readonly string[]) => changes.push({ path, change: { value } });
  if (enforced.affinity !== plain.affinity && enforced.affinity !== undefined) {
    set(writtenAffinity(enforced.affinity), "affinity");
  }
  if (enforced.topologySpreadConstraints !== plain.topologySpreadConstraints) {
    set(enforced.topologySpreadConstraints.map(writtenConstraint), "topologySpreadConstraints");
  }
  const tolerations = enforced.tolerations.filter(
    (one) => !plain.tolerations.some((own) => isSame(own, one)),
  );
  if (tolerations.length > 0) {
    changes.push({ path: ["tolerations"], change: { append: tolerations.map(writtenToleration) } });
  }
  // Admission adds the class's overhead and nodes.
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

/** The spec of a manifest with the changes made. */
export function changed(spec: Plain, changes: readonly SpecChange[]): Plain {
  const result = structuredClone(spec) as Record<string, unknown>;
  for (const { path, change } of changes) {
    const inside = path.slice(0, -1).reduce((value, step) => value[step] as Record<string, unknown>, result);
    const field = path.at(-1) ?? "";
    const own = inside[field];
    inside[field] = "value" in change ? change.value : [...(Array.isArray(own) ? own : []), ...change.append];
  }
  return result;
}

function writtenAffinity({ nodeAffinity, podAffinity, podAntiAffinity }: Affinity): Plain {
  return without({
    nodeAffinity:
      nodeAffinity &&
      without({
        [REQUIRED]: nodeAffinity.required && { nodeSelectorTerms: nodeAffinity.required.map(writtenTerm) },
        [PREFERRED]: listed(
          nodeAffinity.preferred.map(({ weight, preference }) => ({
            weight,
            preference: writtenTerm(preference),
          })),
        ),
      }),
    podAffinity: podAffinity && writtenPodAffinity(podAffinity),
    podAntiAffinity: podAntiAffinity && writtenPodAffinity(podAntiAffinity),
  });
}

function writtenTerm({ matchExpressions, matchFields }: NodeSelectorTerm): Plain {
  const written = (requirements: NodeSelectorTerm["matchFields"]): unknown =>
    listed(requirements.map(({ values, ...rest }) => without({ ...rest, values: listed(values) })));
  return without({ matchExpressions: written(matchExpressions), matchFields: written(matchFields) });
}

function writtenPodAffinity({ required, preferred }: PodAffinity): Plain {
  return without({
    [REQUIRED]: listed(required.map(writtenPodTerm)),
    [PREFERRED]: listed(
      preferred.map(({ weight, podAffinityTerm }) => ({
        weight,
        podAffinityTerm: writtenPodTerm(podAffinityTerm),
      })),
    ),
  });
}

function writtenPodTerm(term: PodAffinityTerm): Plain {
  return without({
    topologyKey: term.topologyKey,
    labelSelector: term.labelSelector && writtenSelector(term.labelSelector),
    namespaces: listed(term.namespaces),
    namespaceSelector: term.namespaceSelector && writtenSelector(term.namespaceSelector),
    matchLabelKeys: listed(term.matchLabelKeys),
    mismatchLabelKeys: listed(term.mismatchLabelKeys),
  });
}

/** An empty one stays: it matches everything. */
function writtenSelector({ matchLabels, matchExpressions }: LabelSelector): Plain {
  return without({
    matchLabels: Object.keys(matchLabels).length === 0 ? undefined : matchLabels,
    matchExpressions: listed(
      matchExpressions.map(({ values, ...rest }) => without({ ...rest, values: listed(values) })),
    ),
  });
}

function writtenConstraint(constraint: TopologySpreadConstraint): Plain {
  const { nodeAffinityPolicy, nodeTaintsPolicy, labelSelector, minDomains } = constraint;
  return without({
    maxSkew: constraint.maxSkew,
    topologyKey: constraint.topologyKey,
    whenUnsatisfiable: constraint.whenUnsatisfiable,
    minDomains,
    labelSelector: labelSelector && writtenSelector(labelSelector),
    nodeAffinityPolicy: nodeAffinityPolicy === "Honor" ? undefined : nodeAffinityPolicy,
    nodeTaintsPolicy: nodeTaintsPolicy === "Ignore" ? undefined : nodeTaintsPolicy,
    matchLabelKeys: listed(constraint.matchLabelKeys),
  });
}

function writtenToleration({ key, operator, value, effect, tolerationSeconds }: Toleration): Plain {
  return without({
    key: key === "" ? undefined : key,
    operator,
    value: value === "" ? undefined : value,
    effect: effect === "" ? undefined : effect,
    tolerationSeconds,
  });
}

function listed(items: readonly unknown[]): readonly unknown[] | undefined {
  return items.length === 0 ? undefined : items;
}

/** Without the fields that say nothing. */
function without(fields: Plain): Plain {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}
