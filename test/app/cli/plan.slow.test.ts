/**
 * `plan` must find the same node count as a brute-force search, and the commands that it prints must confirm
 * it.
 */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import {
  compile,
  evaluateObjectives,
  fileSource,
  findCapacity,
  parseScenario,
  runExperiment,
} from "../../../src/index.js";
import { deployment, PLACEMENT, Workspace } from "./harness.js";

interface Case {
  readonly replicas: number;
  readonly cpu: string;
  readonly objective: string;
  /**
   * A failure to inject. If it is set, the scenario simulates the full control plane instead of the ideal
   * one.
   */
  readonly failure?: string;
  readonly policy?: string;
}

const PENDING = "{ metric: podsPendingAtEnd, atMost: 0 }";

const CASES: Readonly<Record<string, Case>> = {
  "one pod": { replicas: 1, cpu: "1", objective: PENDING },
  "pods that fill nodes exactly": { replicas: 12, cpu: "1", objective: PENDING },
  "one pod too many for three nodes": { replicas: 13, cpu: "1", objective: PENDING },
  "pods that fit two to a node": { replicas: 7, cpu: "1500m", objective: PENDING },
  "pods that fit one to a node": { replicas: 5, cpu: "3", objective: PENDING },
  "some Pending pods allowed": {
    replicas: 14,
    cpu: "1",
    objective: "{ metric: podsPendingAtEnd, atMost: 3 }",
  },
  "a ceiling on utilisation": {
    replicas: 6,
    cpu: "1",
    objective: "{ metric: utilisationMax, of: resource/cpu, atMost: 50% }",
  },
  "a minimum of scheduled pods": {
    replicas: 20,
    cpu: "1",
    objective: "{ metric: podsPlaced, atLeast: 17 }",
    policy: "BestFit",
  },
  "more pods than the maximum count can hold": { replicas: 25, cpu: "1", objective: PENDING },
  "a node lost under load": {
    replicas: 9,
    cpu: "1",
    objective: PENDING,
    failure: "{ kind: power, scope: { node: one-web-0 }, at: 20s }",
  },
};

let workspace: Workspace;

beforeAll(() => {
  workspace = new Workspace();
});

afterAll(() => workspace.remove());

/** A toleration that evicts the pods of an unreachable node after 5 s, which keeps the run short. */
const SHORT_TOLERATION = `
      tolerations:
        - { key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 5 }
`;

function writeCase(folder: string, { replicas, cpu, objective, failure }: Case): string {
  const full = failure === undefined ? "" : `\n  failures:\n    - ${failure}`;
  const scenario = PLACEMENT.replace(PENDING, objective).replace("\n  objectives:", `${full}\n  objectives:`);
  const text =
    failure === undefined
      ? scenario
      : scenario
          .replace("controlPlane: { mode: ideal }", "controlPlane: {}")
          .replace("horizon: 1m", "horizon: 2m");
  workspace.write(
    `${folder}/pods.yaml`,
    deployment(replicas, cpu) + (failure === undefined ? "" : SHORT_TOLERATION.slice(1)),
  );
  return workspace.write(`${folder}/scenario.yaml`, text);
}

/**
 * Simulates the scenario with 1 to 6 nodes and returns, for each node count, whether the objectives are met.
 */
async function bruteForce(file: string, policyName = "default"): Promise<boolean[]> {
  const files = fileSource(workspace.folder);
  const { scenario } = parseScenario(file, files);
  if (scenario === undefined) throw new Error(`${file} does not parse`);
  const { spec } = scenario.scenario;
  const chosen = {
    ...scenario,
    scenario: { ...scenario.scenario, spec: { ...spec, policies: [policyName] } },
  };
  const met: boolean[] = [];
  for (let count = 1; count <= 6; count++) {
    const { study, objectives } = compile(chosen, files, { nodePoolCount: { pool: "one/web", count } });
    if (study === undefined) throw new Error(`${file} does not compile`);
    const { summary } = await runExperiment(study, { workers: 0 });
    met.push(evaluateObjectives(objectives, [policyName], summary).every((verdict) => verdict.met));
  }
  return met;
}

