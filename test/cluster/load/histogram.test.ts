/**
 * Compares the optimised response time distribution with a direct evaluation of the formulas for every
 * bucket.
 */
import { describe, expect, it } from "vitest";
import { distributionOf } from "../../../src/cluster/load/rules/histogram.ts";
import { QueueCurve } from "../../../src/cluster/load/rules/queue.ts";
import { Responses } from "../../../src/cluster/load/rules/responses.ts";
import { slowerThan, waitingProbability } from "../../../src/cluster/load/rules/waiting.ts";
import { RandomStreams } from "../../../src/engine/random.ts";

const stream = new RandomStreams("histogram").stream("queues");
const uniform = (): number => stream.below(1e6) / 1e6;

describe("the response time distribution", () => {
  it("is bit-identical to the formula in every bucket", () => {
    for (let queue = 0; queue < 500; queue++) {
      const servers = 0.5 + 100 * uniform();
      const serviceUs = 1e6 * uniform() ** 3 + 1;
      const time = {
        mean: 1,
        late: 0,
        utilisation: uniform(),
        backlogDelay: stream.below(2) * 1e7 * uniform(),
      };
      const expected: number[] = [];
      let slower = 1;
      for (let i = 0, endUs = 100; i < 100 && slower > 1e-6; i++, endUs *= 1.2) {
        const beyond = slowerThan((endUs - time.backlogDelay) / serviceUs, servers, time.utilisation);
        expected.push(slower - beyond);
        slower = beyond;
      }
      const { first, fractions, beyond } = distributionOf(time, servers, serviceUs);
      expect([...new Array<number>(first).fill(0), ...fractions, beyond]).toEqual([...expected, slower]);
    }
  });

  it("is reused only for a queue state with the same inputs", () => {
    const queue = { curve: new QueueCurve(2), inSystem: 3, load: 0.7, serviceUs: 20_000, refusedFraction: 0 };
    const responses = new Responses(queue, 1e6);
    expect(responses.isValidFor({ ...queue, refusedFraction: 0.5 })).toBe(true);
    for (const other of [{ curve: new QueueCurve(3) }, { inSystem: 4 }, { load: 0.6 }, { serviceUs: 20_001 }])
      expect(responses.isValidFor({ ...queue, ...other })).toBe(false);
  });

  it("uses an Erlang recursion whose early exit does not change the result", () => {
    let zeros = 0;
    for (let queue = 0; queue < 500; queue++) {
      const servers = 1 + stream.below(2_000);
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
