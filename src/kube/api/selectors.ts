/**
 * Label selectors as Kubernetes matches them (k8s.io/apimachinery/pkg/labels, metav1.LabelSelectorAsSelector),
 * compiled to predicates once and asked often.
 */
import type { LabelSelector, LabelSelectorRequirement, Labels } from "./objects.js";

/** Does a set of labels match? */
export type LabelsMatcher = (labels: Labels) => boolean;

/** By matcher. */
const needed = new WeakMap<LabelsMatcher, readonly string[]>();

/** Labels, as {@link labelText} writes them, that all have whom the matcher lets through. It may ask for more than these. */
export function neededLabels(matches: LabelsMatcher): readonly string[] {
  return needed.get(matches) ?? [];
}

/** No two labels have the same text: keys have no "=". */
export function labelText(key: string, value: string | undefined): string {
  return `${key}=${value}`;
}

const everything: LabelsMatcher = () => true;
const nothing: LabelsMatcher = () => false;

/**
 * Compiles a selector: an empty one matches everything, an absent one nothing. A requirement that the API server
 * would refuse (In without values, Exists with some) makes the selector match nothing.
 */
export function compileLabelSelector(selector: LabelSelector | undefined): LabelsMatcher {
  if (selector === undefined) return nothing;
  const parts = [
    compileMatchLabels(selector.matchLabels),
    ...selector.matchExpressions.map(compileRequirement),
  ];
  return allOf(parts.filter((part) => part !== everything));
}

/** Every label of the map is there with the same value (a Service's selector, a nodeSelector). Empty: everything. */
export function compileMatchLabels(wanted: Labels): LabelsMatcher {
  return allOf(
    Object.entries(wanted).map(([key, value]) => {
      const matches: LabelsMatcher = (labels) => labelOf(labels, key) === value;
      needed.set(matches, [labelText(key, value)]);
      return matches;
    }),
  );
}

/** Has the selector no requirement at all? */
export function isEmptySelector(selector: LabelSelector): boolean {
  return selector.matchExpressions.length === 0 && Object.keys(selector.matchLabels).length === 0;
}

/** The value of a label, undefined where it is missing. Never looks at the object's prototype. */
export function labelOf(labels: Labels, key: string): string | undefined {
  return Object.hasOwn(labels, key) ? labels[key] : undefined;
}

function compileRequirement(requirement: LabelSelectorRequirement): LabelsMatcher {
  const { key, operator, values } = requirement;
  switch (operator) {
    case "In":
      return values.length < 2 ? matchesOne(key, values) : (labels) => isOneOf(labelOf(labels, key), values);
    case "NotIn":
      return values.length === 0 ? nothing : (labels) => !isOneOf(labelOf(labels, key), values);
    case "Exists":
      return values.length > 0 ? nothing : (labels) => labelOf(labels, key) !== undefined;
    case "DoesNotExist":
      return values.length > 0 ? nothing : (labels) => labelOf(labels, key) === undefined;
  }
}

function isOneOf(value: string | undefined, values: readonly string[]): boolean {
  return value !== undefined && values.includes(value);
}

function matchesOne(key: string, [value]: readonly string[]): LabelsMatcher {
  return value === undefined ? nothing : compileMatchLabels({ [key]: value });
}

/** Matches what all of these match; where there is none, everything. */
export function allOf(parts: readonly LabelsMatcher[]): LabelsMatcher {
  const [first] = parts;
  if (first === undefined) return everything;
  if (parts.length === 1) return first;
  const matches: LabelsMatcher = (labels) => {
    for (const part of parts) if (!part(labels)) return false;
    return true;
  };
  needed.set(matches, parts.flatMap(neededLabels));
  return matches;
}
