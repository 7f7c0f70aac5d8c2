/** Tests the blame for outages with hand-made paired runs. A recovery needs 99 % of the earlier success rate for 10s. */
import { describe, expect, it, vi } from "vitest";
import { present } from "../../../src/base/assert.ts";
import type { CauseRow } from "../../../src/base/metrics/causes.ts";
import { counterfactualsOf, type Suspect } from "../../../src/cluster/attribution/counterfactuals.ts";
import { RunBlame } from "../../../src/cluster/attribution/run-blame.ts";
import type { ActorModel } from "../../../src/cluster/model/manual-actions.ts";
import type { PairedRuns, UserRecord } from "../../../src/cluster/paired-runs.ts";
import { differingRecoveries, recoveryOf, slowestOf } from "../../../src/cluster/results/recovery-time.ts";
import type { Simulated } from "../../../src/cluster/simulate.ts";
import { causeRow, failureModel, modelWith, SERVICE, seconds, successHistory } from "../../hand-made.ts";

/** Reads steps such as `100=0.5:crash:a 130=1`: the second, the success rate, the cause and its traced failure. */
function recordOf(text: string): UserRecord {
  const steps = `0=1 ${text}`
    .trim()
    .split(" ")
    .map((step) => step.split(/[=:]/));
  const causes = steps.flatMap(([from, rate, kind = "rollout", failure], index) => {
    const until = Number(steps[index + 1]?.[0] ?? 1000);
    const failedRequests = 10 * (until - Number(from)) * (1 - Number(rate));
    if (failedRequests === 0) return [];
    return kind === "switchover"
      ? causeRow("noPrimary", Number(from), until, { failedRequests, facts: { outage: "manualFailover" } })
      : causeRow(kind as CauseRow["kind"], Number(from), until, { failedRequests, failure });
  });
  const history = successHistory(...steps.map(([at, rate]) => [Number(at), Number(rate)] as const));
  return { histories: new Map([[SERVICE, history]]), causes };
}

/**
 * The failures are named a, b and so on. `others` has the paired runs by the failures that they keep, or `none`, with
 * a 2 for the other seeds. These have the same runs as the first unless they are given.
 */
function blamed(
  own: string,
  others: Record<string, string> = {},
  times = [100],
  fields: Partial<Suspect> = {},
) {
  const suspects = times.map((at, index) => ({
    failure: String.fromCharCode(97 + index),
    index,
    atUs: seconds(at),
    overUs: Infinity,
    mayNeedRunbook: true,
    impactsUs: [seconds(at)],
    ...(index === 0 && fields),
  }));
  const model = modelWith({
    failures: suspects.map(({ failure }) => ({ ...failureModel("power", []), name: failure })),
  });
  const texts: Record<string, string> = {
    none: "",
    [suspects.map(({ failure }) => failure).join("")]: own,
    ...others,
  };
  const simulated: string[] = [];
  const run = (kept: string, reseededUs: readonly number[] = []): UserRecord => {
    const key = reseededUs.length === 0 ? kept : `${kept}2`;
    simulated.push(key);
    return recordOf(present(texts[key] ?? texts[kept], `the test has the run ${key}`));
  };
  const paired: PairedRuns = {
    isReference: false,
    withoutFailures: (_, { reseededUs }) => run("none", reseededUs),
    simulate: ({ failures = [], reseededUs }) => {
      const kept = failures.filter(
        ({ occurrence }) => occurrence.kind === "at" && occurrence.timesUs.some((us) => us < model.horizonUs),
      );
      return {
        recorder: { users: () => run(kept.map(({ name }) => name).join(""), reseededUs) },
      } as Simulated;
    },
  };
  const blame = new RunBlame(model, recordOf(own), suspects, seconds(60), paired);
  const recoveries = suspects.map((one) => recoveryOf(blame.of(SERVICE), one, blame.context.rules));
  return {
    recovery: present(recoveries[0], "there is a failure"),
    rtos: recoveries.map(({ rtoUs, censoredAtUs }) =>
      censoredAtUs === null ? rtoUs && rtoUs / 1e6 : `>= ${censoredAtUs / 1e6}`,
    ),
    outages: blame
      .outages()
      .map(({ attribution, failures }) => [attribution, ...failures].join(" "))
      .join(", "),
    causes: blame
      .causes()
      .map(({ failure = "-" }) => failure)
      .join(""),
    simulated,
  };
}

