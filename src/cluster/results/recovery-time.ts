/** Computes the recovery time (RTO) after a fault from the outages that count against it. */

import { isDown } from "../../base/metrics/down.ts";
import { type Measurement, measurement } from "../../base/metrics/metric-table.ts";
import { type FailureRow, isOfStep, type ServiceRecovery, STAGES } from "../../base/metrics/replication.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { sumOf } from "../../base/units/lists.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { Suspect } from "../attribution/counterfactuals.ts";
import { isOngoing, levelBefore, lowestRate, type OutageRules } from "../attribution/outage-periods.ts";
import type { Charge, ServiceBlame } from "../attribution/service-blame.ts";

/** How one success rate recovered from a fault. */
export interface Recovery
  extends Pick<
    FailureRow,
    "rtoUs" | "outageAfterUs" | "isUnattributed" | "preShare" | "minShare" | "lostRequests"
  > {
  /** A lower bound for the RTO if the run ended before the recovery, and otherwise null. */
  readonly censoredAtUs: Micros | null;
}

/** A failure tests nothing if the workload has no traffic, or was down anyway. */
const NO_RECOVERY: Recovery = {
  rtoUs: null,
  censoredAtUs: null,
  lostRequests: 0,
  preShare: 0,
  minShare: 0,
};

/** The RTO of a failure is the length of its longest outage. */
export function recoveryOf(
  blame: ServiceBlame,
  suspect: Suspect,
  rules: OutageRules,
  counted = blame.chargesOf(suspect),
): Recovery {
  const [{ history }, { atUs }, charges] = [blame.own, suspect, withRelapses(counted, suspect)];
  const level = levelBefore(history, atUs);
  const last = charges.at(-1);
  const isOverloaded = staysOverloaded(blame, atUs, rules);
  if (last === undefined) {
    const heldUs = Math.max(1, rules.recoveryHoldUs);
    const staysDown =
      isDown(levelBefore(history, atUs, 1)) && isDown(levelBefore(history, atUs + heldUs, heldUs));
    const isHidden = blame.outages.some(({ hides }) => hides?.includes(suspect.failure));
    if (isDown(level) || staysDown || isHidden || isOverloaded) return NO_RECOVERY;
    const time = isOngoing({ untilUs: atUs }, rules) ? { censoredAtUs: 0 } : { rtoUs: 0 };
    return { ...NO_RECOVERY, ...time, preShare: level, minShare: level };
  }
  const lengthOf = ({ fromUs, untilUs }: Charge): Micros => untilUs - fromUs;
  const longest = charges.reduce((a, b) => (lengthOf(b) > lengthOf(a) ? b : a));
  const mayRelapse = (last.uncertainUntilUs ?? 0) > rules.horizonUs;
  const shown = last.untilUs === rules.horizonUs || mayRelapse || isOverloaded ? last : longest;
  const lastingUs = isOverloaded ? rules.horizonUs - last.fromUs : 0;
  const isCensored = mayRelapse || isOverloaded || isOngoing(shown, rules);
  return {
    rtoUs: isCensored ? null : lengthOf(longest),
    censoredAtUs: isCensored ? Math.max(lastingUs, lengthOf(longest)) : null,
    ...(shown.fromUs > atUs && { outageAfterUs: shown.fromUs - atUs }),
    ...(shown.isUnattributed && { isUnattributed: true }),
    lostRequests: charges.reduce((sum, { lostRequests }) => sum + lostRequests, 0),
    // A failure that prolongs a total outage is measured against a healthy Service.
    preShare: isDown(level) ? 1 : level,
    minShare: lowestRate(history, shown),
  };
}

/** An overload from before a failure to the end of the run is no level to return to, unless another failure caused it. */
function staysOverloaded({ own, outages }: ServiceBlame, atUs: Micros, rules: OutageRules): boolean {
  return (
    outages.some((outage) => outage.fromUs < atUs && isOngoing(outage, rules)) &&
    own.causes.some(({ ongoing, facts }) => ongoing && (facts?.cpuShortage || facts?.isQueueGrowing)) &&
    own.causes.some(({ kind, failure, fromUs }) => kind === "overloaded" && !failure && fromUs < atUs)
  );
}

