/**
 * The table of services against kinds of failure, with which a result opens and which the dossier prints.
 *
 * A study has dozens of failures, but its reader asks a few questions of each service: what happens if a node, a link, a centre
 * or a site is lost? A column therefore joins the failures of one kind, and a cell has the worst of their values. The table
 * judges nothing itself: service-cells.ts takes the state of each value from the verdicts and the reasons of the assessment.
 *
 * For example, `web` has an RTO objective of 4m. It recovers in 1m if centre a is lost, and in 6m on a sampled placement if
 * centre b is. Its cell under "Centre" says 6m, is missed, and refers to that run of the challenge.
 */

import { greatest } from "d3-array";
import type { VerdictStatus } from "../../assessment/label.ts";
import type { ScenarioResults } from "../../assessment/scenario-results.ts";
import { present } from "../../base/assert.ts";
import { FAILURE_CLASSES, type FailureClass } from "../../base/failures/failure-selectors.ts";
import { capitalised } from "../../base/words.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { FailureOutcome } from "../../outages/types.ts";
import { classNoun } from "../failure-groups.ts";
import { partialNodeLosses } from "../print/untried.ts";
import { statedObjectives } from "../summary/objectives.ts";
import type { ObjectiveResult, Summary } from "../summary/types.ts";
import { type CellEvidence, evidenceOf } from "./service-causes.ts";
import { type JudgedValue, judgedValue, worseValueFirst } from "./service-cells.ts";
import { orderedSubjects } from "./service-order.ts";
import { CELL_STATES, type CellState, urgencyOf } from "./service-states.ts";
import { type TableSubject, tableSubjects } from "./service-subjects.ts";

export interface ServiceTable {
  /** The titles of the kinds of failure, the smallest loss first. */
  readonly columns: readonly string[];
  /** The indices of the columns whose failures no objective covers. */
  readonly uncoveredColumns: readonly number[];
  /** service-order.ts orders them. */
  readonly rows: readonly ServiceTableRow[];
  /** The cell that the verdict is about. It is null if that is about something else, such as a success rate. */
  readonly opening: CellPosition | null;
  /** Set if the column of a lost node does not stand for every node. */
  readonly limit?: string;
  /** Set if a cell or an objective is met without the whole search for worse placements. The table then needs `UNSEARCHED_NOTE`. */
  readonly isUnsearched?: true;
}

export interface CellPosition {
  readonly row: number;
  readonly column: number;
}

export interface ServiceTableRow extends Pick<TableSubject, "of" | "name" | "metric" | "kind"> {
  /** Whether users call the Service. */
  readonly isEntry: boolean;
  /** Set for a Service whose pods are those of a store. */
  readonly servesStore?: true;
  /** The distinct bounds of its cells, such as `4m` and `site 1h`. All but the most common say where they apply. */
  readonly objectives: readonly string[];
  /** One for each column. It is null where the runs have no value. */
  readonly cells: readonly (ServiceCell | null)[];
}

export interface ServiceCell
  extends CellEvidence,
    Pick<JudgedValue, "text" | "state" | "objective" | "note"> {
  /** The failure of the column that has the worst value. */
  readonly failure: string;
  /** The number of the run that has it, or null if no run has a value. */
  readonly replication: number | null;
  /** Its place among all cells, from 0 for the one that most needs attention. */
  readonly rank: number;
  /** It is `none` if nothing was lost or tested, and `lasting` for an outage without an end and a loss without a copy. */
  readonly harm: "none" | "limited" | "lasting";
}

/** Both the terminal and the report ask for the table of a summary. */
const TABLES = new WeakMap<Summary, ServiceTable | null>();

/** Returns null if nothing failed, or if the scenario has neither traffic nor data. */
export function serviceTableOf(input: ScenarioResults, summary: Summary, model: Model): ServiceTable | null {
  return TABLES.getOrInsertComputed(summary, () => newTable(input, summary, model));
}

