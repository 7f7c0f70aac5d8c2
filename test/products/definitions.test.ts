/** Checks that the definitions of the products do not collide, because none of them can see the others. */
import { describe, expect, it } from "vitest";
import { operatorId } from "../../src/kube/read/operators/operator.ts";
import { KNOWN_PRODUCTS } from "../../src/products/known-products.ts";
import { BUILT_IN_PROFILES } from "../../src/scenario/applications/registry.ts";
import { PRODUCTS, sourcesOf } from "../../tools/docs/products.ts";

const repeated = <Value>(values: readonly Value[]): Value[] =>
  values.filter((value, index) => values.indexOf(value) !== index);

describe("the products", () => {
  it("give each profile its own name and rank", () => {
    expect(repeated(BUILT_IN_PROFILES.map(({ name }) => name))).toEqual([]);
    expect(repeated(BUILT_IN_PROFILES.map(({ rank }) => rank))).toEqual([]);
  });

  it("give each operator its own kind and rank", () => {
    expect(repeated(KNOWN_PRODUCTS.operators.map(operatorId))).toEqual([]);
    expect(repeated(KNOWN_PRODUCTS.operators.map(({ rank }) => rank))).toEqual([]);
  });

  it("describe each other kind once", () => {
    const entries = PRODUCTS.flatMap(({ objects }) => objects.kinds ?? []);
    const hidden = entries.filter((entry) =>
      (entry.kinds ?? ["*"]).some((kind) => KNOWN_PRODUCTS.customKind(entry.group, kind) !== entry),
    );
    expect(hidden).toEqual([]);
  });

  it("list no field as text that another operator lists as a number or a mapping, which would drop the text", () => {
    const { text, other } = KNOWN_PRODUCTS.operatorFields;
    expect([...text.intersection(other)]).toEqual([]);
  });

  it("say once which Secrets a kind creates, and how it names its store", () => {
    expect(repeated(PRODUCTS.flatMap(({ objects }) => Object.keys(objects.createdSecrets ?? {})))).toEqual(
      [],
    );
    const referring = KNOWN_PRODUCTS.storeReferences.flatMap(({ group, kinds }) =>
      kinds.map((kind) => `${kind}.${group}`),
    );
    expect(repeated(referring)).toEqual([]);
  });

  it("name their sources", () => {
    expect(PRODUCTS.filter((product) => sourcesOf(product).length === 0).map(({ name }) => name)).toEqual([]);
  });
});
