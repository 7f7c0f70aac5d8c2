/**
 * Compares findings with those of a baseline. An edit to a workload changes the random numbers of its trials,
 * so figures count as worse only if they grow by more than such an edit can explain.
 */

import { type CheckResult, type Finding, SEVERITIES, TRIAL_NOUNS } from "../base/check/result.js";
import type { BaselineChanges, BaselineState, FormerFinding } from "../base/check/review.js";
import { amountText, percentText, requestsText } from "../base/metrics/metric-text.js";
import { parseSubject } from "../base/metrics/subject.js";
import { counted } from "../base/text-table.js";
import { secondsText } from "../base/units/duration-text.js";
import type { Baseline, BaselineFinding, BaselineOutcome } from "../scenario/check/baseline.js";
import { lostSubjects } from "./lost.js";
import { ruleOf } from "./rules/list.js";

/** A figure is clearly higher if it exceeds the earlier one times `factor`, plus `margin`. */
const NOISE = {
  /** The margin covers the phase of a node's heartbeat (10 s) and of the node controller's poll (5 s). */
  seconds: { factor: 1.25, margin: 15 },
  /** The count also depends on how many of the pods shared the failed zone or node. */
  requests: { factor: 1.5, margin: 150 },
} as const;

const NO_HARM: BaselineOutcome["figures"] = {
  downSeconds: 0,
  degradedSeconds: 0,
  failedRequests: 0,
  untilRepair: false,
  neverEnds: false,
};

export interface BaselineComparison {
  /** The state of each current finding, by its `id`. */
  readonly states: ReadonlyMap<string, BaselineState>;
  readonly changes: BaselineChanges;
}

export function compareWithBaseline(result: CheckResult, baseline: Baseline): BaselineComparison {
  const before = new Map(baseline.findings.map((finding) => [finding.id, finding]));
  const current = new Map(result.findings.map((finding) => [finding.id, finding]));
  const wasChecked = new Set(baseline.services);
  const gone = new Set(baseline.findings.filter(({ id, isBorrowed }) => !current.has(id) && !isBorrowed));
  // A trial is blamed on one cause only, so a finding that is gone or less severe can uncover another one.
  const receded = baseline.findings.filter((old) => {
    const now = current.get(old.id);
    return old.workloads.length > 0 && (now === undefined || isMoreSevere(old, now));
  });
  const recededByWorkload = Map.groupBy(receded, ({ workloads }) => workloads[0]);
  const neverStarted = new Set(
    baseline.findings
      .filter(({ trial, figures }) => trial.kind === "start" && figures.untilRepair)
      .flatMap(({ affected }) => affected.filter((service) => !wasChecked.has(service))),
  );
  const stateOf = (whole: Finding): BaselineState => {
    // A Service that is added to the callers of a weak one does not make that one weaker.
    const finding = { ...whole, affected: whole.affected.filter((service) => wasChecked.has(service)) };
    const related = (recededByWorkload.get(finding.workloads[0]) ?? []).filter(({ id }) => id !== finding.id);
    const earlier = before.get(finding.id);
    if (baseline.hasFewerTrials && wasChecked.has(finding.subject) && wasUntried(finding, earlier))
      return { state: "known" };
    if (earlier !== undefined) {
      const otherTrials = [earlier, ...related].flatMap(outcomesOf);
      const change = worsening({ ...earlier, otherTrials }, finding);
      if (change === undefined) return { state: "known" };
      for (const old of related) gone.delete(old);
      return { state: "worse", change };
    }
    if (finding.isWorker && wasSkipped(finding.subject, baseline)) return { state: "known" };
    const sameTrial = related.filter((old) => outcomeIn(old, finding.trial.kind) !== undefined);
    const origin = sameTrial.find((old) => isRemainder(old, finding));
    // A weakness that has moved to another rule is not fixed.
    for (const old of origin ? [origin] : sameTrial) gone.delete(old);
    return { state: origin !== undefined || neverStarted.has(finding.subject) ? "known" : "new" };
  };
  const states = new Map(result.findings.map((finding) => [finding.id, stateOf(finding)]));
  const lost = lostSubjects(result, baseline);
  const checked = new Set(result.services);
  const lostNames = new Set(lost.map(({ subject }) => subject));
  const skipped = new Set(
    result.unchecked.flatMap(({ type, subject }) =>
      type === "workload" && baseline.workers?.includes(subject) ? subject : [],
    ),
  );
  // If a Service's workload has left the input, its findings are gone, but nothing shows that they were fixed.
  const known = new Set([...result.workloads, ...(baseline.workers ?? [])]);
  const removed = new Set(baseline.workloads.filter((one) => !known.has(one)));
  const isRechecked = ({ subject, workloads }: BaselineFinding): boolean =>
    (parseSubject(subject).kind === "service" ? checked.has(subject) : !removed.has(subject)) &&
    !workloads.some((one) => lostNames.has(one) || skipped.has(one));
  const former = (findings: readonly BaselineFinding[]): FormerFinding[] =>
    findings.map(({ id, severity, subject, title }) => ({ id, severity, subject, title }));
  return {
    states,
    changes: {
      file: baseline.file,
      ...(baseline.commit !== undefined && { commit: baseline.commit }),
      lost,
      fixed: former([...gone].filter(isRechecked)),
      notRechecked: former([...gone].filter((finding) => !isRechecked(finding))),
    },
  };
}

