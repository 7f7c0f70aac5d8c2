/**
 * Tests the random numbers used to sample a request's latency, including that skipping one does not shift the
 * others.
 */
import { describe, expect, it } from "vitest";
import { RequestRandom } from "../../../src/cluster/traffic/path-times.ts";
import { RandomStreams } from "../../../src/engine/random.ts";

describe("the random numbers of a request", () => {
  it("depend only on the request and their position, regardless of earlier skips", () => {
    const counted = new RandomStreams("root").counted("latency");
    const random = new RequestRandom(counted);
    for (const request of [0, 7]) {
      random.begin(request);
      expect(random.next()).toBe(counted.uniform(request, 0));
      expect([random.happens(0), random.happens(1)]).toEqual([false, true]);
      random.skip();
      expect(random.next()).toBe(counted.uniform(request, 4));
    }
  });

  it("make events happen with the given probability", () => {
    const random = new RequestRandom(new RandomStreams("root").counted("latency"));
    let happened = 0;
    for (let request = 0; request < 10_000; request++) {
      random.begin(request);
      if (random.happens(0.3)) happened++;
    }
    // The tolerance is four standard deviations of the observed fraction, which for 10,000 trials with
    // probability 0.3 is 4 × √(0.3 × 0.7 / 10,000) = 0.018.
    expect(Math.abs(happened / 10_000 - 0.3)).toBeLessThan(0.018);
  });
});
