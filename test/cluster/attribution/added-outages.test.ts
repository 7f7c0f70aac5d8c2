import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import { addedOutages } from "../../../src/cluster/attribution/added-outages.ts";
import {
  isOngoing,
  lastTimeAbove,
  levelBefore,
  outagesIn,
  type UserView,
} from "../../../src/cluster/attribution/outage-periods.ts";
import { causeRow, DB, seconds, successHistory, WEB } from "../../hand-made.ts";

const RULES = { recoveryThreshold: 0.99, recoveryHoldUs: seconds(10), horizonUs: seconds(1000), lagUs: 0 };

/** All of 10 requests per second fail in each period, which is written like `100-160`. */
function viewOf(text: string, object = WEB): UserView {
  const periods = Array.from(text.matchAll(/(\d+)-(\d+)/g), ([, from, until]) => ({
    from: Number(from),
    until: Number(until),
  }));
  return {
    history: successHistory(
      [0, 1],
      ...periods.flatMap(
        ({ from, until }) =>
          [
            [from, 0],
            [until, 1],
          ] as const,
      ),
    ),
    causes: periods.map(({ from, until }) => causeRow("nodeFailure", from, until, { object })),
  };
}

describe("compared with a run without the failure at 100s", () => {
  it.each([
    ["a new outage counts", "200-260", viewOf(""), ["200-260: 600"]],
    ["the same outage does not", "200-260", viewOf("200-260"), []],
    ["nor does a postponed one", "400-460", viewOf("200-260"), []],
    ["nor one that is slightly earlier", "180-240", viewOf("200-260"), []],
    ["one that is much earlier counts", "200-260", viewOf("290-350"), ["200-260: 600"]],
    ["one with another cause counts", "400-460", viewOf("200-260", DB), ["400-460: 600"]],
    ["one earlier outage excuses only one", "400-460 600-660", viewOf("200-260"), ["600-660: 600"]],
    ["15s more are chance", "200-275", viewOf("200-260"), []],
    ["16s more count", "200-276", viewOf("200-260"), ["260-276: 160"]],
    ["a short outage may double and grow by 2s", "200-208", viewOf("200-203"), []],
    ["it may not grow further", "200-209", viewOf("200-203"), ["203-209: 60"]],
    [
      "an outage that begins with the failure is never a shift",
      "100-160",
      viewOf("105-165"),
      ["100-160: 50"],
    ],
    ["a fall of the paired run is no recovery", "100-300", viewOf("150-250"), ["100-300: 1000"]],
    [
      "a prevented outage does not excuse a longer shared one",
      "400-480",
      viewOf("200-260 400-440"),
      ["440-480: 400"],
    ],
  ])("%s", (_, own, paired, expected) => {
    const pair = {
      own: viewOf(own),
      paired,
      removed: [{ failure: "outage", atUs: seconds(100) }],
      rules: RULES,
    };
    const added = addedOutages(pair, { fromUs: 0, untilUs: RULES.horizonUs });
    expect(
      added.map(
        ({ fromUs, untilUs, lostRequests }) =>
          `${fromUs / SECOND}-${untilUs / SECOND}: ${Math.round(lostRequests)}`,
      ),
    ).toEqual(expected);
  });
});

it.each([
  ["100-110 119-990", [false]],
  ["100-110 120-991", [false, true]],
])("an outage is over only after the hold time (%s)", (periods, ongoing) => {
  expect(outagesIn(viewOf(periods).history, RULES).map((one) => isOngoing(one, RULES))).toEqual(ongoing);
});

it.each([
  ["ends when all requests succeed", [0, 0.5, 1], ["0-100"]],
  ["includes a relapse in which some requests succeed", [0, 1, 0.5, 1], ["0-103"]],
  ["does not include a total outage within the hold time", [0, 0.5, 1, 0, 1], ["0-100", "103-106"]],
  [
    "ends at the first success, if the Service goes down before it is healthy",
    [0, 0.5, 0, 1],
    ["0-97", "97-103"],
  ],
])("the start of the first pods %s", (_, [first = 0, ...rates], expected) => {
  const history = successHistory([0, first], ...rates.map((rate, index) => [97 + 3 * index, rate] as const));
  expect(
    outagesIn(history, RULES).map(({ fromUs, untilUs }) => `${fromUs / SECOND}-${untilUs / SECOND}`),
  ).toEqual(expected);
});

it.each([
  [50, 1, 50],
  [106, 0.8, 100],
  [175, 0.5, 175],
])("at %ds, the level is %d, and requests last succeeded at %ds", (at, level, last) => {
  const { history } = viewOf("100-160");
  expect([levelBefore(history, seconds(at)), lastTimeAbove(history, seconds(at), 0)]).toEqual([
    level,
    seconds(last),
  ]);
});
