/** Tests when CronJobs start their Jobs, and how they handle overlapping runs. */
import { describe, expect, it } from "vitest";
import { clusterOf, compiledOf } from "../scenarios.ts";

const MINUTE = 60e6;

const DEFAULT_TIMING = { schedule: "*/5 22 * * *", startsAt: "2026-03-02T21:58:00Z" };

/**
 * Simulates a CronJob that is due every five minutes by default. Each Job has one pod that runs for
 * `duration`. Returns the time at which each pod was created, in minutes.
 */
function runs(duration: string, spec: string, more = "", minutes = 31, timing = DEFAULT_TIMING): number[] {
  const round = minutes < 10 ? 60 : 1;
  return simulatePods(duration, spec, more, minutes, timing).map(
    ({ createdUs }) => Math.round((createdUs / MINUTE) * round) / round,
  );
}

function simulatePods(
  duration: string,
  spec: string,
  more: string,
  minutes: number,
  { schedule, startsAt }: typeof DEFAULT_TIMING,
) {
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
metadata: { name: report, annotations: { seatrial.dev/duration: ${duration} } }
spec:
  schedule: "${schedule}"
  ${spec}
  jobTemplate:
    spec:
      template:
        spec: { restartPolicy: Never, containers: [{ name: report, image: report }] }
`;
  const { cluster } = clusterOf(compiledOf(text, { "cron.yaml": manifest }));
  cluster.sim.run(minutes * MINUTE);
  return cluster.store.pods;
}

describe("a CronJob", () => {
  it("starts a Job whenever its schedule is due, according to the scenario's date and time", () => {
    // The simulation starts at 21:58, so the first run, at 22:00, is at minute 2.
    expect(runs("1m", "")).toEqual([2, 7, 12, 17, 22, 27]);
  });

  it("lets runs overlap by default", () => {
    expect(runs("12m", "")).toEqual([2, 7, 12, 17, 22, 27]);
  });

  it("with Forbid waits for the previous run, and then starts the most recent missed one", () => {
    // Each run takes 12 minutes, so the first lasts from minute 2 to 14. The run that was due at minute 12
    // then starts late, at minute 14, and the one that was due at minute 22 starts at minute 26.
    expect(runs("12m", "concurrencyPolicy: Forbid")).toEqual([2, 14, 26]);
  });

  it("skips a run that has missed its starting deadline", () => {
    expect(runs("12m", "concurrencyPolicy: Forbid\n  startingDeadlineSeconds: 60")).toEqual([2, 17]);
  });

  it("with Replace ends the previous run", () => {
    expect(runs("12m", "concurrencyPolicy: Replace")).toEqual([2, 7, 12, 17, 22, 27]);
    const deleted = (policy: string) =>
      simulatePods("12m", `concurrencyPolicy: ${policy}`, "", 13, DEFAULT_TIMING).map(
        (pod) => pod.deletingUs >= 0,
      );
    expect(deleted("Replace")).toEqual([true, true, false]);
    expect(deleted("Allow")).toEqual([false, false, false]);
  });

  it("misses runs while no controller manager leads, and then starts the most recent one", () => {
    const outage = "  failures: [{ kind: crash, scope: { controllerManager: one }, at: 6m, for: 8m }]\n";
    const found = runs("1m", "", outage);
    expect(found.slice(0, 1)).toEqual([2]);
    expect(found).not.toContain(7);
    expect(found.at(-1)).toBe(27);
  });

  // These cases were recorded with kube-controller-manager 1.34.3. The CronJobs were created 10 min 43.7 s
  // past the hour. Each row has the schedule, further spec fields, the pods' run time, and the start of each
  // run in seconds after the CronJob's creation.
  it.each([
    ["* * * * *", "concurrencyPolicy: Allow", "90s", [16, 76, 136, 196, 256, 316]],
    ["* * * * *", "concurrencyPolicy: Forbid", "90s", [16, 111, 205, 299]],
    ["* * * * *", "concurrencyPolicy: Replace", "90s", [16, 76, 136, 196, 256, 316]],
    ["* * * * *", "concurrencyPolicy: Forbid\n  startingDeadlineSeconds: 20", "90s", [16, 136, 256]],
    ["@every 90s", "concurrencyPolicy: Allow", "10s", [89, 179, 269]],
  ])("with %s and %s starts runs when the real controller did", (schedule, policy, duration, recorded) => {
    const started = runs(duration, policy, "", 5.5, { schedule, startsAt: "2026-03-02T22:10:44Z" });
    const seconds = started.map((minute) => minute * 60);
    expect(seconds).toHaveLength(recorded.length);
    // The tolerance allows for pod start-up, which takes a few seconds both in the simulation and in the
    // recording. With concurrencyPolicy Forbid, that time also delays the following runs.
    for (const [nth, second] of recorded.entries())
      expect(Math.abs((seconds[nth] ?? 0) - second)).toBeLessThan(12);
  });
});
