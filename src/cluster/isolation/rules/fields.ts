/**
 * Translates an isolation rule into the pod spec fields that enforce it, and merges those into an existing
 * spec.
 */

import type {
  NodeSelectorRequirement,
  NodeSelectorTerm,
  PodAffinityTerm,
  PreferredSchedulingTerm,
  TopologySpreadConstraint,
  WeightedPodAffinityTerm,
} from "../../../kube/api/affinity.ts";
import type { Container } from "../../../kube/api/containers.ts";
import type { PriorityClass } from "../../../kube/api/disruptions.ts";
import { type LabelSelector, newMetadata } from "../../../kube/api/metadata.ts";
import type { PodSpec } from "../../../kube/api/pods.ts";
import { type RuntimeClass, withRuntimeClass } from "../../../kube/api/runtime-classes.ts";
import type { Taint, Toleration } from "../../../kube/api/tolerations.ts";
import { type Domain, TOPOLOGY_KEYS } from "./dimensions.ts";
import { fewestDomains, type IsolationRule } from "./rules.ts";
import type { Workload } from "./workloads.ts";

/** The pod spec fields that one isolation rule adds to the pods of one workload. */
export interface PodFields {
  readonly spread?: readonly TopologySpreadConstraint[];
  readonly apart?: readonly PodAffinityTerm[];
  readonly preferApart?: readonly WeightedPodAffinityTerm[];
  readonly nodes?: readonly NodeSelectorRequirement[];
  readonly preferNodes?: readonly PreferredSchedulingTerm[];
  readonly tolerations?: readonly Toleration[];
  /** Sets limits equal to requests, which gives the Guaranteed QoS class. */
  readonly guaranteed?: true;
  readonly runtimeClass?: RuntimeClass;
  /** A PriorityClass that keeps the workload's priority but has `preemptionPolicy: Never`. */
  readonly priorityClass?: PriorityClass;
}

/** The weight (1 to 100) of a preferred rule that specifies none. */
const DEFAULT_WEIGHT = 100;

/**
 * An `exclusive` rule dedicates nodes to some workloads by tainting them. The taint's key is this prefix
 * followed by the rule's name.
 */
const TAINT_PREFIX = "isolation.seatrial.dev/";

export function fieldsOf(rule: IsolationRule, workload: Workload): PodFields {
  const { demand, level, weight = DEFAULT_WEIGHT } = rule;
  const required = level === "required";
  switch (demand.kind) {
    case "spread":
      return spreadFields(rule, workload, demand.over, demand.skew, undefined);
    case "survivors": {
      const desired = workload.replicas ?? 0;
      return spreadFields(rule, workload, demand.over, 1, fewestDomains(demand.least, desired));
    }
    case "apart":
      return workload.selector === undefined
        ? {}
        : antiAffinityFields([antiAffinityTerm(demand.in, workload.selector, [])], required, weight);
    case "apartFrom":
      return antiAffinityFields(
        demand.others.map(({ selector, namespaces }) => antiAffinityTerm(demand.in, selector, namespaces)),
        required,
        weight,
      );
    case "kernel":
      // A sandboxed workload has its own kernel, so it needs no anti-affinity.
      if (workload.sandboxed) return {};
      return antiAffinityFields(
        demand.others.map(({ selector, namespaces }) => antiAffinityTerm("node", selector, namespaces)),
        required,
        weight,
      );
    case "preemption":
      return required ? { priorityClass: nonPreemptingClass(workload.spec.priority ?? 0) } : {};
    case "compute":
      return required ? { guaranteed: true } : {};
    case "runtimeClass":
      return required ? { runtimeClass: demand.runtimeClass } : {};
    // These rules add no pod spec fields. They are enforced by a ResourceQuota, by the access mode of a
    // PersistentVolumeClaim, and by the namespace's Pod Security admission, respectively.
    case "atMost":
    case "writer":
    case "security":
      return {};
    case "only":
      return nodeFields(demand.where, required, weight);
    case "exclusive": {
      const { key, effect } = taintOf(rule);
      const toleration: Toleration = { key, operator: "Exists", value: "", effect };
      return { ...nodeFields(demand.where, required, weight), tolerations: [toleration] };
    }
  }
}

