/**
 * What each provider does with its nodes by default. None of this was measured on a cloud: each value is read from the
 * page or the source file that it names, or it is an estimate from what that page says.
 */
import { HOUR, MINUTE, type Micros, SECOND } from "../../base/units/time.ts";
import type { Labels } from "../api/metadata.ts";

export const PROVIDER_NAMES = [
  "self-managed",
  "eks",
  "karpenter",
  "eks-auto-mode",
  "fargate",
  "gke",
  "gke-autopilot",
  "aks",
] as const;

export type ProviderName = (typeof PROVIDER_NAMES)[number];

interface Sourced {
  readonly source: string;
  /** Set if the source describes the step, but gives no value. */
  readonly isEstimate?: true;
}

export interface Timer extends Sourced {
  readonly us: Micros;
}

export interface NodeRepair {
  /** `restart` boots the same machine. `replace` terminates it, so that its Node is deleted, and starts another. */
  readonly action: "restart" | "replace";
  readonly after: Timer;
  /** Set if `after` starts when the Node becomes NotReady, and not when the machine fails. */
  readonly startsAtNotReady?: true;
}

export interface NodeUpgrade {
  /** Whether new nodes take the pods. Otherwise each node is drained and rebooted. */
  readonly surge: boolean;
  /** Set if a new node is launched for the evicted pods. Otherwise it is Ready when the drain begins. */
  readonly launch?: Timer;
  /** Set if the new node need not be in the zone of the node that is drained. */
  readonly mayChangeZone?: true;
  /** Set if all old nodes of a pool are cordoned before the first drain, so that no pod is evicted twice. */
  readonly cordonsPool?: true;
  /** Set if a pod with `karpenter.sh/do-not-disrupt` is not evicted (IsEvictable in Karpenter's pkg/utils/pod). */
  readonly honoursDoNotDisrupt?: true;
  /** How many nodes of a pool drain at once: a percentage of them, rounded up and at most `max`, or a whole zone. */
  readonly atOnce: Sourced &
    ({ readonly percent: number; readonly max?: number } | { readonly nodes: number | "zone" });
  /** Set if nodes expire. Those that were launched together then drain together, whatever `atOnce` says. */
  readonly expires?: true;
  /** The shortest time from the end of a drain to the start of the next one. */
  readonly gap: Timer;
  /** Without a limit, a drain waits indefinitely. `fail` ends the upgrade, and `force` deletes the remaining pods. */
  readonly drainLimit?: Timer & { readonly action: "fail" | "force" };
}

export interface SpotNodes {
  /** Any one of these labels marks a spot node. */
  readonly labels: Labels;
  readonly notice: Timer;
}

export interface Provider {
  /** The name in sentences. */
  readonly title: string;
  /** Whether a node is launched for any Pending pod, so that spare capacity does not matter. */
  readonly followsPods: boolean;
  /** The label of its nodes, if they can share a cluster with those of another provider. No value means any. */
  readonly nodeLabel?: { readonly key: string; readonly value?: string };
  /** Without it, a failed node stays down until a person repairs it. */
  readonly repair?: NodeRepair;
  readonly upgrade: NodeUpgrade;
  readonly spot?: SpotNodes;
}

const EKS_GUIDE = "docs.aws.amazon.com/eks/latest/userguide";
const EKS_UPDATES = `${EKS_GUIDE}/managed-node-update-behavior.html`;
const FARGATE_PATCHING = `${EKS_GUIDE}/fargate-pod-patching.html`;
const KARPENTER_DISRUPTION = "karpenter.sh/docs/concepts/disruption";
const GKE_CONCEPTS = "cloud.google.com/kubernetes-engine/docs/concepts";
const GKE_UPGRADES = `${GKE_CONCEPTS}/node-pool-upgrade-strategies`;
const AKS_UPGRADES = "learn.microsoft.com/azure/aks/upgrade-aks-node-pools-rolling";
const KUBEADM_UPGRADES = "kubernetes.io/docs/tasks/administer-cluster/kubeadm/upgrading-linux-nodes";

const EC2_SPOT_NOTICE: Timer = {
  us: 2 * MINUTE,
  source: "docs.aws.amazon.com/AWSEC2/latest/UserGuide/spot-instance-termination-notices.html",
};

/** The replacement of drifted nodes. A NodePool's own budgets take the place of `atOnce`. */
const KARPENTER_UPGRADE: NodeUpgrade = {
  honoursDoNotDisrupt: true,
  expires: true,
  surge: true,
  atOnce: { percent: 10, source: KARPENTER_DISRUPTION },
  // The controller's polling period. The termination of the old instance can add to it.
  gap: {
    us: 10 * SECOND,
    source: "kubernetes-sigs/karpenter, pkg/controllers/disruption/controller.go",
    isEstimate: true,
  },
};

const KARPENTER_SPOT: SpotNodes = {
  labels: { "karpenter.sh/capacity-type": "spot" },
  notice: EC2_SPOT_NOTICE,
};

const GKE: Provider = {
  title: "GKE",
  followsPods: false,
  // Compute Engine restarts an unresponsive VM before node auto-repair, which waits for about 10 minutes, acts.
  repair: {
    action: "restart",
    after: { us: 330 * SECOND, source: "cloud.google.com/compute/docs/instances/setting-vm-host-options" },
  },
  upgrade: {
    surge: true,
    atOnce: { nodes: 1, source: GKE_UPGRADES },
    // The old VM is deleted, and the next surge node is created and registers.
    gap: { us: MINUTE, source: GKE_UPGRADES, isEstimate: true },
    drainLimit: { us: HOUR, action: "force", source: GKE_UPGRADES },
  },
  spot: {
    labels: { "cloud.google.com/gke-spot": "true", "cloud.google.com/gke-preemptible": "true" },
    // The VM gets 30 s, of which the kubelet gives 15 s to ordinary pods.
    notice: { us: 15 * SECOND, source: `${GKE_CONCEPTS}/spot-vms` },
  },
};

