import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { MINUTE, SECOND } from "../../src/base/units/time.ts";
import { failoverFacts } from "../../src/cluster/results/store-traits.ts";
import { diagnose } from "../../src/outages/diagnosis/diagnose.ts";
import { needsFor } from "../../src/remedies/list/list.ts";
import { Workspace } from "../app/cli/harness.ts";
import { compiledOf } from "../cluster/scenarios.ts";
import { causeRow } from "../hand-made.ts";
import { harmfulSettingsIn } from "../simplifications/evidence.ts";
import { type Asked, candidatesIn } from "./situations.ts";
import { AT_AN_INSTANCE, classicQueues, cloudNativePg, DB, onePriority, scenario } from "./store-designs.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

/** Returns the model as it is written, and that of each alternative of the fix. */
async function modelsOf(text: string, asked: Asked) {
  const { candidates, wanted } = await candidatesIn(workspace, text, asked);
  const after = [];
  for (const { candidate } of candidates) after.push((await candidate.files.compile()).compiled.model);
  return { before: wanted.model, after };
}

function diagnosisOf(facts: object, kind: "noPrimary" | "noQuorum" = "noPrimary") {
  const cause = causeRow(kind, 100, 130, { object: DB, facts });
  const diagnosis = diagnose({ causes: [cause] }, cause);
  return { setting: diagnosis.field?.setting, fix: needsFor(diagnosis)[0]?.fix };
}

describe("a setting of a store", () => {
  it("that delays its failover is blamed, and shortened", async () => {
    const text = scenario(cloudNativePg({ failoverDelay: 300 }), { service: "db-rw" });
    const { before, after } = await modelsOf(text, { fix: "failoverDelay", subject: DB });
    const row = causeRow("noPrimary", 100, 130, { object: DB, facts: { outage: "failover" } });
    const facts = failoverFacts(row, before);
    expect(facts).toEqual({ failoverDelayUs: 5 * MINUTE });
    expect(diagnosisOf({ ...row.facts, ...facts })).toEqual({
      setting: "failoverDelay",
      fix: "failoverDelay",
    });
    expect([before, ...after].map(({ applications }) => applications?.[0]?.detectionUs)).toMatchObject(
      [315, 45, 15].map((seconds) => ({ min: seconds * SECOND })),
    );
  });

  it("that bars its failover is corrected, instead of adding a manager", async () => {
    const text = scenario([onePriority], { service: "db-svc" });
    const { before, after } = await modelsOf(text, {
      fix: "storeSetting",
      subject: DB,
      root: { kind: "noFailover" },
    });
    const row = causeRow("noPrimary", 100, 130, { object: DB, facts: { outage: "noFailover" } });
    expect(diagnosisOf({ ...row.facts, ...failoverFacts(row, before) }).fix).toBe("storeSetting");
    expect(diagnosisOf({ ...row.facts }).fix).toBe("automaticFailover");
    expect([before, ...after].map(({ applications }) => applications?.[0]?.election)).toEqual([
      "none",
      "members",
    ]);
  });

  it("that is a doubt is gone once it is corrected", async () => {
    const text = scenario(classicQueues, { applications: { rules: [{ of: DB, profile: "rabbitmq" }] } });
    const { candidates } = await candidatesIn(workspace, text, { fix: "storeSetting", subject: DB });
    const after = await Promise.all(candidates.map(({ candidate }) => candidate.files.compile()));
    expect(harmfulSettingsIn(compiledOf(text)).map(({ harms }) => harms)).toEqual(["requests", "data"]);
    expect(after.map(({ compiled }) => harmfulSettingsIn(compiled))).toEqual([[]]);
  });

  it("that raises Sentinel's quorum is blamed instead of the replicas", () => {
    const placement = { kind: "tooFewMembers", members: 3, quorum: 3 };
    expect(diagnosisOf({ placement, storeTrait: "raisedQuorum" }, "noQuorum").setting).toBe("quorum");
    expect(diagnosisOf({ placement }, "noQuorum").setting).toBe("spec.replicas");
  });

  it("that keeps its callers on one instance is replaced", async () => {
    const { before, after } = await modelsOf(AT_AN_INSTANCE, {
      fix: "primaryEndpoint",
      subject: "external/db",
    });
    const stays = [before, ...after].map(
      ({ external }) => present(external?.[0], "an entry").staysOnInstance,
    );
    expect(stays).toEqual([true, undefined]);
  });
});
