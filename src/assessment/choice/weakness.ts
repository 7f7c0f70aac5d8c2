/**
 * Decides whether a policy that has won a comparison is less safe than its rival, or has won only by luck.
 *
 * A scenario fails one particular centre or node, and a policy can look good only because it has placed nothing there.
 * Both policies are therefore tried under the other losses of the same kind (loss-trials.ts). Each outcome is broken into
 * harms, such as the RTO of one Service, and each harm is compared with the rival's worst of the same measure and subject.
 *
 * For example, a policy has the better success rate when centre c fails. When centre a fails, a Service recovers after
 * 300 seconds under that policy, and after 40 seconds under its rival. Its weakness is that RTO, with a `rivalValue` of 40.
 */
import { parseSubject } from "../../base/metrics/subject.ts";
import {
  HARM_RESOLUTIONS,
  type Harm,
  harmKey,
  harmsAbove,
  type WorseHarm,
  worstValue,
} from "../../experiments/statistics/worse-harm.ts";
import type { FailureOutcome, RecoveryRow } from "../../outages/types.ts";
import { otherOutcomes, type TriedPolicy } from "./loss-trials.ts";

export interface PolicyWeakness extends WorseHarm {
  /** Set if the policy is no worse than its rival, but looked better only because of the place that the scenario fails. */
  readonly isLuck?: true;
  /** Set if the rival exceeds `rivalValue` in runs that were not compared: on a sampled placement, or under another kind of loss. */
  readonly isRivalWorseElsewhere?: true;
}

export interface Contender extends TriedPolicy {
  /** The outcomes of the failures that are given in the scenario. */
  readonly given?: readonly FailureOutcome[];
}

/** Returns the first respect in which a policy is less safe than its rival under the other losses. */
export function weaknessOf(contender: Contender, rival: Contender): PolicyWeakness | undefined {
  const [excess] = contender.trials.flatMap(({ others, searched, lostPods = [] }, index) => {
    const rivalTrial = rival.trials[index];
    if (rivalTrial === undefined) return [];
    // A bad placement that the rival rarely gets does not excuse one that this policy usually gets. The harms that occur
    // only on sampled placements are therefore compared separately.
    const usualHarms = harmsIn([...others, ...(contender.given ?? [])]);
    const rareHarms = harmsAbove(harmsIn(searched, { isSampled: true }), usualHarms);
    const totalLosses = lostPods.filter(({ isAll }) => isAll);
    return [
      ...excessHarms(harmsIn(others), harmsIn([...rivalTrial.others, ...rivalTrial.originals])),
      ...excessHarms(rareHarms, harmsIn([...rivalTrial.searched, ...(rival.given ?? [])])),
      ...excessHarms(totalLosses, rivalTrial.lostPods ?? []),
    ];
  });
  return excess && weaknessAgainst(rival, contender, excess);
}

/**
 * Does the same for the failures that are given in the scenario. Each class of failures is compared by itself, because one
 * that no policy survives would otherwise hide the differences under the others.
 */
export function givenWeaknessOf(contender: Contender, rival: Contender): PolicyWeakness | undefined {
  const byClass = (outcomes: readonly FailureOutcome[] = []) =>
    Map.groupBy(outcomes, (outcome) => outcome.class);
  const rivalOutcomes = byClass([...(rival.given ?? []), ...otherOutcomes(rival)]);
  const [excess] = [...byClass(contender.given)].flatMap(([failureClass, outcomes]) => {
    const comparable = rivalOutcomes.get(failureClass);
    return comparable === undefined ? [] : excessHarms(harmsIn(outcomes), harmsIn(comparable));
  });
  return excess && weaknessAgainst(rival, contender, excess);
}

/** Even a small difference in the failing requests decides a ranking by the success rate. */
const LEAD_RESOLUTIONS = { ...HARM_RESOLUTIONS, failing: 0.01 };

/**
 * Returns a harm that the policy escapes under the scenario's failure, but not under another loss. Returns undefined if the
 * policy keeps any of its leads under the other losses.
 */