/**
 * Returns a PriorityClass with this priority that never preempts. The policy cannot be set on the pod alone,
 * because admission rejects a pod whose `preemptionPolicy` differs from that of its PriorityClass.
 */
function nonPreemptingClass(value: number): PriorityClass {
  const name = `never-preempts-${value < 0 ? "minus-" : ""}${Math.abs(value)}`;
  return {
    kind: "PriorityClass",
    metadata: newMetadata(name),
    value,
    globalDefault: false,
    preemptionPolicy: "Never",
  };
}

/** Returns the taint that an `exclusive` rule puts on its nodes. */
export function taintOf({ name, level }: IsolationRule): Taint {
  return {
    key: `${TAINT_PREFIX}${name}`,
    value: "",
    effect: level === "required" ? "NoSchedule" : "PreferNoSchedule",
  };
}

function spreadFields(
  { level, weight }: IsolationRule,
  { selector }: Workload,
  over: Domain,
  maxSkew: number,
  minDomains: number | undefined,
): PodFields {
  if (selector === undefined) return {};
  // Topology spread constraints have no weight, so a spread rule with a weight is expressed as preferred pod
  // anti-affinity instead.
  if (weight !== undefined) return antiAffinityFields([antiAffinityTerm(over, selector, [])], false, weight);
  const required = level === "required";
  return {
    spread: [
      {
        maxSkew,
        topologyKey: TOPOLOGY_KEYS[over],
        whenUnsatisfiable: required ? "DoNotSchedule" : "ScheduleAnyway",
        labelSelector: selector,
        ...(required && minDomains !== undefined && minDomains > 1 ? { minDomains } : {}),
        nodeAffinityPolicy: "Honor",
        nodeTaintsPolicy: "Ignore",
        matchLabelKeys: [],
      },
    ],
  };
}

function antiAffinityTerm(
  domain: Domain,
  labelSelector: LabelSelector,
  namespaces: readonly string[],
): PodAffinityTerm {
  const topologyKey = TOPOLOGY_KEYS[domain];
  return { labelSelector, namespaces, topologyKey, matchLabelKeys: [], mismatchLabelKeys: [] };
}

function antiAffinityFields(terms: readonly PodAffinityTerm[], required: boolean, weight: number): PodFields {
  if (required) return { apart: terms };
  return { preferApart: terms.map((podAffinityTerm) => ({ weight, podAffinityTerm })) };
}

function nodeFields(where: readonly NodeSelectorRequirement[], required: boolean, weight: number): PodFields {
  if (required) return { nodes: where };
  return { preferNodes: [{ weight, preference: { matchExpressions: where, matchFields: [] } }] };
}

/**
 * Merges the fields into the spec, so that both the existing and the new constraints apply. Returns the same
 * instance if there is nothing to add.
 */
export function withFields(written: PodSpec, fields: PodFields): PodSpec {
  const { guaranteed = false, runtimeClass, priorityClass } = fields;
  const ranked =
    priorityClass === undefined
      ? written
      : { ...written, priorityClassName: priorityClass.metadata.name, preemptionPolicy: "Never" as const };
  const classed = runtimeClass === undefined ? ranked : withRuntimeClass(ranked, runtimeClass);
  const spec = guaranteed ? withLimits(classed) : classed;
  const {
    spread = [],
    apart = [],
    preferApart = [],
    nodes = [],
    preferNodes = [],
    tolerations = [],
  } = fields;
  const { affinity = {} } = spec;
  const { nodeAffinity, podAntiAffinity } = affinity;
  const onNodes = nodes.length > 0 || preferNodes.length > 0;
  const onPods = apart.length > 0 || preferApart.length > 0;
  const newTolerations = tolerations.filter((one) => !spec.tolerations.some((own) => isSame(own, one)));
  if (!onNodes && !onPods && spread.length === 0 && newTolerations.length === 0) return spec;
  return {
    ...spec,
    ...(newTolerations.length === 0 ? {} : { tolerations: [...spec.tolerations, ...newTolerations] }),
    ...(spread.length === 0
      ? {}
      : { topologySpreadConstraints: mergedSpread(spec.topologySpreadConstraints, spread) }),
    ...(!onNodes && !onPods
      ? {}
      : {
          affinity: {
            ...affinity,
            ...(onNodes
              ? {
                  nodeAffinity: {
                    ...(nodes.length === 0 ? {} : { required: mergedTerms(nodeAffinity?.required, nodes) }),
                    ...(nodes.length === 0 && nodeAffinity?.required !== undefined
                      ? { required: nodeAffinity.required }
                      : {}),
                    preferred: [...(nodeAffinity?.preferred ?? []), ...preferNodes],
                  },
                }
              : {}),
            ...(onPods
              ? {
                  podAntiAffinity: {
                    required: merged(podAntiAffinity?.required ?? [], apart),
                    preferred: [...(podAntiAffinity?.preferred ?? []), ...preferApart],
                  },
                }
              : {}),
          },
        }),
  };
}

