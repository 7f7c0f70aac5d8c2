/**
 * Completes the copies of a store whose data a failure damages, with what its manifests show (shown-copies.ts).
 *
 * The manifests show neither the place of a copy nor the time to restore it, so the scenario must list it. A backup that it lists
 * is taken to be a scheduled one if their intervals agree. It then gets the retention and the archived log that it does not state.
 * These count only for damaged data, so that no other failure changes its result.
 *
 * For example, the scenario has a backup every 24h, and the manifests a nightly one with a `retentionPolicy` of 7d. A damage that
 * goes unnoticed for 10d then loses all data. A stated `retention: 30d` is simulated instead, but gives a WARN.
 *
 * Another tool may take a backup that the manifests do not schedule, so that is only an assumption. A schedule that takes
 * no backup contradicts the scenario, also if only a runbook for another failure restores the store. The log needs no schedule:
 * the operator owns the setting that archives it, so a `pointInTime` of any backup needs the operator's archive.
 */

import { selects } from "../../base/failures/failure-selectors.ts";
import { copyKey, storeKey } from "../../base/metrics/settings.ts";
import { formatDuration, type Micros } from "../../base/units/time.ts";
import { nameText } from "../../base/words.ts";
import type { ApplicationModel, BackupModel } from "../../cluster/applications/rules/model.ts";
import { storeOf } from "../../cluster/applications/rules/places.ts";
import { damagesOf } from "../../cluster/model/failures.ts";
import type { Model } from "../../cluster/model/model.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { addAssumption, DECIDING, KEY } from "../assumptions.ts";
import { type ObjectContext, type WrittenObjects, withoutInlineMarker } from "../compile/objects.ts";
import { selectorsOf } from "../objectives.ts";
import { shownPath } from "../paths.ts";
import { fullReference } from "../scalars.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { addProblem, type Place, placeBelow } from "../shape.ts";
import { textIn } from "./manifests.ts";
import { copiesShownFor, type ShownBackup, type ShownCopies } from "./shown-copies.ts";
import { resourcesOf } from "./standbys.ts";
import type { Timer } from "./timers.ts";

interface StoreContext extends Pick<ObjectContext, "problems" | "settingLines"> {
  readonly of: string;
  /** The store's item in `spec.data`, or the list if it has none. */
  readonly place: Place;
  readonly hasBackupList: boolean;
  /** Whether an objective or a requirement applies to its damage. Otherwise a contradiction must not change the label. */
  readonly isCovered: boolean;
}

export function withShownCopies(
  model: Model,
  spec: ScenarioSpec,
  { objects, configuration, clusters }: Pick<WrittenObjects, "objects" | "configuration" | "clusters">,
  context: ObjectContext,
): Model {
  const { applications: stores } = model;
  const restored = restoredAfterLoss(model);
  const hasDamage = model.failures.some(({ damage }) => damage !== undefined);
  if (stores === undefined || (!hasDamage && restored.length === 0)) return model;
  const { data = [] } = spec;
  const applications = stores.map((store): ApplicationModel => {
    const { name: of, recovery } = store;
    const failures = model.failures.filter((failure) => damagesOf(of, [failure]).length > 0);
    const isRestored = restored.some((name) => storeOf(name, stores) === store);
    const workload =
      (failures.length > 0 || isRestored) && objects.find((object) => subjectOf(object) === of);
    const primary = resourcesOf(of, clusters)[store.acrossClusters?.primary ?? 0];
    const shown = workload && copiesShownFor(workload, configuration, primary);
    if (!shown) return store;
    const index = data.findLastIndex((item) => storeOf(fullReference(item.of), stores) === store);
    const storeContext = {
      ...context,
      of,
      place: placeBelow(context.place, "data", ...(index < 0 ? [] : [index])),
      hasBackupList: Array.isArray(data[index]?.backup),
      isCovered: failures.some(({ name }) => isAskedAbout(name, spec)),
    };
    const stated = recovery?.backups;
    if (failures.length > 0) checkCopies(store, shown, storeContext);
    if (stated === undefined) return store;
    checkSchedule(shown, isRestored, storeContext);
    if (failures.length === 0) return store;
    checkLog(stated, shown, storeContext);
    const matches = matchesOf(stated, shown.backups);
    const backups = stated.map((backup, nth) => completed(backup, nth, matches[nth], storeContext));
    return { ...store, recovery: { ...recovery, backups } };
  });
  return { ...model, applications };
}

