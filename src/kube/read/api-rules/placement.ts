/** Metadata, selectors, and what says where a pod may stand (pkg/apis/core/validation, apimachinery's metav1/validation). */
import type { Field } from "../field.js";
import { DNS_LABEL, expectForm, expectKeys, LABEL_VALUE, QUALIFIED_NAME } from "./names.js";
import { expectOnce, itemsOf, type Rules, textOf } from "./rule.js";

const IN_NO_NAMESPACE: ReadonlySet<string> = new Set([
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
  Namespace: (object) => expectForm(object.in("metadata", "name"), DNS_LABEL),
  ObjectMeta: (metadata, object) => {
    // A template's is its owner's, whatever it says, and objects of the whole cluster have none.
    const isOwn = object.at("metadata").value === metadata.value;
    if (isOwn && !IN_NO_NAMESPACE.has(textOf(object.at("kind"))))
      expectForm(metadata.at("namespace"), DNS_LABEL);
    checkLabels(metadata.at("labels"));
    expectKeys(metadata.at("annotations"), {
      ...QUALIFIED_NAME,
      fits: (key) => QUALIFIED_NAME.fits(key.toLowerCase()),
    });
  },
  LabelSelector: (selector) => checkLabels(selector.at("matchLabels")),
  LabelSelectorRequirement: (requirement) => {
    expectForm(requirement.at("key"), QUALIFIED_NAME);
    for (const value of itemsOf(requirement.at("values"))) expectForm(value, LABEL_VALUE);
  },
  NodeSelector: (selector) => {
    const terms = selector.at("nodeSelectorTerms");
    if (Array.isArray(terms.value) && terms.value.length === 0)
      terms.problem("expected at least one term", { hideValue: true });
  },
  NodeSelectorTerm: checkNodeSelectorTerm,
  PodAffinityTerm: (term) => {
    expectForm(term.at("topologyKey"), QUALIFIED_NAME);
    for (const namespace of itemsOf(term.at("namespaces"))) expectForm(namespace, DNS_LABEL);
    checkLabelKeys(term);
    const mismatched = itemsOf(term.at("mismatchLabelKeys")).map(textOf);
    for (const key of itemsOf(term.at("matchLabelKeys"))) {
      if (mismatched.includes(textOf(key)))
        key.problem("expected a key that is not in mismatchLabelKeys, too");
    }
  },
  TopologySpreadConstraint: checkLabelKeys,
  Toleration: (toleration) => {
    expectForm(toleration.at("key"), QUALIFIED_NAME);
    expectForm(toleration.at("value"), LABEL_VALUE);
  },
  Taint: (taint) => {
    expectForm(taint.at("key"), QUALIFIED_NAME);
    expectForm(taint.at("value"), LABEL_VALUE);
  },
  NodeSpec: (spec) =>
    expectOnce(itemsOf(spec.at("taints")), "pair of key and effect", (taint) =>
      pairOf(taint, "key", "effect"),
    ),
  PodSpec: (spec) =>
    expectOnce(
      itemsOf(spec.at("topologySpreadConstraints")),
      "pair of topologyKey and whenUnsatisfiable",
      (one) => pairOf(one, "topologyKey", "whenUnsatisfiable"),
    ),
};

function pairOf(field: Field, first: string, second: string): string {
  return `${textOf(field.at(first))} ${textOf(field.at(second))}`;
}

function checkLabels(labels: Field): void {
  expectKeys(labels, QUALIFIED_NAME);
  for (const [, value] of labels.entries()) expectForm(value, LABEL_VALUE);
}

/** Fields are those of the node itself: its name alone can be asked for. */
function checkNodeSelectorTerm(term: Field): void {
  for (const requirement of itemsOf(term.at("matchExpressions"))) {
    expectForm(requirement.at("key"), QUALIFIED_NAME);
    if (["Gt", "Lt"].includes(textOf(requirement.at("operator")))) continue;
    for (const value of itemsOf(requirement.at("values"))) expectForm(value, LABEL_VALUE);
  }
  for (const requirement of itemsOf(term.at("matchFields"))) {
    const key = requirement.at("key");
    if (key.present && key.value !== "metadata.name")
      key.problem("expected metadata.name, the only field to select by");
    if (itemsOf(requirement.at("values")).length > 1)
      requirement.at("values").problem("expected exactly one value in matchFields");
  }
}

function checkLabelKeys(term: Field): void {
  if (term.at("labelSelector").present) return;
  for (const name of ["matchLabelKeys", "mismatchLabelKeys"]) {
    if (itemsOf(term.at(name)).length > 0)
      term.at(name).problem("expected a labelSelector beside it", { hideValue: true });
  }
}
