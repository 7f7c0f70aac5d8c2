/** Workloads that grow, and how long the nodes last. */

import { unreachable } from "../../base/assert.js";
import type { KubernetesObject, PodSpec, ResourceList } from "../../kube/api/objects.js";
import { isWorkload, withController } from "../../kube/rules/workload-kinds.js";
import type { Answer, Counts, PlanEstate } from "./estate.js";

/**
 * The objects grown by a factor: Deployments, ReplicaSets and Jobs by their pods, StatefulSets by what each pod asks
 * for, since a database grows in size and not in number. DaemonSets grow with the nodes.
 */
export function grown(objects: readonly KubernetesObject[], factor: number): KubernetesObject[] {
  const more = (count: number): number => (count === 0 ? 0 : Math.max(1, Math.round(count * factor)));
  return objects.map((object): KubernetesObject => {
    if (!isWorkload(object)) return object;
    const { controller, workload } = withController(object);
    switch (controller) {
      case "Deployment":
      case "ReplicaSet":
        return { ...workload, replicas: more(workload.replicas) };
      case "Job": {
        const { completions } = workload;
        const all = completions === undefined ? {} : { completions: more(completions) };
        return { ...workload, parallelism: more(workload.parallelism), ...all };
      }
      case "StatefulSet":
        return {
          ...workload,
          template: { ...workload.template, spec: larger(workload.template.spec, factor) },
        };
      case "DaemonSet":
        return workload;
      default:
        return unreachable(controller);
    }
  });
}

function larger(spec: PodSpec, factor: number): PodSpec {
  const amounts = (list: ResourceList): ResourceList =>
    Object.fromEntries(
      // Milli-units are exact enough, and stay what people write.
      Object.entries(list).map(([name, amount]) => [
        name,
        BigInt(Math.ceil((Number(amount) / 1_000_000) * factor - 1e-6)) * 1_000_000n,
      ]),
    );
  return {
    ...spec,
    containers: spec.containers.map((container) => ({
      ...container,
      resources: {
        requests: amounts(container.resources.requests),
        limits: amounts(container.resources.limits),
      },
    })),
  };
}

/** Looked ahead so many months. */
const MONTHS_MAX = 120;

export interface Growth {
  /** Months in a row, from now on, in which everything keeps running. */
  readonly months: number;
  /** Whether it was still so at the end of what was looked at. */
  readonly limited: boolean;
  /** What is missing in the month after. */
  readonly after: Answer | undefined;
}

/** How many months the counts last with a growth of `rate` (0.04: 4 %) a month, compounded. */
export function monthsLeft(estate: PlanEstate, counts: Counts, rate: number): Growth {
  let factor = 1;
  for (let month = 1; month <= MONTHS_MAX; month++) {
    factor *= 1 + rate;
    const after = estate.with({ objects: grown(estate.objects, factor) }).answer(counts);
    if (!after.fits) return { months: month - 1, limited: false, after };
  }
  return { months: MONTHS_MAX, limited: true, after: undefined };
}
