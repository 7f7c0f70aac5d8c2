/** The backups and the delayed replicas in a study of damaged data. A value is a placeholder unless the manifests show it. */
import { formatDuration } from "../../../base/units/time.ts";
import { nameText } from "../../../base/words.ts";
import type { KubernetesObject } from "../../../kube/api/objects.ts";
import { subjectOf } from "../../../kube/rules/workload-kinds.ts";
import {
  copiesShownFor,
  type ShownBackup,
  type ShownCopies,
  standbyReaderOf,
} from "../../evidence/shown-copies.ts";
import { WRITES } from "../../invented-rates.ts";
import type { StepInput } from "../../schema/actors.ts";
import type { ClusterFacts } from "../facts.ts";
import { type Contribution, combined } from "../part.ts";
import type { Study } from "./alternatives.ts";
import { itemPaths, marked } from "./placeholder.ts";
import { PLACEHOLDERS } from "./placeholder-table.ts";
import { centresOf } from "./sites.ts";
import { BACKUP, COPY, copyMarks } from "./stores.ts";

const RETENTION = "10d";
const REPLAY = "20m";
const ROLL_FORWARD = "10m";
const LOG_ADVICE = `if the log is archived, add pointInTime: { archiveEvery: 5m, replay: ${REPLAY} } to the backup`;

const INVENTED = [
  {
    key: "every",
    placeholder: PLACEHOLDERS.backupInterval,
    text: (name: string, time: string) => `a backup of ${name} every ${time}`,
  },
  {
    key: "restore",
    placeholder: PLACEHOLDERS.restore,
    text: (name: string, time: string) => `${time} to restore ${name}`,
  },
  {
    key: "retention",
    placeholder: PLACEHOLDERS.retention,
    text: (name: string, time: string) => `a backup of ${name} is kept for ${time}`,
  },
] as const;

/** Returns the items of `spec.data` for the stores that `steps` restore. An item has only what the study lacks. */
export function copiesFor(
  steps: readonly StepInput[],
  { spec, sites, facts }: Study,
): { readonly data: readonly object[]; readonly notes: Contribution } {
  const farthest = sites.length > 1 ? sites.at(-1)?.name : centresOf(sites).at(-1);
  const stores = steps.flatMap(({ restoreData }) => {
    if (restoreData === undefined) return [];
    const { of } = restoreData;
    const inherited = spec.data?.find((item) => item.of === of);
    const copies = shownCopies(of, facts);
    // Volume snapshots show no retention, and are usually kept beside the store.
    const shown = copies?.backups.find(({ retention }) => retention) ?? copies?.backups[0];
    const isRebuilt = steps.some(({ rebuildReplica }) => rebuildReplica?.of === of);
    const item = {
      of,
      ...(inherited === undefined && { writes: WRITES }),
      ...(isRebuilt && inherited?.size === undefined && COPY),
      backup: {
        ...(inherited?.backup === undefined && { ...BACKUP, in: farthest }),
        retention: RETENTION,
        // An invented protection would give a PASS under ransomware.
        protected: false,
        ...(shown && backupFields(shown)),
      },
      ...(copies?.delay && {
        delayedReplica: { in: farthest, delay: formatDuration(copies.delay.us), restore: ROLL_FORWARD },
      }),
    };
    return { item, shown };
  });
  const lines = (matches: (store: (typeof stores)[number]) => unknown): string[] =>
    itemPaths("data", stores, matches);
  const notes = combined([
    copyMarks(lines(({ item }) => item.size)),
    ...stores.flatMap(({ item: { of, backup }, shown }, index) =>
      // Each names its store, because the manifests may show the same value for another.
      INVENTED.flatMap(({ key, placeholder, text }) => {
        const value = backup[key];
        if (value === undefined || (key !== "restore" && shown?.[key])) return [];
        const field = `data[${of}].backup.${key}` as const;
        return marked([`data[${index}]`], placeholder, { text: text(nameText(of), value), value, field });
      }),
    ),
    marked(
      lines(({ shown }) => shown?.archiveEvery),
      PLACEHOLDERS.replay,
      { text: `${REPLAY} to replay the log`, value: REPLAY },
    ),
    marked(
      lines(({ item }) => item.delayedReplica),
      PLACEHOLDERS.rollForward,
      { text: `${ROLL_FORWARD} to roll a delayed replica forward`, value: ROLL_FORWARD },
    ),
    marked(
      lines(() => true),
      PLACEHOLDERS.protection,
      {
        asks: "the backup's values; it is protected if it is immutable or offline",
        text: "a backup is not protected from ransomware",
        value: false,
      },
    ),
    {
      comments: stores.every(({ shown }) => shown?.archiveEvery) ? {} : { data: LOG_ADVICE },
      // The compiler reports a backup that the manifests do not take (evidence/backups.ts).
      assumptions: stores.flatMap(({ item: { of }, shown }) =>
        shown
          ? { text: `the backup of ${nameText(of)} is that of ${shown.every.source}`, field: "data" }
          : [],
      ),
    },
  ]);
  return { data: stores.map(({ item }) => item), notes };
}

/** An operator's delayed replica is a workload of its own, but its data is a copy of another store's. */
export function isDelayedReplica(of: string, facts: ClusterFacts): boolean {
  const workload = workloadOf(of, facts);
  const resource = workload && facts.configuration?.resourceOf(workload);
  return resource !== undefined && standbyReaderOf(resource)?.delayOf(resource) !== undefined;
}

function shownCopies(of: string, facts: ClusterFacts): ShownCopies | undefined {
  const workload = workloadOf(of, facts);
  return workload && facts.configuration && copiesShownFor(workload, facts.configuration);
}

function workloadOf(of: string, { objects }: ClusterFacts): KubernetesObject | undefined {
  return objects.find((object) => subjectOf(object) === of);
}

function backupFields({ every, retention, archiveEvery }: ShownBackup) {
  return {
    every: formatDuration(every.us),
    ...(retention && { retention: formatDuration(retention.us) }),
    ...(archiveEvery && { pointInTime: { archiveEvery: formatDuration(archiveEvery.us), replay: REPLAY } }),
  };
}
