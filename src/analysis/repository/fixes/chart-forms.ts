/** The forms in which a change can be made in a chart, best first. Only a render shows which one the chart accepts. */
import { isDeepEqual, isMapping, valueAt } from "../../../base/units/plain-data.js";
import type { Mapping } from "../../../kube/read/operators/manifest.js";
import { type Edit, withValue } from "../../check/fixes/edits.js";
import type { Change } from "../../check/fixes/remedies/candidates.js";
import { listOf } from "../render/documents.js";
import { entriesBelow, identityOf } from "./data.js";
import type { IsReleaseLabel } from "./other-release.js";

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

/** Many charts have a value only for `minAvailable`. `replicas` is the number that the workload will have. */
export function budgetForms(change: Change, replicas: number): Form[] {
  const [edit, other] = change.edits;
  if (edit?.op !== "create" || other !== undefined || replicas < 2) return [asItIs(change)];
  const { maxUnavailable, ...spec } = isMapping(edit.manifest.spec) ? edit.manifest.spec : {};
  if (maxUnavailable !== 1) return [asItIs(change)];
  const minAvailable = replicas - 1;
  const equivalent = {
    ...change,
    summary: `a PodDisruptionBudget with minAvailable ${minAvailable}`,
    edits: [{ ...edit, manifest: { ...edit.manifest, spec: { ...spec, minAvailable } } }],
    caveat: "Change minAvailable together with the number of replicas. It blocks drains unless it is lower.",
  };
  return [change, equivalent].map(asItIs);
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
