/** What happens to a policy if another centre or node fails than the scenario's (assessment/challenge/other-losses.ts). */
import { parseSubject } from "../../base/metrics/subject.js";
import { groupedBy } from "../../base/units/lists.js";
import {
  HARM_RESOLUTIONS,
  type Harm,
  harmKey,
  harmsAbove,
  type WorseHarm,
  worstValue,
} from "../../experiments/statistics/worse-harm.js";
import type { Survival } from "../../outages/survivals.js";
import type { FailureOutcome } from "../../outages/types.js";

/** It is plain data, which a shard stores. */
export interface TriedPolicy {
  readonly policy: string;
  readonly trials: readonly LossTrial[];
  /** Why the trials did not finish. */
  readonly error?: string;
}

/** One kind of loss, in each place. */
export interface LossTrial {
  readonly survival: Survival;
  /** False for a milder failure, which does not show that a policy survives a loss. */
  readonly isLoss: boolean;
  /** A workload without traffic has no RTO, but it is down all the same if it loses every pod. */
  readonly lostPods?: readonly LostPods[];
  /** The losses that the scenario does not have, on the placements of its own seeds. */
  readonly others: readonly FailureOutcome[];
  /** All losses, also on the worst placements of a new cluster that the search found. */
  readonly searched: readonly FailureOutcome[];
}

export interface LostPods extends Harm {
  readonly isAll: boolean;
}

export interface PolicyWeakness extends WorseHarm {
  /** Set if the policy is no worse than its rival, but looked better only because of the place that the scenario fails. */
  readonly isLuck?: true;
}

export interface Contender extends TriedPolicy {
  /** The outcomes of the scenario's own runs. */
  readonly given?: readonly FailureOutcome[];
}

/** Returns the most serious respect in which a policy is less safe than its rival. */
export function weaknessOf(own: Contender, rival: Contender): PolicyWeakness | undefined {
  const found = own.trials.flatMap(({ others, searched, lostPods = [] }, index) => {
    const theirs = rival.trials[index];
    if (theirs === undefined) return [];
    // A bad placement that the rival rarely gets does not excuse one that is the rule, so they are compared apart.
    const sampled = harmsAbove(harmsIn(searched, true), harmsIn([...others, ...(own.given ?? [])]));
    const pairs = [
      [harmsIn(others), harmsIn(theirs.others)],
      [sampled, harmsIn([...theirs.searched, ...(rival.given ?? [])])],
      [lostPods.filter(({ isAll }) => isAll), theirs.lostPods ?? []],
    ] as const;
    return pairs.flatMap(([harms, bounds]) => worseThan(harms, bounds));
  });
  return found[0] && { name: own.policy, rival: rival.policy, ...found[0] };
}

/** The same for the scenario's own failures. Each class is compared by itself, because no policy survives some of them. */
export function givenWeaknessOf(own: Contender, rival: Contender): PolicyWeakness | undefined {
  const theirs = groupedBy([...(rival.given ?? []), ...otherOutcomes(rival)], (one) => one.class);
  const [found] = [...groupedBy(own.given ?? [], (one) => one.class)].flatMap(([key, outcomes]) => {
    const bounds = harmsIn(theirs.get(key) ?? outcomes);
    return worseThan(harmsIn(outcomes), bounds);
  });
  return found && { name: own.policy, rival: rival.policy, ...found };
}

/** A risk does not count under a failure for which the rival misses an objective of the same subject at once. */
function worseThan(
  harms: readonly Harm[],
  bounds: readonly Harm[],
): Pick<PolicyWeakness, "harm" | "rivalValue">[] {
  const missed = bounds.filter(({ measure }) => measure === "objective");
  return harmsAbove(harms, bounds)
    .filter(
      ({ measure, of, failure }) =>
        measure !== "risk" || !missed.some((one) => one.of === of && one.failure === failure),
    )
    .map((harm) => ({ harm, rivalValue: worstValue(harm, bounds) }));
}

/** Even a small difference in the failing requests decides a ranking by the success rate. */
const LEAD_RESOLUTIONS = { ...HARM_RESOLUTIONS, failing: 0.01 };

/** Returns a harm that the policy escapes under the scenario's failure, and that is as bad as its rival's under another. */
export function luckOf(own: Contender, rival: Contender): PolicyWeakness | undefined {
  const [given, theirs] = [harmsIn(own.given ?? []), harmsIn(rival.given ?? [])];
  const [others, bounds] = [harmsIn(otherOutcomes(own)), [...theirs, ...harmsIn(otherOutcomes(rival))]];
  const leadsIn = (harms: readonly Harm[], rivals: readonly Harm[]): Set<string> =>
    new Set(harmsAbove(rivals, harms, LEAD_RESOLUTIONS).map(harmKey));
  const [before, after] = [leadsIn(given, theirs), leadsIn(others, bounds)];
  if ([...before].some((key) => after.has(key))) return undefined;
  const harm = harmsAbove(others, given, LEAD_RESOLUTIONS).find((one) => before.has(harmKey(one)));
  return (
    harm && {
      name: own.policy,
      rival: rival.policy,
      harm,
      rivalValue: worstValue(harm, bounds),
      isLuck: true,
    }
  );
}

export function otherOutcomes(tried: TriedPolicy | undefined): FailureOutcome[] {
  return tried?.trials.flatMap(({ others }) => others) ?? [];
}

function harmsIn(outcomes: readonly FailureOutcome[], isSampled = false): Harm[] {
  return outcomes.flatMap(({ failure, rows, stores, capacity, missed }) => {
    const harm = (measure: Harm["measure"], of: string, value: number | null): Harm => ({
      measure,
      of,
      value,
      failure,
      isSampled,
    });
    return [
      ...rows.flatMap(({ of, rto, wasDown, failing, atRisk }) => [
        harm("rto", of, wasDown || (rto && rto.course !== "recovers") ? null : (rto?.value ?? 0)),
        harm("failing", of, failing ?? 0),
        harm("risk", of, Number(atRisk === true)),
      ]),
      ...[...rows, { of: "cluster", missed }].flatMap((row) =>
        row.missed.map((metric) => ({ ...harm("objective", row.of, 1), metric })),
      ),
      ...stores.flatMap(({ store, rpo, isCache }) =>
        rpo && !isCache ? harm("rpo", store, rpo.censored ? null : rpo.value) : [],
      ),
      // The queue of an arrival stream is never empty for long.
      ...capacity.workloads.flatMap(({ of, pendingPods }) =>
        parseSubject(of).kind === "arrival" ? [] : harm("pendingPods", of, pendingPods),
      ),
    ];
  });
}
