import { describe, expect, it } from "vitest";
import type { RunbookRun, RunbookStep } from "../../src/base/metrics/runbooks.ts";
import { lateLinksOf } from "../../src/cluster/failures/link-faults.ts";
import type { FailureModel } from "../../src/cluster/model/failures.ts";
import type { ActorModel, ActorStep } from "../../src/cluster/model/manual-actions.ts";
import type { OutageRun } from "../../src/outages/recovery-time.ts";
import { runbookTimesIn, untriedLateSteps } from "../../src/outages/slow-runbooks.ts";
import type { TrialFacts } from "../../src/outages/trial-facts.ts";
import type { FailureOutcome } from "../../src/outages/types.ts";
import { untriedWaysBack, type WayBackFacts, waysBackIn } from "../../src/outages/way-back.ts";
import { wayBackRemedy } from "../../src/report/disaster-text.ts";
import {
  staysUnfenced,
  unfencedReturnsIn,
  untriedReturns,
} from "../../src/simplifications/shared/unfenced-returns.ts";
import { openedOf } from "../assessment/challenge/support.ts";
import { CITY_LOST, SCALE_STANDBY, twoSites } from "../cluster/manual-actions/runbook-support.ts";
import {
  constant,
  DB,
  failureModel,
  failureRow,
  modelWith,
  partly,
  QUIET_RUN,
  seconds,
} from "../hand-made.ts";

const METRO = [0, 1];
const FOR = { repairUs: constant(seconds(300)) };
const SITE_LOST = failureModel("power", [{ kind: "site", site: 0 }], FOR);
const REACHABLE: ActorStep = { kind: "waitUntil", state: { kind: "reachable", centres: METRO } };
const SERVING: ActorStep = {
  kind: "waitUntil",
  state: { kind: "serviceUp", namespace: "shop", name: "web" },
};
const RETURN: ActorStep = { kind: "restoreTrafficTo", centres: METRO };

function runbook(steps: readonly ActorStep[], atSeconds?: number): ActorModel {
  const trigger: ActorModel["trigger"] =
    atSeconds === undefined
      ? { kind: "outage", state: { kind: "unreachable", centres: METRO }, forUs: 0 }
      : { kind: "at", timesUs: [seconds(atSeconds)] };
  return { name: "dr", trigger, afterUs: constant(0), steps };
}

describe("a way back", () => {
  const { repairUs: _, ...permanent } = SITE_LOST;
  it.each<[string, FailureModel, ActorModel, Partial<WayBackFacts> | undefined]>([
    ["follows a wait for the lost place", SITE_LOST, runbook([REACHABLE, RETURN]), {}],
    ["may follow a wait for a Service", SITE_LOST, runbook([SERVING, RETURN]), { isUncertain: true }],
    ["can begin at a fixed time after the repair", SITE_LOST, runbook([RETURN], 400), { atUs: seconds(400) }],
    ["does not begin before the repair", SITE_LOST, runbook([RETURN], 399), undefined],
    ["needs a step after the wait", SITE_LOST, runbook([RETURN, REACHABLE]), undefined],
    ["needs a failure with an end", permanent, runbook([REACHABLE, RETURN]), undefined],
    [
      "does not follow a lost node",
      failureModel("power", [{ kind: "node", node: 0 }], FOR),
      runbook([REACHABLE, RETURN]),
      undefined,
    ],
  ])("%s", (_title, failure, actor, expected) => {
    expect(waysBackIn(modelWith({ failures: [failure], actors: [actor] }))).toEqual(
      expected ? [{ runbook: "dr", failures: ["power"], endless: [], ...expected }] : [],
    );
  });
});