/** Returns the workloads that a runbook restores after another event than a damage. */
function restoredAfterLoss({ actors }: Model): string[] {
  return actors
    .filter(({ trigger }) => trigger.kind !== "outage" || trigger.state.kind !== "dataDamaged")
    .flatMap(({ steps }) => steps.flatMap((step) => (step.kind === "restoreData" ? step.of : [])));
}

function isAskedAbout(name: string, { objectives = [] }: ScenarioSpec): boolean {
  return (
    objectives.length === 0 ||
    objectives.some(
      (objective) =>
        selectorsOf(objective)?.some((selector) => selects(selector, { name, classes: [] })) ?? true,
    )
  );
}

/**
 * Returns the scheduled backup for each stated one. Of several, only one with the same interval is taken for it. The only stated
 * backup is also taken for a rarer scheduled one, but not for a more frequent one: it may be a weekly copy on tape.
 */
export function matchesOf(
  stated: readonly BackupModel[],
  shown: readonly ShownBackup[],
): (ShownBackup | undefined)[] {
  const left = [...shown];
  const matches = stated.map(({ everyUs }) => {
    const index = left.findIndex(({ every }) => every.us === everyUs);
    return index < 0 ? undefined : left.splice(index, 1)[0];
  });
  const [only] = stated;
  if (only === undefined || stated.length > 1 || matches[0] !== undefined) return matches;
  return [shown.find(({ every }) => every.us > only.everyUs)];
}

/** Asks for the copies that the scenario does not list, and reports those that it lists but that do not work as stated. */
function checkCopies({ recovery = {} }: ApplicationModel, shown: ShownCopies, context: StoreContext): void {
  const { backups = [], delayedReplica } = recovery;
  const { of, place, problems } = context;
  const matches = matchesOf(backups, shown.backups);
  const ask = (field: string, key: string, { us, source }: Timer): void => {
    const copy = `${field}: { ${key}: ${formatDuration(us)}, in: CENTRE, restore: DURATION }`;
    const missing = `${copy} for ${nameText(of)}, because ${source} shows neither where that copy is nor how long a restore takes`;
    const mayBeListed = field === "backup" && matches.includes(undefined);
    const otherwise = mayBeListed
      ? `; if a listed backup is that copy, set its every to ${formatDuration(us)}`
      : "";
    // Without any copy, all data would be lost, which the manifests contradict.
    const problem =
      backups.length === 0 && delayedReplica === undefined
        ? { message: `expected ${missing}` }
        : ({
            message: `a copy is not simulated; add ${missing}${otherwise}`,
            warning: "unlistedCopy",
          } as const);
    addProblem(place, [], problem, problems);
  };
  for (const unlisted of shown.backups.filter((backup) => !matches.includes(backup))) {
    const index = backups.findIndex((backup, nth) => !matches[nth] && isBetterThan(backup, unlisted));
    if (index < 0) ask("backup", "every", unlisted.every);
    else reportOtherInterval(index, unlisted, context);
  }
  if (shown.delay === undefined) return;
  if (delayedReplica === undefined) ask("delayedReplica", "delay", shown.delay);
  else compare(placeBelow(place, "delayedReplica"), "delay", delayedReplica.delayUs, shown.delay, context);
}

/** Reports that the scenario lists a backup, although the manifests take none. */
function checkSchedule(
  { backups, idleSchedules: [idle] }: ShownCopies,
  isRestored: boolean,
  context: StoreContext,
): void {
  if (backups.length > 0) return;
  const { of, place, problems, isCovered } = context;
  if (idle !== undefined)
    reportContradiction(place, "backup", `the backup is simulated, but ${idle}`, {
      ...context,
      isCovered: isCovered || isRestored,
    });
  else if (isCovered) {
    const text = `another tool backs up ${nameText(of)}, since the manifests schedule no backup of it`;
    addAssumption(place, ["backup"], text, problems, DECIDING);
  }
}

function checkLog(
  stated: readonly BackupModel[],
  { archivesLog, resource }: ShownCopies,
  context: StoreContext,
): void {
  if (archivesLog) return;
  const message = `pointInTime is simulated, but the ${textIn(resource, "kind")} archives no log`;
  for (const [index, { pointInTime }] of stated.entries())
    if (pointInTime !== undefined)
      reportContradiction(placeOfBackup(index, context), "pointInTime", message, context);
}

