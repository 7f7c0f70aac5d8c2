/**
 * Reports services whose requests still failed when the warm-up ended, or are failing at the end of the run.
 */
import type { ConditionRow } from "../../base/metrics/conditions.js";
import { formatDuration, type Micros } from "../../base/units/time.js";
import type { Model } from "../model.js";
import type { ClusterStore } from "../store/store.js";
import { laterServicesOf } from "./later-services.js";
import type { SuccessHistory } from "./recovery-time.js";

/** Returns the rows for one Service, which `service` names as `namespace/name`. */
export function failingServiceRows(
  { horizonUs, warmUpUs, metrics, discovery }: Model,
  store: ClusterStore,
  service: string,
  { atUs, successRates }: SuccessHistory,
): ConditionRow[] {
  const isHealthy = (successRate: number): boolean => successRate >= metrics.recoveryShare;
  const row = (
    condition: "unanswered" | "notStarted",
    fromUs: Micros,
    untilUs: Micros | null,
    successRate: number,
  ): ConditionRow => ({
    of: `service/${service}`,
    condition,
    cause: null,
    amount: 1 - successRate,
    unit: "share",
    fromUs,
    untilUs,
    detail: "",
  });
  const rows: ConditionRow[] = [];
  const first = successRates.findIndex(isHealthy);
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
  const since = atUs[successRates.findLastIndex(isHealthy) + 1] ?? 0;
  return [...rows, row("unanswered", since, null, last)];
}
