/**
 * Decides whether a pod that is created with spec.nodeName runs. No scheduler sees such a pod, but the kubelet of its node
 * checks it with some of the scheduler's filters (pkg/kubelet/lifecycle/predicate.go). The checks therefore take the form
 * of a scheduling framework, which every question about a snapshot can use in place of the pod's profile.
 *
 * Device claims, sysctls and `supplementalGroupsPolicy` are skipped, and a critical pod evicts by priority instead of
 * QoS class.
 */
import { podLevelReason } from "../base/metrics/pending-reasons.ts";
import type { Node } from "../kube/api/nodes.ts";
import type { Pod } from "../kube/api/pods.ts";
import { isAssumedProvisioner } from "../kube/api/provisioners.ts";
import { qosClassOf } from "../kube/api/qos.ts";
import { isTolerated } from "../kube/api/tolerations.ts";
import { CRITICAL_PRIORITY, LABEL_OS, NODE_PRESSURE_TAINTS } from "../kube/api/well-known.ts";
import { DEFAULT_NODE_RESOURCES_FIT_ARGS } from "../policies/args.ts";
import type { SchedulerCache } from "../policies/framework/cache.ts";
import {
  type Decision,
  isLackOfResources,
  type Rejection,
  unresolvable,
} from "../policies/framework/decision.ts";
import { type FrameworkContext, SchedulingFramework } from "../policies/framework/framework.ts";
import { Nominator } from "../policies/framework/nominator.ts";
import type { PluginFactory } from "../policies/framework/plugin.ts";
import type { PodInfo } from "../policies/framework/pod-info.ts";
import type { ProfileSpec } from "../policies/framework/profile-spec.ts";
import { claimNameOf } from "../policies/framework/volumes.ts";
import { defaultProfile } from "../policies/profiles.ts";
import { registryWith } from "../policies/registry.ts";
import { isNodeDown } from "./nodes.ts";

/** The kubelet does not run the last two filters, but a pod that fails them cannot mount its volumes. */
const FILTERS = [
  "NodeName",
  "Kubelet",
  "NodeResourcesFit",
  "NodeAffinity",
  "NodePorts",
  "TaintToleration",
  "NodeDeclaredFeatures",
  "VolumeBinding",
  "VolumeZone",
];

interface AdmissionContext extends Pick<FrameworkContext, "cache" | "streams"> {
  readonly node: (name: string) => Node | undefined;
  readonly pod: (info: PodInfo) => Pod | undefined;
}

export class KubeletAdmission extends SchedulingFramework {
  readonly #cache: SchedulerCache;

  /** `ignoredResources` are the extended resources that the node lacks (removeMissingExtendedResources). */
  constructor(
    scheduler: ProfileSpec | undefined,
    ignoredResources: readonly string[],
    context: AdmissionContext,
  ) {
    const profile = defaultProfile("kubelet", scheduler?.kubernetesVersion);
    const postFilter = scheduler?.plugins.some((plugin) => plugin.postFilter) === true;
    const plugins = [...FILTERS, "DefaultPreemption"]
      .filter((name) => name === "Kubelet" || profile.plugins.some((plugin) => plugin.name === name))
      .map((name) => ({ name, scoreWeight: 0, filter: true, postFilter }));
    super(
      {
        ...profile,
        plugins,
        args: { NodeResourcesFit: { ...DEFAULT_NODE_RESOURCES_FIT_ARGS, ignoredResources } },
      },
      registryWith([ownChecks(context)]),
      // A kubelet knows neither the scheduler's nominations nor disruption budgets.
      { ...context, nominator: new Nominator(), podDisruptionBudgets: () => [], referenceScan: true },
    );
    this.#cache = context.cache;
  }

