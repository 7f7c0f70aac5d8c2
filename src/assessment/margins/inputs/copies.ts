/**
 * The inputs of a restore: the times of each backup and of a delayed replica, and how late damaged data is noticed.
 *
 * An outage does not grow with the time until the notice. It jumps when the restored copy no longer exists, which can be days
 * later, so the search starts at that value. For example, a daily backup is kept for 7d, and its restore starts 30m after
 * the notice. The notice may then come after 7d - 24h - 30m.
 */

import { present } from "../../../base/assert.ts";
import type { CleanCopy, CopySource, DamageFacts } from "../../../base/metrics/damage-facts.ts";
import { DAY, HOUR, MINUTE, type Micros, SECOND } from "../../../base/units/time.ts";
import type { BackupModel, RecoveryModel } from "../../../cluster/applications/rules/model.ts";
import { storeRulesOf } from "../../../cluster/applications/rules/places.ts";
import type { Model } from "../../../cluster/model/model.ts";
import { withBackup, withDelayedReplica, withLaterNotice } from "../changes.ts";
import type { MarginOutage } from "../outage.ts";
import type { InputKind } from "../types.ts";
import { damagesIn, hasStep, type MarginInputRow, type MarginSources, timeInput } from "./row.ts";

/** A backup without a retention is simulated as kept, so no notice is too late for it. The search ends here. */
const NOTICE_MAX_US = 30 * DAY;

/** A damage that had a clean copy. */
type RestorableDamage = DamageFacts & { readonly copy: CleanCopy };

/** The value is the latest notice of the store's damages that the objective covers. */
export function notice({ model, outages }: MarginSources): MarginInputRow[] {
  return storeRulesOf(model).flatMap(({ name: of, recovery = {} }): MarginInputRow | [] => {
    const damages = outages.flatMap((outage) => restorableDamages(outage, of));
    if (damages.length === 0) return [];
    const unnoticedUs = Math.max(...damages.map((damage) => damage.unnoticedUs));
    const sources: CopySource[] = [
      ...(recovery.backups ?? []).map((_, backup) => ({ kind: "backup", backup }) as const),
      ...(recovery.delayedReplica ? [{ kind: "delayedReplica" } as const] : []),
    ];
    const lastUs = Math.max(
      ...damages.flatMap((damage) => sources.map((source) => latestNoticeUs(recovery, source, damage))),
    );
    const maxUs = lastUs === Infinity ? Math.max(NOTICE_MAX_US, 2 * unnoticedUs) : lastUs + MINUTE;
    return {
      ...timeInput("notice", "failures[].unnoticedFor", unnoticedUs, (changed, us) =>
        withLaterNotice(changed, of, us),
      ),
      of,
      isAssumed: lastUs === Infinity,
      max: maxUs / SECOND,
      ...stepFor(maxUs),
      canAffect: (run) => damagesIn(run, of).length > 0,
      tookPart: (outage) => isHarmedBy(outage, of) && restorableDamages(outage, of).length > 0,
      estimate: (outage, spareSeconds) => {
        const limitsUs = restorableDamages(outage, of).flatMap((damage) => [
          latestNoticeUs(recovery, damage.copy.source, damage),
          outage.losses.has(of) ? damage.unnoticedUs + spareSeconds * SECOND : maxUs,
        ]);
        return Math.min(...limitsUs) / SECOND;
      },
    };
  });
}

/** The times of a restore lengthen an outage, and the intervals enlarge a loss. */
export function backups({ model }: MarginSources): MarginInputRow[] {
  return storeRulesOf(model).flatMap(({ name: of, recovery }) => {
    const all = recovery?.backups ?? [];
    return all.flatMap((backup, index) =>
      backupInputs(model, of, backup, index).map((input) => ({
        ...input,
        of,
        field: `data[].backup${all.length > 1 ? `[${index}]` : ""}.${input.field}`,
        ...(all.length > 1 && { backup: index }),
      })),
    );
  });
}

export function delayedReplicas({ model }: MarginSources): MarginInputRow[] {
  return storeRulesOf(model).flatMap(({ name: of, recovery: { delayedReplica } = {} }): MarginInputRow[] => {
    if (delayedReplica === undefined) return [];
    const undone = (outage: MarginOutage): RestorableDamage[] =>
      restorableDamages(outage, of).filter(({ copy }) => copy.source.kind === "delayedReplica");
    const restore = timeInput(
      "replicaRestore",
      "data[].delayedReplica.restore",
      delayedReplica.restoreUs,
      (changed, restoreUs) => withDelayedReplica(changed, of, { restoreUs }),
    );
    const delay = keptFor(
      "replicaDelay",
      "data[].delayedReplica.delay",
      delayedReplica.delayUs,
      of,
      undone,
      (changed, delayUs) => withDelayedReplica(changed, of, { delayUs }),
    );
    return [
      { ...restore, of, tookPart: (outage) => undone(outage).length > 0 && outage.causes.length > 0 },
      delay,
    ];
  });
}

