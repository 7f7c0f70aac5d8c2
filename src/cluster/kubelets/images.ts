/**
 * Image pulls from a registry that runs in some centres and can therefore become unreachable. A node keeps its images on its
 * disk. It pulls for one pod at a time, or for up to `maxParallelImagePulls` (pkg/kubelet/images/puller.go), and the other pods
 * wait in a queue. Simultaneous pulls share the node's bandwidth (shared-pulls.ts).
 */

import { present } from "../../base/assert.ts";
import type { ImageWait } from "../../base/metrics/cause-kinds.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { listText } from "../../base/words.ts";
import { type Container, impliedPullText, pullsAlways } from "../../kube/api/containers.ts";
import type { ClusterCore } from "../core.ts";
import type { ImagePullModel } from "../model/kubelet.ts";
import type { PodRecord } from "../store/records.ts";
import { durationsOfPulls, worksOfPulls } from "./shared-pulls.ts";

/** The initial and maximum delay of ImagePullBackOff (MaxImageBackOff in kubelet.go). */
const BACKOFF_FIRST_US = 10 * SECOND;
const BACKOFF_MAX_US = 300 * SECOND;

/** A shorter wait for images is part of an ordinary start, and not a cause of its own. */
const LONG_WAIT_US = 30 * SECOND;

interface Pull {
  readonly pod: PodRecord;
  readonly images: readonly string[];
  readonly untilUs: Micros;
}

export class Images {
  readonly #core: ClusterCore;
  readonly #model: ImagePullModel;
  /** The images on each node's disk. */
  readonly #present: readonly Set<string>[];
  /** The pulls in progress on each node, in the order in which they end. */
  readonly #pulls = new Map<number, readonly Pull[]>();
  /** When each pod began to wait for a pull. */
  readonly #waitsSinceUs = new Map<PodRecord, Micros>();
  /** For each pod, the back-off delay that will follow its next failed pull. */
  readonly #backoffs = new Map<PodRecord, Micros>();
  /** The pods in ImagePullBackOff, by workload. */
  readonly #waiting = new Map<string, Set<PodRecord>>();
  /** The workloads with a waiting pod whose images are all on its node. */
  readonly #pullingAlways = new Set<string>();

  constructor(core: ClusterCore, model: ImagePullModel) {
    this.#core = core;
    this.#model = model;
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
    const pulls = this.#pulls.get(node) ?? [];
    const ended = pulls.filter(({ untilUs }) => untilUs <= now);
    const running = pulls.slice(ended.length);
    this.#pulls.set(node, running);
    const succeeded = isReachable ? ended : [];
    for (const image of succeeded.flatMap(({ images }) => images)) presentImages.add(image);
    const hasPulled = succeeded.some((pull) => pull.pod === pod);
    const containers = containersOf(pod);
    const lacking = this.#isPrePulled(node) ? [] : containers;
    const missing = new Set(lacking.flatMap(({ image }) => (presentImages.has(image) ? [] : [image])));
    // With `imagePullPolicy: Always`, the kubelet contacts the registry even if the image is present.
    const needsRegistry = !hasPulled && containers.some(pullsAlways);
    if (missing.size === 0 && (!needsRegistry || isReachable)) {
      this.forget(pod);
      return 0;
    }
    if (!isReachable) return this.#backOff(pod, missing.size === 0);
    // The container runtime downloads an image once, however many pods ask for it.
    const awaited = running.find(({ images }) => images.some((image) => missing.has(image)));
    if (awaited !== undefined) return this.#waitFor(pod, awaited, "slowImagePull");
    if (running.length >= this.#model.parallelPullsMax)
      return this.#waitFor(pod, present(running[0], "a full queue has a pull"), "imagePullQueue");
    const imageCount = new Set(containers.map(({ image }) => image)).size;
    const workUs = Math.max(1, Math.round((pullUs * missing.size) / imageCount));
    return this.#waitFor(pod, this.#start(pod, [...missing], workUs, running), "slowImagePull");
  }

  /** Clears the pod's back-off state. */
  forget(pod: PodRecord): void {
    this.#backoffs.delete(pod);
    this.#endWait(pod);
    this.#report(pod, false);
  }

  /** Aborts the pulls in progress. Images that were pulled completely stay on the disk. */
  powerOff(node: number): void {
    this.#pulls.delete(node);
  }

  /** The new pull can only delay the running ones, so their pods ask again too early, and never too late. */
  #start(pod: PodRecord, images: readonly string[], workUs: Micros, running: readonly Pull[]): Pull {
    const { now } = this.#core.sim;
    const { pullsAtFullSpeed } = this.#model;
    const worksUs = worksOfPulls(
      running.map(({ untilUs }) => untilUs - now),
      pullsAtFullSpeed,
    );
    const position = worksUs.filter((otherUs) => otherUs <= workUs).length;
    const durationsUs = durationsOfPulls(worksUs.toSpliced(position, 0, workUs), pullsAtFullSpeed);
    const pulls = running.toSpliced(position, 0, { pod, images, untilUs: now }).map((pull, index) => ({
      ...pull,
      untilUs: now + present(durationsUs[index], "each pull has a duration"),
    }));
    this.#pulls.set(pod.node, pulls);
    return present(pulls[position], "the new pull is among them");
  }

  #waitFor(pod: PodRecord, { untilUs }: Pull, wait: ImageWait): Micros {
    const { sim, observer } = this.#core;
    const sinceUs = this.#waitsSinceUs.getOrInsert(pod, sim.now);
    if (untilUs - sinceUs >= LONG_WAIT_US) observer.waitsForImages(pod, wait);
    return untilUs - sim.now;
  }

  #endWait(pod: PodRecord): void {
    if (this.#waitsSinceUs.delete(pod)) this.#core.observer.waitsForImages(pod, undefined);
  }

  #isPrePulled(node: number): boolean {
    return this.#model.isPrePulled && this.#core.model.topology.nodes[node]?.joinsAtUs === undefined;
  }

  #backOff(pod: PodRecord, hasImages: boolean): Micros {
    this.#endWait(pod);
    const waitUs = this.#backoffs.get(pod) ?? BACKOFF_FIRST_US;
    this.#backoffs.set(pod, Math.min(BACKOFF_MAX_US, 2 * waitUs));
    if (hasImages) this.#pullingAlways.add(pod.workload);
    this.#report(pod, true);
    return waitUs;
  }

  #canReachRegistry(node: number): boolean {
    const { network, model } = this.#core;
    const centre = model.topology.nodes[node]?.centre ?? -1;
    return (
      network.nodeOnNetwork(node) &&
      this.#model.registries.some((registry) => network.connected(centre, registry))
    );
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
    const detail = listText(this.#model.registries.flatMap((id) => model.topology.centres[id]?.name ?? []));
    if (waiting.size === 0) this.#pullingAlways.delete(pod.workload);
    const cause = this.#pullingAlways.has(pod.workload) ? "pullAlways" : null;
    const impliedPull = cause && impliedPullText(containersOf(pod));
    const facts = impliedPull && { facts: { impliedPull } };
    const fact = { of: pod.workload, condition: "image", cause, unit: "pods", detail, ...facts } as const;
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
