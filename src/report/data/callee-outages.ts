/**
 * Works out when a Service without users of its own works again, which takes everything that it needs.
 *
 * Only the requests of users are simulated, and each failed one is put down to the Service at which it failed. A callee is
 * therefore down while requests fail at it, or at anything that it calls, directly or not. While they fail before they get to it,
 * at an entry point or at one of its callers, nothing shows whether it works. That time counts too, but makes the value a bound.
 *
 * For example, users reach `web`, which calls `api`, which calls `db`. If requests fail at `api` for 1m and at `db` for 6m, `api`
 * is back after 6m. If they also fail at `web` itself for 8m, `api` is back after at most 8m.
 *
 * As for an RTO, requests that fail again after a recovery are another outage, such as a dip when the failure is repaired.
 */

import type { CauseRow } from "../../base/metrics/causes.ts";
import type { Replication } from "../../base/metrics/replication.ts";
import { SECOND } from "../../base/units/time.ts";

/** A shorter pause between two periods of failed requests is no recovery. It is the default of `recoveryHold`. */
const PAUSE_MIN_US = 30 * SECOND;

/** For each Service, those that its pods call. */
export type CallGraph = ReadonlyMap<string, readonly string[]>;

export interface CalleeDowntime {
  /**
   * - `measured`: requests failed at the callee, or at what it needs, for `seconds`
   * - `atMost`: it was back after `seconds`, and perhaps earlier
   * - `unknown`: requests did not get to it when the run ended
   * - `ongoing`: it was still down when the run ended
   */
  readonly kind: "measured" | "atMost" | "unknown" | "ongoing";
  readonly seconds: number;
  /** The periods in which requests failed at the callee or at what it needs. */
  readonly causes: readonly CauseRow[];
}

/** Returns the outages of `callee` after each failure of the run that has, or may have, affected it. */
export function calleeDowntimes(
  callee: string,
  { causes, backends = {} }: Pick<Replication, "causes" | "backends">,
  graph: CallGraph,
): CalleeDowntime[] {
  const needed = neededBy(callee, graph);
  const isCaller = (service: string): boolean =>
    neededBy(service, graph).has(callee) || causes.some(({ of, via }) => of === service && via === callee);
  const callers = Object.keys(backends).filter(isCaller);
  const isAtCallee = ({ via }: CauseRow): boolean => via !== undefined && needed.has(via);
  // Each failing call of a pod gets its share of the failed requests, so one call does not hide another. The graph lacks cluster
  // DNS and ingress controllers, which are on the path of every request.
  const isBeforeCallee = (row: CauseRow): boolean =>
    !isAtCallee(row) && (row.via === undefined || !graph.has(row.via) || isCaller(row.via));

  const ofCallers = causes.filter(({ of }) => callers.includes(of));
  const ofFailures = ofCallers.filter(({ failure }) => failure !== undefined);
  return [...Map.groupBy(ofFailures, ({ failure }) => failure).values()].flatMap((own) => {
    const rows = withSequels(own, ofCallers);
    // One Service whose requests get through is enough to show whether the callee works.
    const [hiding = []] = callers
      .map((caller) => rows.filter((row) => row.of === caller && isBeforeCallee(row)))
      .sort((a, b) => Number(endOf(a) > endOf(b)) - Number(endOf(a) < endOf(b)));
    return outagesIn([...rows.filter(isAtCallee), ...hiding]).map((outage) =>
      downtimeOf(outage.filter(isAtCallee), outage.filter(isBeforeCallee)),
    );
  });
}

/** An outage without an end comes before every other. Of two that are written with the same time, the measured one says more. */
export function downtimeRank({ kind, seconds }: CalleeDowntime): number {
  if (kind === "ongoing") return Infinity;
  return kind === "unknown" ? Number.MAX_VALUE : Math.round(seconds) + (kind === "measured" ? 0.5 : 0);
}

/** Returns the causes at the Services that still failed in the last tenth of the outage. They explain its length. */
export function lastCauses({ causes, seconds }: CalleeDowntime): CauseRow[] {
  const end = endOf(causes);
  const last = causes.filter((row) => endOf([row]) >= end - (seconds * SECOND) / 10);
  return causes.filter(({ via }) => last.some((row) => row.via === via));
}

/** Adds the periods that continue an outage without naming its failure. A cause that was there before it is no part of it. */
function withSequels(outage: readonly CauseRow[], all: readonly CauseRow[]): CauseRow[] {
  const fromUs = outage.reduce((first, row) => Math.min(first, row.fromUs), Infinity);
  const unnamed = all.filter(({ failure, failedRequests }) => failure === undefined && failedRequests >= 1);
  const earlier = unnamed.filter((row) => row.fromUs < fromUs);
  const rows = [...outage];
  for (const row of unnamed.sort((a, b) => a.fromUs - b.fromUs)) {
    const isNew = !earlier.some(({ kind, object }) => kind === row.kind && object === row.object);
    if (isNew && row.fromUs <= endOf(rows) + SECOND) rows.push(row);
  }
  return rows;
}

function downtimeOf(causes: readonly CauseRow[], hiding: readonly CauseRow[]): CalleeDowntime {
  const all = [...causes, ...hiding];
  const fromUs = all.reduce((first, row) => Math.min(first, row.fromUs), Infinity);
  const untilUs = all.reduce((last, row) => Math.max(last, row.untilUs), fromUs);
  const seconds = (untilUs - fromUs) / SECOND;
  if (endOf(causes) === Infinity) return { kind: "ongoing", seconds, causes };
  if (endOf(hiding) === Infinity) return { kind: "unknown", seconds, causes };
  if (endOf(hiding) > endOf(causes) + SECOND) return { kind: "atMost", seconds, causes };
  return { kind: "measured", seconds, causes };
}

/** Divides the rows at each recovery. */
function outagesIn(rows: readonly CauseRow[]): CauseRow[][] {
  const outages: CauseRow[][] = [];
  let failingUntilUs = -Infinity;
  for (const row of rows.toSorted((a, b) => a.fromUs - b.fromUs)) {
    if (row.fromUs - failingUntilUs >= PAUSE_MIN_US) outages.push([]);
    outages.at(-1)?.push(row);
    failingUntilUs = Math.max(failingUntilUs, row.untilUs);
  }
  return outages;
}

function endOf(rows: readonly CauseRow[]): number {
  return rows.reduce((last, row) => Math.max(last, row.ongoing ? Infinity : row.untilUs), -Infinity);
}

/** Includes the Service itself. */
function neededBy(service: string, graph: CallGraph): Set<string> {
  const needed = new Set([service]);
  for (const one of needed) for (const callee of graph.get(one) ?? []) needed.add(callee);
  return needed;
}
