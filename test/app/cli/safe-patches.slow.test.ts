/** What `run --try-fixes` and `plan` put into a patch, leave out of it, and say at its top. */

import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { stringify } from "yaml";
import { present } from "../../../src/base/assert.ts";
import { executeExperiment, openExperiment } from "../../../src/index.ts";
import type { Improvements } from "../../../src/remedies/improvements/types.ts";
import { sampleNoHistory } from "../../assessment/challenge/no-history.ts";
import { simulateOneSeed } from "../../capacity/one-seed.ts";
import { app } from "../../outages/company.ts";
import { autoscaler, zonesOf } from "../../remedies/operated-clusters.ts";
import { apartFrom, selector, spreadOf } from "../../remedies/workload-scenarios.ts";
import { nodePool, sizedWorkload, workloadOf, writeScenario } from "../../small-scenario.ts";
import { Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
simulateOneSeed();
sampleNoHistory();

/** The manifests show that it can run twice, unless its name says otherwise. */
function server(name: string, replicas: number, pod = {}): object[] {
  const containers = [{ name: "main", image: "server:1", readinessProbe: { tcpSocket: { port: 80 } } }];
  return app(name, replicas, { pod: { containers, ...pod } });
}

function write(objects: readonly object[], workers: readonly number[], names: readonly string[]): void {
  workspace.write("app.yaml", objects.map((object) => stringify(object)).join("---\n"));
  const spec = {
    replications: 1,
    warmUp: "40s",
    horizon: "4m",
    controlPlane: { managed: true },
    network: { entryFailover: "10s" },
    topology: zonesOf(workers),
    failures: [{ name: "lost", kind: "power", scope: { eachZone: true }, at: "1m", separateRuns: true }],
    objectives: [{ metric: "rto", of: "*", atMost: "75s", over: "worst" }],
    workload: {
      manifests: ["app.yaml"],
      traffic: names.map((name) => ({ service: `default/${name}`, from: { city: "10/s" } })),
    },
  };
  const head = { apiVersion: "seatrial.dev/v1alpha1", kind: "Scenario", metadata: { name: "shop" } };
  workspace.write("scenario.yaml", stringify({ ...head, spec }));
}

async function search(...flags: string[]): Promise<Improvements> {
  const { stdout, stderr } = await workspace.inFolder(
    "run",
    "scenario.yaml",
    "--try-fixes",
    "--json",
    "--out",
    "out",
    ...flags,
  );
  expect(stdout, stderr).not.toBe("");
  return JSON.parse(stdout).answer.improvements;
}

/** The comment at the top of the patch, as one line. */
function topOfPatch(folder = "out"): string {
  const [top = ""] = workspace.read(`${folder}/fixes.patch`).split(/^--- /m);
  expect(
    top
      .trimEnd()
      .split("\n")
      .filter((line) => !line.startsWith("#")),
  ).toEqual([]);
  return top.replace(/\s*^#\s*/gm, " ");
}

it.each([
  [1, "WARN"],
  [2, "PASS"],
])(
  "with %i file servers that its copies do not name, fixed.yaml gets the promised %s",
  async (count, label) => {
    const volumes = [{ name: "files", nfs: { server: "files.default.svc", path: "/" } }];
    const containers = [{ name: "main", image: "nfs:1" }];
    const files = app("files", count, { pod: { containers, ...spreadOf("files") } });
    write([...server("web", 1, { volumes }), ...files], [2, 2], ["web"]);
    expect((await search()).solution?.label).toBe(label);
    expect(workspace.read("out/fixed.yaml")).toContain("its result can differ");
    const { stdout } = await workspace.inFolder("run", "out/fixed.yaml");
    expect(stdout.slice(0, 4)).toBe(label);
  },
);

it("writes a second replica of a scheduler with --unsafe-fixes, and asks about every second replica", async () => {
  write([...server("web", 1), ...server("scheduler", 1)], [1, 1, 1], ["web", "scheduler"]);
  const scaledIn = (changes: readonly { readonly text: string }[] = []): string[] =>
    changes.flatMap(({ text }) => /^(\w+): .*replicas 1 -> 2/.exec(text)?.[1] ?? []).sort();

  const { solution, unsafe } = await search("--unsafe-fixes");
  const { changes, label } = present(solution, "there is a solution");
  expect([scaledIn(changes), label, unsafe]).toEqual([["scheduler", "web"], "PASS", undefined]);
  for (const { text, costs, questions } of changes) {
    expect(questions, text).toHaveLength(1);
    const said = [
      text,
      ...costs,
      ...questions.flatMap((question) => [question.text, question.objection ?? ""]),
    ];
    for (const sentence of said) expect(topOfPatch()).toContain(sentence);
  }
  execFileSync("git", ["apply", "--check", "out/fixes.patch"], { cwd: workspace.folder });
});

it("lets a rollout stop an old pod first, before it buys a node for the surge pod", async () => {
  write(server("web", 1, apartFrom(selector("web"))), [1, 1], ["web"]);
  const { label, changes } = present((await search()).solution, "there is a solution");
  const fields = changes.flatMap(({ edits }) => edits.map(({ path }) => path.at(-1)));
  expect([label, fields.includes("rollingUpdate"), fields.includes("count")]).toEqual(["PASS", true, false]);
});

it("reports the changes of a stopped search as unfinished", async () => {
  write(server("web", 1), [1, 1, 1], ["web"]);
  const stop = new AbortController();
  const progressOf = (label: string) => {
    if (label.includes("attempt") && label.includes("other placements")) stop.abort();
    return () => {};
  };
  const experiment = await openExperiment([join(workspace.folder, "scenario.yaml")], { tryFixes: true });
  const options = { workers: 0, out: join(workspace.folder, "stopped"), signal: stop.signal, progressOf };
  const { details } = await executeExperiment(experiment, options);
  expect(details).toMatchObject({
    answer: {
      improvements: { stoppedBy: "interrupt", helpful: [], unfixed: [], unhelpful: [{ isUnfinished: true }] },
    },
  });
  expect(workspace.read("stopped/improvements.csv")).toContain(",unfinished,");
});

it("refuses --unsafe-fixes without --try-fixes", async () => {
  write(app("web", 1), [1, 1], ["web"]);
  const { code, stderr } = await workspace.inFolder(
    "run",
    "scenario.yaml",
    "--unsafe-fixes",
    "--out",
    "refused",
  );
  expect([code, stderr, workspace.has("refused")]).toEqual([
    2,
    expect.stringContaining("--try-fixes"),
    false,
  ]);
});

// The pods request 15 CPUs, which fit on 4 nodes with a priority and on 7 without. A node has 4 CPUs.
it.each([
  [17, { nodes: 5 }],
  [24, { blocked: "scaling" }],
])(
  "a plan's second answer keeps the nodes for an autoscaler's maximum of %d: %j",
  async (maximum, expected) => {
    const objects = [
      ...app("web", 12).slice(0, 1),
      autoscaler("web", 12, maximum),
      sizedWorkload("big", 1, 3),
    ];
    const file = writeScenario(workspace, { a: [nodePool("app", 1, { price: 1 })] }, objects);
    const { withChanges, excess } = JSON.parse(
      (await workspace.inFolder("plan", file, "--json", "--out", "second")).stdout,
    );
    expect({ nodes: withChanges?.alternative.nodes, blocked: excess.blocks?.kind }).toEqual(expected);
  },
);

it("restarts a database without a volume for a plan's second answer only with --unsafe-fixes", async () => {
  const containers = [{ name: "db", image: "mysql:8", resources: { requests: { cpu: "3" } } }];
  const objects = [sizedWorkload("web", 12, 1), workloadOf("db", 1, { containers })];
  const manifests = [workspace.write("mixed.yaml", objects.map((object) => stringify(object)).join("---\n"))];
  const file = writeScenario(workspace, { a: [nodePool("app", 1, { price: 1 })] }, [], {
    workload: { manifests },
  });
  const plan = async (...flags: string[]) =>
    JSON.parse((await workspace.inFolder("plan", file, "--json", "--out", "plan", ...flags)).stdout);

  const careful = await plan();
  expect([careful.withChanges, workspace.has("plan/fixes.patch")]).toEqual([undefined, false]);
  expect(careful.excess.leftOut).toMatchObject([{ of: "deployment/default/db" }]);

  const { withChanges, excess } = await plan("--unsafe-fixes");
  expect([withChanges.alternative.nodes, excess.leftOut]).toEqual([4, undefined]);
  for (const { text } of withChanges.changes[0].questions) expect(topOfPatch("plan")).toContain(text);
  expect(withChanges.changes[0].questions).toHaveLength(2);
  execFileSync("git", ["apply", "--check", "plan/fixes.patch"], { cwd: workspace.folder });
});
