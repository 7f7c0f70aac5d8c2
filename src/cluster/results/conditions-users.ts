/** The conditions that concern user requests. They are derived from the request counts. */
import type { CauseRow } from "../../base/metrics/causes.ts";
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import { formatDuration, type Micros } from "../../base/units/time.ts";
import type { Model } from "../model/model.ts";
import { failedFraction, type SuccessHistory } from "../requests/success-history.ts";
import type { ClusterStore } from "../store/store.ts";
import { laterServicesOf } from "./later-services.ts";

/**
 * Reports whether requests still failed when the warm-up ended, and whether they were failing at the end of the
 * run. `service` is `namespace/name`.
 */
export function failingServiceRows(
  { horizonUs, warmUpUs, metrics, discovery, load }: Model,
  store: ClusterStore,
  service: string,
  history: SuccessHistory,
): ConditionRow[] {
  const { atUs, successRates } = history;
  const isHealthy = (successRate: number): boolean => successRate >= metrics.recoveryThreshold;
  const row = (
    condition: "unanswered" | "notStarted",
    fromUs: Micros,
    untilUs: Micros | null,
    successRate: number,
  ): ConditionRow => ({
    of: `service/${service}`,
    condition,
    cause: null,
    amount: failedFraction(history, fromUs, untilUs ?? horizonUs, horizonUs) ?? 1 - successRate,
    unit: "share",
    fromUs,
    untilUs,
    detail: "",
  });
  const rows: ConditionRow[] = [];
  // A load model reports success until its first step.
  const isKnown = (index: number): boolean =>
    load === undefined || (atUs[index + 1] ?? Infinity) > load.stepUs;
  const first = successRates.findIndex((rate, index) => isHealthy(rate) && isKnown(index));
  const startedUs = atUs[first];
  if (startedUs !== undefined && startedUs > warmUpUs) {
    const later = discovery === undefined ? [] : laterServicesOf(service, store, discovery);
    const awaited = later
      .filter((one) => one.atUs > warmUpUs && one.atUs <= startedUs)
      .sort((a, b) => a.atUs - b.atUs)
      .at(-1);
    const notStarted = row("notStarted", warmUpUs, startedUs, 0);
    if (awaited === undefined) rows.push(notStarted);
    else {
      const isFoundByEnvironment = awaited.by === "environment";
      rows.push({
        ...notStarted,
        detail: `${awaited.name} at ${formatDuration(awaited.atUs)}${isFoundByEnvironment ? " by environment" : ""}`,
        facts: { awaitedService: { name: awaited.name, createdUs: awaited.atUs, isFoundByEnvironment } },
      });
    }
  }
  const last = successRates.at(-1);
  if (last === undefined || isHealthy(last) || horizonUs === 0) return rows;
  // A healthy stretch that is too short to count as a recovery does not end the outage.
  let outage = atUs.length - 1;
  for (let i = outage - 1; i >= 0; i--) {
    if (!isHealthy(successRates[i] ?? 0)) outage = i;
    else if ((atUs[outage] ?? 0) - (atUs[i] ?? 0) >= metrics.recoveryHoldUs) break;
  }
  // A load model knows no success rate before its first step.
  const sinceUs = atUs[outage] ?? 0;
  return [...rows, row("unanswered", sinceUs <= (load?.stepUs ?? 0) ? 0 : sinceUs, null, last)];
}

/** A workload that lost fewer requests than this to early exits is not reported. */
const EARLY_STOP_REQUESTS_MIN = 1;

/**
 * Reports, by workload, the requests that were lost because a terminating pod exited while proxies still sent
 * traffic to it. The containers get SIGTERM at the same time as the endpoint update begins, and the kubelet
 * does not wait for the proxies (kubernetes.io, Pod termination flow).
 */
export function earlyStopRows(
  causes: readonly CauseRow[],
  podsOf: (workload: string) => number,
): ConditionRow[] {
  const early = causes.filter(({ kind }) => kind === "exitedEarly");
  return Array.from(
    Map.groupBy(early, ({ object }) => object),
    ([of, rows]): ConditionRow => ({
      of,
      condition: "stoppedEarly",
      cause: null,
      amount: rows.reduce((sum, { failedRequests }) => sum + failedRequests, 0),
      unit: "requests",
      fromUs: rows.reduce((min, { fromUs }) => Math.min(min, fromUs), Number.POSITIVE_INFINITY),
      untilUs: rows.reduce((max, { untilUs }) => Math.max(max, untilUs), 0),
      detail: String(podsOf(of)),
    }),
  ).filter(({ amount }) => amount >= EARLY_STOP_REQUESTS_MIN);
}
