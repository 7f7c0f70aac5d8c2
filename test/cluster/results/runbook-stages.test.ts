import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { FailureRow, PodRow } from "../../../src/base/metrics/replication.js";
import type { RunbookRun, RunbookStep } from "../../../src/base/metrics/runbooks.js";
import { SECOND } from "../../../src/base/units/time.js";
import { withRunbookStages } from "../../../src/cluster/results/runbook-stages.js";
import {
  causeRow,
  conditionRow,
  failureRow,
  partly,
  SERVICE,
  seconds,
  spansEndingAt,
  WEB,
} from "../../hand-made.js";

type Step = readonly [kind: string, takes: number, fields?: Partial<RunbookStep>];

/** Times are in seconds. Each step acts at its end, and its text is its kind. */
function runbook(
  actor: string,
  since: number,
  triggered: number,
  after: number,
  ...steps: Step[]
): RunbookRun {
  let endUs = seconds(triggered + after);
  const done = steps.map(([kind, takes, fields]): RunbookStep => {
    const startUs = endUs;
    endUs += seconds(takes);
    return { kind, text: kind, startUs, actedUs: endUs, endUs, ...fields };
  });
  return { actor, sinceUs: seconds(since), triggeredUs: seconds(triggered), steps: done, endUs };
}

/** The failure comes at 100s. etcd has a leader again at 702s, and a pod that is created at 900s is Ready at 920s. */
function spansWith(runbooks: readonly RunbookRun[], row: Partial<FailureRow> = {}, cluster?: string) {
  const where = cluster === undefined ? {} : { cluster };
  const users = spansEndingAt(["controlPlane", 602], ["podsReady", 820], ["proxies", 821]);
  const times = { createdUs: seconds(900), scheduledUs: seconds(900), readyUs: seconds(920) };
  const run = {
    failures: [failureRow({ rtoUs: seconds(821), users, ...row })],
    runbooks,
    backends: { [SERVICE]: [WEB] },
    causes: [causeRow("allReplicasLost", 100, 921)],
    conditions: [{ ...conditionRow("etcd", "noLeader", 100, 702), ...where }],
    pods: [partly<PodRow>({ workload: WEB, ...times, ...where })],
  };
  return withRunbookStages(run, () => new Set([WEB]))[0]?.users ?? [];
}

function stagesWith(runbooks: readonly RunbookRun[], row?: Partial<FailureRow>): string {
  return spansWith(runbooks, row)
    .map(({ stage, step, toUs }) => `${step ?? stage} ${toUs / SECOND}`)
    .join(", ");
}

const WITHOUT_HELP = "controlPlane 602, podsReady 820, proxies 821";
const ETCD = runbook("etcd", 100, 200, 300, ["forceNewCluster", 200]);
const SCALE_WEB: Step = ["scale", 0, { of: "shop/web" }];

