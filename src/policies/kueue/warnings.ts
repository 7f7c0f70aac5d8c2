import { hasKueue, LABEL_QUEUE_NAME } from "../../kube/api/kueue.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { KueueJobs } from "./jobs.ts";

/** Returns a warning for each sign that Kueue's objects are incomplete, or that quota is not counted. */
export function incompleteKueueWarnings(objects: readonly KubernetesObject[]): string[] {
  if (!hasKueue(objects)) {
    const job = objects.find(
      ({ kind, metadata }) => kind === "Job" && metadata.labels[LABEL_QUEUE_NAME] !== undefined,
    );
    if (job === undefined) return [];
    const { namespace, name } = job.metadata;
    return [
      `Job ${namespace}/${name} names a queue of Kueue, but there is no ClusterQueue, so no quota applies and suspended Jobs stay suspended`,
    ];
  }
  return [...unusedWeights(objects), ...uncountedServices(objects)];
}

function unusedWeights(objects: readonly KubernetesObject[]): string[] {
  const weighted = objects.find(
    (one) => (one.kind === "ClusterQueue" || one.kind === "Cohort") && one.weight !== 1,
  );
  if (weighted === undefined || objects.some(({ kind }) => kind === "KueueConfiguration")) return [];
  return [
    `${weighted.kind} ${weighted.metadata.name} has a fairSharing weight, but fair sharing is off unless the input includes Kueue's Configuration with fairSharing`,
  ];
}

/** Kueue's standard installation also manages Deployments and StatefulSets. The reader warns about labelled ones. */
function uncountedServices(objects: readonly KubernetesObject[]): string[] {
  const jobs = new KueueJobs(objects);
  const service = objects.find(
    ({ kind, metadata }) =>
      (kind === "Deployment" || kind === "StatefulSet") &&
      metadata.uid === "" &&
      !(LABEL_QUEUE_NAME in metadata.labels) &&
      jobs.queueNameOf(metadata) === "default",
  );
  if (service === undefined) return [];
  const { namespace, name } = service.metadata;
  return [
    `${service.kind} ${namespace}/${name} starts without quota, but Kueue would put it in the namespace's LocalQueue default if its integration for that kind is on`,
  ];
}
