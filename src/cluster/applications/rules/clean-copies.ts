/**
 * Chooses the copy from which damaged data is restored. Every replica copies the damage at once, so only a copy from before
 * it helps: a backup, a backup with its archived log, or a replica that applies the log with a delay. That copy must still
 * exist when the restore starts. The phase of the backups is not known, so the worst is assumed: the damage began just
 * before the next one.
 *
 * For example, a table is dropped 20m before the notice, and the restore starts 30m after the notice. A daily backup is 24h20m
 * old at the notice, and must be kept for 24h50m. With its log, it ends just before the damage, so 20m of writes are lost.
 * A delayed replica loses the same, but only if its delay exceeds 50m.
 */
import type { DataDamage } from "../../../base/failures/fault-injector.ts";
import {
  type CleanCopy,
  type CopyChoice,
  type CopySource,
  NO_CLEAN_COPY,
  type UnusableCopy,
} from "../../../base/metrics/damage-facts.ts";
import type { Micros } from "../../../base/units/time.ts";
import type { BackupModel, DelayedReplicaModel, RecoveryModel } from "./model.ts";

/** The circumstances in which a restore starts. */
export interface RestoreStart {
  /** The time since the notice of the damage. */
  readonly waitedUs: Micros;
  /** Whether a copy that these centres keep can be read. By default, all can. */
  readonly isReachable?: (centres: readonly number[]) => boolean;
  /** For each backup, how much of the last writes it lacks because another failure has kept them from it. */
  readonly behindUs?: readonly Micros[];
}

/** Of two copies that are equally new, the one that is restored sooner is chosen. */
export function newestCleanCopy(
  { backups = [], delayedReplica }: Pick<RecoveryModel, "backups" | "delayedReplica">,
  damage: DataDamage,
  start: RestoreStart,
): CopyChoice {
  const copies = [
    ...backups.map((backup, index) => copyOfBackup(backup, index, damage, start)),
    ...(delayedReplica ? [copyOfReplica(delayedReplica, damage, start)] : []),
  ];
  const unusable = copies.filter((copy) => "cause" in copy);
  const [copy, ...older] = copies.filter((candidate) => "ageUs" in candidate).sort(newestFirst);
  if (copy !== undefined) {
    const faster = [...older, ...copiesWithoutLog(backups, damage, start)]
      .filter(({ restoreUs, replayUs }) => restoreUs + replayUs < copy.restoreUs + copy.replayUs)
      .sort(newestFirst);
    return { copy, unusable, ...(faster.length > 0 && { faster }) };
  }
  const cause = NO_CLEAN_COPY.find((known) => unusable.some((other) => other.cause === known));
  return { cause: cause ?? "noBackup", unusable };
}

export function newestFirst(a: CleanCopy, b: CleanCopy): number {
  return a.ageUs - b.ageUs || a.restoreUs + a.replayUs - (b.restoreUs + b.replayUs);
}

/** Returns the time from the notice within which the restore of this copy must start, or undefined if nothing limits it. */
export function usableForUs(
  { source, ageUs }: CleanCopy,
  { backups = [], delayedReplica }: Pick<RecoveryModel, "backups" | "delayedReplica">,
): Micros | undefined {
  const limitUs =
    source.kind === "delayedReplica" ? delayedReplica?.delayUs : backups[source.backup]?.retentionUs;
  return limitUs === undefined ? undefined : limitUs - ageUs;
}

/** Returns how much of the last writes a backup lacks at worst, if the store is lost rather than damaged. */
export function backupGapUs({ everyUs, pointInTime }: BackupModel): Micros {
  return pointInTime === undefined || pointInTime.isOnlyForDamage ? everyUs : pointInTime.archiveEveryUs;
}

/** Returns how much of that gap the archived log closes if the data is damaged. */
export function gapClosedForDamageUs({ everyUs, pointInTime }: BackupModel): Micros {
  return pointInTime?.isOnlyForDamage ? everyUs - pointInTime.archiveEveryUs : 0;
}

/** Describes the restore of the backup with this index, if it lacks `ageUs` of the writes. */
export function restoreOf({ restoreUs, pointInTime }: BackupModel, index: number, ageUs: Micros): CleanCopy {
  const source: CopySource = { kind: pointInTime ? "pointInTime" : "backup", backup: index };
  return { source, ageUs, restoreUs, replayUs: pointInTime ? pointInTime.replayUs : 0 };
}

function copyOfBackup(
  backup: BackupModel,
  index: number,
  { unnoticedUs, destroysBackups }: DataDamage,
  { waitedUs, isReachable, behindUs }: RestoreStart,
): CleanCopy | UnusableCopy {
  const { everyUs, pointInTime, retentionUs = Infinity, isProtected = true } = backup;
  // Whoever destroys the backups also destroys the log that has not been archived yet.
  const usualAgeUs = pointInTime
    ? Math.max(unnoticedUs, destroysBackups ? pointInTime.archiveEveryUs : 0)
    : unnoticedUs + everyUs;
  const copy = restoreOf(backup, index, Math.max(usualAgeUs, behindUs?.[index] ?? usualAgeUs));
  const { source } = copy;
  if (destroysBackups && !isProtected) return { source, cause: "backupDestroyed" };
  const limit = { statedUs: retentionUs, neededUs: copy.ageUs + waitedUs };
  if (limit.neededUs > retentionUs) return { source, cause: "backupExpired", limit };
  return isReachable?.(backup.centres) === false ? { source, cause: "backupUnreachable" } : copy;
}

/** A backup that was cut off is behind by its whole interval, where its log is behind by only the interval of the archive. */
function copiesWithoutLog(
  backups: readonly BackupModel[],
  damage: DataDamage,
  start: RestoreStart,
): CleanCopy[] {
  return backups.flatMap(({ pointInTime, ...backup }, index) => {
    if (pointInTime === undefined) return [];
    const behindUs = (start.behindUs ?? []).map((us) => us + backup.everyUs - pointInTime.archiveEveryUs);
    const copy = copyOfBackup(backup, index, damage, { ...start, behindUs });
    return "ageUs" in copy ? { ...copy, skipsLog: true } : [];
  });
}

/** The replica keeps applying the log until the restore stops it. */
function copyOfReplica(
  { centres, delayUs, restoreUs }: DelayedReplicaModel,
  { unnoticedUs, destroysBackups }: DataDamage,
  { waitedUs, isReachable }: RestoreStart,
): CleanCopy | UnusableCopy {
  const source: CopySource = { kind: "delayedReplica" };
  if (destroysBackups) return { source, cause: "backupDestroyed" };
  const limit = { statedUs: delayUs, neededUs: unnoticedUs + waitedUs };
  if (delayUs <= limit.neededUs) return { source, cause: "delayPassed", limit };
  if (isReachable?.(centres) === false) return { source, cause: "backupUnreachable" };
  return { source, ageUs: unnoticedUs, restoreUs, replayUs: 0 };
}
