import type { Micros } from "../base/units/time.ts";
import { nameText } from "../base/words.ts";
import type { OutageRun } from "../outages/recovery-time.ts";
import type { Simplification } from "./shared/definition.ts";
import type { SharedFacts } from "./shared/facts.ts";
import { LOST_WRITES, SERVING } from "./shared/metrics.ts";
import { dependentsOf } from "./shared/run-queries.ts";

export const SIMPLIFICATION: Simplification = {
  name: "unpromotedCopy",
  rank: 30,
  help: {
    description:
      "For a new pod, or one in another cluster, one of the `copies` replaces its primary without a promotion.",
    when: "It did so while the primary was cut off, or while it was lost and no runbook ended the outage.",
  },
  remedy: { field: "applications.rules", text: "give the store a serving rule instead of `copies`" },
  metrics: [...SERVING, ...LOST_WRITES],
  reliedOn: (run, { facts }) =>
    (run.facts.unpromotedCopies ?? []).flatMap(({ of, standInUs, rivalUs, standbyUs }) => {
      const servedBesidePrimary = rivalUs !== undefined || (standbyUs !== undefined && run.facts.usedStandby);
      if (servedBesidePrimary)
        return {
          id: `${of} cutOff`,
          of,
          text: `a copy of ${nameText(of)} accepts writes while it is cut off from its primary`,
        };
      if (standInUs === undefined || isOutageEndedByRunbook(of, standInUs, run, facts)) return [];
      const text = `a copy of ${nameText(of)} takes over from its lost primary without a promotion`;
      return { id: `${of} lost`, of, text, metrics: SERVING };
    }),
};

/** Whether a Service that needs the store was down at `us`, and a runbook ended that outage. The runbook stands for the promotion. */
function isOutageEndedByRunbook(store: string, us: Micros, run: OutageRun, facts: SharedFacts): boolean {
  const dependents = dependentsOf([store], run, facts);
  const endedByRunbooks = run.facts.endedByRunbooks ?? [];
  return run.outages
    .filter(({ of, fromUs, untilUs }) => dependents.includes(of) && fromUs < us && us <= untilUs)
    .some((outage) =>
      endedByRunbooks.some(({ of, untilUs }) => of === outage.of && untilUs === outage.untilUs),
    );
}
