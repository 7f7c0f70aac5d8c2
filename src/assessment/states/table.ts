/**
 * The table of states. A file describes a new cluster at one moment, but a failure can come at any time of the day.
 *
 * A state is the scenario with the traffic of another moment (day.ts), and with the replicas that the autoscalers have then
 * (replicas.ts). It can also have the time at which CronJobs hold the most capacity (job-times.ts). A run starts in it, so the hours that lead there are not simulated. The challenge tries each state (search.ts),
 * the search for fixes reads the challenge, and a plan sizes its nodes for {@link peakStateOf}. A state costs nothing if the
 * input cannot reach it, or if it equals one that was tried. The placements after a history are tried within the states.
 *
 * For example, `web` has an autoscaler from 1 to 12 pods at 70 % of one core, and 0.3 cores of work at night. At 12h it has six
 * times as much. `lowestScale` is at 4h 25m, the last moment with one pod, and `peak` at 12h has three. `beforeScaleUp` is at
 * 8h 45m, when two pods share 1.5 cores, and one of them would have to carry it all.
 */

import { present } from "../../base/assert.ts";
import type { ClusterState, StateJobs, StateName } from "../../base/metrics/cluster-state.ts";
import { sumOf } from "../../base/units/lists.ts";
import { isDeepEqual } from "../../base/units/plain-data.ts";
import type { Micros } from "../../base/units/time.ts";
import { demandAt } from "../../cluster/load/rules/demand.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { Version } from "../../experiments/input/derived-scenario.ts";
import type { ScenarioSpec } from "../../scenario/schema/scenario.ts";
import { factorAt, StatedDay, type TrafficMoment } from "./day.ts";
import { hasCronJobs, type JobTime, jobTimesOf, startInTraffic } from "./job-times.ts";
import { type LoadedWorkload, loadedWorkloads } from "./loaded-workloads.ts";

interface StateRow {
  /**
   * Set if the scenario's own load leads to the state. A miss in it is then a FAIL, unless the user has chosen the time of the
   * failure. Any other miss is a WARN.
   */
  readonly isStated: boolean;
  /** `earlier` are the states of the rows above. */
  find(sources: StateSources, earlier: readonly FoundState[]): FoundState[];
}

interface StateSources {
  readonly day: StatedDay;
  readonly workloads: readonly LoadedWorkload[];
  /** Whether the rate of the traffic can decide an objective. */
  readonly isRateBounded: boolean;
  readonly jobTimes: readonly JobTime[];
}

interface FoundState {
  readonly moment: TrafficMoment;
  /** The replicas of each of the workloads, in their order. */
  readonly counts: readonly number[];
  readonly jobs?: StateJobs;
}

export const STATES: Readonly<Record<StateName, StateRow>> = {
  lowestScale: { isStated: true, find: atLowestScale },
  peak: { isStated: true, find: peaks },
  beforeScaleUp: { isStated: true, find: momentsBeforeScaleUp },
  minReplicas: { isStated: false, find: atMinReplicas },
  cronJobs: { isStated: true, find: duringJobs },
};

/** A load counts as tried if another state has at least this fraction of it. */
const TRIED_FRACTION_MIN = 0.98;

/** Survivors that get less than this fraction of their CPU requests are no reason for a state of their own. */
const STRAINED_LOAD_MIN = 0.9;

/** Returns the states that differ from the scenario as it is at `failureTimesUs`, in the order of the table. */
export function statesOf(
  spec: ScenarioSpec,
  version: Version,
  failureTimesUs: readonly Micros[],
): ClusterState[] {
  const { model } = version.compiled;
  const isAutoscaled = model.objects.some(({ kind }) => kind === "HorizontalPodAutoscaler");
  if (model.load === undefined && !isAutoscaled && !hasCronJobs(model)) return [];
  const ofTraffic = sourcesOf(spec, model, version.objectives);
  const failureUs = Math.min(...failureTimesUs);
  const jobTimes = jobTimesOf(spec, model, ofTraffic, failureUs);
  const sources = { ...ofTraffic, jobTimes };
  const found: (FoundState & { readonly name: StateName })[] = [];
  for (const [name, row] of Object.entries(STATES) as [StateName, StateRow][])
    for (const state of row.find(sources, found))
      if (!found.some((earlier) => standsFor(earlier, state, sources))) found.push({ ...state, name });
  return found
    .filter((state) => !isAsWritten(state, sources, [...failureTimesUs, model.horizonUs]))
    .map(({ name, ...state }) => ({
      ...describedState(name, state, sources, model),
      ...(!state.jobs && clockAt(Math.max(0, state.moment.atUs - failureUs), spec, model, sources.day)),
    }));
}

