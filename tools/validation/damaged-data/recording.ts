/** The format of a recording of damaged data. All times are in seconds. */
import { z } from "zod";

const setup = z.strictObject({
  name: z.string(),
  /** The time from the end of one base backup to the start of the next. */
  backupEvery: z.number(),
  /** PostgreSQL's `archive_timeout`. Without it, the log is not archived. */
  archiveEvery: z.number().optional(),
  /** The standby's `recovery_min_apply_delay`. Without it, there is no standby. */
  standbyDelay: z.number().optional(),
  /** The time from the `DROP TABLE` to the last write. */
  unnoticedFor: z.number(),
  /** The time from the last write to the start of the restore. */
  decision: z.number(),
});

const restoredCopy = z.strictObject({
  kind: z.enum(["backup", "archivedLog", "delayedReplica"]),
  /** For a copy that starts from a base backup: which one, counted from 0. */
  backup: z.number().optional(),
  /** Whether the server started from it, accepted writes and had the dropped table. */
  isClean: z.boolean(),
  /** For a clean copy: the acknowledged writes that it lacked. */
  writesLost: z.number().optional(),
});

const trial = z.strictObject({ setup, writesAcknowledged: z.number(), copies: z.array(restoredCopy) });

const recording = z.strictObject({
  version: z.string(),
  writesPerSecond: z.number(),
  trials: z.array(trial),
});

export type DamageSetup = z.infer<typeof setup>;
export type RecordedCopy = z.infer<typeof restoredCopy>;
export type DamageTrial = z.infer<typeof trial>;
export type DamageRecording = z.infer<typeof recording>;

export const RECORDING_FILE = "tools/recordings/damaged-data/postgresql.json";

export function readDamageRecording(text: string): DamageRecording {
  return recording.parse(JSON.parse(text));
}
