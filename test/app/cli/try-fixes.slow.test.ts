/** Tests `seatrial run --try-fixes` as a user would: by applying the edits that it states, and running again. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { isMap, isSeq, LineCounter, parseAllDocuments, stringify, visit, type YAMLMap } from "yaml";
import { valueAt } from "../../../src/base/units/plain-data.ts";
import type { FieldEdit, Improvements } from "../../../src/remedies/improvements/types.ts";
import { effectText, unfixedText, wasTriedInVain } from "../../../src/report/improvement-text.ts";
import type { Summary } from "../../../src/report/summary/types.ts";
import { improvementLines } from "../../../src/report/terminal/improvements.ts";
import { plainText } from "../../../src/report/terminal/styles.ts";
import { sampleNoHistory } from "../../assessment/challenge/no-history.ts";
import { deployment, PLACEMENT, Workspace } from "./harness.ts";
import { type Files, SCENARIOS } from "./try-fixes-scenarios.ts";

type Name = keyof typeof SCENARIOS;

let workspace: Workspace;
beforeAll(() => {
  workspace = new Workspace();
});
afterAll(() => workspace.remove());
sampleNoHistory();

async function run(folder: string, files: Files, ...args: string[]): Promise<Summary & { code: number }> {
  for (const [path, text] of Object.entries(files)) workspace.write(`${folder}/${path}`, text);
  const out = ["--json", "--out", `${folder}-results`];
  const { code, stdout, stderr } = await workspace.inProcess(
    "run",
    `${folder}/scenario.yaml`,
    ...out,
    ...args,
  );
  expect(stdout, stderr).not.toBe("");
  return { ...JSON.parse(stdout).answer, code };
}

/** A challenge takes most of a search's time, so only one scenario with an objective and one without have it. */
function flagsOf(name: Name): string[] {
  return name === "PINNED" || name === "FULL" ? [] : ["--no-challenge"];
}

const searches = new Map<Name, Promise<Summary & { code: number }>>();

async function tried(name: Name): Promise<Improvements & { code: number }> {
  const search = searches.get(name) ?? run(name, SCENARIOS[name], "--try-fixes", ...flagsOf(name));
  searches.set(name, search);
  const { improvements, code } = await search;
  if (improvements === undefined) throw new Error(`${name} has no improvements`);
  return { ...improvements, code };
}

/** Uses only what the output says, and none of the code that made the edits. */
function editedByHand(files: Files, edits: readonly FieldEdit[]): Files {
  const editedText = (text: string, all: readonly FieldEdit[]): string => {
    const own = all.filter(({ path }) => path.length > 0);
    const created = all.flatMap(({ path, to }) => (path.length === 0 ? `---\n${stringify(to)}` : []));
    const lineCounter = new LineCounter();
    const documents = parseAllDocuments(text, { lineCounter });
    const found = own.map((edit) => {
      const objects: YAMLMap[] = [];
      for (const document of documents)
        visit(document, {
          Map(_, map) {
            const title = `${map.get("kind")} ${map.getIn(["metadata", "name"])}`;
            if (edit.object === null ? map.get("kind") === "Scenario" : title === edit.object)
              objects.push(map);
          },
        });
      const [object, other] = objects;
      if (object === undefined || other !== undefined) throw new Error(`expected one ${edit.object}`);
      expect(valueAt(object.toJSON(), edit.path) ?? null).toEqual(edit.from);
      const nearest = edit.path.findLastIndex((_, depth) => object.hasIn(edit.path.slice(0, depth + 1)));
      const parent = object.getIn(edit.path.slice(0, nearest), true) ?? object;
      const step = edit.path[nearest];
      const node = isMap(parent)
        ? parent.items.find(({ key }) => String(key) === step)?.key
        : isSeq(parent) && parent.items[Number(step)];
      expect(lineCounter.linePos(Number(valueAt(node, ["range", 0]))).line).toBe(edit.line);
      return { ...edit, object };
    });
    for (const { object, path, to } of found) to === null ? object.deleteIn(path) : object.setIn(path, to);
    return [...documents.map(String), ...created].join("");
  };
  return Object.fromEntries(
    Object.entries(files).map(([path, text]) => [
      path,
      editedText(
        text,
        edits.filter(({ file }) => file === path),
      ),
    ]),
  );
}

/** A change that leaves a miss is challenged only under the failures that it seems to help, so it can lack a risk. */
function figuresOf(table: unknown): unknown {
  return JSON.parse(
    JSON.stringify(table, (key, value) => (["isSearched", "atRisk"].includes(key) ? undefined : value)),
  );
}

