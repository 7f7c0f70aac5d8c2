/**
 * Gives a damaged store a clean copy, or one that is newer or restored sooner.
 *
 * Which copy a restore takes follows from a few times (cluster/applications/rules/clean-copies.ts), so each fix calculates
 * its value, and is proposed only if the restore would then take the changed copy. No fix shortens a restore or a replay.
 *
 * For example, a damage is noticed after 10d, and the restore of a daily backup starts 30m later. That backup must be kept
 * for 11d 30m. The shortest usual retention that leaves a fifth to spare is 14d.
 */
import type { CleanCopy, NoCleanCopy } from "../../../base/metrics/damage-facts.ts";
import { durationText } from "../../../base/units/duration-text.ts";
import { DAY, formatDuration, HOUR, MINUTE, type Micros } from "../../../base/units/time.ts";
import { nameText } from "../../../base/words.ts";
import { newestCleanCopy, newestFirst } from "../../../cluster/applications/rules/clean-copies.ts";
import type { ApplicationModel, BackupModel } from "../../../cluster/applications/rules/model.ts";
import { TIMES } from "../../../scenario/init/study/actors.ts";
import { durationUs } from "../../../scenario/scalars.ts";
import type { EditedFiles } from "../files.ts";
import { defineFixes, type Proposal, RANK, type Situation } from "../fix.ts";
import { archiveEdits, backupField, pathOfCopy, pathOfStore, settingChange } from "./copy-settings.ts";
import {
  canReplayLog,
  type DamagedStore,
  firstAbove,
  isBetterCopy,
  LIMIT_FRACTION_MAX,
  ofDamage,
  restorableStore,
} from "./damage.ts";

const RETENTIONS_US = [2, 7, 14, 30, 90, 365].map((days) => days * DAY);
/** A replica keeps the log of its whole delay on its disk. Damage that is noticed later is a case for a backup. */
const DELAYS_US = [1, 2, 4, 8, 12, 24, 48].map((hours) => hours * HOUR);
/** The first is CloudNativePG's default, and the last is what PostgreSQL's manual calls reasonable for `archive_timeout`. */
export const ARCHIVE_INTERVALS_US = [5 * MINUTE, 2 * MINUTE, MINUTE];
/** The assumed times of a replay, as fractions of the time to restore the backup. */
const REPLAY_FRACTIONS = [1, 1 / 2, 1 / 4];
/** The longest retention of automated backups in RDS, Aurora and Azure, and of the log in Cloud SQL Enterprise Plus. */
const MANAGED_RETENTION_MAX_US = 35 * DAY;

export const FIXES = defineFixes({
  longerRetention: { rank: RANK.setting, alternatives: [[ofDamage(longerRetention)]] },
  protectedBackup: { rank: RANK.setting, alternatives: [[ofDamage(protectedBackup)]] },
  archivedLog: { rank: RANK.setting, alternatives: [[ofDamage(archivedLog)]] },
  delayedReplica: { rank: RANK.setting, alternatives: [[ofDamage(delayedReplica)]] },
});

/** Returns a retention for a copy that is `ageUs` old at the notice. */
export function retentionFor(ageUs: Micros, { waitedUs }: DamagedStore): Micros {
  const neededUs = ageUs + waitedUs;
  return firstAbove(neededUs, RETENTIONS_US) ?? Math.ceil(neededUs / LIMIT_FRACTION_MAX / DAY) * DAY;
}

function longerRetention(damaged: DamagedStore, { files, subject }: Situation): ReturnType<Proposal> {
  const { store } = damaged;
  const lost = bestLostBackup(damaged, "backupExpired");
  if (lost === undefined) return undefined;
  const { backup, index, copy } = lost;
  const limitUs = backup.pointInTime && isManaged(store, files) ? MANAGED_RETENTION_MAX_US : Infinity;
  const isOffered = copy.ageUs + damaged.waitedUs < limitUs;
  const us = Math.min(retentionFor(copy.ageUs, damaged), isOffered ? limitUs : Infinity);
  if (backup.retentionUs !== undefined && backup.retentionUs >= us) return undefined;
  const [name, field, kept] = [nameText(store.name), backupField(store, index), durationText(us)];
  if (!isOffered)
    return {
      obstacle: `A retention of ${kept} for ${name}, because its provider keeps a log for ${durationText(limitUs)} at most. Keep snapshots for longer, and list them as a further backup.`,
    };
  const oldUs = restorableStore(files.original, subject)?.recovery?.backups?.[index]?.retentionUs;
  const action = `Keep the backups of ${name}${backup.pointInTime ? " and their log" : ""} for at least ${kept}`;
  return {
    of: name,
    summary:
      oldUs === undefined
        ? `keep its ${field} for at least ${kept}`
        : `${field}.retention ${durationText(oldUs)} -> ${kept}`,
    topic: `retention of ${field}`,
    ...settingChange(files, store, { source: copy.source, key: "retention", us, action }),
    caveats: ["Older backups take more storage, and deleted ones do not come back."],
    questions: [{ text: `May the data of ${name} be kept for ${kept}?` }],
  };
}