describe("the recovery time after one failure at 100s", () => {
  it.each([
    ["is 0 without a drop", "", 0, 1, 0],
    ["ends when the rate is back", "100=0.5 130=1", 30, 0.5, 150],
    ["ends at exactly the threshold", "100=0 130=0.99", 30, 0, 300],
    ["ends after exactly the hold time", "100=0 130=1 140=0 150=1", 30, 0, 400],
    ["does not end after less than the hold time", "100=0 130=1 139=0 200=1", 100, 0, 910],
    ["includes the time in which the cluster detects the failure", "150=0 170=1", 70, 0, 200],
    ["begins when a later outage begins", "160=0 170=1", 10, 0, 100],
    ["is that of the longest outage", "100=0 110=1 130=0.5 180=1", 50, 0.5, 350],
    ["is a lower bound if the outage lasts", "100=0.5", ">= 900", 0.5, 4500],
    ["is a lower bound if the hold time is cut short", "100=0 995=1", ">= 895", 0, 8950],
    ["is a lower bound if a later outage lasts", "100=0 120=1 995=0", ">= 20", 0, 250],
    ["is known if a shorter outage ends just before the run", "100=0 120=1 990=0 995=1", 20, 0, 250],
    ["leaves out the pause of a switchover", "100=0 105=1 500=0:switchover 510=1", 5, 0, 50],
    ["includes a switchover that goes wrong", "500=0:switchover 510=0:noQuorum 600=1", 100, 0, 1000],
  ])("%s", (_, steps, rto, minShare, lostRequests) => {
    const { rtos, recovery } = blamed(steps);
    expect([rtos[0], recovery.minShare]).toEqual([rto, minShare]);
    expect(recovery.lostRequests).toBeCloseTo(lostRequests);
  });

  it.each([
    ["100=0 110=1", 10],
    ["100=0.5 110=1 220=0 250=1", 150],
    ["100=0 110=1 220=0.5", ">= 900"],
  ])("counts from a notice 120s ahead for %s", (steps, rto) => {
    expect(blamed(steps, {}, [100], { impactsUs: [seconds(100), seconds(220)] }).rtos).toEqual([rto]);
  });

  it("of a workload is that of its slowest Service, even if their combination stays within the threshold", () => {
    const recoveries = ["100=0.995 500=1", "100=0 500=1", "900=0"].map((text) => blamed(text).recovery);
    expect([slowestOf(recoveries.slice(0, 2)), slowestOf(recoveries)]).toEqual(recoveries.slice(1));
  });

  it("is listed for each Service only if they differ", () => {
    const listed = (...texts: string[]) =>
      differingRecoveries(new Map(texts.map((text, index) => [`s${index}`, blamed(text).recovery])));
    expect(listed("100=0 130=1", "100=0 130=1")).toBeUndefined();
    expect(listed("100=0 130=1", "100=0.5")).toStrictEqual([
      { of: "s0", rtoUs: seconds(30), censored: false, preShare: 1, minShare: 0 },
      { of: "s1", rtoUs: seconds(900), censored: true, preShare: 1, minShare: 0.5 },
    ]);
  });
});

