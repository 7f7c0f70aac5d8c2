import { expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import { isActive } from "../../../src/cluster/controllers/pods.ts";
import { JobReadiness } from "../../../src/cluster/queues/job-progress.ts";
import type { JobRecord } from "../../../src/cluster/store/records.ts";
import { Harness, job } from "../workload-harness.ts";

/** The reference implementation scans all pods. */
function arePodsReady({ pods, parallelism, completions, succeeded }: JobRecord): boolean {
  const ready = [...pods].filter((pod) => pod.phase !== "Succeeded" && pod.ready && isActive(pod)).length;
  const ended = [...pods].filter(({ phase }) => phase === "Succeeded").length;
  return ready + Math.max(succeeded, ended) >= Math.min(parallelism, completions);
}

it("a Job's readiness equals a scan of its pods after every change, while pods start, fail and finish", () => {
  const harness = new Harness({ objects: [job("train", { parallelism: 4, completions: 9 })] }).start();
  const record = harness.store.job(0);
  const readiness = new JobReadiness(record);
  const answers: boolean[] = [];
  harness.store.listen((change) => {
    if ("pod" in change) readiness.update(change.pod);
    expect(readiness.arePodsReady).toBe(arePodsReady(record));
    if (answers.at(-1) !== readiness.arePodsReady) answers.push(readiness.arePodsReady);
  });
  harness.runFor(20 * SECOND);
  harness.write({ type: "podStatus", pod: 0, phase: "Failed" });
  harness.runFor(20 * SECOND);
  harness.write({ type: "deletePod", pod: 1, gracePeriodUs: 5 * SECOND });
  harness.runFor(900 * SECOND);
  expect(record.finished).toBe("Complete");
  expect(answers.slice(0, 4)).toEqual([false, true, false, true]);
});
