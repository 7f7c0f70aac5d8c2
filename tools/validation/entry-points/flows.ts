/** Open connections when a next hop leaves or comes: how many on the others break. */
import { fillBuckets, nextHop, rebalance } from "../../../src/cluster/entry-points/rules/ecmp.js";
import type { Chance } from "./client.js";
import type { DoorCheck } from "./judge.js";
import type { DoorCase } from "./recording.js";

/** How far a share may be off where a hash decides. */
const SLACK = 0.1;

/** Compares by door that changed, as the place in the order decides. */
export function checkFlows(recorded: DoorCase, trials: number, chance: Chance): DoorCheck[] {
  const changed = [...new Set(recorded.trials.flatMap(({ flows }) => flows?.door ?? []))].sort(
    (a, b) => a - b,
  );
  return changed.map((door) => {
    const theirs = recorded.trials.flatMap(({ flows }) => (flows?.door === door ? flows.broken : []));
    let sum = 0;
    for (let trial = 0; trial < trials; trial++) sum += brokenShare(recorded, door, chance);
    const ours = sum / trials;
    return {
      what: `share broken when d${door} changes`,
      recorded: `${Math.min(...theirs).toFixed(2)} to ${Math.max(...theirs).toFixed(2)}`,
      simulated: ours.toFixed(2),
      pass: theirs.every((share) => Math.abs(share - ours) <= SLACK),
    };
  });
}

function brokenShare({ event, settings, quietMs }: DoorCase, changed: number, chance: Chance): number {
  const all = Array.from({ length: settings.number("doors") }, (_, index) => index + 1);
  const fewer = all.filter((door) => door !== changed);
  const [before, after] = event === "next hop added" ? [fewer, all] : [all, fewer];
  const route = routesOf(settings.textOr("hashing", "threshold") === "resilient");
  let open = 0;
  let broken = 0;
  for (let flow = 0; flow < 300; flow++) {
    const point = chance();
    const door = route.before(point);
    if (door === changed) continue;
    open++;
    if (route.after(point) !== door) broken++;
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
    // Flows pause for quiet_ms before the change; without a pause every bucket is in use.
    const idle = settings.numberOr("idle_timer_s", 120) * 1000 < quietMs;
    const moved = rebalance(buckets, after, () => idle);
    return {
      before: (flow: number) => nextHop(buckets, flow),
      after: (flow: number) => nextHop(moved, flow),
    };
  }
}
