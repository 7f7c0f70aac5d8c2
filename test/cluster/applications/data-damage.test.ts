/**
 * Tests damaged data by hand calculation. The damage is noticed at 300 s and began 20 s earlier. The runbook begins at 360 s, a
 * restore takes 60 s, and a promotion 5 s. The store takes 100 writes a second.
 */
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { SECOND } from "../../../src/base/units/time.ts";
import { cut, type Disaster, disaster, inZone, lost, RELAX, TOPOLOGY } from "./disasters.ts";
import { DB, runUnpaired, service, withVolumes, workload } from "./harness.ts";
import { backupOf, runDatabase, subjectOf } from "./single-database.ts";

const ASYNC = { serves: "primary", replication: { mode: "async", lag: "2s" } };
const SYNC = { serves: "primary", replication: { mode: "sync" } };
const BACKUP = { every: "1h", in: "c", restore: "1m" };
const LOG = { ...BACKUP, pointInTime: { archiveEvery: "30s", replay: "40s" } };
const RESTORE = inZone("restoreData", "a");

const damage = (more: object = {}) => ({
  kind: "dataDamage",
  scope: { data: DB },
  at: "5m",
  unnoticedFor: "20s",
  ...more,
});

function damaged(input: Partial<Disaster> = {}, objects?: readonly object[]) {
  const outcome = disaster(
    {
      rule: ASYNC,
      data: { backup: BACKUP },
      failures: [damage()],
      runbooks: { "6m": [RESTORE] },
      ...input,
      more: { horizon: "12m", ...input.more },
    },
    objects,
  );
  const row = outcome.result.conditions?.find(({ condition }) => condition === "dataDamaged");
  const facts = present(row?.facts?.damage, "the damage is recorded");
  const rpo = outcome.metric("rpo");
  return {
    ...outcome,
    facts,
    rpo: rpo.censored ? "all" : rpo.value,
    stages: facts.stages.map(
      ({ stage, fromUs, untilUs }) => `${stage} ${untilUs === null ? "open" : (untilUs - fromUs) / SECOND}`,
    ),
  };
}

describe("the restore of damaged data", () => {
  it("loses the interval and the unnoticed time, and takes the decision, the restore and the promotion", () => {
    const { values, stages, outageSeconds, facts, periods } = damaged();
    expect(values("rpo", "writesLost", "writesStopped")).toEqual([3620, 362_000, 125]);
    expect(stages).toEqual(["decision 60", "restore 60", "replica 5"]);
    expect(outageSeconds()).toBeCloseTo(125, 0);
    expect(facts.copy?.source).toEqual({ kind: "backup", backup: 0 });
    expect(periods("dataDamaged")).toEqual([["c", 300, 425]]);
  });

  it("replays the log up to the damage", () => {
    const { rpo, stages } = damaged({ data: { backup: LOG } });
    expect([rpo, ...stages]).toEqual([20, "decision 60", "restore 60", "replay 40", "replica 5"]);
  });

  it("needs no long run for damage that began ten days ago", () => {
    expect(damaged({ failures: [damage({ unnoticedFor: "10d" })] }).rpo).toBe(864_000 + 3600);
  });

  it("takes the delayed replica if the restore starts within its delay", () => {
    const withDelay = (delay: string) =>
      damaged({ data: { backup: BACKUP, delayedReplica: { in: "b", delay, restore: "10s" } } });
    expect([withDelay("81s").rpo, withDelay("81s").stages[1]]).toEqual([20, "restore 10"]);
    expect([withDelay("80s").rpo, withDelay("80s").facts.unusable[0]?.cause]).toEqual([3620, "delayPassed"]);
  });

  it.each<[string, object, object]>([
    ["backupExpired", { backup: { ...BACKUP, retention: "1h1m" } }, {}],
    ["backupDestroyed", { backup: { ...BACKUP, protected: false } }, { destroysBackups: true }],
    ["delayPassed", { delayedReplica: { in: "b", delay: "1m", restore: "10s" } }, {}],
  ])("is refused with %s, and all data is lost", (cause, data, more) => {
    const { ends, rpo, facts, stages, outageSeconds } = damaged({ data, failures: [damage(more)] });
    expect([...ends, facts.cause, rpo, ...stages]).toEqual([cause, cause, "all", "decision open"]);
    expect(outageSeconds()).toBeCloseTo(420, 0);
  });

  it("is needed although a failure has triggered the runbook and the primary is in its location", () => {
    const when = { serviceDown: { service: "default/db", for: "10s" } };
    const { stages } = damaged({ more: { actors: [{ name: "dba", when, after: "1m", do: [RESTORE] }] } });
    expect(stages.slice(1)).toEqual(["restore 60", "replica 5"]);
  });

  it("takes a copy from before both, if the data is damaged again meanwhile", () => {
    const again = damage({ at: "6m30s", unnoticedFor: "10m" });
    const { rpo, stages } = damaged({ data: { backup: LOG }, failures: [damage(), again] });
    expect([rpo, stages[0]]).toEqual([510, "decision 90"]);
  });

  it("is carried out once by two runbooks", () => {
    const runbooks = { "6m": [RESTORE], "6m10s": [inZone("restoreData", "b")] };
    expect(damaged({ runbooks }).values("writesLost", "writesStopped")).toEqual([362_000, 125]);
  });
});

