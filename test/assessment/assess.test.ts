import { describe, expect, it } from "vitest";
import { runReport } from "../../src/app/experiments/scenario.ts";
import { challengeAlone } from "../../src/assessment/assess.ts";
import { FailedTrial } from "../../src/assessment/challenge/errors.ts";
import { policyErrorOf } from "../../src/assessment/challenge/policy-errors.ts";
import type { PlacementFindings } from "../../src/assessment/challenge/risks.ts";
import { stepFamilies } from "../../src/assessment/challenge/step-families.ts";
import { isWitness, witnessOf } from "../../src/assessment/challenge/witness-scenario.ts";
import { joinedFindings } from "../../src/assessment/choice/candidates.ts";
import { missingChallenge } from "../../src/assessment/judgement/reasons.ts";
import { present } from "../../src/base/assert.ts";
import { PolicyRunError } from "../../src/base/policy-run-error.ts";
import type { PolicyModel } from "../../src/cluster/model/model.ts";
import { storedRun } from "../../src/experiments/runner/runs.ts";
import { omissionSentence } from "../../src/report/summary/omissions.ts";
import type { Scenario } from "../../src/scenario/schema/scenario.ts";
import { partly } from "../hand-made.ts";
import { openedOf, resultOf, rto, specOf } from "./challenge/support.ts";
import { atRiskOf, LOSS, luckyWith, PODS, WEB } from "./lucky-placement.ts";

describe("a run with the file's own failures", () => {
  it("searches no placement for an objective that one Service misses already", async () => {
    const result = await resultOf(luckyWith({ objectives: [rto("*")] }));
    expect(result.answer.verdict).toMatchObject({ status: "fail", challenged: true });
    expect(result.answer.placements).toMatchObject({ samples: 0, simulations: 0 });
    expect(atRiskOf(result)).toEqual({ "service/default/web": null, "service/default/solo": null });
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
    const omission = omissionSentence(missingChallenge({ cause: "oneReplication" }));
    expect(runReport(details).verdict.detail).toContain(omission);
    expect([answer.verdict.challenged, answer.placements]).toEqual([false, undefined]);
    expect(answer.verdict.text).toContain(omission);
    expect(omission).toMatchSnapshot();
  });
});

describe("a runbook's step", () => {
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
      await challengeAlone({ opened, ...version, purpose: "comparison" }, "full", { workers: 0 }),
      "nothing stops it",
    );
    const risk = present(found.findings.risks[0], "web has a risk");
    expect(risk.of).toBe(WEB);

    const { scenario } = witnessOf(risk, present(found.bases.default, "the risk has a scenario"));
    expect([opened.parsed.scenario, scenario].map(isWitness)).toEqual([false, true]);
  });

  it("reuses the finished runs of its own policy, and not those of another", async () => {
    const { opened, version } = await openedOf(luckyWith({}), false);
    // The first read ends the assessment, which saves the simulations.
    const outcomes = [0, 1].map((policyIndex) =>
      storedRun({ variant: 0, policyIndex, replication: 0 }, (): never => {
        throw new Error(`policy ${policyIndex}`);
      }),
    );
    await expect(
      challengeAlone({ opened, ...version, outcomes, purpose: "comparison" }, "full", { workers: 0 }),
    ).rejects.toThrow("policy 0");
  });

  it("has no assessment after an interrupt", async () => {
    const { opened, version } = await openedOf(luckyWith({}), false);
    const options = { workers: 0, signal: AbortSignal.abort() };
    expect(
      await challengeAlone({ opened, ...version, purpose: "comparison" }, "full", options),
    ).toBeUndefined();
  });

  it("has none after an interrupt even if there is nothing to challenge", async () => {
    const { opened, version } = await openedOf(specOf([], {}, { defaultTraffic: undefined }), false);
    const assessWith = (signal: AbortSignal) =>
      challengeAlone({ opened, ...version, purpose: "comparison" }, "full", { workers: 0, signal });
    expect(await assessWith(new AbortController().signal)).toMatchObject({ findings: { samples: 0 } });
    expect(await assessWith(AbortSignal.abort())).toBeUndefined();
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

  it.each([new FailedTrial("Error: broken\n    at cluster/store.ts:3"), new TypeError("broken")])(
    "is otherwise ours, and stops the command: %s",
    (error) => expect(() => policyErrorOf(error, policy)).toThrow(error),
  );
});
