/**
 * Finds the times at which CronJobs hold the most capacity, so that a failure is also tried while they run.
 *
 * A run covers half an hour, but the schedules describe weeks. Two times can be the worst: the one at which the Jobs request
 * the most, and the one from which they hold the most for the rest of a run. Usually they are the same. If autoscalers add pods
 * during the day, a smaller Job can be worse, so the highest traffic that any Job meets is a third. A run then starts so that
 * this time comes just before the failure. Jobs that end early are also tried just before the lost pods are replaced.
 *
 * For example, `reports` runs from 02:00 to 06:00, and a node fails at 5m. The runs of the state start at 01:55:30. If the Job
 * took only 8m, it would have ended 2m after the lost pod needs a node, so further runs start at 01:50.
 *
 * A CronJob without a duration creates no Jobs, and has a warning about the input instead (kube/read/unmodelled.ts).
 */

import { bisectRight, cumsum } from "d3-array";
import { present } from "../../base/assert.ts";
import type { StateJobs } from "../../base/metrics/cluster-state.ts";
import { MINUTE, type Micros } from "../../base/units/time.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import type { Model } from "../../cluster/model/model.ts";
import { dateText } from "../../kube/read/cron-times.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { hasInterval } from "../../scenario/compile/cron-periods.ts";
import { SCENARIO_DEFAULTS } from "../../scenario/defaults.ts";
import type { ScenarioSpec } from "../../scenario/schema/scenario.ts";
import { type CrowdingJob, crowdingJobsIn } from "./crowding-jobs.ts";
import type { StatedDay, TrafficMoment } from "./day.ts";
import { DAY_MINUTES } from "./job-calendar.ts";
import type { LoadedWorkload } from "./loaded-workloads.ts";

export interface JobTime {
  readonly jobs: StateJobs;
  /** The traffic at that time. */
  readonly moment: TrafficMoment;
}

/** The times are in minutes: the first two since the Unix epoch, and the others since the start of a run. */
interface RunTimes {
  readonly start: number;
  /** From it, the shapes of the traffic count their times. */
  readonly trafficStart: number;
  readonly failure: number;
  readonly horizon: number;
  readonly hasFailures: boolean;
  readonly hasJobsInProgress: boolean;
  /** Whether the traffic decides how many other pods there are. */
  readonly isScaled: boolean;
}

/** Returns the capacity that Jobs hold, on average over some minutes from a time on. */
type HeldCapacity = (fromMinute: number, minutes: number) => number;

/** The pods of a Job have their nodes after this time. */
const LEAD_MINUTES = 0.5;

/** The default toleration of a lost node. Its pods are replaced a little later. */
const EVICTION_MINUTES = 5;

/** Capacities that differ by less count as equal. */
const EQUAL_FRACTION = 0.98;

/** Less is the rounding error of the sums. */
const HELD_FRACTION_MIN = 1e-6;

export function hasCronJobs(model: Model): boolean {
  return clustersOf(model).some((cluster) => cluster.model.cronJobs !== undefined);
}

/** Returns the times at which the Jobs hold more than they do in the written run, whose first failure is at `failureUs`. */
export function jobTimesOf(
  spec: ScenarioSpec,
  model: Model,
  { day, workloads }: { readonly day: StatedDay; readonly workloads: readonly LoadedWorkload[] },
  failureUs: Micros,
): JobTime[] {
  if (!hasCronJobs(model) || failureUs >= model.horizonUs) return [];
  const run: RunTimes = {
    start: startMinuteOf(spec),
    trafficStart: trafficStartMinuteOf(spec, day),
    failure: failureUs / MINUTE,
    horizon: model.horizonUs / MINUTE,
    hasFailures: model.failures.length > 0,
    hasJobsInProgress: spec.cronJobsInProgress ?? SCENARIO_DEFAULTS.cronJobsInProgress,
    isScaled: day.moments.length > 1 && workloads.some(({ scaling }) => scaling?.isStated),
  };
  const lists = clustersOf(model).flatMap((cluster) => crowdingJobsIn(cluster, workloads, run.trafficStart));
  return lists.flatMap((jobs) =>
    worstTimes(jobs, run, day).map(({ start, minute }) => ({
      jobs: { startsAt: dateText(start), of: activeAt(jobs, minute) },
      moment: momentAt(minute, run, day),
    })),
  );
}

/** Returns the `startsAt` of a run that starts at this time of the traffic, unless the scenario has it already. */
export function startInTraffic(atUs: Micros, spec: ScenarioSpec, day: StatedDay): string | undefined {
  const minute = trafficStartMinuteOf(spec, day) + atUs / MINUTE;
  return minute === startMinuteOf(spec) ? undefined : dateText(minute);
}

/** A file with both `startsAt` and `holdAt`, such as `planned.yaml`, starts at the held time of its traffic. */
function trafficStartMinuteOf(spec: ScenarioSpec, { heldAtUs = 0 }: StatedDay): number {
  return startMinuteOf(spec) - (spec.startsAt === undefined ? 0 : heldAtUs / MINUTE);
}

function startMinuteOf({ startsAt = SCENARIO_DEFAULTS.startsAt }: ScenarioSpec): number {
  return Date.parse(startsAt) / 60_000;
}

