/**
 * Finds the margin of one input under one objective.
 *
 * The objective must hold in every group of runs (groups.ts), but simulating every group at every value would take too long.
 * The limit is therefore searched in one group (limit.ts): that whose outage leaves the least time to spare. The other groups
 * are then simulated only at that limit. If one of them misses the objective there, the search continues in that group, at
 * lower values, and the confirmation starts again.
 *
 * For example, the RPO may be 100 seconds, and a store's lag is 10. Six runs lose between 10 and 20 seconds of writes, so the
 * search takes the one that loses 20. It meets the objective at a lag of 90 seconds, and misses it at 93. The other five runs
 * meet it at 90 too, which is then the margin.
 */

import { assert, present } from "../../base/assert.ts";
import { METRICS } from "../../base/metrics/metric-table.ts";
import { sumOf } from "../../base/units/lists.ts";
import type { Objective } from "../../scenario/objectives.ts";
import { type MarginGroup, readingOf } from "./groups.ts";
import { inputValueOf, type MarginInputRow } from "./inputs/row.ts";
import { AIM_FRACTION, findLimit, type MarginPoint, type MarginRange, type MarginReading } from "./limit.ts";
import type { MarginSample } from "./samples.ts";
import { changesStates, type ObjectiveStates, readingIn, replicationsOf } from "./states.ts";
import type { Margin } from "./types.ts";
import type { WorseInput } from "./worse-scenario.ts";

/** The search ends at this multiple of the increase that would use the whole bound by itself. */
const REACH_FACTOR = 2;
/** The longest outage that the search aims at. */
const ALLOWED_SECONDS_MAX = 3 * 86_400;
/** The outage that it aims at if the harm so far says nothing about what the objective allows. */
const ALLOWED_SECONDS_IF_UNKNOWN = 900;
/** The number of groups that are confirmed first. It does not depend on the workers, because it can decide which miss is found. */
const FIRST_BATCH_SIZE = 4;
/** A search tries two values if the harm grows in a straight line, and about six if it does not. */
const VALUES_EXPECTED = 4;

/** Returns a sample of each replication, and repeats no run that it has made. Throws `BadInput` if it cannot simulate them. */
export type SimulateWorseInput = (
  worse: WorseInput,
  replications: readonly number[],
) => Promise<MarginSample[]>;

/** The runs in which the margins of one objective must hold. */
export interface MarginRuns {
  readonly groups: readonly MarginGroup[];
  /** They went no worse than `groups`, so they are confirmed last. */
  readonly ordinaryGroups: readonly MarginGroup[];
  readonly states: ObjectiveStates | undefined;
}

/** A group with the range in which its limit is expected. */
type GroupWithRange = MarginGroup &
  Pick<MarginRange, "start" | "estimate" | "max"> & { readonly isInStates?: true };

/** Simulates the groups with the input at `value`, and returns a reading of each. */
type ReadGroups = (groups: readonly GroupWithRange[], value: number) => Promise<MarginReading[]>;

interface MissInGroup {
  readonly group: GroupWithRange;
  readonly point: MarginPoint;
}

export async function marginOf(
  input: MarginInputRow,
  { metric }: Objective,
  { groups, ordinaryGroups, states }: MarginRuns,
  simulate: SimulateWorseInput,
): Promise<Margin> {
  const mayLengthen = METRICS.Scenario.find(metric)?.onlyAfterFailure === true;
  const readGroups: ReadGroups = (batch, value) =>
    readingsOf(batch, { input, value, mayLengthen }, simulate, states);

  let ranked = [
    ...withStates(tightestFirst(groups, input), input, states),
    ...tightestFirst(ordinaryGroups, input),
  ];
  let searched = present(ranked[0], "an input that took part can affect a run");
  const { max } = searched;
  let missed: MarginPoint | undefined;
  for (;;) {
    const { start, estimate, failure } = searched;
    const range = { unit: input.unit, step: input.step, start, estimate, missed, max };
    const { holdsAt, missedAt } = await findLimit(range, async (value) =>
      present((await readGroups([searched], value))[0], "each group has a reading"),
    );
    assert(missed === undefined || holdsAt < missed.value, "each search lowers the limit");

    // At the scenario's own value, every group is known to meet the objective.
    const miss = holdsAt === input.value ? undefined : await findMiss(ranked, holdsAt, readGroups);
    if (miss === undefined) {
      const used = usedFraction(input, holdsAt);
      const limits = {
        holdsAt: statedValue(input, holdsAt),
        missedAt: missedAt === null ? null : statedValue(input, missedAt),
      };
      return { ...inputValueOf(input), ...limits, failure: missedAt === null ? null : failure, used };
    }
    searched = miss.group;
    missed = miss.point;
    ranked = [miss.group, ...ranked.filter((group) => group !== miss.group)];
  }
}

/** Estimates the runs of {@link marginOf}, without those in other states: a few values in one group, and one in the others. */
export function expectedRuns(input: MarginInputRow, groups: readonly MarginGroup[]): number {
  const [searched = 0, ...others] = tightestFirst(groups, input).map(({ samples }) => samples.length);
  return VALUES_EXPECTED * searched + sumOf(others, (runCount) => runCount);
}

