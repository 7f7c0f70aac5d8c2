/** Measures which fraction of each driver's devices is allocated, as the leading scheduler sees it. */
import { Level } from "../../base/metrics/level.ts";
import { type Measurement, measurement } from "../../base/metrics/metric-table.ts";
import type { Micros } from "../../base/units/time.ts";
import type { DeviceState } from "../../policies/devices/device-state.ts";
import type { SchedulerCache } from "../../policies/framework/cache.ts";

export class DeviceUsage {
  readonly #warmUpUs: Micros;
  readonly #levels = new Map<string, Level>();
  /** The node order for which `#totals` and `#lostPools` were computed. The cache replaces it when nodes change. */
  #nodes: Int32Array | undefined;
  /** The number of devices that the nodes can use, by driver. */
  #totals = new Map<string, number>();
  /** The pools that no node can use any more. Their devices stay allocated until the pods are deleted. */
  #lostPools: string[] = [];

  constructor(warmUpUs: Micros) {
    this.#warmUpUs = warmUpUs;
  }

  record(cache: SchedulerCache, nowUs: Micros): void {
    const { devices } = cache;
    if (devices === undefined) return;
    if (cache.nodeOrder !== this.#nodes) this.#countDevices(cache, devices);
    const { byDriver, byPool } = devices.counts;
    for (const [driver, level] of this.#levels) {
      let allocated = byDriver.get(driver) ?? 0;
      for (const id of this.#lostPools) {
        const lost = byPool.get(id);
        if (lost?.driver === driver) allocated -= lost.allocations.size;
      }
      const total = this.#totals.get(driver) ?? 0;
      level.set(nowUs, total === 0 ? 0 : Math.min(1, allocated / total));
    }
  }

  metrics(horizonUs: Micros): Measurement[] {
    return [...this.#levels].flatMap(([driver, level]) => [
      measurement("deviceAllocationMean", `driver/${driver}`, level.mean(horizonUs) ?? 0),
      measurement("deviceAllocationAtEnd", `driver/${driver}`, level.value),
    ]);
  }

  #countDevices(cache: SchedulerCache, { catalog, counts }: DeviceState): void {
    this.#nodes = cache.nodeOrder;
    const pools = [...cache.nodeOrder].flatMap((node) => catalog.pools.of(cache.node(node)));
    const drivers = new Map(
      pools.flatMap(({ slices }) => slices.flat()).map(({ id, pool }) => [id, pool.driver]),
    );
    this.#totals = new Map();
    for (const driver of drivers.values()) this.#totals.set(driver, (this.#totals.get(driver) ?? 0) + 1);
    for (const driver of this.#totals.keys())
      if (!this.#levels.has(driver)) this.#levels.set(driver, new Level(this.#warmUpUs));
    const reached = new Set(pools.map(({ id }) => id));
    this.#lostPools = [...counts.byPool].flatMap(([id, { allocations }]) =>
      allocations.size > 0 && !reached.has(id) ? [id] : [],
    );
  }
}
