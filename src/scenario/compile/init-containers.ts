/** Compiles `workload.initContainers` into a duration for each workload and init container. */

import type { Variate } from "../../base/units/variate.ts";
import type { KubeletModel } from "../../cluster/model/kubelet.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { isSidecar } from "../../kube/api/pods.ts";
import type { Job } from "../../kube/api/workloads.ts";
import { podSpecOf, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { variateUs } from "../scalars.ts";
import type { InitContainerInput } from "../schema/load.ts";
import { addUnknown, placeBelow } from "../shape.ts";
import { type ObjectContext, type ScenarioObjects, workloadsNamed } from "./objects.ts";

/**
 * Returns the duration of each configured init container, or an empty object if the scenario sets none.
 * `jobs` are the Jobs that the CronJobs create.
 */
export function compileInitContainers(
  input: readonly InitContainerInput[],
  loaded: ScenarioObjects,
  jobs: readonly Job[],
  { place, problems }: ObjectContext,
): Pick<KubeletModel, "initContainers"> {
  if (input.length === 0) return {};
  const durations = new Map<string, Variate>();
  for (const [index, { of, container, duration }] of input.entries()) {
    const at = placeBelow(place, "workload", "initContainers", index);
    const workloads = workloadsNamed(of, loaded, at, problems);
    const containers = workloads.flatMap((workload) =>
      initContainersOf(workload).flatMap((name) =>
        [workload, ...runsOf(workload, jobs)].map((run) => ({ name, key: `${subjectOf(run)}/${name}` })),
      ),
    );
    const selected = containers.filter(({ name }) => container === undefined || name === container);
    if (selected.length === 0 && workloads.length > 0) {
      const what = "an init container that is not a sidecar";
      const known = [...new Set(containers.map(({ name }) => name))];
      addUnknown(
        at,
        container === undefined ? ["of"] : ["container"],
        { what, value: container ?? of, known },
        problems,
      );
    }
    for (const { key } of selected) durations.set(key, variateUs(duration));
  }
  return { initContainers: durations };
}

function initContainersOf(object: KubernetesObject): string[] {
  const spec = object.kind === "CronJob" ? object.jobTemplate.template.spec : podSpecOf(object);
  return (spec?.initContainers ?? []).filter((container) => !isSidecar(container)).map(({ name }) => name);
}

/** Returns the Jobs of a CronJob, and nothing for any other object. */
export function runsOf({ kind, metadata }: KubernetesObject, jobs: readonly Job[]): readonly Job[] {
  if (kind !== "CronJob") return [];
  return jobs.filter(
    ({ metadata: { namespace, ownerReferences } }) =>
      namespace === metadata.namespace && ownerReferences.some(({ name }) => name === metadata.name),
  );
}
