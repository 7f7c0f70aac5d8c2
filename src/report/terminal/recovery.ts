/** Prints the recovery table. */

import { widestOf } from "../../base/text-width.ts";
import { inClustersText, listText, nameText, rangeText } from "../../base/words.ts";
import { moreLossFirst } from "../../outages/failure-effects.ts";
import {
  type FailureOutcome,
  REQUIREMENTS,
  type RecoveryRow,
  type RecoveryTable,
} from "../../outages/types.ts";
import { UNSEARCHED_NOTE } from "../data/service-states.ts";
import {
  type FailureGroup,
  failureCount,
  failureGroups,
  shownOutcome,
  worstStores,
} from "../failure-groups.ts";
import {
  failingCell,
  hasNoValues,
  hiddenText,
  horizonText,
  isMetUnsearched,
  lostWritesCell,
  manualActionCell,
  NOT_MEASURED,
  quorumCell,
  resultCell,
  rpoCell,
  rtoCell,
  selectionSentences,
  sharedText,
  stepsText,
  storeCell,
  storeNames,
  UNDAMAGED,
  yearlyCell,
  yearlySentences,
} from "../recovery-text.ts";
import { sampledText } from "../risk-text.ts";
import { triedStatesText } from "../state-text.ts";
import { whenText } from "../summary/objective-text.ts";
import type { Summary } from "../summary/types.ts";
import { growing, type Section, whole } from "./screen.ts";
import { type Line, styledLines } from "./styles.ts";
import { NAME_WIDTH_MIN, shortened } from "./summary-tables.ts";
import { headedBlocks, headedLines, wrapped } from "./wrap.ts";

/** The rank of each row, for {@link growing}. */
const SERVICE_RANKS = [0, 1, 1, 1, 2, 2, 3, 3, 6, 6, 8, 8];
/** The same for the groups of failures. */
const GROUP_RANKS = [0, 0.4, 0.4, 1, 1, 1.5, 2, 2, 3, 3, 6, 6];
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
  /** Columns with a higher number are left out first if the table is too wide. */
  readonly dispensable?: number;
  /** A sentence that takes the place of the column if it is left out. */
  readonly note?: string;
}

const SERVICE: Column = { title: "SERVICE", cell: ({ row }) => nameText(row.of) };
const FAILING: Column = { title: "REQUESTS FAILING", cell: ({ row }) => failingCell(row), dispensable: 0.5 };
const RTO: Column = { title: "RTO", cell: ({ row }) => rtoCell(row) };
const QUORUM: Column = { title: "ETCD QUORUM", cell: ({ outcome }) => quorumCell(outcome) };
const MANUAL: Column = { title: "MANUAL", cell: ({ row }) => manualActionCell(row), dispensable: 3 };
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

/**
 * Has a line for each group of failures, or for each Service if there is only one failure. With `showAll`, no failures are
 * grouped or left out. It is empty if the scenario has neither traffic nor data, and etcd kept its quorum.
 */
