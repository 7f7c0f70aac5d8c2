/** Finds the labels and annotations of Kueue that have no effect here, or that are in the wrong place. */

import { LABEL_QUEUE_NAME } from "../api/kueue.ts";
import type { Field } from "./field.ts";
import type { KnownProducts } from "./products.ts";

const NO_TOPOLOGY = "topology-aware scheduling is not modelled: the pods may be placed in any domain";

/** What happens instead, for each annotation of a pod template that is not modelled. */
const POD_ANNOTATIONS: Readonly<Record<string, string>> = {
  "kueue.x-k8s.io/podset-required-topology": NO_TOPOLOGY,
  "kueue.x-k8s.io/podset-preferred-topology": NO_TOPOLOGY,
  "kueue.x-k8s.io/podset-slice-required-topology": NO_TOPOLOGY,
};

/** Returns each such field of the object, with its warning. */
export function unmodelledQueueFields(
  object: Field,
  kind: string,
  products: KnownProducts,
): [Field, string][] {
  // An object from a cluster has passed through Kueue, and its Workload holds its quota.
  if (object.in("metadata", "uid").present) return [];
  const job = kind === "CronJob" ? object.in("spec", "jobTemplate") : object;
  const pod = job.in("spec", "template");
  const found = Object.entries(POD_ANNOTATIONS).map(([key, effect]): [Field, string] => [
    pod.in("metadata", "annotations", key),
    effect,
  ]);
  const label = [object, pod].map(queueLabelOf).find(({ present }) => present);
  const isAdmitted = (kind === "Job" || kind === "CronJob") && queueLabelOf(job).present;
  if (label !== undefined && !isAdmitted) found.push([label, labelWarning(kind, products)]);
  return found.filter(([{ present }]) => present);
}

function queueLabelOf(object: Field): Field {
  return object.in("metadata", "labels", LABEL_QUEUE_NAME);
}

function labelWarning(kind: string, { operators }: KnownProducts): string {
  const misplaced = "the Job starts without quota, because Kueue reads a Job's queue from";
  if (kind === "Job") return `${misplaced} metadata.labels`;
  if (kind === "CronJob") return `${misplaced} spec.jobTemplate.metadata.labels`;
  if (operators.some((operator) => operator.kind === kind && operator.createsJobs))
    return `Kueue admits a ${kind} as a whole, but here each of its Jobs is admitted on its own`;
  return `Kueue's admission of a ${kind} is not modelled: its pods start without quota`;
}