/** Whether a release with fewer trials would have reported no more than `earlier` for the same manifests. */
function wasUntried(finding: Finding, earlier: BaselineFinding | undefined): boolean {
  if (ruleOf(finding).isCausedByClients) return true;
  // This rule is read from the manifests, and has figures only from a trial with a slow start.
  if (finding.rule === "budget-allows-all") return earlier !== undefined;
  if (needsSlowStart(finding) && (earlier !== undefined || finding.trial.kind === "drain")) return true;
  if (finding.rule !== "missing-readiness-probe" && finding.rule !== "missing-prestop") return false;
  const rollout = outcomeIn(finding, "rollout");
  if (rollout === undefined) return true;
  return earlier !== undefined && moreHarm(earlier.figures, rollout.figures) === undefined;
}

/** Whether the worker was there, but the release did not check it. The earliest ones wrote no list of workloads. */
function wasSkipped(worker: string, { hasFewerTrials, workloads, unchecked }: Baseline): boolean {
  return (
    hasFewerTrials === true && (workloads.length === 0 || unchecked.some(({ subject }) => subject === worker))
  );
}

/**
 * Whether `finding` is what a partial fix has left of `old`, as unspread replicas are of a single one. Both must lose
 * requests in the same trial: a blocked drain or a wrong port is another kind of harm, however small its figures are.
 */
function isRemainder(old: BaselineFinding, finding: Finding): boolean {
  const earlier = outcomeIn(old, finding.trial.kind)?.figures ?? NO_HARM;
  if (earlier.failedRequests === 0 || finding.figures.failedRequests === 0) return false;
  if (earlier.downSeconds === 0 && finding.figures.downSeconds > 0) return false;
  const hidden = ruleOf(finding).isMaskedByOutages ? { ...old, likelihood: undefined } : old;
  return worsening(hidden, finding) === undefined && worsening(finding, old) !== undefined;
}

