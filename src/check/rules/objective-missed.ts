import { isAtLeast } from "../../base/check/review.ts";
import { namePattern } from "../../base/name-pattern.ts";
import { durationText, secondsText } from "../../base/units/duration-text.ts";
import { SECOND } from "../../base/units/time.ts";
import { nameText } from "../../base/words.ts";
import { candidatesOf } from "../../remedies/workloads/candidates.ts";
import { oneAtATime, surgeFirst } from "../../remedies/workloads/disruptions.ts";
import { readinessProbe, shorterTolerations } from "../../remedies/workloads/pods.ts";
import type { Symptom } from "../trials/types.ts";
import type { AllOutcomes, Detected, Rule } from "./rule.ts";

export const objectiveMissed: Rule = {
  summary: "A recovery that takes longer than an objective in seatrial.yaml",
  help: {
    description:
      "In at least one trial, requests to the Service fail for longer than an entry of `spec.objectives` in seatrial.yaml allows.",
    remedy:
      "Run the finding's replay command to see the stages of the recovery. With default settings, a lost node's pods get requests for about 50 seconds, until the node is marked NotReady. A shorter objective needs clients that retry, or a load balancer that checks the pods itself, because `node-monitor-grace-period` must stay above 45 seconds.",
  },
  detect: { inOutcomes: missedObjectives },
  title: ({ name, figures, when }) =>
    `${name} loses requests for ${secondsText(figures.degradedSeconds)} ${when}`,
  treatment: {
    candidates: [
      ...candidatesOf("replicas", "spread", "unpin", "tolerations"),
      ...candidatesOf("preStop").slice(0, 1),
      [readinessProbe],
      [oneAtATime],
      [surgeFirst],
    ],
    mitigation: shorterTolerations,
    advice: "Replay the trial to see which timer takes the time.",
  },
  isMaskedByOutages: true,
};

/** Leaves out the misses that a finding of at least their severity already explains. */
function missedObjectives(outcomes: AllOutcomes): Detected<Symptom>[] {
  const known = Map.groupBy(outcomes.symptoms, ({ service, trial }) => `${service} ${trial.kind}`);
  return objectiveMisses(outcomes).filter(
    ({ service, trial, severity }) =>
      !known.get(`${service} ${trial.kind}`)?.some((other) => isAtLeast(other.severity, severity)),
  );
}

/** Finds the Services that recover too slowly for an objective. Its `owner` is that Service or one of its dependents. */
export function objectiveMisses({
  observations,
  objectives,
  withDependents,
}: AllOutcomes): (Detected<Symptom> & { readonly owner: string })[] {
  return objectives.flatMap(({ of, atMostUs, under, severity }) => {
    const pattern = namePattern(of);
    return observations.flatMap((one) => {
      // The outage of an unlucky placement is already a warning, and must not become critical here.
      if (one.isAvoidable) return [];
      if (under?.some((kind) => kind === one.trial.kind) === false) return [];
      if (one.service === undefined || one.figures.degradedSeconds * SECOND <= atMostUs) return [];
      const owner = withDependents([one.service]).find((service) => pattern.test(service));
      if (owner === undefined) return [];
      const why = `The objective of ${nameText(owner)} allows ${durationText(atMostUs)}.`;
      return [{ ...one, workloads: one.involved, severity, why, owner }];
    });
  });
}
