/** The failure is at 4m of 20m, and the scenario starts on Monday, 5 January at midnight. */

import { describe, expect, it } from "vitest";
import { stateFields } from "../../../src/assessment/states/state-fields.ts";
import { peakStateOf, statesOf } from "../../../src/assessment/states/table.ts";
import { present } from "../../../src/base/assert.ts";
import { HOUR, MINUTE, SECOND } from "../../../src/base/units/time.ts";
import { runTimeOf } from "../../../src/scenario/compile/run-times.ts";
import type { ScenarioSpec } from "../../../src/scenario/schema/scenario.ts";
import { compiledOf } from "../../cluster/scenarios.ts";
import { spread, textOf, ZONE } from "../challenge/support.ts";
import { type ShopJob, shopWithJobs } from "./shops.ts";

const LOSS = { failures: [{ kind: "power", scope: { centre: "a" }, at: "4m" }] };

const CACHE = { name: "main", image: "main", resources: { requests: { cpu: "100m", memory: "12Gi" } } };

const AUTOSCALER = {
  apiVersion: "autoscaling/v1",
  kind: "HorizontalPodAutoscaler",
  metadata: { name: "web" },
  spec: {
    scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" },
    minReplicas: 3,
    maxReplicas: 9,
    targetCPUUtilizationPercentage: 50,
  },
};

function statesIn(spec: object) {
  const version = { compiled: compiledOf(textOf(spec)), objectives: [] };
  return statesOf(spec as ScenarioSpec, version, [4 * MINUTE]);
}

function startsOf(spec: object): string[] {
  return statesIn(spec).flatMap(({ jobs }) => jobs?.startsAt.slice(8, -1) ?? []);
}

const nightly = (duration: string, fields: Partial<ShopJob> = {}): ShopJob => ({
  schedule: "0 2 * * *",
  duration,
  ...fields,
});

describe("the runs of the state of CronJobs start", () => {
  it.each<[string, ShopJob[], string[]]>([
    ["so that a long Job begins 30s before the failure", [nightly("4h")], ["05T01:56:30"]],
    ["also so that a short one begins 5m after it", [nightly("8m")], ["05T01:56:30", "05T01:51:00"]],
    ["on the day of a weekly Job", [nightly("4h", { schedule: "0 2 * * 6" })], ["10T01:56:30"]],
    ["in the Job's time zone", [nightly("4h", { more: { timeZone: "Asia/Tokyo" } })], ["05T16:56:30"]],
    [
      "when two Jobs overlap",
      [nightly("4h"), nightly("1h", { name: "export", schedule: "0 4 * * *" })],
      ["05T03:56:30"],
    ],
    [
      "both for a large short Job and for a small long one",
      [nightly("4h", { cpu: 2 }), nightly("2m", { name: "export", schedule: "0 9 * * *" })],
      ["05T08:56:30", "05T08:51:00", "05T01:56:30"],
    ],
    ["at a multiple of an interval", [nightly("2h", { schedule: "@every 7h" })], ["05T01:56:30"]],
    [
      "for a smaller Job too, if it has another priority",
      [
        nightly("4h", { cpu: 2, pod: { priorityClassName: "serving" } }),
        nightly("1h", { name: "export", schedule: "0 9 * * *" }),
      ],
      ["05T08:56:30", "05T01:56:30"],
    ],
    [
      "for a smaller Job too, if it takes another resource",
      [
        nightly("4h", { cpu: 2 }),
        nightly("1h", { name: "export", schedule: "0 9 * * *", pod: { containers: [CACHE] } }),
      ],
      ["05T01:56:30", "05T08:56:30"],
    ],
    [
      "also when Jobs overlap whose nodes differ",
      [
        nightly("4h", { schedule: "0 2 * * 6", pod: { nodeSelector: { [ZONE]: "b" } } }),
        nightly("1h", { name: "export", schedule: "0 4 * * *" }),
      ],
      ["10T03:56:30", "10T01:56:30", "05T03:56:30"],
    ],
    ["never for a Job of seconds", [nightly("40s")], []],
    ["never for a suspended CronJob", [nightly("4h", { more: { suspend: true } })], []],
    ["never if the written run has the Job", [nightly("4h", { schedule: "1 0 * * *" })], []],
  ])("%s", (_, jobs, expected) => {
    expect(startsOf(shopWithJobs(jobs, LOSS))).toEqual(expected);
  });

  // Two nodes are left, which surely hold 2 × (8 − 2) cores. `web` requests 3 of them.
  it.each([
    [2, []],
    [3, ["05T01:56:30"]],
  ])("only if pods of %d cores can fill the nodes", (cpu, expected) => {
    expect(startsOf(shopWithJobs([nightly("4h", { cpu })], {}, {}, 1))).toEqual(expected);
  });
});

