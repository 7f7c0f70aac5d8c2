/** Each fix for damaged data is proposed only where a restore would take its copy, and says what people must do for it. */
import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import type { CauseRow } from "../../src/base/metrics/causes.ts";
import type { ConditionRow } from "../../src/base/metrics/conditions.ts";
import { type DamageFacts, NO_CLEAN_COPY } from "../../src/base/metrics/damage-facts.ts";
import type { CompactRun } from "../../src/base/metrics/replication.ts";
import { MINUTE } from "../../src/base/units/time.ts";
import type { Verdict } from "../../src/experiments/runner/objectives.ts";
import { diagnose } from "../../src/outages/diagnosis/diagnose.ts";
import type { StoreTraits } from "../../src/outages/store-traits.ts";
import { changedQuestion } from "../../src/remedies/fixes/question.ts";
import { FIXES } from "../../src/remedies/fixes/table.ts";
import { damageLossRemedies, damageOutageRemedies } from "../../src/remedies/list/damage.ts";
import { fasterCopyWithinObjectives } from "../../src/remedies/list/faster-copy.ts";
import { needsFor } from "../../src/remedies/list/list.ts";
import { lossOf } from "../../src/remedies/list/losses.ts";
import { type FixName, listed, textOf } from "../../src/remedies/list/remedy.ts";
import { Workspace } from "../app/cli/harness.ts";
import { partly, QUIET_RUN } from "../hand-made.ts";
import {
  COPY_SPEED,
  DAILY,
  type DamageDesign,
  damaged,
  factsOf,
  LOGGED,
  RESTORE,
  SYNCHRONOUS,
} from "./damage-designs.ts";
import { candidatesIn, openedIn } from "./situations.ts";
import { cloudNativePg, DB, lost, object, redis, scenario, spilo, TWO_SITES } from "./store-designs.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

/** Returns the mildest alternative: its edited fields, and whether it is work by hand or leaves a step to people. */
async function proposed(fix: FixName, design: DamageDesign) {
  const { scenario: text, ...asked } = damaged(design);
  const { candidates, obstacles } = await candidatesIn(workspace, text, { fix, ...asked });
  const { candidate } = candidates[0] ?? {};
  const changes = candidate?.shown() ?? [];
  const fields = (candidate?.files.fieldEdits() ?? []).map(({ object: of, path, to }) => [
    `${of ? `${of} ` : ""}${path.slice(1).join(".")}`,
    to,
  ]);
  await candidate?.files.compile();
  return {
    fields: Object.fromEntries(fields),
    isWorkByHand: changes.some(({ isWorkByHand }) => isWorkByHand),
    stepCount: changes.flatMap(({ manualSteps = [] }) => manualSteps).length,
    obstacles,
  };
}

const NOTHING = { fields: {}, isWorkByHand: false, stepCount: 0, obstacles: [] };
const inScenario = (fields: object) => ({ ...NOTHING, fields, stepCount: 1 });
const byHand = (fields: object) => ({ ...inScenario(fields), isWorkByHand: true });
const RANSOMWARE = { destroysBackups: true };
const UNPROTECTED = { ...DAILY, protected: false };
const SHORT_DELAY = { in: "b", delay: "15m", restore: "5m" };

