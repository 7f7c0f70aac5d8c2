/** Finds the months that can have a bottleneck, although another month requests more in total. */
import { sumOf } from "../../base/units/lists.ts";
import type { Model } from "../../cluster/model/model.ts";
import { runningRequestCores } from "../../cluster/model/pod-resources.ts";
import { requestRates } from "../../cluster/model/request-rates.ts";
import type { Timeline } from "./timeline.ts";

/** Loads that differ by less than this fraction differ only by rounding. */
const TOLERANCE = 1e-4;

/** Adds to `chosen` those of `months` in which a Service's traffic, or a workload's work per replica, peaks. */
export function withBusiestMonths(
  chosen: readonly number[],
  months: readonly number[],
  timeline: Timeline,
  model: Model,
): number[] {
  const all = new Set(chosen);
  const loads = (model.load?.costs.size ? months : []).flatMap((month) =>
    loadsIn(timeline.modelIn(month, model)).map((one) => ({ ...one, month })),
  );
  for (const own of Map.groupBy(loads, ({ of }) => of).values()) {
    const most = Math.max(...own.map(({ load }) => load));
    const peaks = own.filter(({ load }) => load >= most * (1 - TOLERANCE));
    const peak = peaks.find(({ month }) => all.has(month)) ?? peaks.at(-1);
    if (peak) all.add(peak.month);
  }
  return months.filter((month) => all.has(month));
}

function loadsIn(model: Model): { of: string; load: number }[] {
  const services = model.traffic.map(({ namespace, service, ratePerSecond }) => ({
    of: `service/${namespace}/${service}`,
    load: sumOf(ratePerSecond, Number),
  }));
  // A database grows by larger pods, so the work counts per requested core.
  const workloads = [...requestRates(model, () => 1)].map(([of, { perPod, workload }]) => ({
    of,
    load:
      (perPod * (model.load?.costs.get(of)?.cpuUs ?? 0)) / (runningRequestCores(workload.template.spec) || 1),
  }));
  return [...services, ...workloads];
}
