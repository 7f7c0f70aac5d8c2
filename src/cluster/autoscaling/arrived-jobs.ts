/**
 * A Job that arrives during a run is simulated as a single pod, without a Job object. To a node autoscaler that
 * pod has a controller all the same: it may be evicted, and then starts again on another node.
 */
import { qualifiedName } from "../../base/metrics/subject.js";
import type { Model } from "../model/model.js";
import type { PodRecord } from "../store/records.js";
import type { NewPod } from "../store/writes.js";

export function isArrivedJob({ arrivals }: Model, { owner, workload, template }: PodRecord): boolean {
  const source =
    owner.kind === "None" ? arrivals.find(({ name }) => workload === `arrival/${name}`) : undefined;
  return source?.classes.some((one) => one.isJob === true && one.template === template) === true;
}

export function replacementOf(pod: PodRecord): NewPod {
  const { namespace, workload, template, owner, ordinal, revision, onlyNode, durationUs, fullDurationUs } =
    pod;
  const incarnation = pod.incarnation + 1;
  const name = `${qualifiedName(workload)}-${ordinal}-${incarnation}`;
  return {
    namespace,
    name,
    workload,
    template,
    owner,
    ordinal,
    incarnation,
    revision,
    onlyNode,
    durationUs,
    fullDurationUs,
  };
}
