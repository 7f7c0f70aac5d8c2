/**
 * The remedies for damaged data. Every replica copies the damage, so they replace those of the cause and of its roots, which
 * would be more replicas, other zones or a failover. Their texts are imperative clauses.
 */
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import type { DamageFacts, NoCleanCopy, RestoreStage } from "../../base/metrics/damage-facts.ts";
import { MINUTE } from "../../base/units/time.ts";
import { nameText } from "../../base/words.ts";
import type { Diagnosis, Root } from "../../outages/diagnosis/types.ts";
import { type FixName, fix, notSimulated, type Remedies, worded } from "./remedy.ts";

type DiagnosedDamage = NonNullable<Diagnosis["damage"]>;

/** Each of these fixes can provide a copy that is newer or faster than the one that was restored. Only the search tries them. */
const BETTER_COPIES: readonly FixName[] = ["longerRetention", "protectedBackup", "delayedReplica"];

const RAISE_DELAY = "raise the delay of the delayed replica";

const WITHOUT_CLEAN_COPY: Readonly<Record<NoCleanCopy, (of: string) => Remedies>> = {
  noBackup: (of) =>
    fix(
      "backupAndRestore",
      `keep a backup of ${nameText(of)} (backup in spec.data), and add a runbook step that restores it (restoreData)`,
      of,
    ),
  backupExpired: (of) =>
    fix(
      "longerRetention",
      `keep the backups of ${nameText(of)} for longer than damage goes unnoticed (retention)`,
      of,
    ),
  backupDestroyed: (of) =>
    worded(
      `keep a backup of ${nameText(of)} that is immutable or offline (protected)`,
      fixesOf(of, "protectedBackup", "backupAndRestore"),
    ),
  delayPassed: (of) =>
    worded(
      `${RAISE_DELAY} of ${nameText(of)}, or keep a backup too`,
      fixesOf(of, "delayedReplica", "backupAndRestore"),
    ),
  backupUnreachable: (of) =>
    fix("backupPlace", `keep a backup of ${nameText(of)} where the other failures do not reach`, of),
};

/** Returns the damage of the store that lost the most, if the run has any. */
export function worstDamage(of: string, conditions: readonly ConditionRow[]): DamageFacts | undefined {
  const damages = conditions.flatMap((row) => (row.of === of && row.facts?.damage) || []);
  const lostUs = ({ copy }: DamageFacts): number => copy?.ageUs ?? Number.MAX_VALUE;
  return damages.sort((a, b) => lostUs(b) - lostUs(a))[0];
}

/** For the requests that fail until the store is restored. `root` is that of their diagnosis. */
export function damageOutageRemedies(damage: DiagnosedDamage, root: Root | undefined): Remedies {
  const { of, facts } = damage;
  if (facts.cause !== undefined) return WITHOUT_CLEAN_COPY[facts.cause](of);
  const { isPlanned = false, atEnd } = root?.kind === "needsRunbook" ? root : {};
  const others = fixesOf(of, "damageLimits", ...BETTER_COPIES);
  if (atEnd === "working")
    return [
      notSimulated(
        "raise the horizon, because the run ended before the runbook was done",
        "the horizon is a part of the question",
      ),
      others,
    ];
  if (facts.chosenAfterUs !== undefined) return [soonerRestore(damage), others];
  const text = isPlanned
    ? `let a runbook restore ${nameText(of)} after this failure too; check its trigger, its earlier steps and the horizon`
    : `add a runbook step that restores ${nameText(of)} (restoreData)`;
  return fix("backupAndRestore", text, of);
}

/** For the writes that the store `of` has lost. */
export function damageLossRemedies(of: string, facts: DamageFacts): Remedies {
  const limits = fixesOf(of, "damageLimits");
  if (facts.cause !== undefined) return [WITHOUT_CLEAN_COPY[facts.cause](of), limits];
  const { source, ageUs } = facts.copy;
  if (ageUs === facts.unnoticedUs)
    return worded("notice the damage sooner, because a restore drops all writes since it began", limits);
  const newerBackup =
    source.kind === "pointInTime"
      ? `archive the log of ${nameText(of)} more often (archiveEvery)`
      : `back up ${nameText(of)} more often, or archive its log if it has one (pointInTime)`;
  const text = hasDelayPassed(facts) ? `${RAISE_DELAY}, or ${newerBackup}` : newerBackup;
  return worded(text, [limits, fixesOf(of, "backupInterval", "archivedLog", ...BETTER_COPIES)]);
}

/** The advice is about the longest stage of the outage. */
function soonerRestore({ of, facts, earlierRestores }: DiagnosedDamage): Remedies {
  const { copy, stages, destroysBackups, assumedCopy, chosenAfterUs = 0 } = facts;
  const name = nameText(of);
  // Only the last stage can lack its end.
  const lengthUs = ({ fromUs, untilUs }: RestoreStage): number => (untilUs ?? Infinity) - fromUs;
  const longest = stages.toSorted((a, b) => lengthUs(b) - lengthUs(a))[0]?.stage;
  const writeAlone = stages.some(({ stage }) => stage === "replica")
    ? fixesOf(of, "writeAloneAfterRestore")
    : [];
  if (longest === "replica")
    return worded(
      assumedCopy
        ? `state the size and the copyRate of ${name}, or let it write without its replicas while they copy (relaxReplication)`
        : `let the runbook rebuild the replicas of ${name} (rebuildReplica), and let it write without them meanwhile (relaxReplication)`,
      writeAlone,
    );
  if (longest === "decision" && earlierRestores && earlierRestores.waitedUs > chosenAfterUs / 2)
    return [
      fix(
        "parallelSteps",
        `restore ${name} in parallel with the stores before it in runbook ${earlierRestores.runbook}, unless it needs them`,
        earlierRestores.runbook,
      ),
      writeAlone,
    ];
  if (longest === "decision")
    return [
      fix("damageLimits", `start the restore of ${name} sooner, with a shorter decision`, of),
      writeAlone,
    ];
  const faster = `make the restore of ${name} faster, and measure it`;
  const canDelay = !destroysBackups && copy?.source.kind !== "delayedReplica";
  const replica = hasDelayPassed(facts)
    ? RAISE_DELAY
    : "keep a replica that applies its log late, if it has a log (delayedReplica)";
  const alone = `let ${name} write without its replicas while they copy (relaxReplication)`;
  const options = [...(waitsForReplica(facts) ? [alone] : []), faster, ...(canDelay ? [replica] : [])];
  return worded(options.slice(0, 2).join(", or "), [
    fixesOf(of, "damageLimits"),
    canDelay ? fixesOf(of, "delayedReplica") : [],
    writeAlone,
  ]);
}

/** A shorter wait is only the start of the restored primary. */
export function waitsForReplica({ stages }: DamageFacts): boolean {
  return stages.some(
    ({ stage, fromUs, untilUs }) => stage === "replica" && (untilUs ?? Infinity) - fromUs >= MINUTE,
  );
}

function hasDelayPassed({ unusable }: DamageFacts): boolean {
  return unusable.some(({ cause }) => cause === "delayPassed");
}

function fixesOf(of: string, ...names: readonly FixName[]): Remedies {
  return names.map((name) => fix(name, "", of));
}