/** Says how `after` is worse than `before`. Returns undefined if it is not. */
export function worsening(before: BaselineFinding, after: BaselineFinding): string | undefined {
  if (isMoreSevere(after, before) && !crossesLimitByNoise(before, after))
    return `its severity was ${before.severity}`;
  if (after.affected.length > before.affected.length)
    return `it affects ${counted(after.affected.length, "Service")} instead of ${before.affected.length}`;
  // Earlier releases also called a weakness critical that only some placements have.
  const isComparable = after.severity === "critical" || before.severity === "warning";
  if (isComparable && likelihoodOf(after) === 1 && likelihoodOf(before) < 1)
    return `${percentText(1)} of the placements have it instead of ${percentText(likelihoodOf(before))}`;
  // Whether an unlucky placement also shares a node is luck too, so only the trials of both are compared.
  const isUnlucky =
    after.severity === "warning" && before.likelihood !== undefined && after.likelihood !== undefined;
  for (const outcome of outcomesOf(after)) {
    const { trial, figures } = outcome;
    const sameKind = outcomesOf(before).filter((one) => one.trial.kind === trial.kind);
    const earlier = sameKind.find((one) => needsSlowStart(one) === needsSlowStart(outcome)) ?? sameKind[0];
    if (earlier === undefined && isUnlucky) continue;
    // Only a Service that survives the usual order of an upgrade is tried in the worst one, whose outage is longer.
    const hasEnd = !figures.untilRepair && !figures.neverEnds;
    const needsWorstOrder = hasEnd && before.severity === "critical" && after.severity === "warning";
    if (needsWorstOrder && [trial, before.trial].every(({ kind }) => kind === "drain")) continue;
    // The figures of a slow start compare only with those of another one.
    if (needsSlowStart(outcome) && !needsSlowStart(earlier)) continue;
    const isNowCertain =
      needsSlowStart(earlier) && outcome.condition === undefined && figures.downSeconds >= 1;
    const change = isNowCertain
      ? "it is now down even after a fast start"
      : moreHarm(earlier?.figures ?? NO_HARM, figures);
    const noun = Object.entries(TRIAL_NOUNS).find(([kind]) => kind === trial.kind)?.[1];
    if (change !== undefined) return noun === undefined ? change : `in a ${noun}, ${change}`;
  }
  return undefined;
}

function needsSlowStart(outcome: BaselineOutcome | undefined): boolean {
  return outcome?.condition?.timing === "listen";
}

function isMoreSevere(a: BaselineFinding, b: BaselineFinding): boolean {
  return SEVERITIES.indexOf(a.severity) < SEVERITIES.indexOf(b.severity);
}

/** Whether an outage has become critical only because it lasts a few seconds longer. */
function crossesLimitByNoise(before: BaselineFinding, after: BaselineFinding): boolean {
  const [was, is] = [before.figures.downSeconds, after.figures.downSeconds];
  const isTimed =
    before.severity === "warning" && before.likelihood === undefined && !after.figures.untilRepair;
  return isTimed && was > 0 && was < is && is <= was + NOISE.seconds.margin;
}

function moreHarm(before: BaselineOutcome["figures"], after: BaselineOutcome["figures"]): string | undefined {
  const times = (key: "downSeconds" | "degradedSeconds"): string =>
    `${secondsText(after[key])} instead of ${secondsText(before[key])}`;
  if (after.neverEnds && !before.neverEnds) return "it now never finishes";
  // The figures of an outage without an end only say how long the trial ran.
  if (before.untilRepair) return undefined;
  if (after.untilRepair) return "the harm now lasts until the failure is repaired";
  if (isHigher(before.downSeconds, after.downSeconds, NOISE.seconds))
    return `it is down for ${times("downSeconds")}`;
  // More replicas spread the same number of failed requests over a longer rollout.
  const losesMore = after.failedRequests > before.failedRequests * NOISE.seconds.factor;
  if (losesMore && isHigher(before.degradedSeconds, after.degradedSeconds, NOISE.seconds))
    return `requests fail for ${times("degradedSeconds")}`;
  if (isHigher(before.failedRequests, after.failedRequests, NOISE.requests))
    return `${requestsText(after.failedRequests)} fail instead of ${amountText(before.failedRequests, "requests")}`;
  return undefined;
}

function isHigher(
  before: number,
  after: number,
  noise: { readonly factor: number; readonly margin: number },
): boolean {
  return after > before * noise.factor + noise.margin;
}

function likelihoodOf({ likelihood }: BaselineFinding): number {
  return likelihood === undefined ? 1 : likelihood.placements / likelihood.of;
}

function outcomesOf(finding: BaselineFinding): BaselineOutcome[] {
  return [finding, ...finding.otherTrials];
}

function outcomeIn(finding: BaselineFinding, kind: string): BaselineOutcome | undefined {
  return outcomesOf(finding).find(({ trial }) => trial.kind === kind);
}
