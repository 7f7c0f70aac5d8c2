/** One damage of a store's data, from its notice until the restored store accepts writes. */
import type { DataDamage } from "../../base/failures/fault-injector.ts";
import type { CleanCopy, OtherCopies, RestoreStage } from "../../base/metrics/damage-facts.ts";
import type { Micros } from "../../base/units/time.ts";

/** A restore that has begun, with the copies that it did not take. */
export interface Restore {
  readonly copy: CleanCopy;
  readonly others: OtherCopies;
  readonly startedUs: Micros;
}

export interface Damage extends DataDamage {
  readonly noticedUs: Micros;
  /** The time from the notice at which a step `restoreData` last looked for a clean copy. */
  chosenAfterUs?: Micros;
  /** Set while that step restores the copy, and afterwards. */
  restore?: Restore | undefined;
  /** When the clean data had replaced the damaged data. */
  restoredUs?: Micros;
  /** When the store accepted writes again. */
  endedUs?: Micros;
}

/** A store that is damaged again before its restore needs a copy from before both. */
export function combinedDamage(first: Damage, second: Damage): Damage {
  const beganUs = Math.min(first.noticedUs - first.unnoticedUs, second.noticedUs - second.unnoticedUs);
  return {
    noticedUs: first.noticedUs,
    unnoticedUs: first.noticedUs - beganUs,
    destroysBackups: first.destroysBackups || second.destroysBackups,
  };
}

/** Returns the stages up to `nowUs`. A restore that had to begin again counts from its last start. */
export function stagesOf({ noticedUs, restore, endedUs }: Damage, nowUs: Micros): RestoreStage[] {
  if (restore === undefined) return [{ stage: "decision", fromUs: noticedUs, untilUs: null }];
  const { startedUs, copy } = restore;
  const loadedUs = startedUs + copy.restoreUs;
  const replayedUs = loadedUs + copy.replayUs;
  const stages = [
    { stage: "decision", fromUs: noticedUs, untilUs: startedUs },
    { stage: "restore", fromUs: startedUs, untilUs: loadedUs },
    { stage: "replay", fromUs: loadedUs, untilUs: replayedUs },
    { stage: "replica", fromUs: replayedUs, untilUs: endedUs ?? Infinity },
  ] as const;
  return stages
    .filter(({ fromUs, untilUs }) => fromUs < untilUs && fromUs <= nowUs)
    .map((stage) => (stage.untilUs > nowUs ? { ...stage, untilUs: null } : stage));
}