function isManaged({ name }: ApplicationModel, files: EditedFiles): boolean {
  const { external = [] } = files.edited().parsed.scenario.spec;
  return external.some((server) => server.preset !== undefined && `external/${server.name}` === name);
}

/** An offline copy would take longer to restore, and the scenario does not say how much. */
function protectedBackup(damaged: DamagedStore, { files, subject }: Situation): ReturnType<Proposal> {
  const { store } = damaged;
  const lost = bestLostBackup(damaged, "backupDestroyed");
  const path = lost && pathOfCopy(files, store, lost.copy.source);
  if (lost === undefined || path === undefined) return undefined;
  const [name, field] = [nameText(store.name), backupField(store, lost.index)];
  // The change that adds a backup states its own assumption about the restore.
  const existsToday = restorableStore(files.original, subject)?.recovery?.backups?.[lost.index] !== undefined;
  return {
    of: name,
    summary: `make its ${field} immutable, as with an object lock`,
    topic: `protection of ${field}`,
    edits: files.set(path, { protected: true }),
    isWorkByHand: true,
    ...(existsToday && { assumes: "its restore takes as long as now" }),
    caveats: ["A locked backup cannot be deleted before its retention ends."],
    questions: [{ text: "Does the lock hold against stolen administrator credentials too?" }],
    manualSteps: [
      `Lock the backups of ${name} for as long as they are kept, and test that none can be deleted.`,
    ],
  };
}

/**
 * The scenario has no time for the replay, so the fix assumes the longest of {@link REPLAY_FRACTIONS} that meets the RTO, and asks
 * whether that limit holds. If none meets it, the result says how long the replay may take instead.
 */
function archivedLog(damaged: DamagedStore, { files }: Situation): ReturnType<Proposal> {
  const { store, facts, rpoUs, rtoUs, waitedUs } = damaged;
  const source = facts.copy?.source;
  if (source?.kind !== "backup" || !canReplayLog(store)) return undefined;
  const backup = store.recovery?.backups?.[source.backup];
  const path = pathOfCopy(files, store, source);
  if (backup === undefined || backup.pointInTime !== undefined || path === undefined) return undefined;
  // The log that is not yet archived is lost only together with the backups.
  const longestUs = Math.min(backup.everyUs, facts.destroysBackups ? LIMIT_FRACTION_MAX * rpoUs : Infinity);
  const everyUs = ARCHIVE_INTERVALS_US.find((us) => us <= longestUs);
  if (everyUs === undefined) return undefined;
  const name = nameText(store.name);
  const spareUs = rtoUs - waitedUs - backup.restoreUs;
  const replaysUs = REPLAY_FRACTIONS.map((fraction) => fraction * backup.restoreUs);
  const fittingUs = replaysUs.find((us) => us < spareUs);
  if (spareUs >= MINUTE && fittingUs === undefined)
    return {
      obstacle: `An archived log of ${name} (pointInTime), because only a test can show how long its replay takes. For an RTO of ${durationText(rtoUs)}, that must be less than ${durationText(spareUs)}.`,
    };
  const replayUs = fittingUs ?? backup.restoreUs;
  const pointInTime = { archiveEvery: formatDuration(everyUs), replay: formatDuration(replayUs) };
  const limit = { text: `Does a test show that the replay takes less than ${durationText(spareUs)}?` };
  return {
    of: name,
    summary: `a log that is archived every ${durationText(everyUs)}, for restores to a point in time`,
    edits: [...files.set(path, { pointInTime }), ...archiveEdits(files, store, everyUs)],
    isWorkByHand: true,
    assumes: `the replay takes another ${durationText(replayUs)}`,
    caveats: ["The log takes storage, and its replay lengthens every restore."],
    questions: [
      ...(replayUs < backup.restoreUs ? [limit] : []),
      { text: `Can people find the moment at which the damage of ${name} began?` },
    ],
    manualSteps: [`Archive the log of ${name} beside its backups, and measure a restore to a point in time.`],
  };
}