describe("an outage that the run without the failure has too", () => {
  it.each([
    ["happens anyway", "120=0 180=1", "120=0 180=1", 0, "anyway"],
    ["happens anyway if it is a little longer", "120=0 190=1", "120=0 180=1", 0, "anyway"],
    ["happens anyway if it is postponed", "400=0 460=1", "120=0 180=1", 0, "anyway"],
    ["happens anyway if it comes earlier", "300=0 360=1", "325=0 385=1", 0, "anyway"],
    ["excuses only one other", "400=0 460=1 600=0 660=1", "120=0 180=1", 60, "anyway, failure a"],
    ["excuses none of another kind", "400=0:noQuorum 460=1", "120=0 180=1", 60, "failure a"],
    ["does not excuse a short repetition", "200=0 210=1 400=0 410=1", "200=0 210=1", 10, "anyway, failure a"],
    ["counts in full if the failure prolongs it", "300=0 400=1", "300=0 340=1", 100, "failure a"],
    ["then counts from a failure that is being detected", "140=0 400=1", "140=0 340=1", 300, "failure a"],
    ["counts if it is three times as long", "300=0 314=1", "300=0 304=1", 14, "failure a"],
    [
      "is not excused by one that the failure prevented",
      "700=0 900=1",
      "120=0 320=1 700=0 720=1",
      200,
      "failure a",
    ],
    [
      "does not continue the failure's outage after a recovery",
      "100=0:crash:a 102=1 107=0",
      "107=0",
      2,
      "failure a",
    ],
    ["does not do so by beginning a moment earlier", "100=0:crash:a 102=1 106=0", "107=0", 7, "failure a"],
    [
      "happens anyway if the failure meets a falling rate",
      "99=0.8 100=0.77 101=0.7 150=1",
      "99=0.8 101=0.7 150=1",
      0,
      "anyway",
    ],
    ["leaves a failure tested if it is only a pause", "99=0 102=1", "99=0 102=1", 0, "anyway"],
    ["counts from a failure in its midst that prolongs it", "50=0 400=1", "50=0 300=1", 300, "failure a"],
    ["leaves a harmless failure in its midst untested", "50=0 300=1", "50=0 300=1", null, "anyway"],
    ["does so from its first seconds", "95=0 300=1", "95=0 300=1", null, "anyway"],
    ["does not end the failure's outage", "100=0:crash:a 110=0 300=1", "110=0 300=1", 200, "failure a"],
    [
      "does not hide a shallower one just after it",
      "50=0 88=1 100=0.5:crash:a 200=1",
      "50=0 88=1",
      100,
      "anyway, failure a",
    ],
    [
      "leaves a failure untested whose late harm it hides",
      "120=0 140=0:nodeNotReady:a 400=0 450=1",
      "120=0 450=1",
      null,
      "anyway",
    ],
    ["lowers the level to return to", "0=0.8 100=0.4 105=0.8", "0=0.8", 5, "failure a"],
    ["does not hide a short one of another kind", "0=0.9 500=0:noPrimary 505=0.9", "0=0.9", 5, "failure a"],
  ])("%s", (_, own, none, rto, outages) => {
    expect(blamed(own, { none })).toMatchObject({ rtos: [rto], outages });
  });

  it("keeps its causes apart from those of the failure", () => {
    expect(blamed("100=0:partition 110=0 300=0:noPrimary 310=1", { none: "110=0 300=1" }).causes).toBe("a-a");
  });
});

describe("an outage that nothing links to the failure", () => {
  const own = "120=0 180=1";

  it.each([
    ["happens anyway if another seed has it without failures", { none2: own }, 0, "anyway"],
    [
      "still counts if another seed does not confirm it",
      { none2: "120=0 121=1", a2: "" },
      60,
      "notAttributed",
    ],
    ["is the failure's if another seed confirms it", { none2: "120=0 121=1" }, 80, "failure a"],
    ["is the failure's if its kind needs a failure", { a2: "" }, 80, "failure a"],
  ])("%s", (_, others, rto, outages) => {
    expect(blamed(own, others)).toMatchObject({ rtos: [rto], outages });
  });
});

describe("an outage in a run with two failures", () => {
  const short = "130=0 200=1";

  it.each([
    ["is not that of an earlier bystander", short, { b: short }, [100, 130], [0, 70], "failure b"],
    [
      "is not that of a later one",
      "100=0.5 200=1",
      { a: "100=0.5 198=1" },
      [100, 130],
      [100, 0],
      "failure a",
    ],
    ["counts from the second if it needs both", short, { b: "" }, [100, 130], [70, 70], "together a b"],
    [
      "belongs also to one that prolongs it",
      short,
      { a: "130=0 160=1" },
      [130, 140],
      [70, 60],
      "together a b",
    ],
    ["belongs to both if each suffices", short, { a: short, b: short }, [130, 130], [70, 70], "together a b"],
    [
      "is not that of one which prolongs it only on one seed",
      short,
      { a: "130=0 160=1", a2: short },
      [130, 140],
      [70, null],
      "failure a",
    ],
    ["is not that of a simultaneous bystander", short, { a: "", b: short }, [130, 130], [0, 70], "failure b"],
  ])("%s", (_, own, others, times, rtos, outages) => {
    expect(blamed(own, others, times)).toMatchObject({ rtos, outages });
  });

  it("is not lengthened by what a bystander shifts just before it", () => {
    const others = { none: "120=0.5 121=1", b: "120=0.5 121=1 130=0:crash:b 200=1" };
    expect(blamed("125=0.5 126=1 130=0:crash:b 200=1", others, [100, 130]).rtos).toEqual([0, 70]);
  });
});

