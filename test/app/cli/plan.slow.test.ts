/** `plan` must find the same node count as a brute-force search, and the commands that it prints must confirm it. */
import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import type { MultiPoolReport } from "../../../src/capacity/multi-pool-report.ts";
import { compile, evaluateObjectives, fileSource, parseScenario, runExperiment } from "../../../src/index.ts";
import { sampleNoHistory } from "../../assessment/challenge/no-history.ts";
import { simulateOneSeed } from "../../capacity/one-seed.ts";
import { argumentsOf } from "../../printed-text.ts";
import { deployment, PLACEMENT, SERVICE, Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
simulateOneSeed();
sampleNoHistory();

const PENDING = "{ metric: podsPendingAtEnd, atMost: 0 }";

/** The nodes have 4 CPUs, and the pods request one each. */
function writeScenario(replicas: number, objective = PENDING): string {
  workspace.write("pods.yaml", deployment(replicas));
  const scenario = PLACEMENT.replace(PENDING, objective).replace("replications: 2", "replications: 1");
  return workspace.write("scenario.yaml", scenario);
}

/** Simulates the scenario with 1 to 6 nodes and returns, for each node count, whether the objectives are met. */
async function bruteForce(file: string, policy: string): Promise<boolean[]> {
  const files = fileSource(workspace.folder);
  const parsed = present(parseScenario(file, files).scenario, "the scenario parses");
  const spec = { ...parsed.scenario.spec, policies: [policy] };
  const chosen = { ...parsed, scenario: { ...parsed.scenario, spec } };
  const met: boolean[] = [];
  for (let count = 1; count <= 6; count++) {
    const { study, objectives } = compile(chosen, files, { nodePoolCount: { pool: "one/web", count } });
    const { summary } = await runExperiment(present(study, "the scenario compiles"), { workers: 0 });
    met.push(evaluateObjectives(objectives, [policy], summary).every((verdict) => verdict.met));
  }
  return met;
}

describe("a plan for one pool", () => {
  it.each([
    [1, PENDING, "default", 1],
    [6, "{ metric: utilisationMax, of: resource/cpu, atMost: 50% }", "default", 3],
    [20, "{ metric: podsPlaced, atLeast: 17 }", "BestFit", 5],
  ])(
    "finds the same node count as brute force with replicas: %i and %s",
    async (pods, objective, policy, fewest) => {
      const file = writeScenario(pods, objective);
      const met = await bruteForce(file, policy);
      expect(met.indexOf(true) + 1).toBe(fewest);
      const { code, stdout } = await workspace.inFolder(
        "plan",
        file,
        "--policy",
        policy,
        "--json",
        "--out=out",
      );
      const found = JSON.parse(stdout);
      expect(JSON.parse(workspace.read("out/plan.json"))).toEqual(found);
      for (const evaluation of found.evaluations) expect(evaluation.met).toBe(met[evaluation.count - 1]);
      expect(code).toBe(0);
      expect(found).toMatchObject({
        count: fewest,
        enough: { count: fewest, met: true },
        tooFew: fewest === 1 ? null : { count: fewest - 1, met: false },
      });
      expect(workspace.has(`out/nodes-${fewest}/summary.csv`)).toBe(true);
    },
  );

  it("prints commands that confirm its result", async () => {
    const { code, stdout, json } = await workspace.withJson(["plan", writeScenario(13)]);
    expect({ code, json }).toMatchObject({ code: 0, json: { count: 4 } });
    const codes = [];
    for (const command of stdout.replaceAll(/\\\n +/g, "").match(/^ +seatrial run .*$/gm) ?? [])
      codes.push((await workspace.inFolder(...argumentsOf(command))).code);
    expect(codes).toEqual([0, 1]);
    // The last command has three nodes, so it must write the same summary as the search wrote for three nodes.
    expect(workspace.read("results/placement/summary.csv")).toEqual(
      workspace.read("results/placement-plan/nodes-3/summary.csv"),
    );
  });

  it("keeps the keys of plan.json that a currency selects", async () => {
    const file = writeScenario(13);
    workspace.write(file, workspace.read(file).replace("name: web, count:", "name: web, price: 1, count:"));
    const { json } = await workspace.withJson(["plan", file, "--currency=EUR", "--out=euro"]);
    expect(json).toMatchObject({ plan: { search: { counts: { "one/web": 4 } } } });
  });
});

it("a counter-example fails, resolves every file that the scenario refers to, and keeps the scenario's terms", async () => {
  const files = {
    "scenario.yaml": `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  replications: 1
  horizon: 8m
  controlPlane: { managed: true }
  topology:
    regions:
      - name: eu
        zones: [{ name: a, nodePools: [{ name: web, count: 1, allocatable: { cpu: "3", memory: 12Gi } }] }]
  network: { container: { file: net.yaml } }
  workload:
    manifests: [../pods.yaml, service.yaml]
    traffic: [{ service: web, from: { eu: 1/s }, shape: { series: day.csv } }]
`,
    "net.yaml": "{ name: plain, description: A plain network., modes: { plain: {} } }",
    "day.csv": "seconds,requests\n0,1\n60,2\n",
    "service.yaml": SERVICE,
    "../pods.yaml": deployment(2),
  };
  for (const [file, text] of Object.entries(files)) workspace.write(`shop/${file}`, text);
  const planned = await workspace.withJson(["plan", "shop", "--survive=anyNode", "--out=examples"]);
  expect(planned.code, planned.stderr).toBe(0);
  expect(workspace.read("examples/counter-example-1.yaml")).toMatch(
    /regions:.*zones:.*file: \.\.\/shop\/net\.yaml.*series: \.\.\/shop\/day\.csv/s,
  );
  const { replay = "" } = (planned.json as MultiPoolReport).proofs.find(({ pool }) => pool === "a/web") ?? {};
  const replayed = await workspace.inFolder(...argumentsOf(replay));
  expect(replayed.code, replayed.stderr).toBe(1);
});
