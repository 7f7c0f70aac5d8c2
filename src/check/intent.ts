/**
 * Finds the intent that a finding contradicts. With `spec.gate: intent`, only such findings fail the check. Nothing here
 * reads a name: an intent is written in seatrial.yaml, in an annotation or in a number of replicas.
 */
import { type Intent, SEVERITIES, type Severity } from "../base/check/result.ts";
import { isAtLeast } from "../base/check/review.ts";
import { parseSubject } from "../base/metrics/subject.ts";
import { initialPodCount } from "../kube/rules/desired-pods.ts";
import { isWorkload, subjectOf } from "../kube/rules/workload-kinds.ts";
import { statedFinder } from "../scenario/importance/stated.ts";
import type { CheckedCluster } from "./cluster.ts";
import { type Grouping, minimumReplicas } from "./groups.ts";
import { fieldsBySubject } from "./importance/input.ts";
import { objectiveMisses } from "./rules/objective-missed.ts";
import type { AllOutcomes } from "./rules/rule.ts";
import type { Defect, Symptom } from "./trials/types.ts";
import type { CheckInput } from "./types.ts";

/** Takes the symptoms of one finding, and returns the intent that they contradict most severely. */
export type IntentOf = (symptoms: readonly (Symptom | Defect)[]) => Intent | undefined;

export function intentFinder(
  { settings }: CheckInput,
  cluster: CheckedCluster,
  { backends }: Grouping,
  outcomes: AllOutcomes,
): IntentOf {
  if (settings.gate !== "intent") return () => undefined;
  const fields = fieldsBySubject(cluster);
  // An entry that was guessed long ago must not silence an annotation.
  const finders = [settings.importance ?? [], []].map((entries) => statedFinder(entries, fields));
  const isImportant = (subject: string): boolean =>
    finders.some(
      (statedFor) => (statedFor([subject]) ?? statedFor(backends.get(subject) ?? []))?.level === "critical",
    );
  const hasReplicas = replicaTest(cluster);
  // A missed objective has no finding of its own if another one explains it.
  const misses = Map.groupBy(objectiveMisses(outcomes), ({ service, trial }) => `${service} ${trial.kind}`);
  const intentsOf = (symptom: Symptom | Defect): Intent[] => {
    const { service, trial, workloads, involved, object, alsoDown = [] } = symptom;
    const severity = symptom.fullSeverity ?? symptom.severity;
    const services = service === undefined ? [...alsoDown, ...servicesOf(workloads, backends)] : [service];
    const important = [...outcomes.withDependents(services), ...workloads].find(isImportant);
    const isRedundant =
      // The nodes and the control plane exist so that one of them may fail.
      workloads.length === 0 ||
      (object !== undefined && parseSubject(object).kind === "poddisruptionbudget") ||
      hasReplicas([...(symptom.hasOnePod ? workloads : involved), ...(backends.get(service ?? "") ?? [])]);
    return [
      ...(misses.get(`${service} ${trial.kind}`) ?? []).map(
        (miss): Intent => ({ kind: "objective", of: miss.owner, severity: lesser(miss.severity, severity) }),
      ),
      ...(important === undefined ? [] : [{ kind: "importance", of: important, severity } as const]),
      ...(isRedundant ? [{ kind: "redundancy", severity } as const] : []),
    ];
  };
  return (symptoms) =>
    symptoms
      .flatMap(intentsOf)
      .sort((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity))[0];
}

/** Returns a test for whether the manifests ask for more than one pod of some workloads together. */
function replicaTest({ facts: { objects } }: CheckedCluster): (workloads: readonly string[]) => boolean {
  const minimum = minimumReplicas(objects);
  // A DaemonSet has no count, and asks for a pod on every node.
  const counts = new Map(
    objects
      .filter(isWorkload)
      .map((one) => [subjectOf(one), initialPodCount(one) ?? Number.POSITIVE_INFINITY]),
  );
  const podsOf = (workload: string): number =>
    Math.max(counts.get(workload) ?? 1, minimum.get(workload) ?? 0);
  return (workloads) => [...new Set(workloads)].reduce((sum, one) => sum + podsOf(one), 0) > 1;
}

function servicesOf(workloads: readonly string[], backends: Grouping["backends"]): string[] {
  return [...backends].flatMap(([service, own]) =>
    own.some((one) => workloads.includes(one)) ? service : [],
  );
}

function lesser(a: Severity, b: Severity): Severity {
  return isAtLeast(a, b) ? b : a;
}