/** Returns the minutes at which the Jobs hold the most, each with the start of a run that meets it. */
function worstTimes(jobs: readonly CrowdingJob[], run: RunTimes, day: StatedDay) {
  const held = heldBy(jobs);
  const heldAsWritten = heldBy(run.hasJobsInProgress ? jobs : jobs.flatMap((job) => asNew(job, run)));
  const restMinutes = run.horizon - run.failure;
  const candidates = candidateMinutes(jobs, run, day);
  const highest = (minutes: readonly number[], length: number): number[] => {
    const most = minutes.reduce((max, minute) => Math.max(max, held(minute, length)), 0);
    return most === 0 ? [] : minutes.filter((minute) => held(minute, length) >= EQUAL_FRACTION * most);
  };
  const orders = [
    [LEAD_MINUTES, restMinutes],
    [restMinutes, LEAD_MINUTES],
  ] as const;
  const busiest = (minutes: readonly number[]): number[] => {
    if (minutes.length === 0) return [];
    const moment = day.busiest([...new Set(minutes.map((minute) => momentAt(minute, run, day)))]);
    return minutes.filter((minute) => momentAt(minute, run, day) === moment);
  };
  const worst = orders.flatMap(
    ([first, second]) => busiest(highest(highest(candidates, first), second))[0] ?? [],
  );
  if (run.isScaled) {
    const duringJobs = candidates.filter((minute) => held(minute, LEAD_MINUTES) > HELD_FRACTION_MIN);
    worst.push(...highest(highest(busiest(duringJobs), restMinutes), LEAD_MINUTES).slice(0, 1));
  }

  return [...new Set(worst)].flatMap((minute) => {
    const endsEarly = held(minute, restMinutes) < EQUAL_FRACTION * held(minute, LEAD_MINUTES);
    const offsets = [
      Math.max(0, run.failure - LEAD_MINUTES),
      ...(endsEarly && run.hasFailures && restMinutes > EVICTION_MINUTES
        ? [run.failure + EVICTION_MINUTES]
        : []),
    ];
    const writtenMoment = momentAt(run.start + run.failure, run, day);
    const hasTraffic = day.busiest([writtenMoment, momentAt(minute, run, day)]) === writtenMoment;
    const isAsWritten = (offset: number): boolean =>
      hasTraffic &&
      [LEAD_MINUTES, run.horizon - offset].every(
        (length) => heldAsWritten(run.start + offset, length) >= EQUAL_FRACTION * held(minute, length),
      );
    return offsets
      .filter((offset) => !isAsWritten(offset))
      .map((offset) => ({ start: minute - offset, minute }));
  });
}

/** A CronJob that is created with the run has no earlier Jobs, and an interval then gives other times than the periods have. */
function asNew(job: CrowdingJob, { start }: RunTimes): CrowdingJob | [] {
  if (hasInterval(job.cronJob)) return [];
  return { ...job, periods: job.periods.filter(({ dueMinute }) => dueMinute >= start) };
}

/** The Jobs hold more only when one starts. A long one can also last until the peak of the traffic, or until it is nearer. */
function candidateMinutes(jobs: readonly CrowdingJob[], run: RunTimes, day: StatedDay): number[] {
  const peakMinute = run.trafficStart + day.busiest().atUs / MINUTE;
  const minutes = jobs
    .flatMap(({ periods }) => periods)
    .flatMap(({ fromMinute, untilMinute }) => {
      if (day.moments.length < 2) return fromMinute;
      const days = Math.max(0, Math.ceil((fromMinute - peakMinute) / DAY_MINUTES));
      const lastWholeRun = Math.max(fromMinute, untilMinute - (run.horizon - run.failure));
      return [fromMinute, peakMinute + days * DAY_MINUTES, lastWholeRun];
    });
  return [...new Set(minutes)].filter((minute) => minute >= run.trafficStart).sort((a, b) => a - b);
}

/** The integral up to a time is the sum of the time since each start, less the time since each end. */
function heldBy(jobs: readonly CrowdingJob[]): HeldCapacity {
  const changes = jobs
    .flatMap(({ periods, weight }) =>
      periods.flatMap(({ fromMinute, untilMinute }) => [
        { minute: fromMinute, by: weight },
        { minute: untilMinute, by: -weight },
      ]),
    )
    .sort((a, b) => a.minute - b.minute);
  const minutes = changes.map(({ minute }) => minute);
  const levels = cumsum(changes, ({ by }) => by);
  const integrals = cumsum(minutes, (minute, index) =>
    index === 0
      ? 0
      : (minute - present(minutes[index - 1], "it has a predecessor")) * (levels[index - 1] ?? 0),
  );
  const integralAt = (minute: number): number => {
    const index = bisectRight(minutes, minute) - 1;
    const since = minutes[index];
    // Nothing is held before the first change.
    return since === undefined ? 0 : (integrals[index] ?? 0) + (minute - since) * (levels[index] ?? 0);
  };
  return (from, length) => (integralAt(from + length) - integralAt(from)) / length;
}

function activeAt(jobs: readonly CrowdingJob[], minute: number): string[] {
  return jobs
    .filter(({ periods }) =>
      periods.some(({ fromMinute, untilMinute }) => fromMinute <= minute && minute < untilMinute),
    )
    .toSorted((a, b) => b.weight - a.weight)
    .map(({ cronJob }) => subjectOf(cronJob));
}

function momentAt(minute: number, { trafficStart }: RunTimes, day: StatedDay): TrafficMoment {
  return day.momentAt(Math.round((minute - trafficStart) * MINUTE));
}
