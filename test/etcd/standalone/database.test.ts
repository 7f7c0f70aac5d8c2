/** Tests the size of the database in an EtcdStudy. The measurements are those of three members of etcd 3.4.16. */
import { describe, expect, it } from "vitest";
import { HOUR, MINUTE, SECOND } from "../../../src/base/units/time.ts";
import type { EtcdReplication } from "../../../src/etcd/standalone/results.ts";
import { formatProblem } from "../../../src/kube/read/problems.ts";
import { loadEtcdStudy } from "../../../src/scenario/etcd-study/etcd-study.ts";
import { memory } from "../../scenario/support.ts";
import { CONSTANT_STUDY, isCensored, metric, runStudy } from "./support.ts";

const MIB = 2 ** 20;

/** Slow heartbeats keep long runs cheap. */
function study(horizon: string, etcd: string, events = "", clients = ""): string {
  return `${CONSTANT_STUDY.replace("40s", horizon)}
  etcd: { heartbeatInterval: 1s, electionTimeout: 5s, ${etcd} }
  events: [${events}]
  clients: [${clients}]`;
}

const rowsOf = ({ conditions = [] }: EtcdReplication, name: string) =>
  conditions.filter(({ condition }) => condition === name);
const mebibytes = (run: EtcdReplication, name: string): number => Math.round((metric(run, name) ?? 0) / MIB);

describe("growth", () => {
  it("raises the alarm when live data reaches the quota", () => {
    const run = runStudy(study("15m", "liveData: 1Gi, growth: 6Gi/h"));
    const [alarm] = rowsOf(run, "noSpace");
    expect(alarm).toMatchObject({ of: "etcd", cause: "liveData", untilUs: null });
    expect(alarm?.facts?.database?.missingSteps).toEqual(["delete", "compact", "defragment", "disarm"]);
    // Nothing is written before the first election.
    expect(alarm?.fromUs).toBeGreaterThan(10 * MINUTE);
    expect(alarm?.fromUs).toBeLessThan(10 * MINUTE + 15 * SECOND);
    expect(metric(run, "noSpace")).toBeCloseTo((15 * MINUTE - (alarm?.fromUs ?? 0)) / SECOND);
    expect(isCensored(run, "noSpace", "group")).toBe(true);
  });

  it.each([
    ["", "neverCompacted", undefined],
    ["compactionInterval: 5m", "history", 5 * MINUTE],
    ["autoCompactionRetention: 2h", "history", HOUR],
  ])("of the history fills the quota with { %s } as %s", (compaction, cause, compactionUs) => {
    const [alarm] = rowsOf(runStudy(study("8m", `rewrites: 300Mi/m, ${compaction}`)), "noSpace");
    expect([alarm?.cause, alarm?.facts?.database?.compactionUs]).toEqual([cause, compactionUs]);
    expect(alarm?.facts?.database?.missingSteps).toEqual(["compact", "defragment", "disarm"]);
  });

  it.each(["compactionInterval", "autoCompactionRetention"])(
    "keeps one to two periods of history with %s",
    (field) => {
      const run = runStudy(study("7m10s", `liveData: 100Mi, rewrites: 60Mi/m, ${field}: 1m`));
      expect(run.conditions).toBeUndefined();
      expect([mebibytes(run, "fileSize"), mebibytes(run, "sizeInUse")]).toEqual([220, 160]);
    },
  );

  it.each([
    ["compactionInterval", ["compact", "defragment", "disarm"]],
    ["autoCompactionRetention", ["defragment", "disarm"]],
  ])("leaves, under the alarm with %s, the steps %j", (field, steps) => {
    const [alarm] = rowsOf(runStudy(study("5m", `rewrites: 3Gi/m, ${field}: 1m`)), "noSpace");
    expect(alarm?.facts?.database?.missingSteps).toEqual(steps);
  });

  it("is not measured in a study that does not concern it", () => {
    expect(metric(runStudy(CONSTANT_STUDY), "fileSize")).toBeUndefined();
  });

  it("blames the missing compaction if a client fills the database", () => {
    const run = runStudy(
      study("1m", "quota: 64Mi", "", "{ name: api, centre: a, every: 200ms, valueSize: 1Mi }"),
    );
    expect(rowsOf(run, "noSpace")).toMatchObject([{ cause: "neverCompacted", untilUs: null }]);
  });
});

