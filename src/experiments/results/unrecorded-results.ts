/**
 * Recognises results that the folder's record does not list. Versions up to 0.3.0 kept no record, and a copy of a folder
 * can lack its hidden files. Such results are known by their index: manifest.json, findings.json or plan.json.
 */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { VERSION } from "../../base/version.js";
import type { FileState } from "./file-record.js";
import { unlessSystemError } from "./system-errors.js";

type Index = Readonly<Record<string, unknown>>;

export const COUNTER_EXAMPLE = /^counter-example-[0-9]+\.yaml$/;
/** An index can come from anywhere, such as a pull request, so it may name only what its command can write. */
const EXPERIMENT_FILE = /^(?:[a-z-]+\.csv|report\.html|runs\.bin)$/;
const CHECK_FILE =
  /^(?:report\.html|findings\.sarif|junit\.xml|summary\.md|(?:environments\/[^/]+\/)?(?:fixes|trials)\/.+)$/;
/** The whole file that `seatrial worst` writes. */
const WORST_CASE =
  /^# Question: .+\napiVersion: seatrial\.dev\/v1alpha1\nkind: Study\nmetadata: \{ name: worst \}\nspec:\n {2}base: ".+"\n {2}vary:\n {4}spec\.failures:\n {6}- \[\{".+\}\]\n {2}primary: \{ metric: \w+ \}\n$/;

const FILES_OF_INDEX: Readonly<Record<string, (index: Index, folder: string) => string[]>> = {
  "manifest.json": (index) => listed(index).filter((name) => EXPERIMENT_FILE.test(name)),
  "findings.json": (index) => listed(index).filter((name) => CHECK_FILE.test(name)),
  "plan.json": planFiles,
};

/** Returns the names of the results. `stateOf` says what the record knows about a file. */
export function unrecordedResults(folder: string, stateOf: (name: string) => FileState): string[] {
  return Object.entries(FILES_OF_INDEX).flatMap(([name, filesOf]) => {
    const state = stateOf(name);
    const index = state === "foreign" || state === "changed" ? indexIn(join(folder, name)) : undefined;
    // An index that differs from the record was edited, unless another version has written it since.
    if (index === undefined || (state === "changed" && index.seatrial === VERSION)) return [];
    const files = filesOf(index, folder).filter((file) => state === "changed" || stateOf(file) === "foreign");
    return [name, ...files];
  });
}

/** The file of `seatrial worst` has any name and no index, so it is recognised by its content. */
export function isWorstCaseFile(path: string): boolean {
  return path.endsWith("ml") && WORST_CASE.test(textOf(path));
}

/** Whether the name stays inside its folder on every system. */
export function isRelativeName(name: string): boolean {
  return !/(?:^|\/)\.{0,2}(?:\/|$)|[\\:\0]/.test(name);
}

/** plan.json lists no files, so they are recognised by their names and content. */
function planFiles(index: Index, folder: string): string[] {
  const has = (name: string, pattern: RegExp): boolean => pattern.test(textOf(join(folder, name)));
  const isScenario = (name: string): boolean =>
    has(name, /^apiVersion: seatrial\.dev\/v1alpha1\nkind: Scenario\n/);
  const namesIn = (path: string): string[] => unlessSystemError(() => readdirSync(join(folder, path))) ?? [];
  return [
    ...["report.html"].filter((name) => has(name, / · Seatrial<\/title>/)),
    ...["plan.csv"].filter(
      (name) => index.byMonth !== undefined && has(name, /^month,date,pods,nodes,cost,/),
    ),
    ...namesIn(".").filter((name) => COUNTER_EXAMPLE.test(name) && isScenario(name)),
    ...["snapshot/scenario.yaml"].filter(isScenario),
    ...namesIn("snapshot/manifests").map((name) => `snapshot/manifests/${name}`),
  ];
}

function listed({ files }: Index): string[] {
  return Array.isArray(files) ? files.filter((file) => typeof file === "string" && isRelativeName(file)) : [];
}

function indexIn(path: string): Index | undefined {
  try {
    const index = JSON.parse(textOf(path)) as Index | null;
    return typeof index?.seatrial === "string" && /^[0-9]+\.[0-9]+\./.test(index.seatrial)
      ? index
      : undefined;
  } catch {
    return undefined; // The file is truncated, or another program wrote it.
  }
}

/** Reading a named pipe would block. */
function textOf(path: string): string {
  return unlessSystemError(() => (statSync(path).isFile() ? readFileSync(path, "utf8") : "")) ?? "";
}