/**
 * The state for which a plan needs nodes: the busiest moment, with the most pods that the autoscalers want then. It removes no
 * pods, because the plan may have added some. Returns undefined if the traffic is constant.
 */
export function peakStateOf(spec: ScenarioSpec, model: Model): ClusterState | undefined {
  const sources = sourcesOf(spec, model, []);
  if (sources.day.moments.length < 2) return undefined;
  const moment = sources.day.busiest();
  const counts = sources.workloads.map(({ scaling, writtenReplicas }) =>
    Math.max(writtenReplicas, scaling?.mostAt(moment) ?? 0),
  );
  return {
    ...describedState("peak", { moment, counts }, sources, model),
    ...clockAt(moment.atUs, spec, model, sources.day),
  };
}

/** Moves the start to a time of the traffic. Otherwise a Job that is due at midnight would run in the traffic of noon. */
function clockAt(
  atUs: Micros,
  spec: ScenarioSpec,
  model: Model,
  day: StatedDay,
): Pick<ClusterState, "startsAt"> {
  const startsAt = hasCronJobs(model) ? startInTraffic(atUs, spec, day) : undefined;
  return startsAt === undefined ? {} : { startsAt };
}

function sourcesOf(spec: ScenarioSpec, model: Model, objectives: Version["objectives"]): StateSources {
  const day = new StatedDay(model);
  const hasCosts = (model.load?.costs.size ?? 0) > 0;
  return {
    day,
    workloads: loadedWorkloads(model, day, spec.autoscaling?.horizontal?.enabled !== false),
    isRateBounded: hasCosts || objectives.some(({ metric }) => metric === "requestsLost"),
    jobTimes: [],
  };
}

/** The busiest moment of the whole cluster, and that of each workload which has its peak at another time. */
function peaks(sources: StateSources): FoundState[] {
  const { day, workloads, isRateBounded } = sources;
  if (day.moments.length < 2 || !isRateBounded) return [];
  const moments = [day.busiest()];
  for (const workload of workloads) {
    const peak = highestOf(day.moments, workload.rateAt);
    const isTried = moments.some(
      (moment) => workload.rateAt(moment) >= TRIED_FRACTION_MIN * workload.rateAt(peak),
    );
    if (!isTried) moments.push(peak);
  }
  return moments.map((moment) => settledAt(moment, sources));
}

/** If the autoscalers remove no pod, and add none during the day, that is only the peak. */
function atLowestScale(sources: StateSources): FoundState[] {
  const state = settledAt(lowestMoment(sources), sources);
  const isReduced = sources.workloads.some(
    ({ writtenReplicas }, index) => countAt(state, index) < writtenReplicas,
  );
  return isReduced || state.moment !== sources.day.busiest() ? [state] : [];
}

/** The fewest pods are most at risk just before the autoscalers add one, so this is the busiest moment that has them. */
function lowestMoment({ day, workloads }: StateSources): TrafficMoment {
  const podCounts = day.moments.map((moment) =>
    sumOf(workloads, ({ scaling }) => scaling?.fewestAt(moment) ?? 0),
  );
  const fewest = podCounts.reduce((a, b) => Math.min(a, b));
  return day.busiest(day.moments.filter((_, index) => podCounts[index] === fewest));
}

/**
 * An autoscaled workload need not be worst off at the peak or at the lowest scale of the whole cluster. Four pods in three centres
 * lose half of them, and three lose a third. It can also have its fewest pods while another workload has many.
 */
function momentsBeforeScaleUp(sources: StateSources, earlier: readonly FoundState[]): FoundState[] {
  const moments = earlier.map(({ moment }) => moment);
  for (const { scaling, survivorLoadAt } of sources.workloads) {
    if (scaling?.isStated !== true) continue;
    const loadAt = (moment: TrafficMoment): number => survivorLoadAt(moment, scaling.fewestAt(moment));
    const fewest = scaling.fewestAt(highestOf(sources.day.moments, (moment) => -scaling.fewestAt(moment)));
    const withFewest = sources.day.moments.filter((moment) => scaling.fewestAt(moment) === fewest);
    if (!moments.some((moment) => scaling.fewestAt(moment) === fewest))
      moments.push(highestOf(withFewest, loadAt));

    const worst = highestOf(sources.day.moments, loadAt);
    const isTried = moments.some((moment) => loadAt(moment) >= TRIED_FRACTION_MIN * loadAt(worst));
    if (!isTried && loadAt(worst) >= STRAINED_LOAD_MIN) moments.push(worst);
  }
  return moments.slice(earlier.length).map((moment) => settledAt(moment, sources));
}

