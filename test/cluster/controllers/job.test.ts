import { describe, expect, it } from "vitest";
import { MINUTE, SECOND } from "../../../src/base/units/time.js";
import { Harness, job, podTemplate } from "../workload-harness.js";

const ENDLESS = podTemplate("report", { restartPolicy: "Never" });

describe("the Job controller", () => {
  it("runs so many pods at once until enough have succeeded, then is Complete", () => {
    const harness = new Harness({ objects: [job("report", { parallelism: 3, completions: 7 })] }).start();
    let runningMax = 0;
    harness.store.listen(() => {
      const running = [...harness.store.job(0).pods].filter(({ phase }) => phase !== "Succeeded");
      runningMax = Math.max(runningMax, running.length);
    });
    harness.runFor(10 * MINUTE);
    expect(harness.store.job(0)).toMatchObject({ succeeded: 7, failed: 0, finished: "Complete" });
    expect(harness.store.pods).toHaveLength(7);
    expect(runningMax).toBe(3);
  });

  it("has each number of an indexed Job done once, the lowest first, and a failed one by a new pod", () => {
    const indexed = { completionMode: "Indexed", parallelism: 2, completions: 4 } as const;
    const status = { succeeded: 1, failed: 0, completedIndexes: [1] };
    const harness = new Harness({ objects: [job("report", { ...indexed, status })] }).start();
    harness.runFor(5 * SECOND);
    expect(harness.store.pods.map(({ name }) => name)).toEqual(["report-0-0", "report-2-0"]);
    harness.write({ type: "podStatus", pod: 0, phase: "Failed" });
    harness.runFor(10 * MINUTE);
    expect(harness.store.pods.map(({ ordinal }) => ordinal).sort()).toEqual([0, 0, 2, 3]);
    expect(harness.store.job(0)).toMatchObject({ succeeded: 4, failed: 1, finished: "Complete" });
  });

  it("makes no pods while the Job is suspended, and none for one that has ended", () => {
    const done = { status: { finished: "Complete" as const, succeeded: 1, failed: 0 } };
    const objects = [job("held", { suspend: true }), job("done", done)];
    const harness = new Harness({ objects }).start();
    harness.runFor(10 * MINUTE);
    expect(harness.store.pods).toHaveLength(0);
    expect(harness.store.job(1)).toMatchObject({ succeeded: 1, finished: "Complete" });
  });

  it("goes on from what a snapshot's Job has already done", () => {
    const status = { succeeded: 3, failed: 0 };
    const harness = new Harness({ objects: [job("report", { completions: 5, status })] }).start();
    harness.runFor(10 * MINUTE);
    expect(harness.store.pods).toHaveLength(2);
    expect(harness.store.job(0)).toMatchObject({ succeeded: 5, finished: "Complete" });
  });

  it("stops its pods when activeDeadlineSeconds are over, under a new leader as well", () => {
    const object = job("report", { template: ENDLESS, activeDeadlineSeconds: 60 });
    const harness = new Harness({ objects: [object] }).start();
    harness.runFor(40 * SECOND);
    harness.lead(0);
    harness.runFor(19 * SECOND);
    expect(harness.store.pod(0).deletingUs).toBe(-1);
    harness.runFor(2 * SECOND);
    expect(harness.store.pod(0).deletingUs / SECOND).toBeCloseTo(60, 0);
    harness.runFor(MINUTE);
    expect(harness.store.job(0).finished).toBe("Failed");
  });

  it("counts restarts in place against backoffLimit with restartPolicy OnFailure", () => {
    const template = podTemplate("report", { restartPolicy: "OnFailure" });
    const harness = new Harness({ objects: [job("report", { backoffLimit: 2, template })] }).start();
    harness.runFor(10 * SECOND);
    harness.write({ type: "podStatus", pod: 0, phase: "Running", ready: false, restarts: 1 });
    harness.runFor(MINUTE);
    expect(harness.store.job(0).finished).toBe("");
    harness.write({ type: "podStatus", pod: 0, phase: "Running", ready: true, restarts: 2 });
    harness.runFor(MINUTE);
    expect(harness.store.job(0).finished).toBe("Failed");
  });

  it("is Complete as a work queue when one pod has succeeded and none runs any more", () => {
    const { completions: _, ...queue } = job("report", { parallelism: 3 });
    const harness = new Harness({ objects: [queue] }).start();
    harness.runFor(5 * MINUTE);
    expect(harness.store.job(0)).toMatchObject({ succeeded: 3, finished: "Complete" });
  });

  it("waits 10 s, 20 s, 40 s after each failure, and has Failed after backoffLimit + 1 of them", () => {
    const harness = new Harness({ objects: [job("report", { backoffLimit: 3, template: ENDLESS })] }).start();
    const delays: number[] = [];
    for (let failure = 0; failure < 4; failure++) {
      harness.runFor(200 * SECOND);
      const failedUs = harness.sim.now;
      harness.write({ type: "podStatus", pod: failure, phase: "Failed" });
      harness.runFor(100 * SECOND);
      const next = harness.store.pods[failure + 1];
      if (next !== undefined) delays.push((next.createdUs - failedUs) / SECOND);
    }
    expect(delays.map(Math.round)).toEqual([10, 20, 40]);
    expect(harness.store.job(0)).toMatchObject({ failed: 4, finished: "Failed" });
    expect(harness.store.pods).toHaveLength(4);
  });

  it("deletes what still runs when it fails, and says so when that is gone", () => {
    const object = job("report", { parallelism: 2, completions: 2, backoffLimit: 0, template: ENDLESS });
    const harness = new Harness({ objects: [object], terminationUs: 5 * SECOND }).start();
    harness.runFor(MINUTE);
    harness.write({ type: "podStatus", pod: 0, phase: "Failed" });
    harness.runFor(4 * SECOND);
    expect(harness.store.pod(1).deletingUs).toBeGreaterThan(0);
    expect(harness.store.job(0).finished).toBe("");
    harness.runFor(MINUTE);
    expect(harness.store.job(0).finished).toBe("Failed");
  });

  /** As on a lost node: NotReady first, deleted 30 s later, never ended by a kubelet. */
  function lose(harness: Harness): number {
    harness.runFor(MINUTE);
    harness.silentNodes.add(harness.store.pod(0).node);
    harness.write({ type: "podStatus", pod: 0, ready: false });
    harness.runFor(30 * SECOND);
    harness.write({ type: "deletePod", pod: 0, gracePeriodUs: 30 * SECOND });
    return harness.sim.now;
  }

  it("replaces a pod 1.0 s after its deletion began (measured; TerminatingOrFailed)", () => {
    const harness = new Harness({ objects: [job("report", { template: ENDLESS })] }).start();
    const deletedUs = lose(harness);
    harness.runFor(MINUTE);
    expect(((harness.store.pods[1]?.createdUs ?? 0) - deletedUs) / SECOND).toBeCloseTo(1, 0.7);
  });

  it("replaces a pod 1.0 s after its terminal phase and not before, where only failed pods are replaced", () => {
    const object = job("report", { template: ENDLESS, podReplacementPolicy: "Failed" });
    const harness = new Harness({ objects: [object] }).start();
    lose(harness);
    harness.runFor(10 * MINUTE);
    expect(harness.store.pods).toHaveLength(1);
    const failedUs = harness.sim.now;
    harness.write({ type: "podStatus", pod: 0, phase: "Failed" });
    harness.runFor(MINUTE);
    expect(((harness.store.pods[1]?.createdUs ?? 0) - failedUs) / SECOND).toBeCloseTo(1, 0.7);
  });
});
