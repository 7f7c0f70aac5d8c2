/**
 * Turns what a drill measured into the metrics of one run, which the objectives then judge like a simulated one. What was
 * not measured meets none.
 */

import type { Judgement, ObjectiveMeasurement } from "../assessment/judgement/judge.ts";
import { judgeOutcomes } from "../assessment/judgement/outcomes.ts";
import type { Reason } from "../assessment/judgement/reasons.ts";
import type { Requirements } from "../assessment/judgement/requirements.ts";
import { measurement } from "../base/metrics/metric-table.ts";
import { boundsAny } from "../base/objective-subjects.ts";
import { type Micros, SECOND } from "../base/units/time.ts";
import { storeRulesOf } from "../cluster/applications/rules/places.ts";
import type { Model } from "../cluster/model/model.ts";
import { NO_CONTEXT } from "../experiments/runner/objective-context.ts";
import { evaluateObjectives } from "../experiments/runner/objectives.ts";
import { summarise } from "../experiments/statistics/summary.ts";
import type { Objective } from "../scenario/objectives.ts";
import type { Incident } from "./evidence/incident.ts";
import { type Expectation, latestBeginUs } from "./expected.ts";
import { exactUs, isNew } from "./pod-histories.ts";
import {
  COARSE_US,
  counterpartId,
  earlierIds,
  isHarm,
  type Observation,
  type Stage,
  type StageKind,
} from "./stages.ts";
import { isCutShort, type Undo } from "./undo.ts";

/** The recovery time or the data loss of one subject. */
export interface Total {
  readonly stage: Stage;
  /** It is infinite if the subject did not recover. */
  readonly us: Micros;
  readonly isLowerBound: boolean;
  /** Set if it is a lower bound because the failure was undone. */
  readonly isCutShort?: true;
  /** Set if clock times without seconds leave it open whether an objective is met: the line of such a cell. */
  readonly coarseLine?: number;
  /** The strictest objective for the subject. */
  readonly objective: Objective | undefined;
}

const METRICS: Partial<Record<StageKind, string>> = {
  recovery: "rto",
  outage: "rto",
  dataLoss: "rpo",
  writes: "writesStopped",
};

export function objectivesOf(
  stage: Stage,
  objectives: readonly Objective[],
  { backends, caches }: Pick<Expectation, "backends" | "caches">,
): Objective[] {
  const isExempt = stage.kind === "dataLoss" && caches.includes(stage.of);
  const subjects = [stage.of, ...(backends[stage.of] ?? [])];
  return objectives
    .filter(({ metric, atMost }) => metric === METRICS[stage.kind] && atMost !== undefined)
    .filter((objective) => (isExempt ? objective.of === stage.of : boundsAny(objective, subjects)))
    .sort((a, b) => (a.atMost ?? 0) - (b.atMost ?? 0));
}

/** `withoutPodsUs` is the time for which each workload had no pod that could serve. */
export function totalsOf(
  expectation: Pick<Expectation, "stages" | "runs" | "backends" | "caches">,
  observations: readonly Observation[],
  objectives: readonly Objective[],
  withoutPodsUs: ReadonlyMap<string, Micros>,
  undo?: Undo,
): Total[] {
  const observed = new Map(observations.map((one) => [one.id, one]));
  const stageOf = (id: string) => observed.get(id) ?? expectation.stages.get(id);
  return [...expectation.stages.values()].flatMap((stage): Total | [] => {
    const own = observed.get(stage.id);
    // The length of an outage says more than its end.
    const isReplaced =
      stage.kind === "outage"
        ? !own && expectation.stages.has(counterpartId(stage))
        : observed.has(counterpartId(stage));
    if (!isHarm(stage) || isReplaced) return [];
    const pathUs = [stage.id, ...earlierIds(own ?? stage, stageOf)]
      .map((id) => observed.get(id))
      .reduceRight((us, one) => one?.atUs ?? us + (one?.takesUs ?? 0), 0);
    // An end after the beginning of the model's late outage does not show how long the real one was.
    const beginsUs = stage.kind === "recovery" ? latestBeginUs(expectation, stage.id) : 0;
    const isLate = beginsUs > 0 && pathUs > beginsUs;
    const [backend = "", ...others] = expectation.backends[stage.of] ?? [];
    const podsUs = others.length === 0 ? (withoutPodsUs.get(backend) ?? 0) : 0;
    // An outage that had not ended when the drill was aborted is known to have lasted only until then.
    const isAborted = own?.openAtUs === Infinity && undo?.isAbort === true && stage.kind !== "dataLoss";
    const openUs = isAborted ? undo.atUs - latestBeginUs(expectation, stage.id) : own?.openAtUs;
    const us = Math.max(openUs ?? pathUs - (isLate ? beginsUs : 0), podsUs);
    const bounds = objectivesOf(stage, objectives, expectation);
    const isCut =
      isAborted ||
      (own?.atUs !== undefined && undo !== undefined && isCutShort(undo, stage, us, observed, expectation));
    const isClose = bounds.some(({ atMost = 0 }) => Math.abs(us - atMost * SECOND) < COARSE_US);
    return {
      stage,
      us,
      isLowerBound: own?.atUs === undefined || isLate || isCut || stage.isUntested === true,
      ...(isCut && { isCutShort: true }),
      ...(isClose && own?.coarseLine !== undefined && { coarseLine: own.coarseLine }),
      objective: bounds[0],
    };
  });
}

