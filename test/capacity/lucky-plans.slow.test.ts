/** On three nodes, the two pods of web share one if the workers start first. The trials of a plan do not show that. */

import { afterAll, describe, expect, it } from "vitest";
import { findPlan } from "../../src/capacity/plan-capacity.ts";
import { planAnswer } from "../../src/report/plan/answer.ts";
import { Workspace } from "../app/cli/harness.ts";
import { limitSamples } from "../assessment/challenge/few-samples.ts";
import { HOST, rto, spread, ZONE } from "../assessment/challenge/support.ts";
import { sentencesWith } from "../printed-text.ts";
import { nodePool, serviceOf, workloadOf, writeScenario } from "../small-scenario.ts";
import { simulateOneSeed } from "./one-seed.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
limitSamples(20);

const WEB = "deployment/default/web";
const traffic = [{ service: "default/web", from: { metro: "5/s" } }];
const requesting = (cpu: string) => ({
  containers: [{ name: "main", image: "main", resources: { requests: { cpu } } }],
});

async function plan(file: string, ...flags: string[]): Promise<string> {
  const { stdout, stderr } = await workspace.inFolder("plan", file, "--out", `${file}-plan`, ...flags);
  return (stdout || stderr).replace(/\s+/g, " ");
}

function threeNodes(spec: object = {}): string {
  const objects = [
    workloadOf("web", 2, { ...requesting("250m"), ...spread("web", ZONE, "ScheduleAnyway") }),
    serviceOf("web"),
    workloadOf("worker", 2, requesting("1500m"), "StatefulSet"),
  ];
  return writeScenario(workspace, { a: [nodePool("app", 3, { price: 1 })] }, [], {
    workload: { objects, traffic },
    objectives: [rto(WEB, { under: ["anyNode"] })],
    ...spec,
  });
}

function threeCentres(spec: object = {}): string {
  const pools = [nodePool("app", 2, { price: 1 })];
  const objects = [workloadOf("web", 2, spread("web", HOST, "ScheduleAnyway")), serviceOf("web")];
  return writeScenario(workspace, { a: pools, b: pools, c: pools }, [], {
    workload: { objects, traffic },
    objectives: [rto(WEB)],
    ...spec,
  });
}

it("a plan challenges the month with the fewest replicas, although it has the nodes of the peak", async () => {
  const text = await plan(threeCentres(), "--survive", "anyCentre", "--months", "3", "--growth", "20%");
  expect(text).toContain("With the load of month 1, in a new cluster, both pods of web can be in centre");
  expect(sentencesWith(text, "leaves out")).toHaveLength(1);
  expect(sentencesWith(text, "leaves out")).toMatchSnapshot();
});

describe("a plan whose trials have one seed", () => {
  simulateOneSeed();

  it("adds a node, and does not say that today's are enough", async () => {
    const file = threeNodes();
    const found = await findPlan(
      file,
      { survive: ["anyNode"], out: `${file}-plan` },
      { workers: 0, skipsSecondPlan: true },
    );
    expect(found.planned?.text).toContain("count: 4");
    expect(JSON.stringify(planAnswer(found))).not.toMatch(/\benough\b/);
  });

  it("adds it before the peak month", async () => {
    const text = await plan(threeNodes(), "--survive", "anyNode", "--months", "2", "--growth", "1%");
    expect(text).toContain("due by the start of month 1");
  });

  it("writes a scenario that fails for the count of one pool that was refuted", async () => {
    const failures = [{ kind: "power", scope: { eachNode: true }, at: "2m", separateRuns: true }];
    const file = threeNodes({ horizon: "12m", failures });
    const text = await plan(file, "--pool", "a/app", "--min", "3", "--max", "4");
    expect(text).toMatch(/^(PASS|WARN) 4 nodes .* 3 missed\* /);
    expect((await workspace.inFolder("run", `${file}-plan/counter-example-3.yaml`)).code).toBe(1);
  });

  it("names the workload that a quiet month leaves with one replica", async () => {
    const pools = [nodePool("app", 1, { price: 1 })];
    const objects = [workloadOf("web", 2), serviceOf("web")];
    const file = writeScenario(workspace, { a: pools, b: pools }, [], {
      workload: { objects, traffic },
      objectives: [rto(WEB)],
    });
    const forecast = workspace.write("forecast.csv", "month,load\n0,100\n1,50\n2,100\n");
    expect(await plan(file, "--survive", "anyCentre", "--forecast", forecast)).toContain(
      "leaves one replica of web",
    );
  });

  it("challenges today's design, although a cheaper one is the answer", async () => {
    const controlPlane = { price: 0.1, etcd: { members: { a: 1, b: 1, c: 1 } } };
    const text = await plan(
      threeCentres({ controlPlane, plan: { layouts: { only: ["homeOnly"] } } }),
      "--layouts",
      "--replications",
      "1",
    );
    expect(text).toMatch(/ today \d[^✓]* needs fix /);
    expect(text).toContain("today: in a new cluster, both pods of web");
  });
});
