/** A fix changes the manifests of a study and not its table, so the table alone could mislead. */

import type { DisplayNames } from "../../../base/display-names.ts";
import { isDeepEqual, valueAt, withValue } from "../../../base/units/plain-data.ts";
import type { TextFile } from "../../../kube/read/texts.ts";
import type { YamlPath } from "../../../kube/read/yaml-document.ts";
import {
  documentKey,
  documentsOf,
  isFromTable,
  objectName,
  objectSubject,
  rowName,
  rowWorkloads,
  withObject,
} from "./documents.ts";
import type { Override, RowCell } from "./messages.ts";

const REQUESTS = ["spec", "template", "spec", "containers", 0, "resources", "requests"];
const COLUMNS: readonly { readonly column: string; readonly label: string; readonly path: YamlPath }[] = [
  { column: "replicas", label: "replicas", path: ["spec", "replicas"] },
  { column: "cpu", label: "CPU", path: [...REQUESTS, "cpu"] },
  { column: "memory", label: "memory", path: [...REQUESTS, "memory"] },
];

/** Describes each cell of the table for which `current` has another value than `generated`. */
export function overriddenRows(
  generated: readonly TextFile[],
  current: readonly TextFile[],
  names: DisplayNames = {},
): Override[] {
  const paths = generated.filter(isFromTable).map(({ path }) => path);
  const documents = current.filter(({ path }) => paths.includes(path)).flatMap(documentsOf);
  const objects = new Map(documents.map(({ data }) => [documentKey(data), data]));
  return rowWorkloads(generated).flatMap((row): Override | Override[] => {
    const name = rowName(row, names);
    const workload = objects.get(documentKey(row));
    if (workload === undefined) return { text: `${name} is in the table, but not in the study` };
    return COLUMNS.flatMap(({ column, label, path }) => {
      const [inTable, inStudy] = [row, workload].map((data) => String(valueAt(data, path) ?? "none"));
      const text = `${name}, ${label}: ${inStudy} in the study, ${inTable} in the table`;
      return inTable === inStudy ? [] : { text, cell: { service: objectName(row), column } };
    });
  });
}

/** Returns `current` with the table's value for each of the cells. */
export function withTableCells(
  generated: readonly TextFile[],
  current: readonly TextFile[],
  cells: readonly RowCell[],
): readonly TextFile[] {
  const overridden = overriddenRows(generated, current).map(({ cell }) => cell);
  let files = current;
  for (const row of rowWorkloads(generated))
    for (const { column, path } of COLUMNS) {
      const isThis = (cell: RowCell | undefined): boolean =>
        isDeepEqual(cell, { service: objectName(row), column });
      if (cells.some(isThis) && overridden.some(isThis))
        files = withObject(files, objectSubject(row), (workload) =>
          withValue(workload, path, valueAt(row, path)),
        );
    }
  return files;
}
