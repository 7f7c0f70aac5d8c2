/** Tests the input errors and the assumptions of damaged data. */
import { describe, expect, it } from "vitest";
import { type Disaster, inZone, OBJECTS, specOf } from "../../cluster/applications/disasters.ts";
import { DB, scenarioText, workload } from "../../cluster/applications/harness.ts";
import { compiledOf } from "../../cluster/scenarios.ts";
import { expectRefusal } from "../problems.ts";

const BACKUP = { every: "1h", in: "c", restore: "10m" };

function compile(failure: object, input: Partial<Disaster> = {}) {
  const failures = [{ kind: "dataDamage", scope: { data: DB }, at: "5m", ...failure }];
  const spec = specOf({ rule: { serves: "primary" }, failures, ...input });
  return compiledOf(scenarioText([...OBJECTS, workload("web", ["a"], { kind: "Deployment" })], spec));
}

describe("damaged data is an input error", () => {
  const pointInTime = { archiveEvery: "2h", replay: "1m" };

  it.each<[string, string, object, Partial<Disaster>?]>([
    ["an unknown store", "scope.data", { scope: { data: "statefulset/default/bd" } }],
    ["an unknown managed database", "scope.data", { scope: { data: "external/db" } }],
    ["a stateless workload", "scope.data", { scope: { data: "deployment/default/web" } }],
    ["etcd", "scope.data", { scope: { data: "etcd" } }],
    ["copies", "scope.data", {}, { data: { copies: { from: "a", to: "b", mode: "sync" } } }],
    ["a cache without a backup", "scope.data", {}, { data: { cache: true } }],
    ["a centre", "scope", { scope: { centre: "a" } }],
    ["a repair", "for", { for: "5m" }],
    ["a failure rate", "timeToFailure", { timeToFailure: "100d" }],
    ["another kind", "unnoticedFor", { kind: "power", scope: { centre: "a" }, unnoticedFor: "1h" }],
    ["a short retention", "retention", {}, { data: { backup: [BACKUP, { ...BACKUP, retention: "30m" }] } }],
    ["a rare archive", "archiveEvery", {}, { data: { backup: { ...BACKUP, pointInTime } } }],
    ["a backup without its time", "restore", {}, { data: { backup: { every: "1h", in: "c" } } }],
    ["a replica nowhere", "in", {}, { data: { delayedReplica: { in: "moon", delay: "1h", restore: "1m" } } }],
  ])("with %s", (_, field, failure, input) => {
    expectRefusal(
      () => compile(failure, input),
      new RegExp(`^scenario.yaml:\\d+:\\d+: spec\\S+\\.${field}: `),
    );
  });
});

it("assumes a time for the copy to the replicas, unless the store has a size and a rate", () => {
  const assumed = (data: object) =>
    compile({}, { data: { backup: BACKUP, ...data }, runbooks: { "6m": [inZone("restoreData", "a")] } })
      .assumptions?.filter(({ text }) => /cop(y|ies)|catch up/.test(text))
      .map(({ text }) => text.includes("10m"));
  expect([{}, { size: "1GB" }, { size: "1GB", copyRate: "1MB/s" }].map(assumed)).toEqual([
    [true],
    [true],
    [],
  ]);
});
