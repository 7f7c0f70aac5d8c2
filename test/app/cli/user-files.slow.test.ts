/** Points every command that writes at folders with a user's files, under every name that any command uses. */
import { appendFileSync, chmodSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, delimiter, dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { RECORD_FILE } from "../../../src/experiments/results/file-record.ts";
import { sampleNoHistory } from "../../assessment/challenge/no-history.ts";
import { simulateOneSeed } from "../../capacity/one-seed.ts";
import { ROOT, Workspace } from "./harness.ts";
import { writeSmallInputs } from "./small-inputs.ts";

const workspace = new Workspace();
const OUT = "out";
simulateOneSeed();
sampleNoHistory();

/** Commands whose files are results, which the next command may replace. */
const WITH_RESULTS: Readonly<Record<string, string>> = {
  run: "run scenario.yaml --out out",
  "run with events": "run scenario.yaml --events --out out",
  "run with fixes": "run lost-pod.yaml --try-fixes --out out",
  "run with queues": "run queues.yaml --out out",
  compare: "compare scenario.yaml --policy default --policy BestFit --out out",
  layouts: "compare outage.yaml other-outage.yaml --objectives --no-challenge --out out",
  study: "run study.yaml --out out",
  etcd: "etcd etcd.yaml --out out",
  shard: "run scenario.yaml --shard 1/2 --out out/shard-1-of-2",
  merge: "merge shards --out out",
  "plan of one pool": "plan scenario.yaml --max 2 --out out",
  "plan by month": "plan scenario.yaml --forecast forecast.csv --usage top.txt --out out",
  "plan with a counter-example": "plan strict.yaml --survive anyNode --out out",
  "plan of a snapshot": "plan cluster.yaml --no-simulate --out out",
  check: "check k8s --out out",
  worst: "worst outage.yaml --max-failures 1 --out out/worst.yaml",
};

/** Commands whose files belong to the user once they are written. */
const WITH_USER_FILES: Readonly<Record<string, string>> = {
  init: "init k8s --out out",
  "import snapshot": "import snapshot cluster.yaml --out out",
  "import openb": "import openb --nodes openb-nodes.csv --pods openb-pods.csv --out out",
  "import of a trace": "import alibaba-2018 trace.csv --out out",
  "isolation export": `isolation export ${join(ROOT, "scenarios/isolation-eight-ways")} --out out`,
  snapshot: "snapshot --out out/cluster.json",
  ui: "ui --out out/seatrial.html",
};

/** A sheet is replaced only while it is blank; test/app/experiments/drill.test.ts has one that is filled in. */
const WITH_SHEET: Readonly<Record<string, string>> = {
  drill: "drill outage.yaml --replications 2 --out out",
};

const COMMANDS = { ...WITH_RESULTS, ...WITH_USER_FILES, ...WITH_SHEET };
const JOURNAL = ["study.json", "runs.bin", "cells.csv", "replications.csv"].map(
  (file) => `unfinished/${file}`,
);

/** The outcome of each command in an empty folder. */
const clean = new Map<string, { readonly code: number; readonly texts: Record<string, string> }>();
let allNames: string[];

const run = (name: string, ...flags: string[]) =>
  workspace.inFolder(...(COMMANDS[name] ?? "").split(" "), ...flags);
const filesOf = (name: string): readonly string[] =>
  Object.keys(clean.get(name)?.texts ?? {}).filter((file) => basename(file) !== RECORD_FILE);

const contents = (): Record<string, string> => workspace.allTexts(OUT);

/** V8 can store one number in two ways, so equal runs of a shard need not have equal bytes. */
function repeatable(files: Record<string, string>): Record<string, string> {
  const isInternal = (name: string): boolean => name.startsWith("shard-") && !name.endsWith(".json");
  return Object.fromEntries(
    Object.entries(files)
      .filter(([name]) => !name.endsWith("set-aside-1/runs.bin"))
      .map(([name, text]) => [name, isInternal(name) ? "" : text]),
  );
}

/** Leaves only the user's files of these names in the folder, and returns their contents. */
function fill(names: readonly string[]): Record<string, string> {
  rmSync(join(workspace.folder, OUT), { recursive: true, force: true });
  const files = Object.fromEntries(names.map((name) => [name, `my own ${name}\n`]));
  for (const [name, text] of Object.entries(files)) workspace.write(`${OUT}/${name}`, text);
  return files;
}

beforeAll(async () => {
  writeInputs();
  // `check` runs dozens of times on the same input.
  vi.stubEnv("SEATRIAL_CACHE_DIR", join(workspace.folder, "cache"));
  for (const shard of ["1/2", "2/2"])
    await workspace.inFolder("run", "study.yaml", "--shard", shard, "--out", "shards");
  for (const name of Object.keys(COMMANDS)) {
    fill([]);
    const { code, stderr } = await run(name);
    expect(code, `${name}: ${stderr}`).toBeLessThan(2);
    clean.set(name, { code, texts: contents() });
  }
  const names = [...new Set(Object.keys(COMMANDS).flatMap(filesOf)), ...JOURNAL];
  allNames = [...names, ...names.map((name) => `${name}.partial`)];
});
afterAll(() => {
  vi.unstubAllEnvs();
  workspace.remove();
});

it("covers the optional files, and every command that has --out", () => {
  const optional = ["events", "recovery", "improvements", "queues", "isolation", "objectives", "plan"];
  expect(allNames).toEqual(expect.arrayContaining(optional.map((name) => `${name}.csv`)));
  for (const start of ["counter-example-", "nodes-", "snapshot/", "fixes/", "trials/"])
    expect(
      allNames.filter((name) => name.startsWith(start)),
      start,
    ).not.toEqual([]);
  const commands = join(ROOT, "src/app/cli/commands");
  const writing = readdirSync(commands).filter((file) =>
    readFileSync(join(commands, file), "utf8").includes('"--out <'),
  );
  const tested = Object.values(COMMANDS).map((line) => `${line.split(" ")[0]}.ts`);
  expect(tested).toEqual(expect.arrayContaining(writing));
});

describe.each(Object.keys(COMMANDS))("%s", (name) => {
  it("names each of its files in a refusal, before it writes anything", async () => {
    // These names are known only once the findings are, and the findings are still printed.
    const groupOf = (file: string): string =>
      /^trials\/|-deployment\.yaml$/.test(file) ? "late" : dirname(file);
    // A command may claim its sub-folders one after the other.
    for (const folder of new Set(filesOf(name).map(groupOf))) {
      const files = filesOf(name).filter((file) => groupOf(file) === folder);
      const mine = fill(files);
      const { code, stdout, stderr } = await run(name);
      expect([code, stdout]).toEqual([2, folder === "late" ? expect.stringMatching(/^FAIL/) : ""]);
      expect(
        files.filter((file) => !stderr.includes(`${OUT}/${file}`)),
        stderr,
      ).toEqual([]);
      expect(contents()).toEqual(mine);
    }
  });

  it("writes beside a user's files under all other names, replaces only its results, and keeps edited ones", async () => {
    const needed = [...filesOf(name), ...JOURNAL.slice(0, 2)];
    // A plan claims these names as a whole, because the search decides which of them it needs.
    const isPossible = (file: string): boolean =>
      name.startsWith("plan") && /^counter-example-\d+\.yaml$/.test(file);
    // The scenario that these commands write reads every manifest in its folder.
    const isRead = (file: string): boolean => name === "init" && file.startsWith("manifests/");
    const mine = fill(
      allNames.filter((file) => !needed.includes(file) && !isPossible(file) && !isRead(file)),
    );
    const { code, texts = {} } = clean.get(name) ?? {};
    // An earlier version wrote its results without a record.
    if (name in WITH_RESULTS)
      for (const file of filesOf(name))
        writeFileSync(
          join(workspace.folder, workspace.write(`${OUT}/${file}`, "")),
          texts[file] ?? "",
          "latin1",
        );
    expect(await run(name)).toMatchObject({ code });
    const first = contents();
    expect(first).toMatchObject(mine);
    expect(Object.keys(first)).toEqual(expect.arrayContaining([...filesOf(name)]));
    if (name in WITH_RESULTS) {
      expect(repeatable(first)).toEqual(repeatable({ ...mine, ...texts }));
      return expectEditsKept(name, first);
    }
    expect(await run(name)).toMatchObject({ code: name in WITH_USER_FILES ? 2 : code });
    expect(repeatable(contents())).toEqual(repeatable(first));
  });
});

it("lets each kind of command replace the results of the others, and its own without a notice", async () => {
  fill([]);
  for (const name of ["run", "study", "etcd", "shard", "merge", "plan of a snapshot", "check", "compare"])
    expect(await run(name), name).toMatchObject({ code: clean.get(name)?.code });
  const before = contents();
  expect(await run("compare", "--quiet")).toMatchObject({ code: 0, stderr: "" });
  expect(contents()).toEqual(before);
});

/** Edits every result, and repeats the command. It must keep each of them, and say so even with --quiet. */
async function expectEditsKept(name: string, before: Readonly<Record<string, string>>): Promise<void> {
  const edited = filesOf(name).map((file) => {
    appendFileSync(join(workspace.folder, OUT, file), " \n");
    return readFileSync(join(workspace.folder, OUT, file), "latin1");
  });
  const { code, stderr } = await run(name, "--quiet");
  expect(code).toBe(clean.get(name)?.code);
  expect(stderr.match(/^.*set-aside-\d.*$/gm), stderr).toHaveLength(edited.length);
  if (name === "worst") expect(stderr).toMatchSnapshot();
  const after = contents();
  expect(repeatable(after)).toMatchObject(repeatable(before));
  expect(Object.values(after)).toEqual(expect.arrayContaining(edited));
}

function writeInputs(): void {
  writeSmallInputs(workspace);
  const openb = (file: string): string =>
    `${readFileSync(join(ROOT, "scenarios/gpu-packing/trace", file), "utf8")
      .split("\n", 4)
      .join("\n")}\n`;
  const files = {
    // Its own run misses the objective, so it has fixes, and no risks whose names only the challenge knows.
    "lost-pod.yaml": workspace
      .read("outage.yaml")
      .replace("node: one-web-0", "nodeOf: deployment/default/web"),
    "trace.csv": "M1,2,j_1,1,Terminated,1,61,100.0,0.5\n",
    "openb-nodes.csv": openb("openb_node_list_all_node.csv"),
    "openb-pods.csv": openb("openb_pod_list_default.csv"),
    "bin/kubectl": `#!/bin/sh
[ "$1" = api-resources ] && echo nodes && exit
echo '${JSON.stringify({ items: [{ apiVersion: "v1", kind: "Node", metadata: { name: "a" } }] }, undefined, 4)}'
`,
  };
  for (const [path, text] of Object.entries(files)) workspace.write(path, text);
  chmodSync(join(workspace.folder, "bin/kubectl"), 0o755);
  vi.stubEnv("PATH", `${join(workspace.folder, "bin")}${delimiter}${process.env.PATH}`);
}
