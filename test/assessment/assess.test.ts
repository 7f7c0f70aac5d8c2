/** Two pods that are spread over nodes only. With this seed, the scenario's own runs have them in different centres. */

import { describe, expect, it } from "vitest";
import { runReport } from "../../src/app/experiments/scenario.js";
import { assess } from "../../src/assessment/assess.js";
import { joinedFindings } from "../../src/assessment/candidates.js";
import { policyErrorOf } from "../../src/assessment/policy-errors.js";
import { isWitness, witnessOf } from "../../src/assessment/witnesses.js";
import { present } from "../../src/base/assert.js";
import { PolicyRunError } from "../../src/base/policy-run-error.js";
import { FailedTrial } from "../../src/challenges/errors.js";
import { stepFamilies } from "../../src/challenges/step-families.js";
import type { PolicyModel } from "../../src/cluster/model/model.js";
import { RECOVERY_COLUMNS, recoveryCsvRows } from "../../src/outages/recovery-csv.js";
import type { PlacementFindings } from "../../src/outages/risks.js";
import type { Scenario } from "../../src/scenario/schema/scenario.js";
import { HOST, openedOf, resultOf, rto, specOf, spread } from "../challenges/support.js";
import { partly } from "../hand-made.js";
import { app } from "../outages/company.js";

const WEB = "deployment/default/web";
const LOSS = { name: "a", kind: "power", scope: { centre: "a" }, at: "3m" };
const PODS = [...app("web", 2, { pod: spread("web", HOST, "ScheduleAnyway") }), ...app("solo", 1)];
const SOLO_IN_A = { placement: [{ of: "deployment/default/solo", nodes: ["a-w-0"] }] };

function luckyWith(more: object) {
  return specOf(
    PODS,
    { seed: "1", replications: 1, failures: [LOSS], objectives: [rto(WEB)], ...more },
    SOLO_IN_A,
    { a: 3, b: 2, c: 2 },
  );
}

function atRiskOf({ report }: Awaited<ReturnType<typeof resultOf>>) {
  const rows = recoveryCsvRows(present(report.recovery?.[0], "something failed"));
  const cell = (row: (typeof rows)[number], column: "of" | "atRisk") => row[RECOVERY_COLUMNS.indexOf(column)];
  return Object.fromEntries(rows.map((row) => [cell(row, "of"), cell(row, "atRisk")]));
}

describe("a run with the file's own failures", () => {
  it("fails on a placement that a new cluster can get, although its own run meets the objective", async () => {
    const { answer: own } = await resultOf(luckyWith({}), { challenge: false });
    expect(own.objectives).toMatchObject([{ status: expect.not.stringMatching("fail") }]);
    expect([own.verdict.challenged, own.placements]).toEqual([false, undefined]);
    const { answer } = await resultOf(luckyWith({}));
    expect(answer.verdict).toMatchObject({ status: "fail", challenged: true });
    expect(answer.placements?.risks).toMatchObject([
      { of: WEB, history: "new", count: 2, place: "centre a" },
    ]);
  });

  it("has the risk of failures that share their runs", async () => {
    const failures = [
      { name: "blip", kind: "crash", scope: { scheduler: "managed" }, at: "4m", for: "5s" },
      LOSS,
    ];
    const result = await resultOf(
      luckyWith({ failures, objectives: [rto(WEB, { over: "mean", under: undefined })] }),
    );
    expect(result.answer.judgement.reasons).toContainEqual(
      expect.objectContaining({ kind: "atRisk", of: WEB }),
    );
    expect(atRiskOf(result)).toMatchObject({ "service/default/web": true });
  });

  it("searches no placement for an objective that one Service misses already", async () => {
    const result = await resultOf(luckyWith({ objectives: [rto("*")] }));
    expect(result.answer.verdict).toMatchObject({ status: "fail", challenged: true });
    expect(result.answer.placements).toMatchObject({ samples: 0, simulations: 0 });
    expect(atRiskOf(result)).toEqual({ "service/default/web": null, "service/default/solo": null });
  });

  it("still searches for the other objectives", async () => {
    const result = await resultOf(luckyWith({ objectives: [rto("deployment/default/solo"), rto(WEB)] }));
    expect(result.answer.placements?.risks.map(({ of }) => of)).toEqual([WEB]);
    expect(atRiskOf(result)).toEqual({ "service/default/web": false, "service/default/solo": null });
  });

  it("is not challenged if a failure has random times, even if that never occurs", async () => {
    const rare = { kind: "power", scope: { eachNode: true }, timeToFailure: "9000h", timeToRepair: "5m" };
    const result = await resultOf(
      luckyWith({ failures: [LOSS, rare], objectives: [rto(WEB, { over: "mean" })] }),
    );
    expect(result.answer.verdict.challenged).toBe(false);
    expect(atRiskOf(result)).toMatchObject({ "service/default/web": null });
  });

  it("is not challenged as a single replication", async () => {
    const details = await resultOf(luckyWith({}), { replication: 0 });
    const { answer } = details;
    expect(runReport(details).verdict.detail).toContain("Not challenged");
    expect([answer.verdict.challenged, answer.placements]).toEqual([false, undefined]);
    expect(answer.verdict.text).toContain("because this is a single replication");
  });
});

