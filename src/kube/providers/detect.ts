/** Recognises the provider of a cluster and of each of its nodes. A cluster can mix node groups, Karpenter and Fargate. */
import type { NodePool } from "../api/karpenter.ts";
import type { Labels } from "../api/metadata.ts";
import type { Node } from "../api/nodes.ts";
import { LABEL_COMPUTE_TYPE } from "../api/well-known.ts";
import { controlPlaneNodes, productOf, productOfLabels } from "./products.ts";
import { PROVIDERS, type Provider, type ProviderName, type SpotNodes } from "./table.ts";

/** The API group of the node classes of EKS Auto Mode, which is also the prefix of its labels. */
export const EKS_AUTO_MODE_GROUP = "eks.amazonaws.com";
/** Only Autopilot names its nodes so, which is also how Google's Config Sync recognises it. */
const AUTOPILOT_NODE_PREFIX = "gk3-";

/** The nodes of Auto Mode have Karpenter's label too. */
const BY_LABEL: readonly ProviderName[] = ["eks-auto-mode", "fargate", "karpenter"];
const BY_SPOT_LABEL: readonly ProviderName[] = ["gke", "aks", "eks", "karpenter"];

export interface ProviderEvidence {
  readonly nodes: readonly Node[];
  /** The labels of node groups that have no Node objects, such as those of an eksctl file. */
  readonly groups: readonly Labels[];
  readonly nodePools: readonly NodePool[];
  /** The provider of an eksctl file without node groups. */
  readonly described?: ProviderName | undefined;
}

/**
 * Returns the value for `provider`, which applies to the nodes without a provider's `nodeLabel`. It is undefined if the
 * input does not tell, or if the table lacks the provider.
 */
export function detectProvider({
  nodes,
  groups,
  nodePools,
  described,
}: ProviderEvidence): ProviderName | undefined {
  const labelled = nodes.map(({ metadata }) => labelledProvider(metadata.labels));
  if (nodes.length > 0 && !labelled.includes(undefined)) return labelled[0];
  if (controlPlaneNodes(nodes).length > 0) return "self-managed";
  if (nodes.some(({ metadata }) => metadata.name.startsWith(AUTOPILOT_NODE_PREFIX))) return "gke-autopilot";
  const product = productOf(nodes) ?? groups.map(productOfLabels).find((one) => one !== undefined);
  if (product !== undefined) return product.isManaged ? product.provider : "self-managed";
  if (labelled.some((one) => one !== undefined)) return "self-managed";
  if (nodes.length + groups.length > 0) return undefined;
  const [pool] = nodePools;
  return pool ? providerOfNodePool(pool) : described;
}

/** Returns the provider of a node with these labels, in a cluster whose `provider` is `cluster`. */
export function providerOfNode(labels: Labels, cluster: ProviderName): ProviderName {
  const ofNodeGroup = PROVIDERS[cluster].nodeLabel && productOfLabels(labels)?.provider;
  return labelledProvider(labels) ?? ofNodeGroup ?? cluster;
}

/** Returns the provider that repairs a node with these labels. The repair in Karpenter's entry is that of AWS. */
export function repairerOfNode(labels: Labels, cluster: ProviderName): Provider {
  const name = providerOfNode(labels, cluster);
  return PROVIDERS[(name === "karpenter" && cloudOutsideAws(labels)) || name];
}

/** Returns each provider that one of the nodes has. */
export function providersOfNodes(
  nodes: readonly { readonly labels: Labels }[],
  cluster: ProviderName,
): Provider[] {
  return [...new Set(nodes.map(({ labels }) => PROVIDERS[providerOfNode(labels, cluster)]))];
}

function providerOfNodePool({ nodeClassGroup }: NodePool): ProviderName {
  return nodeClassGroup === EKS_AUTO_MODE_GROUP ? "eks-auto-mode" : "karpenter";
}

/** Returns undefined for an on-demand node. */
export function spotNodesOf(labels: Labels): SpotNodes | undefined {
  const labelled = BY_SPOT_LABEL.find((name) =>
    Object.entries(PROVIDERS[name].spot?.labels ?? {}).some(([key, value]) => labels[key] === value),
  );
  return labelled && PROVIDERS[cloudOutsideAws(labels) ?? labelled].spot;
}

function cloudOutsideAws(labels: Labels): ProviderName | undefined {
  const provider = productOfLabels(labels)?.provider;
  return provider === "eks" ? undefined : provider;
}

function labelledProvider(labels: Labels): ProviderName | undefined {
  // EKS Hybrid Nodes are the customer's own machines.
  if (labels[LABEL_COMPUTE_TYPE] === "hybrid") return "self-managed";
  return BY_LABEL.find((name) => {
    const { key = "", value = labels[key] } = PROVIDERS[name].nodeLabel ?? {};
    return value !== undefined && labels[key] === value;
  });
}
