import { describe, expect, it } from "vitest";
import { recoveryTable } from "../../../src/assessment/judgement/recovery-table.ts";
import { present } from "../../../src/base/assert.ts";
import { SECOND } from "../../../src/base/units/time.ts";
import { resultViolations } from "../../../src/cluster/invariants/result-invariants.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { objectiveContext } from "../../../src/experiments/runner/objective-context.ts";
import { evaluateObjectives } from "../../../src/experiments/runner/objectives.ts";
import { summarise } from "../../../src/experiments/statistics/summary.ts";
import { recoveryCsvRows } from "../../../src/outages/recovery-csv.ts";
import { trialFactsOf } from "../../../src/outages/trial-facts.ts";
import { stepsText } from "../../../src/report/recovery-text.ts";
import { summaryOfRun } from "../fuzz/combinations/properties.ts";
import { compiledOf } from "../scenarios.ts";

const WEB = "deployment/default/web";
const ZONE = { name: "zone", kind: "power", scope: { zone: "a" }, at: "2m" };
const scale = (replicas: number, of = WEB) => ({ scale: { of, replicas } });
const at = (time: string, ...steps: object[]) => ({ name: "ops", at: time, do: steps });

function deployment(name: string) {
  const labels = { app: name };
  const container = {
    name,
    image: "web:1",
    readinessProbe: { tcpSocket: { port: 80 } },
    lifecycle: { preStop: { sleep: { seconds: 5 } } },
    resources: { requests: { cpu: "500m" } },
  };
  const template = { metadata: { labels }, spec: { containers: [container] } };
  const spec = { replicas: 2, strategy: { type: "Recreate" }, selector: { matchLabels: labels }, template };
  return { apiVersion: "apps/v1", kind: "Deployment", metadata: { name }, spec };
}

/** `web` has a pod in each of two zones. No user calls `standby`. */
function run(actors: object[], { failures = [] as object[], horizon = "10m", workload = {} } = {}) {
  const nodePools = [{ name: "w", count: 1, allocatable: { cpu: "4", memory: "16Gi" } }];
  const service = { selector: { app: "web" }, ports: [{ port: 80 }] };
  const spec = {
    horizon,
    warmUp: "1m",
    topology: { regions: [{ name: "home", zones: ["a", "b"].map((name) => ({ name, nodePools })) }] },
    controlPlane: { managed: true },
    workload: {
      objects: [
        deployment("web"),
        deployment("standby"),
        { apiVersion: "v1", kind: "Service", metadata: { name: "web" }, spec: service },
      ],
      traffic: [{ service: "default/web", from: { b: "30/s" }, inCluster: true }],
      ...workload,
    },
    failures,
    actors,
  };
  const scenario = { apiVersion: "seatrial.dev/v1alpha1", kind: "Scenario", metadata: { name: "ops" }, spec };
  const { model, policies } = compiledOf(JSON.stringify(scenario));
  const result = simulate(model, present(policies[0], "a scenario has a policy"), 0);
  expect(resultViolations(result, model.horizonUs)).toEqual([]);
  return {
    model,
    result,
    rto: result.metrics.find(({ metric }) => metric === "rto"),
    blame: result.outages?.map(({ attribution, failures: names }) => [attribution, ...names].join(" ")),
    table: recoveryTable(
      { ...trialFactsOf({ model, evidence: {} }), runs: [result], verdicts: [] },
      result.policy,
    ),
  };
}

