/** Orders the rows of the table of services. The order follows from the input, so a row keeps its place from one result to the next. */

import { parseSubject } from "../../base/metrics/subject.ts";
import type { TrialFacts } from "../../outages/trial-facts.ts";
import type { TableSubject } from "./service-subjects.ts";

const KIND_ORDER: readonly TableSubject["kind"][] = ["service", "called", "store", "cache"];

/**
 * What users call comes first. The others are ordered by kind, by the most important Service that needs them, and by name. The
 * first store is therefore the main database.
 */
export function orderedSubjects(
  subjects: readonly TableSubject[],
  { entryServices, internalServices = [] }: TrialFacts,
): TableSubject[] {
  const places = new Map(entryServices.map((service, place) => [service, place]));
  const placeOf = (subject: string): number => places.get(subject) ?? entryServices.length;
  const needs = new Map<string, number>();
  const needOf = (subject: string): number => needs.get(subject) ?? entryServices.length;
  for (const { of, workloads, neededBy } of internalServices)
    for (const subject of [of, ...workloads])
      needs.set(subject, Math.min(needOf(subject), ...neededBy.map(placeOf)));
  return subjects.toSorted(
    (a, b) =>
      placeOf(a.of) - placeOf(b.of) ||
      kindRank(a) - kindRank(b) ||
      needOf(a.of) - needOf(b.of) ||
      byName(a, b),
  );
}

/** The objects in etcd come after the user's own stores. */
function kindRank({ kind, of }: TableSubject): number {
  return parseSubject(of).kind === "etcd" ? KIND_ORDER.length : KIND_ORDER.indexOf(kind);
}

function byName(a: TableSubject, b: TableSubject): number {
  const [first, second] = [a.name.toLowerCase(), b.name.toLowerCase()];
  return Number(first > second) - Number(first < second);
}