export function luckOf(contender: Contender, rival: Contender): PolicyWeakness | undefined {
  const givenHarms = harmsIn(contender.given ?? []);
  const otherHarms = harmsIn(otherOutcomes(contender));
  const rivalGivenHarms = harmsIn(rival.given ?? []);
  const allRivalHarms = [...rivalGivenHarms, ...harmsIn(otherOutcomes(rival))];

  const givenLeads = leadsOf(givenHarms, rivalGivenHarms);
  const otherLeads = leadsOf(otherHarms, allRivalHarms);
  if (!givenLeads.isDisjointFrom(otherLeads)) return undefined;

  const worseElsewhere = harmsAbove(otherHarms, givenHarms, LEAD_RESOLUTIONS);
  const harm = worseElsewhere.find((escaped) => givenLeads.has(harmKey(escaped)));
  if (harm === undefined) return undefined;
  const rivalValue = worstValue(harm, allRivalHarms);
  return { ...weaknessAgainst(rival, contender, { harm, rivalValue }), isLuck: true };
}

function weaknessAgainst(
  rival: Contender,
  contender: Contender,
  { harm, rivalValue }: Pick<PolicyWeakness, "harm" | "rivalValue">,
): PolicyWeakness {
  const outcomes = [...(rival.given ?? []), ...rival.trials.flatMap(({ searched }) => searched)];
  const rivalWorst = worstValue(harm, harmsIn(outcomes));
  const isWorseElsewhere = rivalValue !== null && (rivalWorst === null || rivalWorst > rivalValue);
  return {
    name: contender.policy,
    rival: rival.policy,
    harm,
    rivalValue,
    ...(isWorseElsewhere && { isRivalWorseElsewhere: true }),
  };
}

/** Returns the keys of the harms of which the rival has clearly more. */
function leadsOf(harms: readonly Harm[], rivalHarms: readonly Harm[]): Set<string> {
  return new Set(harmsAbove(rivalHarms, harms, LEAD_RESOLUTIONS).map(harmKey));
}

/** Returns the harms that clearly exceed the rival's, the most serious first. */
function excessHarms(
  harms: readonly Harm[],
  rivalHarms: readonly Harm[],
): Pick<PolicyWeakness, "harm" | "rivalValue">[] {
  const rivalMisses = rivalHarms.filter(({ measure }) => measure === "objective");
  // To risk an objective is no weakness if the rival misses one of the same subject under the same failure.
  const isLesserRisk = ({ measure, of, failure }: Harm): boolean =>
    measure === "risk" && rivalMisses.some((miss) => miss.of === of && miss.failure === failure);
  return harmsAbove(harms, rivalHarms)
    .filter((harm) => !isLesserRisk(harm))
    .map((harm) => ({ harm, rivalValue: worstValue(harm, rivalHarms) }));
}

function harmsIn(outcomes: readonly FailureOutcome[], { isSampled = false } = {}): Harm[] {
  return outcomes.flatMap(({ failure, rows, stores, capacity, missed }) => {
    const harm = (measure: Harm["measure"], of: string, value: number | null): Harm => ({
      measure,
      of,
      value,
      failure,
      isSampled,
    });
    const ofServices = rows.flatMap((row) => [
      harm("rto", row.of, outageSeconds(row)),
      harm("failing", row.of, failingAtPeak(row)),
      harm("risk", row.of, Number(row.atRisk === true)),
    ]);
    const ofObjectives = [...rows, { of: "cluster", missed }].flatMap((subject) =>
      subject.missed.map((metric) => ({ ...harm("objective", subject.of, 1), metric })),
    );
    const ofStores = stores.flatMap(({ store, rpo, isCache }) =>
      rpo && !isCache ? harm("rpo", store, rpo.censored ? null : rpo.value) : [],
    );
    // The queue of an arrival stream is never empty for long, so its Pending pods are no harm.
    const ofWorkloads = capacity.workloads
      .filter(({ of }) => parseSubject(of).kind !== "arrival")
      .map(({ of, pendingPods }) => harm("pendingPods", of, pendingPods));
    return [...ofServices, ...ofObjectives, ...ofStores, ...ofWorkloads];
  });
}

/** Returns null if the outage has no known end. */
function outageSeconds({ rto, wasDown }: RecoveryRow): number | null {
  if (wasDown) return null;
  if (!rto) return 0;
  return rto.course === "recovers" ? rto.value : null;
}

/** `failing` describes the run with the longest RTO, which need not have the highest peak. */
function failingAtPeak({ peakFailing }: RecoveryRow): number {
  // A Service without traffic has no such fraction.
  return peakFailing ?? 0;
}
