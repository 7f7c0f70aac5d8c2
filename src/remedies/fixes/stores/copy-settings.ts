/**
 * Changes a setting of a backup or of a delayed replica where it is stated: in the scenario, in CloudNativePG's resources,
 * or in both. If no resource is edited, a manual step says that the real system has yet to follow.
 *
 * A setting that nothing states is a doubt, and writing a value for it would only give the convenient answer. People must
 * make that value true, so the change is then work by hand.
 */
import type { CopySource } from "../../../base/metrics/damage-facts.ts";
import { DAY, formatDuration, HOUR, MINUTE, type Micros, SECOND } from "../../../base/units/time.ts";
import type { ApplicationModel } from "../../../cluster/applications/rules/model.ts";
import type { Field } from "../../../kube/read/field.ts";
import type { Mapping } from "../../../kube/read/operators/manifest.ts";
import type { YamlPath } from "../../../kube/read/yaml-document.ts";
import { matchesOf } from "../../../scenario/evidence/backups.ts";
import {
  BARMAN_PLUGIN,
  copiesShownFor,
  parseSchedule,
  type ShownCopies,
  type ShownSetting,
  SKIP_ARCHIVING,
} from "../../../scenario/evidence/cloudnativepg-copies.ts";
import { textIn } from "../../../scenario/evidence/manifests.ts";
import { fullReference } from "../../../scenario/scalars.ts";
import { type Edit, keyOfManifest, type WrittenObject } from "../../manifests/edits.ts";
import { itemsAt, setMembers } from "../../workloads/remedy.ts";
import type { EditedFiles } from "../files.ts";
import type { Change } from "../fix.ts";
import { scenarioOnlyStep } from "../manual-steps.ts";

export interface CopySetting {
  readonly source: CopySource;
  readonly key: keyof typeof SETTINGS;
  readonly us: Micros;
  /** What people do for it, as an imperative sentence without its full stop. */
  readonly action: string;
}

/** For each setting, the mapping below its copy that has it, whether more is better, and its text in CloudNativePG's resources. */
const SETTINGS = {
  every: { within: [], grows: false, text: scheduleText },
  archiveEvery: { within: ["pointInTime"], grows: false, text: secondsText },
  retention: { within: [], grows: true, text: (us: Micros) => `${Math.ceil(us / DAY)}d` },
  delay: { within: [], grows: true, text: (us: Micros) => `${Math.ceil(us / HOUR)}h` },
} as const;

export function settingChange(
  files: EditedFiles,
  store: ApplicationModel,
  setting: CopySetting,
): Pick<Change, "edits" | "manualSteps" | "isWorkByHand"> {
  const { source, key, us, action } = setting;
  const copyPath = pathOfCopy(files, store, source);
  const path = [...(copyPath ?? []), ...SETTINGS[key].within];
  const inScenario = copyPath ? files.set(path, { [key]: formatDuration(us) }) : [];
  const isStated = copyPath !== undefined && files.original.field([...path, key]) !== undefined;
  const inResources = resourceEdits(files, store, setting);
  if (inResources.length > 0) return { edits: [...inResources, ...(isStated ? inScenario : [])] };
  return isStated
    ? { edits: inScenario, manualSteps: [scenarioOnlyStep(action)] }
    : { edits: inScenario, manualSteps: [`${action}.`], isWorkByHand: true };
}

/**
 * Returns the edits with which a Cluster that archives no log does so through the Barman Cloud plugin. Without them, a new
 * `pointInTime` would contradict the manifests. Only people know the bucket, so they belong to work by hand.
 */
export function archiveEdits(files: EditedFiles, store: ApplicationModel, everyUs: Micros): Edit[] {
  const copies = editableCopies(files, store);
  const cluster = copies?.archivesLog === false ? writtenOf(files, copies.cluster) : undefined;
  if (cluster === undefined) return [];
  const plugins = itemsAt(cluster.manifest, ["spec", "plugins"]);
  const index = plugins.findIndex(({ name }) => name === BARMAN_PLUGIN);
  const archiver = { name: BARMAN_PLUGIN, isWALArchiver: true };
  return [
    ...(index < 0
      ? setMembers(cluster, ["spec"], { plugins: [...plugins, archiver] })
      : setMembers(cluster, ["spec", "plugins", index], { ...archiver, enabled: undefined })),
    ...setMembers(cluster, ["metadata", "annotations"], { [SKIP_ARCHIVING]: undefined }),
    ...setMembers(cluster, ["spec", "postgresql", "parameters"], { archive_timeout: secondsText(everyUs) }),
  ];
}

