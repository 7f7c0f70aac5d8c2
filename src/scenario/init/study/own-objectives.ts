/**
 * Turns the RTOs and RPOs in a table's rows into objectives on workloads and stores.
 *
 * An RTO is measured at requests, so a row with its own RTO gets users, also if it is otherwise only called (users.ts). An RPO is
 * measured at a store. That of a stateless row therefore bounds all stores that the row needs, whatever the RPO of the rows
 * between them. Of several bounds, the strictest counts. The study's general objective leaves a store out only if the store has
 * its own RPO, or if no request reaches it from a first row without one.
 *
 * For example, `reports` may lose a day of data, and calls `warehouse` and `orders-db`. `orders` has no RPO, and calls `orders-db`
 * too. `warehouse` may then lose a day, and `orders-db` must still meet the study's RPO.
 */
import type { Micros } from "../../../base/units/time.ts";
import { listText } from "../../../base/words.ts";
import type { Guess } from "../part.ts";
import { workloadOf } from "../parts/table.ts";
import type { ObjectiveColumn } from "../table/columns.ts";
import { profileColumnText } from "../table/row-kinds.ts";
import type { TableService } from "../table/table.ts";
import { unusedDurationColumns } from "../table/unused-durations.ts";
import { hasWriteLog, type Store } from "./stores.ts";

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
  const hasOwn = (of: string): boolean => stated.some((row) => row.of === of);
  const isStore = (of: string): boolean => stores.some((store) => workloadsOf(store).includes(of));
  const withoutOwn = reached(
    entriesOf(callees).filter((of) => !hasOwn(of)),
    callees,
  );
  const callers = stated
    .filter(({ of }) => !isStore(of))
    .map((row) => ({ ...row, needs: reached([row.of], callees) }));
  return stores.filter(hasWriteLog).flatMap((store): OwnBound | [] => {
    const workloads = workloadsOf(store);
    const rowsOfStore = stated.filter(({ of }) => workloads.includes(of));
    const needing = store.isCache ? [] : callers.filter(({ needs }) => workloads.some((of) => needs.has(of)));
    const atMostUs = Math.min(...[...rowsOfStore, ...needing].map((row) => row.atMostUs));
    if (atMostUs === Infinity) return [];
    const isOwn = rowsOfStore.some((row) => row.atMostUs === atMostUs);
    return {
      of: store.of,
      atMostUs,
      replaces: rowsOfStore.length > 0 || !workloads.some((of) => withoutOwn.has(of)),
      sources: isOwn ? [] : needing.flatMap((row) => (row.atMostUs === atMostUs ? row.name : [])),
    };
  });
}

/** Says which stateless rows have an RPO that would be tested if they were stores. This prevents a PASS. */
export function unsettledRpos(table: readonly TableService[]): string[] {
  const rows = table.filter(({ hasUnsettledRpo }) => hasUnsettledRpo);
  if (rows.length === 0) return [];
  const names = rows.map(({ name }) => name);
  return [
    `the RPO of ${listText(names, Infinity)} is not tested, because the table does not say which rows hold data; write "database" or "stateless" in ${profileColumnText(rows)} and run init again`,
  ];
}

/** Says which other rows have an RPO that bounds no store. */
export function unmeasuredRpos(
  table: readonly TableService[],
  stores: readonly Store[],
  callees: Callees,
): string[] {
  const settled = table.filter(({ hasUnsettledRpo }) => !hasUnsettledRpo);
  const rows = (["rpo", "localRpo"] as const).flatMap((column) => {
    const stated = statedIn(settled, column);
    return stated.filter((row) => {
      const needs = reached([row.of], callees);
      const isBounded = (store: Store): boolean =>
        workloadsOf(store).some((of) => (store.isCache ? of === row.of : needs.has(of)));
      return !stores.filter(hasWriteLog).some(isBounded);
    });
  });
  const names = listText([...new Set(rows.map(({ name }) => name))]);
  return rows.length === 0
    ? []
    : [
        `the RPO of ${names} is not tested, because its calls reach no store with a primary; list its database in the column "calls", or give the row a profile`,
      ];
}

/** Says which columns may be objectives that the study does not have. */
export function ignoredColumns(table: readonly TableService[]): string[] {
  const headers = [...new Set(unusedDurationColumns(table.map(({ cells }) => cells)))];
  if (headers.length === 0) return [];
  const quoted = headers.map((header) => JSON.stringify(header));
  return [
    `the study ignores the table's durations in ${listText(quoted, Infinity)}; if such a column is an objective, rename it to "RTO" or "RPO" and run init again`,
  ];
}

/**
 * The warning of `init` is soon gone, and the objective that was meant may be stricter than the study's. A class such as "Gold" is
 * stated beside the verdict. What may be a duration prevents a PASS.
 */
export function unreadObjectives(table: readonly TableService[]): Guess[] {
  const cells = table.flatMap(({ name, unreadObjectives }) =>
    unreadObjectives.map((cell) => ({ name, ...cell })),
  );
  const unclear = cells.flatMap(({ name, text, header, isUnclear }) =>
    isUnclear ? `${header} ${JSON.stringify(text)} of ${name}` : [],
  );
  const classes = [...new Set(cells.flatMap(({ name, isUnclear }) => (isUnclear ? [] : name)))];
  const field = "objectives[0]";
  const ofUnclear: Guess = {
    text: `the table's ${listText(unclear)} could not be read, and may be stricter than the study's; correct the table and run init again, or set it in spec.objectives and delete this line`,
    field,
    unexplained: true,
  };
  const ofClasses: Guess = {
    text: `the study's objective applies to ${listText(classes)}, for which the table has no duration`,
    field,
    decidesResult: true,
  };
  return [...(unclear.length > 0 ? [ofUnclear] : []), ...(classes.length > 0 ? [ofClasses] : [])];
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
  );
  return callers.filter((of) => !called.has(of) || !below.has(of));
}

/** Returns `starts`, and all that they call directly or indirectly. */
function reached(starts: readonly string[], callees: Callees): Set<string> {
  const found = new Set(starts);
  for (const caller of found) for (const callee of callees.get(caller) ?? []) found.add(callee);
  return found;
}
