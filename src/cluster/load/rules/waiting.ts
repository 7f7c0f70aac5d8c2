/**
 * M/M/c queues by formula: requests that come at random to c servers, each of which takes a random time with a given
 * mean. Utilisation ρ is arrivals over capacity, below 1. Source: Erlang 1917; Gross, Shortle, Thompson and Harris,
 * Fundamentals of Queueing Theory, chapter 3. Parts of a server are interpolated, since a limit of 1.5 cores is common.
 */

/** Probability that a request has to wait (Erlang C). */
export function waitingShare(servers: number, utilisation: number): number {
  if (utilisation <= 0) return 0;
  if (utilisation >= 1) return 1;
  const below = Math.max(1, Math.floor(servers));
  const part = servers - below;
  const first = erlangC(below, utilisation);
  return part <= 0 ? first : first + part * (erlangC(below + 1, utilisation) - first);
}

/** By Erlang B's recursion, which does not overflow. */
function erlangC(servers: number, utilisation: number): number {
  const offered = servers * utilisation;
  let blocked = 1;
  // Once it is too small for a number it stays 0, and a pod that mostly waits for others has thousands of servers.
  for (let k = 1; k <= servers && blocked !== 0; k++) blocked = (offered * blocked) / (k + offered * blocked);
  return blocked / (1 - utilisation * (1 - blocked));
}

/** Mean number of requests waiting or being served. */
export function meanInSystem(servers: number, utilisation: number): number {
  const waiting = (waitingShare(servers, utilisation) * utilisation) / (1 - utilisation);
  return servers * utilisation + waiting;
}

/**
 * Share of requests that take longer than `time`, in multiples of the mean service time: the sum of the service and,
 * for those that wait, of an exponential wait. `waiting` takes a division for each server: who asks about many times
 * of one queue brings it along.
 */
export function slowerThan(
  time: number,
  servers: number,
  utilisation: number,
  waiting = waitingShare(servers, utilisation),
): number {
  if (time <= 0) return 1;
  const served = Math.exp(-time);
  // Rate at which the queue before a waiting request shrinks.
  const rate = servers * (1 - utilisation);
  if (rate <= 0) return 1;
  const both =
    Math.abs(1 - rate) < 1e-6 ? served * (1 + time) : (Math.exp(-rate * time) - rate * served) / (1 - rate);
  return Math.min(1, Math.max(0, (1 - waiting) * served + waiting * both));
}
