/**
 * Finds the evidence that a workload is a controller of Kubernetes objects.
 *
 * The name is not enough, because an application can be called `order-controller`. Nor is a ServiceAccount, which gives many
 * applications their cloud identity. A controller watches objects and changes some, so a role must allow it both. A snapshot
 * often lacks the roles, but still shows the namespace, the image and the name.
 */

import { listAt, textAt, valueAt } from "../../base/units/plain-data.ts";
import type { PodSpec } from "../../kube/api/pods.ts";
import type { Field } from "../../kube/read/field.ts";

const CONTROLLER_NAMESPACE = /^kube-system$|^openshift-|(?:^|-)operators?(?:-system)?$/;
const KUBERNETES_IMAGE = /^(?:registry\.k8s\.io|k8s\.gcr\.io)\//;
/** Kubebuilder and the Operator SDK generate the first name. Unlike `controller`, the second is rare among applications. */
const CONTROLLER_NAME = /(?:^|-)(?:controller-manager|operator)$/;
const WRITE_VERBS: readonly unknown[] = ["create", "update", "patch", "delete"];

interface ObjectName {
  readonly namespace: string;
  readonly name: string;
}

export function isKnownController({ namespace, name }: ObjectName, { containers }: PodSpec): boolean {
  return (
    CONTROLLER_NAMESPACE.test(namespace) ||
    CONTROLLER_NAME.test(name) ||
    containers.some(({ image }) => KUBERNETES_IMAGE.test(image))
  );
}

/** Whether the roles that are bound to the ServiceAccount let it watch objects and change objects. */
export function hasControllerRoles(account: ObjectName, manifests: readonly Field[]): boolean {
  const all = manifests.map(({ value }) => value);
  const verbs = all
    .filter((manifest) => bindsAccount(manifest, account))
    .flatMap((binding) => verbsOfRole(valueAt(binding, ["roleRef"]), all));
  return verbs.includes("*") || (verbs.includes("watch") && verbs.some((verb) => WRITE_VERBS.includes(verb)));
}

function bindsAccount(manifest: unknown, { namespace, name }: ObjectName): boolean {
  const kind = textAt(manifest, "kind");
  if (kind !== "RoleBinding" && kind !== "ClusterRoleBinding") return false;
  // A workload whose manifest leaves the namespace to the installation is read as one of `default`.
  const isInNamespace = (subject: unknown): boolean =>
    namespace === "default" || (valueAt(subject, ["namespace"]) ?? namespace) === namespace;
  return listAt(manifest, "subjects").some(
    (subject) =>
      textAt(subject, "kind") === "ServiceAccount" &&
      textAt(subject, "name") === name &&
      isInNamespace(subject),
  );
}

function verbsOfRole(reference: unknown, manifests: readonly unknown[]): unknown[] {
  const [kind, name] = [textAt(reference, "kind"), textAt(reference, "name")];
  if (kind === "ClusterRole" && name === "cluster-admin") return ["*"];
  return manifests
    .filter((manifest) => textAt(manifest, "kind") === kind && textAt(manifest, "metadata", "name") === name)
    .flatMap((role) => listAt(role, "rules"))
    .filter((rule) => !isForLeaderElection(rule))
    .flatMap((rule) => listAt(rule, "verbs"));
}

/** Applications elect leaders too, and hold the lock in one of these. */
function isForLeaderElection(rule: unknown): boolean {
  return listAt(rule, "resources").every((resource) =>
    ["leases", "configmaps", "events"].includes(String(resource)),
  );
}