describe("a fix for damaged data", () => {
  it.each<[FixName, string, DamageDesign, object]>([
    // 10d + 24h + 10m take 79 % of 14d, and a day more does not leave a fifth.
    [
      "longerRetention",
      "a late notice",
      { backups: [DAILY], unnoticedFor: "10d" },
      inScenario({ "data.0.backup.retention": "14d" }),
    ],
    [
      "longerRetention",
      "a later one",
      { backups: [DAILY], unnoticedFor: "11d" },
      inScenario({ "data.0.backup.retention": "30d" }),
    ],
    ["longerRetention", "a backup that is kept", { backups: [DAILY] }, NOTHING],
    [
      "longerRetention",
      "the newer of two expired backups",
      { backups: [DAILY, { ...DAILY, every: "1h" }], unnoticedFor: "10d" },
      inScenario({ "data.0.backup.1.retention": "14d" }),
    ],
    [
      "longerRetention",
      "an expired backup that is older than the restored one",
      { backups: [DAILY, { ...LOGGED, retention: "30d" }], unnoticedFor: "10d" },
      NOTHING,
    ],
    [
      "longerRetention",
      "a doubt",
      { backups: [{ ...DAILY, retention: undefined }], simulated: [{ ...DAILY, retention: "24h" }] },
      byHand({ "data.0.backup.retention": "2d" }),
    ],
    [
      "protectedBackup",
      "ransomware",
      { backups: [UNPROTECTED], ...RANSOMWARE },
      byHand({ "data.0.backup.protected": true }),
    ],
    ["protectedBackup", "a wrong DELETE", { backups: [UNPROTECTED] }, NOTHING],
    // Of 3h, the notice takes 20m, and 80 % of the rest is 2h 08m. The RPO of 0s is for other failures.
    [
      "backupInterval",
      "an RPO of 3h",
      { backups: [DAILY], rpo: "3h" },
      inScenario({ "data.0.backup.every": "2h" }),
    ],
    [
      "backupInterval",
      "a later notice",
      { backups: [DAILY], rpo: "3h", unnoticedFor: "1h" },
      inScenario({ "data.0.backup.every": "1h" }),
    ],
    [
      "backupInterval",
      "a restore that takes longer",
      { backups: [{ ...DAILY, restore: "3h" }], rpo: "3h" },
      NOTHING,
    ],
    ["backupInterval", "an archived log", { backups: [LOGGED], rpo: "3h" }, NOTHING],
    [
      "backupInterval",
      "a log that ransomware cuts short",
      { backups: [LOGGED], rpo: "3m", unnoticedFor: "1m", ...RANSOMWARE },
      inScenario({ "data.0.backup.pointInTime.archiveEvery": "2m" }),
    ],
    [
      "backupInterval",
      "the second backup of a list",
      { backups: [{ ...UNPROTECTED, every: "1h" }, DAILY], rpo: "3h", ...RANSOMWARE },
      inScenario({ "data.0.backup.1.every": "2h" }),
    ],
    [
      "archivedLog",
      "PostgreSQL",
      { backups: [DAILY] },
      byHand({ "data.0.backup.pointInTime": { archiveEvery: "5m", replay: "30m" } }),
    ],
    // 10m to decide and 30m to restore leave 20m.
    [
      "archivedLog",
      "a tight RTO",
      { backups: [DAILY], rto: "1h" },
      byHand({ "data.0.backup.pointInTime": { archiveEvery: "5m", replay: "15m" } }),
    ],
    ["archivedLog", "Redis", { backups: [DAILY], objects: redis("") }, NOTHING],
    // A day of the log is replayed in 48m, so an hour takes 2m. The promotion takes 4m.
    [
      "delayedReplica",
      "a known replay",
      { backups: [LOGGED] },
      byHand({ "data.0.delayedReplica": { in: "c", delay: "1h", restore: "6m" } }),
    ],
    [
      "delayedReplica",
      "an unknown replay",
      { backups: [DAILY] },
      byHand({ "data.0.delayedReplica": { in: "c", delay: "1h", restore: "1h4m" } }),
    ],
    [
      "delayedReplica",
      "a delay that passed",
      { delayedReplica: SHORT_DELAY, unnoticedFor: "1h" },
      inScenario({ "data.0.delayedReplica.delay": "2h" }),
    ],
    ["delayedReplica", "ransomware", { backups: [LOGGED], ...RANSOMWARE }, NOTHING],
    ["delayedReplica", "a notice after days", { backups: [LOGGED], unnoticedFor: "3d" }, NOTHING],
    ["delayedReplica", "Redis", { backups: [DAILY], objects: redis("") }, NOTHING],
    ["writeAloneAfterRestore", "asynchronous replicas", { backups: [DAILY], ...COPY_SPEED }, NOTHING],
    ["backupAndRestore", "a runbook that restores already", { backups: [DAILY] }, NOTHING],
  ])("%s for %s", async (fix, _, design, expected) => {
    expect(await proposed(fix, design)).toEqual(expected);
  });

  it("adds a backup that outlasts the damage, and a runbook, by hand", async () => {
    const { fields, isWorkByHand } = await proposed("backupAndRestore", {
      steps: [],
      unnoticedFor: "3d",
      ...RANSOMWARE,
    });
    expect(isWorkByHand).toBe(true);
    expect(fields).toMatchObject({
      "data.0.backup": { every: "1h", in: "c", retention: "7d", protected: true },
      "actors.0.when": { dataDamaged: { of: DB } },
      "actors.0.do": [RESTORE],
    });
  });

  const FAILOVER = [{ fence: { of: DB, in: "a" } }, { promoteReplica: { of: DB, in: "b" } }];

  it("replaces a failover that the damage triggers by the restore", async () => {
    const design = {
      backups: [DAILY],
      when: { dataDamaged: { of: DB } },
      steps: [...FAILOVER, { wait: "1m" }],
    };
    expect(await proposed("backupAndRestore", design)).toEqual(
      inScenario({ "actors.0.do": [RESTORE, { wait: "1m" }] }),
    );
  });

  it("restores only after a failover that has another trigger, and where that has left the primary", async () => {
    const stages = [{ stage: "decision", fromUs: 4 * MINUTE, untilUs: null }] as const;
    const { fields } = await proposed("backupAndRestore", {
      backups: [DAILY],
      steps: FAILOVER,
      stages,
      endUs: 53.5 * MINUTE,
    });
    expect(fields).toMatchObject({
      "actors.1.after": "45m",
      "actors.1.do": [{ restoreData: { of: DB, in: "b" } }],
    });
  });

  /** Adds a backup to `design`, and then changes it with `fix` for a run that has `later` too. */
  async function changedNewBackup(design: DamageDesign, fix: FixName, later: DamageDesign) {
    const { scenario: text, ...asked } = damaged(design);
    const { candidates, wanted } = await candidatesIn(workspace, text, { fix: "backupAndRestore", ...asked });
    const { run } = damaged({ ...design, ...later });
    const both = candidates[0]?.candidate.with(
      { ...wanted, fix, run: partly<CompactRun>({ ...QUIET_RUN, ...present(run, "the case has a run") }) },
      present(FIXES[fix].alternatives[0], "the fix has an alternative"),
    );
    return present(both?.shown()[0], "both fixes apply");
  }

  it("still names a new backup after its interval was shortened", async () => {
    const design = { steps: [], objects: redis(""), rpo: "1h" };
    const change = await changedNewBackup(design, "backupInterval", { backups: [{ ...DAILY, every: "1h" }] });
    expect(change.summary).toMatch(/every 1h in c.*1h -> 30m/);
  });

  it("assumes only one time for the restore of a new backup that is then protected", async () => {
    const later = { backups: [UNPROTECTED], ...RANSOMWARE };
    const change = await changedNewBackup({ steps: [] }, "protectedBackup", later);
    expect(change.summary).toContain("immutable");
    expect(change.assumes).toMatch(/takes 30m$/);
  });

  it("adds only the runbook for a delayed replica that is clean", async () => {
    const { scenario: text, ...asked } = damaged({
      steps: [],
      delayedReplica: { ...SHORT_DELAY, delay: "2h" },
    });
    const { candidates } = await candidatesIn(workspace, text, { fix: "backupAndRestore", ...asked });
    const { candidate } = present(candidates.at(-1), "the fix applies");
    expect([candidate.hasWorkByHand(), candidate.files.field(["actors", 0, "do"])]).toEqual([
      false,
      [RESTORE],
    ]);
  });

  it.each<[string, DamageDesign, string[]]>([
    ["a size", COPY_SPEED, ["restoreData", "relaxReplication", "rebuildReplica", "restoreReplication"]],
    [
      "a rebuild",
      { ...COPY_SPEED, steps: [RESTORE, { rebuildReplica: RESTORE.restoreData }, { wait: "1m" }] },
      ["restoreData", "relaxReplication", "rebuildReplica", "restoreReplication", "wait"],
    ],
    [
      "replicas that return by themselves",
      { stages: [{ stage: "replica", fromUs: 0, untilUs: 20 * MINUTE }] },
      ["restoreData", "relaxReplication", "wait", "restoreReplication"],
    ],
  ])("lets a restored primary write alone, and undoes that, with %s", async (_, design, kinds) => {
    const { fields } = await proposed("writeAloneAfterRestore", {
      backups: [DAILY],
      objects: SYNCHRONOUS,
      ...design,
    });
    expect(fields["actors.0.do"].map((step: object) => Object.keys(step)[0])).toEqual(kinds);
  });
});

