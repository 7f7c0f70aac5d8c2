/** How Linux shares flows among next hops of equal cost, and which flows move when the next hops change. A flow is a point in [0, 1). */

/** Default hashing: equal slices in the order of the next hops. */
export function nextHop<Door>(doors: readonly Door[], flow: number): Door | undefined {
  return doors[Math.floor(flow * doors.length)];
}

/** A resilient group: buckets that stay with their door. */
export function fillBuckets<Door>(doors: readonly Door[], count: number): Door[] {
  return Array.from(
    { length: doors.length === 0 ? 0 : count },
    (_, bucket) => doors[bucket % doors.length] as Door,
  );
}

/**
 * The buckets after the doors changed. Those of a door that left go to the others in turn; a door that came takes its share, but only of
 * buckets that `idle` for the group's timer.
 */
export function rebalance<Door>(
  buckets: readonly Door[],
  doors: readonly Door[],
  idle: (bucket: number) => boolean,
): Door[] {
  const held = new Map(doors.map((door) => [door, 0]));
  for (const door of buckets) if (held.has(door)) held.set(door, (held.get(door) ?? 0) + 1);
  const fair = buckets.length / doors.length;
  const poorest = () => doors.reduce((a, b) => ((held.get(b) ?? 0) < (held.get(a) ?? 0) ? b : a));
  return buckets.map((door, bucket) => {
    const holds = held.get(door);
    if (holds !== undefined && (holds <= fair || !idle(bucket))) return door;
    const taker = poorest();
    if (holds !== undefined) held.set(door, holds - 1);
    held.set(taker, (held.get(taker) ?? 0) + 1);
    return taker;
  });
}
