import { durationText } from "../base/units/duration-text.ts";
import { SECOND } from "../base/units/time.ts";
import { nameText } from "../base/words.ts";
import type { Simplification } from "./shared/definition.ts";
import { failuresOf } from "./shared/run-queries.ts";

export const SIMPLIFICATION: Simplification = {
  name: "holdTimer",
  rank: 400,
  help: {
    description: "A run samples how much of a BGP hold time is left when a host fails.",
    when: "Requests waited for it, and the whole hold time exceeds an RTO objective.",
  },
  metrics: ["rto"],
  reliedOn: (run) =>
    run.causes.flatMap(({ of, object, failure, untilUs, facts: { holdUs } = {} }) => {
      if (holdUs === undefined) return [];
      const injected = failuresOf(run).find((row) => row.failure === failure);
      if (injected === undefined) return [];
      // If the repair has ended the wait, a longer hold time changes nothing.
      const repairedUs = injected.endedUs ?? Infinity;
      if (repairedUs <= untilUs) return [];
      return {
        id: `${object} ${holdUs}`,
        of,
        subjects: [of, ...(run.backends?.[of] ?? [])],
        worstSeconds: Math.min(holdUs, repairedUs - injected.atUs) / SECOND,
        text: `the router drops a lost host of ${nameText(object)} early, although without BFD it can take the whole BGP hold time of ${durationText(holdUs)}`,
      };
    }),
};