describe("CloudNativePG's resources", () => {
  const PLUGIN = "barman-cloud.cloudnative-pg.io";
  const schedule = object("postgresql.cnpg.io/v1", "ScheduledBackup", "daily", {
    spec: { schedule: "0 0 2 * * *", cluster: { name: "db" } },
  });
  const backup = { barmanObjectStore: { destinationPath: "s3://db" }, retentionPolicy: "1w" };
  const replica = object("postgresql.cnpg.io/v1", "Cluster", "late", {
    spec: {
      instances: 1,
      storage: { size: "1Gi" },
      replica: { enabled: true, source: "db", minApplyDelay: "15m" },
    },
  });
  const objects = [...cloudNativePg({ backup }), schedule, replica];

  it.each<[FixName, DamageDesign, object]>([
    [
      "longerRetention",
      { backups: [LOGGED], unnoticedFor: "10d" },
      { "Cluster db backup.retentionPolicy": "14d", "data.0.backup.retention": "14d" },
    ],
    [
      "backupInterval",
      { backups: [LOGGED], rpo: "3m", unnoticedFor: "1m", ...RANSOMWARE },
      {
        "Cluster db postgresql.parameters.archive_timeout": "120s",
        "data.0.backup.pointInTime.archiveEvery": "2m",
      },
    ],
    [
      "delayedReplica",
      { delayedReplica: SHORT_DELAY },
      { "Cluster late replica.minApplyDelay": "1h", "data.0.delayedReplica.delay": "1h" },
    ],
  ])("get the value of %s, which then needs no step by hand", async (fix, design, fields) => {
    expect(await proposed(fix, { ...design, objects, service: "db-rw" })).toEqual({ ...NOTHING, fields });
  });

  it("keep their retention if the backup of the scenario is another, rarer one", async () => {
    const design = { backups: [{ ...DAILY, every: "7d" }], objects, service: "db-rw" };
    expect(await proposed("longerRetention", design)).toEqual(
      inScenario({ "data.0.backup.retention": "14d" }),
    );
  });

  it("get the retention alone if the scenario does not state it", async () => {
    const backups = [{ ...LOGGED, retention: undefined }];
    const design = { backups, simulated: [LOGGED], unnoticedFor: "10d", objects, service: "db-rw" };
    const fields = { "Cluster db backup.retentionPolicy": "14d" };
    expect(await proposed("longerRetention", design)).toEqual({ ...NOTHING, fields });
  });

  it.each([
    [{}, { "Cluster db plugins": [{ name: PLUGIN, isWALArchiver: true }] }],
    [{ plugins: [{ name: PLUGIN }] }, { "Cluster db plugins.0.isWALArchiver": true }],
  ])("get the archive that a new pointInTime needs, as work by hand (%#)", async (spec, fields) => {
    const design = { backups: [DAILY], objects: cloudNativePg(spec), service: "db-rw" };
    expect(await proposed("archivedLog", design)).toEqual(
      byHand({
        ...fields,
        "Cluster db postgresql.parameters.archive_timeout": "300s",
        "data.0.backup.pointInTime": expect.objectContaining({ archiveEvery: "5m" }),
      }),
    );
  });

  it.each([
    ["0 0 2 * * 0", "7d", "2d", "0 0 2 * * *"],
    ["15 30 3 * * *", "24h", "3h", "15 30 1-23/2 * * *"],
    ["@daily", "24h", "3h", "0 0 */2 * * *"],
  ])("get a schedule that keeps the time of day of %s", async (old, every, rpo, expected) => {
    const snapshots = [
      ...cloudNativePg({ backup: { volumeSnapshot: {} } }),
      { ...schedule, spec: { schedule: old, method: "volumeSnapshot", cluster: { name: "db" } } },
    ];
    const { fields } = await proposed("backupInterval", {
      backups: [{ ...DAILY, every, retention: "30d" }],
      rpo,
      objects: snapshots,
      service: "db-rw",
    });
    expect(fields).toEqual({
      "ScheduledBackup daily schedule": expected,
      "data.0.backup.every": every === "7d" ? "1d" : "2h",
    });
  });
});