describe("the state of CronJobs", () => {
  const datesOf = (spec: object) => statesIn(spec).map(({ jobs }) => jobs?.startsAt);
  const quarterly = nightly("4h", { schedule: "0 2 1 */3 *" });

  it("is on the next date of a quarterly Job", () => {
    expect(datesOf(shopWithJobs([quarterly], LOSS))).toEqual(["2026-04-01T01:56:30Z"]);
  });

  it("is on the first date on which a quarterly Job meets a weekly one", () => {
    const weekly = nightly("4h", { name: "backup", schedule: "0 2 * * 0" });
    expect(datesOf(shopWithJobs([quarterly, weekly], LOSS))).toEqual(["2028-10-01T01:56:30Z"]);
  });

  // The two nodes that are left hold all pods, but one alone does not.
  it.each([
    ["ScheduleAnyway", []],
    ["DoNotSchedule", ["05T01:56:30"]],
  ] as const)("depends on whether a spread with %s confines a replacement", (when, expected) => {
    expect(startsOf(shopWithJobs([nightly("4h", { cpu: 2 })], {}, spread("web", ZONE, when), 1))).toEqual(
      expected,
    );
  });
});

describe("with CronJobs and a daily peak at noon", () => {
  function scaledWith(jobs: ShopJob[]) {
    const { workload, ...spec } = shopWithJobs(jobs, LOSS, {}, 1);
    return {
      ...spec,
      workload: {
        objects: [...workload.objects, AUTOSCALER],
        traffic: [{ service: "default/web", from: { a: "100/s" }, shape: { daily: { peak: 3, at: "12h" } } }],
        load: [{ of: "deployment/default/web", cpu: "14ms" }],
      },
    } as unknown as ScenarioSpec;
  }

  function statesWith(...jobs: ShopJob[]) {
    const scaled = scaledWith(jobs);
    return statesIn(scaled).map((state) => [state.name, stateFields(state, scaled).startsAt]);
  }

  function planned(spec: ScenarioSpec): ScenarioSpec {
    const peak = present(peakStateOf(spec, compiledOf(textOf(spec)).model), "the traffic varies");
    const { workload, ...fields } = stateFields(peak, spec);
    return { ...spec, ...fields, workload: { ...spec.workload, ...workload } } as ScenarioSpec;
  }

  it("a plan starts at noon, and so does a plan of its planned.yaml", () => {
    const first = planned(scaledWith([nightly("1h")]));
    expect([first.startsAt, planned(first).startsAt]).toEqual([
      "2026-01-05T12:00:00Z",
      "2026-01-05T12:00:00Z",
    ]);
  });

  it.each([
    ["0 2 * * *", 2],
    ["0 11 * * *", 11],
  ])("planned.yaml tries a Job of %s in the traffic of its own hour", (schedule, hour) => {
    const states = statesIn(planned(scaledWith([nightly("30m", { schedule })])));
    const hours = states.flatMap(({ jobs, atUs = NaN }) => (jobs ? Math.floor(atUs / HOUR) : []));
    expect(new Set(hours)).toEqual(new Set([hour]));
  });

  it("the peak has the clock of noon, and so no Job of midnight", () => {
    expect(statesWith(nightly("1h", { schedule: "@daily" }))).toContainEqual([
      "peak",
      "2026-01-05T11:56:00Z",
    ]);
  });

  it("a smaller Job is tried too, as near to the peak as it lasts", () => {
    const morning = nightly("2h", { name: "export", schedule: "0 8 * * *", cpu: 1 });
    expect(statesWith(nightly("1h"), morning)).toContainEqual(["cronJobs", "2026-01-05T09:40:30Z"]);
  });
});

describe("cronJobsInProgress", () => {
  function runsOf(job: ShopJob, cronJobsInProgress: boolean) {
    const fields = { startsAt: "2026-01-05T03:10:00Z", cronJobsInProgress, horizon: "10m" };
    const { objects, cronJobs = [] } = compiledOf(textOf(shopWithJobs([job], fields))).model;
    return cronJobs
      .flatMap(({ runs }) => runs)
      .flatMap(({ atUs, job: name }) =>
        objects
          .filter(({ metadata }) => metadata.name === name)
          .map((object) => [atUs / SECOND, runTimeOf(object)]),
      );
  }
  const overlapping = (concurrencyPolicy: string) =>
    nightly("50m", { schedule: "*/30 * * * *", more: { concurrencyPolicy } });

  it("is off by default", () => {
    expect(runsOf(nightly("4h"), false)).toEqual([]);
  });

  it.each<[string, ShopJob, unknown[]]>([
    ["starts an earlier Job for the rest of its time", nightly("4h"), [[10, "2h49m50s"]]],
    ["counts an interval from the epoch", nightly("1h", { schedule: "@every 3h" }), [[10, "49m50s"]]],
    ["leaves out a Job that has ended", nightly("1h"), []],
    [
      "starts overlapping Jobs one after the other",
      overlapping("Allow"),
      [
        [10, "9m50s"],
        [11, "39m50s"],
      ],
    ],
    ["leaves out a Job that was replaced", overlapping("Replace"), [[10, "39m50s"]]],
  ])("%s", (_, job, expected) => {
    expect(runsOf(job, true)).toEqual(expected);
  });
});