/**
 * A member or a target behind a degraded link is given up and taken back again and again, so the pauses between those
 * outages are no recovery. They count as one, which is over after the repair, or after twice the longest pause.
 */
function withRelapses(
  charges: readonly Charge[],
  { degradesUntilUs = 0 }: Suspect,
): readonly (Charge & { readonly uncertainUntilUs?: Micros })[] {
  const during = charges.filter(({ fromUs }) => fromUs < degradesUntilUs);
  const [first, last] = [during[0], during.at(-1)];
  if (first === undefined || last === undefined || first === last) return charges;
  const pauseUs = during.reduce(
    (most, one, index) => Math.max(most, one.fromUs - (during[index - 1] ?? one).untilUs),
    0,
  );
  const { untilUs } = last;
  const lostRequests = sumOf(during, (one) => one.lostRequests);
  const uncertainUntilUs = Math.min(degradesUntilUs, untilUs + 2 * pauseUs);
  return [{ ...first, untilUs, lostRequests, uncertainUntilUs }, ...charges.slice(during.length)];
}

/** Among equals, it is the first. */
export function slowestOf(recoveries: readonly Recovery[]): Recovery {
  const [slowest = NO_RECOVERY] = recoveries.toSorted(
    (a, b) => (b.censoredAtUs ?? 0) - (a.censoredAtUs ?? 0) || (b.rtoUs ?? 0) - (a.rtoUs ?? 0),
  );
  return slowest;
}

/**
 * Returns the recovery of each Service of a workload, or undefined if they are all the same. A database's Service
 * for replicas, for example, can stay down long after the one for its primary has recovered.
 */
export function differingRecoveries(
  recoveries: ReadonlyMap<string, Recovery>,
): ServiceRecovery[] | undefined {
  const all = Array.from(recoveries, ([of, { rtoUs, censoredAtUs, lostRequests: _lost, ...rest }]) => ({
    of,
    rtoUs: rtoUs ?? censoredAtUs ?? 0,
    censored: censoredAtUs !== null,
    ...rest,
  }));
  const differs = all.some(({ rtoUs, minShare }) => rtoUs !== all[0]?.rtoUs || minShare !== all[0]?.minShare);
  return differs ? all : undefined;
}

/**
 * Returns each workload's worst RTO of the run, the stage times of that failure, and the time to full
 * capacity. If a workload had not recovered from a failure by the end of the run, the lower bound of that RTO
 * is used. The workload's worst RTO is then marked as censored (only a lower bound).
 */
export function recoveryMetrics(failures: readonly FailureRow[], horizonUs: Micros): Measurement[] {
  return [...userMetrics(failures), ...failureMetrics(failures), ...capacityMetrics(failures, horizonUs)];
}

/** Returns the same RTOs for one Service, from the rows of the `workloads` behind it. */
export function serviceRtoMetrics(
  service: string,
  workloads: readonly string[],
  failures: readonly FailureRow[],
): Measurement[] {
  const rows = failures
    .filter(({ workload }) => workloads.includes(workload))
    .map((row) => ({ ...withRecoveryOf(service, row), workload: service }));
  return [...userMetrics(rows).filter(({ metric }) => metric === "rto"), ...failureMetrics(rows)];
}

/** A row has the recovery of the workload's slowest Service, and lists those of the others if they differ. */
function withRecoveryOf(service: string, row: FailureRow): FailureRow {
  const recovery = row.services?.find(({ of }) => of === service);
  if (recovery === undefined) return row;
  const { rtoUs, censored, preShare, minShare, outageAfterUs = 0 } = recovery;
  const hasRto = !censored && !isDown(preShare);
  return {
    ...row,
    rtoUs: hasRto ? rtoUs : null,
    rtoAtLeastUs: rtoUs,
    censored,
    preShare,
    minShare,
    outageAfterUs,
  };
}

