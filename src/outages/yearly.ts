/**
 * The expected downtime per year: the mean downtime of one occurrence of each failure (failure-cost.ts), multiplied by
 * its rate. The sum assumes that failures do not overlap, and the time for which they do is estimated separately.
 */
import { present } from "../base/assert.ts";
import { isDown } from "../base/metrics/down.ts";
import type { Certainty, FailureCost, Replication } from "../base/metrics/replication.ts";
import { SECOND, YEAR } from "../base/units/time.ts";
import type { ServiceYear, YearlyAvailability, YearlyDowntime } from "./types.ts";

type RunWithCost = Pick<Replication, "failureCost">;

const YEAR_SECONDS = YEAR / SECOND;

/** Returns the yearly availability from the runs of one policy, or undefined if none of their failures has rates. */
export function yearlyAvailability(
  runs: readonly RunWithCost[],
  separateFailures: readonly string[] = [],
): YearlyAvailability | undefined {
  const costs = runs.flatMap(({ failureCost }) => failureCost ?? []);
  const [first] = costs;
  if (first === undefined) return undefined;
  const byFailure = Map.groupBy(costs, ({ failure }) => failure);
  const services = first.services.map(({ of }) => serviceYear(of, byFailure));
  const extrapolatedUs = costs.flatMap((cost) =>
    cost.services.flatMap((one) => one.extrapolatedAfterUs ?? []),
  );
  const rates = Array.from(byFailure.values(), ([cost]) => present(cost, "a group is not empty"));
  return {
    services: services.sort((a, b) => b.downtime.seconds - a.downtime.seconds),
    overlapSeconds: YEAR_SECONDS * overlapProbability(rates),
    notIncluded: [...separateFailures.filter((name) => !byFailure.has(name)), ...first.leftOut],
    ...(extrapolatedUs.length > 0 && {
      extrapolatedAfterSeconds: extrapolatedUs.reduce((a, b) => Math.min(a, b)) / SECOND,
    }),
  };
}

/**
 * Returns a Service's downtime per year from the runs of one failure. It is undefined if the failure has no rates,
 * if `of` is no Service with traffic, or if the Service is down without the failure.
 */
export function downtimePerYear(runs: readonly RunWithCost[], of: string): YearlyDowntime | undefined {
  const samples = samplesOf(
    runs.flatMap(({ failureCost }) => failureCost ?? []),
    of,
  );
  if (samples.length === 0 || samples.some(({ failingAnyway }) => isDown(1 - failingAnyway)))
    return undefined;
  return sumOf(samples, samples.length);
}

function serviceYear(of: string, byFailure: ReadonlyMap<string, readonly FailureCost[]>): ServiceYear {
  const samples = samplesOf([...byFailure.values()].flat(), of);
  const failingAnyway = samples.reduce((sum, one) => sum + one.failingAnyway, 0) / samples.length;
  if (isDown(1 - failingAnyway)) {
    const downtime = { seconds: YEAR_SECONDS, certainty: "settled" } as const;
    return { of, downtime, availability: 0, dominant: null, failingAnyway };
  }
  const parts = Array.from(byFailure, ([failure, costs]) => ({
    failure,
    ...sumOf(samplesOf(costs, of), costs.length),
  }));
  const downtime = sumOf(parts);
  const { failure, seconds } = parts.reduce((most, part) => (part.seconds > most.seconds ? part : most));
  return {
    of,
    downtime,
    availability: 1 - downtime.seconds / YEAR_SECONDS,
    dominant: seconds > 0 ? { failure, fraction: seconds / downtime.seconds } : null,
    failingAnyway,
  };
}

/** Returns the Service's downtime per year according to each run. */
function samplesOf(
  costs: readonly FailureCost[],
  of: string,
): (YearlyDowntime & { failingAnyway: number })[] {
  return costs.flatMap(({ targets, timesPerYear, services }) =>
    services
      .filter((service) => service.of === of)
      .map(({ downtimeUs, certainty, failingAnyway }) => ({
        seconds: (targets * timesPerYear * downtimeUs) / SECOND,
        certainty,
        failingAnyway,
      })),
  );
}

/** The weakest comes first. */
const CERTAINTIES: readonly Certainty[] = ["lowerBound", "unsettled"];

function sumOf(parts: readonly YearlyDowntime[], divisor = 1): YearlyDowntime {
  return {
    seconds: Math.min(YEAR_SECONDS, parts.reduce((sum, { seconds }) => sum + seconds, 0) / divisor),
    certainty: CERTAINTIES.find((kind) => parts.some(({ certainty }) => certainty === kind)) ?? "settled",
  };
}

/** Returns the probability that at least two of the targets, which fail independently, are affected at once. */
function overlapProbability(failures: readonly Pick<FailureCost, "targets" | "inEffect">[]): number {
  let [none, one, several] = [1, 0, 0];
  for (const { targets, inEffect } of failures) {
    for (let target = 0; target < targets; target++) {
      several += one * inEffect;
      one = one * (1 - inEffect) + none * inEffect;
      none *= 1 - inEffect;
    }
  }
  return several;
}
