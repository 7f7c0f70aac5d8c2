/** Fixes for what `spec.data` states: copies, standby clusters and backups. */
import { namePattern } from "../../base/name-pattern.js";
import { durationText } from "../../base/units/duration-text.js";
import { formatDuration, HOUR, MINUTE } from "../../base/units/time.js";
import { nameText } from "../../base/words.js";
import { mean } from "../../engine/variates.js";
import type { YamlPath } from "../../kube/read/yaml-document.js";
import { durationUs, fullReference } from "../../scenario/scalars.js";
import { itemsAt } from "../workloads/remedy.js";
import type { EditedFiles } from "./files.js";
import { fixOf, type Proposal } from "./fix.js";
import { changeTo, sparedCentres } from "./store.js";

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

/**
 * A backup protects its writes only once it has been taken and uploaded, which the simulation does at once. An interval may
 * therefore use only this fraction of the RPO.
 */
const RPO_FRACTION_MAX = 0.8;

/** The longest interval that the objective allows, or else the next shorter one. */
export const BACKUP_INTERVAL = fixOf(backupInterval(0), backupInterval(1));

/** Only to another site. Within one, a move would avoid just the centre that this run happens to lose. */
export const BACKUP_PLACE = fixOf((situation) => {
  const { files, subject } = situation;
  const path = [...(itemOf(files, subject) ?? []), "backup"];
  const old = files.original.field([...path, "in"]);
  const spared = sparedCentres(situation);
  const { sites, centres } = situation.model.topology;
  const site = centres.find(({ name }) => name === old)?.site ?? sites.findIndex(({ name }) => name === old);
  const [centre] = spared;
  if (old === undefined || centre === undefined) return undefined;
  if (spared.some((one) => one.site === site)) return undefined;
  const change = changeTo(
    subject,
    `backup.in ${old} -> ${centre.name}`,
    files.set(path, { in: centre.name }),
    "A restore from another site can take longer.",
  );
  return (
    change && { ...change, manualSteps: [`Send the backups of ${nameText(subject)} to ${centre.name}.`] }
  );
});

export const SYNC_STANDBY = fixOf(({ files, subject }) => {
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
});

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

function backupInterval(skipped: number): Proposal {
  return ({ files, subject }) => {
    const path = [...(itemOf(files, subject) ?? []), "backup"];
    const [old, now] = [files.original, files].map((one) => one.field([...path, "every"]));
    if (typeof old !== "string" || typeof now !== "string") return undefined;
    const limitsUs = (files.opened.parsed.scenario.spec.objectives ?? []).flatMap(
      ({ metric, of = "*", atMost }) =>
        metric === "rpo" &&
        typeof atMost === "string" &&
        namePattern(of.includes("*") ? of : fullReference(of)).test(subject)
          ? durationUs(atMost)
          : [],
    );
    const longestUs = RPO_FRACTION_MAX * Math.min(...limitsUs);
    const allowedUs = BACKUP_INTERVALS_US.filter((us) => us < durationUs(old) && us <= longestUs);
    if (allowedUs.length === 0)
      return {
        obstacle: `${nameText(subject)} would need a backup more often than every 5m. Only a replica can do that.`,
      };
    const us = allowedUs[skipped];
    if (us === undefined || us >= durationUs(now)) return undefined;
    const change = changeTo(
      subject,
      `backup.every ${durationText(durationUs(old))} -> ${durationText(us)}`,
      files.set(path, { every: formatDuration(us) }),
      "More backups take more storage and I/O.",
      "backup",
    );
    const how = us < HOUR ? ", which usually means archiving its log" : "";
    const step = `Back up ${nameText(subject)} every ${durationText(us)}${how}.`;
    return change && { ...change, manualSteps: [step] };
  };
}

/** Returns the path of the subject's item in `spec.data`. */
export function itemOf(files: EditedFiles, subject: string): YamlPath | undefined {
  const index = itemsAt(files.field([]), ["data"]).findIndex(
    ({ of }) => fullReference(String(of)) === subject,
  );
  return index < 0 ? undefined : ["data", index];
}
