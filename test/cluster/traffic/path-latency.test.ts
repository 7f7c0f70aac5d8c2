/** What a request's way costs in time; and that draws which decide nothing are passed over without moving the others. */
import { describe, expect, it } from "vitest";
import { RequestRandom } from "../../../src/cluster/traffic/path-times.js";
import { RandomStreams } from "../../../src/engine/random.js";

describe("the draws of a request", () => {
  it("are those of its address, whatever was passed over before", () => {
    const counted = new RandomStreams("root").counted("latency");
    const draws = new RequestRandom(counted);
    for (const nth of [0, 7]) {
      draws.begin(nth);
      expect(draws.next()).toBe(counted.uniform(nth, 0));
      expect([draws.happens(0), draws.happens(1)]).toEqual([false, true]);
      draws.skip();
      expect(draws.next()).toBe(counted.uniform(nth, 4));
    }
  });

  it("happen as often as their chance says", () => {
    const draws = new RequestRandom(new RandomStreams("root").counted("latency"));
    let happened = 0;
    for (let nth = 0; nth < 10_000; nth++) {
      draws.begin(nth);
      if (draws.happens(0.3)) happened++;
    }
    // Four standard deviations: 4 × √(0.3 × 0.7 / 10,000) = 0.018.
    expect(Math.abs(happened / 10_000 - 0.3)).toBeLessThan(0.018);
  });
});
