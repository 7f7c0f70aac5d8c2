import { DeviceCatalog } from "../../policies/devices/catalog.ts";
import type { SchedulerCache } from "../../policies/framework/cache.ts";
import type { ClusterCore } from "../core.ts";
import type { Model } from "../model/model.ts";

/**
 * The cluster's devices and allocations. ResourceClaims are not in the simulated object store: the leading
 * scheduler's cache holds the allocations, and the next leader and the node autoscalers start from them.
 */
export class ClusterDevices {
  /** The cache of the latest leader. */
  latest: SchedulerCache | undefined;
  readonly #catalog: DeviceCatalog | undefined;
  readonly #kubernetesVersion: Model["kubernetesVersion"];

  private constructor({ objects, kubernetesVersion }: Model) {
    this.#catalog = DeviceCatalog.of(objects);
    this.#kubernetesVersion = kubernetesVersion;
  }

  static of({ store, model }: ClusterCore): ClusterDevices {
    store.devices ??= new ClusterDevices(model);
    return store.devices;
  }

  /** Makes an empty cache allocate devices. Bound pods that are added to it keep the devices that they have. */
  attachTo(cache: SchedulerCache, canUndo = false): void {
    cache.setDevices(this.#catalog, {
      kubernetesVersion: this.#kubernetesVersion,
      previous: this.latest?.devices,
      canUndo,
    });
    if (this.latest !== undefined) cache.gpuCards.continueFrom(this.latest.gpuCards);
  }

  /** Returns undefined if no GPU is shared, or if the scheduler does not know the node. */
  freeGpuMilli(node: number): readonly number[] | undefined {
    const cache = this.latest;
    return cache?.hasSharedGpus && cache.nodePosition(node) >= 0 ? cache.freeGpuMilli(node) : undefined;
  }
}
