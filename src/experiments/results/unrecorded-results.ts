/**
 * Recognises results that the folder's record does not list, as in a copy of a folder that lacks its hidden files.
 * Such results need an index: manifest.json, findings.json or plan.json. The index alone proves
 * nothing, because users copy it into folders of their own, so each file must also start as Seatrial's files do.
 */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { chunksOf } from "../../kube/read/files.ts";
import { REDUCED_NOTICE } from "../../kube/read/reduce/reduce.ts";
import { keptNoRecord, wroteNoCopyNotice } from "../../migration/results-folder.ts";
import type { FileState } from "./file-record.ts";
import { FIX_NOTICE, FIXED_FILE, PATCH_FILE } from "./fix-file-names.ts";
import { unlessSystemError } from "./system-errors.ts";
import { TUNED_FILE, TUNED_NOTICE } from "./tuned-file.ts";

interface Index {
  readonly seatrial: string;
  readonly [key: string]: unknown;
}

export const COUNTER_EXAMPLE = /^counter-example-[0-9]+\.yaml$/;
const FAILED_DESIGN = /^failed-[a-zA-Z]+\.yaml$/;

const START_BYTES = 1 << 14;
const REPORT = / · Seatrial<\/title>/;
const SCENARIO = /^apiVersion: seatrial\.dev\/v1alpha1\r?\nkind: Scenario\r?\n/;
/** After its length, checksum and V8's header, the first record of a shard starts with this key. */
const SHARD_RUNS = /^.{4,16}setup/s;
/** Each table of an experiment has one of these runs of columns, after the axes of a study or the name of a layout. */
const TABLE_COLUMNS = [
  "policy,replication",
  "metric,of,unit",
  "replication,(?:metric,of|atSeconds,term|event,kind|of,state)",
  "policy,failure,of,runs",
  "policy,chosen,result,missedObjectives",
  "rank,change,kind",
  "layout,failure,until",
  "layout,centre,writeMedianSeconds",
];
const TABLE = new RegExp(`^(?:.*,)?(?:${TABLE_COLUMNS.join("|")})\\b`, "m");
const CHECK_FILES: Readonly<Record<string, RegExp>> = {
  "report.html": REPORT,
  "findings.sarif": /"name": "Seatrial"/,
  "junit.xml": /<testsuites name="seatrial check"/,
  "summary.md": /^## Seatrial check/,
};

const FILES_OF_INDEX: Readonly<Record<string, (index: Index, folder: string) => string[]>> = {
  "manifest.json": experimentFiles,
  "findings.json": checkFiles,
  "plan.json": planFiles,
};

/** Returns the names of the results. `stateOf` says what the record knows about a file. */
export function unrecordedResults(folder: string, stateOf: (name: string) => FileState): string[] {
  return Object.entries(FILES_OF_INDEX).flatMap(([name, filesOf]) => {
    const state = stateOf(name);
    const index = state === "missing" || state === "own" ? undefined : indexIn(join(folder, name));
    if (index === undefined) return [];
    if (state === "foreign")
      return [name, ...filesOf(index, folder).filter((file) => stateOf(file) !== "changed")];
    // A recorded index has changed: either the user edited it, or results without a record were written over ours.
    return keptNoRecord(index.seatrial) ? [name, ...filesOf(index, folder)] : [];
  });
}

/** Whether the name stays inside its folder on every system. */
export function isRelativeName(name: string): boolean {
  return !/(?:^|\/)\.{0,2}(?:\/|$)|[\\:\0]/.test(name);
}

function experimentFiles(index: Index, folder: string): string[] {
  return listed(index).filter((name) => {
    if (name === TUNED_FILE) return startOf(folder, name).startsWith(TUNED_NOTICE);
    if (name === FIXED_FILE || name === PATCH_FILE) return startOf(folder, name).startsWith(FIX_NOTICE);
    if (name === "runs.bin") return SHARD_RUNS.test(startOf(folder, name));
    if (name === "report.html") return REPORT.test(startOf(folder, name));
    return /^[a-z-]+\.csv$/.test(name) && TABLE.test(startOf(folder, name));
  });
}

