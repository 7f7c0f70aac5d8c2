/** Compares the symptoms at two ends of a range of timings, and states the condition of those that only one end has. */
import type { Condition } from "../../base/check/result.ts";
import { isAtLeast } from "../../base/check/review.ts";
import { SECOND } from "../../base/units/time.ts";
import { OUTAGE_MIN_US } from "../detection/weaknesses.ts";
import { specOf } from "../detection/workload-facts.ts";
import { RULES } from "../rules/list.ts";
import type { TrialSetup, TrialTarget } from "../trials/setup.ts";
import { findingId, type Observation, type Symptom } from "../trials/types.ts";
import { LISTEN_SECONDS, servingSeconds, slowestListenSeconds, slowestStopSeconds } from "./ranges.ts";

/** `mildest` is what remains of the symptom if the containers serve until they are killed. */
export function qualified(setup: TrialSetup, symptom: Symptom, mildest: readonly Symptom[]): Symptom {
  const isTotal = isOutage(symptom) && symptom.subset === undefined;
  const [remaining] = mildest;
  const minSeconds = Math.max(
    0,
    ...mildest.map(({ figures }) => figures.downRange?.minSeconds ?? figures.downSeconds),
  );
  // Old pods get no requests while a new one is Ready, so they cannot bridge the start of a pod without a probe.
  const dependsOnStart = remaining !== undefined || symptom.cause?.kind === "noReadinessProbe";
  const start =
    isTotal && dependsOnStart && minSeconds * SECOND < OUTAGE_MIN_US
      ? listenCondition(setup, remaining ?? symptom, () => LISTEN_SECONDS.usual)
      : undefined;
  if (start !== undefined) return { ...symptom, condition: start };
  if (remaining === undefined) return conditional(symptom, stopCondition(setup, symptom));
  if (!isTotal) return symptom;
  const { figures } = symptom;
  const { downSeconds, downRange = { minSeconds: downSeconds, maxSeconds: downSeconds } } = figures;
  // Two runs differ by up to a second, because of the phase of kube-proxy's sync.
  if (minSeconds > downRange.minSeconds - 1) return symptom;
  return { ...symptom, figures: { ...figures, downRange: { ...downRange, minSeconds } } };
}

/** Adds the condition to a symptom that only the slowest start has. */
export function afterSlowStart(setup: TrialSetup, symptom: Symptom): Symptom {
  const slowest = (workload: string): number => slowestListenSeconds(setup, workload) ?? LISTEN_SECONDS.usual;
  return conditional(symptom, listenCondition(setup, symptom, slowest));
}

export function isAfterSlowStart({ condition }: Symptom): boolean {
  return condition?.timing === "listen" && condition.simulatedSeconds > LISTEN_SECONDS.usual;
}

/** Pods that serve for as long as the requests failed leave no gap. */
function stopCondition(setup: TrialSetup, symptom: Symptom): Condition | undefined {
  const of = changedWorkloads(setup, symptom).find((one) => slowestStopSeconds(setup, one));
  const seconds = Math.min(Math.ceil(symptom.longestSeconds ?? 0), lingerSeconds(setup, symptom) ?? 0);
  return of === undefined
    ? undefined
    : { timing: "stop", thresholdSeconds: seconds, simulatedSeconds: 0, of };
}

/** The threshold is the longest start with which a new pod serves before the longest period of failures begins. */
function listenCondition(
  setup: TrialSetup,
  symptom: Symptom,
  simulated: (workload: string) => number,
): Condition | undefined {
  const of = changedWorkloads(setup, symptom).find((one) => slowestListenSeconds(setup, one));
  if (of === undefined) return undefined;
  const [spec, simulatedSeconds] = [specOf(setup, of), simulated(of)];
  const inTimeSeconds = Math.round(servingSeconds(spec, simulatedSeconds) - (symptom.longestSeconds ?? 0));
  const least = Math.max(LISTEN_SECONDS.min, symptom.minListenSeconds ?? 0);
  let thresholdSeconds = simulatedSeconds - 1;
  while (thresholdSeconds > least && servingSeconds(spec, thresholdSeconds) > inTimeSeconds)
    thresholdSeconds--;
  return { timing: "listen", thresholdSeconds, simulatedSeconds, of };
}

/** The range is dropped, because it was derived for a harm that occurs at both ends. */
function conditional(symptom: Symptom, condition: Condition | undefined): Symptom {
  const { downRange: _, ...figures } = symptom.figures;
  return condition === undefined ? symptom : { ...symptom, figures, condition };
}

/** The longest time for which the pods that the trial stops may serve after SIGTERM, unless the input gives it. */
export function lingerSeconds(setup: TrialSetup, symptom: Symptom): number | undefined {
  const all = changedWorkloads(setup, symptom).flatMap((one) => slowestStopSeconds(setup, one) ?? []);
  return all.length === 0 ? undefined : Math.max(...all);
}

function changedWorkloads(setup: TrialSetup, symptom: Symptom): readonly string[] {
  return symptom.trial.kind === "rollout"
    ? [symptom.trial.target]
    : (targetOf(setup, symptom)?.backends ?? []);
}

export function targetOf({ targets }: TrialSetup, observation: Observation): TrialTarget | undefined {
  return targets.find((target) => isSameTarget(target, observation));
}

export function isSameTarget(a: Pick<TrialTarget, "service" | "involved">, b: typeof a): boolean {
  return a.service === b.service && a.involved[0] === b.involved[0];
}

/** Whether `a` shows at least the harm of `b`. An outage counts whichever rule explains it, and however long it is. */
export function isAsBad(a: Symptom, b: Symptom): boolean {
  if (!isSameTarget(a, b) || (a.trial.kind === "rollout" && a.trial.target !== b.trial.target)) return false;
  if (isOutage(b)) return isOutage(a);
  return findingId(a) === findingId(b) && isAtLeast(a.severity, b.severity);
}

export function isOutage({ figures, subset, severity, rule }: Symptom): boolean {
  return severity !== "info" && !RULES[rule].isStall && (subset ?? figures).downSeconds >= 1;
}

export function isLoss({ rule, figures }: Symptom): boolean {
  return !RULES[rule].isStall && (figures.lowestSuccessRate < 1 || figures.downSeconds > 0);
}
