import { describe, expect, it } from "vitest";
import type { Edit } from "../../../src/remedies/manifests/edits.ts";
import type { Change } from "../../../src/remedies/workloads/candidates.ts";
import { budgetForms, selectorForms } from "../../../src/repository/fixes/chart-forms.ts";

function change(edit: Edit): Change {
  return { summary: "", edits: [edit], workload: "web", question: undefined, restartQuestion: undefined };
}

describe("the forms of a spread constraint", () => {
  const term = (matchLabels: object) => ({
    maxSkew: 1,
    labelSelector: { matchLabels },
    matchLabelKeys: ["hash"],
  });
  const written = (value: readonly object[], old: readonly object[] = []) =>
    selectorForms(
      change({ op: "set", object: "web", path: ["list"], value }),
      { list: old },
      (key) => key === "release",
    ).map(({ written: [edit] }) => edit?.op === "set" && edit.value);

  it("take the labels of the release from the pod, and then leave the selector to the template", () => {
    expect(written([term({ app: "web", release: "web" })]).slice(0, 3)).toEqual([
      [{ ...term({ app: "web" }), matchLabelKeys: ["release", "hash"] }],
      [{ maxSkew: 1, matchLabelKeys: ["hash"] }],
      [{ maxSkew: 1 }],
    ]);
  });

  it("keep an empty selector, without which matchLabelKeys is invalid", () => {
    expect(written([term({ release: "web" })])[0]).toEqual([
      { maxSkew: 1, labelSelector: {}, matchLabelKeys: ["release", "hash"] },
    ]);
  });

  it("change an existing selector only in the second form", () => {
    const old = term({ release: "web" });
    expect(written([old, old], [old]).slice(0, 2)).toMatchObject([
      [old, { matchLabelKeys: ["release", "hash"] }],
      [{ matchLabelKeys: ["release", "hash"] }, { matchLabelKeys: ["release", "hash"] }],
    ]);
  });
});

it.each([
  [1, [{ maxUnavailable: 1 }]],
  [3, [{ maxUnavailable: 1 }, { minAvailable: 2 }]],
])("a budget for %i replicas takes only forms that allow one eviction", (replicas, specs) => {
  const budget = change({
    op: "create",
    object: "a",
    beside: "web",
    manifest: { spec: { maxUnavailable: 1 } },
  });
  const forms = budgetForms(budget, {}, replicas);
  expect(forms.map(({ written: [edit] }) => edit?.op === "create" && edit.manifest.spec)).toEqual(specs);
});

it("an existing budget can keep its minAvailable, with a lower number", () => {
  const edit = { op: "set", object: "a", path: ["spec", "maxUnavailable"], value: 1 } as const;
  const forms = budgetForms(change(edit), { kind: "PodDisruptionBudget", spec: { minAvailable: 3 } }, 3);
  expect(forms[1]?.written).toEqual([{ ...edit, path: ["spec", "minAvailable"], value: 2 }]);
});
