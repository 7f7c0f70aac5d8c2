import type { AllocatedDevice } from "../../kube/api/devices.ts";
import type { Pool } from "./pools.ts";

interface PoolCount {
  readonly driver: string;
  /** The number of allocations of each allocated device, by its name. */
  readonly allocations: Map<string, number>;
  changes: number;
}

/** Counts the allocated devices of each pool and each driver. A device that several claims share counts once. */
export class DeviceCounts {
  readonly byDriver = new Map<string, number>();
  /** By the pool's id. */
  readonly byPool = new Map<string, PoolCount>();

  add({ driver, pool, device }: AllocatedDevice, delta: 1 | -1): void {
    const id = `${driver}/${pool}`;
    const count = this.byPool.getOrInsertComputed(id, () => ({
      driver,
      allocations: new Map<string, number>(),
      changes: 0,
    }));
    count.changes++;
    const { allocations } = count;
    const before = allocations.size;
    const remaining = (allocations.get(device) ?? 0) + delta;
    if (remaining === 0) allocations.delete(device);
    else allocations.set(device, remaining);
    this.byDriver.set(driver, (this.byDriver.get(driver) ?? 0) + allocations.size - before);
  }

  /** Returns a number that grows whenever a device of one of the pools is allocated or released. */
  changesOf(pools: readonly Pool[]): number {
    let changes = 0;
    for (const { id } of pools) changes += this.byPool.get(id)?.changes ?? 0;
    return changes;
  }
}
