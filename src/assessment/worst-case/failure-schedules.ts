/**
 * Searches for a short sequence of failures (a schedule) that causes a miss. The caller simulates the schedules.
 *
 * There are too many schedules to try all, and a user learns most from the smallest. As in property-based testing, the
 * search therefore tries random schedules with one failure, then with two, and so on. It then shrinks the first that causes
 * a miss, one step at a time, for as long as the miss remains.
 *
 * For example, the permanent loss of a centre causes a miss. So does that of its first rack, and then that of the rack's
 * first node. The loss of that node for 1 minute causes none, but for 5 minutes it does. That is the result.
 */

import { formatDuration, MINUTE, type Micros, SECOND } from "../../base/units/time.ts";
import type { RandomStream } from "../../engine/random.ts";
import { RandomStreams } from "../../engine/random.ts";

/** A failure as it is written in a scenario. */
export interface ScheduledFailure {
  readonly kind: "power" | "isolate" | "crash" | "linkDown";
  readonly scope: Readonly<Record<string, string | readonly string[]>>;
  readonly at: string;
  /** Absent for a permanent failure. */
  readonly for?: string;
}

export type FailureSchedule = readonly ScheduledFailure[];

/** The names of the components and failure domains into which the search can inject a failure. */
export interface FailureTargets {
  readonly nodes: readonly { readonly name: string; readonly rack: string; readonly centre: string }[];
  readonly racks: readonly { readonly name: string; readonly centre: string }[];
  readonly centres: readonly string[];
  /** Set only if there are several. */
  readonly clusters?: readonly string[];
  readonly etcdMembers: readonly string[];
  readonly apiServers: readonly string[];
}

export interface WorstOptions {
  readonly seed: string;
  /** The period in which failures may start. */
  readonly fromUs: Micros;
  readonly toUs: Micros;
  /** How many random schedules to try for each number of failures, from 1 up to `maxFailures`. */
  readonly tries: number;
  readonly maxFailures: number;
  /** The number of schedules that are evaluated together. */
  readonly batch: number;
}

export interface Worst {
  readonly failures: FailureSchedule;
  /** The number of schedules evaluated. */
  readonly tried: number;
}

/** The lengths of a failure that is repaired, the shortest first. */
const DURATIONS = [MINUTE, 5 * MINUTE].map((durationUs) => formatDuration(durationUs));

/**
 * `causeMisses` simulates a batch of schedules, and returns for each whether it causes a miss. `worst` in the result is
 * undefined if none did.
 */
export async function findWorst(
  targets: FailureTargets,
  options: WorstOptions,
  causeMisses: (schedules: readonly FailureSchedule[]) => Promise<readonly boolean[]>,
): Promise<{ readonly worst: Worst | undefined; readonly tried: number }> {
  let tried = 0;
  const firstWithMiss = async (
    schedules: readonly FailureSchedule[],
  ): Promise<FailureSchedule | undefined> => {
    tried += schedules.length;
    const hasMiss = await causeMisses(schedules);
    return schedules.find((_, index) => hasMiss[index]);
  };
  const random = new RandomStreams(options.seed).stream("worst");
  for (let failureCount = 1; failureCount <= options.maxFailures; failureCount++) {
    for (let started = 0; started < options.tries; started += options.batch) {
      const batchSize = Math.min(options.batch, options.tries - started);
      const schedules = Array.from({ length: batchSize }, () =>
        Array.from({ length: failureCount }, () => randomFailure(targets, options, random)),
      );
      const schedule = await firstWithMiss(schedules);
      if (schedule === undefined) continue;
      const failures = await shrink(schedule, targets, firstWithMiss);
      return { worst: { failures, tried }, tried };
    }
  }
  return { worst: undefined, tried };
}

async function shrink(
  schedule: FailureSchedule,
  targets: FailureTargets,
  firstWithMiss: (schedules: readonly FailureSchedule[]) => Promise<FailureSchedule | undefined>,
): Promise<FailureSchedule> {
  let smallest = schedule;
  for (;;) {
    const candidates = smallerSchedules(smallest, targets);
    const smaller = candidates.length === 0 ? undefined : await firstWithMiss(candidates);
    if (smaller === undefined) return smallest;
    smallest = smaller;
  }
}

