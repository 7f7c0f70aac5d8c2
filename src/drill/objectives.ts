/** Holds what a drill measured against the scenario's objectives. What was not measured meets none. */
import { namePattern } from "../base/name-pattern.js";
import { groupedBy } from "../base/units/lists.js";
import { type Micros, SECOND } from "../base/units/time.js";
import { type Judgement, judge, type Measurement } from "../outages/judgement/judge.js";
import type { Reason } from "../outages/judgement/reasons.js";
import type { Requirements } from "../outages/judgement/requirements.js";
import type { Objective } from "../scenario/objectives.js";
import type { Incident } from "./evidence/incident.js";
import type { Expectation } from "./expected.js";
import { exactUs, isNew } from "./pod-histories.js";
import { earlierIds, type Observation, type Stage, type StageKind } from "./stages.js";

/** The recovery time or the data loss of one subject. */
export interface Total {
  readonly stage: Stage;
  /** It is infinite if the subject did not recover. */
  readonly us: Micros;
  readonly isLowerBound: boolean;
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
  const subjects = ["cluster", stage.of, ...(backends[stage.of] ?? [])];
  return objectives
    .filter(({ metric, atMost }) => metric === METRICS[stage.kind] && atMost !== undefined)
    .filter(({ of }) =>
      isExempt ? of === stage.of : subjects.some((subject) => namePattern(of).test(subject)),
    )
    .sort((a, b) => (a.atMost ?? 0) - (b.atMost ?? 0));
}

/** `withoutPodsUs` is the time for which each workload had no pod that could serve. */
export function totalsOf(
  expectation: Pick<Expectation, "stages" | "backends" | "caches">,
  observations: readonly Observation[],
  objectives: readonly Objective[],
  withoutPodsUs: ReadonlyMap<string, Micros>,
): Total[] {
  const observed = new Map(observations.map((one) => [one.id, one]));
  const stageOf = (id: string) => observed.get(id) ?? expectation.stages.get(id);
  return [...expectation.stages.values()].flatMap((stage) => {
    if (METRICS[stage.kind] === undefined) return [];
    const own = observed.get(stage.id);
    const pathUs = [stage.id, ...earlierIds(own ?? stage, stageOf)]
      .map((id) => observed.get(id))
      .reduceRight((us, one) => one?.atUs ?? us + (one?.takesUs ?? 0), 0);
    const [backend = "", ...others] = expectation.backends[stage.of] ?? [];
    const podsUs = others.length === 0 ? (withoutPodsUs.get(backend) ?? 0) : 0;
    const us = Math.max(own?.openAtUs ?? pathUs, podsUs);
    const [objective] = objectivesOf(stage, objectives, expectation);
    return { stage, us, isLowerBound: own?.atUs === undefined, objective };
  });
}

/** Events do not show requests, but a workload that has lost all its pods serves none until one is Ready. */
export function timesWithoutPods(
  { losses, pods }: Pick<Incident, "losses" | "pods">,
  podCounts: Expectation["podCounts"],
  failedAtUs: Micros,
): Map<string, Micros> {
  const original = losses.filter(({ lost }) => !isNew(lost));
  const seen = groupedBy(
    pods.filter((pod) => !isNew(pod)),
    ({ workload }) => workload,
  );
  const times = new Map<string, Micros>();
  for (const [workload, own] of groupedBy(original, ({ lost }) => lost.workload)) {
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

export function exceeds({ us, objective }: Total): boolean {
  return us > (objective?.atMost ?? Infinity) * SECOND;
}

export function judgeDrill(
  totals: readonly Total[],
  doubts: readonly Reason[],
  requirements: Requirements,
  expectation: Pick<Expectation, "backends" | "caches">,
): Judgement {
  const verdicts = totals.flatMap((total): Measurement | [] => {
    const { objective, stage, us, isLowerBound: censored } = total;
    const [met, value] = [!exceeds(total), us / SECOND];
    if (objective === undefined || (met && censored)) return [];
    const runs = { runs: 1, missedRuns: Number(!met), worst: { value, censored } };
    return { objective, policy: "", of: stage.of, met, value, unit: "s", ...runs };
  });
  const unmeasured = requirements.objectives.flatMap((objective): Reason | [] => {
    const own = totals.filter(({ stage }) => objectivesOf(stage, [objective], expectation).length > 0);
    const of = own.length === 0 ? objective.of : own.find(({ isLowerBound }) => isLowerBound)?.stage.of;
    return of === undefined ? [] : { kind: "unmeasured", of, metric: objective.metric };
  });
  return judge({ verdicts, doubts: [...unmeasured, ...doubts] }, requirements);
}
