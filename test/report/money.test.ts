import { describe, expect, it } from "vitest";
import type { PlanPool } from "../../src/capacity/pools.ts";
import { moneyOf } from "../../src/report/plan/money.ts";

function money(currency: string, priced: PlanPool["priced"] = "hourly") {
  return moneyOf({ currency, pools: [{ name: "a/b", group: "b", min: 0, max: 9, price: 1, priced }] });
}

describe("the costs of a plan", () => {
  it("have the symbol or the code of their currency, and none if it is unknown", () => {
    const amounts = ["USD", "€", "CHF", ""].map((currency) => money(currency).amount(5.76));
    expect(amounts).toEqual(["$4,205", "€4,205", "CHF 4,205", "4,205"]);
  });

  it("differ by the difference of the figures that are shown", () => {
    // 1,261.44 and 840.96 a month differ by 420.48, but are shown as 1,261 and 841.
    expect(money("$").text(1.728, 1.152)).toBe("$420 a month");
    // 1,261.51 and 841.03 differ by 420.48 too, but are shown as 1,262 and 841.
    expect(money("$").text(1.7281, 1.1521)).toBe("$421 a month");
  });

  it("have no period if the prices are relative, and are nodes if there are no prices", () => {
    expect([money("", "relative").text(3.1), money("EUR", "none").text(3)]).toEqual(["3.1", "3 nodes"]);
  });
});
