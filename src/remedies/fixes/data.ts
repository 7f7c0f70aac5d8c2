/** Fixes for what `spec.data` states: copies, standby clusters and backups. */

import { boundedBy } from "../../base/objective-subjects.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { HOUR, MINUTE, type Micros } from "../../base/units/time.ts";
import { nameText } from "../../base/words.ts";
import { backupGapUs } from "../../cluster/applications/rules/clean-copies.ts";
import type { ApplicationModel, BackupModel } from "../../cluster/applications/rules/model.ts";
import { storeOf, storeRulesOf } from "../../cluster/applications/rules/places.ts";
import { mean } from "../../engine/variates.ts";
import type { YamlPath } from "../../kube/read/yaml-document.ts";
import { durationUs, fullReference } from "../../scenario/scalars.ts";
import { itemsAt, type Obstacle } from "../workloads/remedy.ts";
import type { EditedFiles } from "./files.ts";
import { defineFixes, eachOf, type Proposal, RANK, type Situation } from "./fix.ts";
import { scenarioOnlyStep } from "./manual-steps.ts";
import { changeTo, sparedCentres } from "./store.ts";
import { ARCHIVE_INTERVALS_US } from "./stores/clean-copies.ts";
import { backupField, pathOfCopy, settingChange } from "./stores/copy-settings.ts";
import { canReplayLog, type DamagedStore, damageIn, LIMIT_FRACTION_MAX } from "./stores/damage.ts";

/** The last is the usual `archive_timeout` of continuous archiving. */
const BACKUP_INTERVALS_US = [
  24 * HOUR,
  12 * HOUR,
  6 * HOUR,
  4 * HOUR,
  2 * HOUR,
  HOUR,
  30 * MINUTE,
  15 * MINUTE,
  10 * MINUTE,
  5 * MINUTE,
];

export const FIXES = defineFixes({
  /** The longest interval that the objective allows, or else the next shorter one. */
  backupInterval: { rank: RANK.setting, alternatives: eachOf(backupInterval(0), backupInterval(1)) },
  backupPlace: { rank: RANK.setting, alternatives: [[backupPlace]] },
  syncStandby: { rank: RANK.setting, alternatives: [[syncStandby]] },
});

/** Only to another site. Within one, a move would avoid just the centre that this run happens to lose. */
function backupPlace(situation: Situation): ReturnType<Proposal> {
  const { files, model, subject } = situation;
  const store = storeOf(subject, storeRulesOf(model));
  const backups = store?.recovery?.backups ?? [];
  const spared = sparedCentres(situation);
  const [centre] = spared;
  const isInSparedSite = (id: number): boolean =>
    spared.some(({ site }) => site === model.topology.centres[id]?.site);
  if (
    store === undefined ||
    centre === undefined ||
    backups.some(({ centres }) => centres.some(isInSparedSite))
  )
    return undefined;
  const index = newestBackup(backups, () => true);
  const path = index === undefined ? undefined : pathOfCopy(files, store, { kind: "backup", backup: index });
  const old = path && files.original.field([...path, "in"]);
  if (index === undefined || path === undefined || old === undefined) return undefined;
  const change = changeTo(
    subject,
    `${backupField(store, index)}.in ${old} -> ${centre.name}`,
    files.set(path, { in: centre.name }),
    "A restore from another site can take longer.",
  );
  const step = scenarioOnlyStep(`Send the backups of ${nameText(subject)} to ${centre.name}`);
  return change && { ...change, manualSteps: [step] };
}

function syncStandby({ files, subject }: Situation): ReturnType<Proposal> {
  const item = itemOf(files, subject);
  const change =
    item &&
    changeTo(
      subject,
      "acrossClusters.mode async -> sync",
      files.set([...item, "acrossClusters"], { mode: "sync" }),
      "Writes wait for another cluster, and stop while none is reached.",
    );
  const step = `Configure ${nameText(subject)} to replicate synchronously to its nearest standby cluster.`;
  return change && { ...change, manualSteps: [step] };
}

/** Makes the nearest copies synchronous. */
export function synchronousCopies(countMax: number): Proposal {
  return ({ files, model: { data, topology }, subject }) => {
    const source = data?.find(({ of }) => of === subject)?.source;
    const item = itemOf(files, subject);
    if (source === undefined || item === undefined) return undefined;
    const copies = source.copies
      .map(({ centre, mode }, index) => {
        const link = topology.links.find(({ from, to }) => from === source.centre && to === centre);
        return {
          index,
          mode,
          name: topology.centres[centre]?.name,
          tripUs: link ? 2 * mean(link.oneWayUs) : 0,
        };
      })
      .filter(({ mode }) => mode !== "sync")
      .sort((a, b) => a.tripUs - b.tripUs)
      .slice(0, countMax);
    const farthest = copies.at(-1);
    if (farthest === undefined) return undefined;
    const path = [...item, "copies"];
    const isList = Array.isArray(files.field(path));
    return {
      of: nameText(subject),
      summary: `a synchronous copy in ${copies.map(({ name }) => name).join(" and ")}`,
      edits: copies.flatMap(({ index }) =>
        files.set(isList ? [...path, index] : path, { mode: "sync", lag: undefined, timeout: undefined }),
      ),
      caveats: [
        `The writes to ${nameText(subject)} then block while its copy in ${farthest.name} is unreachable.`,
      ],
    };
  };
}