describe("plan", () => {
  it.each(Object.entries(CASES))("finds the same node count as brute force: %s", async (title, one) => {
    const folder = title.replaceAll(" ", "-");
    const file = writeCase(folder, one);
    const met = await bruteForce(file, one.policy);
    const fewest = met.indexOf(true) + 1;
    const args = one.policy === undefined ? [] : ["--policy", one.policy];
    const out = `${folder}/out`;
    const { code, stdout } = await workspace.inFolder(
      "plan",
      file,
      ...args,
      "--workers",
      "0",
      "--json",
      "--out",
      out,
    );
    const found = JSON.parse(stdout);
    expect(JSON.parse(workspace.read(`${out}/plan.json`))).toEqual(found);
    for (const { count, met: kept } of found.evaluations) expect(kept).toBe(met[count - 1]);
    if (fewest === 0) {
      expect({ code, count: found.count }).toEqual({ code: 1, count: null });
      return;
    }
    expect({ code, count: found.count }).toEqual({ code: 0, count: fewest });
    expect(found.enough).toMatchObject({ count: fewest, met: true });
    expect(workspace.has(`${out}/nodes-${fewest}/summary.csv`)).toBe(true);
    if (fewest === 1) expect(found.tooFew).toBeNull();
    else expect(found.tooFew).toMatchObject({ count: fewest - 1, met: false });
  });

  it("prints commands that confirm its result", async () => {
    const file = writeCase("proof", { replicas: 13, cpu: "1", objective: PENDING });
    const { code, stdout } = await workspace.inFolder("plan", file, "--workers", "0", "--replications", "1");
    expect(code).toBe(0);
    expect(stdout).toMatch(/^PASS {2}4 nodes in one\/web are enough, 3 are not\.$/m);
    const commands = stdout.replaceAll(/\\\n +/g, "").match(/^ +seatrial run .*$/gm) ?? [];
    const codes = [];
    for (const command of commands) {
      codes.push((await workspace.runPrinted(`${command} --quiet --workers 0`)).code);
    }
    expect(codes).toEqual([0, 1]);
    // The last printed command, which uses three nodes, must write the same summary as the search wrote for
    // three nodes.
    expect(workspace.read("results/placement/summary.csv")).toEqual(
      workspace.read("results/placement-plan/nodes-3/summary.csv"),
    );
  });

  it("gives the cost, and keeps the keys of plan.json that a currency selects", async () => {
    const file = writeCase("priced", { replicas: 13, cpu: "1", objective: PENDING });
    workspace.write(file, workspace.read(file).replace("name: web, count:", "name: web, price: 1, count:"));
    const { stdout } = await workspace.inProcess("plan", file, "--out", "priced/out");
    expect(stdout).toMatch(
      /^PASS {2}4 nodes in one\/web are enough, 3 are not\.\n {6}That costs 2,920 a month/,
    );
    await workspace.inProcess("plan", file, "--currency", "EUR", "--out", "priced/euro");
    expect(JSON.parse(workspace.read("priced/euro/plan.json")).plan.search.counts).toEqual({ "one/web": 4 });
  });

  it("requires objectives", async () => {
    const text = PLACEMENT.replace(/ {2}objectives:\n.*\n/, "");
    workspace.write("aimless/pods.yaml", deployment(1));
    const file = workspace.write("aimless/scenario.yaml", text);
    const { code, stderr } = await workspace.inProcess("plan", file, "--out", "out");
    expect({ code, written: workspace.has("out") }).toEqual({ code: 2, written: false });
    expect(stderr).toMatch(/expected spec\.objectives/);
  });

  it("bisects instead of trying every count", async () => {
    let evaluations = 0;
    const { count } = await findCapacity({
      min: 1,
      max: 1_000,
      evaluate: async (nodes) => {
        evaluations++;
        return { met: nodes >= 617, detail: "" };
      },
    });
    expect(count).toBe(617);
    expect(evaluations).toBeLessThan(20);
  });
});