  override schedule(pod: PodInfo): Decision {
    const decision = super.schedule(pod);
    if (decision.kind === "scheduled") return decision;
    const { nodeName = "", priority } = pod.shape;
    const node = this.#cache.nodeByName(nodeName);
    const rejection = node < 0 ? undefined : this.check(pod, node);
    const message = `spec.nodeName bypasses the scheduler, and ${refusalText(nodeName, rejection)}`;
    // The kubelet evicts pods only for a critical pod that lacks nothing but resources (preemption/preemption.go).
    const evicts =
      priority >= CRITICAL_PRIORITY && new Map(super.allRejections(pod)).get(node)?.every(isLackOfResources);
    const reasons = podLevelReason("nodeName", message);
    return { ...decision, message, reasons, preemption: evicts ? decision.preemption : undefined };
  }

  /** What keeps the pod from other nodes is of no interest. */
  override *allRejections(): Generator<never> {}
}

function refusalText(node: string, rejection: Rejection | undefined): string {
  if (rejection === undefined) return `the node ${node} does not exist`;
  const reasons = rejection.reasons.join(", ");
  return /^Volume|^NodeReady$/.test(rejection.plugin)
    ? `the pod cannot start on ${node}: ${reasons}`
    : `the kubelet of ${node} rejects the pod: ${reasons}`;
}

function ownChecks({ cache, node: nodeNamed, pod: podOf }: AdmissionContext): PluginFactory {
  const rejection = (plugin: string, reason: string) => unresolvable(plugin, { code: "nodeName", reason });
  const filter = (_: unknown, info: PodInfo, id: number): Rejection | undefined => {
    const node = nodeNamed(cache.node(id).name);
    if (node === undefined || isNodeDown(node)) return rejection("NodeReady", "the node is not Ready");
    const pod = podOf(info);
    const reason = pod && (pressureRefusal(pod, node) ?? osRefusal(pod, node));
    if (reason !== undefined) return rejection("Kubelet", reason);
    const claim = claimAwaitingScheduler(info, cache);
    return claim === undefined
      ? undefined
      : rejection("VolumeBinding", `only the scheduler binds the claim ${claim} (WaitForFirstConsumer)`);
  };
  return {
    name: "Kubelet",
    description: "The checks that no filter of the scheduler makes.",
    origin: "kubernetes",
    create: () => ({ name: "Kubelet", dependsOn: "cluster", filter }),
  };
}

/** Follows Admit in pkg/kubelet/eviction/eviction_manager.go. */
function pressureRefusal({ spec }: Pod, { taints }: Node): string | undefined {
  if ((spec.priority ?? 0) >= CRITICAL_PRIORITY) return undefined;
  for (const [condition, key] of Object.entries(NODE_PRESSURE_TAINTS)) {
    const taint = taints.find((one) => one.key === key);
    if (taint === undefined) continue;
    if (
      condition !== "MemoryPressure" ||
      (qosClassOf(spec) === "BestEffort" && !isTolerated(spec.tolerations, taint))
    )
      return `the node has the condition ${condition}`;
  }
  return undefined;
}

function osRefusal({ metadata, spec }: Pod, node: Node): string | undefined {
  const os = node.metadata.labels[LABEL_OS] ?? "linux";
  const other = [metadata.labels[LABEL_OS], spec.os].find((wanted = os) => wanted !== os);
  return other && `the pod is for ${other}, but the node runs ${os}`;
}

function claimAwaitingScheduler({ shape, name }: PodInfo, { volumes }: SchedulerCache): string | undefined {
  return shape.volumes
    .flatMap((volume) => (volume.kind === "disk" ? [] : claimNameOf(volume, name)))
    .find((claimName) => {
      const claim = volumes?.claim(shape.namespace, claimName);
      if (claim === undefined || claim.spec.volumeName) return false;
      const storageClass = volumes?.storageClass(claim.spec.storageClassName ?? "");
      // The binding mode of an assumed class is not known.
      return (
        storageClass?.volumeBindingMode === "WaitForFirstConsumer" &&
        !isAssumedProvisioner(storageClass.provisioner) &&
        volumes?.volumesKeptFor(shape.namespace, claimName).length === 0
      );
    });
}
