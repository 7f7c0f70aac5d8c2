/** In these tests the fault is at 100s. A recovery needs 99% of the earlier success rate for 10s. */
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.js";
import type { CauseRow } from "../../../src/base/metrics/causes.js";
import type { FailureRow } from "../../../src/base/metrics/replication.js";
import { type Aftermath, responsesTo, withLaterOutages } from "../../../src/cluster/results/later-outages.js";
import { recoveryAfterNotice } from "../../../src/cluster/results/recovery-after-notice.js";
import {
  differingRecoveries,
  downSinceUs,
  type Recovery,
  recoveryMetrics,
  recoveryOf,
  type WorkloadHistory,
  workloadHistory,
} from "../../../src/cluster/results/recovery-time.js";
import {
  causeRow,
  failureRow,
  modelWith,
  seconds,
  stagesAt,
  successHistory,
  valuesOf,
  WEB,
} from "../../hand-made.js";

const { horizonUs, metrics } = modelWith();

/** Reads steps such as `0=1 100=0.5`: the success rate from each second. `~` marks failures that are independent. */
function history(text: string) {
  const steps = text.split(" ").map((step) => {
    const [at = 0, rate = 0] = step.replace("~", "").split("=").map(Number);
    return [at, rate, Number(step.endsWith("~"))] as const;
  });
  return successHistory(...steps);
}

const workload = (...texts: string[]) => present(workloadHistory(texts.map(history)), "a history");
const recoveryIn = (one: WorkloadHistory) => recoveryOf(one, seconds(100), horizonUs, metrics, seconds(160));

function inSeconds({ rtoUs, censoredAtUs }: Recovery): number | string | null {
  return censoredAtUs === null ? rtoUs && rtoUs / 1e6 : `>= ${censoredAtUs / 1e6}`;
}

describe("the recovery time", () => {
  it.each([
    ["is 0 without a drop", "0=1", 0, 1, 0],
    ["ends when the rate is back", "0=1 100=0.5 130=1", 30, 0.5, 150],
    ["ends at exactly the threshold", "0=1 100=0 130=0.99", 30, 0, 300],
    ["ends after exactly the hold time", "0=1 100=0 130=1 140=0 200=1", 30, 0, 300],
    ["does not end after less than the hold time", "0=1 100=0 130=1 139=0 200=1", 100, 0, 910],
    ["holds across changes above the threshold", "0=1 100=0 130=0.995 135=1 141=0", 30, 0, 300.25],
    ["includes the healthy time before a late first drop", "0=1 150=0 170=1", 70, 0, 200],
    ["ignores a first drop after the deadline", "0=1 160=0 170=1", 0, 1, 0],
    ["refers to the mean of the last 30s", "0=0 70=0.25 85=0.75 100=0.25 120=0.5", 20, 0.25, 50],
    ["is a lower bound if the outage lasts", "0=1 100=0.5", ">= 900", 0.5, 4500],
    ["is a lower bound if the hold time is cut short", "0=1 100=0 995=1", ">= 895", 0, 8950],
    ["does not exist for a Service that was down", "0=0 300=1", null, 0, 0],
    ["leaves out independent failures", "0=1 100=0.5~", 0, 1, 0],
    ["waits for the real rate after a drop", "0=1 100=0.75 110=0.5~ 150=1", 50, 0.5, 25],
  ])("%s", (_, steps, rto, minShare, lostRequests) => {
    const recovery = recoveryIn(workload(steps));
    expect([inSeconds(recovery), recovery.minShare]).toEqual([rto, minShare]);
    expect(recovery.lostRequests).toBeCloseTo(lostRequests);
  });

  it("combines the Services of a workload, and adds up their lost requests", () => {
    expect(recoveryIn(workload("0=1 100=0 110=1", "0=1 120=0 150=1"))).toMatchObject({ rtoUs: seconds(10) });
    expect(recoveryIn(workload("0=1 100=0 130=1", "0=1 100=0.5 120=1"))).toMatchObject({
      rtoUs: seconds(30),
      minShare: 0.25,
      lostRequests: 400,
    });
  });

  it("is listed for each Service only if they differ", () => {
    const listed = (...texts: string[]) =>
      differingRecoveries(new Map(texts.map((text, index) => [`s${index}`, history(text)])), recoveryIn);
    const outage = "0=1 100=0 130=1";
    expect([listed(outage), listed(outage, outage)]).toEqual([undefined, undefined]);
    expect(listed(outage, "0=1 100=0.5 130=1")).toHaveLength(2);
    expect(listed(outage, "0=1 100=0", "0=0")).toStrictEqual([
      { of: "s0", rtoUs: seconds(30), censored: false, preShare: 1, minShare: 0 },
      { of: "s1", rtoUs: seconds(900), censored: true, preShare: 1, minShare: 0 },
      { of: "s2", rtoUs: 0, censored: false, preShare: 0, minShare: 0 },
    ]);
  });

  it("can refer to the level before an outage that is under way", () => {
    const down = workload("0=1 50=0 140=1");
    expect(downSinceUs(down, 0, seconds(100), horizonUs)).toBe(seconds(50));
    expect(downSinceUs(down, seconds(60), seconds(100), horizonUs)).toBeUndefined();
    expect(inSeconds(recoveryOf(down, seconds(100), horizonUs, metrics, seconds(100), seconds(50)))).toBe(40);
  });
});

