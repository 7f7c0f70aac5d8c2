/**
 * Turns the fraction of failing requests into the verdict of a global load balancer's health check.
 *
 * Such a service checks from many locations, and each checker counts its own consecutive failures and successes.
 * Route 53 takes an endpoint for healthy while more than 18 % of its checkers do ("How Amazon Route 53 determines
 * whether a health check is healthy", in its Developer Guide). Instead of drawing the result of each check, this file
 * follows the fraction of the checkers that is in each state. The verdict therefore needs no random numbers, and comes
 * to rest while the success rate is constant.
 */
import type { HealthCheck } from "./model.ts";

const HEALTHY_CHECKERS_MIN = 0.18;
/** A smaller movement of the checkers between their states can no longer change the verdict. */
const MOVEMENT_MIN = 1e-9;
/** With high thresholds, the checkers can drift for years. An endpoint that lasts this long counts as healthy. */
const CHECKS_MAX = 1000;

/** The fractions of all checkers, by their verdict and by the number of consecutive results that contradict it. */
export interface Checkers {
  readonly healthy: readonly number[];
  readonly unhealthy: readonly number[];
}

export function healthyCheckers({
  failures,
  successes,
}: Pick<HealthCheck, "failures" | "successes">): Checkers {
  return {
    healthy: Array.from({ length: failures }, (_, streak) => (streak === 0 ? 1 : 0)),
    unhealthy: Array.from({ length: successes }, () => 0),
  };
}

/** Returns the states after each checker has sent one request. */
export function afterCheck({ healthy, unhealthy }: Checkers, successRate: number): Checkers {
  const next = (own: readonly number[], others: readonly number[], confirming: number): number[] => [
    (sum(own) + (others.at(-1) ?? 0)) * confirming,
    ...own.slice(0, -1).map((fraction) => fraction * (1 - confirming)),
  ];
  return {
    healthy: next(healthy, unhealthy, successRate),
    unhealthy: next(unhealthy, healthy, 1 - successRate),
  };
}

/** Returns after how many checks a healthy endpoint is withdrawn at this success rate, which may be Infinity. */
export function checksUntilUnhealthy(check: HealthCheck, successRate: number): number {
  let before = healthyCheckers(check);
  for (let count = 1; ; count++) {
    const after = afterCheck(before, successRate);
    if (!isHealthy(after)) return count;
    if (isAtRest(before, after) || count === CHECKS_MAX) return Infinity;
    before = after;
  }
}

export function isHealthy({ healthy }: Checkers): boolean {
  return sum(healthy) > HEALTHY_CHECKERS_MIN;
}

export function isAtRest(before: Checkers, after: Checkers): boolean {
  return (["healthy", "unhealthy"] as const).every((verdict) =>
    before[verdict].every((one, streak) => Math.abs(one - (after[verdict][streak] ?? 0)) < MOVEMENT_MIN),
  );
}

function sum(fractions: readonly number[]): number {
  return fractions.reduce((total, fraction) => total + fraction, 0);
}
