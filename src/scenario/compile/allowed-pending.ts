/** Warns of entries of `allowPending` and `allowPendingIfEvicted` that select no pod. Such an entry can double a plan unnoticed. */
import { namePattern } from "../../base/name-pattern.ts";
import { closestOf } from "../../base/spelling.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { isWorkload, managedBy, podSpecOf, workloadSize } from "../../kube/rules/workload-kinds.ts";
import { nameOf } from "../evidence/service-graph.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { addProblem, type Place } from "../shape.ts";

export function checkAllowedPending(
  { plan, requirements }: ScenarioSpec,
  model: Model,
  place: Place,
  problems: Problems,
): void {
  const entries = [
    { path: ["plan", "allowPending"], values: plan?.allowPending },
    { path: ["plan", "allowPendingIfEvicted"], values: plan?.allowPendingIfEvicted },
    { path: ["requirements", "allowPending"], values: requirements?.allowPending },
  ].flatMap(({ path, values = [] }) => values.map((value, index) => ({ path: [...path, index], value })));
  if (entries.length === 0) return;
  const models = clustersOf(model).map((cluster) => cluster.model);
  const owners = models.flatMap(({ objects }) => objects.filter((object) => podSpecOf(object) !== undefined));
  const arriving = models.flatMap(({ arrivals }) =>
    arrivals.flatMap(({ name, classes }) =>
      classes.flatMap((podClass) => [name, podClass.name].map((prefix) => `${podClass.namespace}/${prefix}`)),
    ),
  );
  const workloads = [...owners.map(nameOf), ...arriving];
  const names = [...workloads, ...owners.flatMap(podNamesOf), ...arriving.map((name) => `${name}-0`)];
  for (const { path, value } of entries) {
    const pattern = namePattern(value);
    if (names.some((name) => pattern.test(name))) continue;
    const message = "this has no effect, because it matches the namespace/name of no workload and no pod";
    const suggestion = workloads.find((name) => name.endsWith(`/${value}`)) ?? closestOf(value, workloads);
    addProblem(place, path, { message, value, suggestion, warning: "noEffect" }, problems);
  }
}

/** Only the pods of a StatefulSet have names that are known in advance. Any other name stands for the generated ones. */
function podNamesOf(object: KubernetesObject): string[] {
  if (!isWorkload(object)) return [];
  if (!managedBy("StatefulSet", object)) return [`${nameOf(object)}-0-0`];
  const length = Math.max(1, workloadSize(object) ?? 1);
  return Array.from({ length }, (_, ordinal) => `${nameOf(object)}-${ordinal}`);
}
