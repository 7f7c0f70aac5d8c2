/** Explains `cannot allocate all claims`, which says neither which claim failed nor why. */
import { counted } from "../base/text-table.ts";
import type { DeviceAlternative } from "../kube/api/devices.ts";
import type { PlacementCluster } from "../placement/cluster.ts";
import { allocate } from "../policies/devices/allocator.ts";
import { candidatesFor, defectOf, type Inventory } from "../policies/devices/candidates.ts";
import type { PodClaim } from "../policies/devices/catalog.ts";
import type { DeviceState } from "../policies/devices/device-state.ts";
import { reaches } from "../policies/devices/pools.ts";
import type { PodInfo } from "../policies/framework/pod-info.ts";
import type { Sandbox } from "./sandbox.ts";

const NOTHING_USED: Inventory["used"] = new Map();

/** Returns a sentence for each claim that none of the nodes can satisfy. `names` are the nodes that DynamicResources rejected. */
export function deviceCauses(cluster: PlacementCluster, pod: PodInfo, names: readonly string[]): string[] {
  const { cache } = cluster;
  const { devices } = cache;
  const nodes = names.map((name) => cache.node(cluster.nodeId(name)));
  const [first] = nodes;
  if (devices === undefined || first === undefined) return [];
  const inventories = nodes.map((node) => devices.inventoryOf(node));
  const claims = claimsOn(devices, pod, first.id);
  const causes = claims.flatMap((claim) => {
    const allocation = devices.allocationOf(claim);
    if (allocation !== undefined) {
      if (nodes.some((node) => reaches(allocation, node))) return [];
      const usable = [...cache.nodeOrder]
        .map((id) => cache.node(id))
        .filter((node) => reaches(allocation, node));
      const where = usable.length === 1 ? usable[0]?.name : counted(usable.length, "node");
      return [`claim ${claim.name} is already allocated, and only ${where} can use its devices`];
    }
    const outcomes = nodes.map((node) => devices.search([claim], node).kind);
    return outcomes.includes("allocated") || outcomes.includes("error")
      ? []
      : claimCauses(claim, inventories);
  });
  const isCombination =
    causes.length === 0 &&
    claims.length > 1 &&
    nodes.every((node) => devices.search(devices.unallocated(claims), node).kind !== "error");
  return isCombination
    ? ["each claim can be satisfied on some node, but no node satisfies all of them"]
    : causes;
}

function claimCauses({ name, spec }: PodClaim, inventories: readonly Inventory[]): string[] {
  const causes = spec.requests.flatMap(({ alternatives }) => {
    const shortages = alternatives.map((request) => shortageOf(request, inventories));
    return shortages.includes(undefined) ? [] : shortages.map((shortage) => `claim ${name}: ${shortage}`);
  });
  if (causes.length > 0) return [...causes, ...inventories.flatMap(skippedPools).slice(0, 1)];
  const constraints = spec.constraints.map(({ type, attribute }) => `${type} ${attribute}`).join(" and ");
  const unmet = constraints === "" ? "all its requests together" : constraints;
  return [`claim ${name}: each request has enough free devices on some node, but no node satisfies ${unmet}`];
}

function skippedPools(inventory: Inventory): string[] {
  return (inventory.skipsBrokenPools ? inventory.pools : []).flatMap((pool) => {
    const defect = defectOf(pool, inventory);
    const reason =
      defect === "invalid"
        ? `it lists the device ${pool.duplicate} twice`
        : "its ResourceSlices are not as many as their resourceSliceCount says";
    return defect === undefined ? [] : [`the devices of pool ${pool.id} are not used, because ${reason}`];
  });
}

/** Returns undefined if some node has enough free devices for the request alone. */
function shortageOf(request: DeviceAlternative, inventories: readonly Inventory[]): string | undefined {
  const single = { ...request, count: 1 };
  const counts = inventories.map((inventory) => ({
    matching: candidatesFor(single, { ...inventory, used: NOTHING_USED }).list.length,
    free: candidatesFor(single, inventory).list.length,
  }));
  const { name, count, deviceClassName, selectors } = request;
  if (counts.some(({ matching, free }) => free >= (count === "All" ? Math.max(1, matching) : count)))
    return undefined;
  const most = (key: "matching" | "free"): number => counts.reduce((top, one) => Math.max(top, one[key]), 0);
  const amount = count === "All" ? "all devices" : counted(count, "device");
  const need = `request ${name} needs ${amount} of class ${deviceClassName}${selectors.length > 0 ? " that its selectors accept" : ""}`;
  if (most("matching") === 0) return `${need}, but no eligible node has one`;
  if (count === "All") return `${need}, but some are in use on each eligible node`;
  if (most("matching") < count) return `${need}, but no eligible node has more than ${most("matching")}`;
  return `${need}, but ${most("free") === 0 ? "all are in use" : `no eligible node has more than ${most("free")} free`}`;
}

/** The most nodes on which {@link deviceRelief} tries to remove each pod. */
const TRIAL_NODES_MAX = 8;

/**
 * Says whether the current pod would get its devices on one of the nodes if one other pod left that node, or if all
 * devices were free. kube-scheduler calls these rejections unresolvable, because it never preempts for a device.
 */
export function deviceRelief(
  sandbox: Sandbox,
  nodes: readonly number[],
): "onePod" | "severalPods" | undefined {
  const { cluster, info } = sandbox;
  const { cache } = cluster;
  const { devices } = cache;
  if (devices === undefined) return undefined;
  const possible = nodes.filter((node) => {
    const specs = claimsOn(devices, info, node).map(({ spec }) => spec);
    const empty = { ...devices.inventoryOf(cache.node(node)), used: NOTHING_USED };
    return allocate(specs, empty, devices.allocatorOptions).kind === "allocated";
  });
  const isOneEnough = possible.slice(0, TRIAL_NODES_MAX).some((node) => {
    const { name } = cache.node(node);
    return cluster
      .podsOn(name)
      .filter((other) => devices.isNeededBy(other.info.shape))
      .some(
        ({ key }) => sandbox.checkWith([{ kind: "removePod", pod: key, node: name }], name) === undefined,
      );
  });
  if (isOneEnough) return "onePod";
  return possible.length > 0 ? "severalPods" : undefined;
}

function claimsOn(devices: DeviceState, pod: PodInfo, node: number): readonly PodClaim[] {
  return devices.withExtendedClaim(devices.catalog.claimsOf(pod).claims, pod, node);
}
