/** The DefaultEvictor's filters (plugins/defaultevictor) and the limits of one round (pkg/descheduler/evictions). */
import type { ExceededThreshold } from "../../../../base/metrics/cause-facts.ts";
import type { LabelSelector } from "../../../../kube/api/metadata.ts";
import { isMirrorPod } from "../../../../kube/api/pods.ts";
import { compileLabelSelector, type LabelsMatcher } from "../../../../kube/api/selectors.ts";
import { CRITICAL_PRIORITY } from "../../../../kube/api/well-known.ts";
import type { BoundPod, ClusterView, Requests } from "./cluster-view.ts";
import type { DeschedulerPolicy, EvictorArgs, PodProtection, PodScope } from "./policy.ts";

const EVICT_ANNOTATION = "descheduler.alpha.kubernetes.io/evict";
export const NO_EVICTION_ANNOTATION = "descheduler.alpha.kubernetes.io/prefer-no-eviction";

export interface EvictionRequest {
  readonly pod: number;
  readonly plugin: string;
  readonly threshold?: ExceededThreshold;
}

/** Yields each pod to evict, and is resumed with whether the API server granted the eviction. */
export type Evictions<Result = void> = Generator<EvictionRequest, Result, boolean>;

/** The evictions that were granted in one round, across all profiles. */
export class EvictionLog {
  /** The name of the plugin that is running. */
  plugin = "";
  readonly #policy: DeschedulerPolicy;
  readonly #evicted = new Set<BoundPod>();
  readonly #byNode = new Map<number, number>();
  readonly #byNamespace = new Map<string, number>();

  constructor(policy: DeschedulerPolicy) {
    this.#policy = policy;
  }

  isTerminating(pod: BoundPod): boolean {
    return pod.isTerminating || this.#evicted.has(pod);
  }

  /** Requests the eviction unless a limit is reached, and returns whether it was granted. */
  *evict(pod: BoundPod, threshold?: ExceededThreshold): Evictions<boolean> {
    const { perNodeMax, perNamespaceMax, totalMax } = this.#policy;
    const onNode = this.#byNode.get(pod.node) ?? 0;
    const inNamespace = this.#byNamespace.get(pod.namespace) ?? 0;
    if (this.#evicted.size >= totalMax || onNode >= perNodeMax || inNamespace >= perNamespaceMax)
      return false;
    if (
      this.isTerminating(pod) ||
      !(yield { pod: pod.id, plugin: this.plugin, ...(threshold && { threshold }) })
    )
      return false;
    this.#evicted.add(pod);
    this.#byNode.set(pod.node, onNode + 1);
    this.#byNamespace.set(pod.namespace, inNamespace + 1);
    return true;
  }
}

const IS_PROTECTED: Readonly<Record<PodProtection, (pod: BoundPod, args: EvictorArgs) => boolean>> = {
  PodsWithLocalStorage: ({ spec }) => spec.volumes.some(({ local, inMemory }) => local || inMemory),
  DaemonSetPods: ({ owner }) => owner?.kind === "DaemonSet",
  SystemCriticalPods: ({ spec }, { priorityThreshold = CRITICAL_PRIORITY }) =>
    (spec.priority ?? 0) >= Math.min(priorityThreshold, CRITICAL_PRIORITY),
  PodsWithPVC: ({ spec }) =>
    spec.volumes.some((volume) => (volume.claimName ?? volume.volumeClaimTemplate) !== undefined),
  PodsWithoutPDB: ({ hasBudget }) => !hasBudget,
  PodsWithResourceClaims: ({ spec }) => (spec.resourceClaims?.length ?? 0) > 0,
};

/** The evictor of one profile. The API server enforces PodDisruptionBudgets, so they are not checked here. */
export class Evictor {
  readonly log: EvictionLog;
  readonly requests: Requests;
  readonly #args: EvictorArgs;
  readonly #view: ClusterView;
  readonly #matchesPod: LabelsMatcher;
  readonly #matchesNamespace: LabelsMatcher;
  readonly #fitsElsewhere: (pod: BoundPod) => boolean;

  constructor(args: EvictorArgs, view: ClusterView, log: EvictionLog, requests: Requests) {
    this.log = log;
    this.requests = requests;
    this.#args = args;
    this.#view = view;
    this.#matchesPod = matcherOf(args.labelSelector);
    this.#matchesNamespace = matcherOf(args.namespaceLabelSelector);
    const matchesNode = matcherOf(args.nodeSelector);
    this.#fitsElsewhere = requests.fitsElsewhere(view.nodes.filter(({ labels }) => matchesNode(labels)));
  }

  /** The Filter extension point. */
  filter(pod: BoundPod): boolean {
    const args = this.#args;
    const { annotations, owner } = pod;
    if (this.log.isTerminating(pod)) return false;
    if (EVICT_ANNOTATION in annotations) return true;
    if (args.noEvictionPolicy === "Mandatory" && NO_EVICTION_ANNOTATION in annotations) return false;
    return (
      owner !== undefined &&
      !isMirrorPod(pod) &&
      !args.protections.some((protection) => IS_PROTECTED[protection](pod, args)) &&
      this.#matchesPod(pod.labels) &&
      owner.podCount >= (args.minReplicas ?? 0) &&
      pod.ageUs >= (args.minPodAgeUs ?? 0)
    );
  }

  /** The PreEvictionFilter extension point. */
  preEvictionFilter(pod: BoundPod): boolean {
    if (this.#args.nodeFit === true && !this.#fitsElsewhere(pod)) return false;
    const labels = this.#view.namespaceLabels.get(pod.namespace);
    return this.#matchesNamespace({ ...labels, "kubernetes.io/metadata.name": pod.namespace });
  }
}

/** Returns a test of whether a plugin's `namespaces` and `labelSelector` select a pod. */
export function scopeTest({ namespaces = {}, labelSelector }: PodScope): (pod: BoundPod) => boolean {
  const { include = [], exclude = [] } = namespaces;
  const matches = matcherOf(labelSelector);
  return ({ namespace, labels }) =>
    (include.length === 0 || include.includes(namespace)) && !exclude.includes(namespace) && matches(labels);
}

/** In a policy, a selector that is not set selects everything. */
export function matcherOf(selector: LabelSelector | undefined): LabelsMatcher {
  return selector === undefined ? () => true : compileLabelSelector(selector);
}
