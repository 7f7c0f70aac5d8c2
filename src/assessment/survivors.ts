/**
 * Decides what may be said about the capacity that each failure leaves. It changes no label.
 *
 * Two questions are easily confused. Whether every replacement finds a node depends on the order of the pods, which a few runs
 * cannot show, so a plan's placement test answers it (capacity/loss-fits.ts). Whether the pods that run serve the load is
 * measured in the runs. Both answers are added to the failure's outcome, and the reports only put them into words.
 *
 * For example, 4 of the 6 pods of `web` survive the loss of a centre. The test finds a node for both replacements in every
 * order. The runs show that requests fail in full queues for the 6m until those are Ready. The nodes can therefore hold all
 * the workloads, but the survivors do not carry the load at first.
 */

import { greatest } from "d3-array";
import { present } from "../base/assert.ts";
import type { CauseRow } from "../base/metrics/causes.ts";
import type { InjectedFailure } from "../base/metrics/replication.ts";
import { sumOf } from "../base/units/lists.ts";
import { type Micros, SECOND } from "../base/units/time.ts";
import { coresUsed } from "../cluster/load/rules/cost.ts";
import { demandAt, peakDemand, varies } from "../cluster/load/rules/demand.ts";
import type { Model } from "../cluster/model/model.ts";
import { runningRequestCores } from "../cluster/model/pod-resources.ts";
import { runsByFailure } from "../experiments/statistics/failure-runs.ts";
import { isWorkload, subjectOf, workloadSize } from "../kube/rules/workload-kinds.ts";
import type { OutageRun } from "../outages/recovery-time.ts";
import type { LoadAnswer, LossFit, StateLoad, Survivors } from "../outages/survivor-types.ts";
import type { TrialFacts } from "../outages/trial-facts.ts";
import type { FailureOutcome } from "../outages/types.ts";
import { calibrationOf } from "../scenario/busy/calibration.ts";
import { isUnlimited } from "../simplifications/shared/busy-limit.ts";
import { failuresOf } from "../simplifications/shared/run-queries.ts";
import { NOTICEABLE_FRACTION_MIN, overloadPeriodsIn } from "./judgement/overload-periods.ts";
import { overloadsIn } from "./judgement/run-reasons.ts";
import type { ScenarioResults } from "./scenario-results.ts";

/** The answers of the placement test under one policy. */
export interface LossFits {
  readonly policy: string;
  /** `failure` is absent unless several failures take turns. */
  readonly losses: readonly { readonly failure?: string; readonly fit: LossFit }[];
}

type LoadedRun = ScenarioResults["runs"][number];
type Overloaded = Extract<LoadAnswer, { kind: "overloaded" }>;

/** A daily cycle stays above this fraction of its peak for about an hour. */
const NEAR_PEAK = 0.995;

export function withSurvivors(results: ScenarioResults, model: Model, fits?: LossFits): ScenarioResults {
  const { recovery, trialFacts, separateFailures } = results;
  const hasCosts = (model.load?.costs.size ?? 0) > 0;
  if (recovery === undefined || trialFacts === undefined || !(hasCosts || fits)) return results;
  const work = workOf(model);
  const tables = recovery.map((table) => {
    const runsOfPolicy = results.runs.filter(({ policy }) => policy === table.policy);
    const runsOf = new Map(
      runsByFailure(runsOfPolicy, separateFailures).map(({ failure, runs }) => [failure, runs]),
    );
    const losses = fits?.policy === table.policy ? fits.losses : [];
    const failures = table.failures.map((outcome): FailureOutcome => {
      const runs = runsOf.get(outcome.failure);
      if (runs === undefined || outcome.didNotOccur) return outcome;
      const { fit } = losses.find(({ failure = outcome.failure }) => failure === outcome.failure) ?? {};
      const load = hasCosts && loadFields(outcome, runs, { model, facts: trialFacts, work });
      if (!fit && !load) return outcome;
      const inStates = (results.placements?.stateLoads ?? []).filter(
        ({ policy, failure }) =>
          policy === table.policy && (table.failures.length === 1 || failure === outcome.failure),
      );
      return inStates.reduce(withStateLoad, { ...outcome, survivors: { ...(fit && { fit }), ...load } });
    });
    return { ...table, failures };
  });
  return { ...results, recovery: tables };
}

/** The answer must hold in every state that was tried, so the worst load and the busiest pods count. */
function withStateLoad(outcome: FailureOutcome, { state, isPeak, load, busiest }: StateLoad): FailureOutcome {
  const { survivors = {} } = outcome;
  const isWorse = survivors.load === undefined || overloadWeightOf(load) > overloadWeightOf(survivors.load);
  const isBusier = busiest !== undefined && busiest.fraction > (outcome.busiest?.fraction ?? 0);
  return {
    ...outcome,
    ...(isBusier && { busiest }),
    survivors: {
      ...survivors,
      ...(isWorse && { load, state }),
      ...(isPeak && survivors.peak && { peak: "tried" }),
    },
  };
}

/** A lasting overload is the worst, and a longer one is worse than a shorter one. */
export function overloadWeightOf(load: LoadAnswer): number {
  if (load.kind === "tooFewCores") return Number.MAX_SAFE_INTEGER - 1;
  if (load.kind === "carried") return -2 + (load.failingFraction ?? 0);
  if (load.kind === "notRecovered") return -1;
  return load.isLasting ? Number.MAX_SAFE_INTEGER : (load.seconds ?? 0);
}

interface LoadSources {
  readonly model: Model;
  readonly facts: TrialFacts;
  readonly work: ReadonlyMap<string, number>;
}

