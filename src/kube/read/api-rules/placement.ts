/**
 * Validation of metadata, selectors and scheduling constraints (pkg/apis/core/validation and apimachinery's
 * metav1/validation).
 */
import type { Field } from "../field.ts";
import { DNS_LABEL, expectFormat, expectKeys, LABEL_VALUE, QUALIFIED_NAME } from "./names.ts";
import { expectUnique, itemsOf, type Rules, textOf } from "./rule.ts";

const CLUSTER_SCOPED_KINDS: ReadonlySet<string> = new Set([
  "CSINode",
  "MutatingWebhookConfiguration",
  "Namespace",
  "Node",
  "PersistentVolume",
  "PriorityClass",
  "RuntimeClass",
  "StorageClass",
  "ValidatingWebhookConfiguration",
  "VolumeAttachment",
]);

export const PLACEMENT_RULES: Rules = {
  Namespace: (object) => expectFormat(object.in("metadata", "name").tolerant(), DNS_LABEL),
  ObjectMeta: (metadata, object) => {
    // Validate the namespace only where it is used. The API server ignores it in a pod template and in a
    // cluster-scoped object.
    const isTopLevel = object.at("metadata").value === metadata.value;
    if (isTopLevel && !CLUSTER_SCOPED_KINDS.has(textOf(object.at("kind"))))
      expectFormat(metadata.at("namespace"), DNS_LABEL);
    checkLabels(metadata.at("labels"));
    expectKeys(metadata.at("annotations"), {
      ...QUALIFIED_NAME,
      fits: (key) => QUALIFIED_NAME.fits(key.toLowerCase()),
    });
  },
  LabelSelector: (selector) => checkLabels(selector.at("matchLabels")),
  LabelSelectorRequirement: (requirement) => {
    expectFormat(requirement.at("key"), QUALIFIED_NAME);
    for (const value of itemsOf(requirement.at("values"))) expectFormat(value, LABEL_VALUE);
  },
  NodeSelector: (selector) => {
    const terms = selector.at("nodeSelectorTerms");
    if (Array.isArray(terms.value) && terms.value.length === 0)
      terms.problem("expected at least one term", { hideValue: true });
  },
  NodeSelectorTerm: checkNodeSelectorTerm,
  PodAffinityTerm: (term) => {
    expectFormat(term.at("topologyKey"), QUALIFIED_NAME);
    for (const namespace of itemsOf(term.at("namespaces"))) expectFormat(namespace, DNS_LABEL);
    checkLabelKeys(term);
    const mismatched = itemsOf(term.at("mismatchLabelKeys")).map(textOf);
    for (const key of itemsOf(term.at("matchLabelKeys"))) {
      if (mismatched.includes(textOf(key)))
        key.problem("expected a key that is not also in mismatchLabelKeys");
    }
  },
  TopologySpreadConstraint: checkLabelKeys,
  Toleration: (toleration) => {
    expectFormat(toleration.at("key"), QUALIFIED_NAME);
    const operator = toleration.at("operator").value;
    if (operator !== "Gt" && operator !== "Lt") expectFormat(toleration.at("value"), LABEL_VALUE);
  },
  Taint: (taint) => {
    expectFormat(taint.at("key"), QUALIFIED_NAME);
    expectFormat(taint.at("value"), LABEL_VALUE);
  },
  NodeSpec: (spec) =>
    expectUnique(itemsOf(spec.at("taints")), "pair of key and effect", (taint) =>
      pairOf(taint, "key", "effect"),
    ),
  PodSpec: (spec) =>
    expectUnique(
      itemsOf(spec.at("topologySpreadConstraints")),
      "pair of topologyKey and whenUnsatisfiable",
      (constraint) => pairOf(constraint, "topologyKey", "whenUnsatisfiable"),
    ),
};

function pairOf(field: Field, first: string, second: string): string {
  return `${textOf(field.at(first))} ${textOf(field.at(second))}`;
}

function checkLabels(labels: Field): void {
  expectKeys(labels, QUALIFIED_NAME);
  for (const [, value] of labels.entries()) expectFormat(value, LABEL_VALUE);
}

/**
 * Validates a node selector term. `matchFields` supports only the key `metadata.name`, with a single value.
 */
function checkNodeSelectorTerm(term: Field): void {
  for (const requirement of itemsOf(term.at("matchExpressions"))) {
    expectFormat(requirement.at("key"), QUALIFIED_NAME);
    if (["Gt", "Lt"].includes(textOf(requirement.at("operator")))) continue;
    for (const value of itemsOf(requirement.at("values"))) expectFormat(value, LABEL_VALUE);
  }
  for (const requirement of itemsOf(term.at("matchFields"))) {
    const key = requirement.at("key");
    if (key.present && key.value !== "metadata.name")
      key.problem("expected metadata.name, the only field that matchFields supports");
    if (itemsOf(requirement.at("values")).length > 1)
      requirement.at("values").problem("expected exactly one value in matchFields");
  }
}

function checkLabelKeys(term: Field): void {
  if (term.at("labelSelector").present) return;
  for (const name of ["matchLabelKeys", "mismatchLabelKeys"]) {
    if (itemsOf(term.at(name)).length > 0)
      term.at(name).problem("requires a labelSelector", { hideValue: true });
  }
}
