/**
 * What an allocated device uses up. A whole device, a counter that partitions share, and the capacity of a device
 * that allows multiple allocations are all an amount with a limit, so one table of used amounts covers them.
 */
import type { Quantity } from "../../base/units/quantity.ts";
import { type DeviceAlternative, type DeviceCapacity, qualifiedName } from "../../kube/api/devices.ts";
import type { ResourceList } from "../../kube/api/metadata.ts";
import type { PoolDevice } from "./pools.ts";

export interface Charge {
  readonly key: string;
  readonly amount: bigint;
  readonly limit: bigint;
}

/** The used amounts by the key of their charges. */
export type UsedAmounts = ReadonlyMap<string, bigint>;

export function addCharges(used: Map<string, bigint>, charges: readonly Charge[], sign: 1n | -1n): void {
  for (const { key, amount } of charges) {
    const sum = (used.get(key) ?? 0n) + sign * amount;
    if (sum === 0n) used.delete(key);
    else used.set(key, sum);
  }
}

/** `more` holds amounts that are used in addition to those in `used`. */
export function canCharge(charges: readonly Charge[], used: UsedAmounts, more?: UsedAmounts): boolean {
  return charges.every(
    ({ key, amount, limit }) => (used.get(key) ?? 0n) + (more?.get(key) ?? 0n) + amount <= limit,
  );
}

/** Returns the charges of one allocation. `consumed` applies only to a device that allows multiple allocations. */
export function chargesOf({ id, spec, pool }: PoolDevice, consumed: ResourceList = {}): Charge[] {
  if (spec.allowMultipleAllocations === true) {
    return Object.entries(consumed).map(([name, amount]) => {
      const qualified = qualifiedName(name, pool.driver);
      return { key: `${id} ${qualified}`, amount, limit: spec.capacity[qualified]?.value ?? 0n };
    });
  }
  const counters = Object.entries(spec.consumesCounters ?? {}).map(([name, amount]) => {
    return { key: `${pool.id} ${name}`, amount, limit: pool.counters[name] ?? 0n };
  });
  return [wholeDevice(id), ...counters];
}

export function wholeDevice(id: string): Charge {
  return { key: id, amount: 1n, limit: 1n };
}

/**
 * Returns the capacity that the request would consume of the device, or undefined if the device cannot provide
 * it even when it is unused. A device that allows only one allocation consumes nothing, because it is taken whole.
 */
export function consumedBy(
  { capacity = {} }: DeviceAlternative,
  { spec, pool }: PoolDevice,
): ResourceList | undefined {
  const wanted = new Map(
    Object.entries(capacity).map(([name, amount]) => [qualifiedName(name, pool.driver), amount]),
  );
  for (const [name, amount] of wanted) if (amount > (spec.capacity[name]?.value ?? -1n)) return undefined;
  const consumed: Record<string, Quantity> = {};
  if (spec.allowMultipleAllocations !== true) return consumed;
  for (const [name, own] of Object.entries(spec.capacity)) {
    const amount = roundedUp(wanted.get(name), own);
    if (amount === undefined || amount > own.value) return undefined;
    consumed[name] = amount;
  }
  return consumed;
}

/** Applies the request policy (calculateConsumedCapacity). Returns undefined if the policy allows no such amount. */
function roundedUp(
  wanted: Quantity | undefined,
  { value, requestPolicy }: DeviceCapacity,
): Quantity | undefined {
  if (wanted === undefined) return requestPolicy?.default ?? value;
  if (requestPolicy?.validRange === undefined) {
    const values = requestPolicy?.validValues ?? [];
    return values.length === 0 ? wanted : values.find((valid) => valid >= wanted);
  }
  const { min, max = value, step = 0n } = requestPolicy.validRange;
  const excess = wanted > min ? wanted - min : 0n;
  const amount = min + (step === 0n ? excess : ((excess + step - 1n) / step) * step);
  return amount > max ? undefined : amount;
}
