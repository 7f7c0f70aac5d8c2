import { describe, expect, it } from "vitest";
import { currencyOf, shownFields, summaryOf, withConfirmed } from "../../../src/app/web/values/entries.ts";
import type { ValueField } from "../../../src/app/web/values/fields.ts";

function field(id: string, text: string, more: Partial<ValueField> = {}): ValueField {
  const row = { section: "Timers", group: "Timers", table: "", subject: "", owner: "", help: "" } as const;
  return {
    ...row,
    id,
    label: id,
    text,
    unit: "seconds",
    isPlaceholder: true,
    isOptional: false,
    places: [],
    ...more,
  };
}

describe("the entries of the form", () => {
  it("confirms a group's placeholders, and takes that back without losing a changed value", () => {
    const fields = [field("a", "1"), field("b", "2"), field("own", "3", { isPlaceholder: false })];
    const confirmed = withConfirmed({ b: "9", other: "4" }, fields, true);
    expect(confirmed).toEqual({ a: "1", b: "9", other: "4" });
    expect(withConfirmed(confirmed, fields, false)).toEqual({ b: "9", other: "4" });
  });

  it("hides a field while the one that it follows has a text", () => {
    const fields = [field("timeout", ""), field("slow", "3", { follows: "timeout" })];
    expect([{}, { timeout: "5" }].map((entries) => shownFields(fields, entries).length)).toEqual([2, 1]);
  });

  it("sums up a fold with the typed units and the currency", () => {
    const fields = [field("TTL", "45"), field("lag", "2"), field("price", "0.2", { unit: "per hour" })];
    const currency = currencyOf([field("currency", "")], { currency: "eur" });
    expect(summaryOf(fields, { lag: "1m" }, currency)).toBe("TTL: 45 seconds · lag: 1m · price: 0.2 EUR/h");
  });
});
