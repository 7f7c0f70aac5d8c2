/** Compares findings with those of a baseline, and says which are new, worse, known or fixed. */

import type { CheckResult, Finding } from "../base/check/result.ts";
import type { BaselineChanges, BaselineState, FormerFinding } from "../base/check/review.ts";
import { parseSubject } from "../base/metrics/subject.ts";
import { wasUntriedIn } from "../migration/baseline.ts";
import type { Baseline, BaselineFinding } from "../scenario/check/baseline.ts";
import { lostSubjects } from "./lost.ts";
import { ruleOf } from "./rules/list.ts";
import { isMoreSevere, NO_HARM, outcomeIn, outcomesOf, worsening } from "./worsening.ts";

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
    if (wasUntriedIn(baseline, finding, earlier)) return { state: "known" };
    if (earlier !== undefined) {
      const otherTrials = [earlier, ...related].flatMap(outcomesOf);
      const change = worsening({ ...earlier, otherTrials }, finding);
      if (change === undefined) return { state: "known" };
      for (const old of related) gone.delete(old);
      return { state: "worse", change };
    }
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
      type === "workload" && baseline.workers.includes(subject) ? subject : [],
    ),
  );
  // If a Service's workload has left the input, its findings are gone, but nothing shows that they were fixed.
  const known = new Set([...result.workloads, ...baseline.workers]);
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
