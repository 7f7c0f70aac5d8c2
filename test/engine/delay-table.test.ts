import { describe, expect, it } from "vitest";
import { DelayTable } from "../../src/engine/delay-table.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { sampleDelayUs, type Variate } from "../../src/engine/variates.ts";

const VARIATES: readonly Variate[] = [
  ...[0.4, 2.5, 250, 15_000, 3e6, 1e13].flatMap((median) =>
    [0, 1e-9, 0.05, 0.5, 1.3, 4].map(
      (sigma): Variate => ({ kind: "logNormal", mu: Math.log(median), sigma }),
    ),
  ),
  { kind: "uniform", min: -100, max: 900 },
  { kind: "empirical", values: [1, 500, 20_000], weights: [1, 0.001, 1] },
];

describe.each(VARIATES)("DelayTable for %j", (variate) => {
  it("returns the rounded quantiles, including on both sides of a rounding boundary", () => {
    const stream = new RandomStreams("whole").counted("draws");
    const inputs = [0, 1, -1, 2 ** 31 - 1, -(2 ** 31)];
    for (let nth = 0; nth < 2_000; nth++) {
      const bits = stream.bits(nth, 0);
      const us = sampleDelayUs(variate, bits);
      let last = bits >>> 0;
      for (let step = 2 ** 31; step >= 1; step /= 2)
        if (last + step < 2 ** 32 && sampleDelayUs(variate, (last + step) | 0) === us) last += step;
      inputs.push(bits, last | 0, (last + 1) | 0);
    }
    const delays = DelayTable.of(variate);
    expect(inputs.filter((bits) => !Object.is(delays.us(bits), sampleDelayUs(variate, bits)))).toEqual([]);
  });
});
