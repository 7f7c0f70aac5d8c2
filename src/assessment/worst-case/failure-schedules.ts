/**
 * Searches for a short sequence of failures (a schedule) that makes a scenario miss an objective. It tries
 * random schedules with one failure, then with two, and so on. The first schedule that misses an objective is
 * then reduced to fewer or milder failures. The caller simulates the schedules.
 */

import { formatDuration, MINUTE, type Micros, SECOND } from "../../base/units/time.js";
import type { RandomStream } from "../../engine/random.js";
import { RandomStreams } from "../../engine/random.js";

/** A failure as it is written in a scenario. */
export interface ScheduledFailure {
  readonly kind: "power" | "isolate" | "crash" | "linkDown";
  readonly scope: Readonly<Record<string, string | readonly string[]>>;
  readonly at: string;
  /** Absent for a permanent failure. */
  readonly for?: string;
}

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
  readonly failures: readonly ScheduledFailure[];
  /** The number of schedules evaluated. */
  readonly tried: number;
}

const DURATIONS_US: readonly (Micros | undefined)[] = [MINUTE, 5 * MINUTE, undefined];

/**
 * Runs the search. The `breaks` callback simulates a batch of failure schedules, and returns for each whether
 * an objective was missed. `worst` in the result is undefined if no schedule caused a miss.
 */
export async function findWorst(
  targets: FailureTargets,
  options: WorstOptions,
  breaks: (schedules: readonly (readonly ScheduledFailure[])[]) => Promise<readonly boolean[]>,
): Promise<{ readonly worst: Worst | undefined; readonly tried: number }> {
  let tried = 0;
  const firstBreaking = async (schedules: readonly (readonly ScheduledFailure[])[]): Promise<number> => {
    tried += schedules.length;
    return (await breaks(schedules)).indexOf(true);
  };
  const random = new RandomStreams(options.seed).stream("worst");
  for (let size = 1; size <= options.maxFailures; size++) {
    for (let started = 0; started < options.tries; started += options.batch) {
      const count = Math.min(options.batch, options.tries - started);
      const schedules = Array.from({ length: count }, () =>
        Array.from({ length: size }, () => randomFailure(targets, options, random)),
      );
      const found = schedules[await firstBreaking(schedules)];
      if (found === undefined) continue;
      const failures = await shrink(found, targets, firstBreaking);
      return { worst: { failures, tried }, tried };
    }
  }
  return { worst: undefined, tried };
}

/**
 * Reduces a failure schedule while it still causes a missed objective. Each step removes one failure, or
 * makes one failure shorter or smaller in scope.
 */
async function shrink(
  found: readonly ScheduledFailure[],
  targets: FailureTargets,
  firstBreaking: (schedules: readonly (readonly ScheduledFailure[])[]) => Promise<number>,
): Promise<readonly ScheduledFailure[]> {
  let best = found;
  for (;;) {
    const smaller = [
      ...best
        .map((_, removed) => best.filter((__, index) => index !== removed))
        .filter(({ length }) => length > 0),
      ...best.flatMap((failure, index) =>
        milderFailures(failure, targets).map((other) =>
          best.map((one, position) => (position === index ? other : one)),
        ),
      ),
    ];
    const next = smaller.length === 0 ? undefined : smaller[await firstBreaking(smaller)];
    if (next === undefined) return best;
    best = next;
  }
}

/** Returns variations of the failure with a smaller scope or a shorter duration. */
function milderFailures(failure: ScheduledFailure, { nodes, racks }: FailureTargets): ScheduledFailure[] {
  const { scope, kind, at } = failure;
  const ofRack = typeof scope.rack === "string" ? nodes.find(({ rack }) => rack === scope.rack) : undefined;
  const ofCentre =
    typeof scope.centre === "string" ? racks.find(({ centre }) => centre === scope.centre) : undefined;
  const inside = ofRack !== undefined ? { node: ofRack.name } : ofCentre && { rack: ofCentre.name };
  const shorter = DURATIONS_US.slice(0, -1)
    .map((us) => formatDuration(us ?? 0))
    .filter((length) => failure.for === undefined || durationRank(length) < durationRank(failure.for));
  return [
    ...(inside === undefined ? [] : [{ ...failure, scope: inside }]),
    ...shorter.map((length) => ({ kind, scope, at, for: length })),
  ];
}

function durationRank(written: string): number {
  return DURATIONS_US.findIndex((us) => us !== undefined && formatDuration(us) === written);
}

function randomFailure(
  targets: FailureTargets,
  { fromUs, toUs }: WorstOptions,
  random: RandomStream,
): ScheduledFailure {
  const pick = <T>(items: readonly T[]): T => items[random.below(items.length)] as T;
  const { nodes, racks, centres, clusters, etcdMembers, apiServers } = targets;
  const hasSeveralCentres = centres.length > 1;
  const first = pick(centres);
  const kinds: readonly Pick<ScheduledFailure, "kind" | "scope">[] = [
    ...(nodes.length > 0 ? [{ kind: "power" as const, scope: { node: pick(nodes).name } }] : []),
    ...(racks.length > 0 ? [{ kind: "power" as const, scope: { rack: pick(racks).name } }] : []),
    { kind: "power", scope: { centre: first } },
    ...(hasSeveralCentres ? [{ kind: "isolate" as const, scope: { centre: first } }] : []),
    ...(hasSeveralCentres
      ? [
          {
            kind: "linkDown" as const,
            scope: { between: [first, pick(centres.filter((one) => one !== first))] },
          },
        ]
      : []),
    ...(etcdMembers.length > 0 ? [{ kind: "crash", scope: { etcdMember: pick(etcdMembers) } } as const] : []),
    ...(apiServers.length > 0 ? [{ kind: "crash", scope: { apiServer: pick(apiServers) } } as const] : []),
    ...(clusters ? [{ kind: "power", scope: { cluster: pick(clusters) } } as const] : []),
  ];
  const length = pick(DURATIONS_US);
  const seconds =
    Math.floor(fromUs / SECOND) + random.below(Math.max(1, Math.floor((toUs - fromUs) / SECOND)));
  const at = formatDuration(seconds * SECOND);
  return { ...pick(kinds), at, ...(length === undefined ? {} : { for: formatDuration(length) }) };
}