describe("a runbook's step", () => {
  const timings = [{ of: WEB, ready: "90s" }];
  const BLIP = { kind: "crash", scope: { scheduler: "managed" }, at: "9m", for: "5s" };

  it.each([
    ["drains a centre", { drain: { centre: "a" } }, []],
    ["drains a centre before an unrelated failure", { drain: { centre: "a" } }, [BLIP]],
  ])("that %s is challenged like a failure", async (_, step, failures) => {
    const objectives = [rto(WEB, { atMost: "1m", under: undefined })];
    const more = {
      seed: "1",
      replications: 1,
      objectives,
      failures,
      actors: [{ name: "ops", at: "3m", do: [step] }],
    };
    const spec = specOf(app("web", 2, { pod: spread("web", HOST, "ScheduleAnyway") }), more, { timings });
    expect((await resultOf(spec, { challenge: false })).answer.verdict.status).not.toBe("fail");
    const { answer } = await resultOf(spec);
    expect(answer.verdict.status).toBe("fail");
    expect(answer.placements?.risks).toMatchObject([{ of: WEB, count: 2, place: "centre a" }]);
  });

  it("that upgrades one node at a time takes a single node, and is left out without an objective for it", async () => {
    const actors = [
      { name: "ops", at: "3m", do: [{ upgrade: { nodes: { centre: "a" }, duration: "30s" } }] },
    ];
    const placesWith = async (objective: object) => {
      const { version } = await openedOf(specOf(PODS, { actors, objectives: [objective] }), false);
      return stepFamilies(version).map(({ family }) => ["a-w-0", "a-w-1", "b-w-0"].map(family.placeOf));
    };
    expect(await placesWith(rto(WEB, { under: undefined }))).toEqual([
      ["node a-w-0", "node a-w-1", undefined],
    ]);
    expect(await placesWith(rto(WEB))).toEqual([]);
  });
});

describe("a candidate of a comparison", () => {
  it("is challenged for every Service, even if another one misses the same objective", async () => {
    const { opened, version } = await openedOf(luckyWith({ objectives: [rto("*")] }), false);
    const found = present(
      await assess({ opened, ...version }, "candidate", { workers: 0 }),
      "nothing stops it",
    );
    const risk = present(found.findings.risks[0], "web has a risk");
    expect(risk.of).toBe(WEB);

    const { scenario } = witnessOf(risk, present(found.bases.default, "the risk has a scenario"));
    expect([opened.parsed.scenario, scenario].map(isWitness)).toEqual([false, true]);
  });

  it("has no assessment after an interrupt", async () => {
    const { opened, version } = await openedOf(luckyWith({}), false);
    const options = { workers: 0, signal: AbortSignal.abort() };
    expect(await assess({ opened, ...version }, "candidate", options)).toBeUndefined();
  });

  it("shares no witness file with another", () => {
    const findings = partly<PlacementFindings>({
      risks: [{ witness: { file: "risks/web-in-a.yaml" } }],
      untried: [],
    });
    expect(joinedFindings([findings, findings]).risks.map(({ witness }) => witness.file)).toEqual([
      "risks/web-in-a.yaml",
      "risks/web-in-a-2.yaml",
    ]);
  });
});

it.each([
  ["zone-risk", {}, false],
  ["shop", { workload: { placement: [{ exact: true }] } }, false],
  ["shop-risk", { seed: "placement-7" }, true],
])("a scenario named %s with %j is a witness: %s", (name, spec, expected) => {
  expect(isWitness(partly<Scenario>({ metadata: { name }, spec }))).toBe(expected);
});

describe("an error during a challenge", () => {
  const policy = partly<PolicyModel>({ file: "policies/mine.ts" });

  it("is the user's if the policy file threw it", () => {
    expect(policyErrorOf(new FailedTrial("Error: no zone\n    at policies/mine.ts:3"), policy)).toBe(
      "Error: no zone",
    );
    expect(policyErrorOf(new PolicyRunError("mine.ts", [3], new Error("no zone")), policy)).toBe("no zone");
  });

  it.each([
    new FailedTrial("Error: broken\n    at cluster/store.ts:3"),
    new TypeError("broken"),
  ])("is otherwise ours, and stops the command: %s", (error) =>
    expect(() => policyErrorOf(error, policy)).toThrow(error));
});
