/**
 * What a node of a machine type offers to pods, after its provider's reservations.
 *
 * EKS: awslabs/amazon-eks-ami, nodeadm/internal/kubelet/config.go.
 * GKE: cloud.google.com/kubernetes-engine/docs/concepts/plan-node-sizes, for node pools created up to 1.36.
 * AKS: learn.microsoft.com/azure/aks/node-resource-reservations, from 1.29.
 */
import type { MachineType, Provider } from "./catalogue.ts";

export const LABEL_INSTANCE_TYPE = "node.kubernetes.io/instance-type";

export interface NodeSettings {
  /** The kubelet's pod limit, on which the memory reservation of EKS and AKS depends. */
  readonly maxPods?: number | undefined;
  readonly diskGiB?: number | undefined;
}

/** Returns the node's status.allocatable, as Kubernetes quantities. */
export function allocatableOf(type: MachineType, settings: NodeSettings = {}): Record<string, string> {
  const rules = RESERVATIONS[type.provider];
  const { maxPods = type.maxPods, diskGiB = rules.defaultDiskGiB } = settings;
  const visibleMiB = type.memoryMiB - Math.ceil(type.memoryMiB * VM_OVERHEAD);
  const memoryMiB = visibleMiB - rules.memoryMiB(type, maxPods) - EVICTION_MIB;
  const storageGiB = diskGiB * (1 - DISK_EVICTION) - rules.diskGiB(diskGiB);
  return {
    cpu: `${type.vcpus * 1000 - rules.cpuMilli(type)}m`,
    memory: `${Math.max(0, Math.floor(memoryMiB))}Mi`,
    "ephemeral-storage": `${Math.max(0, Math.floor(storageGiB))}Gi`,
    pods: String(maxPods),
    ...(type.gpus === 0 ? {} : { "nvidia.com/gpu": String(type.gpus) }),
  };
}

/** Returns the labels that the kubelet and the cloud provider derive from the machine type. */
export function labelsOf({ name, architecture }: MachineType): Record<string, string> {
  return { [LABEL_INSTANCE_TYPE]: name, "kubernetes.io/arch": architecture };
}

/**
 * The fraction of the advertised memory that the hypervisor and the kernel keep. No provider publishes it. This
 * is the cautious estimate that Karpenter uses on AWS and Azure (`--vm-memory-overhead-percent`).
 */
const VM_OVERHEAD = 0.075;
/** The kubelet's hard eviction thresholds, `memory.available` and `nodefs.available`. */
const EVICTION_MIB = 100;
const DISK_EVICTION = 0.1;

interface Reservations {
  readonly cpuMilli: (type: MachineType) => number;
  readonly memoryMiB: (type: MachineType, maxPods: number) => number;
  readonly diskGiB: (diskGiB: number) => number;
  readonly defaultDiskGiB: number;
}

const RESERVATIONS: Readonly<Record<Provider, Reservations>> = {
  eks: {
    cpuMilli: ({ vcpus }) => tiered(vcpus, [1, 1, 2], [60, 10, 5, 2.5]),
    memoryMiB: (_, maxPods) => 255 + 11 * maxPods,
    diskGiB: () => 1,
    defaultDiskGiB: 20,
  },
  gke: {
    cpuMilli: ({ name, vcpus }) =>
      /^e2-(?:micro|small|medium)$/.test(name) ? 1060 : tiered(vcpus, [1, 1, 2], [60, 10, 5, 2.5]),
    memoryMiB: ({ memoryMiB }) =>
      memoryMiB < 1024 ? 255 : tiered(memoryMiB, [4096, 4096, 8192, 114_688], [0.25, 0.2, 0.1, 0.06, 0.02]),
    diskGiB: (diskGiB) => Math.min(0.5 * diskGiB, 6 + 0.35 * diskGiB, 100),
    defaultDiskGiB: 100,
  },
  aks: {
    cpuMilli: ({ vcpus }) => tiered(vcpus, [1, 1, 2], [60, 40, 20, 10]),
    memoryMiB: ({ memoryMiB }, maxPods) => Math.min(20 * maxPods + 50, memoryMiB / 4),
    diskGiB: () => 0,
    defaultDiskGiB: 128,
  },
};

/** Applies each rate to the next `widths` units of the amount, and the last rate to the rest. Rounds down. */
function tiered(amount: number, widths: readonly number[], rates: readonly number[]): number {
  let left = amount;
  let sum = 0;
  for (const [index, rate] of rates.entries()) {
    const part = Math.min(left, widths[index] ?? left);
    sum += part * rate;
    left -= part;
  }
  return Math.floor(sum);
}
