import { describe, expect, it } from "vitest";
import { MINUTE, SECOND } from "../../../src/base/units/time.ts";
import { Harness, job, podTemplate } from "../workload-harness.ts";

const ENDLESS = podTemplate("report", { restartPolicy: "Never" });

describe("the Job controller", () => {
  it("runs up to parallelism pods at a time until enough have succeeded, and then marks the Job Complete", () => {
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

  it("completes each index of an indexed Job once, lowest first, and retries a failed index with a new pod", () => {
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

  it("creates no pods for a suspended or finished Job", () => {
    const done = { status: { finished: "Complete" as const, succeeded: 1, failed: 0 } };
    const objects = [job("held", { suspend: true }), job("done", done)];
    const harness = new Harness({ objects }).start();
    harness.runFor(10 * MINUTE);
    expect(harness.store.pods).toHaveLength(0);
    expect(harness.store.job(1)).toMatchObject({ succeeded: 1, finished: "Complete" });
  });

  it("continues from the progress of a snapshot's Job", () => {
    const status = { succeeded: 3, failed: 0 };
    const harness = new Harness({ objects: [job("report", { completions: 5, status })] }).start();
    harness.runFor(10 * MINUTE);
    expect(harness.store.pods).toHaveLength(2);
    expect(harness.store.job(0)).toMatchObject({ succeeded: 5, finished: "Complete" });
  });

  it("deletes the pods after activeDeadlineSeconds, even across a change of leader", () => {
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

  it("counts container restarts against backoffLimit with restartPolicy OnFailure", () => {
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

  it("completes a work-queue Job when one pod has succeeded and none is running", () => {
    const { completions: _, ...queue } = job("report", { parallelism: 3 });
    const harness = new Harness({ objects: [queue] }).start();
    harness.runFor(5 * MINUTE);
    expect(harness.store.job(0)).toMatchObject({ succeeded: 3, finished: "Complete" });
  });

  it("backs off for 10, 20 and 40 s after failures, and fails the Job after backoffLimit + 1 of them", () => {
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

  it.each([
    ["when its containers finished", {}, 10],
    ["when it stopped being Ready, if the garbage collector fails it", { byPodGc: true } as const, 1],
  ])("counts the back-off after a pod's failure from %s", (_, writer, delaySeconds) => {
    const harness = new Harness({ objects: [job("report", { template: ENDLESS })] }).start();
    harness.runFor(10 * SECOND);
    harness.write({ type: "podStatus", pod: 0, ready: false });
    harness.runFor(15 * SECOND);
    const failedUs = harness.sim.now;
    harness.write({ type: "podStatus", pod: 0, phase: "Failed", ...writer });
    harness.runFor(MINUTE);
    expect((harness.store.pod(1).createdUs - failedUs) / SECOND).toBeCloseTo(delaySeconds, 0);
  });

  it("deletes the running pods of a failing Job, and marks it Failed once they are gone", () => {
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

  /**
   * Simulates the failure of the first pod's node. The pod becomes NotReady and is deleted 30 s later, but no
   * kubelet terminates it. Returns the time of the deletion.
   */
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

  it("replaces a pod only 1.0 s after its terminal phase with podReplacementPolicy Failed", () => {
    const object = job("report", { template: ENDLESS, podReplacementPolicy: "Failed" });
    const harness = new Harness({ objects: [object] }).start();
    lose(harness);
    harness.runFor(10 * MINUTE);
    expect(harness.store.pods).toHaveLength(1);
    const failedUs = harness.sim.now;
    harness.write({ type: "podStatus", pod: 0, phase: "Failed", byPodGc: true });
    harness.runFor(MINUTE);
    expect(((harness.store.pods[1]?.createdUs ?? 0) - failedUs) / SECOND).toBeCloseTo(1, 0.7);
  });
});