function newTable(input: ScenarioResults, summary: Summary, model: Model): ServiceTable | null {
  const outcomes = summary.recovery?.failures ?? [];
  const columns = columnsOf(outcomes, input, model);
  const named = statedObjectives(summary.objectives)[0];
  const { entryServices } = input.trialFacts;
  const rows = orderedSubjects(tableSubjects(input, summary, model), input.trialFacts)
    .map((subject) => {
      const values = columns.map(({ members }) =>
        worstOfColumn(
          members.flatMap((outcome) => judgedValue(subject, outcome, input, summary) ?? []),
          named,
        ),
      );
      return { subject, values, hasValue: values.some((value) => value !== undefined) };
    })
    // etcd loses objects only if it is restored.
    .filter(({ subject, hasValue }) => hasValue || subject.kind === "called");
  if (!rows.some(({ hasValue }) => hasValue)) return null;

  const stores = new Set(rows.flatMap(({ subject }) => (subject.kind === "store" ? subject.of : [])));
  const partial = partialNodeLosses(model, outcomes);
  const placed = rows
    .flatMap(({ values }, row) =>
      values.flatMap((value, column) => (value ? { value, position: { row, column } } : [])),
    )
    .sort((a, b) => moreUrgentFirst(a.value, b.value));
  const ranks = new Map(placed.map(({ value }, rank) => [value, rank]));
  const rankOf = (value: JudgedValue): number => present(ranks.get(value), "every value has a rank");
  const isUnsearched =
    placed.some(({ value }) => value.isUnsearched) ||
    summary.objectives.some((objective) => objective.status === "pass" && objective.isUnsearched);
  return {
    columns: columns.map(({ title }) => title),
    uncoveredColumns: columns.flatMap(({ members }, column) =>
      members.every(({ isUncovered }) => isUncovered) ? column : [],
    ),
    rows: rows.map(({ subject, values }) => ({
      of: subject.of,
      name: subject.name,
      metric: subject.metric,
      kind: subject.kind,
      isEntry: entryServices.includes(subject.of),
      ...(subject.metric === "rto" && subject.aliases.some((of) => stores.has(of)) && { servesStore: true }),
      objectives: boundsOf(
        values.map((value) => value?.objective ?? ""),
        columns,
      ),
      cells: values.map((value) => (value ? cellOf(value, rankOf(value), input, summary) : null)),
    })),
    opening: openingOf(placed, named),
    ...(partial && { limit: `Only ${partial} failed, and the loss of another can be worse.` }),
    ...(isUnsearched && { isUnsearched }),
  };
}

/** Returns the numbers of the runs behind the cells. That of the opening cell comes first, and then those of the worst. */
export function decidingRuns({ rows, opening }: ServiceTable): number[] {
  const cells = rows
    .flatMap((row) => row.cells.filter((cell) => cell !== null))
    .sort((a, b) => CELL_STATES.indexOf(a.state) - CELL_STATES.indexOf(b.state));
  const first = opening && rows[opening.row]?.cells[opening.column];
  return [...new Set([...(first ? [first] : []), ...cells].flatMap(({ replication }) => replication ?? []))];
}

/** Whether the cells say all that there is to say about the objective. Otherwise it needs a line of its own. */
export function showsObjective(table: ServiceTable | null, result: ObjectiveResult): boolean {
  const { metric, status, untested } = result;
  const cells = (table?.rows ?? []).flatMap((row) => (row.metric === metric ? row.cells : []));
  const hasItsStatus = (cell: ServiceCell | null): boolean =>
    cell !== null && cell.objective !== "" && STATES_BY_STATUS[status].includes(cell.state);
  return untested === undefined && cells.some(hasItsStatus);
}

/** The states by which a cell shows each status of an objective. */
const STATES_BY_STATUS: Readonly<Record<VerdictStatus, readonly CellState[]>> = {
  fail: ["missed", "undecided"],
  warn: ["atRisk"],
  pass: ["met"],
  none: ["unjudged"],
};

/** `bounds` has one for each column, or "". */
export function boundsOf(
  bounds: readonly string[],
  columns: readonly Pick<Column, "title" | "noun">[],
): string[] {
  const bounded = columns.flatMap((column, index) =>
    bounds[index] ? { ...column, bound: bounds[index] } : [],
  );
  const groups = [...Map.groupBy(bounded, ({ bound }) => bound)].sort(([, a], [, b]) => b.length - a.length);
  return groups.map(([bound, own], index) => {
    const isAmbiguous = (noun: string): boolean =>
      bounded.some((one) => one.noun === noun && one.bound !== bound);
    const labels = new Set(own.map(({ noun, title }) => (isAmbiguous(noun) ? title : noun)));
    return index === 0 ? bound : `${[...labels].join(", ")} ${bound}`;
  });
}

/** If the failure that is at risk has a low value, such as 0s, the cell keeps its mark but shows the highest value. */
export function worstOfColumn(
  values: readonly JudgedValue[],
  named: ObjectiveResult | undefined,
): JudgedValue | undefined {
  const [urgent] = values.toSorted(
    (a, b) => worseValueFirst(a, b) || Number(isNamed(b, named)) - Number(isNamed(a, named)),
  );
  if (urgent?.state !== "atRisk" || urgent.seconds === null) return urgent;
  const highest = greatest(values, ({ seconds }) => seconds ?? undefined);
  if (highest === undefined || highest.seconds === urgent.seconds) return urgent;
  const { state, note, risks, doubt } = urgent;
  return { ...highest, state, note, risks, ...(doubt && { doubt }) };
}

