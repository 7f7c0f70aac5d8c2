/**
 * Properties that the results of every combination must have. They add to the invariants that `simulate` checks after
 * every run (result-invariants.ts), and may rely on what the combinations have in common, such as pods that all go
 * through the scheduler. Each property returns its counterexamples.
 */

import type { EvidenceByName } from "../../../../src/base/evidence.ts";
import { isDown } from "../../../../src/base/metrics/down.ts";
import { amountText } from "../../../../src/base/metrics/metric-text.ts";
import { recoveryIn } from "../../../../src/base/metrics/outage-ends.ts";
import { outageStartUs, type Replication } from "../../../../src/base/metrics/replication.ts";
import { durationText } from "../../../../src/base/units/duration-text.ts";
import { MINUTE, type Micros, SECOND } from "../../../../src/base/units/time.ts";
import { resultViolations } from "../../../../src/cluster/invariants/result-invariants.ts";
import type { Model } from "../../../../src/cluster/model/model.ts";
import { summarise } from "../../../../src/experiments/statistics/summary.ts";
import { diagnoseOutage } from "../../../../src/outages/diagnosis/diagnose.ts";
import { diagnoseStates, rootCauseOf } from "../../../../src/outages/diagnosis/states.ts";
import { firstFailureUs, rowsOf } from "../../../../src/outages/recovery-time.ts";
import { trialFactsOf } from "../../../../src/outages/trial-facts.ts";
import { shownStages } from "../../../../src/report/phrases/stages.ts";
import { summaryOf } from "../../../../src/report/summary/summary.ts";
import type { Summary } from "../../../../src/report/summary/types.ts";
import { falseCounts } from "./counts.ts";
import { intervalsWithoutHost } from "./entry-chains.ts";
import { LOCKED_NAMESPACE } from "./rejected-pods.ts";

/** `rerun` simulates a changed model with the same policy and random numbers. */
type Property = (
  run: Replication,
  model: Model,
  rerun: (model: Model) => Replication,
  evidence?: EvidenceByName,
) => readonly unknown[];

function metricOf({ metrics }: Replication, name: string, of = "cluster"): number | undefined {
  return metrics.find((one) => one.metric === name && one.of === of)?.value;
}

/** Returns the values of a time series from a time on. */
function seriesOf({ series }: Replication, column: string, fromUs = 0): number[] {
  const index = series.columns.indexOf(column);
  return index < 0
    ? []
    : series.rows.slice(Math.ceil(fromUs / series.intervalUs)).map((row) => row[index] ?? 0);
}

export function summaryOfRun(run: Replication, model: Model, evidence: EvidenceByName = {}): Summary {
  const { name, seed, warmUpUs, horizonUs } = model;
  const policies = [run.policy];
  const tables = { runs: [run], summary: summarise(policies, [run]).rows, comparison: [], objectives: [] };
  return summaryOf({
    name,
    seed,
    question: "",
    policies,
    warmUpUs,
    horizonUs,
    replications: 1,
    trialFacts: trialFactsOf({ model, evidence }),
    ...tables,
  });
}

/** Returns each recovery from a failure, and each period in which one cause made the requests to a Service fail. */
function outagesOf({ failures, causes = [], backends = {} }: Replication, horizonUs: Micros) {
  const recoveries = failures.flatMap(({ workload, rtoUs, censored, ...row }) => {
    const atUs = outageStartUs(row);
    const period = { fromUs: atUs, untilUs: censored ? horizonUs : atUs + (rtoUs ?? 0), ongoing: censored };
    return Object.entries(backends).flatMap(([service, own]) =>
      own.includes(workload) ? { service, period } : [],
    );
  });
  const others = causes.map(({ of, fromUs, untilUs, ongoing }) => ({
    service: of,
    period: { fromUs, untilUs, ongoing },
  }));
  return [...recoveries, ...others];
}