describe("what no fix can reach", () => {
  it.each<[string, DamageDesign, string[]]>([
    [
      "an RPO below the time until the notice",
      { backups: [LOGGED], rpo: "15m", isOfLoss: true },
      ["15m", "20m"],
    ],
    ["a restore that exceeds the RTO", { backups: [LOGGED], rto: "1h", ...RANSOMWARE }, ["1h 18m", "1h"]],
    ["a long decision", { backups: [DAILY], rto: "36m" }, ["30m", "36m", "6m", "10m"]],
  ])("is explained with its numbers for %s", async (_, design, durations) => {
    const { fields, obstacles } = await proposed("damageLimits", design);
    expect([fields, obstacles.join().match(/\d+h( \d+m)?|\d+m/g)]).toEqual([{}, durations]);
    expect(obstacles).toMatchSnapshot();
  });

  it("is not claimed for objectives that the copy meets", async () => {
    const design = { backups: [LOGGED], rpo: "20m", rto: "88m" };
    expect(await proposed("damageLimits", design)).toEqual(NOTHING);
    expect(await proposed("damageLimits", { ...design, isOfLoss: true })).toEqual(NOTHING);
  });
});

it("an archived log whose assumed replay would miss the RTO gets the limit of that replay instead", async () => {
  // 10m to decide and 30m to restore leave 5m, and the shortest assumed replay takes a quarter of the restore.
  const { fields, obstacles } = await proposed("archivedLog", { backups: [DAILY], rto: "45m" });
  expect([fields, obstacles.join().match(/\d+[hm]/g)]).toEqual([{}, ["45m", "5m"]]);
});

