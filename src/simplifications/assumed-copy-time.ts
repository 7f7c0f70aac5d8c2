import { durationText } from "../base/units/duration-text.ts";
import { SECOND } from "../base/units/time.ts";
import { nameText } from "../base/words.ts";
import { useOfStore } from "./shared/backups.ts";
import type { Simplification } from "./shared/definition.ts";

export const SIMPLIFICATION: Simplification = {
  name: "assumedCopyTime",
  rank: 140,
  help: {
    description:
      "Without `size` and `copyRate`, a replica copies restored data as fast as the fastest backup is restored.",
    when: "Writes waited for that copy, and the objective does not allow it to take twice as long. Without a backup, none does.",
  },
  remedy: { field: "data[].size", text: "state the size of the data, with a `copyRate`" },
  metrics: ["rto", "writesStopped"],
  reliedOn: ({ conditions = [] }) =>
    conditions.flatMap(({ of, fromUs, untilUs, facts: { damage } = {} }) => {
      if (damage?.assumedCopy === undefined || untilUs === null) return [];
      const { takesUs, isFromBackup } = damage.assumedCopy;
      const within = durationText(takesUs);
      const text = `a replica of ${nameText(of)} copies the restored data within ${within}`;
      // The time to roll a delayed replica forward says nothing about the size of the data.
      const worstSeconds = (untilUs - fromUs + takesUs) / SECOND;
      return { ...useOfStore(of, { id: `${of} ${within}`, text }), ...(isFromBackup && { worstSeconds }) };
    }),
};
