/**
 * Checks how many connections through the unchanged next hops break when an ECMP next hop is added or
 * removed.
 */
import { fillBuckets, nextHop, rebalance } from "../../../src/cluster/entry-points/rules/ecmp.js";
import type { RandomSource } from "./client.js";
import type { EntryPointCheck } from "./evaluate.js";
import type { EntryPointCase } from "./recording.js";

/** The allowed difference in the fraction of broken connections, which depends on a hash. */
const SLACK = 0.1;

/** Compares separately for each changed next hop, because the result depends on its position in the list. */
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
    // Flows pause for quiet_ms before the change. Without a pause, every bucket is in use.
    const idle = settings.numberOr("idle_timer_s", 120) * 1000 < quietMs;
    const moved = rebalance(buckets, after, () => idle);
    return {
      before: (flow: number) => nextHop(buckets, flow),
      after: (flow: number) => nextHop(moved, flow),
    };
  }
}
