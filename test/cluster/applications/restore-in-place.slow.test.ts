/** Tests `restoreData` into a store that serves. The step begins at 480 s, the restore takes 60 s and a promotion 5 s. */
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { compiledOf } from "../scenarios.ts";
import { cut, type Disaster, disaster, inZone, lost, OBJECTS, specOf } from "./disasters.ts";
import { DB, scenarioText } from "./harness.ts";
import { runDatabase, subjectOf } from "./single-database.ts";

const ASYNC = { serves: "primary", replication: { mode: "async", lag: "2s" } };
const backup = (location: string) => ({ backup: { every: "2m", in: location, restore: "1m" } });
const restore = (location: string, more: Partial<Disaster> = {}) =>
  disaster({
    rule: ASYNC,
    data: backup("c"),
    runbooks: { "8m": [inZone("restoreData", location)] },
    ...more,
  });

describe("a restore at a fixed time", () => {
  it.each<[object, string]>([
    [ASYNC, "a"],
    [{ ...ASYNC, stepDown: "never" }, "b"],
    [{ ...ASYNC, election: "none" }, "b"],
    [{ ...ASYNC, election: "operator" }, "b"],
    [{ profile: "patroni", replication: { mode: "sync" } }, "a"],
    [{ serves: "majority" }, "b"],
  ])("stops a store with %j, and loses the writes since the backup in %s", (rule, location) => {
    const { ends, values, causes, periods, metric } = restore(location, { rule });
    expect([...ends, ...values("rpo", "writesStopped")]).toEqual([545, 120, 65]);
    expect([causes[0], periods("twoWriters")]).toEqual(["noPrimary/restoring", []]);
    expect(metric("singleCopy").censored).toBeFalsy();
  });

  it("lets the replicas copy the restored store", () => {
    const { periods } = restore("a", { data: { ...backup("c"), size: "100MB", writeSize: "5KB" } });
    expect(periods("catchingUp")).toEqual(["b", "c"].map((zone) => [zone, 545, 745]));
  });

  it("is carried out although a failure has come before it", () => {
    expect(restore("a", { failures: [lost("b")] }).values("rpo")).toEqual([120]);
  });

  it("stops nothing if the backup cannot be reached", () => {
    const { ends, values } = restore("a", { failures: [lost("c")] });
    expect([...ends, ...values("rpo", "writesStopped")]).toEqual(["backupUnreachable", 0, 0]);
  });

  it("lets the store resume with its own data if the backup is lost meanwhile", () => {
    const { ends, values } = restore("a", { failures: [lost("c", { at: "8m30s" })] });
    expect([...ends, ...values("writesStopped")]).toEqual(["backupUnreachable", 30 + 60 + 5]);
    expect(values("rpo")).toEqual([0]);
  });

  it("begins again on another member if its own loses the backup", () => {
    expect(restore("city", { failures: [cut("a", "c", { at: "8m30s" })] }).ends).toEqual([575]);
  });
});

describe("a restore after a failure that the store has survived", () => {
  const triggered = (location: string) => {
    const when = { unreachable: { location: "b", for: "1m" } };
    const actors = [{ name: "dr", when, after: "2m", do: [inZone("restoreData", location), { wait: "1s" }] }];
    return restore(location, { failures: [lost("b")], more: { actors } });
  };

  it("is not needed where the primary is", () => {
    const { result, values } = triggered("a");
    expect(result.runbooks?.[0]?.steps.map(({ isNotNeeded }) => isNotNeeded)).toEqual([true, undefined]);
    expect(values("rpo", "writesStopped")).toEqual([0, 0]);
  });

  it("is refused elsewhere", () => {
    expect(triggered("c").ends).toEqual(["primaryServes"]);
  });

  it("is carried out if a later change has triggered the runbook", () => {
    const when = { podPendingFor: "20s" };
    const actors = [
      { name: "change", at: "7m", do: [{ cordon: { centre: "c" } }, inZone("deletePods", "c")] },
      { name: "undo", when, after: "1m", do: [inZone("restoreData", "a")] },
    ];
    const failures = [{ kind: "slow", scope: { between: ["a", "b"] }, latency: 2, at: "5m" }];
    expect(restore("a", { failures, more: { actors } }).causes).toContain("noPrimary/restoring");
  });
});

it("leaves the RPO open if the run ends during the restore", () => {
  const input = { rule: ASYNC, data: backup("c"), runbooks: { "8m": [inZone("restoreData", "a")] } };
  const { model, policies } = compiledOf(scenarioText(OBJECTS, { ...specOf(input), horizon: "8m30s" }));
  expect(simulate(model, present(policies[0], "a policy"), 0).facts?.openRecoveries).toEqual([DB]);
});

it("refuses to delete claims that it cannot find, because their pods are gone", () => {
  const database = { kind: "StatefulSet", storage: "claim" } as const;
  const of = subjectOf(database);
  const steps = [{ scale: { of, replicas: 0 } }, { wait: "2m" }, { deletePods: { of, claims: true } }];
  const actors = [{ name: "team", at: "5m", do: steps }];
  expect(runDatabase(database, { actors }).refusals).toEqual(["noTarget"]);
});

it("refuses a rebuild whose only left-out member is down", () => {
  const runbooks = { "8m": [inZone("fence", "b"), inZone("rebuildReplica", "city")] };
  const data = { size: "1MB", writeSize: "1KB" };
  expect(disaster({ rule: ASYNC, data, failures: [lost("b")], runbooks }).ends).toEqual([480, "noReplica"]);
});