/** Events do not show requests, but a workload that has lost all its pods serves none until one is Ready. */
export function timesWithoutPods(
  { losses, pods }: Pick<Incident, "losses" | "pods">,
  podCounts: Expectation["podCounts"],
  failedAtUs: Micros,
): Map<string, Micros> {
  const original = losses.filter(({ lost }) => !isNew(lost));
  const seen = Map.groupBy(
    pods.filter((pod) => !isNew(pod)),
    ({ workload }) => workload,
  );
  const times = new Map<string, Micros>();
  for (const [workload, own] of Map.groupBy(original, ({ lost }) => lost.workload)) {
    if (own.length !== podCounts.get(workload) || own.length !== seen.get(workload)?.length) continue;
    const lostUs = own.map(({ node, evicted }) =>
      node?.isDrained === false ? failedAtUs : (evicted?.atUs ?? Infinity),
    );
    const backUs = own.map(({ successor, evicted }) => {
      const { ready, started, scheduled, listedAfter, failing, unhealthy } = successor?.since ?? {};
      // A pod that has failed since may have been Ready before.
      const firstReady = failing || unhealthy ? undefined : (ready ?? listedAfter);
      return exactUs(firstReady ?? started ?? scheduled ?? evicted) ?? 0;
    });
    times.set(workload, Math.max(0, Math.min(...backUs) - Math.max(...lostUs)));
  }
  return times;
}

export function exceeds(total: Total): boolean {
  return provenUs(total) > (total.objective?.atMost ?? Infinity) * SECOND;
}

function provenUs({ us, coarseLine }: Total): Micros {
  return coarseLine === undefined ? us : Math.max(0, us - COARSE_US);
}

/** Returns the verdicts that the totals decide, and why the others stay open. */
export function measuredVerdicts(
  totals: readonly Total[],
  objectives: readonly Objective[],
  { backends, caches }: Pick<Expectation, "backends" | "caches">,
  model: Pick<Model, "data" | "applications" | "placedStores">,
): { verdicts: ObjectiveMeasurement[]; unmeasured: Reason[] } {
  const rates = new Map(
    [...storeRulesOf(model), ...(model.data ?? []).map((one) => ({ ...one, name: one.of }))].map((one) => [
      one.name,
      one.writesPerSecond,
    ]),
  );
  const values = totals.flatMap((total) => {
    const { kind, of } = total.stage;
    const seconds = provenUs(total) / SECOND;
    const censored = total.isLowerBound || total.coarseLine !== undefined || seconds === Infinity;
    if (kind === "writes") return measurement("writesStopped", of, seconds, censored);
    if (kind !== "dataLoss")
      return [of, ...(backends[of] ?? [])].map((subject) => measurement("rto", subject, seconds, censored));
    const rate = rates.get(of);
    return [
      measurement("rpo", of, seconds, censored),
      ...(rate ? [measurement("writesLost", of, seconds * rate, censored)] : []),
    ];
  });
  // A workload is as slow as its slowest Service.
  const metrics = [...Map.groupBy(values, ({ metric, of }) => `${metric} ${of}`).values()].map((same) => ({
    ...same.reduce((a, b) => (b.value > a.value ? b : a)),
    censored: same.some(({ censored }) => censored),
  }));
  const { rows } = summarise([""], [{ policy: "", replication: 0, metrics }]);
  // The objectives were chosen for this failure.
  const all = objectives.flatMap(({ under: _, ...objective }) =>
    evaluateObjectives([objective], [""], rows, { ...NO_CONTEXT, caches }),
  );
  const isDecided = ({ worst, objective }: ObjectiveMeasurement): boolean =>
    worst !== null && (!worst.censored || worst.value > (objective.atMost ?? Infinity));
  return {
    verdicts: all.filter(isDecided),
    unmeasured: all.flatMap((one) =>
      isDecided(one) ? [] : { kind: "unmeasured", of: one.of, metric: one.objective.metric },
    ),
  };
}

export function judgeDrill(
  { verdicts, unmeasured }: ReturnType<typeof measuredVerdicts>,
  reasons: readonly Reason[],
  requirements: Requirements,
): Judgement {
  return judgeOutcomes([{ verdicts: [], reasons: [...unmeasured, ...reasons] }], verdicts, requirements);
}
