/** Finds the weaknesses that the manifests show by themselves, and that no trial would. */
import type { Omission } from "../../base/problem.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { PodIndex } from "../../kube/rules/pod-index.ts";
import { serviceClients } from "../../kube/rules/service-clients.ts";
import { controllerOf } from "../../kube/rules/snapshot/controllers.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { CheckedCluster } from "../cluster.ts";
import type { Grouping } from "../groups.ts";
import { detectAll, RULES } from "../rules/list.ts";
import { isAfterSlowStart } from "../timings/conditions.ts";
import type { Defect, Symptom } from "../trials/types.ts";

/** `simulated` are the symptoms of the trials. A budget that one of them already blames is not reported again. */
export function inspectManifests(
  { facts: { objects, given, isSnapshot }, fields }: CheckedCluster,
  { backends }: Grouping,
  simulated: readonly Symptom[],
  unread: readonly Omission[] = [],
): Defect[] {
  const index = new PodIndex(objects);
  const clients = serviceClients(objects);
  const services = objects.filter((object) => object.kind === "Service");
  const clientsOf = ({ metadata }: KubernetesObject) => clients.get(`${metadata.namespace}/${metadata.name}`);
  const blamed = new Set(
    simulated.flatMap((one) => (RULES[one.rule].isStall || isAfterSlowStart(one) ? [] : (one.object ?? []))),
  );
  const derived = new Set(
    [...fields].flatMap(([object, field]) => (field.isDerived ? subjectOf(object) : [])),
  );
  const budgets = objects
    .filter((object) => object.kind === "PodDisruptionBudget")
    // An operator chooses the budgets that it creates.
    .filter((one) => controllerOf(one.metadata) === undefined && !derived.has(subjectOf(one)))
    .filter((one) => !blamed.has(subjectOf(one)));
  const used = services
    .filter((one) => ["outside", "inCluster"].includes(clientsOf(one) ?? ""))
    .map(subjectOf);
  const withService = (defect: Defect): Defect => {
    const service =
      defect.service ?? used.find((name) => backends.get(name)?.includes(defect.workloads[0] ?? ""));
    return service === undefined ? defect : { ...defect, service };
  };
  const lacksSources = unread.some(({ type, affectsVerdict }) => type === "source" && affectsVerdict);
  const inspection = { objects, given, isSnapshot, index, services, clientsOf, budgets, lacksSources };
  return detectAll(({ inManifests }) => inManifests?.(inspection)).map(withService);
}

/** An outage that a budget allows only after a slow start belongs to the budget's defect, which is certain. */
export function underDefect(symptom: Symptom, defects: readonly Defect[]): Symptom | Defect {
  const defect =
    symptom.rule === "drain-outage" &&
    defects.find(({ rule, object }) => rule === "budget-allows-all" && object === symptom.object);
  return defect ? { ...symptom, rule: defect.rule, object: defect.object, replay: undefined } : symptom;
}
