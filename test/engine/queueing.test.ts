import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../src/engine/random.ts";
import { Simulation } from "../../src/engine/simulation.ts";
import { quantile, type Variate } from "../../src/engine/variates.ts";
import { gateOrNightly } from "../base/sample-size.ts";

const SECOND = 1_000_000;

interface QueueRun {
  /** Mean waiting time in seconds after the warm-up, excluding service. */
  readonly waiting: number;
  /** Mean number of customers in the system after the warm-up. */
  readonly inSystem: number;
  /** Fraction of the customers after the warm-up that had to wait. */
  readonly waited: number;
  /**
   * `integralUs` is the number of customers in the system, integrated over time. `sojournsUs` is the sum of
   * the times that the customers spent in the system. Both are in customer-microseconds, and Little's law
   * says that they are equal.
   */
  readonly integralUs: number;
  readonly sojournsUs: number;
}

interface Queue {
  readonly arrivalsPerSecond: number;
  readonly service: Variate;
  readonly servers: number;
}

/** Simulates a first-come, first-served queue with identical servers until the last customer has left. */
function simulate(queue: Queue, customers: number, warmUp: number, seed: string): QueueRun {
  const streams = new RandomStreams(seed);
  const gaps = streams.stream("gaps");
  const services = streams.stream("services");
  const between: Variate = { kind: "exponential", mean: SECOND / queue.arrivalsPerSecond };
  const simulation = new Simulation(["arrive", "leave"] as const);
  const { arrive, leave } = simulation.kinds;
  const arrivedAt = new Float64Array(customers);
  const waitingCustomers: number[] = [];
  let [head, busy, present, changedAt, integral, sojourns] = [0, 0, 0, 0, 0, 0];
  let [waits, waited, warmAt, warmIntegral] = [0, 0, 0, 0];
  const count = (change: number): void => {
    integral += present * (simulation.now - changedAt);
    changedAt = simulation.now;
    present += change;
  };
  const serve = (customer: number): void => {
    busy++;
    const wait = simulation.now - (arrivedAt[customer] ?? 0);
    if (customer >= warmUp) {
      waits += wait;
      if (wait > 0) waited++;
    }
    simulation.after(Math.round(quantile(queue.service, services.uniform())), leave, customer);
  };
  simulation.handle({
    arrive: (customer) => {
      count(1);
      if (customer === warmUp) [warmAt, warmIntegral] = [simulation.now, integral];
      arrivedAt[customer] = simulation.now;
      if (busy < queue.servers) serve(customer);
      else waitingCustomers.push(customer);
      if (customer + 1 < customers)
        simulation.after(Math.round(quantile(between, gaps.uniform())), arrive, customer + 1);
    },
    leave: (customer) => {
      count(-1);
      busy--;
      sojourns += simulation.now - (arrivedAt[customer] ?? 0);
      const next = waitingCustomers[head];
      if (next !== undefined) {
        head++;
        serve(next);
      }
    },
  });
  simulation.schedule(0, arrive, 0);
  simulation.run(2 ** 50);
  const counted = customers - warmUp;
  return {
    waiting: waits / counted / SECOND,
    inSystem: (integral - warmIntegral) / (changedAt - warmAt),
    waited: waited / counted,
    integralUs: integral,
    sojournsUs: sojourns,
  };
}

/** The Erlang C formula, which gives the probability that a customer of an M/M/c queue has to wait. */
function erlangC(servers: number, load: number): number {
  let term = 1;
  let sum = 1;
  for (let k = 1; k < servers; k++) {
    term *= load / k;
    sum += term;
  }
  const last = ((term * load) / servers) * (servers / (servers - load));
  return last / (sum + last);
}

/** The two-sided 99.9% quantile of Student's t with 9 degrees of freedom, from printed tables. */
const T_9_999 = 4.781;

/**
 * Checks that the 99.9% confidence interval for the mean of ten runs contains `expected`. Half the interval's
 * width must also be below `maxRelativeWidth` times `expected`, because a wide interval would prove nothing.
 */
