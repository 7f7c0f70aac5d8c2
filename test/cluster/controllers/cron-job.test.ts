/** CronJobs: when their Jobs begin, and what becomes of runs that are in each other's way. */
import { describe, expect, it } from "vitest";
import { clusterOf, studyOf } from "../scenarios.js";

const MINUTE = 60e6;

const USUAL = { schedule: "*/5 22 * * *", startsAt: "2026-03-02T21:58:00Z" };

/** Every five minutes a job of one pod that takes `takes`. Returns when each run that there was began, in minutes. */
function runs(
  takes: string,
  spec: string,
  more = "",
  minutes = 31,
  { schedule, startsAt } = USUAL,
): number[] {
  const text = `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: cron }
spec:
  seed: test
  startsAt: "${startsAt}"
  horizon: 40m
  topology:
    sites: [{ name: metro, centres: [{ name: one, nodePools: [{ name: web, count: 3, allocatable: { cpu: "4", memory: 16Gi } }] }] }]
  workload: { manifests: [cron.yaml] }
${more}`;
  const manifest = `
apiVersion: batch/v1
kind: CronJob
metadata: { name: report, annotations: { seatrial.dev/duration: ${takes} } }
spec:
  schedule: "${schedule}"
  ${spec}
  jobTemplate:
    spec:
      template:
        spec: { restartPolicy: Never, containers: [{ name: report, image: report }] }
`;
  const { cluster } = clusterOf(studyOf(text, { "cron.yaml": manifest }));
  cluster.sim.run(minutes * MINUTE);
  const round = minutes < 10 ? 60 : 1;
  return cluster.store.pods.map(({ createdUs }) => Math.round((createdUs / MINUTE) * round) / round);
}

describe("a CronJob", () => {
  it("begins a Job whenever its schedule is due, by the run's own date and time", () => {
    // 22:00 is two minutes after the beginning.
    expect(runs("1m", "")).toEqual([2, 7, 12, 17, 22, 27]);
  });

  it("lets runs overlap unless it is told otherwise", () => {
    expect(runs("12m", "")).toEqual([2, 7, 12, 17, 22, 27]);
  });

  it("with Forbid waits for the run before, and then makes up for the last one missed", () => {
    // Runs take 12 minutes: from 2 to 14, then the one of minute 12 begins late, and so on.
    expect(runs("12m", "concurrencyPolicy: Forbid")).toEqual([2, 14, 26]);
  });

  it("gives up a run that is later than its deadline", () => {
    expect(runs("12m", "concurrencyPolicy: Forbid\n  startingDeadlineSeconds: 60")).toEqual([2, 17]);
  });

  it("with Replace ends the run before", () => {
    expect(runs("12m", "concurrencyPolicy: Replace")).toEqual([2, 7, 12, 17, 22, 27]);
  });

  it("misses what is due while no controller manager leads, and makes up for the last", () => {
    const dark = "  failures: [{ kind: crash, scope: { controllerManager: one }, at: 6m, for: 8m }]\n";
    const found = runs("1m", "", dark);
    expect(found.slice(0, 1)).toEqual([2]);
    expect(found).not.toContain(7);
    expect(found.at(-1)).toBe(27);
  });

  // kube-controller-manager 1.34.3 with CronJobs made at 10:43.7 of an hour, whose pods worked 90 s (those of @every 10 s): when it
  // made them, in seconds since.
  it.each([
    ["* * * * *", "concurrencyPolicy: Allow", "90s", [16, 76, 136, 196, 256, 316]],
    ["* * * * *", "concurrencyPolicy: Forbid", "90s", [16, 111, 205, 299]],
    ["* * * * *", "concurrencyPolicy: Replace", "90s", [16, 76, 136, 196, 256, 316]],
    ["* * * * *", "concurrencyPolicy: Forbid\n  startingDeadlineSeconds: 20", "90s", [16, 136, 256]],
    ["@every 90s", "concurrencyPolicy: Allow", "10s", [89, 179, 269]],
  ])("with %s, %s runs when a real one did", (schedule, policy, takes, recorded) => {
    const started = runs(takes, policy, "", 5.5, { schedule, startsAt: "2026-03-02T22:10:44Z" });
    const seconds = started.map((minute) => minute * 60);
    expect(seconds).toHaveLength(recorded.length);
    // Pods take some seconds to start, here and there, and Forbid waits for them.
    for (const [nth, second] of recorded.entries())
      expect(Math.abs((seconds[nth] ?? 0) - second)).toBeLessThan(12);
  });
});
