/**
 * Compiles label selectors to predicates, with the semantics of k8s.io/apimachinery/pkg/labels and
 * metav1.LabelSelectorAsSelector.
 */
import type { LabelSelector, LabelSelectorRequirement, Labels } from "./metadata.ts";

/** Returns whether a set of labels matches. */
export type LabelsMatcher = (labels: Labels) => boolean;

/** For each compiled selector, the `key=value` labels that an object must have to match it. */
const needed = new WeakMap<LabelsMatcher, readonly string[]>();

/**
 * Returns the `key=value` labels that an object must have to match this compiled selector. Having them is not
 * sufficient, because the selector may have further requirements.
 */
export function neededLabels(matches: LabelsMatcher): readonly string[] {
  return needed.get(matches) ?? [];
}

/** Returns `key=value`. The text is unique because keys cannot contain "=". */
export function labelText(key: string, value: string | undefined): string {
  return `${key}=${value}`;
}

const everything: LabelsMatcher = () => true;
const nothing: LabelsMatcher = () => false;

/**
 * Compiles a selector. An empty selector matches everything, and an undefined one matches nothing. A
 * requirement that the API server would reject (In without values, Exists with values) also matches nothing.
 */
export function compileLabelSelector(selector: LabelSelector | undefined): LabelsMatcher {
  if (selector === undefined) return nothing;
  const parts = [
    compileMatchLabels(selector.matchLabels),
    ...selector.matchExpressions.map(compileRequirement),
  ];
  return allOf(parts.filter((part) => part !== everything));
}

/**
 * Compiles an equality-based selector, such as a Service's selector or a nodeSelector. An empty one matches
 * everything.
 */
export function compileMatchLabels(wanted: Labels): LabelsMatcher {
  return allOf(
    Object.entries(wanted).map(([key, value]) => {
      const matches: LabelsMatcher = (labels) => labelOf(labels, key) === value;
      needed.set(matches, [labelText(key, value)]);
      return matches;
    }),
  );
}

export function isEmptySelector(selector: LabelSelector): boolean {
  return selector.matchExpressions.length === 0 && Object.keys(selector.matchLabels).length === 0;
}

/**
 * Returns the value of a label, or undefined if it is missing. Properties of the object's prototype are
 * ignored.
 */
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

/** Returns the conjunction of the matchers. It matches everything if the list is empty. */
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
