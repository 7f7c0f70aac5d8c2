/** Response times that are spread once for a queue, beside the formulas asked class by class with nothing left out. */
import { describe, expect, it } from "vitest";
import { distributionOf } from "../../../src/cluster/load/rules/histogram.js";
import { QueueCurve } from "../../../src/cluster/load/rules/queue.js";
import { Responses } from "../../../src/cluster/load/rules/responses.js";
import { slowerThan, waitingProbability } from "../../../src/cluster/load/rules/waiting.js";
import { RandomStreams } from "../../../src/engine/random.js";

const draws = new RandomStreams("histogram").stream("queues");
const uniform = (): number => draws.below(1e6) / 1e6;

describe("the spread of response times", () => {
  it("has in each class what the formula leaves between its ends, to the last bit", () => {
    for (let queue = 0; queue < 500; queue++) {
      const servers = 0.5 + 100 * uniform();
      const serviceUs = 1e6 * uniform() ** 3 + 1;
      const time = { mean: 1, late: 0, utilisation: uniform(), waitForAll: draws.below(2) * 1e7 * uniform() };
      const expected: number[] = [];
      let slower = 1;
      for (let i = 0, endUs = 100; i < 100 && slower > 1e-6; i++, endUs *= 1.2) {
        const beyond = slowerThan((endUs - time.waitForAll) / serviceUs, servers, time.utilisation);
        expected.push(slower - beyond);
        slower = beyond;
      }
      const { first, fractions, beyond } = distributionOf(time, servers, serviceUs);
      expect([...new Array<number>(first).fill(0), ...fractions, beyond]).toEqual([...expected, slower]);
    }
  });

  it("is kept for the same queue, and for none that differs in anything that it follows from", () => {
    const queue = { curve: new QueueCurve(2), inSystem: 3, load: 0.7, serviceUs: 20_000, refusedShare: 0 };
    const responses = new Responses(queue, 1e6);
    expect(responses.isValidFor({ ...queue, refusedShare: 0.5 })).toBe(true);
    for (const other of [{ curve: new QueueCurve(3) }, { inSystem: 4 }, { load: 0.6 }, { serviceUs: 20_001 }])
      expect(responses.isValidFor({ ...queue, ...other })).toBe(false);
  });

  it("rests on Erlang's recursion, which ends early only where its remaining steps change nothing", () => {
    let zeros = 0;
    for (let queue = 0; queue < 500; queue++) {
      const servers = 1 + draws.below(2_000);
      const utilisation = uniform();
      const offered = servers * utilisation;
      let blocked = 1;
      for (let k = 1; k <= servers; k++) blocked = (offered * blocked) / (k + offered * blocked);
      if (blocked === 0) zeros++;
      expect(waitingProbability(servers, utilisation)).toBe(blocked / (1 - utilisation * (1 - blocked)));
    }
    expect(zeros).toBeGreaterThan(20);
  });
});
