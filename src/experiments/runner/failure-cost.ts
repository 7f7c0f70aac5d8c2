/**
 * Measures the mean downtime of one occurrence of a failure that has rates.
 *
 * The downtime depends on the time to repair. An outage that the cluster ends itself costs the same for any later
 * repair, one that waits for the repair grows with it, and the repair can cost requests of its own. The scenario is
 * therefore simulated again with the same random numbers: without the failure, with a late repair, and with a few
 * early ones.
 *
 * Until its repair, every such run equals the one with the late repair. That run therefore gives the downtime before
 * any repair, which is integrated over the whole distribution. Only the downtime after the repair comes from the few
 * samples. For repairs that are later than the simulated one, its last success rate is extrapolated.
 */
import { present } from "../../base/assert.ts";
import type { FailureCost, Replication, SeriesTable, ServiceCost } from "../../base/metrics/replication.ts";
import { countBelow } from "../../base/units/lists.ts";
import { MINUTE, type Micros, SECOND, YEAR } from "../../base/units/time.ts";
import type { Variate } from "../../base/units/variate.ts";
import { modelForRun, roundOf } from "../../cluster/under-policy.ts";
import { mean, quantile } from "../../engine/variates.ts";
import { type EndedSimulation, RepairRuns, type RepeatedSimulation } from "./repair-runs.ts";

/** With the default timers, eviction (6m), a forced detach (6m more) and a new node fit into two thirds of this. */
const LATE_REPAIR_MIN_US = 30 * MINUTE;
/** The time that is simulated after a repair. It covers a boot (3m) and the longest restart back-off (5m). */
const RETURN_US = 15 * MINUTE;
/** The number of early repairs that are simulated if all repairs are early. */
const EARLY_REPAIRS_MAX = 4;
/** The number of equally likely times that stand for the distribution of the time to repair. */
const QUANTILE_COUNT = 1_000;
/** Multiples of this number have evenly spread fractional parts. */
const GOLDEN_RATIO = (1 + Math.sqrt(5)) / 2;
const SERIES_ROWS_MAX = 3_600;
/** Success rates that differ by less are equal. The load model reports its rate in steps of 0.001. */
const RATE_TOLERANCE = 0.005;
/** A doubt about a smaller fraction of the downtime is not reported. */
const DOUBT_MIN = 0.05;

/** The repairs to simulate. Their times are measured from the failure. */
interface RepairPlan {
  readonly lateUs: Micros;
  readonly earlyUs: readonly Micros[];
  /** Equally likely times to repair, with `lateUs` in place of later ones. */
  readonly quantilesUs: readonly Micros[];
  /** The probability that a repair comes before `lateUs`. */
  readonly earlyFraction: number;
  /** The mean time from `lateUs` until the repair, where an earlier repair counts as 0. */
  readonly beyondUs: number;
}

/** One simulation. The times are measured from the failure. */
interface Probe {
  readonly repairUs: Micros;
  readonly endUs: Micros;
  readonly series: SeriesTable;
}

/** Adds `failureCost` to the results of a run, if its failure has rates. */
export function withFailureCost(results: Replication, ended: EndedSimulation): Replication {
  const hasRates = ended.cluster.core.model.failures.some(({ expected }) => expected !== undefined);
  if (!hasRates) return results;
  // The tables share lists with the cluster, which may be simulated further.
  const run = structuredClone(results);
  const { replication, endUs, backends = {} } = run;
  const failureCost = failureCostOf({ replication, endUs, services: Object.keys(backends) }, ended);
  return failureCost ? { ...run, failureCost } : run;
}

/** What the downtime needs to know of a run. */
export interface CostedRun {
  readonly replication: number;
  readonly endUs: Micros | undefined;
  readonly services: readonly string[];
}

export function failureCostOf(
  { replication, endUs, services }: CostedRun,
  ended: RepeatedSimulation,
): FailureCost | undefined {
  const { model, policy } = ended;
  const injected = modelForRun(model, policy, replication).failures;
  const failure = injected.find(({ expected }) => expected !== undefined);
  if (failure?.expected === undefined || failure.occurrence.kind !== "at") return undefined;
  const atUs = present(failure.occurrence.timesUs[0], "a failure with rates has a time");
  if (atUs >= model.horizonUs || services.length === 0) return undefined;
  const { timeToFailureUs, repairUs } = failure.expected;
  const round = roundOf(model, replication);
  const spanUs = ((model.earlyEnd && endUs) ?? model.horizonUs) - atUs;
  const plan = planRepairs(repairUs, spanUs, round);
  const endOf = (afterUs: Micros): Micros => Math.max(spanUs, afterUs + RETURN_US);
  const intervalUs = SECOND * Math.ceil((atUs + endOf(plan.lateUs)) / SECOND / SERIES_ROWS_MAX);
  const runs = new RepairRuns(ended, { failure, atUs, round, intervalUs });
  // Continuing the run takes a fraction of the time that a later simulation from the start would.
  if (ended.options.defersCost && (plan.earlyUs.length > 0 || !runs.mayContinue)) return undefined;
  const probe = (afterUs: Micros): Probe => ({
    repairUs: afterUs,
    endUs: endOf(afterUs),
    series: runs.withRepair(afterUs, endOf(afterUs)),
  });
  const control = runs.withoutFailure(endOf(plan.lateUs));
  const probes = { late: probe(plan.lateUs), early: plan.earlyUs.map(probe), control };
  const cycleUs = mean(timeToFailureUs) + mean(repairUs);
  return {
    failure: failure.name,
    targets: failure.standsFor ?? failure.sampleOf ?? 1,
    timesPerYear: YEAR / cycleUs,
    inEffect: Math.min(1, (mean(repairUs) + RETURN_US) / cycleUs),
    leftOut: injected.filter((one) => one !== failure).map(({ name }) => name),
    services: services.map((of) => serviceCost(of, atUs, plan, probes)),
  };
}

