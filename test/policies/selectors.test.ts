import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { LabelSelectorRequirement } from "../../src/kube/api/metadata.ts";
import {
  compileLabelSelector,
  compileMatchLabels,
  labelText,
  neededLabels,
} from "../../src/kube/api/selectors.ts";
import { type Taint, type Toleration, toleratesTaint } from "../../src/kube/api/tolerations.ts";

describe("a label selector", () => {
  const labels = { app: "web", tier: "front" };

  it.each<[LabelSelectorRequirement["operator"], string, string[], boolean]>([
    ["In", "app", ["db", "web"], true],
    ["In", "app", ["db"], false],
    ["In", "missing", ["web"], false],
    ["NotIn", "app", ["db"], true],
    ["NotIn", "app", ["web"], false],
    ["NotIn", "missing", ["web"], true],
    ["Exists", "app", [], true],
    ["Exists", "missing", [], false],
    ["DoesNotExist", "missing", [], true],
    ["DoesNotExist", "app", [], false],
    // A requirement that the API server would reject matches nothing.
    ["In", "app", [], false],
    ["NotIn", "missing", [], false],
    ["Exists", "app", ["web"], false],
    ["DoesNotExist", "missing", ["web"], false],
  ])("%s %s [%s] is %s", (operator, key, values, expected) => {
    const matches = compileLabelSelector({ matchLabels: {}, matchExpressions: [{ key, operator, values }] });
    expect(matches(labels)).toBe(expected);
  });

  it("matches only label sets that contain the labels it reports as needed", async () => {
    const key = fc.constantFrom("app", "tier");
    const value = fc.constantFrom("a", "b");
    const values = fc.array(value, { maxLength: 2 });
    const operator = fc.constantFrom("In", "NotIn", "Exists", "DoesNotExist");
    const selector = fc.record({
      matchLabels: fc.dictionary(key, value),
      matchExpressions: fc.array(fc.record({ key, operator, values }), { maxLength: 2 }),
    });
    let needing = 0;
    await fc.assert(
      fc.property(selector, fc.dictionary(key, value), (labelSelector, has) => {
        const matches = compileLabelSelector(labelSelector);
        const needed = neededLabels(matches);
        needing += needed.length;
        const texts = Object.entries(has).map(([name, text]) => labelText(name, text));
        if (matches(has)) expect(texts).toEqual(expect.arrayContaining([...needed]));
      }),
      { seed: 7, numRuns: 500 },
    );
    expect(needing).toBeGreaterThan(100);
  });

  it("matches everything when empty, and nothing when absent", () => {
    expect(compileLabelSelector({ matchLabels: {}, matchExpressions: [] })({})).toBe(true);
    expect(compileLabelSelector(undefined)(labels)).toBe(false);
  });

  it("requires all its labels and all its expressions", () => {
    const matches = compileLabelSelector({
      matchLabels: { app: "web", tier: "front" },
      matchExpressions: [{ key: "canary", operator: "DoesNotExist", values: [] }],
    });
    expect([labels, { app: "web" }, { ...labels, canary: "yes" }].map(matches)).toEqual([true, false, false]);
  });

  it("does not treat inherited object properties as labels", () => {
    expect(compileMatchLabels({ toString: "x" })({})).toBe(false);
    const exists = compileLabelSelector({
      matchLabels: {},
      matchExpressions: [{ key: "constructor", operator: "Exists", values: [] }],
    });
    expect(exists({})).toBe(false);
  });
});

describe("a toleration", () => {
  const taint: Taint = { key: "dedicated", value: "data", effect: "NoSchedule" };
  const equal: Toleration = { key: "dedicated", operator: "Equal", value: "data", effect: "NoSchedule" };

  it.each<[string, Partial<Toleration>, boolean]>([
    ["equal in key, value and effect", {}, true],
    ["with another value", { value: "web" }, false],
    ["with the operator Exists", { operator: "Exists", value: "" }, true],
    ["for every effect", { effect: "" }, true],
    ["for another effect", { effect: "NoExecute" }, false],
    ["for another key", { key: "other" }, false],
    ["for everything", { key: "", operator: "Exists", value: "", effect: "" }, true],
    ["without a key and with the same value", { key: "" }, true],
    ["without a key and with another value", { key: "", value: "web" }, false],
    ["for a limited time", { tolerationSeconds: 5 }, true],
  ])("%s", (_, change, expected) => {
    expect(toleratesTaint({ ...equal, ...change }, taint)).toBe(expected);
  });
});