/** Returns the schedules that lack one failure, followed by those in which one failure is milder. */
function smallerSchedules(schedule: FailureSchedule, targets: FailureTargets): FailureSchedule[] {
  const shorter = schedule.length > 1 ? schedule.map((_, index) => schedule.toSpliced(index, 1)) : [];
  const milder = schedule.flatMap((failure, index) =>
    milderFailures(failure, targets).map((replacement) => schedule.with(index, replacement)),
  );
  return [...shorter, ...milder];
}

/** Returns the failure with a smaller scope, followed by the failure with each shorter duration. */
function milderFailures(failure: ScheduledFailure, targets: FailureTargets): ScheduledFailure[] {
  const { kind, scope, at } = failure;
  const smallerScope = firstPartOf(scope, targets);
  const shorterDurations =
    failure.for === undefined ? DURATIONS : DURATIONS.slice(0, DURATIONS.indexOf(failure.for));
  return [
    ...(smallerScope === undefined ? [] : [{ ...failure, scope: smallerScope }]),
    ...shorterDurations.map((duration) => ({ kind, scope, at, for: duration })),
  ];
}

/** Returns the first node of a rack, or the first rack of a centre. */
function firstPartOf(
  scope: ScheduledFailure["scope"],
  { nodes, racks }: FailureTargets,
): ScheduledFailure["scope"] | undefined {
  const firstNode = nodes.find(({ rack }) => rack === scope.rack);
  if (firstNode !== undefined) return { node: firstNode.name };
  const firstRack = racks.find(({ centre }) => centre === scope.centre);
  return firstRack && { rack: firstRack.name };
}

/** The order in which the random numbers are taken decides which schedules a seed gives. */
function randomFailure(
  targets: FailureTargets,
  { fromUs, toUs }: WorstOptions,
  random: RandomStream,
): ScheduledFailure {
  const kinds = failureOfEachKind(targets, random);
  // A failure without a duration is permanent.
  const duration = pick([...DURATIONS, undefined], random);
  const periodSeconds = Math.max(1, Math.floor((toUs - fromUs) / SECOND));
  const atSeconds = Math.floor(fromUs / SECOND) + random.below(periodSeconds);
  return {
    ...pick(kinds, random),
    at: formatDuration(atSeconds * SECOND),
    ...(duration !== undefined && { for: duration }),
  };
}

/** Each kind gets one random target, so that a kind with many targets, such as the loss of a node, is no more likely. */
function failureOfEachKind(
  { nodes, racks, centres, clusters, etcdMembers, apiServers }: FailureTargets,
  random: RandomStream,
): Pick<ScheduledFailure, "kind" | "scope">[] {
  const failures: Pick<ScheduledFailure, "kind" | "scope">[] = [];
  const centre = pick(centres, random);
  if (nodes.length > 0) failures.push({ kind: "power", scope: { node: pick(nodes, random).name } });
  if (racks.length > 0) failures.push({ kind: "power", scope: { rack: pick(racks, random).name } });
  failures.push({ kind: "power", scope: { centre } });
  if (centres.length > 1) {
    const otherCentres = centres.filter((name) => name !== centre);
    failures.push({ kind: "isolate", scope: { centre } });
    failures.push({ kind: "linkDown", scope: { between: [centre, pick(otherCentres, random)] } });
  }
  if (etcdMembers.length > 0)
    failures.push({ kind: "crash", scope: { etcdMember: pick(etcdMembers, random) } });
  if (apiServers.length > 0) failures.push({ kind: "crash", scope: { apiServer: pick(apiServers, random) } });
  if (clusters) failures.push({ kind: "power", scope: { cluster: pick(clusters, random) } });
  return failures;
}

function pick<Item>(items: readonly Item[], random: RandomStream): Item {
  return items[random.below(items.length)] as Item;
}
