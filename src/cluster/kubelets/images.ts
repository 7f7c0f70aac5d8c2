/**
 * Images where their registry is one that can be lost: it stands in a centre, and a node pulls from it what it does not have,
 * one image after the other (KubeletConfiguration serializeImagePulls). What was pulled stays on the node's disk.
 */

import { type Micros, SECOND } from "../../base/units/time.js";
import type { Container } from "../../kube/api/objects.js";
import type { ClusterCore } from "../core.js";
import type { PodRecord } from "../store/records.js";

/** ImagePullBackOff: first wait and longest (kubelet.go, MaxImageBackOff). */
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
  /** By node: what its disk has. */
  readonly #kept: readonly Set<string>[];
  /** By node: what it pulls now. */
  readonly #pulls: (Pull | undefined)[] = [];
  /** By pod: how long it waits after its next failure. */
  readonly #backoffs = new Map<PodRecord, Micros>();
  /** By workload: pods that wait for the registry. */
  readonly #waiting = new Map<string, Set<PodRecord>>();

  /** `registry`: its centre. */
  constructor(core: ClusterCore, registry: number) {
    this.#core = core;
    this.#registry = registry;
    this.#kept = core.model.topology.nodes.map(() => new Set());
  }

  /** The pod's containers run on its node: their images are there. */
  adopt(pod: PodRecord): void {
    for (const { image } of containersOf(pod)) this.#keptOn(pod.node).add(image);
  }

  /**
   * The pod's containers are to start. Returns 0 where their images are there, else how long until to ask again.
   * `pullUs`: what pulling all of them takes.
   */
  waitUs(pod: PodRecord, pullUs: Micros): Micros {
    const { now } = this.#core.sim;
    const { node } = pod;
    const kept = this.#keptOn(node);
    const isReached = this.#reaches(node);
    const pull = this.#pulls[node];
    const isBusy = pull !== undefined && now < pull.untilUs;
    const hasPulled = pull?.pod === pod && !isBusy && isReached;
    if (pull !== undefined && !isBusy) {
      this.#pulls[node] = undefined;
      if (isReached) for (const image of pull.images) kept.add(image);
    }
    const containers = containersOf(pod);
    const missing = new Set(containers.flatMap(({ image }) => (kept.has(image) ? [] : [image])));
    // Who always pulls asks the registry whether what is there is still the newest.
    const asks = !hasPulled && containers.some(pullsAlways);
    if (missing.size === 0 && (!asks || isReached)) {
      this.forget(pod);
      return 0;
    }
    if (!isReached) return this.#backOff(pod);
    if (isBusy) return pull.untilUs - now;
    const all = new Set(containers.map(({ image }) => image)).size;
    const lastsUs = Math.max(1, Math.round((pullUs * missing.size) / all));
    this.#pulls[node] = { pod, images: [...missing], untilUs: now + lastsUs };
    return lastsUs;
  }

  /** The pod does not wait any more. */
  forget(pod: PodRecord): void {
    this.#backoffs.delete(pod);
    this.#tell(pod, false);
  }

  /** What was under way is lost; what was complete stays. */
  powerOff(node: number): void {
    this.#pulls[node] = undefined;
  }

  #backOff(pod: PodRecord): Micros {
    const waitUs = this.#backoffs.get(pod) ?? BACKOFF_FIRST_US;
    this.#backoffs.set(pod, Math.min(BACKOFF_MAX_US, 2 * waitUs));
    this.#tell(pod, true);
    return waitUs;
  }

  #reaches(node: number): boolean {
    const { network, model } = this.#core;
    const centre = model.topology.nodes[node]?.centre ?? -1;
    return network.nodeOnNetwork(node) && network.connected(centre, this.#registry);
  }

  /** For who reads the results. */
  #tell(pod: PodRecord, waits: boolean): void {
    const waiting = this.#waiting.get(pod.workload) ?? new Set();
    if (waiting.has(pod) === waits) return;
    this.#waiting.set(pod.workload, waiting);
    if (waits) waiting.add(pod);
    else waiting.delete(pod);
    const { observer, model } = this.#core;
    const detail = model.topology.centres[this.#registry]?.name ?? "";
    const fact = { of: pod.workload, condition: "image", cause: null, unit: "pods", detail } as const;
    const amount = waiting.size;
    observer.condition(`image/${pod.workload}`, amount === 0 ? undefined : { ...fact, amount });
  }

  #keptOn(node: number): Set<string> {
    return this.#kept[node] as Set<string>;
  }
}

/** Those that may pull: who never does has its image by other means. */
function containersOf({ template }: PodRecord): readonly Container[] {
  const { containers, initContainers } = template.spec;
  return [...initContainers, ...containers].filter(({ imagePullPolicy }) => imagePullPolicy !== "Never");
}

/** The API server's default: always for the tag `latest`, which is also that of a name without one. */
function pullsAlways({ image, imagePullPolicy }: Container): boolean {
  if (imagePullPolicy !== undefined) return imagePullPolicy === "Always";
  if (image.includes("@")) return false;
  const name = image.slice(image.lastIndexOf("/") + 1);
  return !name.includes(":") || name.endsWith(":latest");
}
