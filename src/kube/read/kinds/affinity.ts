/** Reads affinity, tolerations, taints and topology spread constraints, with the API server's defaults. */
import type {
  Affinity,
  NodeAffinity,
  NodeSelectorRequirement,
  NodeSelectorTerm,
  PodAffinity,
  PodAffinityTerm,
  TopologySpreadConstraint,
} from "../../api/affinity.ts";
import { parseInt64, type Taint, type Toleration } from "../../api/tolerations.ts";
import type { Field } from "../field.ts";
import { checkValues, readLabelSelector } from "./metadata.ts";

const NODE_OPERATORS = ["In", "NotIn", "Exists", "DoesNotExist", "Gt", "Lt"] as const;
const TAINT_EFFECTS = ["NoSchedule", "PreferNoSchedule", "NoExecute"] as const;
const WEIGHT = { min: 1, max: 100 } as const;
const REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
const PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution";

export function readAffinity(field: Field): Affinity | undefined {
  if (!field.checkMapping()) return undefined;
  const node = field.at("nodeAffinity");
  const pod = field.at("podAffinity");
  const anti = field.at("podAntiAffinity");
  return {
    ...(node.checkMapping() ? { nodeAffinity: readNodeAffinity(node) } : {}),
    ...(pod.checkMapping() ? { podAffinity: readPodAffinity(pod) } : {}),
    ...(anti.checkMapping() ? { podAntiAffinity: readPodAffinity(anti) } : {}),
  };
}

function readNodeAffinity(field: Field): NodeAffinity {
  const required = field.at(REQUIRED);
  const preferred = field.at(PREFERRED).list();
  return {
    ...(required.checkMapping() ? { required: readNodeSelectorTerms(required) } : {}),
    preferred: preferred.map((term) => ({
      weight: term.at("weight").integer(WEIGHT),
      preference: readTerm(term.at("preference")),
    })),
  };
}

/** Reads the terms of a node selector, as used in the required node affinity of a pod or a volume. */
export function readNodeSelectorTerms(required: Field): NodeSelectorTerm[] {
  const terms = required.at("nodeSelectorTerms");
  if (!terms.present) terms.reportMissing("a list of terms");
  return terms.list().map(readTerm);
}

/** Reads a node selector term. An empty or missing term matches no node. */
function readTerm(term: Field): NodeSelectorTerm {
  return {
    matchExpressions: term.at("matchExpressions").list().map(readNodeRequirement),
    matchFields: term.at("matchFields").list().map(readNodeRequirement),
  };
}

function readNodeRequirement(requirement: Field): NodeSelectorRequirement {
  const operator = requirement.at("operator").oneOf(NODE_OPERATORS);
  const values = requirement.at("values").strings();
  checkValues(requirement, operator, values);
  const compares = operator === "Gt" || operator === "Lt";
  if (compares && (values.length !== 1 || !/^[-+]?[0-9]+$/.test(values[0] ?? ""))) {
    requirement
      .at("values")
      .problem(`expected exactly one whole number, in quotes, for the operator ${operator}`);
  }
  return { key: requirement.at("key").string(), operator, values };
}

function readPodAffinity(field: Field): PodAffinity {
  return {
    required: field.at(REQUIRED).list().map(readPodAffinityTerm),
    preferred: field
      .at(PREFERRED)
      .list()
      .map((term) => {
        const inner = term.at("podAffinityTerm");
        inner.requireMapping("a podAffinityTerm");
        return { weight: term.at("weight").integer(WEIGHT), podAffinityTerm: readPodAffinityTerm(inner) };
      }),
  };
}

function readPodAffinityTerm(term: Field): PodAffinityTerm {
  const labelSelector = readLabelSelector(term.at("labelSelector"));
  const namespaceSelector = readLabelSelector(term.at("namespaceSelector"));
  return {
    ...(labelSelector === undefined ? {} : { labelSelector }),
    namespaces: term.at("namespaces").strings(),
    ...(namespaceSelector === undefined ? {} : { namespaceSelector }),
    topologyKey: readTopologyKey(term),
    matchLabelKeys: term.at("matchLabelKeys").strings(),
    mismatchLabelKeys: term.at("mismatchLabelKeys").strings(),
  };
}

function readTopologyKey(parent: Field): string {
  const field = parent.at("topologyKey");
  const key = field.string();
  if (key === "" && field.present) field.problem("expected a node label such as topology.kubernetes.io/zone");
  return key;
}

/**
 * Reads a toleration. The operator defaults to Equal. The operator Exists must not have a value, and an empty
 * key requires Exists.
 */
export function readToleration(field: Field): Toleration {
  const operator = field.at("operator").unlessEmpty().oneOf(["Exists", "Equal", "Gt", "Lt"], "Equal");
  const key = field.at("key").stringOr("");
  const value = field.at("value").stringOr("");
  const effectField = field.at("effect");
  const anyEffect = !effectField.present || effectField.value === "";
  const effect = anyEffect ? "" : effectField.oneOf(TAINT_EFFECTS);
  if (operator === "Exists" && value !== "")
    field.at("value").problem("expected no value for the operator Exists");
  if ((operator === "Gt" || operator === "Lt") && parseInt64(value) === undefined)
    field.at("value").problem(`expected a whole number without leading zeros for the operator ${operator}`);
  if (key === "" && operator !== "Exists") {
    const at = field.at("operator");
    at.problem("expected the operator Exists for a toleration without a key", { hideValue: !at.present });
  }
  const seconds = field.at("tolerationSeconds").optionalInteger();
  if (seconds !== undefined && effect !== "NoExecute") {
    effectField.problem("expected the effect NoExecute when tolerationSeconds is set");
  }
  return { key, operator, value, effect, ...(seconds === undefined ? {} : { tolerationSeconds: seconds }) };
}

export function readTaint(field: Field): Taint {
  return {
    key: field.at("key").string(),
    value: field.at("value").stringOr(""),
    effect: field.at("effect").oneOf(TAINT_EFFECTS),
  };
}

/**
 * Reads a topology spread constraint. nodeAffinityPolicy defaults to Honor, and nodeTaintsPolicy to Ignore.
 * matchLabelKeys are merged into the selector later, when the pod is prepared for scheduling.
 */
export function readSpreadConstraint(field: Field): TopologySpreadConstraint {
  const labelSelector = readLabelSelector(field.at("labelSelector"));
  const minDomains = field.at("minDomains").optionalInteger({ min: 1 });
  const whenUnsatisfiable = field.at("whenUnsatisfiable").oneOf(["DoNotSchedule", "ScheduleAnyway"]);
  if (minDomains !== undefined && whenUnsatisfiable !== "DoNotSchedule") {
    field.at("minDomains").problem("expected whenUnsatisfiable: DoNotSchedule when minDomains is set");
  }
  return {
    maxSkew: field.at("maxSkew").integer({ min: 1 }),
    topologyKey: readTopologyKey(field),
    whenUnsatisfiable,
    ...(labelSelector === undefined ? {} : { labelSelector }),
    ...(minDomains === undefined ? {} : { minDomains }),
    nodeAffinityPolicy: field.at("nodeAffinityPolicy").oneOf(["Honor", "Ignore"], "Honor"),
    nodeTaintsPolicy: field.at("nodeTaintsPolicy").oneOf(["Honor", "Ignore"], "Ignore"),
    matchLabelKeys: field.at("matchLabelKeys").strings(),
  };
}
