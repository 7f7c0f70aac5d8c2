/**
 * Finds the fixes that might remove a harm.
 *
 * A harm, such as an outage, appears in several runs, and can have several causes in each. This file takes the worst run,
 * diagnoses it (outages/diagnosis), and looks up the fixes for each cause in the list of remedies (remedies/list). A fix
 * with the object that needs it is a *need*. The needs of the main cause come first, which next-fix.ts relies on.
 *
 * For example, a run has three causes: 9,000 requests fail until a pod is replaced, then 900 while the new pod starts, and 20
 * failed in between. The fixes for the first cause are followed by those for the second. The third has less than 2 % of the
 * failed requests, and is left alone.
 */

import { greatest } from "d3-array";
import { ownerOf } from "../../base/metrics/bad-states.ts";
import { type CauseRow, failedIn } from "../../base/metrics/causes.ts";
import type { CompactRun } from "../../base/metrics/replication.ts";
import { POD_RETURN_METRICS } from "../../base/metrics/scenario-metrics.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { failuresWith } from "../../cluster/model/failures.ts";
import type { Model } from "../../cluster/model/model.ts";
import { failureOfRun, separateFailuresOf } from "../../experiments/statistics/failure-runs.ts";
import { compileLabelSelector } from "../../kube/api/selectors.ts";
import { isWorkload, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { hasLostData } from "../../outages/data-losses.ts";
import { diagnose, diagnosePending } from "../../outages/diagnosis/diagnose.ts";
import { capacityExpiry } from "../../outages/diagnosis/expiry.ts";
import { diagnoseStates } from "../../outages/diagnosis/states.ts";
import type { FailureOutcome } from "../../outages/types.ts";
import { type DiagnosedNeed, RANK } from "../../remedies/fixes/fix.ts";
import { FIXES } from "../../remedies/fixes/table.ts";
import { needsFor, needsForLatePods } from "../../remedies/list/list.ts";
import { lossOf, storeThatLost } from "../../remedies/list/losses.ts";
import { listed, type Need, needOf } from "../../remedies/list/remedy.ts";
import { stoppedWayBackRemedies } from "../../remedies/list/way-back.ts";
import { isMissed } from "../judgement/judge.ts";
import type { VersionResults } from "../version-results.ts";

export interface HarmToFix {
  /** Failed requests, lost data, or a bad state such as a Pending pod. */
  readonly kind: "requests" | "data" | "state";
  /** The default is every Service, store or workload. */
  readonly of?: string | undefined;
  /** The default is any failure. */
  readonly failure?: string | undefined;
}

/** A cause with a smaller fraction of an outage's failed requests is left alone, unless it ends last. */
const FAILED_FRACTION_MIN = 0.02;

const ETCD_NEEDS: readonly Need[] = [
  { fix: "etcdLayout", subject: "etcd" },
  { fix: "thirdPlaceForEtcd", subject: "etcd" },
];

/** A fix can occur more than once, for different causes. */
export function needsOf(results: VersionResults, harm: HarmToFix): DiagnosedNeed[] {
  const { model, table } = results;
  // The table has the worst failure first.
  const outcome = table.failures.find(
    ({ failure }) => harm.failure === undefined || failure === harm.failure,
  );
  const run = worstRun(results, harm, outcome);
  if (run === undefined) return [];
  const failureName = failureOfRun(run.replication, separateFailuresOf(model));
  const turn = model.failures.find(({ name }) => name === failureName);
  const failures = turn === undefined ? model.failures : failuresWith(turn, model);
  return needsInRun(results, run, harm, outcome).map((need) => ({ ...need, model, run, failures }));
}

function needsInRun(
  results: VersionResults,
  run: CompactRun,
  harm: HarmToFix,
  outcome?: FailureOutcome,
): Need[] {
  switch (harm.kind) {
    case "requests":
      return requestNeeds(run, harm.of, outcome);
    case "data":
      return dataNeeds(results, run, harm.of, outcome);
    case "state":
      return [
        ...drainNeeds(run, harm.of, results.model),
        ...latePodNeeds(run, harm.of, results),
        ...stateNeeds(run, harm.of, run.endUs ?? results.model.horizonUs),
        ...capacityNeeds(run, harm.of),
      ];
  }
}

/** If the harm points to no run, it is the one with the most failed requests. */
function worstRun(
  { runs, model }: VersionResults,
  harm: HarmToFix,
  outcome?: FailureOutcome,
): CompactRun | undefined {
  const separateFailures = separateFailuresOf(model);
  const runsOfFailure = runs.filter(({ replication }) => {
    const failureName = failureOfRun(replication, separateFailures);
    return failureName === undefined || harm.failure === undefined || failureName === harm.failure;
  });
  const worstNumber = numberOfWorstRun(runsOfFailure, harm, outcome);
  return (
    runsOfFailure.find(({ replication }) => replication === worstNumber) ??
    greatest(runsOfFailure, ({ causes }) => failedIn(causes))
  );
}

function numberOfWorstRun(runs: readonly CompactRun[], harm: HarmToFix, outcome?: FailureOutcome) {
  switch (harm.kind) {
    case "requests": {
      const rto = outcome?.rows.find(({ of }) => runs.some((run) => isServiceOf(run, of, harm.of)))?.rto;
      return harm.failure !== undefined && rto?.value ? rto.replication : undefined;
    }
    case "data":
      return outcome?.stores.find(({ store }) => store === harm.of)?.rpo?.replication;
    case "state": {
      const endsInBadState = ({ conditions = [] }: CompactRun): boolean =>
        conditions.some((row) => row.untilUs === null && ownerOf(row) === harm.of);
      return (runs.find(endsInBadState) ?? outcome?.capacity)?.replication;
    }
  }
}

/** Whether `subject` is the Service or a workload behind it. Without a subject, every Service counts. */
function isServiceOf({ backends }: CompactRun, service: string, subject: string | undefined): boolean {
  return subject === undefined || subject === service || backends?.[service]?.includes(subject) === true;
}

function requestNeeds(run: CompactRun, subject: string | undefined, outcome?: FailureOutcome): Need[] {
  const allCauses = run.causes;
  const causesOfSubject = allCauses.filter((cause) => isServiceOf(run, cause.of, subject));
  // A store without users of its own is explained by the Services that need it.
  const causes = mainCauses(causesOfSubject.length > 0 ? causesOfSubject : allCauses);

  // If the outage lasts, a shorter timer for a cause that has ended cannot end it.
  const isTimer = ({ fix }: Need): boolean => FIXES[fix].rank === RANK.timer;
  const isInVain = (need: Need): boolean =>
    isTimer(need) && causes[0]?.ongoing === true && !need.cause?.ongoing;
  const runbooks = (outcome?.timeline?.stages ?? []).flatMap(({ runbook }) => runbook ?? []);
  const isAboutRunbook = subject !== undefined && parseSubject(subject).kind === "actor";
  const wayBackNeeds = (outcome ? stoppedWayBackRemedies(outcome) : []).flatMap((remedy) =>
    needOf(remedy, subject ?? "cluster", isAboutRunbook || causes[0]?.ongoing === true),
  );
  // The outage before the repair is not the reason why a step of the way back was refused.
  if (isAboutRunbook && wayBackNeeds.length > 0) return wayBackNeeds;
  return [
    ...missingReplicaNeeds(run, causes),
    ...causes.flatMap((cause) => needsFor(diagnose(run, cause), allCauses)).filter((need) => !isInVain(need)),
    ...wayBackNeeds,
    ...(outcome?.noQuorum?.value ? ETCD_NEEDS : []),
    ...runbooks.map((runbook) => ({ fix: "parallelSteps", subject: runbook }) as const),
    ...runbooks.map((runbook) => ({ fix: "stepOrder", subject: runbook }) as const),
  ];
}

/** The causes that last until the end of the run come first, unless they are tiny, and then those that fail more requests. */
export function mainCauses(causes: readonly CauseRow[]): CauseRow[] {
  const failedRequestsMin = FAILED_FRACTION_MIN * failedIn(causes);
  const isLarge = ({ failedRequests }: CauseRow): boolean => failedRequests >= failedRequestsMin;
  const isLasting = (cause: CauseRow): number => Number(cause.ongoing === true && isLarge(cause));
  const last = greatest(causes, ({ untilUs }) => untilUs);
  return causes
    .filter((cause) => cause === last || isLarge(cause))
    .sort((a, b) => isLasting(b) - isLasting(a) || b.failedRequests - a.failedRequests);
}

/** A replica that was Pending before the outage, and still is, fails no request itself, but would have kept the Service up. */
function missingReplicaNeeds(run: CompactRun, causes: readonly CauseRow[]): Need[] {
  const conditionsAtEnd = (run.conditions ?? []).filter(({ untilUs }) => untilUs === null);
  return conditionsAtEnd.flatMap(({ of, fromUs, facts }) => {
    const isOfFailedWorkload = causes.some(({ object }) => object === of);
    const precedesOutage = causes.every((cause) => fromUs < cause.fromUs);
    if (!facts?.pending || !isOfFailedWorkload || !precedesOutage) return [];
    return needsFor(diagnosePending(conditionsAtEnd, of, facts.pending), run.causes);
  });
}

/** The states that last until the end of the run come first. If the subject has none of its own, all of them count. */
function stateNeeds(run: CompactRun, subject: string | undefined, endUs: Micros): Need[] {
  const diagnoses = diagnoseStates(run, endUs).sort(
    (a, b) => Number(b.row.untilUs === null) - Number(a.row.untilUs === null),
  );
  const ofSubject = diagnoses.filter(({ object, row }) => object === subject || row.of === subject);
  return (ofSubject.length > 0 ? ofSubject : diagnoses).flatMap((diagnosis) =>
    needsFor(diagnosis, run.causes),
  );
}

/** A drain that never ends is a state of its node, but the remedy is a change to the workloads whose budgets block it. */
function drainNeeds({ conditions = [] }: CompactRun, node: string | undefined, { objects }: Model): Need[] {
  const blockers = conditions.filter(({ of }) => of === node).flatMap(({ facts }) => facts?.blockedBy ?? []);
  const blockingBudgets = objects
    .filter((object) => object.kind === "PodDisruptionBudget")
    .filter((budget) => blockers.some(({ of }) => of === subjectOf(budget)));
  return blockingBudgets.flatMap((budget) =>
    objects
      .filter(isWorkload)
      .filter(({ metadata }) => metadata.namespace === budget.metadata.namespace)
      .filter(({ template }) => compileLabelSelector(budget.selector)(template.labels))
      .map((workload): Need => ({ fix: "unblockDrain", subject: subjectOf(workload) })),
  );
}

/** A workload can get its pods back too late without any failed request or bad state. */
function latePodNeeds(run: CompactRun, subject: string | undefined, { verdicts }: VersionResults): Need[] {
  const missed = verdicts.filter(
    (verdict) =>
      POD_RETURN_METRICS.includes(verdict.objective.metric) && verdict.of === subject && isMissed(verdict),
  );
  return missed.flatMap(({ objective: { atMost = Infinity } }) => {
    const boundUs = Math.round(atMost * SECOND);
    return run.failures
      .filter(({ workload }) => workload === subject)
      .filter(({ capacity }) => capacity?.lostPods && (capacity.fullUs ?? Infinity) > boundUs)
      .flatMap((row) => needsForLatePods(capacityExpiry(run, row, boundUs), run.causes));
  });
}

/** The required capacity can be missing although no pod is Pending. */
function capacityNeeds({ facts }: CompactRun, subject: string | undefined): Need[] {
  return subject === "cluster" && facts.remainingCapacity ? [{ fix: "nodes", subject }] : [];
}

function dataNeeds(
  { whole }: VersionResults,
  run: CompactRun,
  subject?: string,
  outcome?: FailureOutcome,
): Need[] {
  const stores = outcome?.stores ?? [];
  const rpoOf = (name: string) => stores.find(({ store }) => store === name)?.rpo;
  const losses = stores.filter((row) => hasLostData(row) && (subject === undefined || row.store === subject));
  return losses.flatMap((loss) => {
    const store = storeThatLost(loss.store, whole, (name) => rpoOf(name)?.value);
    const [, remedies] = lossOf(store, rpoOf(store)?.censored === true, run, whole);
    return listed(remedies).flatMap((remedy) => needOf(remedy, store));
  });
}
