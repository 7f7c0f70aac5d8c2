/** A rule as the fields of a pod's spec that make the scheduler keep it, and their joining with the spec's own. */
import type {
  Container,
  LabelSelector,
  NodeSelectorRequirement,
  NodeSelectorTerm,
  PodAffinityTerm,
  PodSpec,
  PreferredSchedulingTerm,
  PriorityClass,
  RuntimeClass,
  Taint,
  Toleration,
  TopologySpreadConstraint,
  WeightedPodAffinityTerm,
} from "../../../kube/api/objects.js";
import { withRuntimeClass } from "../../../kube/api/runtime-classes.js";
import { fewestDomains, type IsolationRule } from "./rules.js";
import { type Domain, TOPOLOGY_KEYS } from "./words.js";
import type { Workload } from "./workloads.js";

/** What one rule adds to the pods of one workload. */
export interface PodFields {
  readonly spread?: readonly TopologySpreadConstraint[];
  readonly apart?: readonly PodAffinityTerm[];
  readonly preferApart?: readonly WeightedPodAffinityTerm[];
  readonly nodes?: readonly NodeSelectorRequirement[];
  readonly preferNodes?: readonly PreferredSchedulingTerm[];
  readonly tolerations?: readonly Toleration[];
  /** Limits are the requests, so that the QoS class is Guaranteed. */
  readonly guaranteed?: true;
  readonly runtimeClass?: RuntimeClass;
  /** A class of the same priority that preempts nobody. */
  readonly priorityClass?: PriorityClass;
}

/** What a preferred rule weighs that names no weight, where Kubernetes wants one (1 to 100). */
export const DEFAULT_WEIGHT = 100;

/** Before the name of an `exclusive` rule: the taint that keeps others off. */
const TAINT_PREFIX = "isolation.seatrial.dev/";

export function fieldsOf(rule: IsolationRule, workload: Workload): PodFields {
  const { demand, level, weight = DEFAULT_WEIGHT } = rule;
  const required = level === "required";
  switch (demand.kind) {
    case "spread":
      return spreadFields(rule, workload, demand.over, demand.skew, undefined);
    case "survivors": {
      const asked = workload.replicas ?? 0;
      return spreadFields(rule, workload, demand.over, 1, fewestDomains(demand.least, asked));
    }
    case "apart":
      return workload.selector === undefined
        ? {}
        : apartFields([apartTerm(demand.in, workload.selector, [])], required, weight);
    case "apartFrom":
      return apartFields(
        demand.others.map(({ selector, namespaces }) => apartTerm(demand.in, selector, namespaces)),
        required,
        weight,
      );
    case "kernel":
      // Whoever has a kernel of its own shares none.
      if (workload.sandboxed) return {};
      return apartFields(
        demand.others.map(({ selector, namespaces }) => apartTerm("node", selector, namespaces)),
        required,
        weight,
      );
    case "preemption":
      return required ? { priorityClass: harmlessClass(workload.spec.priority ?? 0) } : {};
    case "compute":
      return required ? { guaranteed: true } : {};
    case "runtimeClass":
      return required ? { runtimeClass: demand.runtimeClass } : {};
    // Kept by other objects: quotas, claims, and the admission of namespaces.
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

/** Pods say by their class alone whether they preempt; admission refuses a policy of their own. */
function harmlessClass(value: number): PriorityClass {
  const name = `never-preempts-${value < 0 ? "minus-" : ""}${Math.abs(value)}`;
  return {
    kind: "PriorityClass",
    metadata: { name, namespace: "", uid: "", labels: {}, annotations: {}, ownerReferences: [] },
    value,
    globalDefault: false,
    preemptionPolicy: "Never",
  };
}

/** What an `exclusive` rule puts on its nodes. */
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
  // Spread constraints have no weight: one that is given needs the other kind of preference.
  if (weight !== undefined) return apartFields([apartTerm(over, selector, [])], false, weight);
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

function apartTerm(
  domain: Domain,
  labelSelector: LabelSelector,
  namespaces: readonly string[],
): PodAffinityTerm {
  const topologyKey = TOPOLOGY_KEYS[domain];
  return { labelSelector, namespaces, topologyKey, matchLabelKeys: [], mismatchLabelKeys: [] };
}

function apartFields(terms: readonly PodAffinityTerm[], required: boolean, weight: number): PodFields {
  if (required) return { apart: terms };
  return { preferApart: terms.map((podAffinityTerm) => ({ weight, podAffinityTerm })) };
}

function nodeFields(where: readonly NodeSelectorRequirement[], required: boolean, weight: number): PodFields {
  if (required) return { nodes: where };
  return { preferNodes: [{ weight, preference: { matchExpressions: where, matchFields: [] } }] };
}

/** The spec with the fields as well as its own: all must hold together. Where there are none it is the same object. */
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
      : { topologySpreadConstraints: joinedSpread(spec.topologySpreadConstraints, spread) }),
    ...(!onNodes && !onPods
      ? {}
      : {
          affinity: {
            ...affinity,
            ...(onNodes
              ? {
                  nodeAffinity: {
                    ...(nodes.length === 0 ? {} : { required: joinedTerms(nodeAffinity?.required, nodes) }),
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
                    required: joined(podAntiAffinity?.required ?? [], apart),
                    preferred: [...(podAntiAffinity?.preferred ?? []), ...preferApart],
                  },
                }
              : {}),
          },
        }),
  };
}

/** Limits of cpu and memory are the requests. */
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

/** The own terms are alternatives: each gets the requirements. */
function joinedTerms(
  own: readonly NodeSelectorTerm[] | undefined,
  requirements: readonly NodeSelectorRequirement[],
): readonly NodeSelectorTerm[] {
  if (own === undefined) return [{ matchExpressions: requirements, matchFields: [] }];
  // A term that says nothing matches nothing, and goes on doing so.
  return own
    .filter(({ matchExpressions, matchFields }) => matchExpressions.length + matchFields.length > 0)
    .map((term) => ({ ...term, matchExpressions: joined(term.matchExpressions, requirements) }));
}

/** The API server takes one constraint for each key and answer: two that count the same pods become the stricter one. */
function joinedSpread(
  own: readonly TopologySpreadConstraint[],
  more: readonly TopologySpreadConstraint[],
): readonly TopologySpreadConstraint[] {
  const all = [...own];
  for (const one of more) {
    const place = all.findIndex((other) => collides(other, one));
    const other = all[place];
    if (other === undefined) {
      all.push(one);
      continue;
    }
    const minDomains = Math.max(other.minDomains ?? 1, one.minDomains ?? 1);
    all[place] = {
      ...other,
      maxSkew: Math.min(other.maxSkew, one.maxSkew),
      ...(minDomains > 1 ? { minDomains } : {}),
    };
  }
  return all;
}

/** The API server refuses a pod with both (validateSpreadConstraintNotRepeat). */
export function collides(a: TopologySpreadConstraint, b: TopologySpreadConstraint): boolean {
  return a.topologyKey === b.topologyKey && a.whenUnsatisfiable === b.whenUnsatisfiable;
}

function joined<Item>(own: readonly Item[], more: readonly Item[]): readonly Item[] {
  return [...own, ...more.filter((one) => !own.some((other) => isSame(other, one)))];
}

/** Plain data that says the same, whatever the order of its members. */
export function isSame(a: unknown, b: unknown): boolean {
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return a === b;
  const keys = Object.keys(a);
  return (
    keys.length === Object.keys(b).length &&
    keys.every((key) => Object.hasOwn(b, key) && isSame(a[key as keyof typeof a], b[key as keyof typeof b]))
  );
}
