/** The forms in which a change can be made in a chart, best first. Only a render shows which one the chart accepts. */
import { isDeepEqual, isMapping, mappingAt, valueAt, withValue } from "../../base/units/plain-data.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import type { Edit } from "../../remedies/manifests/edits.ts";
import type { Change } from "../../remedies/workloads/candidates.ts";
import { listOf } from "../render/documents.ts";
import { entriesBelow, identityOf } from "./data.ts";
import { nameOf } from "./differences.ts";
import type { IsReleaseLabel } from "./other-release.ts";

export interface Form {
  readonly simulated: Change;
  /** What the values must hold. It lacks what the template is expected to add. */
  readonly written: readonly Edit[];
}

export function asItIs(change: Change): Form {
  return { simulated: change, written: change.edits };
}

export function writesSelector({ edits }: Change): boolean {
  return entriesBelow(edits).some(({ path }) => path.at(-1) === "labelSelector");
}

export function setsBudgetLimit({ edits }: Change): boolean {
  return edits.some((edit) => edit.op === "create" || edit.path.join(".") === "spec.maxUnavailable");
}

/** Returns the forms of a change to the spread constraints or affinity terms of `workload`. */
export function selectorForms(change: Change, workload: unknown, isReleaseLabel: IsReleaseLabel): Form[] {
  const portable = (one: Change): Form[] =>
    // The second form is for a chart that drops its default terms once the value is set, so that they must be repeated.
    [workload, undefined].map((old) =>
      asItIs(withNewTerms(one, old, (term) => withoutReleaseLabels(term, isReleaseLabel))),
    );
  const without = (...keys: string[]): Change =>
    withNewTerms(change, workload, (term) =>
      Object.fromEntries(Object.entries(term).filter(([key]) => !keys.includes(key))),
    );
  const bare = without("labelSelector", "matchLabelKeys").edits;
  const forms = [
    ...portable(change),
    // The template adds the selector. It may also add matchLabelKeys, or copy only the fields that it knows.
    { simulated: change, written: without("labelSelector").edits },
    { simulated: change, written: bare },
    { simulated: without("matchLabelKeys"), written: bare },
    ...asAntiAffinity(change, workload).flatMap(portable),
  ];
  return [...new Map(forms.map((form) => [identityOf(form), form])).values()];
}

/**
 * Many charts have a value only for `minAvailable`. `replicas` is the number that the workload will have, and
 * `edited` is the object that the change edits.
 */
export function budgetForms(change: Change, edited: unknown, replicas: number): Form[] {
  const minAvailable = replicas - 1;
  const equivalent = minAvailable < 1 ? undefined : withMinAvailable(change, edited, minAvailable);
  const caveat =
    "Change minAvailable together with the number of replicas. It blocks drains unless it is lower.";
  return [change, ...(equivalent ? [{ ...change, ...equivalent, caveat }] : [])].map(asItIs);
}

/** Returns undefined unless the change gives a PodDisruptionBudget a `maxUnavailable` of 1. */
function withMinAvailable(
  { edits }: Change,
  edited: unknown,
  minAvailable: number,
): Pick<Change, "summary" | "edits"> | undefined {
  const [edit] = edits;
  if (edit?.op === "create") {
    const { maxUnavailable, ...spec } = mappingAt(edit.manifest, "spec");
    const manifest = { ...edit.manifest, spec: { ...spec, minAvailable } };
    const summary = `a PodDisruptionBudget with minAvailable ${minAvailable}`;
    return maxUnavailable === 1 ? { summary, edits: [{ ...edit, manifest }] } : undefined;
  }
  const { kind, name } = nameOf(edited);
  const path = ["spec", "minAvailable"];
  const old = valueAt(edited, path);
  const limit = edits.find(
    (one) => one.op === "set" && one.path.at(-1) === "maxUnavailable" && one.value === 1,
  );
  if (kind !== "PodDisruptionBudget" || limit === undefined || old === undefined || old === minAvailable)
    return undefined;
  return {
    summary: `PodDisruptionBudget ${name}: minAvailable ${old} -> ${minAvailable}`,
    edits: [{ op: "set", object: limit.object, path, value: minAvailable }],
  };
}

/** Replaces each constraint or term whose selector `old` does not have in the same place. */
function withNewTerms(change: Change, old: unknown, replace: (term: Mapping) => Mapping): Change {
  const edits = change.edits.map((edit) => {
    if (edit.op !== "set") return edit;
    const value = entriesBelow(edit.value).reduce((data, { path, value: term }) => {
      const selector = valueAt(old, [...edit.path, ...path, "labelSelector"]);
      const isNew =
        isMapping(term) && isMapping(term.labelSelector) && !isDeepEqual(term.labelSelector, selector);
      return isNew ? withValue(data, path, replace(term)) : data;
    }, edit.value);
    return { ...edit, value };
  });
  return { ...change, edits };
}

/** With `matchLabelKeys`, the pod supplies the value of a label. The API forbids a key in both places. */
function withoutReleaseLabels(term: Mapping, isReleaseLabel: IsReleaseLabel): Mapping {
  const { matchLabels, ...selector } = isMapping(term.labelSelector) ? term.labelSelector : {};
  const labels = Object.entries(isMapping(matchLabels) ? matchLabels : {});
  const moved = labels.filter(([key, value]) => isReleaseLabel(key, value)).map(([key]) => key);
  if (moved.length === 0) return term;
  const kept = labels.filter(([key]) => !moved.includes(key));
  return {
    ...term,
    labelSelector: { ...(kept.length > 0 && { matchLabels: Object.fromEntries(kept) }), ...selector },
    matchLabelKeys: [...new Set([...moved, ...listOf(term.matchLabelKeys)])],
  };
}

/** Most charts without a value for spread constraints have one for `affinity`. */
function asAntiAffinity(change: Change, manifest: unknown): Change[] {
  const [edit] = change.edits;
  if (change.topic !== "spread" || edit?.op !== "set" || valueAt(manifest, edit.path) !== undefined)
    return [];
  const constraints = listOf(edit.value) as readonly Mapping[];
  if (constraints.some(({ whenUnsatisfiable }) => whenUnsatisfiable !== "ScheduleAnyway")) return [];
  const path = [
    ...edit.path.slice(0, -1),
    "affinity",
    "podAntiAffinity",
    "preferredDuringSchedulingIgnoredDuringExecution",
  ];
  const terms = constraints.map(({ topologyKey, labelSelector }) => ({
    weight: 100,
    podAffinityTerm: { topologyKey, labelSelector },
  }));
  const value = [...listOf(valueAt(manifest, path)), ...terms];
  return [{ ...change, summary: `${change.summary} (podAntiAffinity)`, edits: [{ ...edit, path, value }] }];
}
