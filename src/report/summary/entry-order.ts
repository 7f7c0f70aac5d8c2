/** Tells the Services that users call from internal ones, so that the former give the headline. */

import type { ScenarioResults } from "../../assessment/scenario-results.ts";

export interface EntryOrder {
  /** The place of a Service or its workload among those that users call. Any other subject comes after them. */
  placeOf(subject: string): number;
  /** Whether the subject gets requests, but not from users. */
  isInternal(subject: string): boolean;
}

export function entryOrderOf({ runs, trialFacts: { entryServices } }: ScenarioResults): EntryOrder {
  const backends = new Map(runs.flatMap((run) => Object.entries(run.backends ?? {})));
  const subjectsOf = (service: string): string[] => [service, ...(backends.get(service) ?? [])];
  const places = new Map<string, number>();
  for (const [place, service] of entryServices.entries())
    for (const subject of subjectsOf(service)) if (!places.has(subject)) places.set(subject, place);
  const withRequests = new Set([...backends.keys()].flatMap(subjectsOf));
  return {
    placeOf: (subject) => places.get(subject) ?? entryServices.length,
    isInternal: (subject) => places.size > 0 && withRequests.has(subject) && !places.has(subject),
  };
}
