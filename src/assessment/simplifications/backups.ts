/** The simplifications about the restore of damaged data. A scenario may leave out what decides if a copy exists, or a time. */

import { isPlacedStore } from "../../base/metrics/subject.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { DAY, SECOND } from "../../base/units/time.ts";
import { nameText } from "../../base/words.ts";
import type { OutageRun } from "../../outages/recovery-time.ts";
import type { UnstatedBackup } from "../../outages/simplification-facts.ts";
import { LOST_WRITES, SERVING, type Simplification, type SimplificationUse } from "./row.ts";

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

export const unrestoredCopy: Simplification = {
  description:
    "Without a step `restoreData`, the RPO of damaged data is that of the best copy at the notice.",
  when: "That copy was a delayed replica, or a backup that expires within a day.",
  remedy: { field: "actors", text: "add a runbook with the step `restoreData`" },
  metrics: LOST_WRITES,
  find: ({ conditions = [], facts }) =>
    conditions.flatMap(({ of, facts: { damage } = {} }) => {
      // A runbook that has yet to reach its restore leaves the RPO undecided anyway.
      if (damage?.usableForUs === undefined || facts.openRecoveries?.includes(of)) return [];
      const isReplica = damage.copy?.source.kind === "delayedReplica";
      // Nothing stops a replica by itself, whereas a day is enough to start a restore without a runbook.
      if (!isReplica && damage.usableForUs >= DAY) return [];
      const end = isReplica ? "its delayed replica applies the damage" : "its clean backup expires";
      const within = durationText(damage.usableForUs);
      return useOf(of, `a restore of ${nameText(of)} starts within ${within} of the notice, before ${end}`);
    }),
};

export const assumedCopyTime: Simplification = {
  description:
    "Without `size` and `copyRate`, a replica copies restored data as fast as the fastest backup is restored.",
  when: "Writes waited for that copy, and the objective does not allow it to take twice as long. Without a backup, none does.",
  remedy: { field: "data[].size", text: "state the size of the data, with a `copyRate`" },
  metrics: ["rto", "writesStopped"],
  find: ({ conditions = [] }) =>
    conditions.flatMap(({ of, fromUs, untilUs, facts: { damage } = {} }) => {
      if (damage?.assumedCopy === undefined || untilUs === null) return [];
      const { takesUs, isFromBackup } = damage.assumedCopy;
      const text = `a replica of ${nameText(of)} copies the restored data within ${durationText(takesUs)}`;
      // The time to roll a delayed replica forward says nothing about the size of the data.
      const worstSeconds = (untilUs - fromUs + takesUs) / SECOND;
      return { ...useOf(of, text), ...(isFromBackup && { worstSeconds }) };
    }),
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
