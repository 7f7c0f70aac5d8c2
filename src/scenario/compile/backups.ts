/** Compiles the copies of an item of `spec.data` from which its store can be restored. */
import type { BackupModel, RecoveryModel } from "../../cluster/applications/rules/model.ts";
import { durationUs } from "../scalars.ts";
import type { BackupInput, DataInput } from "../schema/data.ts";
import { addProblem, type Place, placeBelow } from "../shape.ts";
import type { DataContext } from "./data-steps.ts";
import { centresOf } from "./locations.ts";

/** `at` is the place of the item. */
export function compileBackups(
  { backup, delayedReplica }: DataInput,
  at: Place,
  context: DataContext,
): Pick<RecoveryModel, "backups" | "delayedReplica"> {
  const placeOf = (index: number): Place =>
    Array.isArray(backup) ? placeBelow(at, "backup", index) : placeBelow(at, "backup");
  return {
    ...(backup && {
      backups: [backup].flat().map((input, index) => backupOf(input, placeOf(index), context)),
    }),
    ...(delayedReplica && {
      delayedReplica: {
        centres: centresOf(
          delayedReplica.in,
          context,
          placeBelow(at, "delayedReplica", "in"),
          context.problems,
        ),
        delayUs: durationUs(delayedReplica.delay),
        restoreUs: durationUs(delayedReplica.restore),
      },
    }),
  };
}

function backupOf(input: BackupInput, at: Place, context: DataContext): BackupModel {
  const { every, retention, pointInTime } = input;
  const { problems } = context;
  const everyUs = durationUs(every);
  // A recovery window may be shorter, because the backup from before the window is kept too.
  if (retention !== undefined && pointInTime === undefined && durationUs(retention) < everyUs) {
    const message = `expected at least the interval of ${every}, because the store would otherwise have no backup at times`;
    addProblem(at, ["retention"], { message, value: retention }, problems);
  }
  if (pointInTime !== undefined && durationUs(pointInTime.archiveEvery) > everyUs) {
    const message = `expected at most the interval of the backups, which is ${every}`;
    addProblem(at, ["pointInTime", "archiveEvery"], { message, value: pointInTime.archiveEvery }, problems);
  }
  return {
    everyUs,
    centres: centresOf(input.in, context, placeBelow(at, "in"), problems),
    restoreUs: durationUs(input.restore),
    ...(retention !== undefined && { retentionUs: durationUs(retention) }),
    ...(input.protected !== undefined && { isProtected: input.protected }),
    ...(pointInTime && {
      pointInTime: {
        archiveEveryUs: durationUs(pointInTime.archiveEvery),
        replayUs: durationUs(pointInTime.replay),
      },
    }),
  };
}