describe("in a run of 1000s, with a failure at 100s that settles 600s after its repair, the way back", () => {
  const step = (kind: string, start: number, end?: number): RunbookStep => ({
    kind,
    text: kind,
    startUs: seconds(start),
    endUs: end === undefined ? null : seconds(end),
  });
  const waits = [step("waitUntil", 200)];
  const endsAt = (end?: number) => [step("waitUntil", 200, 400), step("scale", 400, end)];
  function untried(
    repair: number,
    steps: readonly RunbookStep[] | undefined,
    fields: Partial<WayBackFacts> = {},
  ) {
    const endUs = steps?.at(-1)?.endUs ?? null;
    const runbooks: RunbookRun[] = steps
      ? [{ actor: "dr", sinceUs: seconds(100), triggeredUs: seconds(100), steps, endUs }]
      : [];
    const failures = [
      failureRow({ repairDueUs: seconds(repair), endedUs: repair <= 1000 ? seconds(repair) : null }),
      failureRow({ failure: "permanent" }),
    ];
    const facts = partly<TrialFacts>({
      horizonUs: seconds(1000),
      graceUs: seconds(50),
      failures: [{ name: "outage", settlingUs: seconds(600) }],
      waysBack: [{ runbook: "dr", failures: ["outage"], endless: [], ...fields }],
    });
    return untriedWaysBack(partly<OutageRun>({ ...QUIET_RUN, failures, runbooks }), facts).map(
      ({ horizonMinutes, stuckAt }) => stuckAt ?? horizonMinutes,
    );
  }

  it.each([
    ["is untried if the repair comes later", untried(1200, waits), [30]],
    ["is untried while a step lasts", untried(400, endsAt()), [27]],
    ["is untried until its last step could show its harm", untried(400, endsAt(951)), [27]],
    ["is tried after that", untried(400, endsAt(950)), []],
    ["is stuck if it still waits when the repair has settled", untried(400, waits), ["waitUntil"]],
    ["is not due if the runbook was not triggered", untried(1200, undefined), []],
    [
      "is not due while a failure without an end holds it up",
      untried(400, waits, { endless: ["permanent"] }),
      [],
    ],
    [
      "is none if the wait for a Service ended before the repair",
      untried(1200, endsAt(), { isUncertain: true }),
      [],
    ],
    ["is untried if its fixed time comes later", untried(400, undefined, { atUs: seconds(1200) }), [30]],
  ])("%s", (_, actual, expected) => {
    expect(actual).toEqual(expected);
  });
});

it.each([
  ["is a way back if it comes after the repair", SITE_LOST, 600, 500, [17]],
  ["is one even if the run ends before the repair", SITE_LOST, 600, 300, [17]],
  ["is none if it comes before the repair", SITE_LOST, 150, 300, []],
  ["is none if the failure has no end", failureModel("power", SITE_LOST.targets), 600, 500, []],
])("a step after a long wait %s", (_, failure, wait, end, horizons) => {
  const actors = [runbook([{ kind: "wait", forUs: seconds(wait) }, RETURN])];
  const runbookTimes = runbookTimesIn(modelWith({ failures: [failure], actors }));
  const facts = partly<TrialFacts>({
    horizonUs: seconds(end),
    failures: [{ name: "power", settlingUs: seconds(600) }],
    ...(runbookTimes && { runbookTimes }),
  });
  const endedUs = end < 400 ? null : seconds(400);
  const steps = [{ kind: "wait", startUs: seconds(200), endUs: null }];
  const run = partly<OutageRun>({
    ...QUIET_RUN,
    failures: [failureRow({ failure: "power", endedUs, repairDueUs: seconds(400) })],
    runbooks: [{ actor: "dr", sinceUs: seconds(100), steps, endUs: null }],
  });
  expect(untriedLateSteps(run, facts).map(({ horizonMinutes }) => horizonMinutes)).toEqual(horizons);
});

it("advises rebuildReplica if the way back stops at a switchover to a member that is behind", () => {
  const steps = [{ runbook: "dr", kind: "switchover", refusal: "replicaBehind" }] as const;
  expect(wayBackRemedy(partly<FailureOutcome>({ timeline: { wayBack: { steps } } }))).toMatch(
    /"dr".* rebuildReplica before .*switchover/,
  );
});

