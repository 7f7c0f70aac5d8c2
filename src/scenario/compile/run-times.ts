/**
 * Checks the annotation that says how long containers run. A manifest does not contain this time, so a Job
 * without the annotation holds its resources until the end of the run.
 */

import { parseDuration } from "../../base/units/time.ts";
import { LABEL_QUEUE_NAME } from "../../kube/api/kueue.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { isTerminal } from "../../kube/api/pods.ts";
import { DURATION_ANNOTATION } from "../../kube/api/well-known.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { isWorkload, managedBy } from "../../kube/rules/workload-kinds.ts";
import { addProblem, type Place } from "../shape.ts";

const NAMED_MAX = 3;

/** `place` is the location of `spec` in the scenario file. */
export function checkRunTimes(objects: readonly KubernetesObject[], place: Place, problems: Problems): void {
  const warn = (found: readonly KubernetesObject[], text: string): void => {
    if (found.length === 0) return;
    addProblem(
      place,
      ["workload"],
      { message: `${namesOf(found)}: ${text}`, warning: "completedInput" },
      problems,
    );
  };
  warn(
    objects.filter((object) => runsToCompletion(object) && runTimeOf(object) === undefined),
    `the pods run until the end of the simulation, because no annotation ${DURATION_ANNOTATION} (such as "30s") says how long they take`,
  );
  const annotated = objects.filter((object) => runTimeOf(object) !== undefined);
  warn(
    annotated.filter((object) => parseDuration(runTimeOf(object) ?? "") === undefined),
    `the annotation ${DURATION_ANNOTATION} is ignored, because it is not a duration such as "30s"`,
  );
  warn(
    annotated.filter((object) => isWorkload(object) && managedBy("Job", object) === undefined),
    `the annotation ${DURATION_ANNOTATION} is ignored, because it applies only to Jobs, CronJobs and Pods`,
  );
}

/** Whether the object is an unfinished Job, or an unfinished bare pod that is not restarted when it succeeds. */
function runsToCompletion(object: KubernetesObject): boolean {
  if (object.kind === "Pod") {
    const isBare = !object.metadata.ownerReferences.some(({ controller }) => controller);
    return isBare && object.spec.restartPolicy !== "Always" && !isTerminal(object.status);
  }
  const job = managedBy("Job", object);
  return (
    job !== undefined &&
    job.status.finished === undefined &&
    (!job.suspend || job.metadata.labels[LABEL_QUEUE_NAME] !== undefined)
  );
}

export function runTimeOf(object: KubernetesObject): string | undefined {
  const ofTemplate = isWorkload(object) ? object.template.annotations[DURATION_ANNOTATION] : undefined;
  return ofTemplate ?? object.metadata.annotations[DURATION_ANNOTATION];
}

function namesOf(objects: readonly KubernetesObject[]): string {
  const names = objects
    .slice(0, NAMED_MAX)
    .map(({ kind, metadata }) => `${kind} ${metadata.namespace}/${metadata.name}`);
  const more = objects.length - names.length;
  return more === 0 ? names.join(", ") : `${names.join(", ")} and ${more} more`;
}
