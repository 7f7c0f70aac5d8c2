/** The runs end at 1000s. Kubernetes notices a failure within 50s, and has settled after 400s. */
import { expect, it } from "vitest";
import {
  absentFailures,
  followsLateRandomFailure,
  lateFailures,
} from "../../../src/assessment/judgement/untested-failures.ts";
import type { FailureRow } from "../../../src/base/metrics/replication.ts";
import type { OutageRun } from "../../../src/outages/recovery-time.ts";
import type { TrialFacts } from "../../../src/outages/trial-facts.ts";
import { conditionRow, DB, failureRow, type Partly, partly, seconds, WEB } from "../../hand-made.ts";

const FACTS = partly<TrialFacts>({
  horizonUs: seconds(1000),
  graceUs: seconds(50),
  failures: ["outage", "random"].map((name) => ({
    name,
    ...(name === "random" && { isRandom: true as const }),
    settlingUs: seconds(400),
  })),
});
const TOLERATED = { conditions: [conditionRow(WEB, "notReplaced", 700, null, { cause: "tolerated" })] };

const harmless = (at: number, fields: Partial<FailureRow> = {}) =>
  failureRow({ atUs: seconds(at), rtoUs: 0, ...fields });

it.each<[string, FailureRow[], Partly<OutageRun>, string[]]>([
  ["within the grace period", [harmless(950)], {}, ["outage"]],
  ["just before it", [harmless(949)], {}, []],
  ["that has done harm", [harmless(950, { rtoUs: 1 })], {}, []],
  ["that is repaired", [harmless(950, { endedUs: seconds(960) })], {}, []],
  ["in a settled run", [harmless(950)], { isSettled: true }, []],
  ["that also occurred earlier", [harmless(100), harmless(950, { failure: "outage#2" })], {}, []],
  ["whose running pods await their eviction", [harmless(601, { kind: "notReady" })], TOLERATED, ["outage"]],
  ["whose pods tolerate it for good", [harmless(600, { kind: "notReady" })], TOLERATED, []],
  ["whose stopped pods await their eviction", [harmless(601)], TOLERATED, []],
  ["at a random time, in a run without harm", [harmless(950, { failure: "random" })], {}, ["random"]],
  ["at a random time, in a run with harm", [failureRow(), harmless(950, { failure: "random" })], {}, []],
])("decides whether a failure %s came too late", (_, failures, run, late) => {
  expect(lateFailures([partly({ failures, ...run })], FACTS).map(({ of }) => of)).toEqual(late);
});

it.each([
  ["no failure", [], ["cluster"]],
  ["a harmless fixed one", [harmless(100)], ["random"]],
  ["a harmful fixed one", [failureRow()], []],
  ["a harmful random one", [failureRow({ failure: "random" })], ["outage"]],
])("names what a run with %s has left untested", (_, failures, absent) => {
  expect(absentFailures([partly({ failures })], FACTS).map(({ of }) => of)).toEqual(absent);
});

it.each([
  [100, 601, 601, true],
  [100, 600, 601, false],
  [100, 601, 600, false],
  [650, 700, 700, false],
])(
  "after a fixed failure at %ds and a random one at %ds, a harm since %ds is only late: %s",
  (fixed, random, since, expected) => {
    const conditions = [
      conditionRow(WEB, "unscheduled", since, null),
      conditionRow(WEB, "scheduledLate", 0, 50),
      conditionRow(DB, "unscheduled", 0, null),
    ];
    expect(
      followsLateRandomFailure(
        WEB,
        partly({ failures: [harmless(fixed), harmless(random, { failure: "random" })], conditions }),
        FACTS,
      ),
    ).toBe(expected);
  },
);
