import { describe, expect, it } from "vitest";
import { CounterBasedStream, RandomStreams } from "../../src/engine/random.ts";
import { inverseLowerGamma } from "../../src/engine/special-functions.ts";
import { gateOrNightly } from "../base/sample-size.ts";

const SAMPLES = 20_000;
const ADDRESSES = gateOrNightly(1, 10);

// The expected first values of one stream. They come from the seedrandom library's `alea("pinned/x")`.
const PINNED_STREAM = [0.725020861485973, 0.6137211546301842, 794];
const PINNED_COUNTED = [0.8752177788410336, 0.8063042466528714, 0.9996732610743493, 0.4219581938814372];

/** Returns the chi-square statistic over equally likely bins, and its critical value at p = 0.0001. */
function chiSquare(numbers: readonly number[], bins: number): { value: number; limit: number } {
  const counts = new Array<number>(bins).fill(0);
  for (const sampleOf of numbers)
    counts[Math.floor(sampleOf * bins)] = (counts[Math.floor(sampleOf * bins)] ?? 0) + 1;
  const expected = numbers.length / bins;
  const value = counts.reduce((sum, count) => sum + (count - expected) ** 2 / expected, 0);
  // The chi-square distribution with k = bins − 1 degrees of freedom is the gamma distribution with shape k/2
  // and scale 2, so the critical value is a gamma quantile.
  return { value, limit: 2 * inverseLowerGamma((bins - 1) / 2, 0.9999) };
}

function correlation(a: readonly number[], b: readonly number[]): number {
  const n = a.length;
  const mean = (xs: readonly number[]) => xs.reduce((s, x) => s + x, 0) / n;
  const [ma, mb] = [mean(a), mean(b)];
  let [ab, aa, bb] = [0, 0, 0];
  for (let i = 0; i < n; i++) {
    const [x, y] = [(a[i] ?? 0) - ma, (b[i] ?? 0) - mb];
    ab += x * y;
    aa += x * x;
    bb += y * y;
  }
  return ab / Math.sqrt(aa * bb);
}

/**
 * The largest correlation that the tests accept between independent samples. It is four standard errors,
 * where one standard error is 1/√n for n samples.
 */
const CORRELATION_LIMIT = 4 / Math.sqrt(SAMPLES);

const take = (next: () => number, n = SAMPLES): number[] => Array.from({ length: n }, next);

const expectUniform = (numbers: readonly number[], what: string): void => {
  const { value, limit } = chiSquare(numbers, 100);
  expect(value, what).toBeLessThan(limit);
  expect(Math.min(...numbers), what).toBeGreaterThanOrEqual(0);
  expect(Math.max(...numbers), what).toBeLessThan(1);
};

describe("random streams", () => {
  const streams = new RandomStreams("a study/0");

  it("give the same numbers for the same address, regardless of other streams", () => {
    const original = streams.stream("kubelet-start/web-3");
    const first = take(() => original.uniform(), 5);
    streams.stream("another").uniform();
    const second = streams.stream("kubelet-start/web-3");
    expect([second.uniform(), second.uniform()]).toEqual(first.slice(0, 2));
    expect(new RandomStreams("a study/0").stream("kubelet-start/web-3").uniform()).toBe(first[0]);
  });

  it("match pinned values of seedrandom's alea, so that seeds keep their meaning", () => {
    const stream = new RandomStreams("pinned").stream("x");
    expect([stream.uniform(), stream.uniform(), stream.below(1_000)]).toEqual(PINNED_STREAM);
    const numbers = new RandomStreams("pinned").counted("x");
    expect([
      numbers.uniform(0),
      numbers.uniform(1),
      numbers.uniform(0, 1),
      numbers.uniform(2 ** 40, 3),
    ]).toEqual(PINNED_COUNTED);
  });

  it("are uniform, and uncorrelated both serially and between similar addresses", () => {
    for (let i = 0; i < ADDRESSES; i++) {
      const stream = streams.stream(`arrival/web-${i}`);
      const neighbour = streams.stream(`arrival/web-${i + 1}`);
      const numbers = take(() => stream.uniform());
      expectUniform(numbers, `stream ${i}`);
      expect(Math.abs(correlation(numbers.slice(1), numbers.slice(0, -1)))).toBeLessThan(
        CORRELATION_LIMIT * 1.01,
      );
      expect(
        Math.abs(
          correlation(
            numbers,
            take(() => neighbour.uniform()),
          ),
        ),
      ).toBeLessThan(CORRELATION_LIMIT);
    }
  });

  it("have uniform first values across addresses and replications", () => {
    expectUniform(take(indexed((i) => streams.stream(`pod/web/${i}/start`).uniform())), "by address");
    expectUniform(
      take(indexed((i) => new RandomStreams(`study/${i}`).stream("fault").uniform())),
      "by replication",
    );
  });

  it("return uniformly distributed integers below a bound", () => {
    const stream = streams.stream("dice");
    const { value, limit } = chiSquare(
      take(() => (stream.below(6) + 0.5) / 6),
      6,
    );
    expect(value).toBeLessThan(limit);
  });
});

