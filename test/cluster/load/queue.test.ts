/**
 * Tests the queueing formulas, and the fluid queue model that treats requests as a continuous flow. The
 * expected values come from M/M/1 and M/M/c theory, and from the conservation of requests.
 */
import { describe, expect, it } from "vitest";
import { QueueCurve, responseTime } from "../../../src/cluster/load/rules/queue.ts";
import {
  fullProbability,
  meanInSystem,
  slowerThan,
  waitingProbability,
} from "../../../src/cluster/load/rules/waiting.ts";

/**
 * Advances the queue in one-second steps until it is in its steady state, and returns the number of requests
 * that are queued or being served.
 */
function settle(curve: QueueCurve, perSecond: number, capacity: number): number {
  let inSystem = 0;
  for (let second = 0; second < 20_000; second++) {
    inSystem = curve.step(inSystem, perSecond, capacity, Number.POSITIVE_INFINITY).inSystem;
  }
  return inSystem;
}

describe("the queueing formulas", () => {
  it("find an M/M/1/K queue full as often as its closed form says", () => {
    for (const load of [0.5, 0.99, 1.01, 3])
      expect(fullProbability(1, load, 5)).toBeCloseTo(((1 - load) * load ** 5) / (1 - load ** 6), 9);
    expect(fullProbability(1, 1, 5)).toBeCloseTo(1 / 6, 9);
    expect(fullProbability(1, 2, 1e6)).toBeCloseTo(1 / 2, 9);
  });

  it("give M/M/1 a waiting probability of ρ, a mean of ρ/(1 − ρ) requests and exponential response times", () => {
    for (const load of [0.1, 0.5, 0.8, 0.95]) {
      expect(waitingProbability(1, load)).toBeCloseTo(load, 12);
      expect(meanInSystem(1, load)).toBeCloseTo(load / (1 - load), 9);
      expect(slowerThan(3, 1, load)).toBeCloseTo(Math.exp(-(1 - load) * 3), 9);
    }
  });

  it("match the published Erlang C tables for M/M/c", () => {
    // The Erlang C formula gives the probability that a request has to wait. For two servers at utilisation ρ
    // = 0.5, it is 2ρ²/(1 + ρ) = 1/3. For ten servers at ρ = 0.8, published tables give 0.4092.
    expect(waitingProbability(2, 0.5)).toBeCloseTo(1 / 3, 12);
    expect(waitingProbability(10, 0.8)).toBeCloseTo(0.4092, 4);
  });

  it("give a tail probability whose integral is the mean response time", () => {
    let integral = 0;
    for (let time = 0; time < 400; time += 0.01) integral += 0.01 * slowerThan(time + 0.005, 4, 0.9);
    expect(integral).toBeCloseTo(meanInSystem(4, 0.9) / (4 * 0.9), 2);
  });
});

describe("the fluid queue", () => {
  it.each([
    [1, 0.3],
    [1, 0.9],
    [4, 0.7],
    [64, 0.95],
  ])("with %d servers at load %d converges to within 0.1 % of M/M/c", (servers, load) => {
    const capacity = 100 * servers;
    const inSystem = settle(new QueueCurve(servers), load * capacity, capacity);
    const expected = meanInSystem(servers, load);
    expect(Math.abs(inSystem / expected - 1)).toBeLessThan(1e-3);
    const { mean } = responseTime(new QueueCurve(servers), inSystem, load, 0.01, Number.POSITIVE_INFINITY);
    // By Little's law, the mean response time is the number of requests in the system divided by the arrival
    // rate.
    expect(mean / (expected / (load * capacity))).toBeCloseTo(1, 2);
  });

  it("serves at full capacity under overload, and grows by the excess", () => {
    const curve = new QueueCurve(2);
    let inSystem = 0;
    for (let second = 0; second < 100; second++) {
      inSystem = curve.step(inSystem, 150, 100, Number.POSITIVE_INFINITY).inSystem;
    }
    expect(inSystem).toBeGreaterThan(49 * 100);
    expect(inSystem).toBeLessThan(51 * 100);
    // A new request waits about 50 s behind the backlog of 5,000, which is served at 100 per second. Nearly
    // all requests therefore miss a 40 s timeout and meet a 60 s timeout.
    const serviceTime = 0.02;
    expect(responseTime(curve, inSystem, 1.5, serviceTime, 40).late).toBeGreaterThan(0.99);
    expect(responseTime(curve, inSystem, 1.5, serviceTime, 60).late).toBeLessThan(0.01);
    expect(responseTime(curve, inSystem, 1.5, serviceTime, 60).mean).toBeCloseTo(50, -0.5);
  });

  it("conserves requests for any arrivals and capacity", () => {
    const curve = new QueueCurve(3.5);
    let inSystem = 0;
    let arrived = 0;
    let left = 0;
    for (let step = 0; step < 5_000; step++) {
      const arrivals = (step * 7919) % 400;
      const capacity = (step * 104_729) % 300;
      const found = curve.step(inSystem, arrivals, capacity, 1_000);
      expect(found.inSystem).toBeGreaterThanOrEqual(0);
      expect(found.inSystem).toBeLessThanOrEqual(1_000);
      expect(found.served).toBeLessThanOrEqual(capacity);
      arrived += arrivals;
      left += found.served + found.refused;
      inSystem = found.inSystem;
    }
    expect(left + inSystem).toBeCloseTo(arrived, 3);
  });
});
