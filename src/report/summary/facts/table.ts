/** Ranks everything that can be said about the runs of a policy. Every output takes the first few facts. */

import { REASONS } from "../../../assessment/judgement/reasons.ts";
import { currentKindOf } from "../../../assessment/released-reasons.ts";
import { capacityFacts, placementFacts } from "./capacity.ts";
import { conditionFacts, controlPlaneFacts, drainFacts, missedTargetFacts } from "./conditions.ts";
import { dataFacts } from "./data.ts";
import { expiryFacts } from "./expiry.ts";
import { type Fact, type FactSources, SEVERITIES } from "./fact.ts";
import { alreadyDownFacts, manualActionFacts, pendingRunbookFacts } from "./failures.ts";
import { allUnhealthyFacts } from "./health-checks.ts";
import { brokenRuleFacts, isolationFacts } from "./isolation.ts";
import { interruptedJobFacts, jobFacts, jobLogFacts } from "./jobs.ts";
import {
  askedMetricFacts,
  furtherMetricFacts,
  generalMetricFacts,
  ninesFacts,
  usualMetricFacts,
} from "./metrics.ts";
import { preemptionFacts } from "./queues.ts";
import { recoveryStageFacts, replicaFacts } from "./recovery.ts";
import { entryPointFacts, requestFacts, serviceFacts } from "./requests.ts";
import { reroutingFacts } from "./rerouting.ts";
import { slowCommitFacts } from "./slow-commits.ts";
import { slowResponseFacts } from "./slow-responses.ts";
import { neverScheduledFacts, stateFacts } from "./states.ts";
import { underEachFailure } from "./under-each-failure.ts";

/** Among facts of equal severity, those of an earlier line rank higher. */
const FACT_KINDS = {
  alreadyDown: alreadyDownFacts,
  jobLog: underEachFailure(jobLogFacts),
  askedMetric: askedMetricFacts,
  requests: underEachFailure(requestFacts),
  usualMetric: usualMetricFacts,
  manualAction: manualActionFacts,
  expiry: underEachFailure(expiryFacts),
  neverScheduled: neverScheduledFacts,
  pendingRunbook: underEachFailure(pendingRunbookFacts),
  slowResponses: underEachFailure(slowResponseFacts),
  entryPoint: underEachFailure(entryPointFacts),
  isolation: underEachFailure(isolationFacts),
  missedTarget: underEachFailure(missedTargetFacts),
  slowCommits: underEachFailure(slowCommitFacts),
  data: underEachFailure(dataFacts),
  rerouting: reroutingFacts,
  allUnhealthy: allUnhealthyFacts,
  jobs: underEachFailure(jobFacts),
  furtherMetric: furtherMetricFacts,
  nines: underEachFailure(ninesFacts),
  controlPlane: underEachFailure(controlPlaneFacts),
  drain: underEachFailure(drainFacts),
  condition: underEachFailure(conditionFacts),
  state: underEachFailure(stateFacts),
  brokenRule: underEachFailure(brokenRuleFacts),
  preemption: underEachFailure(preemptionFacts),
  replicas: underEachFailure(replicaFacts),
  recoveryStages: underEachFailure(recoveryStageFacts),
  interruptedJob: underEachFailure(interruptedJobFacts),
  services: serviceFacts,
  placement: underEachFailure(placementFacts),
  capacity: underEachFailure(capacityFacts),
  generalMetric: generalMetricFacts,
} satisfies Record<string, (sources: FactSources) => Fact[]>;

export interface RankedFact extends Fact {
  readonly kind: keyof typeof FACT_KINDS;
  readonly sentences: readonly string[];
  /** Whether the verdict states it. In a comparison, it may be the outcome under the baseline that does. */
  readonly isStated: boolean;
  /** Whether the opening quotes it as the reason for the label. */
  readonly explainsLabel?: boolean;
  /** These two keys of the JSON output say that it has a `reason`, and one that counts even without objectives. */
  readonly warns?: boolean;
  readonly warnsAlways?: boolean;
}

/** A fact that is not essential is stated only if it ends within about five lines of the verdict. */
const LENGTH_MAX = 360;
const OPTIONAL_MAX = 2;

export function rankedFacts(sources: FactSources): RankedFact[] {
  // The details are in the order of the recovery table, so that those of one failure stay together.
  const places = new Map(sources.recovery?.failures.map(({ failure }, index) => [failure, index]));
  const placeOf = ({ severity, failure = "" }: Fact): number =>
    (severity === "detail" && places.get(failure)) || 0;
  const facts = (Object.keys(FACT_KINDS) as RankedFact["kind"][])
    .flatMap((kind) =>
      FACT_KINDS[kind](sources).map((fact) => ({ kind, sentences: [], ...fact, ...flagsOf(fact) })),
    )
    .sort(
      (a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity) || placeOf(a) - placeOf(b),
    );
  let [length, optional] = [0, 0];
  return facts.map((fact) => {
    if (fact.severity === "detail" || fact.sentences.length === 0) return { ...fact, isStated: false };
    const isEssential = length === 0 || fact.severity === "answer" || fact.isEssential === true;
    // A fact that does not fit still counts, so that no lesser one is stated in its place.
    length += fact.sentences.join(" ").length;
    if (!isEssential) optional++;
    return { ...fact, isStated: isEssential || (optional <= OPTIONAL_MAX && length <= LENGTH_MAX) };
  });
}

function flagsOf(fact: Fact): Pick<RankedFact, "warns" | "warnsAlways"> {
  if (!("reason" in fact)) return {};
  const { reason } = fact;
  return {
    warns: reason !== undefined,
    ...(reason && REASONS[currentKindOf(reason)].always && { warnsAlways: true }),
  };
}