function expectMean(values: readonly number[], expected: number, maxRelativeWidth: number): void {
  const n = values.length;
  expect(n).toBe(10);
  const mean = values.reduce((sum, value) => sum + value, 0) / n;
  const squares = values.reduce((sum, value) => sum + (value - mean) ** 2, 0);
  const halfWidth = T_9_999 * Math.sqrt(squares / (n - 1) / n);
  expect(halfWidth / expected).toBeLessThan(maxRelativeWidth);
  expect(Math.abs(mean - expected)).toBeLessThan(halfWidth);
}

describe("queues with known analytic results", () => {
  // An M/M/c queue has c servers, arrival rate λ and service rate μ per server, so its utilisation is ρ =
  // λ/(cμ). The mean wait is C / (cμ − λ), where C is the Erlang C probability of waiting. By Little's law,
  // the mean number of customers in the system is λ × (mean wait + 1/μ).
  it.each([
    [2, 0.75],
    ...gateOrNightly(
      [],
      [
        [1, 0.5],
        [1, 0.8],
        [5, 0.8],
        [20, 0.8],
      ],
    ),
  ] as [number, number][])("M/M/%i at utilisation %d matches the Erlang C formula", (servers, rho) => {
    const serviceRate = 10;
    const arrivalsPerSecond = rho * servers * serviceRate;
    const queue: Queue = {
      arrivalsPerSecond,
      service: { kind: "exponential", mean: SECOND / serviceRate },
      servers,
    };
    const runs = Array.from({ length: 10 }, (_, i) =>
      simulate(queue, 44_000, 4_000, `mm${servers}/${rho}/${i}`),
    );
    const delayed = erlangC(servers, rho * servers);
    const waiting = delayed / (servers * serviceRate - arrivalsPerSecond);
    if (servers === 1) expect(delayed).toBeCloseTo(rho, 12);
    expectMean(
      runs.map((run) => run.waiting),
      waiting,
      0.2,
    );
    expectMean(
      runs.map((run) => run.waited),
      delayed,
      0.1,
    );
    expectMean(
      runs.map((run) => run.inSystem),
      arrivalsPerSecond * (waiting + 1 / serviceRate),
      0.12,
    );
  });

  it("M/G/1 matches the Pollaczek–Khinchine formula", () => {
    const services: readonly (readonly [Variate, number])[] = [
      [{ kind: "gamma", shape: 3, scale: SECOND / 30 }, 1 / 3],
      [{ kind: "constant", value: SECOND / 10 }, 0],
      [{ kind: "logNormal", mu: Math.log(SECOND / 10) - 0.125, sigma: 0.5 }, Math.expm1(0.25)],
    ];
    for (const [service, squaredVariation] of services.slice(0, gateOrNightly(1, 3))) {
      const queue: Queue = { arrivalsPerSecond: 7, service, servers: 1 };
      const runs = Array.from({ length: 10 }, (_, i) =>
        simulate(queue, 33_000, 3_000, `mg1/${service.kind}/${i}`),
      );
      // By the Pollaczek–Khinchine formula, the mean wait is ρ/(1 − ρ) × mean service time × (1 + c²)/2. Here
      // the mean service time is 0.1 s, the utilisation ρ is 7 per second × 0.1 s = 0.7, and c² is the
      // squared coefficient of variation of the service time.
      const waiting = ((0.7 / 0.3) * 0.1 * (1 + squaredVariation)) / 2;
      expectMean(
        runs.map((run) => run.waiting),
        waiting,
        0.1,
      );
    }
  });

  it("satisfy Little's law exactly", () => {
    for (const seed of ["a", "b", "c"]) {
      const queue: Queue = {
        arrivalsPerSecond: 28,
        service: { kind: "exponential", mean: SECOND / 10 },
        servers: 3,
      };
      const run = simulate(queue, 5_000, 0, seed);
      expect(run.integralUs).toBe(run.sojournsUs);
      expect(run.sojournsUs).toBeGreaterThan(5_000 * 0.05 * SECOND);
    }
  });

  it("give equal results for the same seed and different results for another", () => {
    const queue: Queue = {
      arrivalsPerSecond: 9,
      service: { kind: "exponential", mean: SECOND / 10 },
      servers: 1,
    };
    expect(simulate(queue, 2_000, 0, "x")).toEqual(simulate(queue, 2_000, 0, "x"));
    expect(simulate(queue, 2_000, 0, "x")).not.toEqual(simulate(queue, 2_000, 0, "y"));
  });
});
