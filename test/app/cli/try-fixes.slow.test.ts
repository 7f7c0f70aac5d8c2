/** Tests `seatrial run --try-fixes` as a user would: by applying the edits that it states, and running again. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { isMap, isSeq, LineCounter, parseAllDocuments, stringify, visit, type YAMLMap } from "yaml";
import { valueAt } from "../../../src/base/units/plain-data.js";
import type { FieldEdit, Improvements } from "../../../src/remedies/improvements/types.js";
import { effectText, unfixedText, wasTriedInVain } from "../../../src/report/improvement-text.js";
import type { Summary } from "../../../src/report/summary/types.js";
import { improvementLines } from "../../../src/report/terminal/improvements.js";
import { plainText } from "../../../src/report/terminal/styles.js";
import { deployment, PLACEMENT, Workspace } from "./harness.js";
import { type Files, SCENARIOS } from "./try-fixes-scenarios.js";

type Name = keyof typeof SCENARIOS;

let workspace: Workspace;
beforeAll(() => {
  workspace = new Workspace();
});
afterAll(() => workspace.remove());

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

const searches = new Map<Name, Promise<Summary & { code: number }>>();

async function tried(name: Name): Promise<Improvements & { code: number }> {
  const search = searches.get(name) ?? run(name, SCENARIOS[name], "--try-fixes");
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
    ["MASKED", ["nodeMonitorGracePeriod 1m 20s -> 50s", "entryFailover 1m 20s -> 1m"]],
    ["PINNED", ["web: remove the pin in nodeSelector, replicas 1 -> 2, spread over zones and nodes"]],
    ["FULL", ["zone a: 2 -> 3 nodes"]],
    ["PATRONI", ["etcd members 3+0+0 -> 1+1+1"]],
    [
      "STANDBY",
      ["db: ttl 30 -> 20, loop_wait 5, retry_timeout 7", "db: synchronous_mode_strict with 1 standby"],
    ],
    ["LINK", ["web: trafficDistribution: PreferClose"]],
    ["PARTITIONS", ["routing with BGP and BFD", "a DNS name that checks default/web"]],
    ["DNS", ["www: ttl 1m 30s -> 1m", "db: a synchronous copy in b"]],
  ])("gives the stated result in the scenario %s", async (name, expected) => {
    const { helpful } = await tried(name);
    expect(helpful.flatMap(({ changes }) => changes)).toEqual(expect.arrayContaining(expected));
    for (const { changes, edits, recovery, missed } of helpful) {
      const again = await run(`${name}-edited`, editedByHand(SCENARIOS[name], edits));
      expect(figuresOf(again.recovery), changes.join()).toEqual(figuresOf(recovery));
      expect(again.code, changes.join()).toBe(missed > 0 ? 1 : 0);
    }
  });
});

describe("seatrial run --try-fixes", () => {
  it("finds two changes that help only together, and lists each as tried", async () => {
    const { helpful, unhelpful } = await tried("MASKED");
    expect(helpful.map(({ changes, missed }) => [changes.length, missed])).toEqual([[2, 0]]);
    expect(unhelpful.flatMap(({ changes }) => changes).sort()).toEqual(helpful[0]?.changes.toSorted());
  });

  it("gives one solution if an objective is missed, with the figures that it reaches", async () => {
    const { helpful, missed, solution } = await tried("PATRONI");
    expect([missed, helpful.map((one) => one.missed)]).toEqual([2, [0]]);
    expect(solution).toMatchObject({
      label: "PASS",
      price: 0,
      changes: [
        { text: "etcd members 3+0+0 -> 1+1+1" },
        { text: expect.stringMatching(/^db: synchronous_mode_strict/) },
      ],
      remaining: [],
    });
    expect(solution?.reached.find(({ objective }) => objective.metric === "rpo")?.value).toBe("0s");
  });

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

  it("names the changes that come nearest to an objective that none meets, and what is left", async () => {
    const strict = SCENARIOS.MASKED["scenario.yaml"]?.replace("atMost: 65s", "atMost: 5s") ?? "";
    const { improvements, code } = await run(
      "strict",
      { ...SCENARIOS.MASKED, "scenario.yaml": strict },
      "--try-fixes",
    );
    const { label, changes = [], remaining = [] } = improvements?.solution ?? {};
    expect([code, label, changes.length]).toEqual([1, "FAIL", 2]);
    expect(remaining[0]).toMatch(/^The RTO of web is (1m|\d\ds);/);
  });

  it("calls the objectives only met if the input gets no challenge", async () => {
    const { improvements } = await run("declined", SCENARIOS.MASKED, "--try-fixes", "--no-challenge");
    expect(improvements?.solution?.label).toBe("MET");
  });

  it("states the effect on the downtime per year", async () => {
    const [best] = (await tried("LINK")).helpful;
    // A third of the requests fail for an hour.
    expect(best?.better.map(effectText)).toContain("downtime a year 20m -> 0s (web)");
  });

  it("compares only the worst node with --each-failure, because a change can move the pods", async () => {
    const args = ["--each-failure", "--horizon", "150s", "--try-fixes"];
    const { improvements } = await run("each", SCENARIOS.FULL, ...args);
    const [best] = improvements?.helpful ?? [];
    expect(best?.better.map(effectText)).toContain("RTO over 1m 30s -> 50s (web, any node lost)");
    const again = await run(
      "each-edited",
      editedByHand(SCENARIOS.FULL, best?.edits ?? []),
      ...args.slice(0, -1),
    );
    expect(again.recovery).toEqual(best?.recovery);
  });

  it("states the cost in nodes and requests", async () => {
    const costs = (await tried("FULL")).helpful.map(({ cost }) => cost);
    // Without a further node, the second replica would take that of the other workload.
    expect(costs).toContainEqual(expect.objectContaining({ nodes: 1, pods: 1, cpuCores: 1.5 }));
    expect(costs).toContainEqual(expect.objectContaining({ nodes: 1, pods: 0 }));
  });

  it("does not change the flags of a managed control plane, and says so", async () => {
    const strict = SCENARIOS.PINNED["scenario.yaml"]?.replace("atMost: 70s", "atMost: 10s") ?? "";
    const { improvements } = await run(
      "managed",
      { ...SCENARIOS.PINNED, "scenario.yaml": strict },
      "--try-fixes",
    );
    const { helpful = [], unhelpful = [], obstacles } = improvements ?? {};
    expect([...helpful, ...unhelpful].flatMap(({ changes }) => changes).join()).not.toContain("Grace");
    expect(obstacles).toContain(
      "A managed control plane does not let you shorten node-monitor-grace-period.",
    );
  });

  it("keeps the exit code and the user's files", async () => {
    expect((await tried("MASKED")).code).toBe(1);
    expect(workspace.texts("MASKED")).toEqual(SCENARIOS.MASKED);
  });

  it("says under which failures no change suffices, and stops advising what it tried there", async () => {
    const impossible = `${SCENARIOS.LINK["scenario.yaml"]}  objectives: [{ metric: podsPlaced, atLeast: 999 }]\n`;
    const { improvements, causes } = await run(
      "unfixed",
      { ...SCENARIOS.LINK, "scenario.yaml": impossible },
      "--try-fixes",
    );
    expect(improvements?.unfixed).toHaveLength(1);
    expect(improvements && unfixedText(improvements)).toMatch(/^None meets the objectives under /);
    expect(causes.map((cause) => [cause.setting, wasTriedInVain(cause, improvements)])).toContainEqual([
      "topology.routing",
      true,
    ]);
    expect((await tried("MASKED")).unfixed).toEqual([]);
  });

  it("prints a solution on one screen, and a run without the option removes its files", async () => {
    await tried("PATRONI");
    const { stdout } = await workspace.inFolder("run", "PATRONI", "--try-fixes", "--out", "screen");
    expect(stdout).toMatch(
      /WITH FIXES.*^These 2 changes give a PASS:\n.*^Apply them: git apply screen\/fixes.patch$/ms,
    );
    const lines = stdout.trimEnd().split("\n");
    expect([lines.length <= 30, lines.filter(({ length }) => length > 80)]).toEqual([true, []]);
    const files = ["screen/fixed.yaml", "screen/fixes.patch"];
    expect(files.filter((file) => workspace.has(file))).toEqual(files);
    await workspace.inFolder("run", "PATRONI", "--out", "screen");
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
    await workspace.inProcess("run", "DNS", "--try-fixes", "--workers", "1", "--out", "threads");
    expect(workspace.read("threads/improvements.csv")).toBe(csv);
    await workspace.inProcess("run", "DNS", "--out", "threads");
    expect(workspace.has("threads/improvements.csv")).toBe(false);
  });

  it.each([
    [["placement.yaml"], "--try-fixes: expected a scenario with failures"],
    [["study.yaml"], "--try-fixes: expected a file of kind Scenario, got Study"],
    [["placement.yaml", "--shard", "1/2"], "cannot be used with option '--shard <i/n>'"],
  ])("refuses %j", async (args, message) => {
    workspace.write("pods.yaml", deployment(1));
    workspace.write("placement.yaml", PLACEMENT.replace(/ {2}objectives:\n.*\n/, ""));
    workspace.write("study.yaml", "apiVersion: seatrial.dev/v1alpha1\nkind: Study\n");
    const { code, stderr } = await workspace.inProcess("run", ...args, "--try-fixes");
    expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
  });
});
