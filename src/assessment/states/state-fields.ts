/** Writes a state (table.ts) as fields of the scenario, so that the simulator needs to know nothing of states. */

import type { ClusterState, StateReplicas } from "../../base/metrics/cluster-state.ts";
import { formatDuration } from "../../base/units/time.ts";
import { fullReference } from "../../scenario/scalars.ts";
import type { ScenarioFields, ScenarioSpec } from "../../scenario/schema/scenario.ts";
import type { WorkloadInput } from "../../scenario/schema/workload.ts";

type OwnWorkload = Pick<WorkloadInput, "overrides" | "placement">;

/** Returns the fields with which `spec` starts in the state. Those of `workload` replace the scenario's one by one. */
export function stateFields(state: ClusterState, spec: ScenarioSpec): ScenarioFields {
  const { atUs, replicas, startsAt, jobs } = state;
  const traffic = atUs !== undefined && {
    traffic: spec.workload?.traffic?.map((entry) =>
      entry.shape ? { ...entry, shape: { ...entry.shape, holdAt: formatDuration(atUs) } } : entry,
    ),
  };
  const shared = replicas.filter(({ cluster }) => cluster === undefined);
  const workload = {
    ...traffic,
    ...withoutPlacedNodes(spec.workload, replicas),
    ...withReplicas(spec.workload, shared),
  };
  const calendar = jobs
    ? { startsAt: jobs.startsAt, cronJobsInProgress: true }
    : startsAt !== undefined && { startsAt };
  if (shared.length === replicas.length) return { ...calendar, workload };

  const clusters = spec.clusters?.map((cluster) => {
    const inCluster = replicas.filter((entry) => entry.cluster === cluster.name);
    const changes = {
      ...withoutPlacedNodes(cluster.workload, inCluster),
      ...withReplicas(cluster.workload, inCluster),
    };
    return inCluster.length === 0 ? cluster : { ...cluster, workload: { ...cluster.workload, ...changes } };
  });
  return { ...calendar, workload, clusters };
}

function withReplicas(workload: OwnWorkload | undefined, replicas: readonly StateReplicas[]): OwnWorkload {
  const added = replicas.map(({ of, count }) => ({ of, replicas: count }));
  return added.length === 0 ? {} : { overrides: [...(workload?.overrides ?? []), ...added] };
}

/** The nodes that the user has named are those of the written replicas. Which of those pods remain is open. */
function withoutPlacedNodes(
  workload: OwnWorkload | undefined,
  replicas: readonly StateReplicas[],
): OwnWorkload {
  const written = workload?.placement ?? [];
  const placement = written.filter((entry) => !replicas.some(({ of }) => of === fullReference(entry.of)));
  return placement.length === written.length ? {} : { placement };
}