describe("the recovery from a failure with 120s of notice", () => {
  it.each([
    ["is the first if the termination does no harm", "0=1 100=0 110=1", 10, 0, 100],
    ["is the first if that outlasts the notice", "0=1 100=0 230=1", 130, 0, 1300],
    ["is counted from the notice to the second recovery", "0=1 100=0.5 110=1 220=0 250=1", 150, 0, 350],
    ["is a lower bound if the second outage lasts", "0=1 100=0 110=1 220=0.5", ">= 900", 0, 4000],
  ])("%s", (_, steps, rto, minShare, lostRequests) => {
    const recovery = recoveryAfterNotice(seconds(120), (delayUs) =>
      recoveryOf(workload(steps), seconds(100) + delayUs, horizonUs, metrics),
    );
    expect([inSeconds(recovery), recovery.minShare, recovery.lostRequests]).toEqual([
      rto,
      minShare,
      lostRequests,
    ]);
  });
});

describe("a later outage after a first one of 20s", () => {
  const own = (kind: CauseRow["kind"], from: number, until: number) =>
    causeRow(kind, from, until, { failure: "outage" });
  const other = (failedRequests: number) => causeRow("rollout", 300, 350, { failedRequests });
  const LATER = "300=0 350=1";

  it.each<[string, string, CauseRow[], Partial<Aftermath>, number | string, number | undefined]>([
    ["counts from its own start if it is longer", LATER, [own("partition", 300, 350)], {}, 50, 200],
    ["does not count if it is as long", "300=0 320=1", [own("partition", 300, 320)], {}, 20, undefined],
    ["does not count if another cause explains it", LATER, [other(100)], {}, 20, undefined],
    ["counts if the failure is its main cause", LATER, [own("partition", 300, 350), other(99)], {}, 50, 200],
    ["does not count in a tie of causes", LATER, [own("partition", 300, 350), other(100)], {}, 20, undefined],
    ["is a lower bound if it lasts", "995=0", [own("partition", 995, 1000)], {}, ">= 20", 895],
    [
      "is over if it ends just before the run",
      "990=0 995=1",
      [own("partition", 990, 995)],
      {},
      20,
      undefined,
    ],
    [
      "does not follow from a failure long worked around",
      LATER,
      [own("overloaded", 300, 350)],
      {},
      20,
      undefined,
    ],
    [
      "follows while pods are missing",
      LATER,
      [own("overloaded", 300, 350)],
      { replacedUs: () => seconds(301) },
      50,
      200,
    ],
    [
      "follows from a recent repair",
      LATER,
      [own("overloaded", 300, 350)],
      { endedUs: seconds(300) },
      50,
      200,
    ],
    [
      "follows from a step of a runbook",
      LATER,
      [own("noPrimary", 300, 350)],
      { responsesUs: [seconds(300)] },
      50,
      200,
    ],
    [
      "does not follow from a step 2m ago",
      LATER,
      [own("noPrimary", 300, 350)],
      { responsesUs: [seconds(180)] },
      20,
      undefined,
    ],
    [
      "continues an outage that no failure began",
      "240=0 300=0 350=1",
      [own("partition", 300, 350)],
      {},
      50,
      200,
    ],
    [
      "follows while the control plane has no leader",
      LATER,
      [own("noQuorum", 300, 350)],
      { leaderless: [{ fromUs: seconds(100), untilUs: null }] },
      50,
      200,
    ],
    [
      "does not follow from an election that is over",
      LATER,
      [own("noQuorum", 300, 350)],
      { leaderless: [{ fromUs: seconds(100), untilUs: seconds(115) }] },
      20,
      undefined,
    ],
    [
      "follows from the promotion of another cluster",
      LATER,
      [{ ...own("noPrimary", 300, 350), facts: { outage: "leftOutCluster" } }],
      {},
      50,
      200,
    ],
    [
      "does not follow from a repair 5m ago",
      "450=0 500=1",
      [own("overloaded", 450, 500)],
      { endedUs: seconds(150) },
      20,
      undefined,
    ],
  ])("%s", (_, later, causes, fields, rto, after) => {
    const steps = workload(`0=1 100=0 120=1 ${later}`);
    const aftermath = {
      failure: "outage",
      atUs: seconds(100),
      endedUs: null,
      causes,
      replacedUs: () => seconds(300),
      responsesUs: [],
      leaderless: [],
      ...fields,
    };
    const recovery = withLaterOutages(recoveryIn(steps), steps, aftermath, horizonUs, metrics);
    expect([inSeconds(recovery), recovery.outageAfterUs]).toEqual([rto, after && seconds(after)]);
  });

  it("adds its lost requests once, even if it is shorter and has two causes", () => {
    const steps = workload("0=1 100=0 120=1 300=0 310=1");
    const causes = [own("partition", 300, 310), own("crash", 300, 311)];
    const aftermath = {
      failure: "outage",
      atUs: seconds(100),
      endedUs: null,
      causes,
      replacedUs: () => 0,
      responsesUs: [],
      leaderless: [],
    };
    expect(withLaterOutages(recoveryIn(steps), steps, aftermath, horizonUs, metrics).lostRequests).toBe(300);
  });
});