/** Sets each container's CPU and memory limits to its requests. */
function withLimits(spec: PodSpec): PodSpec {
  const limited = (container: Container): Container => {
    const { requests, limits } = container.resources;
    const { cpu, memory } = requests;
    const own = { ...(cpu === undefined ? {} : { cpu }), ...(memory === undefined ? {} : { memory }) };
    return { ...container, resources: { requests, limits: { ...limits, ...own } } };
  };
  return {
    ...spec,
    containers: spec.containers.map(limited),
    initContainers: spec.initContainers.map(limited),
  };
}

/** Existing node selector terms are ORed, so the requirements are added to each of them. */
function mergedTerms(
  own: readonly NodeSelectorTerm[] | undefined,
  requirements: readonly NodeSelectorRequirement[],
): readonly NodeSelectorTerm[] {
  if (own === undefined) return [{ matchExpressions: requirements, matchFields: [] }];
  // An empty term matches no node, and must not start to match once requirements are added.
  return own
    .filter(({ matchExpressions, matchFields }) => matchExpressions.length + matchFields.length > 0)
    .map((term) => ({ ...term, matchExpressions: merged(term.matchExpressions, requirements) }));
}

/**
 * Adds topology spread constraints to a pod's own. The API server allows only one constraint for each pair of
 * topologyKey and whenUnsatisfiable, so two such constraints are merged, with the smaller maxSkew and the
 * larger minDomains.
 */
function mergedSpread(
  own: readonly TopologySpreadConstraint[],
  added: readonly TopologySpreadConstraint[],
): readonly TopologySpreadConstraint[] {
  const all = [...own];
  for (const one of added) {
    const index = all.findIndex((other) => collides(other, one));
    const other = all[index];
    if (other === undefined) {
      all.push(one);
      continue;
    }
    const minDomains = Math.max(other.minDomains ?? 1, one.minDomains ?? 1);
    all[index] = {
      ...other,
      maxSkew: Math.min(other.maxSkew, one.maxSkew),
      ...(minDomains > 1 ? { minDomains } : {}),
    };
  }
  return all;
}

/** Whether the API server would reject a pod with both constraints (validateSpreadConstraintNotRepeat). */
export function collides(a: TopologySpreadConstraint, b: TopologySpreadConstraint): boolean {
  return a.topologyKey === b.topologyKey && a.whenUnsatisfiable === b.whenUnsatisfiable;
}

function merged<Item>(own: readonly Item[], added: readonly Item[]): readonly Item[] {
  return [...own, ...added.filter((one) => !own.some((other) => isSame(other, one)))];
}

/** Deep equality for plain data, ignoring the order of keys. */
export function isSame(a: unknown, b: unknown): boolean {
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return a === b;
  const keys = Object.keys(a);
  return (
    keys.length === Object.keys(b).length &&
    keys.every((key) => Object.hasOwn(b, key) && isSame(a[key as keyof typeof a], b[key as keyof typeof b]))
  );
}
