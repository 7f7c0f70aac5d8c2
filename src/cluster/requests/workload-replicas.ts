/** Finds the workloads behind a Service, and reads what their controllers want. */
import type { Labels } from "../../kube/api/metadata.ts";
import { statefulPodLabels, statefulPodName } from "../../kube/rules/desired-pods.ts";
import type { DeploymentRecord, PodRecord, StatefulSetRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";

/** Returns the workloads whose pods the Service selects, or its store outside the cluster. */
export function workloadsBehind(store: ClusterStore, service: number): string[] {
  const { matches, namespace, externalStore } = store.service(service);
  if (externalStore !== undefined) return [externalStore];
  if (matches === undefined) return [];
  const { deployments, replicaSets, statefulSets, daemonSets, jobs, pods } = store;
  const owners = [...deployments, ...replicaSets, ...statefulSets, ...daemonSets, ...jobs];
  const bare = pods.filter((pod) => pod.owner.kind === "None");
  const selected = [...owners, ...bare].filter(
    (one) => one.namespace === namespace && matches(one.template.labels),
  );
  // A selector can name one pod of a StatefulSet, by a label that its template does not have.
  const selectedByPod = statefulSets.filter(
    (set) => set.namespace === namespace && labelsOfPods(set).some(matches),
  );
  return [...new Set([...selected, ...selectedByPod].map(({ workload }) => workload))];
}

function labelsOfPods({ name, template, replicas }: StatefulSetRecord): Labels[] {
  return Array.from({ length: replicas }, (_, ordinal) =>
    statefulPodLabels(template, statefulPodName(name, ordinal), ordinal),
  );
}

/** Returns the live records of the workloads that have `spec.replicas`. */
export function scalableWorkloads(
  store: ClusterStore,
): readonly Pick<DeploymentRecord, "workload" | "replicas" | "replicasByCluster" | "template">[] {
  return [
    ...store.deployments,
    ...store.statefulSets,
    ...store.replicaSets.filter((one) => one.deployment < 0),
  ];
}

/** The live record of a workload with `spec.replicas`. Only a Deployment has `replicaSets`. */
export interface ReplicaSpec {
  readonly replicas: number;
  readonly replicaSets?: readonly number[];
}

/** Returns how many pods a rolling update wants on top of `spec.replicas`. */
export function surgeOf(store: ClusterStore, spec: ReplicaSpec | undefined): number {
  if (spec?.replicaSets === undefined) return 0;
  const wanted = spec.replicaSets.reduce((sum, id) => sum + store.replicaSet(id).replicas, 0);
  return Math.max(0, wanted - spec.replicas);
}

/** Leaves out the surge pods of a broken version. They took the place of no healthy pod, so they explain no outage. */
export function withoutBrokenSurge(
  store: ClusterStore,
  { spec, active }: { readonly spec: ReplicaSpec | undefined; readonly active: ReadonlySet<PodRecord> },
): ReadonlySet<PodRecord> {
  const surge = surgeOf(store, spec);
  if (surge === 0) return active;
  const broken = [...active].filter((pod) => store.defectOf(pod) !== undefined && !isOutdated(store, pod));
  const surplus = new Set(broken.slice(-surge));
  return surplus.size === 0 ? active : active.difference(surplus);
}

/** Whether the pod's workload has a newer template than the pod. */
export function isOutdated(store: ClusterStore, { owner, revision }: PodRecord): boolean {
  switch (owner.kind) {
    case "ReplicaSet": {
      const replicaSet = store.replicaSet(owner.id);
      return (
        replicaSet.deployment >= 0 && replicaSet.revision !== store.deployment(replicaSet.deployment).revision
      );
    }
    case "StatefulSet":
      return revision !== store.statefulSet(owner.id).revision;
    case "DaemonSet":
      return revision !== store.daemonSets[owner.id]?.revision;
    default:
      return false;
  }
}