/** If the log is archived, its interval decides the loss, and not that of the backups. */
function backupInterval(skipped: number): Proposal {
  return (situation) => {
    const { files, model, subject } = situation;
    const damaged = damageIn(situation);
    const store = damaged?.store ?? storeOf(subject, storeRulesOf(model));
    const index = store && restoredBackup(situation, store, damaged);
    const restored = index === undefined ? undefined : store?.recovery?.backups?.[index];
    if (store === undefined || index === undefined || restored === undefined) return undefined;
    const { pointInTime, ...withoutLog } = restored;
    const backup: BackupModel = pointInTime?.isOnlyForDamage && !damaged ? withoutLog : restored;
    const source = { kind: "backup", backup: index } as const;
    const key = backup.pointInTime ? "archiveEvery" : "every";
    const below = backup.pointInTime ? ["pointInTime", key] : [key];
    const path = pathOfCopy(files, store, source);
    const [oldUs = backup.pointInTime?.archiveEveryUs ?? backup.everyUs, nowUs = oldUs] = [
      files.original,
      files,
    ].map((version) => {
      const stated = path && version.field([...path, ...below]);
      return typeof stated === "string" ? durationUs(stated) : undefined;
    });
    const allowed = damaged ? intervalsForDamage(damaged, backup) : intervalsForLoss(situation, backup);
    if ("obstacle" in allowed) return allowed;
    const us = allowed.filter((intervalUs) => intervalUs < oldUs)[skipped];
    if (us === undefined || us >= nowUs) return undefined;
    const [name, field, interval] = [nameText(subject), backupField(store, index), durationText(us)];
    const how = us < HOUR && canReplayLog(store) ? ", which usually means archiving its log" : "";
    const action = backup.pointInTime
      ? `Archive the log of ${name} every ${interval}`
      : `Back up ${name} every ${interval}${how}`;
    return {
      of: name,
      summary: `${[field, ...below].join(".")} ${durationText(oldUs)} -> ${interval}`,
      topic: `interval of ${field}`,
      ...settingChange(files, store, { source, key, us, action }),
      caveats: [`More ${backup.pointInTime ? "segments of the log" : "backups"} take more storage and I/O.`],
      ...(damaged &&
        !backup.pointInTime && {
          questions: [{ text: `Does a backup of ${name} end well within ${interval}?` }],
        }),
    };
  };
}

/** Returns the index of the backup whose age decided the loss of the run. */
function restoredBackup(
  { run, model }: Situation,
  { name, recovery }: ApplicationModel,
  damaged: DamagedStore | undefined,
): number | undefined {
  if (damaged !== undefined) {
    const source = damaged.facts.copy?.source;
    return source?.kind === "delayedReplica" ? undefined : source?.backup;
  }
  const place = run.conditions?.find(({ of, cause }) => of === name && cause === "sinceBackup")?.detail;
  return newestBackup(
    recovery?.backups ?? [],
    ({ centres }) => !place || centres.some((centre) => model.topology.centres[centre]?.name === place),
  );
}

function newestBackup(
  backups: readonly BackupModel[],
  isLeft: (backup: BackupModel) => boolean,
): number | undefined {
  const [newest] = backups.filter(isLeft).sort((a, b) => backupGapUs(a) - backupGapUs(b));
  return newest && backups.indexOf(newest);
}

function intervalsForLoss({ files, subject }: Situation, { pointInTime }: BackupModel): Micros[] | Obstacle {
  const limitsUs = (files.opened.parsed.scenario.spec.objectives ?? []).flatMap(
    ({ metric, of = "*", except, atMost }) =>
      metric === "rpo" &&
      typeof atMost === "string" &&
      boundedBy({ of: of.includes("*") ? of : fullReference(of), except })(subject)
        ? durationUs(atMost)
        : [],
  );
  const usualUs = pointInTime ? ARCHIVE_INTERVALS_US : BACKUP_INTERVALS_US;
  const allowedUs = usualUs.filter((us) => us <= LIMIT_FRACTION_MAX * Math.min(...limitsUs));
  if (allowedUs.length > 0) return allowedUs;
  return {
    obstacle: `${nameText(subject)} would need a backup more often than every ${durationText(Math.min(...usualUs))}. Only a replica can do that.`,
  };
}

/**
 * The time until the notice is lost too. A backup is taken to need as long as its restore, so none can be more frequent.
 * Below an hour, a product with a log archives that instead, which is a fix of its own.
 */
function intervalsForDamage({ store, facts, rpoUs }: DamagedStore, backup: BackupModel): Micros[] | Obstacle {
  const { unnoticedUs, destroysBackups } = facts;
  if (backup.pointInTime !== undefined) {
    const losesUnarchivedLog = destroysBackups && backup.pointInTime.archiveEveryUs > unnoticedUs;
    return losesUnarchivedLog
      ? ARCHIVE_INTERVALS_US.filter((us) => us <= Math.max(unnoticedUs, LIMIT_FRACTION_MAX * rpoUs))
      : [];
  }
  const shortestUs = Math.max(backup.restoreUs, canReplayLog(store) ? HOUR : 0);
  const leftUs = rpoUs - unnoticedUs;
  const allowedUs = BACKUP_INTERVALS_US.filter((us) => us >= shortestUs && us <= LIMIT_FRACTION_MAX * leftUs);
  if (allowedUs.length > 0 || leftUs < 0 || canReplayLog(store)) return allowedUs;
  return {
    obstacle: `After the ${durationText(unnoticedUs)} until the notice, an RPO of ${durationText(rpoUs)} leaves ${durationText(leftUs)} between the backups of ${nameText(store.name)}. That is too short for one whose restore takes ${durationText(backup.restoreUs)}, and the product has no log to archive.`,
  };
}

/** Returns the path of the subject's item in `spec.data`. */
export function itemOf(files: EditedFiles, subject: string): YamlPath | undefined {
  const index = itemsAt(files.field([]), ["data"]).findIndex(
    ({ of }) => fullReference(String(of)) === subject,
  );
  return index < 0 ? undefined : ["data", index];
}
