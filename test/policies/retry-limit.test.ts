import { describe, expect, it } from "vitest";
import { RetryLimit } from "../../src/policies/framework/retry-limit.ts";

function poll(stepUs: number, aheadUs: readonly number[], passesPerJob = Number.POSITIVE_INFINITY): void {
  const limit = new RetryLimit();
  for (let pass = 1; pass <= 100_000; pass++) {
    if (pass % passesPerJob === 0) limit.reset();
    for (const us of aheadUs) limit.count(pass * stepUs, pass * stepUs + us);
  }
}

describe("a policy's retries", () => {
  it.each([1, 60])("are stopped if they are always %i µs ahead", (us) => {
    expect(() => poll(us, [60e6, us])).toThrow(`only ${us} µs ahead`);
  });

  it.each([
    ["are a millisecond apart", () => poll(1000, [1000])],
    ["are asked for in one pass", () => poll(0, [1])],
    ["have pauses between them", () => poll(1e6, [1])],
    ["start jobs", () => poll(1, [1], 4000)],
  ])("go on if they %s", (_, run) => {
    expect(run).not.toThrow();
  });
});
