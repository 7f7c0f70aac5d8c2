import { formatDuration } from "../base/units/time.ts";
import { nameText } from "../base/words.ts";
import type { BackupModel } from "../cluster/applications/rules/model.ts";
import type { BackupInput } from "../scenario/schema/data.ts";
import {
  damagesUndoneBy,
  type UnstatedBackups,
  unstatedBackupsIn,
  useOfStore,
  withBackups,
} from "./shared/backups.ts";
import type { Simplification } from "./shared/definition.ts";
import { LOST_WRITES, SERVING } from "./shared/metrics.ts";

/** The log goes with the backup before it. Just after a new backup, no earlier point in time is left. */
const SHORTEST_WINDOW = "1s";

export const SIMPLIFICATION: Simplification<UnstatedBackups> = {
  name: "keptBackup",
  rank: 110,
  help: {
    description: "A backup without a `retention` is kept for as long as a restore needs it.",
    when: "Such a backup was the newest clean copy of damaged data.",
  },
  remedy: { field: "data[].backup.retention", text: "state how long it is kept" },
  metrics: [...SERVING, ...LOST_WRITES],
  detectInModel: (model) => unstatedBackupsIn(model, ({ retentionUs }) => retentionUs === undefined),
  reliedOn: (run, { evidence }) =>
    evidence
      .filter((backups) => damagesUndoneBy(backups, run).length > 0)
      .map(({ id }) => useOfStore(id, { id, text: `the backups of ${nameText(id)} are kept long enough` })),
  doubt: {
    rank: 170,
    reading: "Only the newest backup is kept.",
    assumed: "a backup without a retention is kept long enough",
    statedIn: "data.*.backup.*.retention",
    settledByHand: "longerRetention",
    worse: ({ evidence, model }) =>
      evidence.map((backups) => ({
        of: backups.id,
        worse: `only the newest backup of ${nameText(backups.id)} is kept`,
        fields: withBackups(backups, model, shortestRetention),
      })),
  },
};

function shortestRetention(
  { every, pointInTime: stated }: BackupInput,
  { pointInTime: log }: BackupModel,
): Partial<BackupInput> {
  if (log === undefined) return { retention: every };
  // A window below the interval is valid only beside a log, which the manifests may have shown instead.
  const shown = { archiveEvery: formatDuration(log.archiveEveryUs), replay: formatDuration(log.replayUs) };
  return { retention: SHORTEST_WINDOW, pointInTime: stated ?? shown };
}
