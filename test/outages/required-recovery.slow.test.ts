/** Tests `spec.requirements` in runs and plans. requirements.test.ts has its rules, on hand-made outcomes. */

import { readFileSync } from "node:fs";
import { afterAll, describe, expect, it } from "vitest";
import { findPlan } from "../../src/capacity/plan-capacity.ts";
import type { PlanOptions } from "../../src/capacity/plan-options.ts";
import { planAnswer } from "../../src/report/plan/answer.ts";
import { Workspace } from "../app/cli/harness.ts";
import { simulateOneSeed } from "../capacity/one-seed.ts";
import { sentencesWith } from "../printed-text.ts";
import { nodePool, workloadOf, writeScenario } from "../small-scenario.ts";

describe("spec.requirements", () => {
  const workspace = new Workspace();
  afterAll(() => workspace.remove());
  simulateOneSeed();

  const run = (...args: string[]) => workspace.inFolder("run", ...args, "--no-challenge");
  const planOf = (file: string, options: PlanOptions = {}) =>
    findPlan(file, { challenge: false, out: `${file}-plan`, ...options }, { workers: 0 });

  /** Each node holds one pod, although it has the cores for 1.6. */
  function fileWith(
    requirements: object | undefined,
    replicas = 2,
    kind = "Deployment",
    { rollouts, ...spec }: Record<string, unknown> = {},
  ) {
    const containers = [{ name: "web", image: "web", resources: { requests: { cpu: "2500m" } } }];
    const service = {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "web" },
      spec: { selector: { app: "web" }, ports: [{ port: 80 }] },
    };
    return writeScenario(workspace, { a: [nodePool("app", 1)], b: [nodePool("app", 1)] }, [], {
      horizon: "20m",
      workload: {
        objects: [workloadOf("web", replicas, { containers }, kind), service],
        traffic: [{ service: "default/web", from: { metro: "1/s" } }],
        rollouts,
      },
      failures: [{ kind: "power", scope: { centre: "a" }, at: "2m" }],
      requirements,
      ...spec,
    });
  }

  it.each([
    [{}, 1, "1 pod of web stays Pending"],
    [{ capacity: "60%" }, 1, "only 50 % of the load fits"],
    [{ capacity: "50%" }, 0, "The requirements are met"],
    [{ allowPending: ["default/web-*"] }, 0, "The requirements are met"],
    [{ recoverFrom: ["anyNode"] }, 0, "any node"],
    [{ recoverFrom: [{ centre: "c" }] }, 2, "expected a centre"],
    [{ capacityWithout: { city: 0.5 } }, 2, "expected a site"],
    [{ standbys: ["dr"] }, 2, "expected a cluster"],
  ])("%j gives a run the exit code %d", async (requirements, expected, text) => {
    const { code, stdout, stderr } = await run(fileWith(requirements));
    expect([code, (stdout + stderr).replace(/\s+/g, " ")]).toEqual([expected, expect.stringContaining(text)]);
    expect(
      sentencesWith((stdout + stderr).replaceAll(/\S*seatrial-cli-\S+?\.yaml/g, "FILE"), text),
    ).toMatchSnapshot();
  });

  const rollouts = [{ at: "10m", deployment: "default/web", change: { ready: false } }];
  const power = { kind: "power", scope: { centre: "a" } };

  it.each([[[]], [[{ kind: "power", scope: { centre: "b" }, at: "2m", for: "10s" }]]])(
    "is missed by a broken rollout beside the failures %j",
    async (failures) => {
      const file = fileWith({ except: [{ of: "*", harms: ["service"] }] }, 1, "Deployment", {
        rollouts,
        failures,
      });
      const { code, stdout } = await run(file);
      expect([code, stdout]).toEqual([1, expect.stringContaining("web is down")]);
    },
  );

  it("of a plan excuses a rollout that is broken on today's nodes too", async () => {
    const file = fileWith(undefined, 1, "Deployment", { rollouts, failures: [] });
    const plan = await workspace.inFolder(
      "plan",
      file,
      "--survive",
      "anyCentre",
      "--no-challenge",
      "--out",
      `${file}-plan`,
    );
    const { code } = await run(`${file}-plan/planned.yaml`);
    expect([plan.code, code]).toEqual([0, 0]);
  });

  const late = { kind: "power", scope: { centre: "b" }, timeToFailure: "1130s", timeToRepair: "2m" };
  it.each([
    [[late], 0, "came too late"],
    [[{ ...power, at: "19m" }], 1, "too short"],
    [[late, { ...power, at: "2m" }], 1, "FAIL"],
  ])("does not count a late random failure, but all others: %j", async (failures, expected, text) => {
    const { code, stdout } = await run(fileWith({}, 2, "Deployment", { failures }));
    expect([code, stdout]).toEqual([expected, expect.stringContaining(text)]);
  });

  it.each([{}, { capacity: "60%" }])("%j gets more nodes as its first remedy", async (requirements) => {
    const file = fileWith(requirements);
    const { stdout } = await run(file, "--out", `${file}-out`);
    expect(/Try:.*/.exec(stdout)?.[0]).toContain("Add nodes");
    expect(/"change":"[^"]*/.exec(readFileSync(`${file}-out/report.html`, "utf8"))?.[0]).toContain(
      "Add nodes",
    );
  });

  it("is enough to size one pool", async () => {
    const file = fileWith({});
    const plan = await planOf(file, { pool: "b/app", max: 3 });
    expect(plan.report).toMatchObject({ count: 2 });
  });

  it("of a plan warns about the loss of a rack, if there are no racks", async () => {
    const file = fileWith(undefined, 1);
    const { report } = await planOf(file, { survive: ["anyRack", "anyCentre"] });
    expect(report.reasons).toContainEqual({
      kind: "untriedRequirement",
      about: "recovery",
      of: "cluster",
      failures: ["anyRack"],
    });
  });

  it("gives a plan a warning if it names a failure that the plan does not try", async () => {
    const file = fileWith({ recoverFrom: ["anyCentre", "anyLink"] });
    const { verdict } = planAnswer(await planOf(file));
    expect([verdict.status, verdict.detail]).toEqual([
      "warn",
      expect.stringContaining("from any link is required"),
    ]);
  });

  it("keeps a plan from excusing an outage that today's nodes have too", async () => {
    const statusWith = async (requirements?: object) => {
      const file = fileWith(requirements, 1, "StatefulSet");
      return planAnswer(await planOf(file, { survive: ["anyCentre"], max: 1 })).verdict.status;
    };
    expect([
      await statusWith(),
      await statusWith({}),
      await statusWith({ except: [{ of: "service/*" }] }),
    ]).toEqual(["warn", "fail", "warn"]);
  });
});