describe("an outage that a step causes without a failure", () => {
  it("has an RTO from the step until the recovery, and the verdict names the step", () => {
    const { model, result, rto, blame, table } = run([at("3m", { deletePods: { of: WEB } })]);
    expect(blame).toEqual(["step ops/deletePods"]);
    expect(rto?.value).toBe(((result.outages?.[0]?.untilUs ?? 0) - 180 * SECOND) / SECOND);
    expect(result.causes?.map(({ failure }) => failure)).toContain("ops/deletePods");
    expect(table?.failures).toMatchObject([{ failure: "ops/deletePods", rto: { end: "automatic" } }]);
    expect(summaryOfRun(result, model).verdict.text).toContain(
      'runbook "ops" began to delete the pods of web',
    );
  });

  it("is blamed on the step that caused it, and not on those around it", () => {
    const other = (replicas: number) => scale(replicas, "deployment/default/standby");
    const { rto, blame, table } = run([at("3m", other(1), scale(0), other(0), { wait: "2m" }, scale(2))]);
    expect(blame).toEqual(["step ops/scale#2"]);
    expect(rto?.value).toBeGreaterThan(120);
    expect(rto?.value).toBeLessThan(145);
    expect(table?.failures[0]?.rto?.end).toBe("operator");
  });

  it("is found after more steps than are tried singly", () => {
    const idle = Array.from({ length: 10 }, (_, index) => scale(index % 2, "deployment/default/standby"));
    expect(run([at("3m", ...idle, { wait: "1m" }, { deletePods: { of: WEB } })]).blame).toEqual([
      "step ops/deletePods",
    ]);
  });

  it.each([
    ["10m", "unknown"],
    ["25m", "untilRepair"],
  ])("that lasts for a run of %s has the course %s", (horizon, course) => {
    const { rto, table } = run([at("3m", scale(0))], { horizon });
    expect(rto?.censored).toBe(true);
    expect(table?.failures[0]?.course).toBe(course);
  });
});

describe("a step that causes no outage", () => {
  const standby = scale(0, "deployment/default/standby");

  it("has an RTO of 0 and no row", () => {
    const { rto, table } = run([at("3m", standby)]);
    expect(rto).toEqual({ metric: "rto", of: WEB, unit: "s", value: 0 });
    expect(table).toBeNull();
  });

  it.each([
    ["just before the end", at("9m", standby)],
    ["in a runbook that does not finish", at("3m", standby, { wait: "1h" }, scale(0))],
  ])("tests nothing %s", (_, actor) => {
    expect(run([actor]).rto?.untouched).toBe(true);
  });

  it("is not blamed for that of a rollout", () => {
    const rollouts = [{ at: "3m", deployment: "default/web", change: "template" }];
    expect(run([at("179s", standby)], { workload: { rollouts } }).blame).toEqual(["anyway"]);
  });
});

describe("the outage of a step beside that of a failure", () => {
  it("counts for an objective on the RTO, unless that names failures", () => {
    const actors = [at("5m", scale(0), { wait: "3m" }, scale(2))];
    const { model, result, blame, table } = run(actors, { failures: [ZONE] });
    expect(blame).toEqual(["failure zone", "step ops/scale"]);
    const objective = { metric: "rto", of: WEB, atMost: 90 };
    const verdicts = evaluateObjectives(
      [objective, { ...objective, under: ["anyCentre"] }],
      [result.policy],
      summarise([result.policy], [result]).rows,
      objectiveContext(model, [result]),
    );
    expect(verdicts.map(({ met }) => met)).toEqual([false, true]);
    const shown = present(table ?? undefined, "there is a table");
    expect(stepsText(shown.failures)).toContain("ops/scale");
    expect(recoveryCsvRows(shown).map((row) => [row[1], row.at(-1)])).toEqual([["zone", "ops/scale"]]);
  });

  it("prolongs it if it begins before the recovery has held", () => {
    const recoveredUs = present(run([], { failures: [ZONE] }).result.outages?.[0], "an outage").untilUs;
    const { result, blame } = run([at(`${Math.ceil(recoveredUs / SECOND)}s`, scale(0))], {
      failures: [ZONE],
    });
    expect(blame).toEqual(["together zone ops/scale"]);
    expect(result.failures.find((row) => row.failure === "zone" && row.workload === WEB)).toMatchObject({
      rtoUs: null,
      censored: true,
    });
  });

  it("leaves a failure untested that finds the Service down", () => {
    const actors = [at("70s", scale(0), { wait: "4m" }, scale(2))];
    const { table } = run(actors, { failures: [{ ...ZONE, for: "10s" }] });
    expect(table?.failures[0]?.wasDown).toBe(true);
  });
});