describe("counter-based streams", () => {
  const streams = new RandomStreams("a study/0");

  it("depend only on the address and the counters", () => {
    const numbers = streams.counted("raft/member-1");
    const backwards = [9, 8, 7].map((n) => numbers.uniform(n, 2));
    expect(
      [7, 8, 9].map((n) => new RandomStreams("a study/0").counted("raft/member-1").uniform(n, 2)),
    ).toEqual(backwards.reverse());
    expect(streams.counted("raft/member-1")).toBe(numbers);
    expect(new RandomStreams("a study/1").counted("raft/member-1").uniform(7, 2)).not.toBe(backwards[0]);
  });

  it("are uniform along both counters, beyond 32 bits, and across addresses", () => {
    for (let i = 0; i < ADDRESSES; i++) {
      const numbers = streams.counted(`heartbeat/node-${i}`);
      expectUniform(take(indexed((n) => numbers.uniform(n))), `first counter of ${i}`);
      expectUniform(take(indexed((n) => numbers.uniform(i, n))), `second counter of ${i}`);
      expectUniform(
        take(indexed((n) => numbers.uniform(n * 1_000_000 + 2 ** 33, n))),
        `large counters of ${i}`,
      );
      expectUniform(take(indexed((n) => numbers.uniform(n * 2 ** 32))), `high words of ${i}`);
    }
    expectUniform(take(indexed((n) => streams.counted(`node/${n}`).uniform(0))), "by address");
  });

  it("are uncorrelated between successive counters, swapped counters and addresses", () => {
    for (let i = 0; i < ADDRESSES; i++) {
      const numbers = streams.counted(`heartbeat/node-${i}`);
      const other = streams.counted(`heartbeat/node-${i + 1}`);
      const a = take(indexed((n) => numbers.uniform(n)));
      for (const [what, b] of [
        ["next counter", take(indexed((n) => numbers.uniform(n + 1)))],
        ["other address", take(indexed((n) => other.uniform(n)))],
        ["second counter", take(indexed((n) => numbers.uniform(0, n)))],
        ["one more", take(indexed((n) => numbers.uniform(n, 1)))],
      ] as const) {
        expect(Math.abs(correlation(a, b)), `${what} of ${i}`).toBeLessThan(CORRELATION_LIMIT);
      }
    }
  });

  it("give pairs of successive values that are uniform over the unit square", () => {
    const numbers = streams.counted("pairs");
    const pairs = take(
      indexed((n) => (Math.floor(numbers.uniform(2 * n) * 10) + numbers.uniform(2 * n + 1)) / 10),
    );
    expectUniform(pairs, "pairs");
  });

  it("do not give permutations of one sequence for similar keys", () => {
    // This guards against a weak generator that only XORs its key into the counter. In such a generator, key
    // 5 at counter 0 would give the same number as key 4 at counter 1.
    const a = new Set(
      take(
        indexed((n) => new CounterBasedStream(4, 77).uniform(n)),
        4_096,
      ),
    );
    const shared = take(
      indexed((n) => new CounterBasedStream(5, 78).uniform(n)),
      4_096,
    ).filter((sampleOf) => a.has(sampleOf));
    expect(shared.length).toBeLessThan(4);
  });
});

function indexed(sampleOf: (index: number) => number): () => number {
  let index = 0;
  return () => sampleOf(index++);
}
