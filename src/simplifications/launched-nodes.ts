import type { Evidence } from "../base/evidence.ts";
import { failureNameOf } from "../base/failures/occurrence-names.ts";
import { formatDuration, type Micros } from "../base/units/time.ts";
import { listText } from "../base/words.ts";
import { centresOf } from "../cluster/failures/failure-targets.ts";
import { providerOutageAfter } from "../cluster/failures/provider-api.ts";
import type { Model } from "../cluster/model/model.ts";
import type { OutageRun } from "../outages/recovery-time.ts";
import type { DoubtReading, ReadingChange, ReadingSources, Simplification } from "./shared/definition.ts";
import { REQUESTS } from "./shared/metrics.ts";
import { hasNodeAutoscaler, newNodeUsedUs, usesOfNewNode } from "./shared/new-nodes.ts";
import { failuresOf } from "./shared/run-queries.ts";

/** A failure that says how the provider fails, by its kind or through `providerOutage`. Its id is the failure's name. */
export interface ProviderFailure extends Evidence {
  readonly centres: readonly number[];
}

export const SIMPLIFICATION: Simplification<ProviderFailure> = {
  name: "launchedNodes",
  rank: 430,
  help: {
    description: "By default, a provider launches nodes as usual while one of its zones is down.",
    when: "A recovery waited for pods while a centre was down or cut off, and an autoscaler's new node got its first one in that time.",
  },
  remedy: {
    field: "providerOutage",
    text: "say how long the provider fails too, as in `{ for: 30m }`",
    page: "../concepts/outside-the-cluster.md#failures-of-the-provider",
  },
  metrics: [...REQUESTS, "fullCapacity", "podsPendingAtEnd"],
  detectInModel: providerFailuresOf,
  reliedOn: (run, { evidence }) =>
    (run.facts.centreLosses ?? []).flatMap(({ atUs, endedUs, places, seenFrom, down }) => {
      const usedUs = newNodeUsedUs(run, atUs);
      if (usedUs >= (endedUs ?? Infinity) || down.includes(seenFrom)) return [];
      // If the scenario lets the provider fail too, the user has said when it launches nodes again.
      if (hasProviderFailed(seenFrom, atUs, usedUs, run, evidence)) return [];
      const earlierFailures = run.failures.filter((row) => row.atUs <= usedUs);
      const place = listText(places);
      const text = `new nodes can be launched during the outage of ${place}`;
      return usesOfNewNode(earlierFailures, usedUs, { id: place, text });
    }),
  doubt: {
    rank: 110,
    reading: "The provider is down until the run ends.",
    assumed: "the provider launches nodes during an outage",
    canRelieve: true,
    statedIn: "providerOutage",
    worse: readingsOf,
  },
};

/** A failure of the provider affects the centres of its targets. One that triggers `providerOutage` affects all. */
function providerFailuresOf(model: Model): ProviderFailure[] {
  const { failures, topology } = model;
  return failures.flatMap(({ name, provider, targets }, index) => {
    if (provider) return { id: name, centres: targets.flatMap((target) => centresOf(topology, target)) };
    const triggersOutage = providerOutageAfter(model, index).length > 0;
    return triggersOutage ? { id: name, centres: topology.centres.map(({ id }) => id) } : [];
  });
}

/** Whether a failure of the provider in this centre overlapped the period. */
function hasProviderFailed(
  centre: number,
  fromUs: Micros,
  untilUs: Micros,
  run: OutageRun,
  providerFailures: readonly ProviderFailure[],
): boolean {
  const names = providerFailures.filter(({ centres }) => centres.includes(centre)).map(({ id }) => id);
  return failuresOf(run).some(
    ({ failure, atUs, endedUs }) =>
      names.includes(failureNameOf(failure)) && atUs < untilUs && (endedUs ?? Infinity) > fromUs,
  );
}

function readingsOf({ model }: ReadingSources): DoubtReading[] {
  if (model.providerOutage !== undefined || !hasNodeAutoscaler(model)) return [];
  const fields: ReadingChange = () => ({ providerOutage: { for: formatDuration(model.horizonUs) } });
  return [{ of: "cluster", worse: "the provider launches no node during the outage", fields }];
}
