/** Edits the resources that describe the backups of a Cluster, the archive of its log, and its delayed replica. */
import { DAY, HOUR, MINUTE, type Micros, SECOND } from "../../base/units/time.ts";
import type { ApplicationModel } from "../../cluster/applications/rules/model.ts";
import type { Field } from "../../kube/read/field.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import type { CopySetting } from "../../remedies/fixes/product-edits.ts";
import { type Edit, keyOfManifest, type WrittenObject } from "../../remedies/manifests/edits.ts";
import type { FixTarget } from "../../remedies/manifests/targets.ts";
import { itemsAt, setMembers } from "../../remedies/workloads/remedy.ts";
import { matchesOf } from "../../scenario/evidence/backups.ts";
import { textIn } from "../../scenario/evidence/manifests.ts";
import { copiesShownFor, type ShownSetting } from "../../scenario/evidence/shown-copies.ts";
import { BARMAN_PLUGIN, parseSchedule, SKIP_ARCHIVING } from "./backups.ts";

/** For each setting, whether more is better, and its text in the resources. */
const SETTINGS = {
  every: { grows: false, text: scheduleText },
  archiveEvery: { grows: false, text: secondsText },
  retention: { grows: true, text: (us: Micros) => `${Math.ceil(us / DAY)}d` },
  delay: { grows: true, text: (us: Micros) => `${Math.ceil(us / HOUR)}h` },
} as const;

/** A resource that is better than the scenario says is left as it is. */
export function copySetting(target: FixTarget, store: ApplicationModel, setting: CopySetting): Edit[] {
  const { grows, text } = SETTINGS[setting.key];
  const shown = shownSetting(target, store, setting);
  if (shown?.field === undefined || (grows ? shown.us >= setting.us : shown.us <= setting.us)) return [];
  const resource = shown.field.manifest();
  const written = writtenOf(target, resource);
  const path = shown.field.path().slice(resource.path().length);
  return written
    ? setMembers(written, path.slice(0, -1), { [String(path.at(-1))]: text(setting.us, resource) })
    : [];
}

/** The Cluster then archives its log through the Barman Cloud plugin. */
export function archiveLog(target: FixTarget, everyUs: Micros): Edit[] {
  const copies = copiesShownFor(target.workload, target.manifests.configuration);
  const cluster = copies?.archivesLog === false ? writtenOf(target, copies.resource) : undefined;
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

function shownSetting(
  { workload, manifests }: FixTarget,
  store: ApplicationModel,
  { source, key }: CopySetting,
): ShownSetting | undefined {
  const copies = copiesShownFor(workload, manifests.configuration);
  if (copies === undefined || source.kind === "delayedReplica" || key === "delay") return copies?.delay;
  return matchesOf(store.recovery?.backups ?? [], copies.backups)[source.backup]?.[key];
}

function writtenOf({ manifests }: FixTarget, resource: Field): WrittenObject | undefined {
  return manifests.written.get(keyOfManifest(resource.value as Mapping));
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