export const PROVIDERS: Readonly<Record<ProviderName, Provider>> = {
  "self-managed": {
    title: "a self-managed cluster",
    followsPods: false,
    upgrade: {
      surge: false,
      atOnce: { nodes: 1, source: KUBEADM_UPGRADES },
      // Nothing makes a script wait between two drains. On a real control plane, they followed each other this fast.
      gap: { us: 6 * SECOND, source: KUBEADM_UPGRADES, isEstimate: true },
    },
  },
  eks: {
    title: "EKS",
    followsPods: false,
    // The Auto Scaling group replaces an instance that has failed its status checks for "a few minutes".
    repair: {
      action: "replace",
      after: {
        us: 5 * MINUTE,
        source: "docs.aws.amazon.com/autoscaling/ec2/userguide/ec2-auto-scaling-health-checks.html",
        isEstimate: true,
      },
    },
    upgrade: {
      surge: true,
      cordonsPool: true,
      atOnce: { nodes: 1, source: EKS_UPDATES },
      gap: { us: MINUTE, source: EKS_UPDATES },
      drainLimit: { us: 15 * MINUTE, action: "fail", source: EKS_UPDATES },
    },
    spot: {
      // eksctl's bootstrap script writes the second label on the nodes of a self-managed group.
      labels: { "eks.amazonaws.com/capacityType": "SPOT", "node-lifecycle": "spot" },
      notice: EC2_SPOT_NOTICE,
    },
  },
  karpenter: {
    title: "Karpenter",
    followsPods: true,
    nodeLabel: { key: "karpenter.sh/nodepool" },
    // It polls EC2's status checks every minute, and acts after 120 s. The checks and the drain add to that.
    repair: {
      action: "replace",
      after: {
        us: 5 * MINUTE,
        source: "aws/karpenter-provider-aws, pkg/providers/instancestatus",
        isEstimate: true,
      },
    },
    upgrade: KARPENTER_UPGRADE,
    spot: KARPENTER_SPOT,
  },
  "eks-auto-mode": {
    title: "EKS Auto Mode",
    followsPods: true,
    nodeLabel: { key: "eks.amazonaws.com/compute-type", value: "auto" },
    repair: {
      action: "replace",
      after: { us: 30 * MINUTE, source: `${EKS_GUIDE}/node-repair.html` },
      startsAtNotReady: true,
    },
    upgrade: {
      ...KARPENTER_UPGRADE,
      // The default `terminationGracePeriod` of its NodeClaims.
      drainLimit: { us: 24 * HOUR, action: "force", source: `${EKS_GUIDE}/create-node-pool.html` },
    },
    spot: KARPENTER_SPOT,
  },
  fargate: {
    title: "Fargate",
    followsPods: true,
    nodeLabel: { key: "eks.amazonaws.com/compute-type", value: "fargate" },
    // AWS gives no time, so this is the one of its node groups.
    repair: {
      action: "replace",
      after: { us: 5 * MINUTE, source: `${EKS_GUIDE}/fargate.html`, isEstimate: true },
    },
    upgrade: {
      surge: true,
      launch: { us: MINUTE, source: `${EKS_GUIDE}/fargate.html`, isEstimate: true },
      atOnce: { nodes: "zone", source: FARGATE_PATCHING },
      gap: { us: 5 * MINUTE, source: FARGATE_PATCHING, isEstimate: true },
      // The date depends on the urgency of the patch. In the page's example, it is three days after the eviction failed.
      drainLimit: { us: 72 * HOUR, action: "force", source: FARGATE_PATCHING, isEstimate: true },
    },
  },
  gke: GKE,
  "gke-autopilot": {
    ...GKE,
    title: "GKE Autopilot",
    followsPods: true,
    upgrade: {
      ...GKE.upgrade,
      // The page gives only the maximum, and says that the number depends on the size of the pool.
      atOnce: {
        percent: 10,
        max: 20,
        source: `${GKE_CONCEPTS}/cluster-upgrades-autopilot`,
        isEstimate: true,
      },
    },
  },
  aks: {
    title: "AKS",
    followsPods: false,
    // A reboot is the first of three attempts, which can take an hour together.
    repair: {
      action: "restart",
      after: { us: 5 * MINUTE, source: "learn.microsoft.com/azure/aks/node-auto-repair" },
      startsAtNotReady: true,
    },
    upgrade: {
      surge: true,
      mayChangeZone: true,
      // The default of `maxSurge` in the API. The page on rolling upgrades gives 1, and recommends 33%.
      atOnce: {
        percent: 10,
        source: "learn.microsoft.com/javascript/api/@azure/arm-containerservice/agentpoolupgradesettings",
      },
      // The drained node is reimaged, and is the surge node of the next drain. The soak time is 0.
      gap: { us: 2 * MINUTE, source: AKS_UPGRADES, isEstimate: true },
      drainLimit: { us: 30 * MINUTE, action: "fail", source: AKS_UPGRADES },
    },
    spot: {
      labels: { "kubernetes.azure.com/scalesetpriority": "spot" },
      notice: { us: 30 * SECOND, source: "learn.microsoft.com/azure/virtual-machines/spot-vms" },
    },
  },
};
