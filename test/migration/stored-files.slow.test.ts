/**
 * Opens every file in `tools/released/COMMIT/stored` as Seatrial does when a user gives it that file. The folders are listed, so
 * the files of a new release need no entry here, unless they are of a new kind. `npm run released` runs commands on them.
 */
import { cpSync, existsSync, globSync, readdirSync, readFileSync, statSync, symlinkSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { parse } from "csv-parse/sync";
import { applyPatch, parsePatch } from "diff";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { initScenario } from "../../src/app/experiments/init/init.ts";
import { mergeShards } from "../../src/app/experiments/merge.ts";
import { readChallenges } from "../../src/app/experiments/study-challenge-file.ts";
import { validateFiles } from "../../src/app/experiments/validate.ts";
import { contents } from "../../src/app/web/page/accepted-files.ts";
import { openBaseline } from "../../src/check/open-check.ts";
import { readEvents, readLaterSnapshot } from "../../src/drill/evidence/read.ts";
import { readSheet } from "../../src/drill/measured.ts";
import { importTrace } from "../../src/experiments/import/trace.ts";
import { userFiles } from "../../src/experiments/input/files.ts";
import { readPriceFile } from "../../src/experiments/input/price-file.ts";
import { FileRecord, RECORD_FILE } from "../../src/experiments/results/file-record.ts";
import { journalHead, setJournalAside } from "../../src/experiments/runner/journal-folder.ts";
import { readForecast } from "../../src/kube/read/forecast.ts";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import { readTableContent } from "../../src/kube/read/table-file.ts";
import { readUsage } from "../../src/kube/read/usage.ts";
import { readYaml } from "../../src/kube/read/yaml-reader.ts";
import { swf } from "../../src/kube/traces/swf.ts";
import { NO_OUTCOME_WARNING } from "../../src/migration/study-shard.ts";
import { loadScenario } from "../../src/scenario/compile/compile.ts";
import { sourceEntries } from "../../src/scenario/rendered-sources.ts";
import { parseScenario } from "../../src/scenario/scenario.ts";
import { ROOT, Workspace } from "../app/cli/harness.ts";
import { isOnPath } from "../real-api-server.ts";

const RELEASED = join(ROOT, "tools/released");

/** Each is `COMMIT/stored/PATH`. */
const FILES = readdirSync(RELEASED, { recursive: true, encoding: "utf8" })
  .map((file) => file.replaceAll("\\", "/"))
  .filter((file) => /^[^/]+\/stored\//.test(file) && statSync(join(RELEASED, file)).isFile())
  .sort();

interface Kind {
  readonly name: string;
  /** It is matched with the file's path, a line break and its content. */
  readonly pattern: RegExp;
  /** `path` is that of a copy. */
  readonly open: (path: string) => unknown;
}

/** The first that matches applies. */
const KINDS: readonly Kind[] = [
  { name: "journal", pattern: /^.*\/unfinished\//, open: setAsideJournal },
  { name: "record of results", pattern: /^.*\/\.seatrial-files\n/, open: readRecord },
  { name: "shard's head", pattern: /^.*\/shard-.*\/manifest\.json\n/, open: mergeHead },
  { name: "shard's runs", pattern: /^.*\/shard-.*\/(?:cells|replications)\.csv\n/, open: mergeRuns },
  { name: "shard's challenges", pattern: /^.*\/shard-.*\/placements\.json\n/, open: readStoredChallenges },
  { name: "baseline", pattern: /^.*\/baseline\.json\n/, open: readStoredBaseline },
  { name: "drill sheet", pattern: /^.*\/drill\.csv\n/, open: readDrillSheet },
  { name: "events", pattern: /^.*\/events\.json\n/, open: (path) => readEvidence(path, readEvents) },
  {
    name: "later snapshot",
    pattern: /^.*\/after\.json\n/,
    open: (path) => readEvidence(path, readLaterSnapshot),
  },
  { name: "study of the page", pattern: /^.*\.zip\n/, open: reopenInPage },
  { name: "patch", pattern: /^.*\.patch\n/, open: applyStoredPatch },
  {
    name: "result that nothing reads back",
    pattern:
      /^.*\/(?:(?:summary|comparison|primary|tornado|improvements|stages|orders|plan)\.csv|plan\.json|\w+\.html)\n/,
    open: recogniseResult,
  },
  { name: "user's note among results", pattern: /^.*\/notes\.txt\n/, open: leaveAlone },
  { name: "scenario", pattern: /^kind: Scenario$/m, open: compileScenario },
  { name: "study or settings", pattern: /^kind: (?:Study|EtcdStudy|Check)$/m, open: validate },
  { name: "template of a chart", pattern: /^.*\/templates\//, open: findChart },
  {
    name: "file of Helm or Kustomize",
    pattern: /^.*(?:Chart|values|kustomization)\.yaml\n/,
    open: readMapping,
  },
  { name: "manifests", pattern: /^.*(?:\.yaml|\/cluster\.json)\n/, open: validate },
  { name: "policy", pattern: /^.*\/jobs\/[^/]+\.(?:js|py)\n/, open: validate },
  { name: "table of services", pattern: /^.*\/(?:services|gbk)\.(?:csv|xlsx)\n/, open: initFromTable },
  { name: "prices", pattern: /^.*\/prices\.(?:csv|xlsx)\n/, open: readStoredPrices },
  { name: "forecast", pattern: /^.*\/forecast\.(?:csv|xlsx)\n/, open: readStoredForecast },
  { name: "usage", pattern: /^.*\/cpu\.csv\n/, open: readStoredUsage },
  { name: "job log", pattern: /^.*\.swf\n/, open: importJobLog },
  { name: "imported tasks", pattern: /^.*\/tasks\.csv\n/, open: compileTasks },
  { name: "program of the contracts", pattern: /^.*(?:\.mjs|\/bin\/[^/]+)\n/, open: findCaller },
];

const workspace = new Workspace();
const textOf = (path: string): string => readFileSync(path, "utf8");
const kindOf = (file: string, text: string): Kind | undefined =>
  KINDS.find(({ pattern }) => pattern.test(`${file}\n${text}`));

beforeAll(() => {
  cpSync(RELEASED, workspace.folder, { recursive: true });
  // A stored study can be based on an example of the manual.
  for (const release of new Set(FILES.map((file) => file.replace(/\/.*/, ""))))
    symlinkSync(join(ROOT, "docs"), join(workspace.folder, release, "docs"), "junction");
});
afterAll(() => workspace.remove());

describe("the files that the releases stored", () => {
  const kinds = new Map(FILES.map((file) => [file, kindOf(file, textOf(join(RELEASED, file)))]));

  it("are all of a known kind, and each kind has a file", () => {
    expect(FILES.filter((file) => kinds.get(file) === undefined)).toEqual([]);
    expect(new Set(kinds.values())).toEqual(new Set(KINDS));
    expect(kindOf("0000000/stored/new.csv", "a,b\n")).toBeUndefined();
  });

  for (const [file, kind] of kinds)
    if (kind !== undefined)
      it(`${file} opens as: ${kind.name}`, () => kind.open(join(workspace.folder, file)));
});

let outputs = 0;
function newFolder(): string {
  return join(workspace.folder, `out-${outputs++}`);
}

function errorsIn(problems: Problems): string[] {
  return problems
    .list()
    .filter(({ severity }) => severity === "error")
    .map(formatProblem);
}

function withoutErrors<Value>(read: (problems: Problems) => Value): Value {
  const problems = new Problems();
  const value = read(problems);
  expect(errorsIn(problems)).toEqual([]);
  return value;
}

function rowsOf(path: string): Record<string, string>[] {
  return parse(textOf(path), { columns: true, bom: true });
}

/** The folder that has `stored`. The commands of the release ran there. */
function releaseFolderOf(path: string): string {
  return path.slice(0, path.lastIndexOf("stored") - 1);
}

// Results

/** No other release can continue a journal, so all that counts is that it is kept whole. */
function setAsideJournal(path: string): void {
  const folder = newFolder();
  cpSync(dirname(dirname(path)), folder, { recursive: true });
  expect(journalHead(folder)).toMatchObject({ seatrial: expect.stringMatching(/^\d+\.\d+\.\d+$/) });
  const aside = setJournalAside(folder) ?? "";
  expect(readFileSync(join(aside, "unfinished", basename(path)))).toEqual(readFileSync(path));
}

function readRecord(path: string): void {
  const listed = [...textOf(path).matchAll(/ {2}(.+)/g)].map(([, name]) => name);
  expect(listed.length).toBeGreaterThan(0);
  expect(new FileRecord(dirname(path)).names).toEqual(expect.arrayContaining(listed));
}

/** Without a record, it is not known whether the user has edited it. What a record does not list is never replaced. */
function recogniseResult(path: string): void {
  const record = join(dirname(path), RECORD_FILE);
  const state = new FileRecord(dirname(path)).stateOf(basename(path));
  if (!existsSync(record)) expect(state).toBe("unverified");
  else expect(state).toBe(textOf(record).includes(`  ${basename(path)}\n`) ? "own" : "foreign");
}

function leaveAlone(path: string): void {
  expect(new FileRecord(dirname(path)).stateOf(basename(path))).toBe("foreign");
}

function applyStoredPatch(path: string): void {
  const patches = parsePatch(textOf(path));
  expect(patches.length).toBeGreaterThan(0);
  for (const patch of patches) {
    const name = patch.oldFileName?.replace(/^a\//, "") ?? "";
    const target = [releaseFolderOf(path), dirname(dirname(path))]
      .map((folder) => join(folder, name))
      .find(existsSync);
    const patched = applyPatch(textOf(target ?? name), patch);
    expect(withoutErrors((problems) => readYaml(patched || "", name, problems))).not.toEqual([]);
  }
}

// Shards of a Study

const merges = new Map<string, ReturnType<typeof mergeShards>>();

/** `path` is a file of one of the shards. */
function merged(path: string) {
  return merges.getOrInsertComputed(dirname(dirname(path)), (shards) =>
    mergeShards([shards], { out: newFolder() }),
  );
}

function mergeHead(path: string): void {
  const { seatrial, name, inputs, objectives } = JSON.parse(textOf(path));
  const { head, failed, writeErrors, warnings } = merged(path);
  expect(head).toMatchObject({ seatrial, name, inputs: { files: inputs.files } });
  expect(head.inputs.command).toMatch(/^seatrial /);
  expect([...failed, ...writeErrors]).toEqual([]);
  expect(warnings[0]).toContain(`simulated by Seatrial ${seatrial}`);
  const hasOutcomes = textOf(join(dirname(path), "cells.csv")).includes("outcomeJson");
  expect(warnings.includes(NO_OUTCOME_WARNING)).toBe(objectives !== undefined && !hasOutcomes);
}

/** The merged table has every cell of every row, whatever columns it adds. */
function mergeRuns(path: string): void {
  const stored = rowsOf(path);
  const columns = Object.keys(stored[0] ?? {});
  const keyOf = (row: Record<string, string>): string => JSON.stringify(columns.map((column) => row[column]));
  const kept = new Set(rowsOf(join(merged(path).folder, basename(path))).map(keyOf));
  expect(stored.length).toBeGreaterThan(0);
  expect(stored.map(keyOf).filter((key) => !kept.has(key))).toEqual([]);
}

function readStoredChallenges(path: string): void {
  const challenges = readChallenges(dirname(path));
  expect(challenges).toMatchObject(JSON.parse(textOf(path)));
  expect(challenges.map(({ findings }) => findings.searches)).toEqual(
    challenges.map(() => expect.any(Array)),
  );
}

// Checks and drills

function readStoredBaseline(path: string): void {
  const { findings, accepted = [], services } = JSON.parse(textOf(path));
  const baseline = withoutErrors((problems) => openBaseline(path, userFiles(), problems));
  const idOf = ({ id }: { id: string }): string => id;
  expect(findings.length).toBeGreaterThan(0);
  expect(baseline?.findings.map(idOf)).toEqual([...findings, ...accepted].map(idOf));
  expect(baseline?.services).toEqual(services);
}

function readDrillSheet(path: string): void {
  const { entries } = withoutErrors((problems) => readSheet(path, userFiles(), problems));
  const filled = rowsOf(path).filter(({ measured }) => measured !== "");
  expect(filled.length).toBeGreaterThan(0);
  expect([...entries.keys()]).toEqual(
    expect.arrayContaining(filled.map(({ id }) => id?.replace(/^begin\/.*/, "begin"))),
  );
}

function readEvidence(path: string, read: typeof readEvents): void {
  const { nodes, pods } = withoutErrors((problems) => read(path, userFiles(), problems));
  expect(nodes.length + pods.length).toBeGreaterThan(0);
}

// Inputs

async function validate(path: string): Promise<void> {
  const [validated] = await validateFiles([path]);
  expect(validated && errorsIn(validated.problems)).toEqual([]);
}

/** Without its program, a scenario that names a chart, an overlay or a deployer can only be checked against the schema. */
async function compileScenario(path: string): Promise<void> {
  const { scenario, problems } = parseScenario(path, userFiles());
  expect(errorsIn(problems)).toEqual([]);
  expect(scenario?.scenario.kind).toBe("Scenario");
  const isRendered = scenario && sourceEntries(scenario.scenario.spec).length > 0;
  if (!isRendered || (isOnPath("helm") && isOnPath("kustomize"))) await validate(path);
}

/** Only Helm reads a template, so it just has to be part of a chart. */
function findChart(path: string): void {
  expect(readMapping(join(dirname(dirname(path)), "Chart.yaml"))).toHaveProperty("name");
}

function readMapping(path: string): unknown {
  const [document] = withoutErrors((problems) => readYaml(textOf(path), path, problems));
  expect(Object.keys(document?.data ?? {}).length).toBeGreaterThan(0);
  return document?.data;
}

async function initFromTable(path: string): Promise<void> {
  const out = newFolder();
  const ofGbk = basename(path) === "gbk.csv" && { encoding: "gbk", environment: "prod" };
  await initScenario([path], { out, warn: () => {}, ...ofGbk });
  const { compiled } = loadScenario(join(out, "scenario.yaml"), userFiles());
  expect(compiled?.model.traffic.length).toBeGreaterThan(0);
}

function readStoredPrices(path: string): void {
  expect(readPriceFile(path, {}, () => {}).prices.length).toBeGreaterThan(0);
}

function readStoredForecast(path: string): void {
  const forecast = withoutErrors((problems) =>
    readForecast(readTableContent(path, userFiles(), {}) ?? "", path, problems),
  );
  expect(forecast?.months).toBeGreaterThan(0);
}

function readStoredUsage(path: string): void {
  expect(withoutErrors((problems) => readUsage(textOf(path), path, problems)).length).toBeGreaterThan(0);
}

async function importJobLog(path: string): Promise<void> {
  const { tasks } = await importTrace(swf, [path], { out: newFolder() }, { warn: () => {} });
  expect(tasks).toBe(textOf(path).match(/^\d/gm)?.length);
}

function compileTasks(path: string): void {
  const { compiled } = loadScenario(join(dirname(path), "scenario.yaml"), userFiles());
  const times = compiled?.model.arrivals.flatMap(({ process }) =>
    process.kind === "times" ? process.atUs : [],
  );
  expect(times).toHaveLength(rowsOf(path).length);
}

async function reopenInPage(path: string): Promise<void> {
  const files = await contents([{ path: basename(path), file: new Blob([readFileSync(path)]) }]);
  const folder = basename(newFolder());
  for (const file of files) workspace.write(join(folder, file.path), file.text);
  const scenarios = globSync(join(workspace.folder, folder, "**/scenario.yaml"));
  expect(scenarios).toHaveLength(1);
  for (const scenario of scenarios) await validate(scenario);
}

/** Seatrial does not read these. They are what `npm run released` starts, or what those programs put on the PATH. */
function findCaller(path: string): void {
  const release = releaseFolderOf(path);
  const name = basename(dirname(path)) === "bin" ? "stored/bin" : `stored/${basename(path)}`;
  const callers = [
    join(release, "commands.mjs"),
    join(RELEASED, "run-command.mjs"),
    ...globSync(join(release, "stored/*.mjs")),
  ];
  expect(
    callers
      .filter((caller) => caller !== path)
      .map(textOf)
      .join("\n"),
  ).toContain(name);
}
