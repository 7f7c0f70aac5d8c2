/** The rules that every file of src/simplifications follows. */

import { inspect } from "node:util";
import { describe, expect, it } from "vitest";
import { SIMPLIFICATION_NAMES } from "../../src/base/simplification-names.ts";
import { WARNINGS } from "../../src/base/warnings.ts";
import { SIMPLIFICATIONS } from "../../src/simplifications/lists/definitions.ts";
import { app, company } from "../outages/company.ts";
import { pod } from "../scenario/evidence/objects.ts";

const ALL = Object.values(SIMPLIFICATIONS);

const repeatedIn = <Item>(items: readonly Item[]): Item[] =>
  items.filter((item, index) => items.indexOf(item) !== index);

describe("the simplifications", () => {
  it("are each in the file with their name", () => {
    expect(ALL.map(({ name }) => name)).toEqual(Object.keys(SIMPLIFICATIONS));
  });

  it("are listed by their ranks, of which no two are the same", () => {
    expect(ALL.toSorted((a, b) => a.rank - b.rank).map(({ name }) => name)).toEqual(SIMPLIFICATION_NAMES);
    expect(repeatedIn(ALL.map(({ rank }) => rank))).toEqual([]);
    expect(repeatedIn(ALL.flatMap(({ doubt }) => doubt?.rank ?? []))).toEqual([]);
  });

  it("declare each kind of warning once", () => {
    const kinds = [WARNINGS, ...ALL.map(({ warnings = {} }) => warnings)].flatMap(Object.keys);
    expect(repeatedIn(kinds)).toEqual([]);
  });
});

describe("evidence", () => {
  const web = app("web", 1, { pod: pod("web", { CART_URL: "http://cart", RATES_URL: "http://rates" }) });

  it("is plain data beside the model", () => {
    const { model, evidence } = company(1, [...web, ...app("rates", 1)]);
    expect(evidence?.unlistedCall).toHaveLength(1);
    expect(JSON.parse(JSON.stringify(evidence))).toEqual(evidence);
    expect(inspect(model, { depth: null })).not.toContain("does not need");
  });

  it("keeps its id in a scenario that has more of it", () => {
    const idsWith = (...callees: string[]) =>
      company(1, [...web, ...callees.flatMap((name) => app(name, 1))]).evidence?.unlistedCall?.map(
        ({ id }) => id,
      );
    expect(idsWith("cart", "rates")).toEqual([idsWith("cart"), idsWith("rates")].flat());
    expect(idsWith("cart")).not.toEqual(idsWith("rates"));
  });
});
