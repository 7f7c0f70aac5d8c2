/** Reduces the runs of a design under one failure to what its assessment needs. */

import type { Assessment } from "../../assessment/assessment.ts";
import { unmodelledReasons } from "../../assessment/judgement/judge-scenario.ts";
import { type MeasuredDesign, unmetHarmsOf } from "../../assessment/plan/design-trial.ts";
import { present } from "../../base/assert.ts";
import type { ClassifiedFailure } from "../../base/failures/failure-selectors.ts";
import type { Replication } from "../../base/metrics/replication.ts";
import { qualifiedName } from "../../base/metrics/subject.ts";
import { MINUTE } from "../../base/units/time.ts";
import { cachesOf } from "../../cluster/model/data.ts";
import { lostCentresOf } from "../../cluster/model/requirements.ts";
import { finalFraction } from "../../outages/timeline.ts";
import type { FailureOutcome } from "../../outages/types.ts";
import type { PendingPod } from "../../placement/pools/pending-pods.ts";
import { classifyFailure } from "../../scenario/failure-classes.ts";
import { missingPods } from "../findings.ts";
import type { DesignBasis } from "./basis.ts";
import type { Goal } from "./goal.ts";

/** The runs of one failure. It is plain data, because the journal stores it. */
export interface DesignTrial extends MeasuredDesign {
  /** The centres that have lost their power or their links. */
  readonly lostCentres: readonly string[];
  readonly losesHome: boolean;
  /** The fraction of the load for which there are nodes and replicas in the end. */
  readonly carried: number;
  /** Whether some pods had more work than they can do until the end of a run. */
  readonly isOverloaded: boolean;
  /** Without a failure: the centre of each replica of each store, in the first run. */
  readonly replicaCentres: Readonly<Record<string, readonly string[]>>;
  readonly runs: number;
  readonly outcome: FailureOutcome | undefined;
  readonly findings: {
    /** The pods that stay Pending, and the `namespace/name` of their workloads. */
    readonly left: readonly PendingPod[];
    readonly workloads: readonly string[];
    readonly clusters: readonly string[] | undefined;
    /** The number of lost pods that get no replacement, and why. */
    readonly stranded: number;
    readonly cause: string | undefined;
  };
}

/** A pod that is Pending from the start can disappear with a lost cluster, so a design is also run without a failure. */
export const NO_FAILURE: ClassifiedFailure = { name: "normal operation", classes: [] };

export function isIntact({ failure }: DesignTrial): boolean {
  return failure.name === NO_FAILURE.name;
}

/** The assessment has no objectives, because the search varies their bounds. */
export function trialOf(
  assessment: Assessment<Replication>,
  { home, stores }: DesignBasis,
  { objectives }: Goal,
): DesignTrial {
  const { ownRuns: result, results, policy } = assessment;
  const { compiled } = assessment.scenario;
  const { model } = compiled;
  const [failure] = model.failures;
  const recovery = present(results.trialFacts.recovery, "the scenario of a design has requirements");
  const outcome = results.recovery?.[0]?.failures[0];
  const judged = present(assessment.outcomes[0], "a trial has a run");
  const unmet = unmetHarmsOf({ judged, recovery });
  // If too little of the load fits, the pods that may otherwise wait show where nodes are missing.
  const waiting = unmet.some(({ kind }) => kind === "capacity")
    ? unmetHarmsOf({ judged, recovery: { ...recovery, capacities: [] } })
    : unmet;
  const { left, stranded, cause, clusters } = missingPods(waiting, result.replications, model);
  const lostCentres = failure ? lostCentresOf(failure, model.topology) : [];
  return {
    failure: failure ? classifyFailure(failure, model.topology) : NO_FAILURE,
    lostCentres,
    losesHome: home.every((centre) => lostCentres.includes(centre)),
    carried: outcome?.carriedLoad ? finalFraction(outcome.carriedLoad) : 1,
    isOverloaded: result.replications.some(endsOverloaded),
    judged: { ...judged, reasons: [...(judged.reasons ?? []), ...unmodelledReasons(compiled.unmodelled)] },
    recovery,
    replicaCentres: Object.fromEntries(
      (failure ? [] : stores).map(({ of }) => [
        of,
        (result.replications[0]?.pods ?? []).flatMap(({ workload, zone, node, endedUs }) =>
          workload === of && node !== "" && endedUs === null ? zone : [],
        ),
      ]),
    ),
    policy,
    runs: result.replications.length,
    // The first row tells how many runs there were.
    summary: result.summary.filter(
      ({ metric }, index) =>
        index === 0 ||
        metric === "writeLatency" ||
        metric === "normalLatency" ||
        objectives.some((objective) => objective.metric === metric),
    ),
    caches: cachesOf(model),
    outcome,
    findings: {
      left: left.map(({ pod, message, reasons }) => ({ pod, message, reasons })),
      workloads: [...new Set(left.map(({ workload }) => qualifiedName(workload)))],
      clusters,
      stranded: stranded.reduce((sum, [, pods]) => sum + pods, 0),
      cause,
    },
  };
}

/** Overloaded pods fail their probes in turns, so that cause can pause just when the run ends. */
function endsOverloaded({ causes }: Replication): boolean {
  const endUs = causes.find(({ ongoing }) => ongoing)?.untilUs ?? Infinity;
  return causes.some(
    ({ kind, effect, untilUs }) =>
      (effect === "overload" || kind === "overloaded") && untilUs + MINUTE >= endUs,
  );
}
