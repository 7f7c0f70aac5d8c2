/** Chooses the one moment whose traffic a plan holds. The peaks of different times together are a load that never occurs. */

import { type Assumption, assumed } from "../base/assumption.js";
import { sumOf } from "../base/units/lists.js";
import { formatDuration, MILLISECOND, MINUTE, type Micros } from "../base/units/time.js";
import { listText } from "../base/words.js";
import { demandAt, peakUs } from "../cluster/load/rules/demand.js";
import type { Model } from "../cluster/model/model.js";
import { requestRates } from "../cluster/model/request-rates.js";

/** A daily cycle hardly changes within this time of its peak. */
const GRID_US = 5 * MINUTE;

/** The first time with the most CPU work, and among those the most requests. A file holds whole milliseconds. */
export function busiestUs(model: Model): Micros {
  const { load, horizonUs } = model;
  const shaped = [...(load?.users ?? [])].flatMap(([service, { demand }]) => {
    if (!demand.daily && !demand.steps) return [];
    const rates = requestRates(model, (other) => Number(other === service));
    const work = sumOf([...rates], ([of, { total }]) => total * (load?.costs.get(of)?.cpuUs ?? 0));
    return { demand, work, requests: sumOf([...rates.values()], ({ total }) => total) };
  });
  const changesUs = shaped.flatMap(({ demand }) => [
    peakUs(demand, horizonUs),
    ...(demand.steps ?? []).flatMap(({ atUs }) => [atUs - 1, atUs]),
    // The sum of daily cycles can be highest between their peaks.
    ...(demand.daily
      ? Array.from({ length: Math.ceil(horizonUs / GRID_US) }, (_, index) => index * GRID_US)
      : []),
  ]);
  const timesUs = [...new Set([0, ...changesUs])]
    .filter((atUs) => atUs >= 0 && atUs < horizonUs)
    .map((atUs) => atUs - (atUs % MILLISECOND));
  const excess = (of: "work" | "requests", aUs: Micros, bUs: Micros): number =>
    sumOf(shaped, (one) => one[of] * (demandAt(one.demand, aUs) - demandAt(one.demand, bUs)));
  return timesUs.reduce(
    (best, atUs) =>
      (excess("work", atUs, best) || excess("requests", atUs, best) || best - atUs) > 0 ? atUs : best,
    0,
  );
}

/** A smaller ratio of two rates can come from rounding the time. */
const SAME_RATE_RATIO = 1.000_001;

export function peakAssumptions(model: Model): Assumption[] {
  const atUs = busiestUs(model);
  const others = [...(model.load?.users ?? [])].flatMap(([service, { demand }]) =>
    demandAt(demand, peakUs(demand, model.horizonUs)) > SAME_RATE_RATIO * demandAt(demand, atUs)
      ? service
      : [],
  );
  const held = `the traffic stays as at ${formatDuration(atUs)}, when the total load is highest`;
  return others.length === 0
    ? []
    : [assumed(`${held}, so no loss is tested at the peak of ${listText(others)}`)];
}
