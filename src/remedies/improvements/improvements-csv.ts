/** Builds improvements.csv: a row for each edit, effect, cost and caveat of each change that `--try-fixes` simulated. */

import { derived, type Table, type TableCell } from "../../experiments/results/columns.ts";
import { formatPath } from "../../kube/read/field.ts";
import { flowText } from "../../kube/read/yaml-layout.ts";
import type { Effect, FieldEdit, Improvements, SolutionChange, UnhelpfulChange } from "./types.ts";

export const IMPROVEMENTS_FILE = "improvements.csv";

const COLUMNS = [
  "kind",
  "file",
  "line",
  "of",
  "field",
  "failure",
  "measure",
  "before",
  "after",
  "beforeEnd",
  "afterEnd",
  "note",
] as const;

type Row = Partial<Record<(typeof COLUMNS)[number], TableCell | undefined>>;

export function improvementsCsv(improvements: Improvements | undefined): Table[] {
  if (improvements === undefined) return [];
  const { solution, helpful, unhelpful, notTried } = improvements;
  const rowsOf = (rank: number | null, changes: readonly string[], rows: readonly Row[]): TableCell[][] =>
    rows.map((row) => [rank, changes.join(" + "), ...COLUMNS.map((column) => row[column] ?? null)]);
  const rows = [
    ...helpful.flatMap(({ changes, edits, better, worse, cost, caveats }, index) =>
      rowsOf(index + 1, changes, [
        ...edits.map(editRow),
        ...better.map((effect) => effectRow("better", effect)),
        ...worse.map((effect) => effectRow("worse", effect)),
        ...Object.entries(cost).flatMap(([measure, after]) =>
          after === 0 ? [] : { kind: "cost", measure, after },
        ),
        ...caveats.map((note) => ({ kind: "notSimulated", note })),
      ]),
    ),
    ...(solution?.changes ?? []).flatMap((change) =>
      change.isWorkByHand ? rowsOf(1, [change.text], [workByHandRow(change)]) : [],
    ),
    ...unhelpful.flatMap((change) =>
      rowsOf(null, change.changes, [
        unhelpfulRow(change),
        ...change.worse.map((effect) => effectRow("worse", effect)),
      ]),
    ),
    ...rowsOf(
      null,
      [],
      notTried.map((note) => ({ kind: "notTried", note })),
    ),
  ];
  return [{ file: IMPROVEMENTS_FILE, header: ["rank", "change", ...COLUMNS], rows }];
}

/** The values are those without the change and with it, and the note is what it assumes. */
function workByHandRow({ without, assumes }: SolutionChange): Row {
  return { ...(without?.gain && effectRow("byHand", without.gain)), kind: "byHand", note: assumes };
}

function unhelpfulRow({ blocks, isUnsafe, isUnfinished, screened }: UnhelpfulChange): Row {
  if (blocks) {
    const { kind, of, pods } = blocks;
    return { kind: "blocks", of, measure: kind, before: pods?.before, after: pods?.after };
  }
  return {
    kind: isUnfinished ? "unfinished" : isUnsafe ? "unsafe" : "noGain",
    note: screened && `Simulated only under ${screened.failures.join(", ")}.`,
  };
}

function editRow({ file, line, object, path, from, to, isWorkByHand }: FieldEdit): Row {
  const [before, after] = [from, to].map((value) => (value === null ? null : flowText(value)));
  const kind = isWorkByHand ? "editByHand" : "edit";
  return { kind, file, line, of: object, field: formatPath(path), before, after };
}

function effectRow(kind: string, { measure, metric, failure, of, before, after }: Effect): Row {
  const [beforeEnd, afterEnd] = [before, after].map(({ wasDown, end, censored }) =>
    wasDown ? "wasDown" : (end ?? (censored ? "none" : null)),
  );
  const values = { before: derived(before.value), after: derived(after.value), beforeEnd, afterEnd };
  return { kind, of, field: metric, failure, measure, ...values };
}
