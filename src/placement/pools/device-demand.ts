/** Expresses devices as countable resources, so that the lower bound of a plan accounts for them. */
import { candidatesFor } from "../../policies/devices/candidates.ts";
import type { DeviceState } from "../../policies/devices/device-state.ts";
import type { PodInfo } from "../../policies/framework/pod-info.ts";
import type { NodeInfo } from "../../policies/framework/view.ts";

export class DeviceDemand {
  readonly #devices: DeviceState;
  readonly #nodes: readonly NodeInfo[];
  /** For each resource that stands for devices, the amount that each of the nodes offers. */
  readonly #supplies = new Map<string, readonly number[]>();

  constructor(devices: DeviceState, nodes: readonly NodeInfo[]) {
    this.#devices = devices;
    this.#nodes = nodes;
  }

  /**
   * Returns `requests` with the devices that the pod certainly needs for itself. Claims that pods share, requests
   * with alternatives and admin access are left out. Call it for all pods before {@link suppliesOf}.
   */
  add(pod: PodInfo, requests: ReadonlyMap<string, number>): Map<string, number> {
    const { catalog } = this.#devices;
    const all = new Map(requests);
    for (const resource of requests.keys()) {
      const deviceClass = catalog.classProviding(resource);
      if (deviceClass !== undefined && !this.#count(resource, deviceClass, [])) all.delete(resource);
    }
    const own = catalog.claimsOf(pod).claims.filter(({ isObject }) => !isObject);
    for (const { alternatives } of own.flatMap(({ spec }) => spec.requests)) {
      const [request] = alternatives;
      if (request === undefined || alternatives.length > 1 || request.adminAccess) continue;
      const { deviceClassName, selectors, count } = request;
      for (const narrowed of selectors.length === 0 ? [[]] : [[], selectors]) {
        const resource = `${deviceClassName} devices${narrowed.length === 0 ? "" : ` with ${narrowed.join(" && ")}`}`;
        if (this.#count(resource, deviceClassName, narrowed))
          all.set(resource, (all.get(resource) ?? 0) + (count === "All" ? 1 : count));
      }
    }
    return all;
  }

  /** Returns the amounts that the node with this index offers. */
  suppliesOf(index: number): [resource: string, amount: number][] {
    return Array.from(this.#supplies, ([resource, amounts]) => [resource, amounts[index] ?? 0]);
  }

  /** Counts the matching devices of each node. Returns false if they cannot be counted, because some are shared. */
  #count(resource: string, deviceClassName: string, selectors: readonly string[]): boolean {
    if (this.#supplies.has(resource)) return true;
    const tolerations = [{ key: "", operator: "Exists", value: "", effect: "" }] as const;
    const request = {
      name: "",
      deviceClassName,
      selectors,
      count: 1,
      adminAccess: true,
      tolerations,
    } as const;
    const found = this.#nodes.map((node) => candidatesFor(request, this.#devices.inventoryOf(node)));
    const isCountable = found.every(
      ({ list, error }) =>
        error === undefined &&
        list.every(
          ({ device }) => device.selection.nodeName !== undefined && !device.spec.allowMultipleAllocations,
        ),
    );
    if (isCountable)
      this.#supplies.set(
        resource,
        found.map(({ list }) => list.length),
      );
    return isCountable;
  }
}
