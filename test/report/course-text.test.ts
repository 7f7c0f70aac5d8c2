/** Tests the rows of the way back after a disaster. */
import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import type { FailureOutcome } from "../../src/outages/types.ts";
import { recoveryCourse, wayBackCourse } from "../../src/report/course-text.ts";
import { needlessRunbookRemedy } from "../../src/report/disaster-text.ts";
import { courseSection } from "../../src/report/terminal/course.ts";
import { fittedLines } from "../../src/report/terminal/screen.ts";
import { inputOf, runOf } from "./hand-made-runs.ts";

function step(text: string, fromSeconds: number, toSeconds: number) {
  return { runbook: "disaster", kind: text, step: text, fromSeconds, toSeconds, isStage: false };
}

describe("the way back", () => {
  const steps = [
    step("add a member", 0, 300),
    step("promote it", 300, 305),
    step("rebuild the database", 305, 12_305),
    step("rebuild the broker", 12_305, 12_505),
    { ...step("switch over", 12_505, 12_505.3), pauseSeconds: 0.3 },
  ];
  const { recovery } = inputOf([runOf(0, [{ name: "db", seconds: 60 }])]);
  const outcome: FailureOutcome = {
    ...present(recovery?.[0]?.failures[0], "an outcome"),
    timeline: {
      of: "service/shop/db",
      replication: 0,
      stages: [],
      steps: [],
      repairedSeconds: 0,
      wayBack: { repairedSeconds: 0, seconds: 12_505.3, steps },
      notTriggered: [],
      calledOff: [],
      undecided: [],
    },
  };

  it("merges short steps before long ones, and shows a pause of less than a second", () => {
    const lengths = wayBackCourse(outcome, 4)?.rows.map(({ length }) => length);
    expect(lengths).toEqual(["5m 05s", "3h 20m", "3m 20s", "300ms"]);
  });

  it("does not attribute the time of merged steps to one of them", () => {
    expect(wayBackCourse(outcome, 2)?.rows[0]).toMatchObject({
      length: "3h 28m 25s",
      text: "for 4 steps (3h 20m to rebuild the database)",
    });
  });

  it("marks the steps that were not needed, also among merged ones", () => {
    const timeline = present(outcome.timeline, "a timeline");
    const some = [step("fence", 0, 60), { ...step("promote", 60, 70), isNotNeeded: true } as const];
    const textsOf = (max: number) =>
      recoveryCourse({ ...outcome, timeline: { ...timeline, steps: some } }, max)?.rows.map(
        ({ text }) => text,
      );
    expect(textsOf(2)).toEqual(["to fence", "to promote (not needed)"]);
    expect(textsOf(1)).toEqual(["to fence and promote (1 not needed)"]);
  });

  it("marks a stage of the recovery that was not needed, and so took no time", () => {
    const skipped = { ...step("restore users", 60, 60), isStage: true, isNotNeeded: true } as const;
    const stages = [{ ...skipped, stage: "step" }] as const;
    const timeline = { ...present(outcome.timeline, "a timeline"), stages, steps: [skipped] };
    expect(recoveryCourse({ ...outcome, timeline })?.rows[0]?.text).toContain("not needed");
  });

  it("advises on a refused step only if another runbook ended the outage", () => {
    const restore = { ...step("restore", 0, 60), isStage: true };
    const remedyWith = (runbook: string) =>
      needlessRunbookRemedy({
        timeline: {
          ...present(outcome.timeline, "a timeline"),
          stages: [{ ...restore, stage: "step" }],
          steps: [restore, { ...step("promote", 60, 61), runbook, refusal: "replicaBehind" }],
        },
      });
    expect(remedyWith("failover")).toContain('"failover" a trigger');
    expect(remedyWith("disaster")).toBeUndefined();
  });

  it("does not name merged waits after a short last one", () => {
    const stages = [
      { stage: "podsReady", fromSeconds: 0, toSeconds: 300 },
      { stage: "proxies", fromSeconds: 300, toSeconds: 302 },
    ] as const;
    const timeline = {
      ...present(outcome.timeline, "a timeline"),
      stages,
      steps: [{ ...step("fence", 0, 0), isStage: true }],
    };
    expect(recoveryCourse({ ...outcome, timeline }, 1)?.rows[0]?.text).toMatch(/^mostly until .*Ready/);
  });

  it("does not name merged waits after a short last one if no wait takes half of the time", () => {
    const stages = [
      { stage: "controlPlane", fromSeconds: 0, toSeconds: 30 },
      { stage: "podsReady", fromSeconds: 30, toSeconds: 59 },
      { stage: "proxies", fromSeconds: 59, toSeconds: 60 },
    ] as const;
    const timeline = {
      ...present(outcome.timeline, "a timeline"),
      stages,
      steps: [{ ...step("fence", 0, 0), isStage: true }],
    };
    expect(recoveryCourse({ ...outcome, timeline }, 1)?.rows[0]?.text).toMatch(/^mostly until .*Ready/);
  });

  it("keeps a runbook's last step on a screen without free lines", () => {
    const timeline = { ...present(outcome.timeline, "a timeline"), steps, wayBack: null };
    expect(JSON.stringify(fittedLines([[courseSection([{ ...outcome, timeline }], 120)]], 0))).toContain(
      "to switch over",
    );
  });

  it("merges ten thousand steps", () => {
    const wayBack = {
      repairedSeconds: 0,
      seconds: 1,
      steps: Array.from({ length: 10_000 }, () => step("wait", 0, 0)),
    };
    const timeline = { ...present(outcome.timeline, "a timeline"), wayBack };
    expect(wayBackCourse({ ...outcome, timeline }, 2)?.rows[0]?.text).toContain("9998 steps");
  });

  it("has one sentence on a screen without free lines", () => {
    expect(fittedLines([[courseSection([outcome], 120)]], 0)).toEqual([expect.stringContaining("3h 28m")]);
  });
});
