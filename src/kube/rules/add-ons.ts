/** Finds the objects that the cluster's provider manages. It resets them, so a change to one does not last. */
import type { Labels } from "../api/metadata.ts";
import type { KubernetesObject } from "../api/objects.ts";
import { isWorkload, subjectOf } from "./workload-kinds.ts";

/** The add-on manager resets an object in the mode Reconcile, and only recreates one in the mode EnsureExists. */
const MODE = "addonmanager.kubernetes.io/mode";

const ADD_ON_LABELS: readonly (readonly [key: string, value: RegExp])[] = [
  // GKE and AKS (cluster/addons/addon-manager/README.md in kubernetes/kubernetes)
  [MODE, /^Reconcile$/],
  ["kubernetes.azure.com/managedby", /^aks$/i],
  // EKS documents only its field manager, which kubectl hides. In its clusters, CoreDNS and kube-proxy have the first
  // label, and add-ons such as the EBS CSI driver have the second.
  ["eks.amazonaws.com/component", /^(?:coredns|kube-proxy)$/],
  ["app.kubernetes.io/managed-by", /^eks$/i],
];

/** Returns the label that marks each add-on, as `KEY: VALUE`, by its subject. */
export function addOnsOf(objects: readonly KubernetesObject[]): Map<string, string> {
  const addOns = new Map<string, string>();
  for (const object of objects) {
    // The built-in NodePools of EKS Auto Mode have such a label, but run the user's pods.
    if (object.kind === "NodePool") continue;
    // The stand-in for a controller that a snapshot lacks has only the labels of its pods.
    const label = addOnLabel({
      ...(isWorkload(object) && object.template.labels),
      ...object.metadata.labels,
    });
    if (label !== undefined) addOns.set(subjectOf(object), label);
  }
  return addOns;
}

function addOnLabel(labels: Labels): string | undefined {
  if (labels[MODE] === "EnsureExists") return undefined;
  const [key] = ADD_ON_LABELS.find(([key, value]) => value.test(labels[key] ?? "")) ?? [];
  return key === undefined ? undefined : `${key}: ${labels[key]}`;
}
