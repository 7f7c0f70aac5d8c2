/**
 * When an ECMP next hop is added or removed, rehashing also breaks some connections through the other next
 * hops. This module compares the recorded and simulated fraction of such connections.
 */

import type { RandomSource } from "./client.ts";
import type { EntryPointCheck } from "./evaluate.ts";
import type { EntryPointCase } from "./recording.ts";
import { fillBuckets, nextHop, rebalance } from "./rules/ecmp.ts";

/**
 * The allowed difference between the recorded and simulated fraction of broken connections. The fraction
 * varies with the connections' hashes.
 */
const SLACK = 0.1;

/**
 * Returns one check for each next hop that was added or removed, because the result depends on that hop's
 * position in the route.
 */
export function checkFlows(
  recorded: EntryPointCase,
  trials: number,
  random: RandomSource,
): EntryPointCheck[] {
  const changed = [...new Set(recorded.trials.flatMap(({ flows }) => flows?.nextHop ?? []))].sort(
    (a, b) => a - b,
  );
  return changed.map((hop) => {
    const theirs = recorded.trials.flatMap(({ flows }) => (flows?.nextHop === hop ? flows.broken : []));
    let sum = 0;
    for (let trial = 0; trial < trials; trial++) sum += brokenFraction(recorded, hop, random);
    const ours = sum / trials;
    return {
      what: `fraction of flows broken when d${hop} changes`,
      recorded: `${Math.min(...theirs).toFixed(2)} to ${Math.max(...theirs).toFixed(2)}`,
      simulated: ours.toFixed(2),
      pass: theirs.every((fraction) => Math.abs(fraction - ours) <= SLACK),
    };
  });
}

function brokenFraction(
  { event, settings, quietMs }: EntryPointCase,
  changed: number,
  random: RandomSource,
): number {
  const all = Array.from({ length: settings.number("doors") }, (_, index) => index + 1);
  const fewer = all.filter((hop) => hop !== changed);
  const [before, after] = event === "next hop added" ? [fewer, all] : [all, fewer];
  const route = routesOf(settings.textOr("hashing", "threshold") === "resilient");
  let open = 0;
  let broken = 0;
  for (let flow = 0; flow < 300; flow++) {
    const point = random();
    const hop = route.before(point);
    if (hop === changed) continue;
    open++;
    if (route.after(point) !== hop) broken++;
  }
  return open === 0 ? 0 : broken / open;

  function routesOf(resilient: boolean) {
    if (!resilient) {
      return {
        before: (flow: number) => nextHop(before, flow),
        after: (flow: number) => nextHop(after, flow),
      };
    }
    const buckets = fillBuckets(before, settings.numberOr("buckets", 128));
    // The connections are idle for `quietMs` before the change. If that exceeds the idle timer of resilient
    // hashing, all buckets may be reassigned. Otherwise they all count as in use.
    const idle = settings.numberOr("idle_timer_s", 120) * 1000 < quietMs;
    const moved = rebalance(buckets, after, () => idle);
    return {
      before: (flow: number) => nextHop(buckets, flow),
      after: (flow: number) => nextHop(moved, flow),
    };
  }
}