/** Leaves out the groups whose runs the input cannot change. */
function tightestFirst(groups: readonly MarginGroup[], input: MarginInputRow): GroupWithRange[] {
  const canBeAffected = ({ outages }: MarginGroup): boolean =>
    outages.some((outage) => input.tookPart(outage) || input.canAffect?.(outage.run) !== false);
  return groups
    .filter(canBeAffected)
    .map((group) => withRange(group, input))
    .sort((a, b) => a.estimate - b.estimate || b.start.used - a.start.used);
}

/** A load reaches its limit at the peak, so its search starts in the states. Any other input is only confirmed there. */
function withStates(
  asWritten: readonly GroupWithRange[],
  input: MarginInputRow,
  states: ObjectiveStates | undefined,
): GroupWithRange[] {
  if (states === undefined || !(states.exist || changesStates(input))) return [...asWritten];
  const inStates = tightestFirst(states.groups, input).map((group) => ({
    ...group,
    isInStates: true as const,
  }));
  const startsInStates = states.exist && states.missed.length === 0 && changesStates(input);
  return startsInStates ? [...inStates, ...asWritten] : [...asWritten, ...inStates];
}

/** The estimate assumes that the harm grows in proportion to the length of the outage. */
function withRange(group: MarginGroup, input: MarginInputRow): GroupWithRange {
  const start = { ...readingOf(group, group.samples), value: input.value };
  const [longest] = group.outages.filter(input.tookPart).sort((a, b) => b.seconds - a.seconds);
  // The input may still come to matter in such a group, but nothing says at which value.
  if (longest === undefined) return { ...group, start, estimate: Number.MAX_VALUE, max: input.value };

  // Damage that is noticed late loses days of writes already.
  const secondsMax = Math.max(ALLOWED_SECONDS_MAX, longest.losses.size > 0 ? 2 * longest.seconds : 0);
  const allowedSeconds =
    start.used > 0 && longest.seconds > 0
      ? Math.min(longest.seconds / start.used, secondsMax)
      : ALLOWED_SECONDS_IF_UNKNOWN;
  // A loss of data does not depend on the phase of a timer, so there is no need to aim low.
  const spareSeconds = (allowedSeconds - longest.seconds) * (longest.losses.size > 0 ? 1 : AIM_FRACTION);
  const valueThatAdds = (seconds: number): number =>
    input.estimate?.(longest, seconds) ?? input.value + seconds;
  const max = input.max ?? valueThatAdds(REACH_FACTOR * allowedSeconds);
  return { ...group, start, estimate: valueThatAdds(spareSeconds), max };
}

/** One request for all groups keeps the workers busy. Each group then only reads its runs. */
async function readingsOf(
  groups: readonly GroupWithRange[],
  worse: WorseInput,
  simulate: SimulateWorseInput,
  states: ObjectiveStates | undefined,
): Promise<MarginReading[]> {
  const asWritten = replicationsOf(groups.filter(({ isInStates }) => !isInStates));
  const inStates = replicationsOf(groups.filter(({ isInStates }) => isInStates));
  const samples = asWritten.length > 0 ? await simulate(worse, asWritten) : [];
  const stateSamples = states && inStates.length > 0 ? await states.simulate(worse, inStates) : [];
  return groups.map((group) => {
    if (group.isInStates) return readingIn(stateSamples, group);
    const sampleOf = (replication: number): MarginSample =>
      present(samples[asWritten.indexOf(replication)], "each run has a sample");
    return readingOf(group, replicationsOf([group]).map(sampleOf));
  });
}

/** Simulates the groups at `value` in growing batches, and returns the worst miss of the first batch that has one. */
async function findMiss(
  ranked: readonly GroupWithRange[],
  value: number,
  readGroups: ReadGroups,
): Promise<MissInGroup | undefined> {
  for (let from = 0, to = FIRST_BATCH_SIZE; from < ranked.length; from = to, to *= 3) {
    const batch = ranked.slice(from, to);
    const readings = (await readGroups(batch, value)).map((reading, index) => ({
      group: present(batch[index], "each reading has its group"),
      point: { ...reading, value },
    }));
    const misses = readings.filter(({ point }) => !point.holds);
    // The difference of two infinite values is NaN, which counts as a tie.
    const [worst] = misses.sort((a, b) => b.point.used - a.point.used || 0);
    if (worst !== undefined) return worst;
  }
  return undefined;
}

/** Returns a value of the search as the scenario would state it. */
function statedValue({ takenFrom }: MarginInputRow, value: number): number {
  return takenFrom === undefined ? value : Number((takenFrom - value).toFixed(3));
}

/** See {@link Margin.used}. */
function usedFraction({ unit, value, offset = 0, takenFrom }: MarginInputRow, holdsAt: number): number {
  if (holdsAt === value) return 1;
  if (takenFrom !== undefined) return Number((1 - holdsAt / takenFrom).toFixed(4));
  const isUnstatedLoad = unit === "share" && value === 0;
  const used = isUnstatedLoad ? 1 - holdsAt : (value + offset) / (holdsAt + offset);
  return Number(used.toFixed(4));
}
