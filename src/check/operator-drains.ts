/**
 * Some operators keep their pods from stopping too early in a way that the simulation lacks. An upgrade then seems to
 * be blocked, or to stop the members before the others can spare them.
 */
import type { Model } from "../cluster/model/model.ts";
import type { PodDisruptionBudget } from "../kube/api/disruptions.ts";
import type { KubernetesObject } from "../kube/api/objects.ts";
import { isWorkload, subjectOf } from "../kube/rules/workload-kinds.ts";
import { KNOWN_PRODUCTS } from "../products/known-products.ts";

const QUORUM_HOOKS = KNOWN_PRODUCTS.operators.flatMap(({ quorumHook }) => quorumHook ?? []);

/**
 * Operators such as CloudNativePG protect the primary with a budget that allows no disruption, and switch over when
 * its node is cordoned. The simulation has no such switchover, so the budget would seem to block every drain.
 */
export function isSwitchoverBudget(object: KubernetesObject, model: Model): boolean {
  return object.kind === "PodDisruptionBudget" && switchedOver(object, model).length > 0;
}

/** Returns the workloads whose evicted pods wait for the other members, although no budget in a trial says so. */
export function selfProtectingWorkloads(model: Model): string[] {
  const names = model.objects.flatMap((object) => {
    if (object.kind === "PodDisruptionBudget") return keepsPrimary(object) ? switchedOver(object, model) : [];
    return waitsForQuorum(object) ? subjectOf(object) : [];
  });
  return [...new Set(names)];
}

function switchedOver({ selector, metadata }: PodDisruptionBudget, { applications = [] }: Model): string[] {
  const values = Object.values(selector?.matchLabels ?? {});
  if (!values.includes("primary") && !values.includes("master")) return [];
  return applications
    .filter(
      ({ name, election, members }) =>
        election !== "none" &&
        members.some(({ replicas }) => replicas > 1) &&
        values.some((value) => name.endsWith(`/${metadata.namespace}/${value}`)),
    )
    .flatMap(({ members }) => members.map(({ workload }) => workload));
}

/** Zalando's operator switches its budget off with `minAvailable: 0`. */
function keepsPrimary({ minAvailable }: PodDisruptionBudget): boolean {
  return minAvailable !== undefined && "absolute" in minAvailable && minAvailable.absolute > 0;
}

function waitsForQuorum(object: KubernetesObject): boolean {
  if (!isWorkload(object)) return false;
  const { labels, spec } = object.template;
  return QUORUM_HOOKS.some((hook) => {
    const hasLabels = Object.entries(hook.labels).every(([key, value]) => labels[key] === value);
    return spec.containers.some(
      ({ preStop }) =>
        preStop?.type === "exec" && (hasLabels || preStop.command.join(" ").includes(hook.command)),
    );
  });
}