function loadFields(
  { carriedLoad, rows }: FailureOutcome,
  runs: readonly LoadedRun[],
  { model, facts, work }: LoadSources,
): Omit<Survivors, "fit"> {
  const { workloads = [], available = Infinity } = carriedLoad?.cores ?? {};
  const known = workloads.flatMap((workload) => work.get(workload) ?? []);
  const workCores = known.length > 0 && known.length === workloads.length ? sumOf(known, Number) : undefined;
  // Nodes that join later are not among the cores that were counted.
  const lacksCores = workCores !== undefined && workCores > available && carriedLoad?.later === undefined;
  const hasRecovered = rows.every(
    ({ rto, wasDown }) => !wasDown && (rto?.course ?? "recovers") === "recovers",
  );
  const withoutLoad = workloadsWithoutLoad(runs, facts);
  const peak = peakIn(runs, model);
  return {
    load:
      overloadIn(runs, facts, model) ??
      (lacksCores
        ? { kind: "tooFewCores" }
        : hasRecovered
          ? carriedIn(runs, facts)
          : { kind: "notRecovered" }),
    ...(workCores !== undefined && { workCores }),
    ...(withoutLoad.length > 0 && { withoutLoad }),
    ...(peak && { peak }),
  };
}

function carriedIn(runs: readonly LoadedRun[], facts: TrialFacts): LoadAnswer {
  const periods = runs.flatMap((run) => overloadPeriodsIn(run, facts, NOTICEABLE_FRACTION_MIN)).flat();
  // The longest period says what the survivors do once the routing has settled.
  const longest = greatest(periods, ({ fromUs, untilUs }) => untilUs - fromUs);
  return { kind: "carried", ...(longest && { failingFraction: longest.failingFraction }) };
}

/** The peak counts as tried if, in one of the runs, each failure begins while the traffic of every Service is at its highest. */
function peakIn(runs: readonly LoadedRun[], { load }: Model): Survivors["peak"] {
  const shapes = [...(load?.users.values() ?? [])]
    .map(({ demand }) => ({ ...demand, bursts: [] }))
    .filter(varies)
    .map((shape) => ({ shape, highest: peakDemand(shape) }));
  if (shapes.length === 0) return undefined;
  const beginsAtPeak = ({ atUs }: InjectedFailure): boolean =>
    shapes.every(({ shape, highest }) => demandAt(shape, atUs) >= NEAR_PEAK * highest);
  // A run in another state has other traffic than the model.
  return runs.some((run) => run.facts.state === undefined && failuresOf(run).every(beginsAtPeak))
    ? "tried"
    : "untried";
}

/** Returns the worst overload that any of the runs has after its first failure. */
function overloadIn(
  runs: readonly LoadedRun[],
  facts: TrialFacts,
  { metrics }: Model,
): Overloaded | undefined {
  const [worst] = runs
    .flatMap((run) => overloadsOf(run, facts, 1 - metrics.recoveryThreshold))
    .sort((a, b) => Number(b.isLasting ?? false) - Number(a.isLasting ?? false) || b.seconds - a.seconds);
  if (worst !== undefined) return worst;
  const [backlog] = overloadsIn(runs, facts);
  return backlog && { kind: "overloaded", of: backlog.of };
}

/**
 * Returns one for each Service whose users lost requests. It names the workload that failed the most. A queue of limited length
 * refuses a few requests at any load, so an overload must fail the fraction that also counts as an outage.
 */
function overloadsOf(
  run: LoadedRun,
  facts: TrialFacts,
  failingFractionMin: number,
): (Overloaded & { readonly seconds: number })[] {
  const failures = failuresOf(run);
  return overloadPeriodsIn(run, facts, failingFractionMin).map((rows) => {
    const main = present(
      greatest(rows, ({ failedRequests }) => failedRequests),
      "an overload has a period",
    );
    const isLasting = rows.some(
      ({ ongoing, fromUs, untilUs }) =>
        ongoing || failures.some(({ endedUs }) => endedUs !== null && fromUs < endedUs && endedUs <= untilUs),
    );
    const seconds = coveredUs(rows) / SECOND;
    return { kind: "overloaded", of: main.object, seconds, ...(isLasting && { isLasting }) } as const;
  });
}

/** The periods of different causes can overlap. */
function coveredUs(rows: readonly CauseRow[]): Micros {
  let [totalUs, endUs] = [0, 0];
  for (const { fromUs, untilUs } of rows.toSorted((a, b) => a.fromUs - b.fromUs)) {
    totalUs += Math.max(0, untilUs - Math.max(fromUs, endUs));
    endUs = Math.max(endUs, untilUs);
  }
  return totalUs;
}

function workloadsWithoutLoad([run]: readonly OutageRun[], { simplifications }: TrialFacts): string[] {
  const needed = [...Object.values(run?.backends ?? {}), ...simplifications.calls.map(({ to }) => to)].flat();
  return [...new Set(needed)].filter((workload) => isUnlimited(workload, simplifications));
}

/** The cores that each workload uses while nothing has failed, if the scenario tells. */
function workOf(model: Model): Map<string, number> {
  const work = new Map<string, number>();
  if (model.load === undefined) return work;
  for (const object of model.objects.filter(isWorkload)) {
    const busy = model.load.background?.get(subjectOf(object));
    if (busy !== undefined)
      work.set(
        subjectOf(object),
        busy * (workloadSize(object) ?? 0) * runningRequestCores(object.template.spec),
      );
  }
  for (const [of, { total }] of calibrationOf(model)) {
    const cost = model.load.costs.get(of);
    if (cost !== undefined) work.set(of, coresUsed(cost, total));
  }
  return work;
}