function checkFiles(index: Index, folder: string): string[] {
  return listed(index).filter((name) => {
    const [, fixes] = /^((?:environments\/[^/]+\/)?fixes)\//.exec(name) ?? [];
    if (fixes !== undefined)
      return startOf(folder, `${fixes}/README.md`).startsWith("# Fixes from seatrial check");
    // The folder of a trial is named after a finding, which no user does by chance.
    if (/^(?:environments\/[^/]+\/)?trials\/[^/]+\//.test(name)) return true;
    return Object.hasOwn(CHECK_FILES, name) && CHECK_FILES[name]?.test(startOf(folder, name));
  });
}

/** plan.json lists no files. */
function planFiles({ seatrial }: Index, folder: string): string[] {
  const matching = (pattern: RegExp, ...names: string[]): string[] =>
    names.filter((name) => pattern.test(startOf(folder, name)));
  const namesIn = (path: string): string[] => unlessSystemError(() => readdirSync(join(folder, path))) ?? [];
  // `seatrial import snapshot --out snapshot` writes the same names, but its scenario starts with a comment.
  const scenario = startOf(folder, "snapshot/scenario.yaml");
  const isConverted = scenario === "" || SCENARIO.test(scenario);
  const hasNoNotice = wroteNoCopyNotice(seatrial);
  const manifests = (isConverted ? namesIn("snapshot/manifests") : [])
    .map((name) => `snapshot/manifests/${name}`)
    .filter((name) => hasNoNotice || startOf(folder, name).includes(REDUCED_NOTICE));
  return [
    ...matching(REPORT, "report.html", "replay.html"),
    ...matching(/^design,layout,etcd,/m, "designs.csv"),
    ...matching(
      /^# .*\r?\n#\r?\n# Written by seatrial plan\./,
      "planned.yaml",
      "improved.yaml",
      FIXED_FILE,
      ...namesIn(".").filter((name) => FAILED_DESIGN.test(name)),
    ),
    ...matching(/^# Written by seatrial plan\./, PATCH_FILE),
    ...matching(/^month,date,pods,nodes,cost,currency,/m, "plan.csv"),
    ...matching(/^orderByMonth,orderByDate,month,date,action,/m, "orders.csv"),
    ...matching(/^workload,kind,pods,cpuRequestCores,/m, "usage.csv"),
    ...matching(/^month,date,namespace,pool,cpuRequestCores,/m, "tenants.csv"),
    ...matching(
      SCENARIO,
      "snapshot/scenario.yaml",
      ...namesIn(".").filter((name) => COUNTER_EXAMPLE.test(name)),
    ),
    ...manifests,
  ];
}

function listed({ files }: Index): string[] {
  return Array.isArray(files) ? files.filter((file) => typeof file === "string" && isRelativeName(file)) : [];
}

export function indexIn(path: string): Index | undefined {
  try {
    const index = statSync(path).isFile() ? (JSON.parse(readFileSync(path, "utf8")) as Index) : undefined;
    return typeof index?.seatrial === "string" && /^[0-9]+\.[0-9]+\./.test(index.seatrial)
      ? index
      : undefined;
  } catch {
    return undefined; // The file is truncated, or another program wrote it.
  }
}

/** Returns "" for anything but a regular file. Reading a named pipe would block. */
function startOf(folder: string, name: string): string {
  const path = join(folder, name);
  const read = (): string => {
    const [start] = statSync(path).isFile() ? chunksOf(path, { length: START_BYTES }) : [];
    const text = new TextDecoder().decode(start);
    // A spreadsheet saves a table with its own quotes and separator.
    return name.endsWith(".csv") ? text.replaceAll('"', "").replace(/[;\t]/g, ",") : text;
  };
  return unlessSystemError(read) ?? "";
}