describe("the recovery from a full database", () => {
  const STEPS = [
    "{ kind: deleteKeys, size: 99.5%, at: 30s }, { kind: compact, at: 35s }",
    "{ kind: disarm, at: 45s }",
    "{ kind: defragment, for: 1s, at: 55s }",
    "{ kind: disarm, at: 65s }",
  ];
  const runThrough = (steps: number, more = "") =>
    runStudy(
      study(
        "90s",
        "quota: 128Mi, liveData: 128Mi",
        [...STEPS.slice(0, steps), more].filter(Boolean).join(),
        "{ name: api, pause: 400ms, retryPause: 400ms }",
      ),
    );
  const writesAfterLastStep = (run: EtcdReplication) => (run.occurrences.at(-1)?.writeUs ?? null) !== null;
  const alarmsOf = (run: EtcdReplication) =>
    rowsOf(run, "noSpace").map(({ cause, facts }) => [cause, facts?.database?.missingSteps]);

  it("still refuses writes after a deletion and a compaction", () => {
    const run = runThrough(1);
    expect([writesAfterLastStep(run), mebibytes(run, "fileSize"), mebibytes(run, "sizeInUse")]).toEqual([
      false,
      128,
      1,
    ]);
    expect(alarmsOf(run)).toEqual([["liveData", ["defragment", "disarm"]]]);
  });

  it("raises the alarm again after a disarm without a defragmentation", () => {
    const run = runThrough(2);
    expect(writesAfterLastStep(run)).toBe(false);
    expect(alarmsOf(run)).toEqual([
      ["liveData", []],
      ["freePages", ["defragment", "disarm"]],
    ]);
  });

  it("refuses writes after the defragmentation, until it is disarmed again", () => {
    const [defragmented, disarmed] = [runThrough(3), runThrough(4)];
    expect(writesAfterLastStep(defragmented)).toBe(false);
    expect(metric(defragmented, "fileSize")).toBeLessThan(MIB);
    expect(alarmsOf(defragmented).at(-1)).toEqual(["freePages", ["disarm"]]);
    expect(writesAfterLastStep(disarmed)).toBe(true);
    expect(isCensored(disarmed, "noSpace", "group")).toBe(false);
  });

  it("defragments the members in turn", () => {
    const rows = rowsOf(runThrough(3), "defragmenting");
    expect(rows.map(({ of, fromUs }) => [of, fromUs / SECOND])).toEqual([
      ["etcd/a-0", 55],
      ["etcd/b-0", 56],
      ["etcd/c-0", 57],
    ]);
  });

  it.each([
    ["restarts", "{ kind: power, scope: { member: a-0 }, at: [70s, 75s, 80s], for: 1s }"],
    [
      "is replaced",
      "{ kind: removeMember, scope: { member: a-0 }, at: 66s }, { kind: addMember, scope: { member: a-0 }, at: 75s }",
    ],
  ])("lasts if a member %s", (_, events) => {
    const run = runThrough(4, events);
    expect([rowsOf(run, "noSpace").length, mebibytes(run, "fileSize")]).toEqual([2, 1]);
  });
});

describe("a member that was down during the defragmentation", () => {
  const events = `{ kind: crash, scope: { member: a-0 }, at: 25s, for: 75s }, { kind: compact, at: 40s },
    { kind: defragment, at: 45s }, { kind: disarm, at: 50s }`;
  // It misses 50 s of writes, which are 3,200 entries of 16Ki, or 6,400 of 8Ki.
  const runWith = (etcd: string) =>
    runStudy(study("2m", `quota: 128Mi, fileSize: 128Mi, rewrites: 1Mi/s, ${etcd}`, events));

  it.each(["", "writeSize: 8Ki", "version: 3.6"])(
    "keeps its file and raises the alarm with { %s }",
    (etcd) => {
      const run = runWith(etcd);
      const [, alarm] = rowsOf(run, "noSpace");
      expect(alarm).toMatchObject({ cause: "freePages", untilUs: null });
      expect((alarm?.fromUs ?? 0) / SECOND).toBeCloseTo(101, -0.5);
      expect(mebibytes(run, "fileSize")).toBe(128);
    },
  );

  it.each(["version: 3.6", "snapshotCount: 1000"])(
    "gets the leader's file once the log is compacted, with { %s }",
    (etcd) => {
      const run = runWith(`writeSize: 8Ki, ${etcd}`);
      expect(rowsOf(run, "noSpace")).toHaveLength(1);
      expect(metric(run, "fileSize")).toBe(metric(run, "sizeInUse"));
    },
  );
});

