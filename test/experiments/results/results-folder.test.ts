import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { withoutCheckResults } from "../../../src/app/experiments/check-folder.ts";
import { BadInput } from "../../../src/experiments/input/bad-input.ts";
import { RECORD_FILE } from "../../../src/experiments/results/file-record.ts";
import { checkClaim, withResultsFolder } from "../../../src/experiments/results/results-folder.ts";
import { checkSingleResult, writeSingleResult } from "../../../src/experiments/results/single-result.ts";
import { fileSource } from "../../../src/kube/read/files.ts";
import { REDUCED_NOTICE } from "../../../src/kube/read/reduce/reduce.ts";

const TABLE = "policy,replication,pod\n";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "seatrial-folder-"));
});
afterEach(() => rmSync(folder, { recursive: true }));

const pathOf = (name: string): string => join(folder, name);
const read = (name: string): string => readFileSync(pathOf(name), "utf8");
const withoutFolder = (text: string): string => text.replaceAll(folder, "out");
const claim =
  (file: string, inputs: readonly string[] = []) =>
  () =>
    checkClaim(folder, { files: [file], inputs });
const remove = (file: string, inputs: readonly string[] = []): void =>
  withResultsFolder(folder, { files: [], inputs }, (results) => results.removeEarlier(file));

/** Returns the error of an action that must be refused, without the temporary path. */
function refusalOf(action: () => void): string {
  try {
    action();
  } catch (error) {
    if (error instanceof BadInput) return withoutFolder(error.message);
    throw error;
  }
  throw new Error("the action was not refused");
}

function expectRefused(file: string): void {
  expect(refusalOf(claim(file))).toContain(`out/${file}: `);
}

/** Returns the messages about what was set aside. */
function writeResults(files: Readonly<Record<string, string>>, inputs: readonly string[] = []): string[] {
  const texts = Object.entries(files).map(([path, text]) => ({ path, text }));
  const lines: string[] = [];
  const onSetAside = (line: string) => lines.push(line);
  withResultsFolder(folder, { files: [], inputs, onSetAside }, (results) => results.writeTexts(texts));
  return lines;
}

function writeAsUser(name: string, content: string | object): void {
  mkdirSync(dirname(pathOf(name)), { recursive: true });
  writeFileSync(pathOf(name), typeof content === "string" ? content : JSON.stringify(content));
}

describe("the fixes in a results folder", () => {
  const fixes = (text: string) => ({ "fixed.yaml": text, "fixes.patch": text });

  it("are set aside in pairs when other fixes replace them, or a result has none", () => {
    writeResults({ "fixed.yaml": "1" });
    expect(writeResults(fixes("2")).map(withoutFolder)).toMatchSnapshot();
    expect(writeResults(fixes("2"))).toEqual([]);
    withResultsFolder(folder, { files: [] }, (results) => {
      for (const file of ["fixes.patch", "fixed.yaml"]) results.removeEarlier(file);
    });
    expect(Object.fromEntries(readdirSync(folder).map((name) => [name, read(name)]))).toEqual({
      "fixed.set-aside-1.yaml": "1",
      "fixed.set-aside-2.yaml": "2",
      "fixes.set-aside-2.patch": "2",
    });
  });

  it("stay when fixed.yaml is run", () => {
    writeResults(fixes("1"));
    remove("fixes.patch", [pathOf("fixed.yaml")]);
    expect(read("fixes.patch")).toBe("1");
  });
});