describe("the return of a site's power", () => {
  const PROMOTE: ActorStep = { kind: "promoteReplica", of: DB, centres: [2] };
  const FORCE: ActorStep = { kind: "forceNewCluster", member: 2 };
  const fence = (...centres: number[]): ActorStep => ({ kind: "fence", of: DB, centres });
  it.each<[string, ActorStep[], number[]]>([
    ["is unfenced after a promotion", [PROMOTE], [0]],
    ["is fenced by a step for the store", [fence(0, 1), PROMOTE], []],
    ["needs a fence in each centre", [fence(0), PROMOTE], [1]],
    ["needs a fence for etcd too", [fence(0, 1), FORCE, PROMOTE], [1]],
    ["is not fenced by a step of the way back", [PROMOTE, REACHABLE, fence(0, 1)], [0]],
  ])("%s", (_, steps, unfenced) => {
    const model = modelWith({ failures: [SITE_LOST], actors: [runbook(steps)] });
    expect(unfencedReturnsIn(model).map(({ takeover }) => takeover.step)).toEqual(unfenced);
  });

  const SPLIT = [{ of: DB, condition: "twoWriters", fromUs: seconds(500), untilUs: null }] as const;
  it.each([
    ["is untried if the run ends before it", 399, [], [22], false],
    ["is untried until it has settled", 1299, [], [22], false],
    ["leaves only the links in doubt after that", 1300, [], [], true],
    ["does not blame the links for a second primary that stays anyway", 1300, SPLIT, [DB], false],
  ])("%s", (_, end, conditions, untried, isInDoubt) => {
    const returns = unfencedReturnsIn(modelWith({ failures: [SITE_LOST], actors: [runbook([PROMOTE])] }));
    const endedUs = end < 400 ? null : seconds(400);
    const run = partly<OutageRun>({
      ...QUIET_RUN,
      endUs: seconds(end),
      failures: [failureRow({ failure: "power", endedUs, repairDueUs: seconds(400) })],
      runbooks: [{ actor: "dr", steps: [{ actedUs: seconds(200) }] }],
      conditions,
    });
    expect(untriedReturns(returns, run).map((found) => found.splitStore ?? found.horizonMinutes)).toEqual(
      untried,
    );
    expect(returns.some((candidate) => staysUnfenced(candidate, run))).toBe(isInDoubt);
  });

  it("can come before that of the links to other sites, but not of those within it", () => {
    const links = lateLinksOf(modelWith({ linksAfterPowerUs: seconds(60) }), SITE_LOST);
    expect(links.map((link) => Object.values(link).join(" "))).toEqual([
      "link 0 2",
      "link 2 0",
      "link 1 2",
      "link 2 1",
    ]);
  });
});

it.each([
  [
    "keeps a listed failure whose repair starts further steps",
    [{ waitUntil: { reachable: "city" } }, SCALE_STANDBY],
    true,
  ],
  ["replaces one whose repair starts none", [SCALE_STANDBY], false],
])("--each-failure %s", async (_, steps, isKept) => {
  const actors = [
    { name: "dr", when: { unreachable: { location: "city", for: "1m" } }, after: "1m", do: steps },
  ];
  const { spec } = twoSites({ failures: [{ ...CITY_LOST, for: "1h" }], actors }) as { spec: object };
  const { version } = await openedOf(spec, true);
  const { failures, horizonUs } = version.compiled.model;
  expect({
    isListed: failures.some(({ name }) => name === "city-lost"),
    outlastsRepair: horizonUs > seconds(3720),
    isReplaced: version.warnings.some(({ message }) => message.includes("city-lost")),
  }).toEqual({ isListed: isKept, outlastsRepair: isKept, isReplaced: !isKept });
});
