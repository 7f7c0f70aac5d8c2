/** Tests the tables of procedures: those of the built-in profiles, and the validation of a user's. */
import { describe, expect, it } from "vitest";
import { storeRulesOf } from "../../../src/cluster/applications/rules/places.ts";
import {
  isDocumented,
  type ProcedureName,
  restoresAlone,
} from "../../../src/cluster/applications/rules/procedures.ts";
import { BUILT_IN_PROFILES } from "../../../src/scenario/applications/registry.ts";
import { EXTERNAL_PRESETS } from "../../../src/scenario/external/presets.ts";
import { procedures } from "../../../src/scenario/schema/procedures.ts";
import { scenarioText, workload } from "../../cluster/applications/harness.ts";
import { compiledOf } from "../../cluster/scenarios.ts";
import { expectRefusal } from "../problems.ts";

describe.each(BUILT_IN_PROFILES)("the procedures of $name", (profile) => {
  const rows = profile.procedures ?? [];
  const { serves, election = "members" } = profile.rule;

  it("are a valid table with a URL for each row", () => {
    expect(procedures.parse(profile.procedures)).toEqual(rows);
    for (const { source } of rows) expect(source).toMatch(/^https:\/\/\S+(: .+)?$/);
  });

  it("have only steps and requirements that its serving rule allows", () => {
    const canBeSynchronous = serves === "primary" && profile.asyncOnly !== true;
    const applies: Record<ProcedureName, boolean> = {
      promoteReplica: serves === "primary",
      switchover: serves !== "quorum",
      forceQuorum: election === "members",
      relaxReplication: canBeSynchronous,
      restoreReplication: canBeSynchronous,
      restoreData: true,
      rebuildReplica: true,
      promoteCluster: true,
      switchoverCluster: serves !== "quorum",
    };
    const has = {
      quorum: election === "members",
      lock: election === "lease" || election === "operator",
      synchronousStandby: canBeSynchronous,
      provider: false,
    };
    expect(rows.filter(({ step }) => !applies[step])).toEqual([]);
    expect(rows.filter(({ requires = [] }) => requires.some((one) => !has[one]))).toEqual([]);
  });

  it("say what happens to the other side", () => {
    for (const { step, refused, reachedPrimary, leftOut, membership } of rows) {
      if (refused !== undefined) continue;
      if (step === "restoreData") expect(membership, step).toBeDefined();
      if (step.startsWith("promote")) expect(reachedPrimary, step).toBeDefined();
      if (["promoteReplica", "forceQuorum", "restoreData"].includes(step))
        expect(leftOut, step).toBeDefined();
    }
  });
});

it.each(Object.entries(EXTERNAL_PRESETS))(
  "the preset %s documents a promotion, but no forced quorum",
  (preset, product) => {
    expect(procedures.parse(product.procedures)).toEqual(product.procedures);
    const external = [{ name: "orders", preset, centres: ["a"], standby: { centres: ["c"], lag: "1s" } }];
    const stores = storeRulesOf(compiledOf(scenarioText([], { external })).model);
    expect(
      stores.map((one) => [
        isDocumented(one, "promoteCluster"),
        isDocumented(one, "forceQuorum"),
        restoresAlone(one),
      ]),
    ).toEqual([[true, false, true]]);
  },
);

describe("the procedures in a profile file", () => {
  const REFUSED = "refused: { because: it has no such command, instead: restore a backup }";

  function compileWith(row: string) {
    const file = `apiVersion: seatrial.dev/v1alpha1
kind: ApplicationProfile
metadata: { name: ledger }
spec:
  title: Ledger
  sources: []
  workloads: [{ image: ledger }]
  rule: { serves: majority }
  procedures:
    - { step: switchover, command: move, source: manual }
    - { ${row} }
`;
    const db = workload("db", ["a", "b", "c"], { container: { image: "ledger" } });
    const applications = { detect: true, profiles: ["own.yaml"] };
    return compiledOf(scenarioText([db], { applications }), { "own.yaml": file });
  }

  it("can be commands and refusals", () => {
    const { model } = compileWith(`step: forceQuorum, ${REFUSED}, source: manual`);
    expect(model.applications).toMatchObject([{ profile: "ledger" }]);
  });

  it.each([
    ["step: restoreData, command: c, source: s, membership: reset", true],
    ["step: restoreData, command: c, source: s", false],
    ["step: rebuildReplica, command: c, source: s", false],
  ])("say with { %s } whether a restored member serves alone", (row, isAlone) => {
    expect(compileWith(row).model.applications?.map(restoresAlone)).toEqual([isAlone]);
  });

  it.each([
    ["step: forceQuorum, command: c, membership: kept, source: s", "membership.*restoreData"],
    ["step: switchover, command: c, source: s", "step: "],
    ["step: forceQuorum, source: s", "command.*refused"],
    [`step: forceQuorum, command: c, ${REFUSED}, source: s`, "command.*refused"],
    [`step: forceQuorum, ${REFUSED}, leftOut: stop, source: s`, "leftOut.*command"],
    ["step: forceQuorum, command: c, data: copied, source: s", "data.*rebuildReplica"],
    ["step: forceQuorum, command: c, leftOut: stops, source: s", "leftOut.*\\bstop\\b"],
    ["step: forceQuorum, command: c, requires: [locks], source: s", "requires.*\\block\\b"],
    ["step: forceQuorum, refused: { because: b }, source: s", "instead"],
    ["step: forceQuorum, command: c", "source"],
    ["step: fence, command: c, source: s", "step.*promoteReplica"],
  ])("reject { %s } at its line", (row, message) => {
    expectRefusal(() => compileWith(row), new RegExp(`^own.yaml:11:.*${message}`));
  });
});