it("no fix may change the damage, or a stated time of a restore", async () => {
  const design = { backups: [DAILY, LOGGED], delayedReplica: SHORT_DELAY, ...RANSOMWARE };
  const files = await openedIn(workspace, damaged(design).scenario);
  const changed = (path: (string | number)[], members: Record<string, unknown>) =>
    changedQuestion(files, files.set(path, members));
  expect([
    changed(["failures", 0], { unnoticedFor: "1m" }),
    changed(["failures", 0], { destroysBackups: false }),
    changed(["data", 0, "backup", 0], { restore: "1m" }),
    changed(["data", 0, "backup", 1, "pointInTime"], { replay: "1m" }),
    changed(["data", 0, "delayedReplica"], { restore: "1m" }),
    changed(["data", 0, "backup", 0], { pointInTime: LOGGED.pointInTime, retention: "30d" }),
  ]).toEqual([
    "failures",
    "failures",
    "data[0].backup[0].restore",
    "data[0].backup[1].pointInTime.replay",
    "data[0].delayedReplica.restore",
    undefined,
  ]);
  const single = await openedIn(workspace, damaged({ backups: [DAILY] }).scenario);
  expect(changedQuestion(single, single.set(["data", 0, "backup"], { restore: "1m" }))).toBe(
    "data[0].backup.restore",
  );
});