describe("the replicas of restored data", () => {
  it("hold up synchronous writes until one has copied the store", () => {
    const data = { backup: BACKUP, size: "100MB" };
    expect(damaged({ rule: SYNC, data }).stages.at(-1)).toBe("replica 105");
    expect(damaged({ rule: SYNC, data, runbooks: { "6m": [RELAX, RESTORE] } }).stages.at(-1)).toBe(
      "replica 5",
    );
  });

  it("take as long as the restore if the store has no size", () => {
    const { stages, periods } = damaged({ rule: SYNC });
    expect(stages.at(-1)).toBe("replica 65");
    expect(periods("catchingUp")).toEqual(["b", "c"].map((zone) => [zone, 425, 485]));
  });

  it("are not promoted with the damage, even if the restore did not reach them", () => {
    const failures = [damage(), cut("a", "b", { at: "5m30s" }), lost("a", { at: "7m30s" })];
    const { zones, metric } = damaged({ failures });
    expect([zones, metric("writesStopped").value]).toEqual(["a", 125 + 270]);
  });
});

describe("the kinds of store", () => {
  it.each<[object, number]>([
    [{ serves: "majority" }, 2],
    [{ profile: "galera" }, 2],
    [{ serves: "quorum" }, 0],
    [{ profile: "kafka" }, 0],
  ])("with %j serves without waiting for the %d members that copy the restored data", (rule, copying) => {
    const { rpo, outageSeconds, periods } = damaged({ rule });
    expect([rpo, periods("catchingUp").length]).toEqual([3620, copying]);
    expect(outageSeconds()).toBeGreaterThan(119);
    expect(outageSeconds()).toBeLessThan(126);
  });

  it("restores a database with one pod", () => {
    const database = { storage: "claim" } as const;
    const of = subjectOf(database);
    const { rpo, lostSeconds } = runDatabase(database, {
      horizon: "10m",
      data: backupOf(database),
      failures: [damage({ scope: { data: of } })],
      actors: [{ name: "dba", at: "6m", do: [{ restoreData: { of, in: "city" } }] }],
    });
    expect([rpo, Math.round(lostSeconds)]).toEqual([80, 120]);
  });

  const CLASS = { apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata: { name: "disk" } };
  const onStorage = (of: string, data: readonly object[], more: object = {}) => ({
    topology: TOPOLOGY,
    horizon: "10m",
    storage: [{ class: "disk", centres: ["a", "b"], witness: "c", failover: "5s" }],
    data,
    failures: [damage({ scope: { data: of }, ...more })],
  });
  const [set = {}] = withVolumes(workload("db", ["a"]));
  const mirrored = [set, { ...CLASS, provisioner: "csi.array.example.com" }, service("db", { app: "db" })];

  it("restores both sides of mirrored storage, and counts the loss for the workloads on it", () => {
    const of = "storageclass/disk";
    const actors = [{ name: "dba", at: "6m", do: [{ restoreData: { of, in: "a" } }] }];
    const spec = { ...onStorage(of, [{ of, writes: "1/s", backup: BACKUP }]), actors };
    const { metric, outageSeconds } = runUnpaired(mirrored, spec);
    expect([metric("rpo", of).value, metric("rpo").value]).toEqual([3620, 3620]);
    expect(outageSeconds()).toBeCloseTo(metric("writesStopped", of).value, 0);
    expect(outageSeconds()).toBeCloseTo(123, -1);
  });

  it("judges the backup of a database by the damage of the storage below it", () => {
    const data = [{ of: DB, writes: "1/s", backup: { ...BACKUP, protected: false } }];
    const applications = { rules: [{ of: DB, serves: "primary", election: "none" }] };
    const rpoWith = (more: object) =>
      runUnpaired(mirrored, { ...onStorage("storageclass/disk", data, more), applications }).metric("rpo");
    expect([rpoWith({}).value, rpoWith({ destroysBackups: true }).censored]).toEqual([3620, true]);
  });

  it("fails the calls to a managed database, whose standby has the damage too", () => {
    const of = "external/orders";
    const steps = [{ promoteReplica: { of, in: "c" }, duration: "10s" }, { restoreData: { of, in: "c" } }];
    const { metric, outageSeconds } = runUnpaired([], {
      topology: TOPOLOGY,
      horizon: "10m",
      external: [
        { name: "orders", centres: ["a", "b"], failover: "20s", standby: { centres: ["c"], lag: "5s" } },
      ],
      data: [{ of, writes: "10/s", backup: LOG }],
      workload: {
        objects: [workload("web", ["c"], { kind: "Deployment" }), service("web", { app: "web" })],
        traffic: [{ service: "web", from: { c: "10/s" } }],
        calls: [{ from: "deployment/default/web", to: "orders" }],
      },
      failures: [damage({ scope: { data: of } })],
      actors: [{ name: "dba", at: "6m", do: steps }],
    });
    expect([metric("rpo", of).value, metric("writesLost", of).value]).toEqual([20, 200]);
    expect(outageSeconds("web")).toBeCloseTo(metric("writesStopped", of).value, 0);
    // The restore starts after the promotion, and each ends with a failover of up to 20 s.
    expect(outageSeconds("web")).toBeGreaterThanOrEqual(60 + 10 + 100);
    expect(outageSeconds("web")).toBeLessThanOrEqual(60 + 10 + 100 + 2 * 20);
  });
});

