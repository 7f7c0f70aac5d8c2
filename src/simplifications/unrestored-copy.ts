import { durationText } from "../base/units/duration-text.ts";
import { DAY } from "../base/units/time.ts";
import { nameText } from "../base/words.ts";
import { useOfStore } from "./shared/backups.ts";
import type { Simplification } from "./shared/definition.ts";
import { LOST_WRITES } from "./shared/metrics.ts";

export const SIMPLIFICATION: Simplification = {
  name: "unrestoredCopy",
  rank: 130,
  help: {
    description:
      "Without a step `restoreData`, the RPO of damaged data is that of the best copy at the notice.",
    when: "That copy was a delayed replica, or a backup that expires within a day.",
    details: [
      "That copy may not last. Nothing stops a delayed replica by itself, whereas a day is enough to start a restore without a runbook.",
    ],
  },
  remedy: { field: "actors", text: "add a runbook with the step `restoreData`" },
  metrics: LOST_WRITES,
  reliedOn: ({ conditions = [], facts }) =>
    conditions.flatMap(({ of, facts: { damage } = {} }) => {
      // A runbook that has yet to reach its restore leaves the RPO undecided anyway.
      if (damage?.usableForUs === undefined || facts.openRecoveries?.includes(of)) return [];
      const isReplica = damage.copy?.source.kind === "delayedReplica";
      // Nothing stops a replica by itself, whereas a day is enough to start a restore without a runbook.
      if (!isReplica && damage.usableForUs >= DAY) return [];
      const end = isReplica ? "its delayed replica applies the damage" : "its clean backup expires";
      const within = durationText(damage.usableForUs);
      return useOfStore(of, {
        id: `${of} ${isReplica ? "delayedReplica" : "backup"} ${within}`,
        text: `a restore of ${nameText(of)} starts within ${within} of the notice, before ${end}`,
      });
    }),
};
