/**
 * A Service is down while its success rate is below this. The bound is above 0 because an overloaded Service
 * still answers a vanishing fraction of its requests, and below 1 % because one working pod in a hundred is not
 * an outage.
 */
const DOWN_RATE_MAX = 0.005;

/** The one meaning of "down", for an instant or for the mean of a period, in every command. */
export function isDown(successRate: number): boolean {
  return successRate < DOWN_RATE_MAX;
}

/** Requests are a continuous flow, so less than this rounds to no failed request. */
export const FAILED_MIN = 0.5;
