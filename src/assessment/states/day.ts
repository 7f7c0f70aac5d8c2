/**
 * Lists the moments of the traffic that a scenario states, each with the requests that its workloads get then.
 *
 * A run covers half an hour, but `daily`, `steps` and `series` describe more. All of that counts, also beyond the horizon. The
 * rates of a moment belong together: the peaks of different times would add up to a load that never occurs.
 *
 * For example, `web` gets 100 requests a second at night, and three times as many at 12h. Each needs 16ms of CPU. The moment
 * at 0s has 1.6 cores of work, and the busiest one, at 12h, has 4.8.
 */

import { bisector } from "d3-array";
import { present } from "../../base/assert.ts";
import { sumOf } from "../../base/units/lists.ts";
import { isDeepEqual } from "../../base/units/plain-data.ts";
import { DAY, MILLISECOND, MINUTE, type Micros } from "../../base/units/time.ts";
import { coresUsed } from "../../cluster/load/rules/cost.ts";
import {
  type RatePattern,
  statedDemandAt,
  turningPointsUs,
  varies,
} from "../../cluster/load/rules/demand.ts";
import type { Model } from "../../cluster/model/model.ts";
import { type RequestRate, requestRates } from "../../cluster/model/request-rates.ts";

export interface TrafficMoment {
  /** Its position in {@link StatedDay.moments}. */
  readonly index: number;
  readonly atUs: Micros;
  /** The multiple of its stated rate that each Service with a shape gets, in the order of {@link StatedDay.services}. */
  readonly factors: readonly number[];
}

interface ShapedService {
  /** As `namespace/name`. */
  readonly name: string;
  readonly demand: RatePattern;
  /** What its users cause at the factor 1. */
  readonly rates: ReadonlyMap<string, RequestRate>;
}

/** In this time, a daily cycle changes by about 1 % of its range at most. */
const GRID_US = 5 * MINUTE;

/** Beyond a week of steps, only the turning points of a daily cycle are moments. */
const GRID_LENGTH_MAX_US = 8 * DAY;

export class StatedDay {
  readonly services: readonly ShapedService[];
  /** They are in the order of time, and each has other rates than the one before. Constant traffic has one moment. */
  readonly moments: readonly TrafficMoment[];
  /** The time at which `holdAt` keeps all of these Services, if there is one. */
  readonly heldAtUs: Micros | undefined;
  readonly #model: Model;
  /** What the users with a constant rate cause. */
  readonly #constantRates: ReadonlyMap<string, RequestRate>;

  constructor(model: Model) {
    const shaped = [...(model.load?.users ?? [])].filter(([, { demand }]) => varies(demand));
    this.services = shaped.map(([name, { demand }]) => ({
      name,
      demand,
      rates: requestRates(model, (service) => Number(service === name)),
    }));
    this.moments = distinctMoments(this.services.map(({ demand }) => demand));
    const [heldAtUs, ...otherTimesUs] = new Set(this.services.map(({ demand }) => demand.heldAtUs));
    this.heldAtUs = otherTimesUs.length === 0 ? heldAtUs : undefined;
    this.#model = model;
    this.#constantRates = requestRates(model, (service) =>
      Number(shaped.every(([name]) => name !== service)),
    );
  }

  /** Returns the requests per second that a workload gets at any moment, in one cluster or in all. */
  rateOf(workload: string, cluster?: string): (moment: TrafficMoment) => number {
    const rateIn = (rates: ReadonlyMap<string, RequestRate>): number => {
      const rate = rates.get(workload);
      return (cluster === undefined ? rate?.total : rate?.byCluster.get(cluster)) ?? 0;
    };
    const constantRate = rateIn(this.#constantRates);
    const shapedRates = this.services.map(({ rates }) => rateIn(rates));
    return ({ factors }) =>
      shapedRates.reduce((sum, rate, index) => sum + rate * factorAt(factors, index), constantRate);
  }

  /** Returns the moment that is in effect at a time. After the last moment, a daily cycle repeats. */
  momentAt(atUs: Micros): TrafficMoment {
    const lastUs = present(this.moments.at(-1), "a day has a moment").atUs;
    const repeats = this.services.some(({ demand }) => demand.daily) && atUs >= lastUs + GRID_US;
    const listedUs = repeats ? atUs - Math.ceil((atUs - lastUs - GRID_US + 1) / DAY) * DAY : atUs;
    const index = bisector((moment: TrafficMoment) => moment.atUs).right(this.moments, listedUs);
    return present(this.moments[Math.max(0, index - 1)], "a day has a moment");
  }

  /** Returns the first of the moments with the most CPU work, and among those with the most requests. */
  busiest(moments = this.moments): TrafficMoment {
    const costs = this.#model.load?.costs;
    const loads = this.services.map(({ rates }) => ({
      work: sumOf([...rates], ([of, { total }]) => {
        const cost = costs?.get(of);
        return cost ? coresUsed(cost, total) : 0;
      }),
      requests: sumOf([...rates.values()], ({ total }) => total),
    }));
    const excess = (of: "work" | "requests", a: TrafficMoment, b: TrafficMoment): number =>
      loads.reduce(
        (sum, load, index) => sum + load[of] * (factorAt(a.factors, index) - factorAt(b.factors, index)),
        0,
      );
    return moments.reduce((best, moment) =>
      (excess("work", moment, best) || excess("requests", moment, best)) > 0 ? moment : best,
    );
  }
}

export function factorAt(factors: readonly number[], index: number): number {
  return present(factors[index], "a moment has a factor for each Service with a shape");
}

function distinctMoments(demands: readonly RatePattern[]): TrafficMoment[] {
  const turningUs = demands.flatMap(turningPointsUs);
  // The sum of daily cycles can be highest between their peaks, and an autoscaler adds its pods there.
  const lastStepUs = demands.reduce((lastUs, { steps }) => Math.max(lastUs, steps?.at(-1)?.atUs ?? 0), 0);
  const gridLengthUs = demands.some(({ daily }) => daily)
    ? Math.min(lastStepUs + DAY, GRID_LENGTH_MAX_US)
    : 0;
  const gridUs = Array.from({ length: Math.ceil(gridLengthUs / GRID_US) }, (_, index) => index * GRID_US);
  // A file holds whole milliseconds, and a step has begun at the next one.
  const timesUs = [0, ...turningUs, ...gridUs].map((atUs) => Math.ceil(atUs / MILLISECOND) * MILLISECOND);

  const moments: TrafficMoment[] = [];
  for (const atUs of timesUs.sort((a, b) => a - b)) {
    const factors = demands.map((demand) => statedDemandAt(demand, atUs));
    if (!isDeepEqual(factors, moments.at(-1)?.factors))
      moments.push({ index: moments.length, atUs, factors });
  }
  return moments;
}