describe("paired runs", () => {
  it("do not shorten an outage by their absence, nor blame a simultaneous bystander", () => {
    const times = [1, 2, 3, 4, 5, 6, 7, 8, 300];
    expect(blamed("340=0:noQuorum 500=1", {}, [...times, 320]).rtos.slice(8)).toEqual([200, 0]);
    expect(blamed("300=0:crash:i 500=1", {}, [...times, 300]).outages).toBe("failure i");
  });

  it("are not needed if each failure begins its own outage after the last one is over", () => {
    expect(blamed("100=0 130=1 500=0 510=1", {}, [100, 500], { overUs: seconds(200) })).toMatchObject({
      rtos: [30, 10],
      simulated: [],
    });
  });

  it("give way to traced links after eight failures, and an outage without one still counts", () => {
    const times = [100, 101, 102, 103, 104, 105, 106, 107, 108];
    const found = blamed(
      "300=0:crash:b 320=1 500=0:noQuorum 600=1 700=0 900=1",
      { none: "700=0 900=1" },
      times,
    );
    expect(found).toMatchObject({
      rtos: [0, 20, 0, 0, 0, 0, 0, 0, 100],
      outages: "failure b, notAttributed, anyway",
    });
    expect(found.simulated).toEqual(["none", "none2"]);
  });

  /** Only `b` is needed for an outage that begins at 300s, and nothing links the two. */
  function blamedAmong(times: number[], first: Partial<Suspect> = {}) {
    const [own, all] = ["300=0:noQuorum 600=1", "abcdefghi".slice(0, times.length)];
    const others = [...all].map((name) => [all.replace(name, ""), name === "b" ? "" : own]);
    return blamed(own, Object.fromEntries(others), times, first).outages;
  }

  it("still decide an outage during which a ninth failure begins", () => {
    expect(blamedAmong([100, 101, 102, 103, 104, 105, 106, 107])).toBe("failure b");
    expect(blamedAmong([100, 101, 102, 103, 104, 105, 106, 107, 500])).toBe("failure b");
  });

  it("are not used up by a failure that takes nothing", () => {
    const times = [100, 101, 102, 103, 104, 105, 106, 107, 108];
    expect(blamedAmong(times)).toBe("notAttributed");
    expect(blamedAmong(times, { mayNeedRunbook: false })).toBe("failure b");
  });
});

describe("the run without a failure from 100s to 200s", () => {
  it.each([
    ["lacks a fence during it", "fence", 150, true, true],
    ["lacks a fence after it", "fence", 260, true, true],
    ["lacks an out-of-service taint", "outOfService", 150, true, true],
    ["keeps a fence before it", "fence", 50, true, false],
    ["keeps a fence if the failure took nothing", "fence", 150, false, false],
    ["keeps maintenance", "addNodes", 150, true, false],
  ])("%s", (_, kind, at, mayNeedRunbook, isLeftOut) => {
    const actor = {
      trigger: { kind: "at", timesUs: [seconds(at)] },
      steps: [{ kind: "wait" }, { kind }],
    } as unknown as ActorModel;
    const suspects = [
      { failure: "a", index: 0, atUs: seconds(100), overUs: seconds(200), impactsUs: [], mayNeedRunbook },
    ];
    const withoutFailures = vi.fn(() => recordOf(""));
    const paired = { withoutFailures, simulate: vi.fn(), isReference: false };
    counterfactualsOf({ ...modelWith(), actors: [actor] }, suspects, paired, {
      untilUs: 1,
      singlyUntilUs: 1,
    }).without(suspects);
    const actors = [{ ...actor, trigger: { kind: "at", timesUs: [] } }];
    expect(withoutFailures).toHaveBeenNthCalledWith(1, 1, isLeftOut ? { actors } : {});
  });
});
