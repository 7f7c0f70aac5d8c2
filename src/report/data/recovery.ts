/** The recovery table that opens a report, with every value formatted. */

import { decidingRow } from "../../assessment/judgement/recovery-order.ts";
import { areObjectivesAssumed, type ScenarioResults } from "../../assessment/scenario-results.ts";
import { nameText, rangeText } from "../../base/words.ts";
import { hasLostData } from "../../outages/data-losses.ts";
import {
  type FailureOutcome,
  isBeyondRepair,
  type RecoveryRow,
  type RecoveryTable,
} from "../../outages/types.ts";
import { failureCount, failureGroups, worstStores } from "../failure-groups.ts";
import { awaitsRepair } from "../phrases/lasting.ts";
import {
  availabilityText,
  failingCell,
  hasNoValues,
  hiddenText,
  horizonText,
  isMetUnsearched,
  lostWritesCell,
  quorumCell,
  resultCell,
  rowState,
  rtoCell,
  selectionSentences,
  stepsText,
  storeCell,
  storeNames,
  yearlyCell,
  yearlySentences,
} from "../recovery-text.ts";
import { NO_VALUE } from "./chart-text.ts";
import type { Health } from "./report.ts";
import { resultHealth, UNSEARCHED_NOTE } from "./service-states.ts";

export interface RecoveryData {
  /** The columns that follow the failure's name. The last one is the result. */
  readonly columns: readonly string[];
  /** The worst comes first. In a comparison, each policy's worst failure precedes all others. */
  readonly failures: readonly RecoveryLines[];
  /** The rows that fit on the first screen and on one sheet of paper. Failures that end alike share one. */
  readonly shown: readonly RecoveryLines[];
  /** A sentence that counts the others, or "". */
  readonly hidden: string;
  /** What the values are, such as `worst of 5 runs`, or "". */
  readonly scope: string;
  /** The expected availability over a year and what it leaves out, or "". */
  readonly yearly: string;
  /** What the table has no column for, such as slower writes. */
  readonly remarks: readonly string[];
  /** Sentences that explain the cells. */
  readonly notes: readonly string[];
}

export interface RecoveryLines {
  readonly policy: string;
  readonly failure: string;
  /** The name of the failure, or of the group in which it is the slowest. */
  readonly label: string;
  /** The worst values of its Services. */
  readonly cells: readonly RecoveryCell[];
  /** A line for each Service, if there are several. */
  readonly services: readonly (readonly RecoveryCell[])[];
}

export interface RecoveryCell {
  readonly text: string;
  readonly note?: string | undefined;
  readonly health?: Health | undefined;
}

const FAILURES_SHOWN = 10;
/** More rows would push the ranking of a comparison off the first screen. */
const POLICIES_SHOWN = 4;

/** Returns null if nothing failed, or if the table would have no values. */
export function recoveryOf(input: ScenarioResults, remarks: readonly string[] = []): RecoveryData | null {
  const tables = (input.recovery ?? []).filter(({ policy }) => input.policies.includes(policy));
  const outcomes = tables
    .flatMap(({ policy, failures }) => failures.map((outcome, rank) => ({ policy, outcome, rank })))
    .sort((a, b) => a.rank - b.rank);
  if (outcomes.every(({ outcome }) => hasNoValues(outcome))) return null;
  const columns = columnsOf(tables, areObjectivesAssumed(input));
  const linesOf = (policy: string, outcome: FailureOutcome, label = outcome.failure): RecoveryLines => {
    const cellsOf = (row: RecoveryRow): RecoveryCell[] =>
      columns.map(({ cell }) => cell(row, outcome, policy));
    const services = outcome.rows.length > 1 ? outcome.rows.map(cellsOf) : [];
    return { policy, failure: outcome.failure, label, cells: cellsOf(outcome), services };
  };
  const isComparison = tables.length > 1;
  const groups = isComparison
    ? outcomes.map(({ policy, outcome }) => ({
        policy,
        outcome,
        label: outcome.failure,
        members: [outcome],
        isFirstOfKind: false,
      }))
    : tables.flatMap(({ policy, failures }) =>
        failureGroups(failures, input.terms).map((group) => ({ policy, ...group })),
      );
  const count = isComparison ? Math.min(tables.length, POLICIES_SHOWN) : FAILURES_SHOWN;
  const shown = groups.filter(({ isFirstOfKind }, index) => index < count || isFirstOfKind);
  const hidden = groups.flatMap((group) => (shown.includes(group) ? [] : group.members));
  const runs = outcomes.map(({ outcome: { runs: all, sampledRuns = 0 } }) => all - sampledRuns);
  const sampled = outcomes.some(({ outcome }) => outcome.sampledRuns) ? " and sampled placements" : "";
  return {
    columns: columns.map(({ title }) => title),
    failures: outcomes.map(({ policy, outcome }) => linesOf(policy, outcome)),
    shown: shown.map(({ policy, outcome, label }) => linesOf(policy, outcome, label)),
    hidden: isComparison ? hiddenText(hidden, "row") : hiddenText(hidden, "failure", failureCount),
    scope: Math.max(...runs) > 1 || sampled !== "" ? `worst of ${rangeText(runs, "run")}${sampled}` : "",
    yearly: [...selectionSentences(tables[0] ?? {}), yearlyText(tables)].join(" ").trim(),
    remarks,
    notes: [
      ...(tables.length > 1 && outcomes.length > tables.length
        ? ["The worst failure of each policy comes first."]
        : []),
      ...(shown.some(({ members }) => members.length > 1)
        ? ["A row with a count has the worst values of its failures."]
        : []),
      ...notesOf(outcomes.flatMap(({ outcome }) => outcome.rows)),
      horizonText(outcomes.map(({ outcome }) => outcome)),
      stepsText(outcomes.map(({ outcome }) => outcome)),
    ].filter(Boolean),
  };
}