describe("a defragmentation", () => {
  it("of the leader stops only the leader's own clients, and causes no election", () => {
    const run = runStudy(`${CONSTANT_STUDY.replace("40s", "1m")}
  clients:
  - { name: put, pause: 200ms, failover: false, timeout: 30s }
  - { name: read, op: serializableRead, pause: 200ms, failover: false, timeout: 30s }
  events: [{ kind: defragment, scope: { leader: true }, at: 20s, for: 17s }]`);
    const leader = run.elections[0]?.centre;
    expect(metric(run, "elections")).toBe(0);
    expect(run.conditions).toMatchObject([
      { of: `etcd/${leader}-0`, condition: "defragmenting", fromUs: 20 * SECOND, untilUs: 37 * SECOND },
    ]);
    for (const centre of ["a", "b", "c"]) {
      for (const client of ["put", "read"])
        expect(metric(run, "outage", `client/${client}-${centre}`)).toBeCloseTo(
          centre === leader ? 17.1 : 0,
          0,
        );
    }
    // Two writes time out after 7s each, which was measured as 7.08s, and the third waits for the end.
    const of = `client/put-${leader}`;
    expect((1 - (metric(run, "answered", of) ?? 0)) * (metric(run, "operations", of) ?? 0)).toBeCloseTo(2);
  });

  it("of the leader costs clients that fail over only their timeout", () => {
    const run = runStudy(`apiVersion: seatrial.dev/v1alpha1
kind: EtcdStudy
metadata: { name: trial }
spec:
  network: { zones: [a, b, c], betweenZones: { oneWay: 1ms } }
  horizon: 90s
  members: { a: 1, b: 1, c: 1 }
  clients: [{ name: api, pause: 200ms }]
  events: [{ kind: defragment, scope: { leader: true }, at: 1m, for: 17s }]`);
    expect([metric(run, "elections"), run.occurrences[0]?.doneUs]).toEqual([0, 17 * SECOND]);
    for (const zone of ["a", "b", "c"]) expect(metric(run, "outage", `client/api-${zone}`)).toBeLessThan(1.3);
  });

  it("takes 9s for each GB in use by default", () => {
    const run = runStudy(
      study(
        "1m",
        "liveData: 2G, fileSize: 4G, quota: 8G",
        "{ kind: defragment, scope: { member: a-0 }, at: 20s }",
      ),
    );
    expect((run.occurrences[0]?.doneUs ?? 0) / SECOND).toBeCloseTo(18, 2);
  });

  it("starts again after a crash", () => {
    const events =
      "{ kind: defragment, scope: { member: a-0 }, at: 20s, for: 10s }, { kind: crash, scope: { member: a-0 }, at: 25s, for: 2500ms }";
    const rows = rowsOf(runStudy(study("1m", "", events)), "defragmenting");
    expect(rows.map(({ fromUs, untilUs }) => [fromUs / SECOND, (untilUs ?? 0) / SECOND])).toEqual([
      [20, 25],
      [28, 38],
    ]);
  });
});

it("does not count compacted writes as lost", () => {
  const events =
    "{ kind: compact, at: 25s }, { name: save, kind: backup, scope: { member: a-0 }, at: 30s }, { kind: restore, from: save, scope: { member: a-0 }, at: 32s }";
  const lost = metric(
    runStudy(study("1m", "", events, "{ name: api, centre: a, every: 400ms }")),
    "lostWrites",
    "clients",
  );
  expect(lost).toBeGreaterThanOrEqual(4);
  expect(lost).toBeLessThanOrEqual(6);
});

it("reports all errors in the fields for the size", () => {
  const events =
    "{ kind: compact, scope: { member: a-0 }, at: 20s }, { kind: deleteKeys, at: 20s }, { kind: crash, at: 20s }";
  const text = study("1m", "fileSize: 1Gi, compactionInterval: 1ms, writeSize: 0", events);
  const messages = loadEtcdStudy("study.yaml", memory({ "study.yaml": text }))
    .problems.list()
    .map(formatProblem)
    .join("\n");
  for (const part of [
    "expected no scope, because compact",
    "expected size with kind: deleteKeys",
    "expected etcd.liveData or etcd.growth",
    "expected a scope that crash can have",
    "expected 0, or at least 1s",
    "expected a size above 0",
  ])
    expect(messages).toContain(part);
});