it("no remedy for damaged data is a replica, a zone or a failover", () => {
  const withCopy = [factsOf({ backups: [DAILY] }), factsOf({ backups: [LOGGED], steps: [] })];
  const withoutCopy = NO_CLEAN_COPY.map((cause) => ({
    unnoticedUs: 0,
    destroysBackups: false,
    cause,
    unusable: [],
    stages: [],
  }));
  const remedies = [...withCopy, ...withoutCopy].flatMap((facts) => [
    damageOutageRemedies({ of: DB, facts }, undefined),
    damageLossRemedies(DB, facts),
  ]);
  const fixes = listed(remedies).flatMap((remedy) => ("fix" in remedy ? remedy.fix : []));
  expect([...new Set(fixes)].sort()).toEqual([
    "archivedLog",
    "backupAndRestore",
    "backupInterval",
    "backupPlace",
    "damageLimits",
    "delayedReplica",
    "longerRetention",
    "protectedBackup",
  ]);
  expect([...new Set(remedies.map(textOf))]).toMatchSnapshot();
});

it.each([
  ["the restore of another store", "restoreData", 30, { fix: "parallelSteps", subject: "dr" }],
  ["a decision that is longer than that restore", "restoreData", 80, { fix: "damageLimits", subject: DB }],
  ["another kind of step", "wait", 30, { fix: "damageLimits", subject: DB }],
])("a restore that waits 150m, mostly for %s, gets the advice for that", (_, kind, decidedMinutes, need) => {
  const [startedUs, endUs] = [150 * MINUTE, 180 * MINUTE];
  const stages = [
    { stage: "decision", fromUs: 0, untilUs: startedUs },
    { stage: "restore", fromUs: startedUs, untilUs: endUs },
  ] as const;
  const damage = { ...factsOf({ backups: [DAILY], stages }), chosenAfterUs: startedUs };
  const steps = [
    { kind, startUs: decidedMinutes * MINUTE, actedUs: decidedMinutes * MINUTE, endUs: startedUs },
    { kind: "restoreData", startUs: startedUs, actedUs: startedUs, endUs },
  ];
  const period = { fromUs: 0, untilUs: endUs };
  const run = partly<CompactRun>({
    conditions: [{ of: DB, ...period, facts: { damage } }],
    runbooks: [{ actor: "dr", steps }],
  });
  const cause = partly<CauseRow>({ of: "service/shop/db", kind: "noPrimary", object: DB, ...period });
  expect(needsFor(diagnose(run, cause)).filter(({ advice }) => advice)).toMatchObject([need]);
});

