/** Tests how a DNS name judges its centres, and which one it chooses. */
import { describe, expect, it } from "vitest";
import {
  afterCheck,
  healthyCheckers,
  isAtRest,
  isHealthy,
} from "../../../src/cluster/entry-points/rules/checkers.ts";
import { answerFor, weightedAnswer } from "../../../src/cluster/entry-points/rules/dns-answer.ts";

const FRESH = healthyCheckers({ failures: 3, successes: 2 });

/** Returns `+` for each healthy verdict, and `-` for each other. */
function verdicts(successRates: readonly number[]): string {
  let checkers = FRESH;
  return successRates
    .map((successRate) => {
      checkers = afterCheck(checkers, successRate);
      return isHealthy(checkers) ? "+" : "-";
    })
    .join("");
}

describe("the checkers of a DNS name", () => {
  it("need the configured number of failures and successes in a row", () => {
    expect(verdicts([0, 0, 1, 0, 0, 0, 1, 0, 1, 1])).toBe("+++++----+");
  });

  it("keep a centre at which half of the requests fail", () => {
    expect(verdicts(new Array(200).fill(0.5))).not.toContain("-");
  });

  it("take longer to withdraw a centre at which some requests succeed", () => {
    // 0.9³ = 73 % of the checkers give up at the third check, 7 % at the fourth and 7 % at the fifth.
    expect(verdicts([0.1, 0.1, 0.1, 0.1, 0.1])).toBe("++++-");
  });

  it.each([0, 0.2, 0.5, 0.8, 1])("come to rest at a constant success rate of %d", (successRate) => {
    let checkers = FRESH;
    for (let check = 0; check < 100; check++) checkers = afterCheck(checkers, successRate);
    expect(isAtRest(checkers, afterCheck(checkers, successRate))).toBe(true);
    expect(isAtRest(checkers, afterCheck(checkers, successRate === 0 ? 1 : 0))).toBe(false);
  });
});

describe("the answer of a DNS name", () => {
  it.each([
    ["the first healthy centre", [1, 2], [], [], [0], 1],
    ["the last resort if none is healthy", [], [], [], [2, 0], 2],
    ["missing if there is no last resort", [], [], [], [], undefined],
    ["never a centre that waits for its failback", [0], [0], [], [0, 1], 1],
    ["not a centre from which traffic was shifted", [0, 2], [], [0], [0], 2],
    ["such a centre if no other one is healthy", [0], [], [0], [1], 0],
  ])("is %s", (_, healthy: number[], held: number[], avoided: number[], lastResort, expected) => {
    const states = {
      isHealthy: (centre: number) => healthy.includes(centre),
      isHeld: (centre: number) => held.includes(centre),
      isAvoided: (centre: number) => avoided.includes(centre),
    };
    expect(answerFor({ preferred: [0, 1, 2], lastResort }, states)).toBe(expected);
  });
});

describe("a weighted DNS name", () => {
  const records = [
    { centres: [0, 1], weight: 60 },
    { centres: [2], weight: 20 },
    { centres: [3], weight: 0 },
    { centres: [4], weight: 0 },
  ];
  const all = [0, 1, 2, 3, 4];

  it.each([
    ["divides the users by weight", [], [], { 0: 0.75, 2: 0.25 }],
    ["keeps a record's weight while one of its centres is healthy", [0], [], { 1: 0.75, 2: 0.25 }],
    ["gives the users of an unhealthy record to the others", [0, 1], [], { 2: 1 }],
    ["uses the records of weight 0 in equal parts once no other is left", [0, 1, 2], [], { 3: 0.5, 4: 0.5 }],
    ["treats all records as healthy if none is", all, [], { 0: 0.75, 2: 0.25 }],
    ["leaves out the centres that an operator avoids", [], [0, 1], { 2: 1 }],
  ])("%s", (_, unhealthy: number[], avoided: number[], expected) => {
    const states = {
      isHealthy: (centre: number) => !unhealthy.includes(centre),
      isHeld: () => false,
      isAvoided: (centre: number) => avoided.includes(centre),
    };
    const best = answerFor({ preferred: all, lastResort: all }, states) ?? -1;
    const answer = weightedAnswer(best, records, states);
    expect(Object.fromEntries(answer.map(({ centre, fraction }) => [centre, fraction]))).toEqual(expected);
  });

  it("gives no users to a healthy centre that waits for a manual failback", () => {
    const states = {
      isHealthy: () => true,
      isHeld: (centre: number) => centre === 2,
      isAvoided: () => false,
    };
    expect(weightedAnswer(0, records, states)).toEqual([{ centre: 0, fraction: 1 }]);
  });
});