/** Returns the RTOs without the outages of steps, if the run has both failures and such outages. */
function failureMetrics(rows: readonly FailureRow[]): Measurement[] {
  const injected = rows.filter((row) => !isOfStep(row));
  if (injected.length === 0 || injected.length === rows.length) return [];
  const rtos = userMetrics(injected).filter(({ metric }) => metric === "rto");
  return Array.from(new Set(rows.filter(isOfStep).map(({ workload }) => workload)), (of) => {
    // The failures have no RTO for a workload that was down anyway. The judgement reports that as untested.
    const own = rtos.find((one) => one.of === of);
    return measurement("failureRto", of, own?.value ?? 0, own?.censored === true);
  });
}

/**
 * Returns each workload's longest time from a failure until all its replicas were back. The value is marked
 * as censored (only a lower bound) if replicas are still missing at the end of the run.
 */
function capacityMetrics(failures: readonly FailureRow[], horizonUs: Micros): Measurement[] {
  const longest = new Map<string, { readonly us: Micros; readonly censored: boolean }>();
  for (const { workload, atUs, capacity } of failures) {
    // An arrival stream has no number of replicas to return to.
    if (capacity === undefined || capacity.lostPods === 0 || parseSubject(workload).kind === "arrival")
      continue;
    const us = capacity.fullUs ?? horizonUs - atUs;
    const before = longest.get(workload);
    const censored = capacity.fullUs === null || before?.censored === true;
    longest.set(workload, { us: Math.max(us, before?.us ?? 0), censored });
  }
  return Array.from(longest, ([of, { us, censored }]) =>
    measurement("fullCapacity", of, us / SECOND, censored),
  );
}

function userMetrics(failures: readonly FailureRow[]): Measurement[] {
  const byWorkload = new Map<string, FailureRow[]>();
  for (const row of failures) {
    if (!row.censored && row.rtoUs === null) continue; // the workload has no traffic, or was already down
    byWorkload.getOrInsert(row.workload, []).push(row);
  }
  const lengthOf = (row: FailureRow): number => row.rtoUs ?? row.rtoAtLeastUs ?? 0;
  return [...byWorkload].flatMap(([workload, rows]) => {
    // Of several failures that share an outage, the one that set it off has its stages.
    const row = rows.reduce((worst, other) =>
      (lengthOf(other) - lengthOf(worst) || (worst.outageAfterUs ?? 0) - (other.outageAfterUs ?? 0)) > 0
        ? other
        : worst,
    );
    // Faults without any impact are ignored below. Otherwise a harmless fault just before the end of the run,
    // too late to confirm a recovery, would mark the workload's RTO as only a lower bound.
    if (!rows.some(isAffected)) {
      const wasTested = rows.some(({ scope, censored }) => scope !== "" && !censored);
      return [{ ...measurement("rto", workload, 0), ...(!wasTested && { untouched: true }) }];
    }
    const informative = rows.filter((one) => one.rtoUs !== null || lengthOf(one) > 0);
    const censored = (informative.length === 0 ? rows : informative).some((one) => one.censored);
    const rto = measurement("rto", workload, lengthOf(row) / SECOND, censored);
    const stages = STAGES.flatMap((stage): Measurement[] => {
      const at = row.stages[stage];
      if (at === null || stage === "recovered") return [];
      return [measurement(`rto.${stage}`, workload, at / SECOND)];
    });
    return [rto, ...stages];
  });
}

/** Whether the failure cost the workload a pod or lowered its success rate. */
function isAffected(row: FailureRow): boolean {
  const { capacity, rtoUs, rtoAtLeastUs = 0, minShare, preShare } = row;
  // A failure without capacity data is assumed to have affected it.
  if (capacity === undefined ? !isOfStep(row) : capacity.lostPods > 0) return true;
  return (rtoUs ?? rtoAtLeastUs) > 0 || minShare < preShare;
}