describe("damaged data without a restore", () => {
  it.each<[string, Partial<Disaster>]>([
    ["nothing", {}],
    ["a failover", { failures: [damage(), lost("a", { at: "6m" })] }],
    ["a promotion", { runbooks: { "6m": [inZone("fence", "a"), inZone("promoteReplica", "c")] } }],
    ["a switchover", { runbooks: { "6m": [inZone("switchover", "b")] } }],
    ["a restart", { runbooks: { "6m": [{ rolloutRestart: DB }] } }],
  ])("is not cured by %s, and has the RPO of the best copy", (_, input) => {
    const { values, outageSeconds } = damaged({ runbooks: {}, ...input });
    expect(values("rpo", "writesLost", "writesStopped")).toEqual([3620, 362_000, 420]);
    expect(outageSeconds()).toBeCloseTo(420, 0);
  });

  it("records how long the best copy stays clean", () => {
    const delayedReplica = { in: "b", delay: "50s", restore: "5s" };
    const usableUs = (data: object) => damaged({ data, runbooks: {} }).facts.usableForUs;
    expect(usableUs({ delayedReplica })).toBe(30 * SECOND);
    expect(usableUs({ backup: { ...BACKUP, retention: "2h" } })).toBe(3580 * SECOND);
  });

  it("is all lost without a backup", () => {
    const { rpo, facts } = damaged({ data: null, runbooks: {} });
    expect([rpo, facts.cause]).toEqual(["all", "noBackup"]);
  });
});

describe("damage together with the loss of a centre", () => {
  const weekly = { every: "7d", in: "b", restore: "2m" };

  it("takes the backup that is left", () => {
    const { rpo, stages } = damaged({ data: { backup: [BACKUP, weekly] }, failures: [damage(), lost("c")] });
    expect([rpo, stages[1]]).toEqual([604_820, "restore 120"]);
  });

  it("loses all data with the only backup", () => {
    const { ends, rpo } = damaged({ failures: [damage(), lost("c")] });
    expect([...ends, rpo]).toEqual(["backupUnreachable", "all"]);
  });

  it("loses the log that the lost members had not archived", () => {
    const failures = [damage({ unnoticedFor: "0s" }), lost("a")];
    const runbooks = { "6m": [inZone("restoreData", "b")] };
    const rule = { ...ASYNC, election: "none" };
    expect(damaged({ rule, data: { backup: LOG }, failures, runbooks }).rpo).toBe(30);
  });
});

describe("the restore of a lost store", () => {
  const restored = (backup: object) => {
    const { ends, values } = disaster({
      rule: { ...ASYNC, election: "none" },
      data: { backup },
      failures: [lost("a")],
      runbooks: { "6m": [inZone("restoreData", "b")] },
      more: { horizon: "10m" },
    });
    return [...ends, ...values("rpo")];
  };

  it("loses one interval of the archived log, and replays the rest", () => {
    expect(restored(LOG)).toEqual([465, 30]);
  });

  it("takes the newest backup that survives", () => {
    expect(restored([{ ...LOG, in: "a" }, { ...BACKUP, every: "7d" }, BACKUP])).toEqual([425, 3600]);
  });
});
