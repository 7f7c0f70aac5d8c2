/**
 * Says why no fix can meet an objective under damaged data. The time until the notice, the times of people and the speed of a
 * restore are parts of the question, so this changes nothing, and only calculates the values that would do.
 *
 * For example, the RTO is 1h, people decide in 30m, and a restore takes 45m. The decision would have to take less than 15m.
 */
import { durationText } from "../../../base/units/duration-text.ts";
import { MINUTE } from "../../../base/units/time.ts";
import { nameText } from "../../../base/words.ts";
import { waitsForReplica } from "../../list/damage.ts";
import { defineFixes, eachOf, RANK } from "../fix.ts";
import { type DamagedStore, ofDamage } from "./damage.ts";

export const FIXES = defineFixes({
  /** A need with a cause is about the outage, and one without is about the lost writes. */
  damageLimits: {
    // What no fix can reach is the first thing to report.
    rank: RANK.first,
    alternatives: eachOf(
      ofDamage((damaged, { cause }) => {
        const obstacle = cause === undefined ? lateNotice(damaged) : slowRestore(damaged);
        return obstacle === undefined ? undefined : { obstacle };
      }),
    ),
  },
});

function lateNotice({ store, facts: { unnoticedUs }, rpoUs }: DamagedStore): string | undefined {
  if (unnoticedUs <= rpoUs) return undefined;
  return `No copy of ${nameText(store.name)} can meet an RPO of ${durationText(rpoUs)}, because a restore drops all writes since the damage, which is noticed after ${durationText(unnoticedUs)}. Only an earlier notice helps.`;
}

function slowRestore({ store, facts, waitedUs, rtoUs }: DamagedStore): string | undefined {
  const { copy, chosenAfterUs, destroysBackups } = facts;
  if (copy === undefined || chosenAfterUs === undefined) return undefined;
  const restoreUs = copy.restoreUs + copy.replayUs;
  if (waitedUs + restoreUs <= rtoUs) return undefined;
  const takes = `The restore of ${nameText(store.name)} takes ${durationText(restoreUs)}${copy.replayUs > 0 ? " with its replay" : ""}`;
  const rto = `an RTO of ${durationText(rtoUs)}`;
  const even = waitsForReplica(facts) ? ", even without a wait for a replica" : "";
  if (rtoUs - restoreUs >= MINUTE)
    return `A shorter decision, because only a drill can show one. ${takes}, so for ${rto} it must start within ${durationText(rtoUs - restoreUs)} of the notice instead of ${durationText(waitedUs)}${even}.`;
  const replica = destroysBackups ? ", and a delayed replica would be destroyed too" : "";
  return `A faster restore, because only a test can show one. ${takes}, which leaves no time within ${rto}${replica}.`;
}
