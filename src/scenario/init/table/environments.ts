/**
 * Chooses one environment of a table that has a row for each environment of a service. A study is about one cluster, so
 * the rows of production are read, unless `--environment` names another.
 */
import { PRODUCTION } from "../../../base/check/production-name.ts";
import { listText } from "../../../base/words.ts";
import type { CsvRow } from "../../../kube/read/csv.ts";
import type { Problems } from "../../../kube/read/problems.ts";
import { columnNames } from "./columns.ts";
import { layoutOf, uncheckedRows } from "./layout.ts";

/** 预生产, 准生产 and 非生产 are not production. */
const CHINESE_PRODUCTION = /^(?:生[产產]|正式|线上)/;
const EVERY_ENVIRONMENT = /^(?:all|any|shared|全部|所有|-)$/;

/** Returns the environments that the rows name, in lower case. */
export function environmentsIn(text: string): string[] {
  return [...new Set(uncheckedRows(text, { columnNames }).flatMap(environmentsOf))];
}

/** Blanks the rows of the other environments, so that the line numbers stay. Returns undefined after an error. */
export function withOneEnvironment(
  text: string,
  file: string,
  wanted: string | undefined,
  problems: Problems,
): string | undefined {
  const known = environmentsIn(text);
  const asked = known.filter((name) => name === wanted?.toLowerCase());
  if (known.length < 2) return text;
  const rows = uncheckedRows(text, { columnNames });
  const at = { file, line: rows[0]?.header.line ?? 1, path: "" };
  if (asked.length === 0 && !repeatsServices(text)) {
    const example = known.find(isProduction) ?? known[0];
    const message = `the rows of ${listText(known, 6)} are all read, as one cluster; to read only those of one, such as "${example}", pass it to --environment`;
    problems.add({
      ...at,
      message,
      inEditor: `the rows of ${listText(known, 6)} are all read, as one cluster`,
      severity: "warning",
      warning: "otherCommand",
      isTolerated: true,
    });
    return text;
  }
  const [chosen, rival] = wanted === undefined ? known.filter(isProduction) : asked;
  if (chosen === undefined || rival !== undefined) {
    const message = `expected the rows of one environment, found ${listText(known, 6)}: choose one with --environment, or delete the other rows`;
    problems.add({
      ...at,
      message,
      inEditor: "a study is about one environment, and this table has several",
      severity: "error",
    });
    return undefined;
  }
  const lines = text.split(/\r\n|\n|\r/);
  for (const row of rows) {
    const own = environmentsOf(row);
    if (own.length > 0 && !own.includes(chosen)) lines.fill("", row.line - 1, row.line - 1 + row.lineCount);
  }
  const others = known.filter((name) => name !== chosen);
  const inEditor = `the rows of "${chosen}" are read, and not those of ${listText(others, 6)}`;
  const message = `${inEditor}; --environment chooses another`;
  if (wanted === undefined)
    problems.add({ ...at, message, inEditor, severity: "warning", warning: "otherCommand" });
  return lines.join("\n");
}

/** A row without an environment belongs to all. */
export function environmentsOf(row: CsvRow): string[] {
  const names = row
    .optionalText("environment")
    .toLowerCase()
    .split(/[,;/+、，；]/);
  return names.map((name) => name.trim()).filter((name) => name !== "" && !EVERY_ENVIRONMENT.test(name));
}

function isProduction(name: string): boolean {
  return PRODUCTION.test(name) || CHINESE_PRODUCTION.test(name);
}

/** If the environments have different names or namespaces, they can share one cluster. */
function repeatsServices(text: string): boolean {
  const keys = uncheckedRows(text, layoutOf(text))
    .filter((row) => row.optionalText("cpu") !== "" && row.optionalText("name") !== "")
    .map((row) => `${row.optionalText("namespace")}/${row.optionalText("name")}`.toLowerCase());
  return new Set(keys).size < keys.length;
}