describe("a results folder", () => {
  it("replaces and removes its own files, and the folders that become empty", () => {
    writeResults({ "a.csv": "1", "trials/web/scenario.yaml": "1" });
    writeResults({ "a.csv": "2" });
    remove("trials/web/scenario.yaml");
    expect(read("a.csv")).toBe("2");
    expect(readdirSync(folder).sort()).toEqual([RECORD_FILE, "a.csv"]);
    expect(read(RECORD_FILE)).toBe(
      "d4735e3a265e16eee03f59718b9b5d03019c07d8b6c51f90da3a666eec13ab35  a.csv\n",
    );
  });

  it("sets a changed result aside only when it writes the new one, and keeps every earlier copy", () => {
    writeResults({ "a.csv": "1" });
    for (const edit of ["first", "second"]) {
      writeAsUser("a.csv", edit);
      claim("a.csv")();
      remove("a.csv");
      expect(read("a.csv")).toBe(edit);
      expect(writeResults({ "a.csv": "2" }).join()).toMatch(
        /a\.csv has changed .* kept as .*a\.set-aside-\d\.csv/,
      );
    }
    expect(["a.csv", "a.set-aside-1.csv", "a.set-aside-2.csv"].map(read)).toEqual(["2", "first", "second"]);
  });

  it("sets aside a result that is an input under any of its names, unless the new one is equal", () => {
    writeResults({ "plan.csv": "1", "trials/web/a.yaml": "1" });
    symlinkSync("plan.csv", pathOf("forecast.csv"));
    const inputs = [pathOf("forecast.csv"), pathOf("trials")];
    remove("plan.csv", inputs);
    expect(read("plan.csv")).toBe("1");
    expect(writeResults({ "plan.csv": "1" }, inputs)).toEqual([]);
    expect(writeResults({ "plan.csv": "2", "trials/web/a.yaml": "2" }, inputs)).toHaveLength(2);
    expect(["plan.set-aside-1.csv", "set-aside-1/trials/web/a.yaml"].map(read)).toEqual(["1", "1"]);
    expect(writeResults({ "trials/web/a.yaml": "3" }, [folder])).toEqual([]);
  });

  it("says that an edited file is left over from earlier results", () => {
    writeResults({ "orders.csv": "1" });
    writeAsUser("orders.csv", "edited");
    const lines: string[] = [];
    const onSetAside = (line: string) => lines.push(line);
    withResultsFolder(folder, { files: [], onSetAside }, (results) => results.removeEarlier("orders.csv"));
    expect([read("orders.csv"), lines]).toEqual(["edited", [expect.stringContaining("orders.csv")]]);
    expect(lines.map(withoutFolder)).toMatchSnapshot();
  });

  it("does not take a link in the place of a result for an edit", () => {
    writeResults({ "a.csv": "1", "b.csv": "1" });
    rmSync(pathOf("a.csv"));
    symlinkSync("b.csv", pathOf("a.csv"));
    expectRefused("a.csv");
  });

  it("hides what it has set aside from the next check", () => {
    const index = JSON.stringify({ kind: "Check", files: ["findings.json", "fixes/a.yaml"] });
    writeResults({ "findings.json": "1", "fixes/a.yaml": "1" });
    writeResults({ "findings.json": index, "fixes/a.yaml": "2" }, ["findings.json", "fixes"].map(pathOf));
    expect(withoutCheckResults(fileSource()).list(folder)?.toSorted()).toEqual([RECORD_FILE, "fixes/"]);
  });

  it("names every collision at once: a broken link, a folder, and a file in the place of a folder", () => {
    symlinkSync("nowhere", pathOf("a.csv"));
    mkdirSync(pathOf("b.csv"));
    writeAsUser("fixes", "mine");
    const files = ["a.csv", "b.csv", "fixes/a", "fixes/b", "c.csv"];
    const refusal = refusalOf(() => checkClaim(folder, { files }));
    expect(refusal.match(/^\S+(?=:)/gm)).toEqual(["out/a.csv", "out/b.csv", "out/fixes"]);
    expect(refusal).toMatchSnapshot();
    expect(readdirSync(folder).sort()).toEqual(["a.csv", "b.csv", "fixes"]);
  });

  it("writes none of several files if the user has created one since the claim", () => {
    withResultsFolder(folder, { files: ["a.csv", "b.csv"] }, (results) => {
      writeAsUser("b.csv", "mine");
      const texts = ["a.csv", "b.csv"].map((path) => ({ path, text: "1" }));
      expect(refusalOf(() => results.writeTexts(texts))).toContain("out/b.csv: ");
    });
    expect(readdirSync(folder)).toEqual(["b.csv"]);
  });

  it("records a file before the command ends, so that a kill leaves no unknown file", () => {
    const recordAtKill = withResultsFolder(folder, { files: [] }, (results) => {
      for (const path of ["a.csv", "b.csv"]) results.writeTexts([{ path, text: "1" }]);
      return read(RECORD_FILE);
    });
    writeAsUser(RECORD_FILE, recordAtKill);
    expect(() => checkClaim(folder, { files: ["a.csv", "b.csv"] })).not.toThrow();
  });
});