describe("the stages of a recovery by runbook", () => {
  it("are the trigger, the decision, each step up to the last that helped, and what followed by itself", () => {
    const steps: Step[] = [
      ["forceNewCluster", 200],
      ["wait", 200],
      SCALE_WEB,
      ["cordon", 5],
      ["addNodes", 600],
    ];
    expect(stagesWith([runbook("dr", 100, 200, 300, ...steps)])).toBe(
      "triggered 100, reacted 400, forceNewCluster 600, wait 800, scale 800, podsReady 820, proxies 821",
    );
  });

  it.each<[string, Step]>([
    ["scales another workload", ["scale", 0, { of: "shop/batch" }]],
    ["only makes a backup", ["backup", 0]],
    ["was refused", ["scale", 0, { of: "shop/web", refusal: "centreDown" }]],
    ["adds nodes for which no pod waited", ["addNodes", 0]],
    ["restores an etcd that has a leader", ["restore", 0]],
  ])("give no credit to a runbook that %s", (_, step) => {
    expect(stagesWith([runbook("other", 900, 900, 0, step)])).toBe(WITHOUT_HELP);
  });

  it("give no credit to a step long before the pod that ended the outage", () => {
    expect(stagesWith([runbook("early", 300, 300, 0, SCALE_WEB)])).toBe(WITHOUT_HELP);
  });

  it("follow the runbook that helped last, if two run at once", () => {
    expect(stagesWith([ETCD, runbook("pods", 100, 150, 750, SCALE_WEB)])).toBe(
      "triggered 50, reacted 800, scale 800, podsReady 820, proxies 821",
    );
  });

  it("include a runbook for which a step waited, but not one that ended long before the wait did", () => {
    const waiting = (takes: number) =>
      runbook(
        "pods",
        100,
        150,
        50,
        ["waitUntil", takes, { actedUs: seconds(200) }],
        ["wait", 700 - takes],
        SCALE_WEB,
      );
    expect(stagesWith([ETCD, waiting(510)])).toBe(
      "triggered 100, reacted 400, forceNewCluster 600, waitUntil 610, wait 800, scale 800, podsReady 820, proxies 821",
    );
    expect(stagesWith([ETCD, waiting(650)])).toMatch(/^triggered 50, reacted 100, waitUntil 750/);
  });

  it("give credit to a drain that never ends, because it evicted the lost pod", () => {
    expect(stagesWith([runbook("dr", 800, 850, 50, ["drain", 0, { endUs: null }])])).toContain("drain");
  });

  it("include a runbook that helped before the next one was due", () => {
    expect(stagesWith([ETCD, runbook("pods", 750, 800, 100, SCALE_WEB)])).toBe(
      "triggered 100, reacted 400, forceNewCluster 600, triggered 700, reacted 800, scale 800, podsReady 820, proxies 821",
    );
  });

  it("stay those of the repair if the outage outlasted the help, or if the runbook waited for the repair", () => {
    const row = { endedUs: seconds(850), users: spansEndingAt(["repaired", 750], ["podsReady", 821]) };
    expect(stagesWith([ETCD], row)).toBe("repaired 750, podsReady 821");
    expect(stagesWith([runbook("dr", 100, 200, 0, ["waitUntil", 700], SCALE_WEB)], row)).toBe(
      "repaired 750, waitUntil 800, scale 800, podsReady 821",
    );
  });

  it("add up to the RTO and never overlap, for any runbooks", () => {
    const time = fc.integer({ min: 0, max: 6 }).map((count) => 100 * count);
    const step = fc.tuple(
      fc.constantFrom("forceNewCluster", "scale", "wait", "waitUntil", "outOfService"),
      time,
    );
    const runbooks = fc.array(fc.tuple(time, time, time, fc.array(step, { maxLength: 4 })), { maxLength: 4 });
    let credited = 0;
    fc.assert(
      fc.property(runbooks, fc.constantFrom(0, 300), fc.boolean(), (all, after, isRepaired) => {
        const own = spansEndingAt([isRepaired ? "repaired" : "controlPlane", 500], ["podsReady", 821]);
        const spans = spansWith(
          all.map(([since, held, reaction, steps], index) =>
            runbook(`r${index}`, since, since + held, reaction, ...steps),
          ),
          {
            endedUs: isRepaired ? seconds(600) : null,
            outageAfterUs: seconds(after),
            rtoUs: seconds(821 - after),
            users: own.map((span) => ({ ...span, fromUs: Math.max(span.fromUs, seconds(after)) })),
          },
        );
        let atUs = seconds(after);
        for (const { stage, fromUs, toUs } of spans) {
          assert.equal(fromUs, atUs);
          assert.ok(toUs > fromUs || (toUs === fromUs && stage === "step"));
          atUs = toUs;
        }
        assert.equal(atUs, seconds(821));
        if (spans.some(({ stage }) => stage === "step")) credited++;
      }),
      { numRuns: 1000, seed: 67 },
    );
    expect(credited).toBeGreaterThan(50);
  });
});

describe("with several clusters", () => {
  it.each([
    ["forceNewCluster", 200],
    ["scaleUp", 400],
  ])("%s gets credit only for what follows in its own cluster", (kind, takes) => {
    const isCredited = (cluster: string): boolean =>
      spansWith([runbook("help", 100, 200, 300, [kind, takes, { cluster }])], {}, "dr").some(
        ({ stage }) => stage === "step",
      );
    expect(["dr", "main"].map(isCredited)).toEqual([true, false]);
  });
});
