/**
 * Words a verdict for a reader who has neither the files nor the program.
 *
 * The summary's sentences are for the author of the scenario. They name fields, flags and lines, and count time from the
 * start of the run. This module therefore starts from the judgement and the outcomes, and uses only the wording that states
 * a fact. For example, the terminal says "web takes 6m to recover; try 2 replicas (web.yaml:7)", and the paper has the
 * first half and the cause.
 *
 * A scenario that requires nothing is an experiment for its author, and what happened in it is the answer. It keeps the
 * summary's own sentences.
 */
import { isOfPlan, type Reason } from "../../assessment/judgement/reasons.ts";
import { unmodelledIn } from "../../base/released-problems.ts";
import { capitalised, nameText } from "../../base/words.ts";
import { DATA_METRICS } from "../../experiments/runner/objectives.ts";
import { damageRowOf } from "../../outages/data-losses.ts";
import { lossOf } from "../../remedies/list/losses.ts";
import { cleanCopySentences, restoreSentence } from "../damage-text.ts";
import type { FailureResults } from "../data/run-failures.ts";
import { idleRunbookSentences, refusalSentences } from "../disaster-text.ts";
import { failureCount } from "../failure-groups.ts";
import { decidingCauses } from "../summary/prose.ts";
import { reasonFact } from "../summary/reason-text.ts";
import { metSentence } from "../summary/scenario-verdict.ts";
import type { ObjectiveResult, Summary } from "../summary/types.ts";
import { unmodelledSentences } from "../summary/unmodelled.ts";

export interface Findings {
  /** One sentence that says why the verdict has its label. */
  readonly statement: string;
  /** What else counts against a PASS. */
  readonly reasons: readonly string[];
  /** Why the objective of `statement` is missed. */
  readonly cause: readonly string[];
}

const REASONS_MAX = 3;

export function describedFindings({ verdict, opening, explanation }: Summary): Findings {
  return { statement: verdict.headline, reasons: opening.sentences.slice(1), cause: explanation.cause };
}

export function judgedFindings(summary: Summary, byFailure: readonly FailureResults[]): Findings {
  const { verdict, judgement, objectives } = summary;
  const missed = objectives.filter(
    ({ status, isUndecided, untested }) => status === "fail" && !isUndecided && !untested,
  );
  const drills = unmodelledIn(summary).flatMap(({ isMiss, message }) =>
    isMiss ? `${capitalised(message)}.` : [],
  );
  // The table of the objectives has their misses, beside which a warning would only repeat the harm.
  const others = judgement.reasons.filter((reason) =>
    missed.length > 0 ? reason.kind === "requirement" : !isOfPlan(reason) && reason.kind !== "missedInDrill",
  );
  const firstOfKind = others.filter(
    ({ kind }, index) => others.findIndex((other) => other.kind === kind) === index,
  );
  const [statement = outcomeSentence(summary), ...reasons] = new Set([
    ...drills,
    ...missed.slice(0, 1).map(({ sentence }) => sentence),
    ...(verdict.status === "warn" && objectives.length > 0 ? [outcomeSentence(summary)] : []),
    ...(verdict.status === "pass" ? [] : firstOfKind.map((reason) => reasonText(reason, summary))),
  ]);
  const cause = missed[0] ? causeOf(missed[0], byFailure) : [];
  return { statement, reasons: reasons.slice(0, REASONS_MAX), cause };
}

function outcomeSentence({ verdict, judgement, objectives, recovery }: Summary): string {
  const covered = recovery?.failures.filter(({ isUncovered }) => !isUncovered) ?? [];
  if (verdict.status === "none")
    return `${objectives.length > 0 ? "The objectives are only assumed" : "No objective is stated"}, so there is no verdict.`;
  const isAll = failureCount(covered) === failureCount(recovery?.failures ?? []);
  return metSentence(judgement, objectives, covered, isAll ? "failure" : "covered failure");
}

function reasonText(reason: Reason, summary: Summary): string {
  const [unmodelled] = reason.kind === "unmodelled" ? unmodelledSentences(unmodelledIn(summary)) : [];
  return unmodelled ?? reasonFact(reason);
}

function causeOf({ metric, worst }: ObjectiveResult, byFailure: readonly FailureResults[]): string[] {
  const results = byFailure.find(({ failure }) => failure === undefined || failure === worst.failure);
  if (results === undefined) return [];
  const { input, summary } = results;
  const failures = summary.recovery?.failures ?? [];
  const outcome = failures.find(({ failure }) => failure === (worst.causedBy ?? worst.failure ?? failure));
  const runOf = (replication: number | undefined) =>
    input.runs.find((run) => run.replication === replication);
  const isAboutData = DATA_METRICS.includes(metric);
  const store = outcome?.stores.find(({ store, damage }) => (isAboutData ? store === worst.of : damage));
  const run = runOf(store?.rpo?.replication);
  const damage = store && damageRowOf(run, store.store);
  if (damage)
    return [...cleanCopySentences(damage), ...(isAboutData ? [] : [restoreSentence(damage) ?? []].flat())];
  if (isAboutData)
    return store && run ? [lossOf(store.store, store.rpo?.censored ?? false, run, input)[0]] : [];
  const service = summary.services.find(
    ({ of, workloads }) => of === worst.of || workloads.includes(worst.of),
  );
  const [cause] = decidingCauses(
    summary.causes.filter(({ services }) => service && services.includes(service.of)),
  );
  // The causes of failures that share their runs can be those of another outage.
  if (cause === undefined || worst.causedBy !== undefined) return [];
  return [
    ...(cause.via && service ? [`${service.name} needs ${nameText(cause.via)}.`] : []),
    `${capitalised(cause.clause)}.`,
    // The note on an overload has the autoscaler's steps by the clock of the run.
    ...(cause.isOverload || cause.note === "" ? [] : [cause.note]),
    ...(outcome ? refusalSentences(outcome) : []),
    // An outage that ends by itself did not wait for a runbook.
    ...(outcome && outcome.rto?.course !== "recovers" ? idleRunbookSentences(outcome) : []),
  ];
}
