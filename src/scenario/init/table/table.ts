/** Joins the rows of the tables of services with the manifests beside them. */

import { present } from "../../../base/assert.ts";
import { type DisplayNames, isHashed } from "../../../base/display-names.ts";
import { listText } from "../../../base/words.ts";
import type { KubernetesObject } from "../../../kube/api/objects.ts";
import { NODE_GROUP_LABELS } from "../../../kube/api/well-known.ts";
import type { Problems } from "../../../kube/read/problems.ts";
import type { TextFile } from "../../../kube/read/texts.ts";
import { isWorkload } from "../../../kube/rules/workload-kinds.ts";
import { LABEL_POOL } from "../../../topology/topology.ts";
import { nameOf } from "../../evidence/service-graph.ts";
import { hashedName, spellingOf } from "../name.ts";
import type { Site } from "../study/sites.ts";
import { callsOf, nameResolver, type RowCalls } from "./calls.ts";
import { given } from "./cells.ts";
import { REQUIRED_COLUMNS } from "./columns.ts";
import { locationsOf, type RowLocations } from "./locations.ts";
import {
  isRpoSelective,
  kindOf,
  type RowKind,
  warnOfStoresByRpo,
  warnOfUnknownTechnologies,
} from "./row-kinds.ts";
import { nameIn, readRows, type ServiceRow, STEMS } from "./rows.ts";
import { serviceHeaderOf } from "./table-files.ts";

export interface TableService extends Omit<ServiceRow, "calls">, RowKind, RowCalls, RowLocations {
  /** `namespace/name` */
  readonly key: string;
  readonly isNamespaceAssumed: boolean;
  /** The row's entries of `spec.displayNames`. */
  readonly displayNames: DisplayNames;
  /** The node label whose value is the name of the pool. */
  readonly poolLabel: string;
}

/** `objects` are those of the manifests. Without `sites`, the rows' locations are not read. */
export function readTables(
  files: readonly TextFile[],
  objects: readonly KubernetesObject[],
  problems: Problems,
  sites?: readonly Site[],
): TableService[] {
  const deployed = objects.filter((one) => one.kind === "Service" || isWorkload(one));
  const namespaces = new Set(deployed.map(({ metadata }) => metadata.namespace));
  namespaces.delete("kube-system");
  const [usual = "default"] = namespaces.size === 1 ? namespaces : [];
  const read = files
    .flatMap(({ path, text }) => rowsOf(path, text, objects.length > 0, problems))
    .map((row) => ({ ...row, namespace: row.namespace || usual, isNamespaceAssumed: row.namespace === "" }));
  const rows = withDistinctNames(read).map((row) => ({ ...row, key: `${row.namespace}/${row.name}` }));
  const owners = new Map(deployed.map((one) => [nameOf(one), `a ${one.kind} of the manifests`]));
  for (const { key, cells } of rows) {
    if (owners.has(key))
      cells.problem(
        "name",
        `expected a new name, but ${key} is also ${owners.get(key)}`,
        "another service has this name",
      );
    else owners.set(key, `on line ${cells.line}${files.length > 1 ? ` of ${cells.file}` : ""}`);
  }
  const services = [
    ...rows.map(({ key }) => key),
    ...deployed.filter(({ kind }) => kind === "Service").map(nameOf),
  ];
  const resolve = nameResolver(services, rows);
  const linked = rows.map((row) => ({ row, ...callsOf(row, resolve) }));
  const called = new Set(linked.flatMap(({ calls }) => calls.map(({ to }) => to)));
  const isRpoEvidence = isRpoSelective(rows);
  const byFile = Map.groupBy(
    rows.map(({ cells }) => cells),
    ({ file }) => file,
  );
  const table = linked.map(({ row, calls, callItems }) => {
    const peers = present(byFile.get(row.cells.file), "the rows of a table");
    const kind = kindOf(row, {
      isCalled: called.has(row.key),
      isCaller: calls.length > 0,
      isRpoEvidence,
      peers,
    });
    return {
      ...row,
      ...kind,
      ...locationsOf(row.cells, kind.profile !== "", sites),
      displayNames: displayNamesOf(row),
      calls,
      callItems,
      poolLabel: poolLabelOf(row, objects),
    };
  });
  warnOfStoresByRpo(table, problems);
  warnOfUnknownTechnologies(table, problems);
  return table;
}

/** Different texts can give one name, as "C API" and "C++ API" do. Those that are not that name then get their hash. */
function withDistinctNames<Row extends ServiceRow>(rows: readonly Row[]): Row[] {
  const keyOf = ({ namespace, name }: Row): string => `${namespace}/${name}`;
  const namesakes = Map.groupBy(rows, keyOf);
  return rows.map((row) => {
    const text = given(row.cells, "name");
    const isShared = namesakes
      .get(keyOf(row))
      ?.some(({ cells }) => spellingOf(given(cells, "name")) !== spellingOf(text));
    return isShared && spellingOf(text) !== spellingOf(row.name)
      ? { ...row, name: hashedName(text, STEMS.name) }
      : row;
  });
}

function displayNamesOf({ name, namespace, label, cells }: ServiceRow): DisplayNames {
  // A namespace or a pool that is spelled in ASCII is easy to recognise.
  const others = (["namespace", "pool"] as const).flatMap((column) => {
    const found = nameIn(cells, column);
    return isHashed(found.name) && found.label !== found.name
      ? [[`${column}/${found.name}`, found.label]]
      : [];
  });
  return Object.fromEntries([
    ...(label === name ? [] : [[`service/${namespace}/${name}`, label]]),
    ...others,
  ]);
}

function rowsOf(file: string, text: string, hasManifests: boolean, problems: Problems): ServiceRow[] {
  const { line, names, missing } = serviceHeaderOf(text);
  if (missing.length === 0) return readRows(text, file, problems);
  const header = JSON.stringify(names.filter(Boolean).join(", ").slice(0, 100));
  const message = `expected a table of services, but the header ${header} has no column for ${listText(missing, 4)}`;
  // A pattern such as `*` also matches the forecasts and prices beside the manifests.
  const isOther = hasManifests && REQUIRED_COLUMNS.every((name) => name === "name" || missing.includes(name));
  const at = { file, line, path: "" };
  if (isOther)
    problems.add({
      ...at,
      message: `skipped: ${message}`,
      inEditor: "this table is not used, because it has no columns for replicas, CPU and memory",
      severity: "warning",
      warning: "otherCommand",
      isTolerated: true,
    });
  else {
    const advice =
      "if a column has that under another header, rename it (cpu and memory are those of one pod)";
    const inEditor = "a required column was not recognised; choose below what each of your columns holds";
    problems.add({ ...at, message: `${message}; ${advice}`, inEditor, severity: "error" });
  }
  return [];
}

/** The nodes of a scenario's topology have Seatrial's label, and Node objects have that of their provider. */
function poolLabelOf({ cells, pool }: ServiceRow, objects: readonly KubernetesObject[]): string {
  const nodes = objects.filter(({ kind }) => kind === "Node");
  if (pool === "" || nodes.length === 0) return LABEL_POOL;
  const label = NODE_GROUP_LABELS.find((key) => nodes.some(({ metadata }) => metadata.labels[key] === pool));
  if (label === undefined) cells.problem("pool", "expected a node pool of the Nodes in the manifests");
  return label ?? LABEL_POOL;
}