function cellOf(value: JudgedValue, rank: number, input: ScenarioResults, summary: Summary): ServiceCell {
  const { text, state, objective, note, outcome, replication } = value;
  const evidence = evidenceOf(value, input, summary.policy);
  const harm = value.seconds === Infinity ? "lasting" : value.seconds ? "limited" : "none";
  return { text, state, objective, note, failure: outcome.failure, replication, rank, harm, ...evidence };
}

interface Column {
  readonly title: string;
  /** What fails, in short, such as `site`. */
  readonly noun: string;
  readonly members: readonly FailureOutcome[];
}

/** With more failures of no class, those of one kind share a column. */
const OWN_COLUMNS_MAX = 4;

const CLASS_ORDER: readonly FailureClass[] = [
  ...new Set<FailureClass>([
    "anyDrain",
    "anyNode",
    "anyRack",
    "anyLink",
    "anyCentre",
    "anyIsolation",
    ...FAILURE_CLASSES,
  ]),
];

function columnsOf(outcomes: readonly FailureOutcome[], input: ScenarioResults, model: Model): Column[] {
  const written = (input.trialFacts.failures ?? []).map(({ name }) => name);
  const rankOf = (outcome: FailureOutcome): number =>
    outcome.class ? CLASS_ORDER.indexOf(outcome.class) : CLASS_ORDER.length;
  const ordered = outcomes.toSorted(
    (a, b) => rankOf(a) - rankOf(b) || written.indexOf(a.failure) - written.indexOf(b.failure),
  );
  const withoutKind = outcomes.filter((outcome) => kindTitle(outcome, input, model) === undefined);
  const titleOf = (outcome: FailureOutcome): string =>
    kindTitle(outcome, input, model) ??
    (withoutKind.length > OWN_COLUMNS_MAX ? `${outcome.kind ?? "Other"} failures` : outcome.failure);
  return Array.from(Map.groupBy(ordered, titleOf), ([title, members]) => ({
    title,
    noun: members[0]?.class ? classNoun(members[0].class, input.terms) : title,
    // Among equal values, the verdict names the failure that comes first in the recovery table.
    members: outcomes.filter((outcome) => members.includes(outcome)),
  }));
}

/** Returns undefined for a failure that is none of the standard kinds. */
function kindTitle(
  outcome: FailureOutcome,
  { terms, trialFacts }: ScenarioResults,
  model: Model,
): string | undefined {
  if (outcome.kind === "dataDamage") return "Damaged data";
  if (outcome.class === undefined) return undefined;
  const noun = capitalised(classNoun(outcome.class, terms));
  const site = trialFacts.failures?.find(({ name }) => name === outcome.failure)?.classified?.site;
  switch (outcome.class) {
    case "anyIsolation": {
      const { targets = [] } = model.failures.find(({ name }) => name === outcome.failure) ?? {};
      const isOfCentre = targets.length === 1 && targets[0]?.kind === "centre";
      return isOfCentre ? `${capitalised(classNoun("anyCentre", terms))} cut off` : "Cut off";
    }
    case "anyDrain":
      return noun;
    case "anyLink":
      return `${noun} down`;
    case "anySite":
      return site === undefined || site === noun.toLowerCase() ? `${noun} lost` : `${noun} ${site} lost`;
    default:
      return `${noun} lost`;
  }
}

/** The values of the same urgency are in the order of how close they come to their bounds. */
function moreUrgentFirst(a: JudgedValue, b: JudgedValue): number {
  return urgencyOf(a.state) - urgencyOf(b.state) || b.usedFraction - a.usedFraction || worseValueFirst(a, b);
}

function isNamed({ subject, outcome }: JudgedValue, named: ObjectiveResult | undefined): boolean {
  return (
    named?.metric === subject.metric &&
    subject.aliases.includes(named.stated.of) &&
    outcome.failure === (named.stated.failure ?? outcome.failure)
  );
}

/** `byUrgency` has the most urgent value first. */
function openingOf(
  byUrgency: readonly { readonly value: JudgedValue; readonly position: CellPosition }[],
  named: ObjectiveResult | undefined,
): CellPosition | null {
  const worst = present(byUrgency[0], "a table has a value");
  const stated = byUrgency.find(({ value }) => isNamed(value, named));
  if (stated && urgencyOf(stated.value.state) === urgencyOf(worst.value.state)) return stated.position;
  const isAboutOtherMetric = named?.status === "fail" && !STATES_BY_STATUS.fail.includes(worst.value.state);
  return isAboutOtherMetric ? null : worst.position;
}