/** Without a stated load, nothing says that a workload ever has more pods than its minimum. */
function atMinReplicas(sources: StateSources): FoundState[] {
  const moment = lowestMoment(sources);
  const counts = sources.workloads.map(
    ({ scaling, writtenReplicas }) => scaling?.fewestAt(moment) ?? writtenReplicas,
  );
  return [{ moment, counts }];
}

function duringJobs(sources: StateSources): FoundState[] {
  return sources.jobTimes.map(({ moment, jobs }) => ({ ...settledAt(moment, sources), jobs }));
}

function settledAt(moment: TrafficMoment, { workloads }: StateSources): FoundState {
  // A metric that the scenario does not state can only add pods to those that the others need.
  const counts = workloads.map(({ scaling, writtenReplicas }) =>
    scaling?.isStated ? scaling.fewestAt(moment) : Math.max(writtenReplicas, scaling?.fewestAt(moment) ?? 0),
  );
  return { moment, counts };
}

/** Whether `tried` has the same pods and Jobs as `state`, and no less traffic that matters. */
function standsFor(
  tried: { moment: Pick<TrafficMoment, "factors">; counts: readonly number[]; jobs?: StateJobs },
  state: FoundState,
  { isRateBounded }: StateSources,
): boolean {
  const hasTraffic = state.moment.factors.every(
    (factor, index) => factorAt(tried.moment.factors, index) >= TRIED_FRACTION_MIN * factor,
  );
  const hasJobs = tried.jobs?.startsAt === state.jobs?.startsAt;
  return hasJobs && isDeepEqual(tried.counts, state.counts) && (hasTraffic || !isRateBounded);
}

/** A new cluster has had no scale-down, even if it has the same pods. */
function isAsWritten(state: FoundState, sources: StateSources, timesUs: readonly Micros[]): boolean {
  if (sources.workloads.some((workload, index) => mostReplicasOf(workload) > countAt(state, index)))
    return false;
  const counts = sources.workloads.map(({ writtenReplicas }) => writtenReplicas);
  return timesUs.every((atUs) => {
    const factors = sources.day.services.map(({ demand }) => demandAt(demand, atUs));
    return standsFor({ moment: { factors }, counts }, state, sources);
  });
}

function describedState(
  name: StateName,
  state: FoundState,
  { day, workloads }: StateSources,
  { clusters }: Model,
): ClusterState {
  const entries = workloads.map((workload, index) => ({
    workload,
    count: countAt(state, index),
    subject: { of: workload.of, ...(clusters && { cluster: workload.cluster }) },
  }));
  const scaledFrom = entries.flatMap(({ workload, count, subject }) =>
    mostReplicasOf(workload) > count
      ? { ...subject, count: mostReplicasOf(workload), stepMax: Math.max(1, workload.scaling?.stepMax ?? 0) }
      : [],
  );
  return {
    name,
    ...(day.moments.length > 1 && { atUs: state.moment.atUs }),
    ...(state.jobs && { jobs: state.jobs }),
    replicas: entries.flatMap(({ workload, count, subject }) =>
      count === workload.writtenReplicas ? [] : { ...subject, count },
    ),
    ...(scaledFrom.length > 0 && { scaledFrom }),
  };
}

function mostReplicasOf({ writtenReplicas, scaling }: LoadedWorkload): number {
  return Math.max(writtenReplicas, scaling?.highest ?? 0);
}

function countAt({ counts }: FoundState, workloadIndex: number): number {
  return present(counts[workloadIndex], "a state has the replicas of each workload");
}

/** Of equal moments, the first wins. */
function highestOf(
  moments: readonly TrafficMoment[],
  valueAt: (moment: TrafficMoment) => number,
): TrafficMoment {
  const values = moments.map(valueAt);
  return present(moments[values.indexOf(values.reduce((a, b) => Math.max(a, b)))], "a day has a moment");
}
