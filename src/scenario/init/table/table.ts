/** Joins the rows of the tables of services with the manifests beside them. */

import { type DisplayNames, isHashed } from "../../../base/display-names.js";
import { groupedBy } from "../../../base/units/lists.js";
import { listText } from "../../../base/words.js";
import type { KubernetesObject } from "../../../kube/api/objects.js";
import { NODE_GROUP_LABELS } from "../../../kube/api/well-known.js";
import type { Problems } from "../../../kube/read/problems.js";
import type { TextFile } from "../../../kube/read/texts.js";
import { isWorkload } from "../../../kube/rules/workload-kinds.js";
import { LABEL_POOL } from "../../../topology/topology.js";
import { nameOf } from "../../evidence/service-graph.js";
import { hashedName, named, spellingOf } from "../name.js";
import { given } from "./cells.js";
import { REQUIRED_COLUMNS } from "./columns.js";
import {
  isRpoSelective,
  kindOf,
  type RowKind,
  warnOfStoresByRpo,
  warnOfUnknownTechnologies,
} from "./row-kinds.js";
import { nameIn, readRows, type ServiceRow, STEMS } from "./rows.js";
import { serviceHeaderOf } from "./table-files.js";

export interface TableService extends Omit<ServiceRow, "calls">, RowKind {
  /** `namespace/name` */
  readonly key: string;
  readonly isNamespaceAssumed: boolean;
  /** The row's entries of `spec.displayNames`. */
  readonly displayNames: DisplayNames;
  readonly calls: readonly { readonly to: string; readonly fraction?: string }[];
  /** The node label whose value is the name of the pool. */
  readonly poolLabel: string;
}

/** `objects` are those of the manifests. */
export function readTables(
  files: readonly TextFile[],
  objects: readonly KubernetesObject[],
  problems: Problems,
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
    if (owners.has(key)) cells.problem("name", `expected a new name, but ${key} is also ${owners.get(key)}`);
    else owners.set(key, `on line ${cells.line}${files.length > 1 ? ` of ${cells.file}` : ""}`);
  }
  const services = [
    ...rows.map(({ key }) => key),
    ...deployed.filter(({ kind }) => kind === "Service").map(nameOf),
  ];
  const linked = rows.map((row) => ({ row, calls: callsOf(row, services, rows) }));
  const called = new Set(linked.flatMap(({ calls }) => calls.map(({ to }) => to)));
  const isRpoEvidence = isRpoSelective(rows);
  const table = linked.map(({ row, calls }) => ({
    ...row,
    ...kindOf(row, { isCalled: called.has(row.key), isCaller: calls.length > 0, isRpoEvidence }),
    displayNames: displayNamesOf(row),
    calls,
    poolLabel: poolLabelOf(row, objects),
  }));
  warnOfStoresByRpo(table, problems);
  warnOfUnknownTechnologies(table, problems);
  return table;
}

/** Different texts can give one name, as "C API" and "C++ API" do. Those that are not that name then get their hash. */
function withDistinctNames<Row extends ServiceRow>(rows: readonly Row[]): Row[] {
  const keyOf = ({ namespace, name }: Row): string => `${namespace}/${name}`;
  const namesakes = groupedBy(rows, keyOf);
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
      severity: "warning",
      warning: "otherCommand",
      isTolerated: true,
    });
  else {
    const advice =
      "if a column has that under another header, rename it (cpu and memory are those of one pod)";
    problems.add({ ...at, message: `${message}; ${advice}`, severity: "error" });
  }
  return [];
}

/** A percentage follows its name as in `portal:70%`, `portal 70 %` or `portal (12,5%)`. */
const PERCENTAGE = /(?:\s*[:=(]\s*|\s+)(\d+)(?:[.,](\d+))?\s*%\)?/g;