describe("an older copy that is restored in 15m instead of 78m, and loses 80m instead of 20m", () => {
  const facts = factsOf({ backups: [LOGGED, { ...DAILY, every: "1h", restore: "15m" }] });
  const rowOf = (of: string, untilUs: number | null, damage: DamageFacts) =>
    partly<ConditionRow>({ of, condition: "dataDamaged", fromUs: 0, untilUs, facts: { damage } });
  const measured = (metric: string, value: number | null, atMost: number, of = DB) =>
    partly<Verdict>({ objective: { metric, atMost }, of, value, met: value !== null && value <= atMost });
  const rto = (minutes: number) => measured("rto", 88 * 60, minutes * 60, "deployment/shop/web");
  const rpo = (minutes: number, of = DB) => measured("rpo", 20 * 60, minutes * 60, of);
  type Extras = Partial<Pick<DamageFacts, "assumedCopy" | "stages" | "workloads">>;
  const assumedCopy: Extras = {
    assumedCopy: { takesUs: 5 * MINUTE, isFromBackup: true },
    stages: [{ stage: "replica", fromUs: 0, untilUs: 5 * MINUTE }],
  };

  it.each<[string, boolean, Verdict[], Extras?, number?]>([
    ["it just meets both objectives", true, [rto(25), rpo(80)]],
    ["it misses one of two RTOs", false, [rto(25), rto(24), rpo(80)]],
    ["it misses the RPO", false, [rto(25), rpo(79)]],
    ["the RTO is met anyway", false, [rto(88), rpo(80)]],
    ["another outage has not ended", false, [rto(25), measured("rto", null, 3600), rpo(80)]],
    ["only another store has an RPO", false, [rto(25), rpo(80, "external/x")]],
    ["a workload on the storage has the RPO", true, [rto(25), rpo(80, "x")], { workloads: ["x"] }],
    ["it loses too many writes", false, [rto(25), rpo(80), measured("writesLost", 1200, 4799)]],
    ["it loses just enough writes", true, [rto(25), rpo(80), measured("writesLost", 1200, 4800)]],
    // The replica would copy for 15m instead of 5m, and the objective must allow another 15m.
    ["the assumed wait for a replica grows too long", false, [rto(49), rpo(80)], assumedCopy],
    ["that wait just fits", true, [rto(50), rpo(80)], assumedCopy],
    ["another store is restored too late", false, [rto(25), rpo(80)], {}, 26],
    ["another store is restored in time", true, [rto(25), rpo(80)], {}, 25],
  ])("if %s, is advised: %s", (_, isAdvised, measurements, more = {}, otherMinutes = 0) => {
    const row = rowOf(DB, 88 * MINUTE, { ...facts, ...more });
    const rows = [row, rowOf("external/x", otherMinutes * MINUTE, facts)];
    expect(fasterCopyWithinObjectives(row, rows, measurements)?.ageUs).toBe(
      isAdvised ? 80 * MINUTE : undefined,
    );
  });
});

it("a workload on damaged storage gets the remedies of that storage", () => {
  const of = "storageclass/data";
  const run = partly<CompactRun>({ conditions: [{ of, facts: { damage: factsOf({ steps: [] }) } }] });
  const [, remedies] = lossOf(DB, false, run, partly<StoreTraits>({ storage: [{ of, workloads: [DB] }] }));
  expect(listed(remedies)).toMatchObject([
    { fix: "backupAndRestore", subject: of },
    { fix: "damageLimits", subject: of },
  ]);
});

describe("after the loss of a site, a list of backups", () => {
  const fieldsFor = async (fix: FixName, backup: readonly object[]) => {
    const text = scenario(spilo(), {
      topology: TWO_SITES,
      data: [{ of: DB, writes: "1/s", backup }],
      objectives: [{ metric: "rpo", of: DB, atMost: "3h", over: "worst" }],
      ...lost({ site: "eu" }),
    });
    const run = { conditions: [{ of: DB, cause: "sinceBackup", detail: "far" }] } as const;
    const { candidates } = await candidatesIn(workspace, text, { fix, subject: DB, run });
    return candidates[0]?.candidate.files
      .fieldEdits()
      .map(({ path, to }) => `${path.slice(3).join(".")} ${to}`);
  };
  const [near, far] = [
    { ...DAILY, every: "1h", in: "a" },
    { ...DAILY, in: "far" },
  ];

  it("gets a shorter interval for the one that was restored", async () => {
    expect(await fieldsFor("backupInterval", [near, far])).toEqual(["backup.1.every 2h"]);
  });

  it("has its newest one moved, unless one is in another site already", async () => {
    expect(await fieldsFor("backupPlace", [{ ...DAILY, in: "b" }, near])).toEqual(["backup.1.in far"]);
    expect(await fieldsFor("backupPlace", [near, far])).toBeUndefined();
  });
});
