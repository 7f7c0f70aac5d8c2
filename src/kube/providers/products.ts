/** Recognises managed services and distributions of Kubernetes by their Node objects. */
import type { Labels } from "../api/metadata.ts";
import type { Node } from "../api/nodes.ts";
import type { ProviderName } from "./table.ts";

const ROLE = "node-role.kubernetes.io/";
/** kubeadm used `master` before 1.20 and OpenShift still does. RKE 1 writes `controlplane`. */
const CONTROL_PLANE_ROLES = ["control-plane", "master", "controlplane"];

export interface Product {
  readonly name: string;
  readonly isManaged?: true;
  /** Its entry in the table of providers, if it is managed and has one. */
  readonly provider?: ProviderName;
  /** The prefixes of node labels that only this product sets. */
  readonly labels?: readonly string[];
  /** Text in `kubeletVersion`, `osImage` or `providerID` that only this product writes. */
  readonly marks?: readonly (string | RegExp)[];
}

const PRODUCTS: readonly Product[] = [
  {
    name: "EKS",
    isManaged: true,
    provider: "eks",
    labels: ["eks.amazonaws.com/", "alpha.eksctl.io/"],
    marks: ["-eks-"],
  },
  {
    name: "GKE",
    isManaged: true,
    provider: "gke",
    labels: ["cloud.google.com/gke-"],
    // The providerID is gce://PROJECT/ZONE/INSTANCE, and any project can be named gke-something.
    marks: ["-gke.", /^gce:\/\/[^/]+\/[^/]+\/gke-/],
  },
  {
    name: "AKS",
    isManaged: true,
    provider: "aks",
    labels: ["kubernetes.azure.com/"],
    marks: ["/virtualMachineScaleSets/aks-"],
  },
  { name: "DOKS", isManaged: true, labels: ["doks.digitalocean.com/"] },
  { name: "LKE", isManaged: true, labels: ["lke.linode.com/"] },
  { name: "OKE", isManaged: true, labels: ["oke.oraclecloud.com/"] },
  { name: "Kapsule", isManaged: true, labels: ["k8s.scaleway.com/"] },
  { name: "IKS", isManaged: true, labels: ["ibm-cloud.kubernetes.io/"], marks: ["+IKS"] },
  { name: "ACK", isManaged: true, labels: ["alibabacloud.com/nodepool-id"], marks: ["-aliyun."] },
  { name: "Gardener", isManaged: true, labels: ["worker.gardener.cloud/"] },
  { name: "k3s", marks: ["+k3s", "k3s://"] },
  { name: "RKE2", marks: ["+rke2", "rke2://"] },
  { name: "Talos", marks: ["Talos ("] },
  { name: "OpenShift", labels: ["node.openshift.io/"] },
];

export function productOf(nodes: readonly Node[]): Product | undefined {
  return PRODUCTS.find((product) =>
    nodes.some((node) => hasMark(product, node) || hasLabel(product, node.metadata.labels)),
  );
}

export function productOfLabels(labels: Labels): Product | undefined {
  return PRODUCTS.find((product) => hasLabel(product, labels));
}

/** Red Hat OpenShift on IBM Cloud gives its workers the master role, although IBM runs the control plane. */
export function controlPlaneNodes(nodes: readonly Node[]): string[] {
  const servers = namesWithRole(nodes, CONTROL_PLANE_ROLES);
  return servers.length > 0 && productOf(nodes)?.name === "IKS" ? [] : servers;
}

export function namesWithRole(nodes: readonly Node[], roles: readonly string[]): string[] {
  return nodes
    .filter(({ metadata: { labels } }) => roles.some((role) => (labels[ROLE + role] ?? "false") !== "false"))
    .map(({ metadata }) => metadata.name);
}

function hasMark({ marks = [] }: Product, node: Node): boolean {
  return [node.kubeletVersion, node.osImage, node.providerId].some((text = "") =>
    marks.some((mark) => (typeof mark === "string" ? text.includes(mark) : mark.test(text))),
  );
}

function hasLabel({ labels: prefixes = [] }: Product, labels: Labels): boolean {
  return Object.keys(labels).some((key) => prefixes.some((prefix) => key.startsWith(prefix)));
}
