/** Prints the table of failures, for `--details`. */

import { displayed } from "../../base/display-names.ts";
import type { TextTable } from "../../base/text-table.ts";
import { nameText, rangeText } from "../../base/words.ts";
import {
  type FailureOutcome,
  REQUIREMENTS,
  type RecoveryRow,
  type RecoveryTable,
} from "../../outages/types.ts";
import { UNSEARCHED_NOTE } from "../data/service-states.ts";
import { shownOutcome, worstStores } from "../failure-groups.ts";
import {
  failingCell,
  hasNoValues,
  isMetUnsearched,
  lostWritesCell,
  manualActionCell,
  NOT_MEASURED,
  quorumCell,
  resultCell,
  rtoCell,
  storeCell,
  storeNames,
  yearlyCell,
  yearlySentences,
} from "../recovery-text.ts";
import { sampledText } from "../risk-text.ts";
import type { Summary } from "../summary/types.ts";
import { addedText, scopeSentences } from "./failure-notes.ts";
import { type Line, styledLines } from "./styles.ts";
import { headedBlocks, wrapped } from "./wrap.ts";

const GAP = 2;

interface Entry {
  readonly label: string;
  readonly outcome: FailureOutcome;
  /** The outcome itself, if the line stands for all of its Services. */
  readonly row: RecoveryRow;
}

interface Column {
  readonly title: string;
  cell(entry: Entry): string;
}

const SERVICE: Column = { title: "SERVICE", cell: ({ row }) => nameText(row.of) };
const FAILING: Column = { title: "REQUESTS FAILING", cell: ({ row }) => failingCell(row) };
const RTO: Column = { title: "RTO", cell: ({ row }) => rtoCell(row) };
const QUORUM: Column = { title: "ETCD QUORUM", cell: ({ outcome }) => quorumCell(outcome) };
const MANUAL: Column = { title: "MANUAL", cell: ({ row }) => manualActionCell(row) };
const YEAR: Column = { title: "DOWN A YEAR", cell: ({ row }) => yearlyCell(row) };
const LOST_WRITES: Column = { title: "LOST WRITES", cell: ({ row }) => lostWritesCell(row) };
const RESULT: Column = { title: "RESULT", cell: ({ row }) => resultCell(row) };
const OWN_RPO: Column = {
  title: "RPO",
  cell: ({ row, outcome }) => {
    const name = row.store === null || nameText(row.store) === nameText(row.of) ? [] : [nameText(row.store)];
    const notes = [...name, ...(row.isCache ? ["cache"] : [])];
    return `${storeCell(row, outcome)}${notes.length === 0 ? "" : ` (${notes.join(", ")})`}`;
  },
};

/** It is empty if the scenario has neither traffic nor data, and etcd kept its quorum. */
export function recoveryLines(recovery: RecoveryTable | null, summary: Summary, width: number): Line[] {
  const failures = recovery?.failures ?? [];
  const [first] = failures;
  if (recovery === null || first === undefined || failures.every(hasNoValues)) return [];
  const { objectives, placements } = summary;
  const hasObjectives =
    objectives.some(({ status }) => status !== "none") && failures.some(({ result }) => result !== "none");
  const hasRequirements = failures.some(({ bounded }) => bounded.includes(REQUIREMENTS));
  const result = hasObjectives || hasRequirements || failures.some(({ atRisk }) => atRisk) ? [RESULT] : [];
  const runs = failures.map(({ runs: all, sampledRuns = 0 }) => all - sampledRuns);
  const isUnsearched =
    (failures.length > 1 ? failures : first.rows).some(isMetUnsearched) ||
    objectives.some((objective) => objective.status === "pass" && objective.isUnsearched);
  const hasEndedAtFail = objectives.some((objective) => objective.isUnsearched);
  const each = failures.length > 1 ? " of each failure" : "";
  const sampled = failures.some(({ sampledRuns }) => sampledRuns) ? ", and of the sampled placements" : "";
  const notes = [
    isUnsearched && result.length > 0
      ? `${UNSEARCHED_NOTE}${hasEndedAtFail ? " See --fail-on-risk." : ""}`
      : "",
    ...scopeSentences(recovery, failures, summary),
    addedText(recovery),
    ...yearlySentences(recovery),
    Math.max(...runs) > 1 || sampled !== ""
      ? `The values are the worst of ${rangeText(runs, "run")}${each}${sampled}.`
      : "",
    sampledText(placements),
  ];
  return uncutTable(failures, result, notes, width);
}

