/**
 * Models how the injected failure of a recording affects the backend servers (b1, b2, …) behind a load
 * balancer.
 */

import type { RandomSource } from "./client.ts";
import { NotModelled } from "./model.ts";
import type { EntryPointCase } from "./recording.ts";
import type { Condition, ConditionChange } from "./rules/backend.ts";

const CONDITION_OF: Readonly<Record<string, Condition>> = {
  kill: "killed",
  cut: "silent",
  stop: "stopped",
  hang: "hanging",
  "500": "erring",
};

/** A time long before the clients start. */
const LONG_AGO_MS = -1_000_000;

const LATE_PROBABILITY = 1 / 6;
const LATE_MS = 800;

/**
 * Samples how long a killed process takes to close its sockets. This is usually 0, but the busy recording
 * machine delayed it by up to 800 ms in about one trial out of six.
 */
export function lateDeathMs(random: RandomSource): number {
  return random() < LATE_PROBABILITY ? LATE_MS * random() : 0;
}

/**
 * Returns the state changes of each of `count` backends during one trial. The failure affects only the first
 * backend (b1), unless it kills all of them.
 */
export function backendTimelines(
  { event, graceMs, downForMs }: EntryPointCase,
  count: number,
  random: RandomSource,
): readonly (readonly ConditionChange[])[] {
  const timelines = (
    first: () => readonly ConditionChange[],
    others: () => readonly ConditionChange[] = () => [],
  ) => Array.from({ length: count }, (_, index) => (index === 0 ? first() : others()));
  const [what = "", back] = event.split(", ");
  if (event === "return") {
    return timelines(() => [
      { fromMs: LONG_AGO_MS, condition: "killed" },
      { fromMs: 0, condition: "well" },
    ]);
  }
  if (event.endsWith("then stop")) return timelines(() => [{ fromMs: graceMs, condition: "stopped" }]);
  const all = what === "kill all" || what === "all killed";
  const condition = all ? "killed" : CONDITION_OF[what];
  if (condition === undefined || (back !== undefined && back !== "back")) {
    throw new NotModelled(`event "${event}"`);
  }
  const lateMs = lateDeathMs(random);
  const timeline = (): ConditionChange[] => {
    const periods: ConditionChange[] = [{ fromMs: 0, condition }];
    if (condition === "killed" && lateMs > 0) {
      periods.splice(0, 1, { fromMs: 0, condition: "hanging" }, { fromMs: lateMs, condition });
    }
    if (back !== undefined) periods.push({ fromMs: downForMs, condition: "well" });
    return periods;
  };
  return timelines(timeline, all ? timeline : undefined);
}
