import { describe, expect, it } from "vitest";
import { DelaySequence } from "../../src/engine/delay-sequence.js";
import { RandomStreams } from "../../src/engine/random.js";
import { quantile, type Variate } from "../../src/engine/variates.js";

const VARIATES: readonly Variate[] = [
  { kind: "logNormal", mu: 7, sigma: 0.5 },
  { kind: "uniform", min: -100, max: 900 },
  { kind: "exponential", mean: 2 ** 33 },
];

describe("a sequence of delays", () => {
  it("gives each number the quantile of its own draw, whenever the variate changes", () => {
    const streams = new RandomStreams("delays");
    const [draws, chance] = [streams.counted("line"), streams.stream("changes")];
    const sequence = new DelaySequence((nth) => draws.bits(nth, 3));
    for (let nth = 0; nth < 5_000; ) {
      const variate = VARIATES[chance.below(VARIATES.length)] as Variate;
      for (let left = chance.below(100); left > 0; left--, nth++)
        expect(sequence.nextUs(variate)).toBe(
          Math.max(0, Math.round(quantile(variate, draws.uniform(nth, 3)))),
        );
    }
  });
});