/** Whether the stated backup promises something that the scheduled one does not keep. */
function isBetterThan(stated: BackupModel, { every, retention, archiveEvery }: ShownBackup): boolean {
  return (
    stated.everyUs < every.us ||
    (stated.retentionUs ?? 0) > (retention?.us ?? Infinity) ||
    (stated.pointInTime?.archiveEveryUs ?? Infinity) < (archiveEvery?.us ?? Infinity)
  );
}

/** The stated backup may be a further one, or the scheduled one with a wrong interval. Only the user can tell. */
function reportOtherInterval(index: number, { every, retention }: ShownBackup, context: StoreContext): void {
  const interval = formatDuration(every.us);
  const kept = retention ? `, and ${retention.source} keeps it for ${formatDuration(retention.us)}` : "";
  const message = `this backup is not in the manifests, where ${every.source} makes a worse one every ${interval}${kept}; set every to ${interval} if they are the same, or else list both`;
  reportContradiction(placeOfBackup(index, context), "every", message, context);
}

function placeOfBackup(index: number, { place, hasBackupList }: StoreContext): Place {
  return placeBelow(place, "backup", ...(hasBackupList ? [index] : []));
}

function completed(
  backup: BackupModel,
  index: number,
  shown: ShownBackup | undefined,
  context: StoreContext,
): BackupModel {
  if (shown === undefined) return backup;
  const { of, problems, settingLines } = context;
  const place = placeOfBackup(index, context);
  const { every, retention, archiveEvery } = shown;
  let result = backup;
  compare(place, "every", backup.everyUs, every, context);
  if (retention !== undefined && backup.retentionUs !== undefined)
    compare(place, "retention", backup.retentionUs, retention, context);
  else if (retention !== undefined) {
    const text = `the backups of ${nameText(of)} are kept for ${formatDuration(retention.us)}, from ${retention.source}`;
    addAssumption(place, ["retention"], text, problems, KEY);
    const key = storeKey(copyKey(of, { kind: "backup", backup: index }));
    const lines = settingLines?.[key];
    const { file, line } = retention.field.position();
    if (settingLines !== undefined && lines !== undefined) {
      const files = { ...lines.files, retention: shownPath(place.document, withoutInlineMarker(file)) };
      Object.assign(settingLines, { [key]: { ...lines, files, lines: { ...lines.lines, retention: line } } });
    }
    result = { ...result, retentionUs: retention.us };
  }
  if (backup.pointInTime === undefined && archiveEvery !== undefined) {
    const text = `${nameText(of)} archives its log every ${formatDuration(archiveEvery.us)}, from ${archiveEvery.source}, and the time to restore it includes the replay`;
    addAssumption(place, ["pointInTime"], text, problems, KEY);
    const archiveEveryUs = Math.min(archiveEvery.us, backup.everyUs);
    result = { ...result, pointInTime: { archiveEveryUs, replayUs: 0, isOnlyForDamage: true } };
  } else if (backup.pointInTime !== undefined && archiveEvery !== undefined)
    compare(
      placeBelow(place, "pointInTime"),
      "archiveEvery",
      backup.pointInTime.archiveEveryUs,
      archiveEvery,
      context,
    );
  return result;
}

/** A shorter interval is better, and so is a longer retention or delay. */
function compare(
  place: Place,
  key: "every" | "archiveEvery" | "retention" | "delay",
  statedUs: Micros,
  shown: Timer,
  context: StoreContext,
): void {
  if (statedUs === shown.us) return;
  const message = `${key} is simulated as ${formatDuration(statedUs)}, but ${shown.source} makes it ${formatDuration(shown.us)}`;
  const isBetter = key === "retention" || key === "delay" ? statedUs > shown.us : statedUs < shown.us;
  reportContradiction(place, key, message, { ...context, isCovered: context.isCovered && isBetter });
}

function reportContradiction(
  place: Place,
  key: string,
  message: string,
  { isCovered, problems }: StoreContext,
): void {
  addProblem(place, [key], { message, warning: isCovered ? "optimisticSetting" : "overridden" }, problems);
}
