/** The worse readings of a backup that does not state its retention or its protection. */

import { present } from "../../base/assert.ts";
import { formatDuration } from "../../base/units/time.ts";
import { nameText } from "../../base/words.ts";
import type { BackupModel } from "../../cluster/applications/rules/model.ts";
import { storeOf, storeRulesOf } from "../../cluster/applications/rules/places.ts";
import type { UnstatedBackup } from "../../outages/simplification-facts.ts";
import { fullReference } from "../../scenario/scalars.ts";
import type { BackupInput } from "../../scenario/schema/data.ts";
import type { DoubtReading, ReadingSources } from "./row.ts";

/** The log goes with the backup before it. Just after a new backup, no earlier point in time is left. */
const SHORTEST_WINDOW = "1s";

export function keptBackupReadings(sources: ReadingSources): DoubtReading[] {
  return backupReadings(
    sources,
    "retention",
    (name) => `only the newest backup of ${name} is kept`,
    ({ every, pointInTime: stated }, { pointInTime: log }) => {
      if (log === undefined) return { retention: every };
      // A window below the interval is valid only beside a log, which the manifests may have shown instead.
      const shown = {
        archiveEvery: formatDuration(log.archiveEveryUs),
        replay: formatDuration(log.replayUs),
      };
      return { retention: SHORTEST_WINDOW, pointInTime: stated ?? shown };
    },
  );
}

export function protectedBackupReadings(sources: ReadingSources): DoubtReading[] {
  return backupReadings(
    sources,
    "protected",
    (name) => `the backups of ${name} can be destroyed with its data`,
    () => ({ protected: false }),
  );
}

/** One doubt covers all backups of a store that lack the field, because a restore would otherwise take the next of them. */
function backupReadings(
  { model, facts: { unstatedBackups = [] } }: ReadingSources,
  field: UnstatedBackup["lacks"],
  worseOf: (name: string) => string,
  changeOf: (backup: BackupInput, compiled: BackupModel) => Partial<BackupInput>,
): DoubtReading[] {
  const stores = storeRulesOf(model);
  const byStore = Map.groupBy(
    unstatedBackups.filter(({ lacks }) => lacks === field),
    ({ of }) => of,
  );
  return Array.from(byStore, ([of, unstated]) => {
    const changed = (backup: BackupInput, index = 0): BackupInput => {
      if (unstated.every((other) => other.index !== index)) return backup;
      const compiled = present(storeOf(of, stores)?.recovery?.backups?.[index], "the store has the backup");
      return { ...backup, ...changeOf(backup, compiled) };
    };
    return {
      of,
      worse: worseOf(nameText(of)),
      fields: ({ data = [] }) => ({
        data: data.map((item) => {
          const { backup } = item;
          if (backup === undefined || storeOf(fullReference(item.of), stores)?.name !== of) return item;
          return { ...item, backup: Array.isArray(backup) ? backup.map(changed) : changed(backup) };
        }),
      }),
    };
  });
}
