/**
 * Computes when the simultaneous image pulls of one node end.
 *
 * They share the node's network and disk, which carry some number of pulls at full speed. Beyond that number, all pulls slow
 * down equally. The *work* of a pull is the time that it still needs at full speed.
 *
 * For example, a node carries one pull, and two start with 10s and 100s of work. The first ends after 20s, and the second
 * after 110s. If they ran one at a time, with the long one first, they would end after 110s and 100s.
 */
import type { Micros } from "../../base/units/time.ts";

/** Returns the time until each pull ends, if no other one starts. Both lists are in ascending order. */
export function durationsOfPulls(worksUs: readonly Micros[], pullsAtFullSpeed: number): Micros[] {
  return stretched(worksUs, (running) => Math.max(1, running / pullsAtFullSpeed));
}

/** The inverse of {@link durationsOfPulls}. */
export function worksOfPulls(durationsUs: readonly Micros[], pullsAtFullSpeed: number): Micros[] {
  return stretched(durationsUs, (running) => Math.min(1, pullsAtFullSpeed / running));
}

/** Multiplies the interval before each time by a factor for the number of pulls that run during it. */
function stretched(timesUs: readonly Micros[], factorOf: (running: number) => number): Micros[] {
  let [previousUs, totalUs] = [0, 0];
  return timesUs.map((timeUs, index) => {
    totalUs += (timeUs - previousUs) * factorOf(timesUs.length - index);
    previousUs = timeUs;
    return Math.max(1, Math.round(totalUs));
  });
}
