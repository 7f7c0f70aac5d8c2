/** The simplifications about a backup from which damaged data is restored. A scenario may leave out what decides if it exists. */

import { isPlacedStore } from "../../base/metrics/subject.js";
import { nameText } from "../../base/words.js";
import type { OutageRun } from "../../outages/recovery-time.js";
import type { UnstatedBackup } from "../../outages/simplification-facts.js";
import { LOST_WRITES, SERVING, type Simplification, type SimplificationUse } from "./row.js";

export const keptBackup: Simplification = {
  description: "A backup without a `retention` is kept for as long as a restore needs it.",
  when: "Such a backup was the newest clean copy of damaged data.",
  remedy: { field: "data[].backup.retention", text: "state how long it is kept" },
  metrics: [...SERVING, ...LOST_WRITES],
  find: (run, { unstatedBackups = [] }) =>
    unstatedBackups
      .filter((backup) => backup.lacks === "retention" && damagesUndoneBy(backup, run).length > 0)
      .map(({ of }) => useOf(of, `the backups of ${nameText(of)} are kept long enough`)),
};

export const protectedBackup: Simplification = {
  description:
    "A backup that does not say whether it is `protected` survives a failure with `destroysBackups`.",
  when: "Such a backup was the newest clean copy after such a failure.",
  remedy: { field: "data[].backup.protected", text: "state whether it is immutable or offline" },
  metrics: [...SERVING, ...LOST_WRITES],
  find: (run, { unstatedBackups = [] }) =>
    unstatedBackups
      .filter(({ lacks }) => lacks === "protected")
      .filter((backup) => damagesUndoneBy(backup, run).some(({ destroysBackups }) => destroysBackups))
      .map(({ of }) => useOf(of, `the backups of ${nameText(of)} are immutable or offline`)),
};

function damagesUndoneBy({ of, index }: UnstatedBackup, { conditions = [] }: OutageRun) {
  return conditions
    .flatMap((row) => (row.of === of && row.facts?.damage) || [])
    .filter(({ copy }) => copy !== undefined && "backup" in copy.source && copy.source.backup === index);
}

/** The facts do not say which workloads have volumes on a storage system, so its backup counts for every subject. */
function useOf(of: string, text: string): SimplificationUse {
  return { of, text, ...(isPlacedStore(of) && { subjects: ["cluster"] }) };
}
