/**
 * Derives from a cluster's Node objects where its control plane runs.
 *
 * Nodes with a control plane role decide first, because self-managed clusters in a cloud carry the same
 * provider IDs as managed ones. The roles follow docs.k3s.io/installation/server-roles and Rancher's "Roles
 * for Nodes in Kubernetes": those distributions label their etcd nodes. kubeadm, Talos and OpenShift have no
 * such label and run etcd on every control plane node by default.
 */
import type { Node } from "../api/nodes.ts";
import { controlPlaneNodes, namesWithRole, type Product, productOf } from "../providers/products.ts";

export type DetectedControlPlane = {
  /** The product's name, such as "EKS" or "k3s", if the nodes reveal it. */
  readonly product?: string;
} & (
  | { readonly kind: "managed" }
  | {
      readonly kind: "stacked";
      /** The nodes that run an API server, a controller manager and a scheduler. */
      readonly nodes: readonly string[];
      /** The nodes that run an etcd member, or `external` if the datastore is outside the cluster. */
      readonly etcd: readonly string[] | "external";
    }
);

/** Returns undefined if the nodes do not tell, as is usual for Node objects that were written by hand. */
export function detectControlPlane(nodes: readonly Node[]): DetectedControlPlane | undefined {
  const product = productOf(nodes);
  const named = product === undefined ? {} : { product: product.name };
  const servers = controlPlaneNodes(nodes);
  if (servers.length > 0)
    return { ...named, kind: "stacked", nodes: servers, etcd: etcdOf(nodes, servers, product) };
  const areRegistered = nodes.some((node) => (node.providerId ?? node.kubeletVersion) !== undefined);
  return product?.isManaged === true || areRegistered ? { ...named, kind: "managed" } : undefined;
}

function etcdOf(
  nodes: readonly Node[],
  servers: readonly string[],
  product: Product | undefined,
): readonly string[] | "external" {
  const members = namesWithRole(nodes, ["etcd"]);
  if (members.length > 0) return members;
  // Without embedded etcd, a single k3s or RKE2 server keeps its data in SQLite on the same node, and several
  // servers share an external database.
  const labelsEtcd = product?.name === "k3s" || product?.name === "RKE2";
  return labelsEtcd && servers.length > 1 ? "external" : servers;
}
