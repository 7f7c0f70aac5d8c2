/**
 * The controller, its webhook, its certificate controller and the agent in each database pod share one image. A reduced copy
 * has no arguments, so they are told apart by the labels of the chart (deploy/charts/mariadb-operator/templates/_helpers.tpl).
 */
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { Workload } from "../../scenario/applications/workloads.ts";

const NAME_LABEL = "app.kubernetes.io/name";

export function isController({ isStateful, labels }: Workload): boolean {
  return !isStateful && !/-(?:webhook|cert-controller)$/.test(labels[NAME_LABEL] ?? "");
}

export function isWebhook(object: KubernetesObject): boolean {
  return (
    object.kind === "Deployment" &&
    (object.template.labels[NAME_LABEL] ?? "").endsWith("-webhook") &&
    object.template.spec.containers.some(({ image }) => /(?:^|\/)mariadb-operator(?:[:@]|$)/.test(image))
  );
}