/** Returns the path of the store's item in `spec.data`, which can name any of its workloads. */
export function pathOfStore(files: EditedFiles, { members }: ApplicationModel): YamlPath | undefined {
  const index = itemsAt(files.field([]), ["data"]).findIndex(({ of }) =>
    members.some(({ workload }) => workload === fullReference(String(of))),
  );
  return index < 0 ? undefined : ["data", index];
}

/** Returns undefined if the scenario does not have the copy. */
export function pathOfCopy(
  files: EditedFiles,
  store: ApplicationModel,
  source: CopySource,
): YamlPath | undefined {
  const item = pathOfStore(files, store);
  if (item === undefined) return undefined;
  const path = [...item, source.kind === "delayedReplica" ? "delayedReplica" : "backup"];
  const written = files.field(path);
  if (written === undefined) return undefined;
  return Array.isArray(written) && source.kind !== "delayedReplica" ? [...path, source.backup] : path;
}

/** For example `backup`, or `backup[1]` in a list of several. */
export function backupField({ recovery }: ApplicationModel, index: number): string {
  return (recovery?.backups?.length ?? 0) > 1 ? `backup[${index}]` : "backup";
}

/** A resource that is better than the scenario says is left as it is. */
function resourceEdits(files: EditedFiles, store: ApplicationModel, setting: CopySetting): Edit[] {
  const { grows, text } = SETTINGS[setting.key];
  const shown = shownSetting(files, store, setting);
  if (shown?.field === undefined || (grows ? shown.us >= setting.us : shown.us <= setting.us)) return [];
  const resource = shown.field.manifest();
  const written = writtenOf(files, resource);
  const path = shown.field.path().slice(resource.path().length);
  return written
    ? setMembers(written, path.slice(0, -1), { [String(path.at(-1))]: text(setting.us, resource) })
    : [];
}

function shownSetting(
  files: EditedFiles,
  store: ApplicationModel,
  { source, key }: CopySetting,
): ShownSetting | undefined {
  const copies = editableCopies(files, store);
  if (copies === undefined || source.kind === "delayedReplica" || key === "delay") return copies?.delay;
  return matchesOf(store.recovery?.backups ?? [], copies.backups)[source.backup]?.[key];
}

function editableCopies(files: EditedFiles, { name }: ApplicationModel): ShownCopies | undefined {
  if (!files.canEditManifests) return undefined;
  const manifests = files.manifests();
  const workload = manifests.target(name)?.workload;
  return workload && copiesShownFor(workload, manifests.configuration);
}

function writtenOf(files: EditedFiles, resource: Field): WrittenObject | undefined {
  return files.manifests().written.get(keyOfManifest(resource.value as Mapping));
}

function secondsText(us: Micros): string {
  return `${us / SECOND}s`;
}

/**
 * Returns a schedule that still fires at the old one's first time of day, which people have usually chosen for its low load.
 * Its first field has the seconds. Each interval of a fix divides an hour or a day.
 */
function scheduleText(us: Micros, resource: Field): string {
  const old = parseSchedule(resource);
  const [minute, hour] = old && "hours" in old ? [Math.min(...old.minutes), Math.min(...old.hours)] : [0, 0];
  const second = /^\d+/.exec(textIn(resource, "spec", "schedule").trim())?.[0] ?? "0";
  if (us < HOUR) return `${second} ${stepsThrough(minute, us / MINUTE, 59)} * * * *`;
  return `${second} ${minute} ${us < DAY ? stepsThrough(hour, us / HOUR, 23) : hour} * * *`;
}

/** Returns a field of a schedule with every `step`th value up to `last`, of which `value` is one. */
function stepsThrough(value: number, step: number, last: number): string {
  const first = value % step;
  return first === 0 ? `*/${step}` : `${first}-${last}/${step}`;
}
