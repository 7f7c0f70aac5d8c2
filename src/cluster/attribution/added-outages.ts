/**
 * Finds the outages that a run has in addition to a paired run without some of its failures.
 *
 * Subtracting the success rates is not enough. Even a harmless failure changes the random delays that follow it, and one
 * of the control plane postpones a rollout, so the same outage can lie at different times in the two runs. A stretch in
 * which the run is worse therefore counts only if neither chance nor a shift explains it. Its end is read from the run's
 * own success rate.
 */
import { present } from "../../base/assert.ts";
import { type Cause, failedIn } from "../../base/metrics/causes.ts";
import { isDown } from "../../base/metrics/down.ts";
import type { InjectedFailure } from "../../base/metrics/replication.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { type Interval, intervalsOf } from "../requests/success-history.ts";
import {
  causesIn,
  dropsAt,
  isBelow,
  lastTimeAbove,
  levelBefore,
  lowestRate,
  type OutageRules,
  overlap,
  type Stretch,
  stretchesOf,
  type UserView,
} from "./outage-periods.ts";

/** By how much the same outage varies between seeds: the default period of a probe (10s), and a pod's start. */
export const CHANCE_US = 15 * SECOND;
/** The runs are compared until this long after an outage, so that a longer run cannot change its blame. */
export const LOOKAHEAD_US = 2 * CHANCE_US;

/** A short outage may double by chance, and grow by a sync of the proxies (1s) at each end. */
const SYNC_US = 2 * SECOND;

export interface AddedOutage extends Stretch {
  /** The first stretch in which the run was the worse one. */
  readonly opening: Stretch;
  /** The requests that failed, but succeeded in the paired run. */
  readonly lostRequests: number;
}

export interface RunPair {
  readonly own: UserView;
  readonly paired: UserView;
  /** The failures that the paired run lacks, in order of time. */
  readonly removed: readonly Pick<InjectedFailure, "failure" | "atUs">[];
  readonly rules: OutageRules;
}

interface PairedInterval extends Interval {
  readonly pairedRate: number;
}

/** A stretch in which the paired run was the worse one. This run may have had that harm at another time. */
interface Deferral extends Stretch {
  /** The downtime that has been matched, weighted by the fraction of requests. */
  matchedUs: number;
}

/** `isChance` can excuse a stretch for which the pair has no explanation. */
export function addedOutages(
  pair: RunPair,
  { fromUs, untilUs }: Stretch,
  isChance?: (worse: Stretch) => boolean,
): AddedOutage[] {
  const { removed, rules } = pair;
  const isWorse = (one: PairedInterval): boolean => isBelow(one.successRate, one.pairedRate, rules);
  const isBetter = (one: PairedInterval): boolean => isBelow(one.pairedRate, one.successRate, rules);
  const better = stretchesOf(intervalsIn(pair, { fromUs, untilUs }), isBetter, rules);
  const deferrals = Array.from(better, (stretch) => ({ ...stretch, matchedUs: 0 }));
  const added: AddedOutage[] = [];
  // Each failure starts a new stretch, so that differences by chance just before it do not lengthen its outage.
  const startsUs = [fromUs, ...removed.flatMap(({ atUs }) => (atUs > fromUs && atUs < untilUs ? atUs : []))];
  for (const [index, startUs] of startsUs.entries()) {
    const intervals = intervalsIn(pair, { fromUs: startUs, untilUs: startsUs[index + 1] ?? untilUs });
    for (const worse of stretchesOf(intervals, isWorse, rules)) {
      if (worse.fromUs < (added.at(-1)?.untilUs ?? 0)) continue;
      const outage = untilRecovery(pair, { fromUs: worse.fromUs, untilUs });
      if (!isNewHarm(pair, worse) && isShifted(pair, worse, outage.untilUs + LOOKAHEAD_US, deferrals))
        continue;
      if (isChance?.(worse)) continue;
      added.push({ ...outage, opening: worse, lostRequests: lostRequestsIn(pair, outage) });
    }
  }
  return added;
}

/** The paired run may fall too, which is no recovery. Once the rate is back, only harm that it lacks continues the outage. */
function untilRecovery(pair: RunPair, rest: Stretch): Stretch {
  const { own, rules } = pair;
  const level = levelBefore(own.history, rest.fromUs);
  // For how long the run has been worse since the rate was last back.
  let worseUs = Infinity;
  const follow = ({ fromUs, toUs, successRate, pairedRate }: PairedInterval): boolean => {
    const isWorse = isBelow(successRate, pairedRate, rules);
    if (isWorse) worseUs += toUs - fromUs;
    else if (!isDown(successRate) && !isBelow(successRate, level, rules)) worseUs = 0;
    return isWorse || worseUs > SYNC_US;
  };
  const [outage] = stretchesOf(intervalsIn(pair, rest), follow, rules);
  return present(outage, "an outage contains the stretch that begins it");
}

