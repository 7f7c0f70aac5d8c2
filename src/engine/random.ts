/**
 * The only source of randomness in a simulation. Every random number comes from a stream whose name (its
 * address) gives the purpose and the entity, never from a shared sequence.
 * `streams.stream("kubelet-start/web-3")` yields the same numbers whatever else happens, so all policies in
 * one replication see the same arrivals and failures (common random numbers).
 *
 * Renaming a stream changes its numbers, and so the results. For that reason, streams keep words that the code no longer
 * uses, such as `door` for an entry point. The run's digest keeps them too.
 */
import seedrandom from "seedrandom";
import { avalanche } from "./digest.ts";

/** A named, independent sequence of random numbers. */
export interface RandomStream {
  /** Returns a uniform number in [0, 1) with 32 bits of precision. */
  uniform(): number;
  /** Returns a uniform integer in [0, bound). `bound` must be a positive integer of at most 2^32. */
  below(bound: number): number;
}

/** The random streams of one replication. */
export class RandomStreams {
  readonly #root: string;
  readonly #counted = new Map<string, CounterBasedStream>();
  readonly #sequences = new Set<string>();

  /**
   * `root` is the seed and the replication number, for example `2026-a/3`. It must not include the scheduling
   * policy, so that all policies get the same random numbers.
   */
  constructor(root: string) {
    this.#root = root;
  }

  /** Returns a new stream for `address`. Two calls with the same address yield the same numbers. */
  stream(address: string): RandomStream {
    this.#sequences.add(address);
    return new AleaStream(`${this.#root}/${address}`);
  }

  /** The addresses of the streams whose numbers may have been read. */
  used(): string[] {
    return [
      ...this.#sequences,
      ...[...this.#counted].flatMap(([address, { isUsed }]) => (isUsed ? address : [])),
    ];
  }

  /**
   * Returns a stream whose nth number can be computed without the earlier ones. Use it for numbers that a
   * fast path may skip. Each number is a hash of the counters and of a 64-bit key, which the Alea generator
   * derives from the address. Streams are cached by address, so repeated calls are cheap.
   */
  counted(address: string): CounterBasedStream {
    let stream = this.#counted.get(address);
    if (stream === undefined) {
      const keys = new AleaStream(`${this.#root}/${address}`);
      stream = new CounterBasedStream(keys.below(0x1_0000_0000), keys.below(0x1_0000_0000));
      this.#counted.set(address, stream);
    }
    return stream;
  }
}

class AleaStream implements RandomStream {
  readonly #next: () => number;

  constructor(seed: string) {
    this.#next = seedrandom.alea(seed);
  }

  uniform(): number {
    return this.#next();
  }

  below(bound: number): number {
    return Math.floor(this.#next() * bound);
  }
}

/**
 * Hashes a name to an integer below 2^53. The result identifies an object that has no numeric id in a {@link
 * CounterBasedStream}. Numbering objects in creation order would differ between scheduling policies, but
 * their names do not.
 */
export function entityNumber(name: string): number {
  let low = 0x811c9dc5;
  let high = 0x9747b28c;
  for (let i = 0; i < name.length; i++) {
    low = Math.imul(low ^ name.charCodeAt(i), 0x01000193);
    high = Math.imul(high ^ low, 0x85ebca6b);
  }
  return (avalanche(high) >>> 11) * 0x1_0000_0000 + (avalanche(low) >>> 0);
}

/** Converts a result of {@link CounterBasedStream.bits} to a number in [0, 1). */
export function uniformOf(bits: number): number {
  return (bits >>> 0) / 0x1_0000_0000;
}

/**
 * Random numbers that are computed from the stream's key and up to two counters, so they can be read in any
 * order.
 */
export class CounterBasedStream {
  readonly #key: number;
  readonly #secondKey: number;
  isUsed = false;

  /**
   * The key is two 32-bit words. With only one word, which is XORed into the counter, any two streams would
   * produce the same numbers in a different order.
   */
  constructor(key: number, secondKey: number) {
    this.#key = key | 0;
    this.#secondKey = secondKey | 0;
  }

  /**
   * Returns the uniform number in [0, 1) for the counters (a, b), with 32 bits of precision. The counters
   * must be non-negative integers below 2^53.
   */
  uniform(a: number, b = 0): number {
    return uniformOf(this.bits(a, b));
  }

  /**
   * Returns the random number of {@link uniform} as a signed 32-bit integer, which V8 can pass around without
   * a heap allocation.
   */
  bits(a: number, b: number): number {
    this.isUsed = true;
    let h = avalanche(this.#key ^ (a | 0));
    h = avalanche((h + this.#secondKey + Math.imul(Math.floor(a / 0x1_0000_0000), 0x9e3779b9)) | 0);
    h = avalanche(h ^ (b | 0));
    return avalanche((h + this.#secondKey + Math.imul(Math.floor(b / 0x1_0000_0000) + 1, 0x7f4a7c15)) | 0);
  }
}

/** Returns the items in a random order. */
export function shuffled<Item>(items: readonly Item[], random: RandomStream): Item[] {
  const keyed = items.map((item) => ({ item, key: random.uniform() }));
  return keyed.sort((a, b) => a.key - b.key).map(({ item }) => item);
}