export function recoverySection(
  recovery: RecoveryTable | null,
  { objectives, rankings, terms, placements, explanation, incident }: Summary,
  width: number,
  showAll: boolean,
): Section {
  const all = recovery?.failures ?? [];
  const covered = all.filter(({ isUncovered }) => !isUncovered);
  const failures = showAll || covered.length === 0 ? all : covered;
  const [first] = failures;
  if (recovery === null || first === undefined || failures.every(hasNoValues)) return [];
  const hasObjectives =
    objectives.some(({ status }) => status !== "none") && failures.some(({ result }) => result !== "none");
  const hasRequirements = failures.some(({ bounded }) => bounded.includes(REQUIREMENTS));
  const result = hasObjectives || hasRequirements || failures.some(({ atRisk }) => atRisk) ? [RESULT] : [];
  const runs = failures.map(({ runs: all, sampledRuns = 0 }) => all - sampledRuns);
  const isUnsearched =
    (failures.length > 1 ? failures : first.rows).some(isMetUnsearched) ||
    objectives.some((objective) => objective.status === "pass" && objective.isUnsearched);
  const hasEndedAtFail = objectives.some((objective) => objective.isUnsearched);
  const scope = [
    isUnsearched && result.length > 0
      ? `${UNSEARCHED_NOTE}${hasEndedAtFail ? " --fail-on-risk searches on." : ""}`
      : "",
    explanation.decides === undefined ? horizonText(failures) : "",
    failures.length > 1 ? "" : incident || `This is${whenText(first)}.`,
    stepsText(failures),
    rankings.length > 0 ? `With ${recovery.policy}.` : "",
    recovery.sharedFailures ? sharedText(recovery) : "",
    failures.length > 1 ? addedText(recovery) : "",
    triedStatesText(placements?.states),
    ...selectionSentences(recovery),
    ...yearlySentences(recovery).slice(0, showAll ? undefined : 1),
  ];
  if (showAll) {
    const each = failures.length > 1 ? " of each failure" : "";
    const sampled = failures.some(({ sampledRuns }) => sampledRuns) ? ", and of the sampled placements" : "";
    const worstOf =
      Math.max(...runs) > 1 || sampled !== ""
        ? `The values are the worst of ${rangeText(runs, "run")}${each}${sampled}.`
        : "";
    return whole(0, uncutTable(failures, result, [...scope, worstOf, sampledText(placements)], width));
  }
  if (failures.length > 1) return groupSection(failureGroups(failures, terms), result, scope, width);
  const entries = first.rows.map((row) => ({ label: nameText(row.of), outcome: first, row }));
  const columns = [...measured([FAILING, RTO, OWN_RPO], entries), ...troubleColumns(failures), ...result];
  // The row of an objective on the whole cluster has no figures.
  const rows = first.rows.filter(({ rto, store, wasDown }) => rto !== null || store !== null || wasDown);
  const ranked = withStoreEarly(rows.length > 0 ? rows : first.rows);
  return growing(SERVICE_RANKS, ranked.length, false, (count) => {
    const hidden = ranked.slice(count);
    const shown = entries.filter(({ row }) => ranked.includes(row) && !hidden.includes(row));
    return fittedTable("SERVICE", columns, shown, [hiddenText(hidden, "Service"), ...scope], width);
  });
}

/** The RPO is half of the answer, so the worst store that is no cache gets room before a second Service. */
function withStoreEarly(rows: readonly RecoveryRow[]): RecoveryRow[] {
  const stores = rows.filter(({ rpo, isCache }) => rpo !== null && !isCache);
  return [...new Set([...rows.slice(0, 1), ...stores.slice(0, 1), ...rows])];
}