/** `spanUs` is the time from the failure until the horizon. */
function planRepairs(repairUs: Variate, spanUs: Micros, round: number): RepairPlan {
  const timeAt = (u: number): Micros => Math.round(quantile(repairUs, u));
  const allUs = Array.from({ length: QUANTILE_COUNT }, (_, index) => timeAt((index + 0.5) / QUANTILE_COUNT));
  const longestUs = present(allUs.at(-1), "there are quantiles");
  // Whatever happens within the horizon must precede the last third, which shows whether the outage has settled.
  const lateUs = Math.min(longestUs, Math.max(LATE_REPAIR_MIN_US, Math.round(1.5 * spanUs)));
  const quantilesUs = allUs.map((us) => Math.min(us, lateUs));
  const earlyFraction = countBelow(allUs, lateUs) / QUANTILE_COUNT;
  const count = Math.ceil(EARLY_REPAIRS_MAX * earlyFraction);
  // Each round samples other times, so that the mean over the rounds converges.
  const offset = (0.5 + round * GOLDEN_RATIO) % 1;
  return {
    lateUs,
    earlyUs: Array.from({ length: count }, (_, index) => timeAt((earlyFraction * (index + offset)) / count)),
    quantilesUs,
    earlyFraction,
    beyondUs: Math.max(0, mean(repairUs) - meanOf(quantilesUs)),
  };
}

function serviceCost(
  of: string,
  atUs: Micros,
  { lateUs, quantilesUs, earlyFraction, beyondUs }: RepairPlan,
  { late, early, control }: { late: Probe; early: readonly Probe[]; control: SeriesTable },
): ServiceCost {
  const anywayUs = downtimeOver(control, of, atUs);
  /** Returns the downtime that the failure has added from its start until a time. */
  const addedIn = ({ series }: Probe): ((untilUs: Micros) => number) => {
    const ownUs = downtimeOver(series, of, atUs);
    return (untilUs) => ownUs(untilUs) - anywayUs(untilUs);
  };
  const rateIn = (probe: Probe, fromUs: Micros, untilUs: Micros): number => {
    const addedUs = addedIn(probe);
    return untilUs > fromUs ? Math.max(0, addedUs(untilUs) - addedUs(fromUs)) / (untilUs - fromUs) : 0;
  };
  const beforeRepairUs = addedIn(late);
  const afterRepairUs = (probe: Probe): number =>
    addedIn(probe)(probe.endUs) - beforeRepairUs(probe.repairUs);
  // The last row of the series before the repair can contain the repair.
  const lastUs = lateUs - control.intervalUs;
  const lastRate = rateIn(late, 0.9 * lastUs, lastUs);
  const extrapolatedUs = lastRate * beyondUs;
  const downtimeUs = Math.max(
    0,
    meanOf(quantilesUs.map(beforeRepairUs)) +
      extrapolatedUs +
      earlyFraction * meanOf(early.map(afterRepairUs)) +
      (1 - earlyFraction) * afterRepairUs(late),
  );
  const isDoubtful = (rate: number): boolean =>
    rate > RATE_TOLERANCE && rate * beyondUs > DOUBT_MIN * downtimeUs;
  const isChanging = isDoubtful(Math.abs(lastRate - rateIn(late, (2 / 3) * lastUs, lastUs)));
  const staysDown = [late, ...early].some(
    (probe) => rateIn(probe, probe.endUs - MINUTE, probe.endUs) > RATE_TOLERANCE,
  );
  return {
    of,
    downtimeUs: Math.round(downtimeUs),
    certainty: staysDown ? "lowerBound" : isChanging ? "unsettled" : "settled",
    ...(isDoubtful(lastRate) && { extrapolatedAfterUs: lateUs }),
    failingAnyway: anywayUs(late.endUs) / late.endUs,
  };
}

/** Returns the integral of a Service's fraction of failing requests, as a function of the time since `atUs`. */
function downtimeOver(
  { intervalUs, columns, rows }: SeriesTable,
  of: string,
  atUs: Micros,
): (untilUs: Micros) => number {
  const column = columns.indexOf(of);
  const failing = rows.map((row) => 1 - present(row[column], `the series has ${of}`));
  let sum = 0;
  const sums = failing.map((fraction) => (sum += fraction));
  const fromStartUs = (us: Micros): number => {
    const row = Math.min(rows.length - 1, Math.floor(us / intervalUs));
    return (sums[row - 1] ?? 0) * intervalUs + (failing[row] ?? 0) * (us - row * intervalUs);
  };
  // The whole row of the failure is counted, because it averages the downtime with the time before it.
  const beforeUs = fromStartUs(atUs - (atUs % intervalUs));
  return (untilUs) => fromStartUs(atUs + untilUs) - beforeUs;
}

function meanOf(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / Math.max(1, values.length);
}