describe("an improvement that is applied by hand", () => {
  it.each<[Name, string[]]>([
    ["PINNED", ["nodeSelector", "replicas", "topologySpreadConstraints"]],
    ["FULL", ["count"]],
    ["STANDBY", ["env"]],
    ["LINK", ["trafficDistribution"]],
    ["PARTITIONS", ["routing", "entryPoints"]],
    ["DNS", ["ttl", "mode"]],
  ])("gives the stated result in the scenario %s", async (name, fields) => {
    const { helpful } = await tried(name);
    expect(helpful.flatMap(({ edits }) => edits.flatMap(({ path }) => path))).toEqual(
      expect.arrayContaining(fields),
    );
    expect(helpful.map(({ changes }) => changes)).toMatchSnapshot();
    for (const { changes, edits, recovery, missed } of helpful) {
      const again = await run(`${name}-edited`, editedByHand(SCENARIOS[name], edits), ...flagsOf(name));
      expect(figuresOf(again.recovery), changes.join()).toEqual(figuresOf(recovery));
      expect(again.code, changes.join()).toBe(missed > 0 ? 1 : 0);
    }
  });
});

describe("seatrial run --try-fixes", () => {
  it("measures what a change makes worse, also under a failure that did no harm before", async () => {
    const last = (await tried("STANDBY")).helpful.at(-1);
    expect(last?.changes).toEqual(["db: synchronous_mode_strict with 1 standby"]);
    expect(last?.worse.map(effectText)).toEqual(
      expect.arrayContaining([
        "RTO 0s -> over 2m (db, first-lost)",
        expect.stringMatching(/^write latency 0s -> 2/),
      ]),
    );
  });

  it("states the effect on the downtime per year", async () => {
    const [best] = (await tried("LINK")).helpful;
    // A third of the requests fail for an hour.
    expect(best?.better.map(effectText)).toContain("downtime a year 20m -> 0s (web)");
  });

  it("keeps the exit code and the user's files", async () => {
    expect((await tried("PINNED")).code).toBe(1);
    expect(workspace.texts("PINNED")).toEqual(SCENARIOS.PINNED);
  });

  it("says under which failures no change suffices, and stops advising what it tried there", async () => {
    const impossible = `${SCENARIOS.LINK["scenario.yaml"]}  objectives: [{ metric: podsPlaced, atLeast: 999 }]\n`;
    const { improvements, causes } = await run(
      "unfixed",
      { ...SCENARIOS.LINK, "scenario.yaml": impossible },
      "--try-fixes",
      "--no-challenge",
    );
    expect(improvements?.unfixed).toHaveLength(1);
    expect(improvements && unfixedText(improvements)).toMatchSnapshot();
    expect(causes.map((cause) => [cause.setting, wasTriedInVain(cause, improvements)])).toContainEqual([
      "topology.routing",
      true,
    ]);
    expect((await tried("PINNED")).unfixed).toEqual([]);
  });

  it("loses its patch and fixed.yaml to a run without the option", async () => {
    await tried("PINNED");
    const files = ["PINNED-results/fixed.yaml", "PINNED-results/fixes.patch"];
    expect(files.filter((file) => workspace.has(file))).toEqual(files);
    await run("PINNED", SCENARIOS.PINNED, "--no-challenge");
    expect(files.filter((file) => workspace.has(file))).toEqual([]);
  });

  it("prints a ranking as a heading and at most five more lines of 80 columns", async () => {
    for (const name of ["FULL", "STANDBY", "DNS", "LINK"] as const) {
      const lines = improvementLines(await tried(name), 80, false).map(plainText);
      expect(lines.length, name).toBeGreaterThan(2);
      expect(lines.length, name).toBeLessThanOrEqual(6);
      expect(lines.filter(({ length }) => length > 80)).toEqual([]);
    }
  });

  it("writes the same improvements.csv with a worker thread, and a run without the option removes it", async () => {
    await tried("DNS");
    const csv = workspace.read("DNS-results/improvements.csv");
    expect(csv).toContain(
      "www: ttl 1m 30s -> 1m,edit,scenario.yaml,17,,spec.network.entryPoints[0].ttl,,,90s,60s",
    );
    const args = ["run", "DNS", ...flagsOf("DNS"), "--out", "threads"];
    await workspace.inProcess(...args, "--try-fixes", "--workers", "1");
    expect(workspace.read("threads/improvements.csv")).toBe(csv);
    await workspace.inProcess(...args);
    expect(workspace.has("threads/improvements.csv")).toBe(false);
  });

  it.each([
    [["placement.yaml"], "failures"],
    [["study.yaml"], "Study"],
    [["placement.yaml", "--shard", "1/2"], "--shard"],
  ])("refuses %j", async (args, term) => {
    workspace.write("pods.yaml", deployment(1));
    workspace.write("placement.yaml", PLACEMENT.replace(/ {2}objectives:\n.*\n/, ""));
    workspace.write("study.yaml", "apiVersion: seatrial.dev/v1alpha1\nkind: Study\n");
    const { code, stderr } = await workspace.inFolder("run", ...args, "--try-fixes");
    expect([code, stderr]).toEqual([2, expect.stringMatching(`--try-fixes.*${term}`)]);
    expect(/--try-fixes.*/.exec(stderr)?.[0]).toMatchSnapshot();
  });
});