describe("the responses to a failure from 100s to 500s", () => {
  const steps = ["wait", "fence", "drain"].map((kind, index) => {
    const atUs = seconds(600 + index);
    return { kind, text: kind, startUs: atUs, actedUs: atUs, endUs: atUs };
  });

  it.each([
    ["the actions of a runbook that it triggered", { kind: "nodeNotReady", forUs: 0 }, 150, [601, 602]],
    ["only the fences of a runbook with fixed times", { kind: "at", timesUs: [] }, 150, [601]],
    ["no steps for an earlier state", { kind: "nodeNotReady", forUs: 0 }, 50, []],
    ["no steps for a state after the repair", { kind: "nodeNotReady", forUs: 0 }, 550, []],
  ] as const)("are %s", (_, trigger, since, expected) => {
    const runbook = {
      actor: "ops",
      sinceUs: seconds(since),
      triggeredUs: seconds(since),
      steps,
      endUs: null,
    };
    const times = responsesTo(
      { atUs: seconds(100), endedUs: seconds(500) },
      [runbook],
      [{ name: "ops", trigger }],
    );
    expect([...new Set(times)]).toEqual(expected.map(seconds));
  });

  it("include an automatic promotion that is due before the repair", () => {
    const failure = { atUs: seconds(100), endedUs: seconds(500) };
    expect(responsesTo(failure, [], [], [seconds(300), seconds(600)])).toEqual([seconds(400)]);
  });
});

describe("the recovery metrics of a workload", () => {
  const capacity = (lostPods: number, full: number | null) => ({
    capacity: { lostPods, missingPods: 0, fullUs: full && seconds(full), spans: [] },
  });
  const metricsOf = (...rows: Partial<FailureRow>[]) => recoveryMetrics(rows.map(failureRow), horizonUs);

  it("have the stages of its worst failure", () => {
    const worst = { rtoUs: seconds(60), stages: stagesAt({ evicted: 45, recovered: 60 }) };
    const equal = { rtoUs: seconds(60), stages: stagesAt({ evicted: 1 }) };
    expect(valuesOf(metricsOf({}, worst, equal))).toEqual({ [`rto ${WEB}`]: 60, [`rto.evicted ${WEB}`]: 45 });
  });

  it.each<[string, Partial<FailureRow>[], number | string | undefined]>([
    ["the longest", [capacity(1, 70), capacity(1, 20)], 70],
    ["a lower bound once pods stay missing", [capacity(1, null), capacity(1, 20)], ">= 900"],
    ["absent if no pod was lost", [capacity(0, 0)], undefined],
    ["absent for arriving pods", [{ ...capacity(1, null), workload: "arrival/jobs" }], undefined],
  ])("have a time to full capacity that is %s", (_, rows, expected) => {
    const found = metricsOf(...rows).filter(({ metric }) => metric === "fullCapacity");
    expect(Object.values(valuesOf(found))).toEqual(expected === undefined ? [] : [expected]);
  });

  it.each<[Partial<FailureRow>, true | undefined]>([
    [{}, true],
    [capacity(1, 5), undefined],
    [{ rtoUs: 1 }, undefined],
    [{ minShare: 0.995 }, undefined],
  ])("with %j say that it is untouched: %s", (fields, untouched) => {
    expect(metricsOf({ ...capacity(0, 0), rtoUs: 0, minShare: 1, ...fields })[0]?.untouched).toBe(untouched);
  });
});
