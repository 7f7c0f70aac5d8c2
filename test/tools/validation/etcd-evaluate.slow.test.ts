import { describe, expect, it } from "vitest";
import { evaluate } from "../../../tools/validation/etcd/evaluate.ts";
import type { Rule, Statistic } from "../../../tools/validation/etcd/statistic.ts";

/** Simulated times: 1000, 1001, …, 1999 ms. */
const SPREAD = Array.from({ length: 1000 }, (_, index) => 1000 + index);

function statistic(rule: Rule, measured: readonly (number | null)[], name = "it"): Statistic {
  return { name, rule, measured };
}

describe("multiple statistics in one file", () => {
  /**
   * The test makes 240 comparisons (20 files, 6 statistics, mean and median), each against a 99 % band.
   * Without the correction for multiple comparisons, two or three would be expected to fail by chance.
   */
  it("are evaluated together, so that a correct model rarely fails", () => {
    let failed = 0;
    const files = 20;
    for (let file = 0; file < files; file++) {
      const statistics = Array.from({ length: 6 }, (_, index) => {
        const measured = Array.from(
          { length: 8 },
          (_, k) => SPREAD[(file * 7919 + index * 104_729 + k * k * 31 + k * 613) % 1000] ?? 0,
        );
        return statistic("time", measured, `figure ${index}`);
      });
      const simulated = Object.fromEntries(statistics.map(({ name }) => [name, SPREAD]));
      const checks = evaluate(statistics, simulated, `file ${file}`).flatMap((one) => one.checks);
      if (checks.some(({ pass }) => !pass)) failed++;
    }
    expect(failed).toBeLessThan(3);
  }, 60_000);

  it("still reveal a single wrong statistic", () => {
    const statistics = Array.from({ length: 20 }, (_, index) =>
      statistic(
        "time",
        index === 7 ? new Array(20).fill(1850) : [1300, 1500, 1700, 1400, 1600],
        `figure ${index}`,
      ),
    );
    const simulated = Object.fromEntries(statistics.map(({ name }) => [name, SPREAD]));
    const failed = evaluate(statistics, simulated, "test").filter(({ checks }) =>
      checks.some(({ pass }) => !pass),
    );
    expect(failed.map(({ name }) => name)).toEqual(["figure 7"]);
  }, 60_000);
});
