/**
 * Calculates where the replicas of Kafka's partitions are, in the limit of many partitions. StripedReplicaPlacer takes
 * one broker from each rack in turn, skips the racks that have none left, and keeps shuffling both lists. Every rack
 * therefore gets a replica in each full round, and the last round and the brokers within a rack are uniform samples.
 *
 * The caller gives the same number to all brokers that it need not tell apart, which keeps the result short.
 */
import { rollup, sum } from "d3-array";
import { assert } from "../../../base/assert.ts";

export interface ReplicaSet {
  /** The kind of each replica's broker, in ascending order. */
  readonly kinds: readonly number[];
  readonly fraction: number;
}

const EMPTY: readonly ReplicaSet[] = [{ kinds: [], fraction: 1 }];

/** `racks` has the kind of each broker of each rack. Without rack awareness, all brokers are in one rack. */
export function replicaSets(racks: readonly (readonly number[])[], factor: number): ReplicaSet[] {
  const placedIn = (rounds: number): number => sum(racks, ({ length }) => Math.min(length, rounds));
  assert(placedIn(factor) >= factor, "each replica has a broker of its own");
  let fullRounds = 0;
  while (placedIn(fullRounds + 1) < factor) fullRounds++;
  let sizeMax = factor - placedIn(fullRounds);
  let sets = EMPTY;
  for (const rack of racks) {
    const count = Math.min(rack.length, fullRounds);
    const choices = [...samples(rack, count), ...samples(rack, count + 1)];
    sizeMax += count;
    const extended = sets.flatMap((set) => choices.map((choice) => joined(set, choice)));
    sets = merged(extended.filter(({ kinds }) => kinds.length <= sizeMax));
  }
  const complete = sets.filter(({ kinds }) => kinds.length === factor);
  const total = sum(complete, ({ fraction }) => fraction);
  return complete.map(({ kinds, fraction }) => ({ kinds, fraction: fraction / total }));
}

/** Returns the samples without replacement. There are none if the rack has too few brokers. */
function samples(rack: readonly number[], count: number): readonly ReplicaSet[] {
  if (count === 0) return EMPTY;
  const sizes = rollup(
    rack,
    ({ length }) => length,
    (kind) => kind,
  );
  const extended = samples(rack, count - 1).flatMap((set) =>
    [...sizes].flatMap(([kind, size]) => {
      const left = size - set.kinds.filter((one) => one === kind).length;
      return left === 0 ? [] : joined(set, { kinds: [kind], fraction: left / (rack.length - count + 1) });
    }),
  );
  return merged(extended);
}

function joined(a: ReplicaSet, b: ReplicaSet): ReplicaSet {
  return { kinds: [...a.kinds, ...b.kinds].sort((x, y) => x - y), fraction: a.fraction * b.fraction };
}

function merged(sets: readonly ReplicaSet[]): ReplicaSet[] {
  const byKinds = new Map<string, ReplicaSet>();
  for (const { kinds, fraction } of sets) {
    const key = kinds.join();
    byKinds.set(key, { kinds, fraction: fraction + (byKinds.get(key)?.fraction ?? 0) });
  }
  return [...byKinds.values()];
}