/** Whatever destroys the backups destroys a delayed replica too. */
function delayedReplica(damaged: DamagedStore, situation: Situation): ReturnType<Proposal> {
  const { store, facts, waitedUs } = damaged;
  const delayUs = firstAbove(facts.unnoticedUs + waitedUs, DELAYS_US);
  if (facts.destroysBackups || delayUs === undefined) return undefined;
  const replica = store.recovery?.delayedReplica;
  const restoreUs = replica?.restoreUs ?? rollForwardUs(delayUs, store.recovery?.backups ?? []);
  const copy = {
    source: { kind: "delayedReplica" },
    ageUs: facts.unnoticedUs,
    restoreUs,
    replayUs: 0,
  } as const;
  if (!isBetterCopy(copy, damaged)) return undefined;
  if (replica === undefined) return newReplica(damaged, situation, delayUs, restoreUs);
  const { files, subject } = situation;
  const oldUs = restorableStore(files.original, subject)?.recovery?.delayedReplica?.delayUs;
  if (replica.delayUs >= delayUs) return undefined;
  if (oldUs === undefined)
    return newReplica(damaged, situation, delayUs, rollForwardUs(delayUs, store.recovery?.backups ?? []));
  const name = nameText(store.name);
  const action = `Let the delayed replica of ${name} apply its log ${durationText(delayUs)} late`;
  return {
    of: name,
    summary: `delayedReplica.delay ${durationText(oldUs)} -> ${durationText(delayUs)}`,
    topic: "delay",
    ...settingChange(files, store, { source: copy.source, key: "delay", us: delayUs, action }),
    caveats: ["The replica keeps more of the log on its disk."],
    questions: [
      { text: `Does the replica still serve within ${durationText(restoreUs)}, with more log to apply?` },
    ],
  };
}

/** A provider decides which replicas a managed database can have. */
function newReplica(
  { store }: DamagedStore,
  { files, model }: Situation,
  delayUs: Micros,
  restoreUs: Micros,
): ReturnType<Proposal> {
  const item = pathOfStore(files, store);
  const { centres, nodes } = model.topology;
  const place = centres.findLast(({ id }) => nodes.some(({ centre }) => centre === id));
  if (item === undefined || place === undefined || store.isPlaced || !canReplayLog(store)) return undefined;
  const name = nameText(store.name);
  const replica = { in: place.name, delay: formatDuration(delayUs), restore: formatDuration(restoreUs) };
  return {
    of: name,
    summary: `add a replica that applies its log ${durationText(delayUs)} late`,
    topic: "delay",
    edits: files.set(item, { delayedReplica: replica }),
    isWorkByHand: true,
    assumes: `it is rolled forward and serves within ${durationText(restoreUs)}`,
    caveats: [
      "A delayed replica needs a server and a volume, which are not priced. It does not survive ransomware.",
    ],
    questions: [{ text: `Can people stop it within ${durationText(delayUs)} of the damage?` }],
    manualSteps: [
      `Add a delayed replica of ${name} that no failover promotes, and measure a restore from it.`,
    ],
  };
}

/**
 * The time to apply the log of the whole delay, and to promote the replica. The slowest stated replay of a backup gives the speed.
 * Without one, all that is known is that a replica applies the log as fast as it is written.
 */
function rollForwardUs(delayUs: Micros, backups: readonly BackupModel[]): Micros {
  const ratios = backups.flatMap(({ everyUs, pointInTime }) =>
    pointInTime && pointInTime.replayUs > 0 ? pointInTime.replayUs / everyUs : [],
  );
  const replayUs = delayUs * (ratios.length > 0 ? Math.max(...ratios) : 1);
  return Math.ceil(replayUs / MINUTE) * MINUTE + durationUs(TIMES.promote);
}

interface LostBackup {
  readonly backup: BackupModel;
  readonly index: number;
  /** The clean copy that this backup would have provided. */
  readonly copy: CleanCopy;
}

/** Of the backups that the run lost for this cause, it returns the one that a restore would have preferred to all others. */
function bestLostBackup(damaged: DamagedStore, cause: NoCleanCopy): LostBackup | undefined {
  const { store, facts, waitedUs } = damaged;
  const lost = facts.unusable.flatMap(({ source, cause: causeOfLoss }): LostBackup | [] => {
    if (source.kind === "delayedReplica" || causeOfLoss !== cause) return [];
    const backup = store.recovery?.backups?.[source.backup];
    if (backup === undefined) return [];
    const kept = { ...backup, retentionUs: Infinity, isProtected: true };
    const { copy } = newestCleanCopy({ backups: [kept] }, facts, { waitedUs });
    return copy && isBetterCopy(copy, damaged)
      ? { backup, index: source.backup, copy: { ...copy, source } }
      : [];
  });
  return lost.sort((a, b) => newestFirst(a.copy, b.copy))[0];
}
