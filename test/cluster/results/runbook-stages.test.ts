import assert from "node:assert/strict";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { FailureRow } from "../../../src/base/metrics/replication.ts";
import type { RunbookRun, RunbookStep } from "../../../src/base/metrics/runbooks.ts";
import { SECOND } from "../../../src/base/units/time.ts";
import { spansOf } from "../../../src/cluster/results/runbook-stages.ts";
import { failureRow, seconds, spansEndingAt } from "../../hand-made.ts";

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

/** The outage lasts from 100s to 921s, and needs every `forceNewCluster` and `scale`. */
function spansWith(runbooks: readonly RunbookRun[], row: Partial<FailureRow> = {}, ignoresRepair = false) {
  const users = spansEndingAt(["controlPlane", 602], ["podsReady", 820], ["proxies", 821]);
  const actions = runbooks
    .flatMap((runbook) =>
      runbook.steps.map((step) => ({ runbook, step, doneUs: step.endUs ?? seconds(921) })),
    )
    .filter(({ step, doneUs }) => ["forceNewCluster", "scale"].includes(step.kind) && doneUs <= seconds(921))
    .sort((a, b) => a.doneUs - b.doneUs);
  return spansOf(
    failureRow({ rtoUs: seconds(821), users, ...row }),
    { actions, needs: () => true },
    ignoresRepair,
  );
}

function stagesWith(runbooks: readonly RunbookRun[], row?: Partial<FailureRow>): string {
  return spansWith(runbooks, row)
    .map(({ stage, step, toUs }) => `${step ?? stage} ${toUs / SECOND}`)
    .join(", ");
}

const ETCD = runbook("etcd", 100, 200, 300, ["forceNewCluster", 200]);
const SCALE_WEB: Step = ["scale", 0, { of: "shop/web" }];

describe("the stages of a recovery by runbook", () => {
  it("add up to the RTO if a change of the network ends the outage before the repair", () => {
    const row = { endedUs: seconds(990), users: spansEndingAt(["repaired", 821]) };
    expect(spansWith([ETCD], row, true).at(-1)).toMatchObject({ fromUs: seconds(600), toUs: seconds(821) });
  });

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

  it("follow the runbook that helped last, if two run at once", () => {
    expect(stagesWith([ETCD, runbook("pods", 100, 150, 750, SCALE_WEB)])).toBe(
      "triggered 50, reacted 800, scale 800, podsReady 820, proxies 821",
    );
  });

  it("include a runbook for which a step waited", () => {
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
  });

  it("include a step that never ends", () => {
    expect(stagesWith([runbook("dr", 800, 850, 50, ["scale", 0, { endUs: null }])])).toContain("scale");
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

  it("add up to the RTO and never overlap, for any runbooks", async () => {
    const time = fc.integer({ min: 0, max: 6 }).map((count) => 100 * count);
    const step = fc.tuple(
      fc.constantFrom("forceNewCluster", "scale", "wait", "waitUntil", "outOfService"),
      time,
    );
    const runbooks = fc.array(fc.tuple(time, time, time, fc.array(step, { maxLength: 4 })), { maxLength: 4 });
    let credited = 0;
    await fc.assert(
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
