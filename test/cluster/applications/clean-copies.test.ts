/** Tests the choice of a clean copy. The damage began 20m before its notice, and the restore starts 30m after that. */
import { expect, it } from "vitest";
import type { DataDamage } from "../../../src/base/failures/fault-injector.ts";
import { DAY, HOUR, MINUTE } from "../../../src/base/units/time.ts";
import { newestCleanCopy, type RestoreStart } from "../../../src/cluster/applications/rules/clean-copies.ts";
import type { RecoveryModel } from "../../../src/cluster/applications/rules/model.ts";

const DAILY = { everyUs: DAY, centres: [0], restoreUs: 3 * HOUR };
const WEEKLY = { everyUs: 7 * DAY, centres: [1], restoreUs: 8 * HOUR, isProtected: true };
const LOG = { ...DAILY, pointInTime: { archiveEveryUs: 25 * MINUTE, replayUs: 40 * MINUTE } };
const delayed = (minutes: number) => ({ centres: [2], delayUs: minutes * MINUTE, restoreUs: 5 * MINUTE });
const RANSOM = { destroysBackups: true };

/** Returns the cause, or else the kind of copy with its age and the time to restore it in minutes. */
function choose(recovery: RecoveryModel, more: Partial<DataDamage & RestoreStart> = {}): string {
  const input = { unnoticedUs: 20 * MINUTE, destroysBackups: false, waitedUs: 30 * MINUTE, ...more };
  const { copy, cause } = newestCleanCopy(recovery, input, input);
  if (copy === undefined) return cause;
  return `${copy.source.kind} ${copy.ageUs / MINUTE} ${(copy.restoreUs + copy.replayUs) / MINUTE}`;
}

it.each<[string, string, RecoveryModel, Partial<DataDamage & RestoreStart>?]>([
  ["no copy", "noBackup", {}],
  ["a backup that is just kept", "backup 1460 180", { backups: [{ ...DAILY, retentionUs: 1490 * MINUTE }] }],
  [
    "one that expires during the decision",
    "backupExpired",
    { backups: [{ ...DAILY, retentionUs: 1489 * MINUTE }] },
  ],
  ["a point within the window", "pointInTime 20 220", { backups: [{ ...LOG, retentionUs: 50 * MINUTE }] }],
  ["a point before the window", "backupExpired", { backups: [{ ...LOG, retentionUs: 49 * MINUTE }] }],
  ["a log whose end is destroyed", "pointInTime 25 220", { backups: [LOG] }, RANSOM],
  [
    "an unprotected backup without an attack",
    "backup 1460 180",
    { backups: [{ ...DAILY, isProtected: false }] },
  ],
  [
    "an offline backup after an attack",
    "backup 10100 480",
    { backups: [{ ...LOG, isProtected: false }, WEEKLY] },
    RANSOM,
  ],
  [
    "a destroyed and an expired backup",
    "backupExpired",
    {
      backups: [
        { ...DAILY, isProtected: false },
        { ...WEEKLY, retentionUs: 7 * DAY },
      ],
    },
    RANSOM,
  ],
  ["two equally new copies", "delayedReplica 20 5", { backups: [LOG], delayedReplica: delayed(51) }],
  ["a delay that ends as the restore starts", "delayPassed", { delayedReplica: delayed(50) }],
  ["a delayed replica after an attack", "backupDestroyed", { delayedReplica: delayed(60) }, RANSOM],
  ["a backup that had been cut off", "pointInTime 90 220", { backups: [LOG] }, { behindUs: [90 * MINUTE] }],
  [
    "copies that cannot be reached",
    "backupUnreachable",
    { backups: [DAILY], delayedReplica: delayed(60) },
    { isReachable: (centres) => centres.includes(1) },
  ],
])("the choice for %s is %s", (_, expected, recovery, more) => {
  expect(choose(recovery, more)).toBe(expected);
});

const HOURLY = { everyUs: HOUR, centres: [1], restoreUs: 15 * MINUTE };

it.each<[string, string[], RecoveryModel, Partial<DataDamage & RestoreStart>?]>([
  ["a snapshot beside a log", ["80", "1460 without log"], { backups: [LOG, HOURLY] }],
  ["a slower backup", [], { backups: [DAILY, WEEKLY] }],
  ["a destroyed one", [], { backups: [WEEKLY, { ...HOURLY, isProtected: false }] }, RANSOM],
  ["a log that is kept for less than a backup needs", [], { backups: [{ ...LOG, retentionUs: DAY }] }],
  // The last backup can be 24h older than the cut, and the log only 25m.
  ["a log that was cut off", ["1505 without log"], { backups: [LOG] }, { behindUs: [90 * MINUTE] }],
])("the ages of the faster copies for %s are %j", (_, expected, recovery, more) => {
  const input = { unnoticedUs: 20 * MINUTE, destroysBackups: false, waitedUs: 30 * MINUTE, ...more };
  const { faster = [] } = newestCleanCopy(recovery, input, input);
  const ages = faster.map(({ ageUs, skipsLog }) => `${ageUs / MINUTE}${skipsLog ? " without log" : ""}`);
  expect(ages).toEqual(expected);
});