/** The worst group of each kind of failure gets room before a second one of any. */
function groupSection(
  groups: readonly FailureGroup[],
  result: readonly Column[],
  scope: readonly string[],
  width: number,
): Section {
  const entryOf = ({ label, outcome }: FailureGroup): Entry => ({ label, outcome, row: outcome });
  const failures = groups.flatMap(({ members }) => members);
  const columns = [
    ...outageColumns(groups.map(entryOf)),
    ...storeColumns(failures),
    ...troubleColumns(failures),
    ...result,
  ];
  const ranked = groups.toSorted((a, b) => Number(b.isFirstOfKind) - Number(a.isFirstOfKind));
  return growing(GROUP_RANKS, ranked.length, false, (count) => {
    const hidden = ranked.slice(count);
    const entries = groups.filter((group) => !hidden.includes(group)).map(entryOf);
    const more = hiddenText(
      hidden.flatMap(({ members }) => members),
      "failure",
      failureCount,
    );
    return fittedTable("FAILURE", columns, entries, [more, ...scope], width);
  });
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
 * Has the columns of the first screen, and further ones if they tell of trouble. Columns that do not fit continue in a second
 * table. Of several failures, each has the line of the first screen, and one more for each other Service that it harms.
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

/** The most important store always has a column. A cache never has one, unless it has an objective. */
function storeColumns(failures: readonly FailureOutcome[]): Column[] {
  const stores = worstStores(failures);
  const names = storeNames(stores);
  return stores.map((worst, index): Column => {
    const { store, objective, isCache } = worst;
    const name = names.get(store);
    const losses = failures.flatMap(({ stores: own }) => own.filter((one) => one.store === store));
    const [largest = worst] = losses.sort(moreLossFirst);
    // etcd's objects have a value only under the failures after which etcd was restored.
    const isMinor = isCache === true || (index > 0 && losses.length < failures.length);
    const cellUnder = (outcome: FailureOutcome): string =>
      storeCell(outcome.stores.find((one) => one.store === store) ?? { store, rpo: null }, outcome);
    const isSpared = failures.every((outcome) => cellUnder(outcome) === UNDAMAGED);
    return {
      title: `RPO of ${name}`,
      cell: ({ outcome }) => cellUnder(outcome),
      ...(isMinor && objective === undefined
        ? { dispensable: Infinity }
        : index > 0 && { dispensable: 1 + index / stores.length }),
      note:
        isMinor && objective === undefined && (isCache || (largest.rpo?.value === 0 && !largest.rpo.censored))
          ? ""
          : `Worst RPO of ${name}: ${isSpared ? UNDAMAGED : rpoCell(largest)}.`,
    };
  });
}

/** These columns are shown only if they tell of trouble. */
function troubleColumns(failures: readonly FailureOutcome[]): Column[] {
  const lost = failures.flatMap(({ failure, noQuorum }) => (noQuorum?.value ? failure : []));
  const clusters = new Set(failures.flatMap(({ noQuorum }) => (noQuorum?.value && noQuorum.clusters) || []));
  const note = `etcd loses its quorum${inClustersText([...clusters])} ${lost.length === 1 ? whenText({ failure: lost.join() }).trimStart() : `under ${listText(lost, 2)}`}.`;
  const quorum = { ...QUORUM, dispensable: 2, note };
  return [
    ...(lost.length > 0 ? [quorum] : []),
    ...(failures.some(({ rto }) => rto?.end === "operator") ? [MANUAL] : []),
  ];
}

function measured(columns: readonly Column[], entries: readonly Entry[]): Column[] {
  return columns.filter(({ cell }) => entries.some((entry) => cell(entry) !== NOT_MEASURED));
}

function tableOf(title: string, columns: readonly Column[], entries: readonly Entry[], nameWidth = Infinity) {
  return {
    header: [shortened(title, nameWidth), ...columns.map((column) => column.title)],
    rows: entries.flatMap((entry) => {
      const [label = "", ...rest] = wrapped(entry.label, nameWidth).map((text) => shortened(text, nameWidth));
      const cells = columns.map((one) => shortened(one.cell(entry), one === SERVICE ? nameWidth : Infinity));
      return [[label, ...cells], ...rest.map((text) => [text, ...cells.map(() => "")])];
    }),
    labelColumns: columns.includes(SERVICE) ? 2 : 1,
    endsWithText: columns.at(-1) === RESULT,
    gap: GAP,
  };
}

/** Names are wrapped only after the dispensable columns have been left out. Only a single long word is shortened. */
function fittedTable(
  title: string,
  all: readonly Column[],
  entries: readonly Entry[],
  notes: readonly string[],
  width: number,
): Line[] {
  let columns = all.filter(({ dispensable }) => dispensable !== Infinity);
  const linesOf = (nameWidth?: number): string[] =>
    headedLines(tableOf(title, columns, entries, nameWidth), width);
  const excess = (): number => widestOf(linesOf()) - width;
  for (const column of columns.toSorted((a, b) => (b.dispensable ?? 0) - (a.dispensable ?? 0)))
    if (column.dispensable !== undefined && excess() > 0) columns = columns.filter((one) => one !== column);
  let nameWidth = width;
  while (nameWidth > NAME_WIDTH_MIN && widestOf(linesOf(nameWidth)) > width) nameWidth--;
  const lines = linesOf(nameWidth);
  const rows = tableOf(title, columns, entries, nameWidth).rows.length;
  const [hidden = "", ...others] = notes;
  const leftOut = all.flatMap((column) => (columns.includes(column) ? [] : (column.note ?? [])));
  return [
    ...styledLines(lines.slice(0, -rows), "dim"),
    ...lines.slice(-rows),
    ...styledLines(wrapped([hidden, ...leftOut.slice(0, LEFT_OUT_MAX), ...others].join(" "), width), "dim"),
  ];
}

const LEFT_OUT_MAX = 2;

function addedText({ failures, addedFailures = [] }: RecoveryTable): string {
  const count = failureCount(failures.filter(({ failure }) => addedFailures.includes(failure)));
  const added = count === 1 ? "1 failure was" : `${count} failures were`;
  return count === 0 ? "" : `${added} added to test the objectives.`;
}
