import { describe, expect, it } from "vitest";
import { ExcessRequests, growthBehind, isGrowing } from "../../../src/cluster/load/growing-queues.ts";
import type { PodLoad } from "../../../src/cluster/load/load-pods.ts";
import type { AttemptTotals } from "../../../src/cluster/load/rules/attempts.ts";
import { modelWith, partly, podRecord, seconds } from "../../hand-made.ts";

/** The pod has two workers, which serve 10 requests per second. */
function podLoad(load: number, queue = Infinity, inSystem = 0) {
  return { capacityPerSecond: 10, cost: { queue }, queue: { load, inSystem, curve: { servers: 2 } } };
}

it.each([
  [1, 51, 52, true],
  [0.99, 51, 0, false],
  [2, 50, 0, false],
  [2, 51, 53, false],
])("a queue with a load of %d, %d places and %d requests grows: %s", (load, places, requests, expected) => {
  expect(isGrowing(partly(podLoad(load, places, requests)))).toBe(expected);
});

describe("with 3/4 of the users at pod 0, half of whom also need pod 2, and the rest at pod 1", () => {
  it.each([
    [[0, 0, 0], 0, 0, undefined],
    [[0, 1, 0], 1 / 4, 0, 1],
    [[2, 4, 0], 1, 3 / 8 + 3 / 16, 0],
    [[0, 0, 2], 3 / 8, 3 / 16, 2],
    [[2, 0, 2], 3 / 4, (3 / 4) * (1 / 2 + 1 / 8), 0],
  ])(
    "the loads %j put %d of the requests in a growing queue, and %d are too many",
    (loads, passing, excess, worstPod) => {
      const all = loads.map((load, id) =>
        partly<PodLoad>({
          ...podLoad(load),
          pod: podRecord(id),
          parts: [{ service: id === 2 ? 1 : 0, last: { demand: id === 0 ? 30 : 10 } }],
        }),
      );
      const call = {
        route: { call: { times: 2 } },
        demand: 2,
        to: { service: 1, pods: [{ pod: podRecord(2), fraction: 0.5 }] },
      };
      const growth = growthBehind(
        0,
        partly({ all, find: (id) => all[id] }),
        partly({ ofCalls: ({ id }) => partly({ sent: id === 0 ? [call] : [] }) }),
      );
      expect([growth.passing, growth.excess, growth.at?.load.pod.id]).toEqual([passing, excess, worstPod]);
    },
  );
});

describe("the requests beyond the capacity", () => {
  const OVERLOAD = { passing: 1, excess: 0.2 };

  /** A burst lasts at most 60s. Each step takes one second, and returns the answered, failed and queued requests. */
  function counter() {
    const rule = new ExcessRequests(modelWith().metrics, seconds(60));
    return (second: number, counts: Partial<AttemptTotals>, growth?: typeof OVERLOAD): number[] => {
      const requests = partly<AttemptTotals>({ arrived: 100, answered: 100, failed: 0, ...counts });
      rule.count(requests, 1000, seconds(second - 1), seconds(second), growth);
      return [requests.answered, requests.failed, rule.queued].map(Math.round);
    };
  }

  it("fail once they outlast a burst, and do not count again when they leave the queue", () => {
    const step = counter();
    step(10, {});
    expect(step(70, { answered: 80 }, OVERLOAD)).toEqual([80, 0, 0]);
    expect(step(71, { answered: 80 }, OVERLOAD)).toEqual([80, 20, 20]);
    expect(step(72, { arrived: 90, answered: 80, failed: 20 })).toEqual([72, 18, 10]);
  });

  it.each([
    [100, 13, 20],
    [100, 14, 0],
    [0, 13, 0],
  ])(
    "fail at once only just after an outage (%d answered before it, step at %ds)",
    (answered, second, failed) => {
      const step = counter();
      step(1, { answered });
      step(2, { answered: 50, failed: 50 });
      expect(step(second, { answered: 80 }, OVERLOAD)[1]).toBe(failed);
    },
  );

  it.each([
    [0.2, 5, 20],
    [0.2, 30, 30],
    [0, 0, 2],
  ])("of a callee, with an excess of %d and %d other failures, make %d fail", (excess, failed, total) => {
    expect(counter()(61, { answered: 100 - failed, failed }, { passing: 1, excess })).toEqual([
      100 - total,
      total,
      0,
    ]);
  });
});
