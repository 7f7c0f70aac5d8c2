/** Diagnoses the worst run of a harm, and looks up the fixes for its causes in the list of remedies. */

import { greatest } from "d3-array";
import { ownerOf } from "../../base/metrics/bad-states.js";
import { type CauseRow, failedIn } from "../../base/metrics/causes.js";
import type { CompactRun } from "../../base/metrics/replication.js";
import type { Micros } from "../../base/units/time.js";
import type { Model } from "../../cluster/model/model.js";
import { failureOfRun, separateFailuresOf } from "../../experiments/statistics/failure-runs.js";
import { compileLabelSelector } from "../../kube/api/selectors.js";
import { isWorkload, subjectOf } from "../../kube/rules/workload-kinds.js";
import { hasLostData } from "../../outages/data-losses.js";
import { diagnose, diagnosePending } from "../../outages/diagnosis/diagnose.js";
import { diagnoseStates } from "../../outages/diagnosis/states.js";
import type { FailureOutcome } from "../../outages/types.js";
import type { Wanted } from "../../remedies/fixes/fix.js";
import { needsFor } from "../../remedies/list/list.js";
import { lossOf, storeThatLost } from "../../remedies/list/losses.js";
import { FIX_RANKS, listed, type Need } from "../../remedies/list/remedy.js";
import type { VersionResults } from "./effects.js";

/** Without `of`, it is that of every Service, store or workload. Without `failure`, it can be in any run. */
export interface HarmToFix {
  readonly kind: "requests" | "data" | "state";
  readonly of?: string | undefined;
  readonly failure?: string | undefined;
}

/** A cause with a smaller fraction of an outage's failed requests is left alone, unless it lasts longest. */
const FRACTION_MIN = 0.02;

/** The fixes of the main cause come first. A fix can occur again for another cause. */
export function needsOf(results: VersionResults, harm: HarmToFix): Wanted[] {
  const { model, table } = results;
  const outcome = table.failures.find(({ failure }) => failure === (harm.failure ?? failure));
  const run = worstRun(results, harm, outcome);
  if (run === undefined) return [];
  const turn = failureOfRun(run.replication, separateFailuresOf(model));
  const failures = model.failures.filter(
    ({ name, separateRuns }) => !separateRuns || name === (turn ?? name),
  );
  const needs = {
    requests: () => requestNeeds(run, harm.of, outcome),
    data: () => dataNeeds(results, run, harm.of, outcome),
    state: () => [
      ...drainNeeds(run, harm.of, model),
      ...stateNeeds(run, harm.of, run.endUs ?? model.horizonUs),
      ...capacityNeeds(run, harm.of),
    ],
  }[harm.kind]();
  return needs.map((need) => ({ ...need, model, run, failures }));
}

function worstRun(
  { runs, model }: VersionResults,
  harm: HarmToFix,
  outcome?: FailureOutcome,
): CompactRun | undefined {
  const separate = separateFailuresOf(model);
  const own = runs.filter(({ replication }) => {
    const turn = failureOfRun(replication, separate);
    return turn === undefined || turn === (harm.failure ?? turn);
  });
  const row = outcome?.rows.find(({ of }) => own.some((run) => serves(run, of, harm.of)));
  const worst = {
    requests: harm.failure !== undefined && row?.rto?.value ? row.rto : undefined,
    data: outcome?.stores.find(({ store }) => store === harm.of)?.rpo,
    state:
      own.find(({ conditions }) =>
        conditions?.some((row) => row.untilUs === null && ownerOf(row) === harm.of),
      ) ?? outcome?.capacity,
  }[harm.kind];
  return (
    own.find(({ replication }) => replication === worst?.replication) ??
    greatest(own, ({ causes = [] }) => failedIn(causes))
  );
}

function serves({ backends }: CompactRun, service: string, of: string | undefined): boolean {
  return of === undefined || of === service || backends?.[service]?.includes(of) === true;
}

