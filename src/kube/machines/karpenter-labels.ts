/** The labels with which Karpenter's cloud providers describe a machine type, and which NodePools select by. */

import type { Labels } from "../api/metadata.ts";
import { EKS_AUTO_MODE_GROUP } from "../providers/detect.ts";
import { LABEL_INSTANCE_TYPE } from "./allocatable.ts";
import { type MachineType, machineType, type Provider } from "./catalogue.ts";

/** How the labels begin that the providers add to Karpenter's WellKnownLabels. A pod may select them in any NodePool. */
const PROVIDER_LABELS = [
  ...["karpenter.k8s.aws/", "topology.k8s.aws/", "nvidia.com/gpu.present", "karpenter.azure.com/"],
  ...["instance-", "compute-type"].map((name) => `${EKS_AUTO_MODE_GROUP}/${name}`),
  ...["cluster", "mode", "scalesetpriority", "os-sku", "sku-"].map((name) => `kubernetes.azure.com/${name}`),
];

export function isProviderLabel(key: string): boolean {
  return PROVIDER_LABELS.some((start) => key.startsWith(start));
}

/**
 * Returns the provider's labels that follow from the catalogue. A label that the type does not have is
 * undefined. `nodeClassGroup` is the API group of the NodePool's node class.
 */
export function providerLabelsOf(
  type: MachineType,
  nodeClassGroup: string,
): Record<string, string | undefined> {
  const { name, provider, family, size, vcpus, memoryMiB, gpus } = type;
  const shared = {
    cpu: String(vcpus),
    memory: String(memoryMiB),
    "gpu-count": gpus > 0 ? String(gpus) : undefined,
  };
  const prefixed = (prefix: string, labels: Record<string, string | undefined>) =>
    Object.fromEntries(Object.entries(labels).map(([key, value]) => [prefix + key, value]));
  if (provider === "gke") return {};
  if (provider === "aks") {
    const version = /_v([0-9]+)$/.exec(name)?.[1] ?? "1";
    return prefixed("karpenter.azure.com/sku-", { ...shared, name, family: family.slice(0, 1), version });
  }
  // computeRequirements in aws/karpenter-provider-aws, pkg/providers/instancetype.
  const [, category, generation] = /^([a-z]+)([0-9]+)/.exec(family) ?? [];
  const labels = {
    ...shared,
    category,
    generation,
    family,
    size,
    "gpu-manufacturer": gpus > 0 ? "nvidia" : undefined,
  };
  if (nodeClassGroup !== EKS_AUTO_MODE_GROUP) return prefixed("karpenter.k8s.aws/instance-", labels);
  return {
    ...prefixed(`${EKS_AUTO_MODE_GROUP}/instance-`, labels),
    [`${EKS_AUTO_MODE_GROUP}/compute-type`]: "auto",
  };
}

/** Returns the cloud whose machine types a NodePool launches, from the API group of its node class or else from the nodes. */
export function cloudOf(
  nodeClassGroup: string,
  nodes: readonly { readonly labels: Labels }[],
): Provider | undefined {
  if (/aws/.test(nodeClassGroup)) return "eks";
  if (/azure/.test(nodeClassGroup)) return "aks";
  if (/gcp|google/.test(nodeClassGroup)) return "gke";
  return nodes.flatMap(({ labels }) => machineType(labels[LABEL_INSTANCE_TYPE] ?? "") ?? [])[0]?.provider;
}