/** The `field` of each row is a path below the backup. */
function backupInputs(model: Model, of: string, backup: BackupModel, index: number): MarginInputRow[] {
  const { everyUs, restoreUs, retentionUs, pointInTime } = backup;
  const time = (
    input: InputKind,
    field: string,
    valueUs: Micros,
    times: (us: Micros) => Partial<BackupModel>,
  ) => timeInput(input, field, valueUs, (changed, us) => withBackup(changed, of, index, times(us)));
  const undone = (outage: MarginOutage): RestorableDamage[] =>
    restorableDamages(outage, of).filter(
      ({ copy: { source } }) => source.kind !== "delayedReplica" && source.backup === index,
    );
  // After the loss of a store, a run names only the centre of the backup.
  const isAfterLoss = ({ run }: MarginOutage): boolean => {
    if (damagesIn(run, of).length > 0 || !hasStep(run, "restoreData", of)) return false;
    const place = run.conditions?.find((row) => row.of === of && row.cause === "sinceBackup")?.detail;
    return !place || backup.centres.some((centre) => model.topology.centres[centre]?.name === place);
  };
  const wasTaken = (outage: MarginOutage): boolean => undone(outage).length > 0 || isAfterLoss(outage);
  const lengthensOutage: Pick<MarginInputRow, "canAffect" | "tookPart"> = {
    canAffect: (run) => hasStep(run, "restoreData"),
    tookPart: (outage) => wasTaken(outage) && outage.causes.length > 0,
  };
  const inputs: MarginInputRow[] = [
    { ...time("restore", "restore", restoreUs, (us) => ({ restoreUs: us })), ...lengthensOutage },
  ];
  // A log that only the manifests show counts only for damaged data, and the time of its replay is part of the restore.
  const isLogStated = pointInTime !== undefined && !pointInTime.isOnlyForDamage;
  if (!isLogStated)
    inputs.push({
      ...time("backupInterval", "every", everyUs, (us) => ({ everyUs: us })),
      ...stepFor(everyUs),
      tookPart: (outage) => (pointInTime ? isAfterLoss(outage) : wasTaken(outage)) && outage.losses.has(of),
    });
  if (isLogStated)
    inputs.push({
      ...time("replay", "pointInTime.replay", pointInTime.replayUs, (replayUs) => ({
        pointInTime: { ...pointInTime, replayUs },
      })),
      ...lengthensOutage,
    });
  if (pointInTime !== undefined) {
    // A primary archives the rest of its log, unless that is lost or destroyed.
    const losesLog = (outage: MarginOutage): boolean =>
      (isLogStated && isAfterLoss(outage)) || undone(outage).some(({ destroysBackups }) => destroysBackups);
    inputs.push({
      ...time(
        "archiveInterval",
        "pointInTime.archiveEvery",
        pointInTime.archiveEveryUs,
        (archiveEveryUs) => ({
          pointInTime: { ...pointInTime, archiveEveryUs },
        }),
      ),
      tookPart: (outage) => losesLog(outage) && outage.losses.has(of),
      estimate: ({ seconds }, spareSeconds) => seconds + spareSeconds,
      max: everyUs / SECOND,
    });
  }
  if (retentionUs === undefined) return inputs;
  const withRetention = (changed: Model, us: Micros): Model =>
    withBackup(changed, of, index, { retentionUs: us });
  return [...inputs, keptFor("retention", "retention", retentionUs, of, undone, withRetention)];
}

/** A time for which a copy stays clean, so that less is worse. `undone` returns the damages for which that copy was taken. */
function keptFor(
  input: InputKind,
  field: string,
  keptUs: Micros,
  of: string,
  undone: (outage: MarginOutage) => RestorableDamage[],
  withKept: (model: Model, us: Micros) => Model,
): MarginInputRow {
  return {
    ...timeInput(input, field, 0, (changed, lessUs) => withKept(changed, keptUs - lessUs)),
    of,
    takenFrom: keptUs / SECOND,
    max: keptUs / SECOND - 1,
    ...stepFor(keptUs),
    canAffect: (run) => damagesIn(run, of).length > 0,
    tookPart: (outage) => isHarmedBy(outage, of) && undone(outage).length > 0,
    estimate: (outage) => {
      const neededUs = Math.max(...undone(outage).map((damage) => damage.copy.ageUs + waitedUs(damage)));
      return (keptUs - neededUs - 1) / SECOND;
    },
  };
}

/** The latest notice after which the copy is still clean when its restore starts. */
function latestNoticeUs(recovery: RecoveryModel, source: CopySource, damage: DamageFacts): Micros {
  if (source.kind === "delayedReplica")
    return present(recovery.delayedReplica, "the store has the replica").delayUs - waitedUs(damage) - 1;
  const {
    retentionUs = Infinity,
    everyUs,
    pointInTime,
  } = present(recovery.backups?.[source.backup], "the store has the backup");
  return retentionUs - (pointInTime ? 0 : everyUs) - waitedUs(damage);
}

/** If no step has looked for a copy, the run takes the one that exists at the notice. */
function waitedUs({ chosenAfterUs = 0 }: DamageFacts): Micros {
  return chosenAfterUs;
}

function restorableDamages({ run }: MarginOutage, of: string): RestorableDamage[] {
  return damagesIn(run, of).filter((damage) => damage.copy !== undefined);
}

/** Whether the objective is about the store's lost writes, or about requests that have failed. */
function isHarmedBy({ losses, causes }: MarginOutage, of: string): boolean {
  return losses.has(of) || causes.length > 0;
}

/** Times of hours or days are rounded, because users do not state them to the second. */
function stepFor(rangeUs: Micros): Pick<MarginInputRow, "step"> {
  return rangeUs < HOUR / 2 ? {} : { step: MINUTE / SECOND };
}
