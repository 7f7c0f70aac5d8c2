import { expect, it } from "vitest";
import type { DesignPlan } from "../../src/capacity/designs/plan-designs.ts";
import type { RatedDesign } from "../../src/capacity/designs/search.ts";
import { changedObjectiveText, monthlyPriceText } from "../../src/report/designs/words.ts";
import { partly } from "../hand-made.ts";

const design = (layout: "witness" | "stretched", count: number) =>
  partly<RatedDesign>({ design: { layout }, price: 1, nodes: { standing: { app: count } } });
const PLAN = partly<DesignPlan>({
  basis: { currency: "EUR", model: {} },
  shown: [{ assessment: design("witness", 4) }, { assessment: design("stretched", 6) }],
});

it.each([
  [6, /730 a month$/],
  [0, /730 a month$/],
  [9, /730 a month, with 9 nodes instead of the table's 6$/],
])("words the price of a listed design with %i nodes as %s", (count, text) => {
  expect(monthlyPriceText(design("stretched", count), PLAN)).toMatch(text);
});

it.each([
  ["rto", 10.2, "≤ 11s, "],
  ["rpo", 0.1232, "≤ 130ms, "],
  ["latencyP99", 0.12301, "≤ 124ms$"],
  ["latencyP99", 1.232, "≤ 1.24s$"],
])("rounds up a bound on %s that a design reaches with %d", (metric, value, text) => {
  expect(changedObjectiveText({ metric, of: "*", atMost: 0 }, value, PLAN)).toMatch(new RegExp(text));
});

it("rounds a bound up even if the design only just exceeds a whole second", () => {
  expect(changedObjectiveText({ metric: "rto", of: "*", atMost: 0 }, 10.04, PLAN)).toContain("≤ 11s");
});
