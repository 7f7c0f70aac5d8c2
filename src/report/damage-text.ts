/** Puts damaged data into words: the copy that a restore takes, why the others are of no use, and where the time goes. */

import { assert, present } from "../base/assert.ts";
import type { ConditionRow } from "../base/metrics/conditions.ts";
import type {
  CleanCopy,
  CopySource,
  DamageFacts,
  RestoreStageName,
  UnusableCopy,
} from "../base/metrics/damage-facts.ts";
import { copyKey, type ObjectLines, type Setting } from "../base/metrics/settings.ts";
import { quoted } from "../base/shell-word.ts";
import { durationText } from "../base/units/duration-text.ts";
import { capitalised, listText, nameText } from "../base/words.ts";
import { locationText } from "./causes.ts";

/** A row of the condition `dataDamaged`. */
type DamageRow = Pick<ConditionRow, "of" | "detail" | "facts">;

const STAGE_TEXTS: Readonly<Record<RestoreStageName, string>> = {
  decision: "until the restore starts",
  restore: "to restore",
  replay: "to replay the log",
  replica: "until it accepts writes",
};

/** Says which copy is clean and how old it is, or why there is none. With `lines`, it says where the deciding settings are. */
export function cleanCopySentences(row: DamageRow, lines: ObjectLines = {}): string[] {
  const damage = damageIn(row);
  const name = nameText(row.of);
  const where = (source: CopySource, setting: Setting): string => lineText(row, source, setting, lines);
  const unusable = damage.unusable.map((copy) => {
    const [clause, setting] = unusableClause(copy, damage);
    return `${capitalised(clause)}${where(copy.source, setting)}.`;
  });
  const { copy } = damage;
  if (copy !== undefined) {
    const place = where(copy.source, copy.source.kind === "backup" ? "every" : "restore");
    const { usableForUs } = damage;
    const end = copy.source.kind === "delayedReplica" ? "applies the damage" : "expires";
    return [
      `The newest clean copy of ${name} is ${copyText(copy, damage, `${row.detail}${place}`)}.`,
      ...(usableForUs === undefined ? [] : [`It ${end} ${durationText(usableForUs)} after the notice.`]),
      ...unusable,
    ];
  }
  if (unusable.length === 0) return [`There is no backup of ${name}, and every replica copies the damage.`];
  return [`No clean copy of ${name} is left.`, ...unusable];
}

/** Returns undefined unless a restore has ended the outage. */
export function restoreSentence(row: DamageRow): string | undefined {
  const { stages, assumedCopy } = damageIn(row);
  const parts = stages.flatMap(({ stage, fromUs, untilUs }) => {
    const assumed = stage === "replica" && assumedCopy ? "an assumed " : "";
    return untilUs === null ? [] : `${assumed}${durationText(untilUs - fromUs)} ${STAGE_TEXTS[stage]}`;
  });
  if (parts.length === 0 || parts.length < stages.length) return undefined;
  return `The recovery takes ${listText(parts, parts.length)}.`;
}

/**
 * Advises the restore of `copy`, which is older and faster than the newest. A scenario can express that choice only by
 * leaving out the other copies, which the other failures may need. `failure` is set if the failures take turns.
 */
export function fasterCopySentences(
  row: DamageRow,
  { source, restoreUs, replayUs, ageUs, skipsLog }: CleanCopy,
  failure: string | undefined,
  lines: ObjectLines = {},
): string[] {
  assert(source.kind !== "delayedReplica", "no clean copy is newer than a delayed replica");
  const newest = damageIn(row).copy?.source;
  const isSame = newest?.kind === "pointInTime" && newest.backup === source.backup;
  const backup = `${isSame ? "the backup" : `backup ${source.backup + 1}`} of ${nameText(row.of)}`;
  const how = skipsLog ? "without replaying its log" : "instead of the newest copy";
  const edit = `list no copy but this one${skipsLog ? ", without pointInTime," : ""} in a duplicate of the scenario`;
  return [
    `Restore ${backup}${lineText(row, source, "restore", lines)} ${how}.`,
    `That takes ${durationText(restoreUs + replayUs)} and meets the RTO, with an RPO of ${durationText(ageUs)}.`,
    "Keep every real copy.",
    `To simulate this choice, ${edit}${failure === undefined ? "" : `, and add --failure ${quoted(failure)}`}.`,
  ];
}

function lineText({ of }: DamageRow, source: CopySource, setting: Setting, lines: ObjectLines): string {
  const location = locationText({ object: copyKey(of, source), setting }, lines);
  return location === "" ? "" : ` (${location})`;
}

/** `place` is the centre that keeps it. */
function copyText({ source, ageUs }: CleanCopy, { unnoticedUs }: DamageFacts, place: string): string {
  const copy = {
    backup: "its backup",
    pointInTime: "its backup with the archived log",
    delayedReplica: "its delayed replica",
  }[source.kind];
  const [age, earlier] = [durationText(ageUs), durationText(ageUs - unnoticedUs)];
  if (unnoticedUs === 0) return `${copy} in ${place}, from ${ageUs === 0 ? "just" : age} before the damage`;
  const unnoticed = `the damage, which went unnoticed for ${durationText(unnoticedUs)}`;
  return `${copy} in ${place}, from ${ageUs === unnoticedUs ? "just" : earlier} before ${unnoticed}`;
}

function unusableClause({ source, cause, limit }: UnusableCopy, damage: DamageFacts): [string, Setting] {
  const copies = [...damage.unusable, ...(damage.copy ? [damage.copy] : [])];
  const hasSeveral = copies.filter((copy) => "backup" in copy.source).length > 1;
  const subject =
    "backup" in source ? (hasSeveral ? `backup ${source.backup + 1}` : "the backup") : "the delayed replica";
  if (cause === "backupDestroyed")
    return "backup" in source
      ? [`${subject} was destroyed, because it is not protected`, "protected"]
      : [`${subject} was destroyed too`, "delay"];
  if (limit === undefined) return [`${subject} could not be reached`, "restore"];
  const [stated, needed] = [durationText(limit.statedUs), durationText(limit.neededUs)];
  const when = damage.chosenAfterUs === undefined ? "at the notice" : "when the restore starts";
  return cause === "delayPassed"
    ? [`${subject} has applied the damage, which is ${needed} old ${when}; its delay is ${stated}`, "delay"]
    : [`${subject} would have to reach back ${needed} ${when}, but is kept for ${stated}`, "retention"];
}

function damageIn({ facts }: DamageRow): DamageFacts {
  return present(facts?.damage, "the row is about damaged data");
}
