/** Users of a service who were not answered at first, or are not at the end of the run: since when, and how many. */
import type { ConditionRow } from "../../base/metrics/conditions.js";
import { formatDuration, type Micros } from "../../base/units/time.js";
import type { Model } from "../model.js";
import type { ClusterStore } from "../store/store.js";
import { laterServicesOf } from "./later-services.js";
import type { ShareHistory } from "./recovery-time.js";

/** `service`: its namespace and name. */
export function unansweredRows(
  { horizonUs, warmUpUs, metrics, discovery }: Model,
  store: ClusterStore,
  service: string,
  { atUs, shares }: ShareHistory,
): ConditionRow[] {
  const isFine = (share: number): boolean => share >= metrics.recoveryShare;
  const row = (
    condition: "unanswered" | "notStarted",
    fromUs: Micros,
    untilUs: Micros | null,
    share: number,
  ): ConditionRow => ({
    of: `service/${service}`,
    condition,
    cause: null,
    amount: 1 - share,
    unit: "share",
    fromUs,
    untilUs,
    detail: "",
  });
  const rows: ConditionRow[] = [];
  const first = shares.findIndex(isFine);
  const startedUs = atUs[first];
  if (startedUs !== undefined && startedUs > warmUpUs) {
    const later = discovery === undefined ? [] : laterServicesOf(service, store, discovery);
    const made = later
      .filter((one) => one.atUs > warmUpUs && one.atUs <= startedUs)
      .sort((a, b) => a.atUs - b.atUs)
      .at(-1);
    const notStarted = row("notStarted", warmUpUs, startedUs, 0);
    if (made === undefined) rows.push(notStarted);
    else {
      const isFoundByEnvironment = made.by === "environment";
      rows.push({
        ...notStarted,
        detail: `${made.name} at ${formatDuration(made.atUs)}${isFoundByEnvironment ? " by environment" : ""}`,
        facts: { awaitedService: { name: made.name, createdUs: made.atUs, isFoundByEnvironment } },
      });
    }
  }
  const last = shares.at(-1);
  if (last === undefined || isFine(last) || horizonUs === 0) return rows;
  const since = atUs[shares.findLastIndex(isFine) + 1] ?? 0;
  return [...rows, row("unanswered", since, null, last)];
}
