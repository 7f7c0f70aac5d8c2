/** Tests that a step on data which can never work, and a size or backup without effect, are reported beforehand. */
import { describe, expect, it } from "vitest";
import { bytesOf } from "../../../src/scenario/scalars.ts";
import {
  type Disaster,
  inZone,
  OBJECTS,
  RELAX,
  specOf,
  TOPOLOGY,
  UNRELAX,
} from "../../cluster/applications/disasters.ts";
import { DB, scenarioText, workload } from "../../cluster/applications/harness.ts";
import { compiledOf } from "../../cluster/scenarios.ts";
import { expectRefusal } from "../problems.ts";

const PRIMARY = { serves: "primary" };
const SYNC = { serves: "primary", replication: { mode: "sync" } };

function compile(input: Disaster, objects: readonly object[] = OBJECTS) {
  return compiledOf(scenarioText(objects, specOf(input)));
}

describe("a step on data is an input error", () => {
  const noBandwidth = { topology: { ...TOPOLOGY, links: [] } };

  it.each<[string, string, object, object, Partial<Disaster>?]>([
    ["a stateless workload", "serving rule", PRIMARY, { fence: { of: "deployment/default/web", in: "a" } }],
    ["an unknown place", "moon", PRIMARY, inZone("fence", "moon")],
    ["a place without nodes", "nodes", PRIMARY, inZone("switchover", "control")],
    ["a promotion without a primary", "forceQuorum", { serves: "majority" }, inZone("promoteReplica", "c")],
    [
      "a forced quorum without votes",
      "quorum",
      { ...PRIMARY, election: "lease" },
      inZone("forceQuorum", "c"),
    ],
    [
      "a switchover without a leader",
      "leader",
      { serves: "quorum" },
      inZone("switchover", "c"),
      { data: null },
    ],
    ["relaxing a quorum", "synchronous", { serves: "quorum" }, RELAX, { data: null }],
    ["restoring what no step relaxes", "relaxReplication", SYNC, UNRELAX],
    ["a restore without a backup", "backup", PRIMARY, inZone("restoreData", "c")],
    ["a rebuild without a size", "size", PRIMARY, inZone("rebuildReplica", "c")],
    [
      "a rebuild without a rate",
      "copyRate",
      PRIMARY,
      inZone("rebuildReplica", "c"),
      { data: { size: "1GB" }, more: noBandwidth },
    ],
    [
      "a data item that has copies",
      "copies",
      PRIMARY,
      inZone("fence", "a"),
      { data: { copies: { from: "a", to: "c", mode: "async" } } },
    ],
  ])("for %s", (_, term, rule, step, more = {}) => {
    expectRefusal(
      () => compile({ rule, runbooks: { "5m": [step] }, ...more }),
      new RegExp(`spec\\.actors\\[0\\].*: .*${term}`),
    );
  });

  it("for the shards of Redis Cluster", () => {
    const objects = [workload("db", ["a", "b", "c", "a", "b", "c"])];
    const input = { rule: { profile: "redis-cluster" }, runbooks: { "5m": [inZone("fence", "a")] } };
    expectRefusal(() => compile(input, objects), "Redis Cluster");
  });

  it("after a condition, without the time to decide", () => {
    const actors = [{ name: "hasty", when: { nodeNotReadyFor: "1m" }, do: [inZone("fence", "a")] }];
    expect(() => compile({ rule: PRIMARY, more: { actors } })).toThrow("expected after");
  });
});

describe("a size", () => {
  it("has decimal or binary prefixes", () => {
    expect(["200B", "2KB", "1.5TB", "2Ki", "1GiB"].map(bytesOf)).toEqual([
      200,
      2e3,
      1.5e12,
      2048,
      1024 * 1024 * 1024,
    ]);
  });

  it("is an input error beside copies", () => {
    const data = { size: "1GB", copies: { from: "a", to: "c", mode: "async" } };
    expect(() => compile({ rule: PRIMARY, data })).toThrow("expected size only for an application");
  });
});

describe("an asynchronous replica is promoted automatically", () => {
  const cluster = (synchronous: object) => ({
    apiVersion: "postgresql.cnpg.io/v1",
    kind: "Cluster",
    metadata: { name: "db" },
    spec: {
      instances: 3,
      storage: { size: "1Gi" },
      postgresql: { synchronous: { method: "any", number: 1, ...synchronous } },
    },
  });
  const promotes = (text: string) => compiledOf(text).model.applications?.[0]?.replication.promoteAsync;

  it("by Patroni only in asynchronous mode", () => {
    const rules = (mode: string) => ({
      applications: { rules: [{ of: DB, profile: "patroni", replication: { mode } }] },
    });
    const modes = ["async", "semiSync", "sync"];
    expect(modes.map((mode) => promotes(scenarioText(OBJECTS, rules(mode))))).toEqual([true, false, false]);
  });

  it("by CloudNativePG unless failoverQuorum is set", () => {
    const settings = [{}, { failoverQuorum: true }];
    expect(settings.map((one) => promotes(scenarioText([cluster(one)])))).toEqual([true, false]);
  });
});
