/** Tests that a failure trial lasts as long as its runbook needs, and no longer. */
import { expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { HOUR, MINUTE } from "../../src/base/units/time.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { CITY_LOST, SCALE_STANDBY, twoSites } from "./manual-actions/runbook-support.ts";
import { compiledOf } from "./scenarios.ts";

const earlyEnd = { fromUs: 17 * MINUTE, quietUs: 15 * MINUTE };

function runOf(failure: object, steps: readonly object[], endsEarly = true) {
  const when = { unreachable: { location: "city", for: "20m" } };
  const actors = [{ name: "dr", when, after: "10m", do: steps }];
  const { model, policies } = compiledOf(
    JSON.stringify(twoSites({ horizon: "2h", failures: [failure], actors })),
  );
  return simulate({ ...model, ...(endsEarly && { earlyEnd }) }, present(policies[0], "a policy"), 0);
}

const SLOW = { ...SCALE_STANDBY, duration: "30m" };

it.each([
  ["a failure that triggers no runbook", { ...CITY_LOST, scope: { centre: "a" } }, [SLOW], 17],
  ["the runbook and the time to settle", CITY_LOST, [SLOW], 2 + 20 + 10 + 30 + 15],
  [
    "a runbook that waits for the repair",
    CITY_LOST,
    [{ waitUntil: { reachable: "city" } }, SLOW],
    2 + 20 + 10 + 15,
  ],
  ["the time to settle after a repair", { ...CITY_LOST, for: "10m" }, [SLOW], 2 + 10 + 15],
  [
    "a repair that comes after the time to settle",
    { ...CITY_LOST, scope: { centre: "a" }, for: "30m" },
    [SLOW],
    2 + 30 + 15,
  ],
])("covers %s", (_, failure, steps, minutes) => {
  const { endUs = 0, isSettled } = runOf(failure, steps);
  expect(endUs / MINUTE).toBeCloseTo(minutes, 1);
  expect(isSettled).toBe(true);
});

it("has not settled if the runbook outlasts the horizon", () => {
  const { endUs, isSettled } = runOf(CITY_LOST, [{ wait: "3h" }]);
  expect([endUs, isSettled]).toEqual([2 * HOUR, undefined]);
});

it("measures the same recovery as a run to the horizon", () => {
  const rtoOf = (endsEarly: boolean) =>
    runOf(CITY_LOST, [SLOW], endsEarly).metrics.filter(({ metric }) => metric === "rto");
  expect(rtoOf(true)).toEqual(rtoOf(false));
  expect(rtoOf(true)).toContainEqual(expect.objectContaining({ value: expect.closeTo(3610, -2) }));
});
