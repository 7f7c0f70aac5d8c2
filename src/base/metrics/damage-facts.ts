/** What a run records about damaged data: the copy that was restored or why there was none, and the stages of the outage. */
import type { DataDamage } from "../failures/fault-injector.ts";
import type { Micros } from "../units/time.ts";

/** Why no copy can be restored. Of several copies, the one whose cause comes first here was the closest to being of use. */
export const NO_CLEAN_COPY = [
  "backupUnreachable",
  "backupExpired",
  "delayPassed",
  "backupDestroyed",
  "noBackup",
] as const;

export type NoCleanCopy = (typeof NO_CLEAN_COPY)[number];

export function isNoCleanCopy(cause: string | null | undefined): cause is NoCleanCopy {
  return NO_CLEAN_COPY.some((known) => known === cause);
}

/** `backup` is an index in the store's list of backups. With `pointInTime`, its archived log is replayed too. */
export type CopySource =
  { readonly kind: "backup" | "pointInTime"; readonly backup: number } | { readonly kind: "delayedReplica" };

export interface CleanCopy {
  readonly source: CopySource;
  /** The time from its last write to the notice of the damage, which is the RPO. */
  readonly ageUs: Micros;
  readonly restoreUs: Micros;
  readonly replayUs: Micros;
  /** Set for a backup whose archived log would not be replayed. No step restores such a copy. */
  readonly skipsLog?: true;
}

export interface UnusableCopy {
  readonly source: CopySource;
  readonly cause: NoCleanCopy;
  /** For a retention or a delay that was too short: its length, and how far the copy would have had to reach back. */
  readonly limit?: { readonly statedUs: Micros; readonly neededUs: Micros };
}

/** The copies that a restore did not take. */
export interface OtherCopies {
  readonly unusable: readonly UnusableCopy[];
  /** The clean copies that are older, but would be restored sooner, with the newest first. It is absent if there are none. */
  readonly faster?: readonly CleanCopy[];
}

/** The newest clean copy, or why there is none. */
export type CopyChoice = OtherCopies &
  (
    | { readonly copy: CleanCopy; readonly cause?: undefined }
    | { readonly copy?: undefined; readonly cause: NoCleanCopy }
  );

/**
 * - `decision`: from the notice until the restore starts, including the steps before it.
 * - `replica`: from the end of the replay until the store accepts writes. The restored member is promoted, and the replicas
 *   that must confirm writes copy its data.
 */
export type RestoreStageName = "decision" | "restore" | "replay" | "replica";

export interface RestoreStage {
  readonly stage: RestoreStageName;
  readonly fromUs: Micros;
  /** It is null if the stage had not ended by the end of the run. */
  readonly untilUs: Micros | null;
}

export type DamageFacts = DataDamage &
  CopyChoice & {
    /** The time from the notice at which the copy was chosen. It is absent if no step `restoreData` got that far. */
    readonly chosenAfterUs?: Micros;
    /** If no step chose the copy: the time from the notice at which its retention or delay ends, if it has one. */
    readonly usableForUs?: Micros;
    /** Set if writes waited for a replica whose time to copy the restored data is assumed, for lack of a size or a rate. */
    readonly assumedCopy?: { readonly takesUs: Micros; readonly isFromBackup: boolean };
    /** For a storage class: the workloads that have volumes in it. */
    readonly workloads?: readonly string[];
    /** The stages that began and took time, in order. */
    readonly stages: readonly RestoreStage[];
  };
