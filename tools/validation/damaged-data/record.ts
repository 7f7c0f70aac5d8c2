/**
 * Records what real PostgreSQL can restore after a table was dropped.
 *
 * A client writes at a steady rate while base backups are taken. Just before a backup, which is the worst moment, it
 * drops another table, and it goes on writing until the damage is noticed. The recorder knows none of the model's rules.
 * It starts a server from every copy, and notes whether the table is there and how many acknowledged writes are missing.
 */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { PostgresqlFolder, type PostgresqlServer } from "./postgresql.ts";
import type { DamageRecording, DamageSetup, DamageTrial, RecordedCopy } from "./recording.ts";

const WRITES_PER_SECOND = 20;
/** Nothing here loses power, and a busy disk would make the writes unsteady. */
const SETTINGS = { fsync: "off", shared_buffers: "8MB", autovacuum: "off", wal_keep_size: "64MB" };

const SETUPS: readonly DamageSetup[] = [
  { name: "base-backup", backupEvery: 4, unnoticedFor: 3, decision: 1 },
  { name: "archived-log", backupEvery: 4, archiveEvery: 1, unnoticedFor: 3, decision: 4 },
  { name: "delayed-standby", backupEvery: 4, standbyDelay: 30, unnoticedFor: 3, decision: 1 },
  // The standby is still clean at the notice, but applies the damage while the operators decide.
  { name: "delay-has-passed", backupEvery: 4, standbyDelay: 4, unnoticedFor: 2, decision: 7 },
];

export async function recordDamage(programs: string): Promise<DamageRecording> {
  const trials: DamageTrial[] = [];
  let version = "";
  for (const setup of SETUPS) {
    const folder = new PostgresqlFolder(programs);
    try {
      version = await folder.run("postgres", ["--version"]);
      trials.push(await recordTrial(folder, setup));
    } finally {
      await folder.remove();
    }
  }
  return { version, writesPerSecond: WRITES_PER_SECOND, trials };
}

async function recordTrial(folder: PostgresqlFolder, setup: DamageSetup): Promise<DamageTrial> {
  const primary = await startPrimary(folder, setup);
  const standby = await startStandby(folder, primary, setup);
  const { writesAcknowledged, backups, damagingTransaction } = await writeAndDamage(folder, primary, setup);
  await sleep(setup.decision * 1000);
  await standby?.stop();
  await primary.stop();

  const restore = async (data: string, settings: Readonly<Record<string, string>>) => {
    const server = await folder.start(data, { ...settings, archive_mode: "off" }, "acceptsWrites");
    const isClean = server.isRunning() && (await server.query("SELECT to_regclass('customers')")) !== "";
    const writes = isClean ? Number(await server.query("SELECT count(*) FROM orders")) : undefined;
    await server.stop();
    return { isClean, ...(writes !== undefined && { writesLost: writesAcknowledged - writes }) };
  };
  const untilTheDamage = {
    recovery_target_xid: damagingTransaction,
    recovery_target_inclusive: "off",
    recovery_target_action: "promote",
  };
  const recoverUntilTheDamage = async (data: string, restoreCommand: string) => {
    rmSync(join(folder.path, data, "standby.signal"), { force: true });
    await folder.runSystemProgram("touch", [`${data}/recovery.signal`]);
    return restore(data, {
      ...untilTheDamage,
      restore_command: restoreCommand,
      recovery_min_apply_delay: "0",
    });
  };

  const copies: RecordedCopy[] = [];
  for (const [backup, data] of backups.entries()) {
    if (setup.archiveEvery !== undefined) {
      await folder.runSystemProgram("cp", ["-a", data, `${data}-with-log`]);
      const restored = await recoverUntilTheDamage(`${data}-with-log`, "cp ../archive/%f %p");
      copies.push({ kind: "archivedLog", backup, ...restored });
    }
    copies.push({ kind: "backup", backup, ...(await restore(data, {})) });
  }
  // The standby has received the log, although it has not applied all of it, so it needs no archive.
  if (standby !== undefined)
    copies.push({ kind: "delayedReplica", ...(await recoverUntilTheDamage("standby", "false")) });
  return { setup, writesAcknowledged, copies };
}

async function startPrimary(
  folder: PostgresqlFolder,
  { archiveEvery }: DamageSetup,
): Promise<PostgresqlServer> {
  await folder.run("initdb", [
    "--no-sync",
    "--auth=trust",
    "--username=postgres",
    "--wal-segsize=1",
    "primary",
  ]);
  await folder.runSystemProgram("mkdir", ["archive"]);
  const archiving = {
    archive_mode: "on",
    archive_command: "cp %p ../archive/%f",
    archive_timeout: `${archiveEvery}s`,
  };
  const settings = { ...SETTINGS, ...(archiveEvery !== undefined && archiving) };
  const primary = await folder.start("primary", settings, "acceptsWrites");
  await primary.query("CREATE TABLE orders (id integer); CREATE TABLE customers AS SELECT 1 AS id");
  return primary;
}

async function startStandby(
  folder: PostgresqlFolder,
  primary: PostgresqlServer,
  { standbyDelay }: DamageSetup,
) {
  if (standbyDelay === undefined) return undefined;
  await takeBaseBackup(folder, primary, "standby", ["--write-recovery-conf"]);
  return folder.start("standby", { recovery_min_apply_delay: `${standbyDelay}s` }, "acceptsReads");
}

function takeBaseBackup(
  folder: PostgresqlFolder,
  primary: PostgresqlServer,
  data: string,
  options: readonly string[] = [],
): Promise<string> {
  const args = [...primary.address, "--checkpoint=fast", "--no-sync", "--no-manifest", "--pgdata", data];
  return folder.run("pg_basebackup", [...args, ...options]);
}

/**
 * The writes are the clock of this function, so that a busy machine delays the backups and the damage with them. A client
 * that has fallen behind catches up. Two backups end before the damage, and one starts just after it.
 */
async function writeAndDamage(folder: PostgresqlFolder, primary: PostgresqlServer, setup: DamageSetup) {
  const session = folder.session(primary);
  const startMs = performance.now();
  let writesAcknowledged = 0;
  const write = async (): Promise<void> => {
    await sleep(Math.max(0, startMs + (writesAcknowledged * 1000) / WRITES_PER_SECOND - performance.now()));
    await session.send(`INSERT INTO orders VALUES (${writesAcknowledged}) RETURNING id`);
    writesAcknowledged++;
  };
  const writeFor = async (seconds: number): Promise<void> => {
    for (let count = 0; count < seconds * WRITES_PER_SECOND; count++) await write();
  };
  const backups: string[] = [];
  const startBackup = (): Promise<string> => {
    const data = `backup-${backups.length}`;
    backups.push(data);
    return takeBaseBackup(folder, primary, data);
  };

  while (backups.length < 2) {
    let hasEnded = false;
    const backup = startBackup().finally(() => {
      hasEnded = true;
    });
    const writing = async (): Promise<void> => {
      while (!hasEnded) await write();
    };
    await Promise.all([backup, writing()]);
    await writeFor(setup.backupEvery);
  }
  // psql sends statements that `\;` separates as one transaction.
  const damagingTransaction = await session.send("DROP TABLE customers \\; SELECT txid_current()");
  await Promise.all([startBackup(), writeFor(setup.unnoticedFor)]);
  session.close();
  return { writesAcknowledged, backups, damagingTransaction };
}
