/** Finds the drains in the run of an upgrade, and the period in which each of them decides a Service's fate. */
import { parseSubject } from "../../base/metrics/subject.ts";
import type { Micros } from "../../base/units/time.ts";
import { intervalsOf } from "../../cluster/requests/success-history.ts";
import { PROPAGATION_US } from "../../outages/propagation.ts";
import { isDegraded } from "./measure.ts";
import { podsAt, type TrialTarget } from "./setup.ts";
import type { TrialRun } from "./simulator.ts";

export interface Drain {
  readonly node: string;
  readonly fromUs: Micros;
  /** The horizon, if the drain did not end. */
  readonly untilUs: Micros;
}

/** Returns the drains in the order of their start. */
export function drainsOf({ result, model }: TrialRun): Drain[] {
  const rows = (result.conditions ?? []).filter(({ condition }) => condition === "drain");
  return [...Map.groupBy(rows, ({ of }) => parseSubject(of).name)]
    .map(([node, own]) => ({
      node,
      fromUs: Math.min(...own.map(({ fromUs }) => fromUs)),
      untilUs: Math.max(...own.map(({ untilUs }) => untilUs ?? model.horizonUs)),
    }))
    .sort((a, b) => a.fromUs - b.fromUs);
}

/** The time at which a drain first reached its limit, or Infinity. */
export function firstTimeoutUs({ result }: TrialRun): Micros {
  const rows = (result.conditions ?? []).filter(({ condition }) => condition === "drainTimeout");
  return Math.min(...rows.map(({ fromUs }) => fromUs));
}

/**
 * A drain's period ends when a later drain begins. Drains can overlap or follow each other within seconds, so it must
 * be one that neither begins during this drain nor cuts a period of failed requests in two.
 */
export function periodEndUs(
  { histories, pods, model: { horizonUs } }: TrialRun,
  drains: readonly Drain[],
  drain: Drain,
  { service = "", involved }: TrialTarget,
): Micros {
  const history = histories.get(service);
  const failsAt = (atUs: Micros): boolean =>
    [...(history ? intervalsOf(history, atUs, atUs + 1, horizonUs) : [])].some(({ successRate }) =>
      isDegraded(successRate),
    );
  // The next drain follows at once on one that timed out, long after the pods of other Services have left.
  const leftUs = involved
    .flatMap((workload) => podsAt(pods.get(workload), drain.fromUs))
    .filter(({ node }) => node === drain.node)
    .map(({ endedUs }) => Math.min(endedUs ?? drain.untilUs, drain.untilUs));
  const earliestUs = Math.max(drain.untilUs, ...leftUs.map((atUs) => atUs + PROPAGATION_US));
  return drains.find(({ fromUs }) => fromUs >= earliestUs && !failsAt(fromUs))?.fromUs ?? horizonUs;
}