function callsOf(
  { cells, calls, namespace }: ServiceRow,
  services: readonly string[],
  rows: readonly ServiceRow[],
) {
  const matching = (item: string): string[] => {
    const written = item.replace(/:.*/, "");
    const [name, path] = [nameFor(written, "name"), pathOf(written)];
    const keysOf = (matches: (row: ServiceRow) => boolean): string[] =>
      rows.filter(matches).map((row) => `${row.namespace}/${row.name}`);
    const [spelling, hashed] = [spellingOf(written), hashedName(written, STEMS.name)];
    const choices = [
      // Only its text tells a row with a hash from its namesake.
      services.filter((key) => key === `${namespace}/${hashed}`),
      services.filter((key) => key === path),
      services.filter((key) => key === `${namespace}/${name}`),
      services.filter((key) => key.endsWith(`/${name}`)),
      keysOf((row) => shortName(row) === name),
      keysOf((row) => [row.label, given(row.cells, "name")].some((text) => spellingOf(text) === spelling)),
    ];
    return [...new Set(choices.find((keys) => keys.length > 0))];
  };
  const items = calls
    .replace(/[（）：；，％０-９]/g, (letter) => letter.normalize("NFKC"))
    .replace(PERCENTAGE, (_, whole, decimals = "0") => `:${Number(`${whole}.${decimals}`)}%,`)
    .split(/[,;|、\n](?![^(]*\))/)
    .flatMap((item) =>
      namesAmong(item.match(/\S+(?:\s+[([].*?[)\]]\S*)?/g) ?? [], (name) => matching(name).length > 0),
    );
  const errors: string[] = [];
  const found = new Map<string, number>();
  for (const item of items) {
    const [name = "", part = "100%"] = item.split(":");
    const percent = part.endsWith("%") ? Number(part.slice(0, -1)) : Number.NaN;
    const [to, ...others] = matching(item);
    if (to === undefined) errors.push(`a row or a Service of the manifests in place of "${name}"`);
    else if (others.length > 0) errors.push(`${[to, ...others].join(" or ")} in place of "${name}"`);
    else if (!(percent <= 100)) errors.push(`a percentage up to 100%, such as ${name}:70%`);
    else if (found.has(to)) errors.push(`one call to ${to}`);
    else found.set(to, percent);
  }
  if (errors.length > 0) cells.problem("calls", `expected ${errors.join(", and ")}`);
  return [...found].map(([to, percent]) => ({ to, ...(percent < 100 && { fraction: `${percent}%` }) }));
}

/** A call to "mailer (batch)" may leave out the brackets. */
function shortName({ cells }: ServiceRow): string {
  return nameFor(cells.optionalText("name").replace(/[([（].*/, ""), "name");
}

function nameFor(text: string, column: keyof typeof STEMS): string {
  return named(text, STEMS[column])?.name ?? text;
}

/** Converts each part of `namespace/name`. */
function pathOf(text: string): string {
  return text
    .split("/")
    .map((part, index) => nameFor(part, index === 0 ? "namespace" : "name"))
    .join("/");
}

/** A space separates two calls, unless it is part of a name such as "Payment Service". */
function namesAmong(words: readonly string[], isKnown: (name: string) => boolean): readonly string[] {
  const last = words.findLastIndex((_, index) => isKnown(words.slice(0, index + 1).join(" ")));
  const length = Math.max(1, last + 1);
  if (length !== words.length && words.every(isKnown)) return words;
  return [words.slice(0, length).join(" "), ...namesAmong(words.slice(length), isKnown)];
}

/** The nodes of a scenario's topology have Seatrial's label, and Node objects have that of their provider. */
function poolLabelOf({ cells, pool }: ServiceRow, objects: readonly KubernetesObject[]): string {
  const nodes = objects.filter(({ kind }) => kind === "Node");
  if (pool === "" || nodes.length === 0) return LABEL_POOL;
  const label = NODE_GROUP_LABELS.find((key) => nodes.some(({ metadata }) => metadata.labels[key] === pool));
  if (label === undefined) cells.problem("pool", "expected a node pool of the Nodes in the manifests");
  return label ?? LABEL_POOL;
}
