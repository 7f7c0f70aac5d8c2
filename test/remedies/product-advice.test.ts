import { beforeEach, expect, it, vi } from "vitest";
import type { Root } from "../../src/outages/diagnosis/types.ts";
import { ADVICE_BY_PRODUCT } from "../../src/products/lists/advice.ts";
import { adviceFor, needsFor } from "../../src/remedies/list/list.ts";
import type { ProductAdvice } from "../../src/remedies/list/product-advice.ts";

const EXAMPLE: ProductAdvice = {
  roots: {
    lostApiEndpoint: (_, { kind }) =>
      kind === "statefulset" ? { fix: "failsafe", text: "switch on the example's failsafe" } : undefined,
  },
};

beforeEach(() => {
  const replaced = vi.spyOn(ADVICE_BY_PRODUCT, "nginx", "get").mockReturnValue(EXAMPLE);
  return () => replaced.mockRestore();
});

const chain: Root[] = [{ kind: "lostApiEndpoint", node: "master-1" }];

it("replaces the remedies of a root with those of a product that recognises the diagnosis", () => {
  const diagnosis = { object: "statefulset/shop/db", chain, field: undefined };
  expect(adviceFor(diagnosis)).toBe("switch on the example's failsafe");
  expect(needsFor(diagnosis).map(({ fix }) => fix)).toEqual(["failsafe"]);
});

it("keeps the generic remedies if no product recognises the diagnosis", () => {
  const diagnosis = { object: "deployment/shop/web", chain, field: undefined };
  expect(needsFor(diagnosis).map(({ fix }) => fix)).toEqual(["apiLoadBalancer"]);
});
