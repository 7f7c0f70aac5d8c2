/** The input for the load: how busy the pods are, or a factor on the traffic if no single level describes them. */

import { sumOf } from "../../../base/units/lists.ts";
import { fractionOf } from "../../../scenario/scalars.ts";
import type { ScenarioSpec } from "../../../scenario/schema/scenario.ts";
import { withMoreTraffic } from "../changes.ts";
import type { MarginOutage } from "../outage.ts";
import { clusterInput, type MarginInputRow, type MarginSources } from "./row.ts";

/** A scenario whose objectives hold at this multiple of its load is not limited by it. */
const LOAD_FACTOR_MAX = 4;

type LoadEntries = NonNullable<NonNullable<ScenarioSpec["workload"]>["load"]>;

export function load({ spec }: MarginSources): MarginInputRow[] {
  const entries = spec.workload?.load ?? [];
  const busyLevels = new Set(entries.flatMap(({ busy }) => (busy === undefined ? [] : fractionOf(busy))));
  const doLoadsDiffer = busyLevels.size > 1 || entries.some(({ cpu }) => cpu !== undefined);
  const [statedLevel] = busyLevels;
  return [doLoadsDiffer ? trafficInput() : busyInput(entries, statedLevel)];
}

function trafficInput(): MarginInputRow {
  return {
    ...clusterInput("traffic", "workload.traffic", "factor", 1),
    max: LOAD_FACTOR_MAX,
    tookPart: isAboutRequests,
    estimate: (outage) => 1 + survivingFraction(outage),
    inModel: withMoreTraffic,
  };
}

/** Without a stated level, the search starts at idle pods, and ends at fully busy ones. */
function busyInput(entries: LoadEntries, statedLevel: number | undefined): MarginInputRow {
  const value = statedLevel ?? 0;
  return {
    ...clusterInput("busy", "workload.load", "share", value),
    isAssumed: statedLevel === undefined,
    max: Math.max(1, LOAD_FACTOR_MAX * value),
    tookPart: isAboutRequests,
    estimate: survivingFraction,
    inSpec: (spec, level) => ({
      ...spec,
      workload: { ...spec.workload, load: withBusyLevel(entries, level) },
    }),
  };
}

/** Replaces the level where the scenario states it. Otherwise it adds an entry for all workloads. */
function withBusyLevel(entries: LoadEntries, level: number): LoadEntries {
  const busy = `${(100 * level).toFixed(1)}%`;
  if (entries.every((entry) => entry.busy === undefined)) return [{ busy }, ...entries];
  return entries.map((entry) => (entry.busy === undefined ? entry : { ...entry, busy }));
}

function isAboutRequests({ services }: MarginOutage): boolean {
  return services.length > 0;
}

/** The fraction of the pods that the failures left, which is how busy they may be if nothing replaces the others. */
function survivingFraction({ run }: MarginOutage): number {
  const podsBefore = sumOf(run.facts.workloadPods ?? [], ({ countBefore }) => countBefore);
  const podsLost = sumOf(run.failures, ({ capacity }) => capacity?.lostPods ?? 0);
  return podsLost < podsBefore ? 1 - podsLost / podsBefore : 1;
}