/** If all lines are about one Service, the title of the RTO names it. */
function outageColumns(entries: readonly Entry[]): Column[] {
  const services = new Set(entries.flatMap(({ row }) => (row.rto === null ? [] : nameText(row.of))));
  const [only] = services.size === 1 ? services : [];
  return [
    ...(services.size > 1 ? [SERVICE] : []),
    ...measured([FAILING, only ? { ...RTO, title: `RTO of ${only}` } : RTO], entries),
  ];
}

/**
 * Some columns are shown only if they tell of trouble. Columns that do not fit continue in a second table. Of several failures,
 * each has a line for the Service that decides it, and one more for each other Service that it harms.
 */
function uncutTable(
  failures: readonly FailureOutcome[],
  result: readonly Column[],
  notes: readonly string[],
  width: number,
): Line[] {
  const isSingle = failures.length === 1;
  const entries = failures.flatMap((outcome): Entry[] => {
    if (isSingle) return outcome.rows.map((row) => ({ label: nameText(row.of), outcome, row }));
    const shown = shownOutcome(outcome);
    const others = outcome.rows.filter((row) => row.of !== shown.of && hasOutage(row));
    return [shown, ...others].map((row) => ({ label: outcome.failure, outcome, row }));
  });
  const columns = isSingle
    ? measured([FAILING, RTO, OWN_RPO], entries)
    : [...outageColumns(entries), ...storeColumns(failures)];
  // A store without a copy has lost all its writes, which its RPO says already.
  const losesWrites = entries.some(({ row: { lostWrites } }) => lostWrites?.value && !lostWrites.censored);
  const further = [
    ...(losesWrites ? [LOST_WRITES] : []),
    ...troubleColumns(failures),
    ...measured([YEAR], entries),
  ];
  const linesOf = (shown: readonly Column[], rows: readonly Entry[]): string[] =>
    headedBlocks(tableOf(isSingle ? "SERVICE" : "FAILURE", shown, rows), width);
  const inOneTable = linesOf([...columns, ...further, ...result], entries);
  const withTrouble = entries.filter(
    ({ outcome, row }) =>
      row.lostWrites?.value || row.downtimePerYear || row.manualAction !== "no" || outcome.noQuorum?.value,
  );
  const lines =
    inOneTable.includes("") && further.length > 0
      ? [
          ...linesOf([...columns, ...result], entries),
          "",
          ...linesOf([...columns.filter((column) => column === SERVICE), ...further], withTrouble),
        ]
      : inOneTable;
  const quorums = [...new Set(failures.map(quorumCell))].filter((cell) => cell !== NOT_MEASURED);
  const keepsQuorum = quorums.length > 0 && !failures.some(({ noQuorum }) => noQuorum?.value);
  const quorumNote = keepsQuorum ? `The quorum of etcd was ${quorums.join(" or ")}.` : "";
  return [...lines, ...styledLines(wrapped([...notes, quorumNote].join(" "), width), "dim")];
}

/** A store without users of its own has its column, and needs a line only for a missed RTO. */
function hasOutage({ rto, failing, wasDown, missed }: RecoveryRow): boolean {
  return (
    missed.includes("rto") || wasDown || (failing !== null && Boolean(failing || rto?.value || rto?.censored))
  );
}

function storeColumns(failures: readonly FailureOutcome[]): Column[] {
  const stores = worstStores(failures);
  const names = storeNames(stores);
  return stores.map(({ store }) => ({
    title: `RPO of ${names.get(store)}`,
    cell: ({ outcome }) =>
      storeCell(outcome.stores.find((loss) => loss.store === store) ?? { store, rpo: null }, outcome),
  }));
}

/** These columns are shown only if they tell of trouble. */
function troubleColumns(failures: readonly FailureOutcome[]): Column[] {
  return [
    ...(failures.some(({ noQuorum }) => noQuorum?.value) ? [QUORUM] : []),
    ...(failures.some(({ rto }) => rto?.end === "operator") ? [MANUAL] : []),
  ];
}

function measured(columns: readonly Column[], entries: readonly Entry[]): Column[] {
  return columns.filter(({ cell }) => entries.some((entry) => cell(entry) !== NOT_MEASURED));
}

function tableOf(title: string, columns: readonly Column[], entries: readonly Entry[]): TextTable {
  return {
    header: [title, ...columns.map((column) => column.title)],
    rows: entries.map((entry) => [displayed(entry.label), ...columns.map((column) => column.cell(entry))]),
    labelColumns: columns.includes(SERVICE) ? 2 : 1,
    endsWithText: columns.at(-1) === RESULT,
    gap: GAP,
  };
}
