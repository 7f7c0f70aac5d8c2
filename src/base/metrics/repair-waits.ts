/**
 * Marks the recovery times that ended only because the failure was repaired. Such a time follows the scenario's `for`,
 * so it says nothing about how fast the cluster recovers.
 */
import { endOf, isProviderRepair, recoveryIn } from "./outage-ends.ts";
import type { FailureRow, MetricValue, Replication } from "./replication.ts";

type Run = Parameters<typeof endOf>[0] & Pick<Replication, "metrics" | "backends">;

export const REPAIR_METRICS: readonly string[] = ["rto", "fullCapacity"];

/** As in the recovery table, one wait for a repair outweighs the recoveries from the run's other failures. */
export function withRepairWaits<Own extends Run>(run: Own): Own {
  const waits = ({ metric, of, censored }: MetricValue): boolean =>
    REPAIR_METRICS.includes(metric) &&
    censored !== true &&
    run.failures.some((row) =>
      metric === "rto" ? usersWaited(run, row, of) : row.workload === of && podsWaited(run, row),
    );
  if (!run.metrics.some(waits)) return run;
  return { ...run, metrics: run.metrics.map((one) => (waits(one) ? { ...one, untilRepair: true } : one)) };
}

/** `of` is a workload, a Service or a store outside the cluster. */
function usersWaited(run: Run, row: FailureRow, of: string): boolean {
  if (row.workload !== of && !run.backends?.[of]?.includes(row.workload)) return false;
  const services = Object.entries(run.backends ?? {}).flatMap(([service, workloads]) =>
    workloads.includes(of) ? service : [],
  );
  return (services.length > 0 ? services : [of]).some((service) => {
    const { rtoUs, censored } = recoveryIn(row, service);
    return rtoUs > 0 && !censored && endOf(run, row, service, rtoUs) === "repair";
  });
}

function podsWaited(run: Run, { capacity, endedUs }: FailureRow): boolean {
  return (
    capacity?.spans.some(({ stage }) => stage === "repaired") === true && !isProviderRepair(run, endedUs)
  );
}
