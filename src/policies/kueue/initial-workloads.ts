/** Gives Kueue the Workloads that exist at the start: those of Jobs, and Workload objects of other owners. */
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { KueueWorkload } from "../../kube/api/kueue.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { Job } from "../../kube/api/workloads.ts";
import { admissionGateOf, type JobRequest, type KueueJobs } from "./jobs.ts";
import type { Kueue } from "./kueue.ts";
import type { Workload } from "./types.ts";

/**
 * Returns the object behind each Workload. Times from a snapshot are moved to before time 0. Objects without a
 * creation time are queued from time 0 on, in their order.
 */
export function addInitialWorkloads(
  kueue: Kueue,
  jobs: KueueJobs,
  objects: readonly KubernetesObject[],
): Map<Workload, Job | KueueWorkload> {
  const owners = objects.filter((object) => object.kind === "Job" || object.kind === "KueueWorkload");
  const ofJobs = new Set(
    owners.map((one) => (one.kind === "Job" ? jobs.workloadOf(one.metadata) : undefined)),
  );
  const latestUs = owners.reduce((latest, one) => {
    const admitted = one.kind === "KueueWorkload" ? one.admission?.time : undefined;
    return Math.max(latest, parsedUs(one.metadata.creationTimestamp) || 0, parsedUs(admitted) || 0);
  }, 0);
  const timeOf = (time: string | undefined, fallback: Micros): Micros =>
    parsedUs(time) - latestUs - SECOND || fallback;
  const added = new Map<Workload, Job | KueueWorkload>();
  for (const [index, owner] of owners.entries()) {
    const object = owner.kind === "Job" ? jobs.workloadOf(owner.metadata) : owner;
    const request =
      owner.kind === "Job" ? jobs.requestOf(owner) : ofJobs.has(owner) ? undefined : requestOf(owner, jobs);
    if (
      request === undefined ||
      object?.isActive === false ||
      (owner.kind === "Job" && jobs.isFutureRun(owner))
    )
      continue;
    const { namespace, name, uid, creationTimestamp } = owner.metadata;
    const queuedUs = timeOf(creationTimestamp, index);
    const submission = {
      namespace,
      name,
      uid: object?.metadata.uid || uid || sequenceUid(index),
      ...request,
      queuedUs,
    };
    const { admission } = object ?? {};
    const workload =
      admission !== undefined
        ? kueue.adopt(submission, admission.clusterQueue, admission.podSets, timeOf(admission.time, queuedUs))
        : owner.kind === "Job" && jobs.isStarted(owner)
          ? jobs.adopt(kueue, submission)
          : kueue.submit(submission);
    if (workload !== undefined) added.set(workload, owner);
  }
  return added;
}

/** Returns a UID for an object that has none. Such UIDs sort by their numbers. */
export function sequenceUid(index: number): string {
  return String(index).padStart(10, "0");
}

function requestOf({ metadata, queueName, priority, podSets }: KueueWorkload, jobs: KueueJobs): JobRequest {
  const demand = jobs.demandOf(metadata.namespace, priority, podSets);
  return { queueName, demand: { ...demand, refusal: admissionGateOf(metadata) ?? demand.refusal } };
}

/** Returns NaN for a missing or invalid time. */
function parsedUs(time: string | undefined): Micros {
  return Date.parse(time ?? "") * 1000;
}
