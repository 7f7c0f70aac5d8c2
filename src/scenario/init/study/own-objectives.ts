/**
 * Turns the RTOs and RPOs in a table's rows into objectives on workloads and stores.
 *
 * An RTO is measured at requests, so a row with its own RTO gets users, also if it is otherwise only called (users.ts). An RPO is
 * measured at a store. That of a stateless row therefore bounds the stores that the row needs, directly or through rows
 * without an RPO. Of several bounds, the strictest counts. The study's general objective leaves a store out only if all its callers have their own.
 *
 * For example, `reports` may lose a day of data, and calls `warehouse` and `orders-db`. `orders` has no RPO, and calls `orders-db`
 * too. `warehouse` may then lose a day, and `orders-db` must still meet the study's RPO.
 */
import type { Micros } from "../../../base/units/time.js";
import { listText } from "../../../base/words.js";
import type { Contribution } from "../part.js";
import { workloadOf } from "../parts/table.js";
import { hasUnreadObjective, type ObjectiveColumn } from "../table/objectives.js";
import type { TableService } from "../table/table.js";
import { hasWriteLog, type Store } from "./stores.js";

export interface OwnBound {
  readonly of: string;
  readonly atMostUs: Micros;
  /** Whether the study's general objective no longer applies to the subject. */
  readonly replaces: boolean;
  /** The callers from which a store has the bound. */
  readonly sources: readonly string[];
}

/** The workloads that each workload calls. */
export type Callees = ReadonlyMap<string, readonly string[]>;

export function rtoBounds(table: readonly TableService[], column: ObjectiveColumn): OwnBound[] {
  return statedIn(table, column).map(({ of, atMostUs }) => ({ of, atMostUs, replaces: true, sources: [] }));
}

export function rpoBounds(
  table: readonly TableService[],
  column: ObjectiveColumn,
  stores: readonly Store[],
  callees: Callees,
): OwnBound[] {
  const stated = statedIn(table, column);
  const hasOwn = (of: string): boolean => stated.some((one) => one.of === of);
  const isStore = (of: string): boolean => stores.some((store) => workloadsOf(store).includes(of));
  const withoutOwn = reached(
    entriesOf(callees).filter((of) => !hasOwn(of)),
    callees,
    (of) => !hasOwn(of),
  );
  const callers = stated
    .filter(({ of }) => !isStore(of))
    .map((one) => ({ ...one, needs: reached([one.of], callees, (of) => !hasOwn(of)) }));
  return stores.filter(hasWriteLog).flatMap((store): OwnBound | [] => {
    const workloads = workloadsOf(store);
    const own = stated.filter(({ of }) => workloads.includes(of));
    const needing = store.isCache ? [] : callers.filter(({ needs }) => workloads.some((of) => needs.has(of)));
    const atMostUs = Math.min(...[...own, ...needing].map((one) => one.atMostUs));
    if (atMostUs === Infinity) return [];
    const isOwn = own.some((one) => one.atMostUs === atMostUs);
    return {
      of: store.of,
      atMostUs,
      replaces: own.length > 0 || !workloads.some((of) => withoutOwn.has(of)),
      sources: isOwn ? [] : needing.flatMap((one) => (one.atMostUs === atMostUs ? one.name : [])),
    };
  });
}

/** Says which rows have an RPO that bounds no store. */
export function unmeasuredRpos(
  table: readonly TableService[],
  stores: readonly Store[],
  callees: Callees,
): string[] {
  const rows = (["rpo", "localRpo"] as const).flatMap((column) => {
    const stated = statedIn(table, column);
    return stated.filter((row) => {
      const needs = reached([row.of], callees, (of) => stated.every((one) => one.of !== of));
      const isBounded = (store: Store): boolean =>
        workloadsOf(store).some((of) => (store.isCache ? of === row.of : needs.has(of)));
      return !stores.filter(hasWriteLog).some(isBounded);
    });
  });
  const names = listText([...new Set(rows.map(({ name }) => name))]);
  return rows.length === 0
    ? []
    : [
        `the RPO of ${names} is not tested, because an RPO needs a store with a primary: the row itself, or one that it calls`,
      ];
}

/** The warning of `init` is soon gone, and the objective that was meant may be stricter than the study's. */
export function unreadObjectives(table: readonly TableService[]): Contribution {
  const names = table.flatMap(({ name, cells, objectives }) =>
    hasUnreadObjective(cells, objectives) ? name : [],
  );
  const text = `the study's objective applies to ${listText(names)}, for which the table has no duration`;
  return { assumptions: names.length === 0 ? [] : [{ text, field: "objectives[0]", decidesResult: true }] };
}

function statedIn(table: readonly TableService[], column: ObjectiveColumn) {
  return table.flatMap((row) => {
    const atMostUs = row.objectives[column];
    return atMostUs === undefined ? [] : { of: workloadOf(row), name: row.name, atMostUs };
  });
}

function workloadsOf({ of, application }: Store): string[] {
  return [of, ...application.members.map(({ workload }) => workload)];
}

/** Returns the callers that nothing calls, and those of the cycles that none of these reaches. */
function entriesOf(callees: Callees): string[] {
  const called = new Set([...callees.values()].flat());
  const callers = [...callees.keys()];
  const below = reached(
    callers.filter((of) => !called.has(of)),
    callees,
    () => true,
  );
  return callers.filter((of) => !called.has(of) || !below.has(of));
}

/** Follows the calls of `starts`, and of each further workload that `passes` accepts. */
function reached(starts: readonly string[], callees: Callees, passes: (of: string) => boolean): Set<string> {
  const found = new Set(starts);
  for (const caller of found)
    if (starts.includes(caller) || passes(caller))
      for (const callee of callees.get(caller) ?? []) found.add(callee);
  return found;
}
