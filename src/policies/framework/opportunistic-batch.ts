/**
 * Opportunistic batching (framework/runtime/batch.go, since v1.35). If consecutive pods look the same to every
 * plugin and only one of them fits on a node, the scheduler scores the nodes for the first pod and gives the
 * following pods the next best nodes without scoring again.
 */
import { type Micros, SECOND } from "../../base/units/time.ts";
import { isAtLeast } from "../../kube/api/version.ts";
import { argsOr, DEFAULT_INTER_POD_AFFINITY_ARGS, DEFAULT_POD_TOPOLOGY_SPREAD_ARGS } from "../args.ts";
import { NodeHeap } from "./node-heap.ts";
import type { PluginFactory } from "./plugin.ts";
import type { PodShape } from "./pod-info.ts";
import type { ProfileSpec } from "./profile-spec.ts";

/** maxBatchAge in batch.go. */
const AGE_MAX_US = SECOND / 2;

/** What each plugin contributes to a pod's signature (SignPod). Undefined means that the pod has no signature. */
const SIGNERS: Readonly<Record<string, (shape: PodShape, profile: ProfileSpec) => unknown>> = {
  NodeName: ({ nodeName }) => nodeName ?? "",
  NodeUnschedulable: ({ tolerations }) => tolerations,
  TaintToleration: ({ tolerations }) => tolerations,
  NodeAffinity: ({ nodeAffinityKey }) => nodeAffinityKey,
  NodePorts: ({ hostPorts }) => [...new Set(hostPorts.map(({ port }) => port))].sort((a, b) => a - b),
  NodeResourcesFit: ({ requests }) => requests,
  NodeResourcesBalancedAllocation: ({ requests }) => requests,
  VolumeRestrictions: ({ volumes }) => volumes,
  NodeVolumeLimits: ({ volumes }) => volumes,
  VolumeBinding: ({ volumes }) => volumes,
  VolumeZone: ({ volumes }) => volumes,
  PodTopologySpread: ({ spreadConstraints }) => (spreadConstraints.length > 0 ? undefined : ""),
  InterPodAffinity: ({ affinityKey, labels }, { args }) => {
    if (affinityKey !== "") return undefined;
    const own = argsOr(args.InterPodAffinity, DEFAULT_INTER_POD_AFFINITY_ARGS);
    return own.ignorePreferredTermsOfExistingPods ? "" : Object.entries(labels).sort();
  },
  ImageLocality: ({ images }) => [...new Set(images)].sort(),
  DynamicResources: ({ resourceClaims }) => (resourceClaims.length > 0 ? undefined : ""),
  NodeDeclaredFeatures: ({ requiredNodeFeatures }) => requiredNodeFeatures,
};

interface Batch {
  readonly signature: string;
  readonly heap: NodeHeap;
  readonly createdUs: Micros;
  /** The last attempt that used the batch, and the node that it chose. */
  attempt: number;
  node: number;
}

export class OpportunisticBatch {
  readonly #profile: ProfileSpec;
  readonly #now: () => Micros;
  readonly #signatures = new WeakMap<PodShape, string | null>();
  #batch: Batch | undefined;

  private constructor(profile: ProfileSpec, now: () => Micros) {
    this.#profile = profile;
    this.#now = now;
  }

  /**
   * Returns undefined if the profile never batches. That includes the default profile, because PodTopologySpread
   * signs no pod while there are default constraints.
   */
  static of(
    profile: ProfileSpec,
    registry: ReadonlyMap<string, PluginFactory>,
    now: () => Micros,
  ): OpportunisticBatch | undefined {
    const { kubernetesVersion, tieBreak, plugins, args } = profile;
    if (!isAtLeast(kubernetesVersion, "1.35") || tieBreak !== "heap") return undefined;
    if (plugins.some(({ name }) => registry.get(name)?.origin !== "kubernetes")) return undefined;
    const spread = argsOr(args.PodTopologySpread, DEFAULT_POD_TOPOLOGY_SPREAD_ARGS);
    const hasDefaults = spread.defaultingType === "System" || spread.defaultConstraints.length > 0;
    if (hasDefaults && plugins.some(({ name }) => name === "PodTopologySpread")) return undefined;
    return new OpportunisticBatch(profile, now);
  }

  /**
   * Returns the next node of the batch if the pod may take it without scoring. `attempt` numbers the attempts of
   * all profiles. `fits` runs the filters, and returns undefined for a node that no longer exists.
   */
  take(shape: PodShape, attempt: number, fits: (node: number) => boolean | undefined): number | undefined {
    const batch = this.#batch;
    this.#batch = undefined;
    if (batch?.attempt !== attempt - 1 || batch.signature !== this.#signatureOf(shape)) return undefined;
    if (this.#now() - batch.createdUs > AGE_MAX_US || fits(batch.node) !== false) return undefined;
    const node = batch.heap.pop();
    if (node === undefined || fits(node) !== true) return undefined;
    this.#batch = Object.assign(batch, { attempt, node });
    return node;
  }

  /** Keeps the scored nodes, except the best one, for the following pods. */
  store(shape: PodShape, attempt: number, nodes: Int32Array, totals: Float64Array): void {
    const signature = this.#signatureOf(shape);
    if (signature === null) return;
    const heap = new NodeHeap(nodes, totals);
    this.#batch = { signature, heap, createdUs: this.#now(), attempt, node: heap.pop() ?? -1 };
  }

  #signatureOf(shape: PodShape): string | null {
    let signature = this.#signatures.get(shape);
    if (signature === undefined) {
      const signers = this.#profile.plugins.flatMap(({ name }) => SIGNERS[name] ?? []);
      const parts = signers.map((sign) => sign(shape, this.#profile));
      signature = parts.includes(undefined) ? null : JSON.stringify(parts);
      this.#signatures.set(shape, signature);
    }
    return signature;
  }
}