/** Returns the start of each interval of the time series, after the warm-up, in which no request to a Service succeeded. */
function downTimesUs(run: Replication, service: string, warmUpUs: Micros): Micros[] {
  return seriesOf(run, service.replace("service/", "availability/"))
    .flatMap((successRate, index) => (isDown(successRate) ? index * run.series.intervalUs : []))
    .filter((us) => us >= warmUpUs);
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

export const PROPERTIES: Readonly<Record<string, Property>> = {
  "the invariants of all results hold": (run, { horizonUs }) => resultViolations(run, horizonUs),
  "no rejected pod runs": ({ pods }) =>
    pods.filter(({ workload }) => workload.includes(`/${LOCKED_NAMESPACE}/`)),
  "utilisation is at most 100 %": (run) => [
    ...run.metrics.filter(({ metric, value }) => metric.startsWith("utilisation") && value > 1 + 1e-9),
    ...seriesOf(run, "utilisation/cpu").filter((value) => value > 1 + 1e-9),
  ],
  "no duration is longer than the run": (run, { horizonUs }) =>
    run.metrics.filter(
      ({ metric, value }) =>
        /^(rto|fullCapacity|schedulingWait|startup|writesStopped)/.test(metric) && value > horizonUs / SECOND,
    ),
  "the pod counts are those of pods.csv": (run) => {
    const pending = run.pods.filter(({ node, endedUs }) => node === "" && endedUs === null).length;
    const agree =
      metricOf(run, "podsCreated") === run.pods.length && metricOf(run, "podsPendingAtEnd") === pending;
    return agree ? [] : [{ pods: run.pods.length, pending }];
  },
  "at a constant request rate, availability is the mean of its time series": (
    run,
    { traffic, load, warmUpUs },
  ) =>
    traffic.flatMap(({ namespace, service }) => {
      if (load !== undefined) return [];
      const series = seriesOf(run, `availability/${namespace}/${service}`, warmUpUs);
      const availability = metricOf(run, "availability", `service/${namespace}/${service}`) ?? Number.NaN;
      const mean = sum(series) / series.length;
      return Math.abs(mean - availability) < 0.005 ? [] : [{ service, mean, availability }];
    }),
  "one failure loses no more requests than the whole run": (run) => {
    const lost = sum(run.metrics.filter(({ metric }) => metric === "requestsLost").map(({ value }) => value));
    return run.failures
      .filter(({ lostRequests }) => lostRequests > lost * (1 + 1e-6) + 1e-6)
      .map(({ failure, lostRequests }) => ({ failure, lostRequests, lost }));
  },
  "every time at which a Service is down lies in one outage": (run, { warmUpUs }) =>
    Object.keys(run.backends ?? {}).flatMap((service) =>
      downTimesUs(run, service, warmUpUs)
        .map((us) => us + run.series.intervalUs / 2)
        .filter(
          (us) =>
            run.outages?.filter((one) => one.of === service && one.fromUs <= us && us <= one.untilUs)
              .length !== 1,
        ),
    ),
  "an outage that does not happen anyway gives an RTO to each of its failures": (run) =>
    (run.outages ?? []).filter(({ of, attribution, failures }) => {
      const rows = rowsOf(run, of);
      const counted = rows.filter((row) => recoveryIn(row, of).rtoUs > 0).map(({ failure }) => failure);
      if (rows.length === 0 || attribution === "anyway" || attribution === "planned") return false;
      return counted.length === 0 || failures.some((name) => !counted.includes(name));
    }),
  "a Service with an RTO of 0 is down for about as long without the failures, on one of three seeds": (
    run,
    model,
    rerun,
  ) => {
    if (run.failures.length === 0) return [];
    const downUs = (one: Replication, of: string): Micros =>
      downTimesUs(one, of, model.warmUpUs).length * one.series.intervalUs;
    const unharmed = Object.keys(run.backends ?? {}).filter(
      (of) => downUs(run, of) > MINUTE && rowsOf(run, of).every((row) => recoveryIn(row, of).rtoUs === 0),
    );
    return [0, 1, 2].reduce((suspects, seed) => {
      const reseededUs = seed === 0 ? [] : [firstFailureUs(run) + seed];
      const control = suspects.length === 0 ? run : rerun({ ...model, reseededUs, failures: [] });
      return suspects.filter((of) => downUs(run, of) > downUs(control, of) + MINUTE);
    }, unharmed);
  },
  "no request passes an entry point without a running host": (run, model) =>
    intervalsWithoutHost(run, model).filter(({ hasSuccesses }) => hasSuccesses),
  "every failed request has a known cause": ({ causes = [] }) =>
    causes.filter(({ kind, failedRequests }) => kind === "unknown" && failedRequests >= 1),
  "every bad state that lasts over a minute has a known cause": (run, { horizonUs }) =>
    diagnoseStates(run, run.endUs ?? horizonUs)
      .filter(({ row }) => (row.untilUs ?? horizonUs) - row.fromUs > MINUTE)
      .filter((diagnosis) => rootCauseOf(diagnosis) === "unknown")
      .map(({ row }) => row),
  "every pod that has been Pending for over a minute belongs to a bad state": (run, { horizonUs }) => {
    const waiting = diagnoseStates(run, horizonUs).filter(({ row }) => row.condition === "unscheduled");
    return run.pods.filter(
      ({ outcome, createdUs, workload }) =>
        outcome === "Pending" &&
        horizonUs - createdUs > MINUTE &&
        !waiting.some(({ row }) => row.of === workload),
    );
  },
  "every OOM kill and memory eviction belongs to a bad state": (run, { horizonUs }) => {
    const counted = (kind: string): number =>
      sum(
        diagnoseStates(run, horizonUs).flatMap(({ row, cause }) =>
          row.unit === "times" && cause?.kind === kind && row.facts?.problem ? row.amount : [],
        ),
      );
    const [kills = 0, evictions = 0] = [metricOf(run, "memoryKills"), metricOf(run, "memoryEvictions")];
    const isMissing =
      (kills > 0 && counted("oomKill") === 0) || (evictions > 0 && counted("memoryEviction") === 0);
    return isMissing ? [{ kills, evictions }] : [];
  },
  "the summary has a headline of one sentence, and no broken value": (run, model, _rerun, evidence) => {
    const { verdict, findings, causes, incident } = summaryOfRun(run, model, evidence);
    const texts = [verdict.text, incident, ...findings, ...causes.map(({ sentence }) => sentence)];
    return [
      ...texts.filter((text) => /undefined|NaN|Infinity|\[object|\s[.,]|\s\s|\s-\d/.test(text)),
      ...(/^\S.*\.$/.test(verdict.headline) && !verdict.headline.includes(". ") ? [] : [verdict.headline]),
    ];
  },
  "each count in a sentence is true of the run": (run, model, _rerun, evidence) => {
    const { verdict, findings, causes, incident } = summaryOfRun(run, model, evidence);
    const texts = [verdict.text, incident, ...findings, ...causes.map(({ sentence }) => sentence)];
    return falseCounts(texts, { run, model });
  },
  "the stages of every outage add up to it, also as they are shown": (run, { horizonUs }) =>
    outagesOf(run, horizonUs).flatMap(({ service, period }) => {
      const stages = diagnoseOutage(run, service, [period])?.stages;
      if (stages === undefined) return [];
      const lengthUs = period.untilUs - period.fromUs;
      const shownUs = sum(shownStages(stages).map(({ seconds }) => seconds * SECOND));
      const isRight =
        stages.every(({ durationUs }) => durationUs > 0) &&
        sum(stages.map(({ durationUs }) => durationUs)) === lengthUs &&
        durationText(Math.round(shownUs)) === durationText(lengthUs) &&
        period.ongoing === stages.some(({ isOpen }) => isOpen);
      return isRight ? [] : [{ service, period, stages }];
    }),
  "the stages of the worst run add up to the recovery that the summary states": (
    run,
    model,
    _rerun,
    evidence,
  ) => {
    const { text = "", stages = [] } = summaryOfRun(run, model, evidence).worstRun ?? {};
    const total = amountText(sum(stages.map(({ seconds }) => seconds)), "s");
    return !text.includes(" recovered after ") || text.includes(" not ") || text.endsWith(` ${total}`)
      ? []
      : [{ text, stages }];
  },
  "pods that lose power take time to come back": (run) =>
    run.failures.filter(
      ({ kind, workload, capacity }) =>
        kind === "power" &&
        !/^(arrival|job)/.test(workload) &&
        capacity?.fullUs === 0 &&
        capacity.lostPods > 0,
    ),
  "no pod of web is missing while all that it wants are Ready": (run, model) => {
    // In these scenarios the final size is unknown, or a Ready status may be stale.
    if (model.actors.length > 0 || model.autoscaling?.horizontal !== undefined) return [];
    if (run.conditions?.some(({ untilUs }) => untilUs === null)) return [];
    if (run.failures.some(({ endedUs }) => (endedUs ?? 0) > model.horizonUs - 240 * SECOND)) return [];
    // The Ready pods of a broken version are no capacity.
    if (model.rollouts.some(({ name, change }) => name === "web" && "defect" in change)) return [];
    const web = model.objects.find(({ kind, metadata }) => kind === "Deployment" && metadata.name === "web");
    const scaled = model.rollouts.flatMap(({ change }) => (change.kind === "scale" ? [change.replicas] : []));
    const wanted = scaled[0] ?? (web?.kind === "Deployment" ? web.replicas : 0);
    const isWeb = ({ workload }: { workload: string }): boolean => workload === "deployment/shop/web";
    if (run.pods.filter((pod) => isWeb(pod) && pod.outcome === "Ready").length < wanted) return [];
    return run.failures.filter((row) => isWeb(row) && (row.capacity?.missingPods ?? 0) > 0);
  },
  "a workload without any pod has a condition that says why": (run, { objects }) =>
    objects.flatMap((object) => {
      if ((object.kind !== "Deployment" && object.kind !== "StatefulSet") || object.replicas === 0) return [];
      const name = `${object.kind.toLowerCase()}/${object.metadata.namespace}/${object.metadata.name}`;
      const isExplained =
        run.pods.some(({ workload }) => workload === name) || run.conditions?.some(({ of }) => of === name);
      return isExplained ? [] : [name];
    }),
};
