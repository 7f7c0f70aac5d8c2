/** Counts the members that a store lacked at one time. */

import { hasTrait } from "../../base/failures/failure-kinds.ts";
import type { CentreLoss } from "../../base/metrics/replication.ts";
import type { Micros } from "../../base/units/time.ts";
import type { OutageRun } from "../../outages/recovery-time.ts";
import { isActive, lostPodsAt, podsDuring } from "./run-queries.ts";

/** The state of a store's members at the start of a failure. */
export interface MemberLoss {
  readonly atUs: Micros;
  /** The members that were stopped or cut off, by this failure or an earlier one. */
  readonly lostCount: number;
  /** The centre of each member, whether it is lost or not. */
  readonly memberCentres: readonly number[];
}

/** Returns an entry for each time at which the workloads `holders` lost pods, or a centre was lost. */
export function memberLosses(run: OutageRun, holders: readonly string[]): MemberLoss[] {
  const rows = run.failures.filter(
    ({ workload, kind, lostClusters }) =>
      holders.includes(workload) && hasTrait(kind, "disruptsPods") && !lostClusters,
  );
  const centreLosses = run.facts.centreLosses ?? [];
  const timesUs = new Set([...rows, ...centreLosses].map(({ atUs }) => atUs));
  return Array.from(timesUs, (atUs) => {
    const memberCentres = podsDuring(run, atUs, atUs)
      .filter(({ workload }) => holders.includes(workload))
      .map(({ centre }) => centre);
    const takenCount = lostPodsAt(rows, atUs);
    const countsBySide = centreLosses
      .filter((loss) => isActive(loss, atUs))
      .flatMap((loss) => lostAsSeenFrom(loss, memberCentres, takenCount, run) ?? []);
    const lostCount = countsBySide.length === 0 ? takenCount : Math.max(...countsBySide);
    return { atUs, lostCount, memberCentres };
  });
}

/**
 * Returns how many members the centre `seenFrom` lacks: those that failures have taken, and those behind a network partition.
 * It is undefined if the store does not serve from that centre.
 */
function lostAsSeenFrom(
  { seenFrom, centres: unreachable, down }: CentreLoss,
  memberCentres: readonly number[],
  takenCount: number,
  run: OutageRun,
): number | undefined {
  const unreachableMembers = memberCentres.filter((centre) => unreachable.includes(centre));
  const isMinority = 2 * unreachableMembers.length > memberCentres.length;
  if (isMinority || !memberCentres.includes(seenFrom) || down.includes(seenFrom)) return undefined;
  // Each of several clusters has its own members, so a network partition between them takes none.
  if (run.clusters) return takenCount;
  // A member in a centre that is down is both unreachable and taken, and must count once.
  const countedTwice = Math.min(
    takenCount,
    unreachableMembers.filter((centre) => down.includes(centre)).length,
  );
  return unreachableMembers.length + takenCount - countedTwice;
}