describe("a folder without a record", () => {
  it("has the files that its manifest lists, even after that manifest is replaced", () => {
    writeAsUser("manifest.json", { seatrial: "0.1.0", files: ["pods.csv"], notWritten: ["nodes.csv"] });
    for (const file of ["pods.csv", "nodes.csv"]) writeAsUser(file, TABLE);
    writeResults({ "manifest.json": "{}" });
    expect(claim("pods.csv")).not.toThrow();
    expectRefused("nodes.csv");
  });

  it("does not take the manifest of another program for its own", () => {
    writeAsUser("manifest.json", { name: "web app", files: ["pods.csv"] });
    writeAsUser("pods.csv", "mine");
    for (const file of ["manifest.json", "pods.csv"]) expectRefused(file);
  });

  it("does not take a user's files for results because an index was copied beside them", () => {
    const ofCheck = [
      "report.html",
      "summary.md",
      "junit.xml",
      "findings.sarif",
      "fixes/README.md",
      "fixes/kustomization.yaml",
    ];
    const ofRun = ["nodes.csv", "events.csv", "runs.bin"];
    writeAsUser("findings.json", { seatrial: "0.3.0", kind: "Check", files: ofCheck });
    writeAsUser("manifest.json", { seatrial: "0.3.0", files: ofRun });
    writeAsUser("plan.json", { seatrial: "0.3.0" });
    const files = [...ofCheck, ...ofRun, "snapshot/manifests/deployments.yaml", "counter-example-1.yaml"];
    for (const file of files) writeAsUser(file, "name,count\nmine,1\n");
    for (const file of files) expectRefused(file);
  });

  it("does not take an imported snapshot beside plan.json for the plan's", () => {
    writeAsUser("plan.json", { seatrial: "0.3.0" });
    writeAsUser("snapshot/manifests/nodes.yaml", `# ${REDUCED_NOTICE}`);
    expect(claim("snapshot/manifests/nodes.yaml")).not.toThrow();
    writeAsUser("snapshot/scenario.yaml", "# Question: what happens?");
    expectRefused("snapshot/manifests/nodes.yaml");
  });

  it.each(["", "Budget\n"])("has the plan.csv that an older plan left, below the title %j", (title) => {
    writeAsUser("plan.json", { seatrial: "0.3.0" });
    writeAsUser("plan.csv", `${title}month,date,pods,nodes,cost,currency,orderByMonth\n`);
    expect(claim("plan.csv")).not.toThrow();
  });

  it("ignores the names in an index that its command cannot have written", () => {
    const files = ["src/main.ts", "fixes/../notes.md", "fixes/README.md"];
    writeAsUser("findings.json", { seatrial: "0.2.0", kind: "Check", files });
    for (const file of files) writeAsUser(file, "# Fixes from seatrial check");
    for (const file of files) remove(file);
    expect(["src/main.ts", "notes.md", "fixes/README.md"].map((file) => existsSync(pathOf(file)))).toEqual([
      true,
      true,
      false,
    ]);
  });

  it("does not take a forecast or a page beside plan.json for the plan's", () => {
    writeAsUser("plan.json", { seatrial: "0.3.0", byMonth: {} });
    writeAsUser("plan.csv", "month,load\n");
    writeAsUser("report.html", "<title>Budget</title>");
    expect(claim("plan.json")).not.toThrow();
    for (const file of ["plan.csv", "report.html"]) expectRefused(file);
  });

  it("keeps the results that it replaces or removes, also after a spreadsheet saved them", () => {
    const saved = '\uFEFF"policy";"replication";"pod"\r\n';
    writeAsUser("manifest.json", { seatrial: "0.3.0", files: ["pods.csv", "events.csv"] });
    for (const file of ["pods.csv", "events.csv"]) writeAsUser(file, saved);
    expect(writeResults({ "manifest.json": "{}", "pods.csv": "1" })).toEqual([
      expect.stringContaining("set-aside-1"),
    ]);
    remove("events.csv");
    expect(["set-aside-1/pods.csv", "set-aside-2/events.csv"].map(read)).toEqual([saved, saved]);
    expect(writeResults({ "pods.csv": "2" })).toEqual([]);
  });

  it("accepts what a version without a record wrote over recorded results, but trusts no edited index", () => {
    writeResults({ "manifest.json": "{}" });
    writeAsUser("pods.csv", TABLE);
    writeAsUser("manifest.json", { seatrial: "0.4.0", files: ["pods.csv"] });
    expectRefused("pods.csv");
    writeAsUser("manifest.json", { seatrial: "0.2.0", files: ["pods.csv"] });
    expect(claim("pods.csv")).not.toThrow();
  });
});

describe("a result that is one file", () => {
  const OLDER = /^older\n$/;

  it("is set aside unless its hash shows that it is unchanged", () => {
    const path = pathOf("worst.yaml");
    writeAsUser("worst.yaml", "older\n");
    writeSingleResult(path, "at: 1m\n", OLDER);
    writeAsUser("worst.yaml", read("worst.yaml").replaceAll("\n", "\r\n"));
    writeSingleResult(path, "at: 2m\n", OLDER);
    expect(readdirSync(folder).sort()).toEqual(["worst.set-aside-1.yaml", "worst.yaml"]);
    writeAsUser("worst.yaml", read("worst.yaml").replace("2m", "3m"));
    writeSingleResult(path, "at: 1m\n", OLDER);
    expect(read("worst.set-aside-2.yaml")).toMatch(/^at: 3m\n/);
  });

  it("cannot be a folder", () => {
    expect(refusalOf(() => checkSingleResult(folder, OLDER))).toMatchSnapshot();
  });
});
