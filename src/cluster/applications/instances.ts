/** An application whose clusters do not replicate to each other is simulated once for each of them. */
import type { Measurement } from "../../base/metrics/metric-table.ts";
import type { ApplicationModel } from "./rules/model.ts";

export function separateInstances(model: ApplicationModel): ApplicationModel[] {
  const {
    instances,
    acrossClusters,
    quorum: _quorum,
    firstPrimary: _first,
    shards: _shards,
    ...shared
  } = model;
  if (instances === undefined || acrossClusters !== undefined) return [model];
  return instances.map((instance) => ({ ...shared, ...instance, instances: [instance] }));
}

/** Lost writes add up over the instances. For times, the worst instance that had any writes stands for all. */
export function combinedMetrics(metrics: readonly Measurement[]): Measurement[] {
  const groups = Map.groupBy(metrics, ({ metric, of }) => `${metric} ${of}`);
  return Array.from(groups.values(), (values) => values.reduce(combined));
}

function combined(a: Measurement, b: Measurement): Measurement {
  if (a.untouched || b.untouched) return a.untouched ? b : a;
  const isCount = a.metric === "writesLost" || a.metric === "writesStranded";
  const value = isCount ? a.value + b.value : Math.max(a.value, b.value);
  return { ...a, value, ...(b.censored && { censored: true }) };
}