/** A sentence for each failure, for readers without JavaScript. */
export function recoveryTexts(data: RecoveryData | null): string[] {
  if (data === null) return [];
  const rows = data.failures.map(({ failure, cells }) => {
    const values = cells.map(({ text }, index) => `${data.columns[index]}: ${text}`);
    return `Failure ${failure}. ${values.join("; ")}.`;
  });
  return [...rows, data.yearly];
}

interface Column {
  readonly title: string;
  readonly cell: (row: RecoveryRow, outcome: FailureOutcome, policy: string) => RecoveryCell;
}

function columnsOf(tables: readonly RecoveryTable[], areAssumed: boolean): Column[] {
  const policy: Column = { title: "Policy", cell: (_row, _outcome, text) => ({ text }) };
  const year: Column = { title: "Downtime a year", cell: (row) => ({ text: yearlyCell(row) }) };
  return [
    ...(tables.length > 1 ? [policy] : []),
    { title: "Service", cell: ({ of }) => ({ text: nameText(of) }) },
    { title: "Requests failing", cell: (row) => ({ text: failingCell(row) }) },
    { title: "RTO", cell: (row) => ({ text: rtoCell(row), health: rtoHealth(row) }) },
    ...storeColumns(tables),
    { title: "etcd quorum", cell: (row, outcome) => (row === outcome ? etcdCell(outcome) : { text: "" }) },
    {
      title: "Manual action",
      cell: ({ manualAction: text }) => ({ text, health: text === "yes" ? "degraded" : undefined }),
    },
    ...(tables.some(({ yearly }) => yearly) ? [year] : []),
    {
      title: "Result",
      cell: (row, outcome) => otherServiceCell(row, outcome) ?? objectivesCell(row, areAssumed),
    },
  ];
}

function rtoHealth({ rto, wasDown, missed, isUndecided }: RecoveryRow): Health | undefined {
  if (missed.includes("rto") && !isUndecided) return "down";
  return wasDown || rto?.end === "repair" || rto?.end === "none" ? "degraded" : undefined;
}

const STORES_SHOWN = 3;

/** The rows of the Services have the RPO of the other stores, in the first of these columns. */
function storeColumns(tables: readonly RecoveryTable[]): Column[] {
  const stores = worstStores(tables.flatMap(({ failures }) => failures));
  const names = storeNames(stores);
  const shown = stores.slice(0, STORES_SHOWN).map(({ store }) => store);
  return stores.slice(0, STORES_SHOWN).map(({ store, isCache }, index) => ({
    title: `RPO of ${names.get(store)}${isCache ? " (cache)" : ""}`,
    cell: (row, outcome) => {
      const isOther = index === 0 && row !== outcome && !shown.includes(row.store ?? store);
      const own = outcome.stores.find((one) => one.store === (isOther ? row.store : store));
      if (own === undefined || (row !== outcome && row.store !== own.store)) return { text: NO_VALUE };
      const writes = own.lostWrites?.value && hasLostData(own) ? `${lostWritesCell(own)} writes` : undefined;
      return {
        text: storeCell(own, outcome),
        note: isOther ? `of ${names.get(own.store)}` : writes,
        health: own.objective === "missed" ? "down" : undefined,
      };
    },
  }));
}

function etcdCell(outcome: FailureOutcome): RecoveryCell {
  return { text: quorumCell(outcome), health: (outcome.noQuorum?.value ?? 0) > 0 ? "degraded" : undefined };
}

/** A failure's line has its slowest Service. A bare "met" beside it would be wrong if only a faster one has an objective. */
function otherServiceCell(row: RecoveryRow, outcome: FailureOutcome): RecoveryCell | undefined {
  const deciding = row === outcome && rowState(row) === "met" ? decidingRow(outcome) : undefined;
  if (deciding === undefined || rtoCell(deciding) === rtoCell(row)) return undefined;
  return { text: `${resultCell(row)} for ${nameText(deciding.of)}`, health: "unknown" };
}

/** Meeting objectives that the user did not choose is no pass. */
function objectivesCell(row: RecoveryRow, areAssumed: boolean): RecoveryCell {
  const state = rowState(row);
  if (state === "met" && areAssumed) return { text: "met (assumed)", health: "unknown" };
  return { text: resultCell(row), health: resultHealth(state) };
}

function yearlyText(tables: readonly RecoveryTable[]): string {
  if (tables.length === 1) return tables.flatMap(yearlySentences).join(" ");
  const totals = tables.flatMap(({ policy, yearly }) =>
    (yearly?.services ?? []).slice(0, 1).map((worst) => `${availabilityText(worst)} with ${policy}`),
  );
  return totals.length === 0 ? "" : `Expected availability of the worst Service: ${totals.join("; ")}.`;
}

function notesOf(rows: readonly RecoveryRow[]): string[] {
  const notes = [
    [true, "RTO: the time until requests succeed again. RPO: the period whose writes are lost."],
    [rows.some(awaitsRepair), "Until repair: the outage lasts as long as the failure."],
    [
      rows.some(({ rto }) => rto?.course === "untilRepair" && isBeyondRepair(rto)),
      "No recovery: no repair ends the outage, so it needs a restore or another manual action.",
    ],
    [rows.some(isMetUnsearched), UNSEARCHED_NOTE],
    [rows.some(({ wasDown }) => wasDown), "Was down: the Service was already down before the failure."],
    [rows.every(({ store }) => store === null), "There is no RPO, because the scenario describes no data."],
  ] as const;
  return notes.flatMap(([applies, text]) => (applies ? text : []));
}
