/**
 * Divides the lost writes of a run among its failures, as failures-in-turn.ts does with the RTO.
 *
 * A loss belongs to the failures that lasted at some time between its first lost write and the store's recovery. If these are
 * several, they share it. A store with a loss that no failure or no condition explains keeps one value for all failures.
 *
 * For example, the far centre is down from 5m to 8m, and the primary's centre fails at 35m, which loses 5s of writes. The RPO of
 * the first failure is 0, and that of the second 5s. If the far centre is still down at 35m, both share the 5s.
 */

import { failureNameOf } from "../../base/failures/occurrence-names.ts";
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import {
  type InjectedFailure,
  isOfStep,
  type MetricValue,
  type PartOfFailure,
  type Replication,
} from "../../base/metrics/replication.ts";
import { isStep } from "../../base/step-kinds.ts";
import { MINUTE, type Micros, SECOND } from "../../base/units/time.ts";
import type { Model } from "../model/model.ts";

type LossRun = Pick<Replication, "metrics" | "failures" | "unfelt" | "conditions" | "runbooks">;

/** A failure can still move a primary while its nodes boot and its members join again. */
const AFTER_REPAIR_US = 5 * MINUTE;
/** Conditions that are closer than this belong to one recovery, as outages do by default. */
const GAP_US = 30 * SECOND;
const ROUNDING = 1e-6;

interface Loss {
  readonly writes: number;
  /** The failures that can have a part in it. */
  readonly failures: readonly string[];
}

/** Returns the metrics with `byFailure` for the RPO and the lost writes, if the run has several failures. */
export function withLossesByFailure(run: LossRun, model: Model): readonly MetricValue[] {
  const { metrics } = run;
  const occurrences = [...run.failures.filter((row) => !isOfStep(row)), ...(run.unfelt ?? [])];
  const names = [...new Set(occurrences.map(({ failure }) => failureNameOf(failure)))];
  if (names.length < 2) return metrics;
  return metrics.map((value) => {
    const { metric, of, censored } = value;
    if ((metric !== "rpo" && metric !== "writesLost") || value.value === 0 || censored) return value;
    const rate = writesPerSecondOf(of, model);
    const rows = (run.conditions ?? []).filter((row) => row.of === of && isLoss(row) && row.amount > 0);
    const writes = metrics.find((other) => other.metric === "writesLost" && other.of === of)?.value;
    const recorded = rows.reduce((sum, { amount }) => sum + amount, 0);
    if (!rate || writes === undefined || recorded + ROUNDING < writes) return value;
    // Only the count of writes is recorded, which gives no time if a primary took a fraction of them.
    const worstSeconds = rows.reduce((worst, { amount }) => Math.max(worst, amount / rate), 0);
    const rpo = metrics.find((other) => other.metric === "rpo" && other.of === of)?.value ?? 0;
    const hasTimes = Math.abs(worstSeconds - rpo) < ROUNDING && !hasBrokers(of, model);
    const losses = rows.map((row) => ({
      writes: row.amount,
      failures: failuresIn(row, hasTimes ? row.amount / rate : rpo, occurrences, run),
    }));
    if (losses.some(({ failures }) => failures.length === 0)) return value;
    const byFailure = names.map((name) =>
      metric === "writesLost"
        ? writesOf(name, losses)
        : rpoOf(name, losses, rpo, hasTimes ? rate : undefined),
    );
    return { ...value, byFailure };
  });
}

/** Lost writes add up, so a shared loss counts only for the first of its failures. */
function writesOf(failure: string, losses: readonly Loss[]): PartOfFailure {
  const value = losses.reduce((sum, { failures, writes }) => sum + (failures[0] === failure ? writes : 0), 0);
  return partOf(failure, value, lossesOf(failure, losses));
}

/** Without `rate`, the time of each loss is unknown, so all failures that lost anything share the store's RPO. */
function rpoOf(failure: string, losses: readonly Loss[], rpo: number, rate?: number): PartOfFailure {
  const caused = lossesOf(failure, losses);
  if (caused.length === 0) return partOf(failure, 0, []);
  if (rate === undefined) return partOf(failure, rpo, losses);
  const worstUs = caused.reduce((worst, { writes }) => Math.max(worst, (writes / rate) * SECOND), 0);
  return partOf(failure, Math.round(worstUs) / SECOND, caused);
}

function lossesOf(failure: string, losses: readonly Loss[]): Loss[] {
  return losses.filter(({ failures }) => failures.includes(failure));
}

function partOf(failure: string, value: number, shared: readonly Loss[]): PartOfFailure {
  const partners = new Set(shared.flatMap(({ failures }) => failures));
  return { failure, value, censored: false, sharedWith: [...partners].filter((name) => name !== failure) };
}

function failuresIn(
  loss: ConditionRow,
  lostSeconds: number,
  occurrences: readonly InjectedFailure[],
  { conditions = [], runbooks = [] }: LossRun,
): string[] {
  const isSplit = loss.condition === "twoWriters";
  const untilUs = isSplit ? (loss.untilUs ?? Infinity) : recoveredUs(loss, conditions);
  // A step on data can lose writes long after the failure that triggered its runbook.
  const triggersUs = runbooks
    .filter(({ steps }) =>
      steps.some(
        ({ kind, startUs, endUs }) =>
          isStep(kind, "onData") && startUs <= untilUs && (endUs ?? Infinity) >= loss.fromUs,
      ),
    )
    .map(({ sinceUs }) => sinceUs);
  // A second primary can be left over from any earlier failure.
  const fromUs = isSplit ? 0 : Math.min(loss.fromUs - lostSeconds * SECOND, ...triggersUs);
  const involved = occurrences.filter(
    ({ atUs, endedUs }) => atUs <= untilUs && (endedUs ?? Infinity) + AFTER_REPAIR_US >= fromUs,
  );
  return [...new Set(involved.map(({ failure }) => failureNameOf(failure)))];
}

/** A loss has the time of the last write, but a failure until the store works again can change which copy takes over. */
function recoveredUs(loss: ConditionRow, conditions: readonly ConditionRow[]): Micros {
  return conditions
    .filter((row) => row.of === loss.of && !isLoss(row))
    .sort((a, b) => a.fromUs - b.fromUs)
    .reduce(
      (endUs, { fromUs, untilUs }) =>
        fromUs <= endUs ? Math.max(endUs, (untilUs ?? Infinity) + GAP_US) : endUs,
      (loss.untilUs ?? loss.fromUs) + GAP_US,
    );
}

function isLoss({ condition }: ConditionRow): boolean {
  return condition === "dataLost" || condition === "twoWriters";
}

/** Returns undefined for a store whose volumes can lose writes too, because no condition of the store records those. */
function writesPerSecondOf(
  store: string,
  { applications, data, storage, singleStores }: Model,
): number | undefined {
  const application = applications?.find(({ name }) => name === store);
  const workloads = [store, ...(application?.members.map(({ workload }) => workload) ?? [])];
  const isOnVolumes =
    storage?.some((entry) => entry.workloads.some((workload) => workloads.includes(workload))) ||
    singleStores?.some(({ of }) => of === store);
  return isOnVolumes ? undefined : (application ?? data?.find(({ of }) => of === store))?.writesPerSecond;
}

function hasBrokers(store: string, { applications = [] }: Model): boolean {
  return applications.some(({ name, unreplicatedUs }) => name === store && unreplicatedUs !== undefined);
}
