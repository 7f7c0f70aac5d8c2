/** Finds the devices of a node that suit one request. */
import type { DeviceAlternative, DeviceClass } from "../../kube/api/devices.ts";
import { isTolerated } from "../../kube/api/tolerations.ts";
import type { DeviceSelectors } from "../../kube/devices/selectors.ts";
import { type Charge, canCharge, chargesOf, consumedBy, type UsedAmounts } from "./charges.ts";
import type { Pool, PoolDevice } from "./pools.ts";

/** The devices that one node can use, and what is needed to select among them. */
export interface Inventory {
  readonly pools: readonly Pool[];
  readonly used: UsedAmounts;
  readonly classes: ReadonlyMap<string, DeviceClass>;
  readonly selectors: DeviceSelectors;
  /**
   * Since v1.35, a request with a count gets no device of an incomplete or invalid pool. Before, it used incomplete
   * pools, and an invalid one was an error.
   */
  readonly skipsBrokenPools: boolean;
}

export interface DeviceCandidate {
  readonly device: PoolDevice;
  readonly charges: readonly Charge[];
  /** False if other claims use the device, or if it has a taint that the request does not tolerate. */
  readonly isAvailable: boolean;
}

export interface Candidates {
  /** In the order of the search. For a request with a count, only available devices are listed. */
  readonly list: readonly DeviceCandidate[];
  /**
   * The error that ended the list. kube-scheduler evaluates devices as it searches, so the error counts only if
   * the search gets beyond the list. The text follows the claim's name in the message.
   */
  readonly error?: string;
}

export function candidatesFor(request: DeviceAlternative, inventory: Inventory): Candidates {
  const list: DeviceCandidate[] = [];
  const wantsAll = request.count === "All";
  for (const pool of inventory.pools) {
    if (inventory.skipsBrokenPools && pool.stateInCluster === "outdated") continue;
    const defect = defectOf(pool, inventory);
    if (wantsAll && defect !== undefined)
      return {
        list,
        error: `, request ${request.name}: asks for all devices, but resource pool ${pool.id} is currently ${defect}`,
      };
    if (inventory.skipsBrokenPools && defect !== undefined) continue;
    if (pool.duplicate !== undefined)
      return { list, error: `: pool ${pool.name} is invalid: duplicate device name ${pool.duplicate}` };
    for (const slice of pool.slices) {
      for (const device of slice) {
        // A device that is taken is not evaluated, so it cannot cause an error.
        if (!wantsAll && request.adminAccess !== true && inventory.used.has(device.id)) continue;
        const selected = isSelected(request, device, inventory);
        if (typeof selected === "string") return { list, error: selected };
        const candidate = selected ? candidateOf(request, device, inventory.used) : undefined;
        if (candidate !== undefined && (wantsAll || candidate.isAvailable)) list.push(candidate);
      }
    }
  }
  return { list };
}

/** Returns what is wrong with the pool, in the words of kube-scheduler's messages. */
export function defectOf(
  pool: Pool,
  { skipsBrokenPools }: Inventory,
): "being updated" | "invalid" | undefined {
  const isIncomplete = skipsBrokenPools ? pool.stateInCluster === "incomplete" : !pool.isComplete;
  if (isIncomplete) return "being updated";
  return pool.duplicate === undefined ? undefined : "invalid";
}

/** Evaluates the class's selectors and then the request's, up to the first that is false. A string is an error. */
function isSelected(
  request: DeviceAlternative,
  { spec, pool }: PoolDevice,
  { classes, selectors }: Inventory,
): boolean | string {
  const ofClass = classes.get(request.deviceClassName)?.selectors;
  if (ofClass === undefined) return false;
  for (const expressions of [ofClass, request.selectors]) {
    for (const [index, expression] of expressions.entries()) {
      const result = selectors.evaluate(expression, spec, pool.driver);
      if (result === false) return false;
      if (result === true) continue;
      const owner = expressions === ofClass ? `: class ${request.deviceClassName}` : "";
      return `${owner}: selector #${index}: CEL runtime error: ${result.error}`;
    }
  }
  return true;
}

function candidateOf(
  request: DeviceAlternative,
  device: PoolDevice,
  used: UsedAmounts,
): DeviceCandidate | undefined {
  const consumed = consumedBy(request, device);
  if (consumed === undefined) return undefined;
  const charges = chargesOf(device, consumed);
  const isUsable =
    device.spec.taints?.every((taint) => isTolerated(request.tolerations ?? [], taint)) ?? true;
  return {
    device,
    charges,
    isAvailable: isUsable && (request.adminAccess === true || canCharge(charges, used)),
  };
}
