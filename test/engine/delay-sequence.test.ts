import { describe, expect, it } from "vitest";
import { DelaySequence } from "../../src/engine/delay-sequence.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { quantile, type Variate } from "../../src/engine/variates.ts";

const VARIATES: readonly Variate[] = [
  { kind: "logNormal", mu: 7, sigma: 0.5 },
  { kind: "uniform", min: -100, max: 900 },
  { kind: "exponential", mean: 2 ** 33 },
];

describe("DelaySequence", () => {
  it("returns the quantile of each random number even when the distribution changes", () => {
    const streams = new RandomStreams("delays");
    const [stream, random] = [streams.counted("line"), streams.stream("changes")];
    const sequence = new DelaySequence((nth) => stream.bits(nth, 3));
    for (let nth = 0; nth < 5_000;) {
      const variate = VARIATES[random.below(VARIATES.length)] as Variate;
      for (let remaining = random.below(100); remaining > 0; remaining--, nth++)
        expect(sequence.nextUs(variate)).toBe(
          Math.max(0, Math.round(quantile(variate, stream.uniform(nth, 3)))),
        );
    }
  });
});