function requestNeeds(run: CompactRun, of: string | undefined, outcome?: FailureOutcome): Need[] {
  const all = run.causes ?? [];
  const own = all.filter((cause) => serves(run, cause.of, of));
  // A store without users of its own is explained by the Services that need it.
  const causes = own.length > 0 ? own : all;
  const least = FRACTION_MIN * failedIn(causes);
  const last = greatest(causes, ({ untilUs }) => untilUs);
  const main = causes
    .filter((cause) => cause === last || cause.failedRequests >= least)
    .sort(
      (a, b) =>
        Number(b.ongoing === true) - Number(a.ongoing === true) || b.failedRequests - a.failedRequests,
    );
  // No timer of an earlier cause ends an outage that lasts.
  const canHelp = ({ fix, cause }: Need): boolean =>
    FIX_RANKS[fix] !== FIX_RANKS.tolerations || !main[0]?.ongoing || cause?.ongoing === true;
  const runbooks = (outcome?.timeline?.stages ?? []).flatMap(({ runbook }) => runbook ?? []);
  return [
    ...missingReplicaNeeds(run, main),
    ...main.flatMap((cause) => needsFor(diagnose(run, cause), all)).filter(canHelp),
    ...(outcome?.noQuorum?.value ? [{ fix: "etcdLayout", subject: "etcd" } as const] : []),
    ...runbooks.map((subject) => ({ fix: "parallelSteps", subject }) as const),
  ];
}

/** A replica that never found a node fails no request itself, but would have kept the Service up. */
function missingReplicaNeeds(run: CompactRun, causes: readonly CauseRow[]): Need[] {
  const atEnd = (run.conditions ?? []).filter(({ untilUs }) => untilUs === null);
  return atEnd.flatMap(({ of, fromUs, facts }) =>
    facts?.pending && causes.some(({ object }) => object === of) && causes.every((one) => fromUs < one.fromUs)
      ? needsFor(diagnosePending(atEnd, of, facts.pending), run.causes)
      : [],
  );
}

function stateNeeds(run: CompactRun, of: string | undefined, endUs: Micros): Need[] {
  const all = diagnoseStates(run, endUs).sort(
    (a, b) => Number(b.row.untilUs === null) - Number(a.row.untilUs === null),
  );
  const own = all.filter(({ object, row }) => object === of || row.of === of);
  return (own.length > 0 ? own : all).flatMap((diagnosis) => needsFor(diagnosis, run.causes));
}

/** A drain that never ends is an obstacle of its node. The remedy is a change to what its budgets select. */
function drainNeeds({ conditions = [] }: CompactRun, of: string | undefined, { objects }: Model): Need[] {
  const blocking = conditions.flatMap((row) => (row.of === of && row.facts?.blockedBy) || []);
  return objects
    .filter((one) => one.kind === "PodDisruptionBudget")
    .filter((budget) => blocking.some((one) => one.of === subjectOf(budget)))
    .flatMap(({ selector, metadata }) =>
      objects
        .filter(isWorkload)
        .filter(
          (one) =>
            one.metadata.namespace === metadata.namespace &&
            compileLabelSelector(selector)(one.template.labels),
        ),
    )
    .map((workload) => ({ fix: "unblockDrain", subject: subjectOf(workload) }));
}

/** The required capacity can be missing although no pod is Pending. */
function capacityNeeds({ facts }: CompactRun, of: string | undefined): Need[] {
  return of === "cluster" && facts?.remainingCapacity ? [{ fix: "nodes", subject: of }] : [];
}

function dataNeeds(
  { whole }: VersionResults,
  run: CompactRun,
  of?: string,
  outcome?: FailureOutcome,
): Need[] {
  const stores = outcome?.stores ?? [];
  const rpoOf = (name: string) => stores.find(({ store }) => store === name)?.rpo;
  return stores.flatMap((one) => {
    if (!hasLostData(one) || one.store !== (of ?? one.store)) return [];
    const store = storeThatLost(one.store, whole, (name) => rpoOf(name)?.value);
    const [, remedies] = lossOf(store, rpoOf(store)?.censored === true, run, whole);
    return listed(remedies).flatMap(({ fix, subject = store }) => (fix ? { fix, subject } : []));
  });
}
