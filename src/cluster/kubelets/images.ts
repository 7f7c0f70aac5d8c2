/**
 * Image pulls from a registry that runs in one centre and can therefore become unreachable. A node pulls
 * missing images one at a time (`serializeImagePulls` in KubeletConfiguration) and keeps them on its disk.
 */

import { type Micros, SECOND } from "../../base/units/time.js";
import { type Container, pullsAlways } from "../../kube/api/containers.js";
import type { ClusterCore } from "../core.js";
import type { PodRecord } from "../store/records.js";

/** The initial and maximum delay of ImagePullBackOff (MaxImageBackOff in kubelet.go). */
const BACKOFF_FIRST_US = 10 * SECOND;
const BACKOFF_MAX_US = 300 * SECOND;

interface Pull {
  readonly pod: PodRecord;
  readonly images: readonly string[];
  readonly untilUs: Micros;
}

export class Images {
  readonly #core: ClusterCore;
  readonly #registry: number;
  /** The images on each node's disk. */
  readonly #present: readonly Set<string>[];
  /** The pull in progress on each node. */
  readonly #pulls: (Pull | undefined)[] = [];
  /** For each pod, the back-off delay that will follow its next failed pull. */
  readonly #backoffs = new Map<PodRecord, Micros>();
  /** The pods in ImagePullBackOff, by workload. */
  readonly #waiting = new Map<string, Set<PodRecord>>();
  /** The workloads with a waiting pod whose images are all on its node. */
  readonly #pullingAlways = new Set<string>();

  /** `registry` is the centre in which the registry runs. */
  constructor(core: ClusterCore, registry: number) {
    this.#core = core;
    this.#registry = registry;
    this.#present = core.model.topology.nodes.map(() => new Set());
  }

  /** Records the images of an already running pod as present on its node. */
  adopt(pod: PodRecord): void {
    for (const { image } of containersOf(pod)) this.#presentOn(pod.node).add(image);
  }

  /**
   * Starts or continues pulling the pod's images. Returns 0 if they are all present, and otherwise the delay
   * after which to call again. `pullUs` is the time that it takes to pull all of the pod's images.
   */
  waitUs(pod: PodRecord, pullUs: Micros): Micros {
    const { now } = this.#core.sim;
    const { node } = pod;
    const presentImages = this.#presentOn(node);
    const isReachable = this.#canReachRegistry(node);
    const pull = this.#pulls[node];
    const isBusy = pull !== undefined && now < pull.untilUs;
    const hasPulled = pull?.pod === pod && !isBusy && isReachable;
    if (pull !== undefined && !isBusy) {
      this.#pulls[node] = undefined;
      if (isReachable) for (const image of pull.images) presentImages.add(image);
    }
    const containers = containersOf(pod);
    const missing = new Set(containers.flatMap(({ image }) => (presentImages.has(image) ? [] : [image])));
    // With `imagePullPolicy: Always`, the kubelet contacts the registry even if the image is present.
    const needsRegistry = !hasPulled && containers.some(pullsAlways);
    if (missing.size === 0 && (!needsRegistry || isReachable)) {
      this.forget(pod);
      return 0;
    }
    if (!isReachable) return this.#backOff(pod, missing.size === 0);
    if (isBusy) return pull.untilUs - now;
    const imageCount = new Set(containers.map(({ image }) => image)).size;
    const durationUs = Math.max(1, Math.round((pullUs * missing.size) / imageCount));
    this.#pulls[node] = { pod, images: [...missing], untilUs: now + durationUs };
    return durationUs;
  }

  /** Clears the pod's back-off state. */
  forget(pod: PodRecord): void {
    this.#backoffs.delete(pod);
    this.#report(pod, false);
  }

  /** Aborts the pull in progress. Images that were pulled completely stay on the disk. */
  powerOff(node: number): void {
    this.#pulls[node] = undefined;
  }

  #backOff(pod: PodRecord, hasImages: boolean): Micros {
    const waitUs = this.#backoffs.get(pod) ?? BACKOFF_FIRST_US;
    this.#backoffs.set(pod, Math.min(BACKOFF_MAX_US, 2 * waitUs));
    if (hasImages) this.#pullingAlways.add(pod.workload);
    this.#report(pod, true);
    return waitUs;
  }

  #canReachRegistry(node: number): boolean {
    const { network, model } = this.#core;
    const centre = model.topology.nodes[node]?.centre ?? -1;
    return network.nodeOnNetwork(node) && network.connected(centre, this.#registry);
  }

  /**
   * Updates the number of the workload's pods in ImagePullBackOff, which the results report as its `image`
   * condition.
   */
  #report(pod: PodRecord, isWaiting: boolean): void {
    const waiting = this.#waiting.get(pod.workload) ?? new Set();
    if (waiting.has(pod) === isWaiting) return;
    this.#waiting.set(pod.workload, waiting);
    if (isWaiting) waiting.add(pod);
    else waiting.delete(pod);
    const { observer, model } = this.#core;
    const detail = model.topology.centres[this.#registry]?.name ?? "";
    if (waiting.size === 0) this.#pullingAlways.delete(pod.workload);
    const cause = this.#pullingAlways.has(pod.workload) ? "pullAlways" : null;
    const fact = { of: pod.workload, condition: "image", cause, unit: "pods", detail } as const;
    const amount = waiting.size;
    observer.condition(`image/${pod.workload}`, amount === 0 ? undefined : { ...fact, amount });
  }

  #presentOn(node: number): Set<string> {
    return this.#present[node] as Set<string>;
  }
}

/**
 * Returns the containers whose images may be pulled. With `imagePullPolicy: Never`, the image is assumed to
 * be present.
 */
function containersOf({ template }: PodRecord): readonly Container[] {
  const { containers, initContainers } = template.spec;
  return [...initContainers, ...containers].filter(({ imagePullPolicy }) => imagePullPolicy !== "Never");
}
