import { describe, expect, it } from "vitest";
import { evaluate } from "../../../tools/validation/etcd/evaluate.ts";
import type { Rule, Statistic } from "../../../tools/validation/etcd/statistic.ts";

/** Simulated times: 1000, 1001, …, 1999 ms. */
const SPREAD = Array.from({ length: 1000 }, (_, index) => 1000 + index);

function statistic(rule: Rule, measured: readonly (number | null)[], name = "it"): Statistic {
  return { name, rule, measured };
}

function verdicts(rule: Rule, measured: readonly (number | null)[], simulated: readonly (number | null)[]) {
  const [evaluated] = evaluate([statistic(rule, measured)], { it: [...simulated] }, "test");
  return evaluated?.checks.map(({ figure, pass }) => `${figure} ${pass ? "passes" : "fails"}`) ?? [];
}

describe("a measured statistic", () => {
  it("passes if it lies in the band of simulated resamples of the same size", () => {
    // The simulated values are uniform over a range of 1000, so their standard deviation is 288.7 and that of
    // a mean of 25 is 57.7. The band for 99 % of the means is therefore 1499.5 ± 2.576 × 57.7, or about 1351
    // to 1648.
    const [evaluated] = evaluate(
      [
        statistic(
          "time",
          Array.from({ length: 25 }, (_, index) => 1060 + 40 * index),
        ),
      ],
      { it: SPREAD },
      "test",
    );
    const mean = evaluated?.checks.find(({ figure }) => figure === "mean");
    expect(mean?.measured).toBe(1540);
    expect(Math.abs((mean?.low ?? 0) - 1351)).toBeLessThan(12);
    expect(Math.abs((mean?.high ?? 0) - 1648)).toBeLessThan(12);
    expect(mean?.pass).toBe(true);
    expect(mean?.p).toBeGreaterThan(0.4);
  });

  it("fails if a simulated sample of the same size would rarely give its value", () => {
    expect(verdicts("time", new Array(25).fill(1800), SPREAD)).toEqual(["mean fails", "median fails"]);
  });

  it("has a wider band when it has fewer trials", () => {
    expect(verdicts("time", [1800], SPREAD)).toEqual(["mean passes", "median passes"]);
  });

  it("is also compared by the fraction of trials in which the event occurred, if some had none", () => {
    const half = SPREAD.map((value, index) => (index % 2 === 0 ? value : null));
    expect(verdicts("time", [1400, 1500, null, 1600, null, 1500], half)).toContain("share passes");
    expect(verdicts("time", new Array(20).fill(null), half)).toEqual(["share fails"]);
    expect(verdicts("time", new Array(20).fill(null), [null, null])).toEqual(["share passes"]);
  });

  it("fails if it has no simulated values", () => {
    expect(verdicts("time", [1, 2], [])).toEqual(["mean fails"]);
  });

  it("gets the same verdict every time", () => {
    const one = evaluate([statistic("time", [1100, 1900])], { it: SPREAD }, "test");
    expect(evaluate([statistic("time", [1100, 1900])], { it: SPREAD }, "test")).toEqual(one);
  });
});

describe("a latency", () => {
  const simulated = Array.from({ length: 200 }, (_, index) => 4 + index / 1000);

  it("may differ by 1 ms or 10%, which the report notes", () => {
    expect(verdicts("latency", new Array(60).fill(5.05), simulated)).toEqual(["median passes"]);
    expect(verdicts("latency", new Array(60).fill(5.3), simulated)).toEqual(["median fails"]);
    expect(
      verdicts(
        "latency",
        new Array(60).fill(33),
        simulated.map((ms) => ms + 32),
      ),
    ).toEqual(["median passes"]);
    const [evaluated] = evaluate([statistic("latency", new Array(60).fill(5.05))], { it: simulated }, "test");
    expect(evaluated?.checks[0]?.note).toBe("within 10 % or 1 ms");
  });
});

describe("a count", () => {
  const simulated = Array.from({ length: 100 }, (_, index) => 15 + (index % 3));

  it("is compared by its mean, minimum and maximum", () => {
    expect(verdicts("count", [15, 16, 17], simulated)).toEqual(["mean passes", "min passes", "max passes"]);
    expect(verdicts("count", [15, 16, 18], simulated)).toContain("max fails");
    expect(verdicts("count", [1, 1, 1], simulated)).toEqual(["mean fails", "min fails", "max fails"]);
  });
});

describe("an invariant", () => {
  const invariant: Rule = { description: "never", min: 0, max: 0 };

  it("must hold in every measured and simulated trial", () => {
    expect(verdicts(invariant, [0, 0], [0, 0, 0])).toEqual(["law passes"]);
    expect(verdicts(invariant, [0, 1], [0, 0, 0])).toEqual(["law fails"]);
    expect(verdicts(invariant, [0, 0], [0, 2, 0])).toEqual(["law fails"]);
  });
});