/** A paired run near the earlier level counts as that level, so that the count is the same if that run is skipped. */
function lostRequestsIn(pair: RunPair, outage: Stretch): number {
  const level = levelBefore(pair.own.history, outage.fromUs);
  let lost = 0;
  for (const one of intervalsOf(pair.own.history, outage.fromUs, outage.untilUs, pair.rules.horizonUs)) {
    const { fromUs, toUs, ended, failed, successRate } = one;
    const pairedRate = levelBefore(pair.paired.history, toUs, toUs - fromUs);
    const differs = isBelow(Math.min(level, pairedRate), Math.max(level, pairedRate), pair.rules);
    lost += Math.min(failed, Math.max(0, (differs ? pairedRate : level) - successRate) * ended);
  }
  return lost;
}

export function around({ fromUs, untilUs }: Stretch): Stretch {
  return { fromUs: fromUs - CHANCE_US, untilUs: untilUs + CHANCE_US };
}

/** Two runs fail requests in the same way if this is equal. */
export function mechanismOf({ kind, object }: Cause): string {
  return `${kind} ${object}`;
}

/** Whether the harm begins with a removed failure, or is mostly of a kind that the paired run has not had. */
function isNewHarm(pair: RunPair, worse: Stretch): boolean {
  const { own, paired, removed, rules } = pair;
  // Any failure makes the simulation sample a rate that is falling anyway, as while DNS caches expire.
  const lowestIn = ({ history }: UserView, lengthUs: Micros): number =>
    lowestRate(history, { fromUs: worse.fromUs, untilUs: worse.fromUs + rules.lagUs + lengthUs });
  const isDeeper = isBelow(lowestIn(own, 1), lowestIn(paired, SYNC_US), rules);
  if (isDeeper && removed.some(({ atUs }) => beginsAt(own, worse, atUs, rules))) return true;
  const soFar = { fromUs: 0, untilUs: worse.untilUs + CHANCE_US };
  const known = new Set(paired.causes.filter((row) => overlap(row, soFar)).map(mechanismOf));
  const all = causesIn(own, worse, rules);
  const unknown = all.filter(
    (row) => !known.has(mechanismOf(row)) || removed.some(({ failure }) => failure === row.failure),
  );
  const newFraction = failedIn(unknown) / (failedIn(all) || 1);
  const downtimeUs = integralUs(pair, worse, ({ successRate }) => 1 - successRate);
  return 2 * newFraction * downtimeUs > integralUs(pair, worse, excessOf);
}

export function beginsAt(
  { history }: UserView,
  { fromUs }: Stretch,
  atUs: Micros,
  rules: OutageRules,
): boolean {
  return fromUs >= atUs && fromUs <= atUs + rules.lagUs && dropsAt(history, atUs, rules);
}

/** Whether the paired run had about as much harm of the same kind, by `untilUs`. This uses up `deferrals`. */
function isShifted(pair: RunPair, worse: Stretch, untilUs: Micros, deferrals: readonly Deferral[]): boolean {
  const { own, paired, rules } = pair;
  const mechanisms = new Set(causesIn(own, worse, rules).map(mechanismOf));
  const near = around(worse);
  const excessUs = integralUs(pair, worse, excessOf);
  let leftUs = excessUs;
  const isAlike = (stretch: Stretch): boolean =>
    causesIn(paired, stretch, rules).some((row) => mechanisms.has(mechanismOf(row)));
  // If both runs have the outage, one that a failure prevented earlier is another matter.
  const sinceUs = isAlike(near)
    ? lastTimeAbove(own.history, worse.fromUs, rules.recoveryThreshold) - LOOKAHEAD_US
    : 0;
  for (const deferral of deferrals) {
    if (deferral.untilUs < sinceUs) continue;
    if (deferral.fromUs >= untilUs || leftUs === 0) break;
    const known = { fromUs: deferral.fromUs, untilUs: Math.min(untilUs, deferral.untilUs) };
    const matchedUs = Math.min(leftUs, integralUs(pair, known, (one) => -excessOf(one)) - deferral.matchedUs);
    if (matchedUs < 1 || !isAlike(known)) continue;
    deferral.matchedUs += matchedUs;
    leftUs -= matchedUs;
  }
  const hasCounterpart = 2 * leftUs < excessUs || isAlike(near);
  const worseUs = integralUs(pair, worse, (one) => Number(isBelow(one.successRate, one.pairedRate, rules)));
  const addedUs = (worseUs * leftUs) / excessUs;
  const pairedUs =
    worseUs - addedUs + integralUs(pair, near, (one) => Number(isBelow(one.pairedRate, 1, rules)));
  return hasCounterpart && addedUs <= Math.min(CHANCE_US, pairedUs + SYNC_US);
}

function excessOf({ pairedRate, successRate }: PairedInterval): number {
  return pairedRate - successRate;
}

/** Integrates the positive values of a function of the two success rates. */
function integralUs(pair: RunPair, stretch: Stretch, rateOf: (interval: PairedInterval) => number): number {
  let sum = 0;
  for (const one of intervalsIn(pair, stretch)) sum += Math.max(0, rateOf(one)) * (one.toUs - one.fromUs);
  return sum;
}

function* intervalsIn(
  { own, paired, rules }: RunPair,
  { fromUs, untilUs }: Stretch,
): Generator<PairedInterval> {
  for (const other of intervalsOf(paired.history, fromUs, untilUs, rules.horizonUs))
    for (const one of intervalsOf(own.history, other.fromUs, other.toUs, rules.horizonUs))
      yield { ...one, pairedRate: other.successRate };
}
