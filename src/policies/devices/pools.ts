/** Groups ResourceSlices into the pools of devices that a node can use (GatherPools in the structured allocator). */
import { type Device, isPerNode, type NodeSelection, type ResourceSlice } from "../../kube/api/devices.ts";
import type { ResourceList } from "../../kube/api/metadata.ts";
import { compileNodeSelectorTerms, type NodePredicate } from "../framework/node-selector.ts";
import type { NodeInfo } from "../framework/view.ts";

export interface PoolDevice {
  /** `driver/pool/device` */
  readonly id: string;
  readonly spec: Device;
  readonly pool: PoolIdentity;
  readonly selection: NodeSelection;
}

export interface PoolIdentity {
  /** `driver/pool` */
  readonly id: string;
  readonly driver: string;
  readonly name: string;
  readonly counters: ResourceList;
}

export interface Pool extends PoolIdentity {
  /** The devices of each slice that the node can use. */
  readonly slices: readonly (readonly PoolDevice[])[];
  /** Whether the node can use as many slices of the pool's newest generation as `resourceSliceCount` says. */
  readonly isComplete: boolean;
  /**
   * The state of the pool if the slices of other nodes count too, as they do since v1.35. It is outdated if only
   * other nodes have slices of the newest generation.
   */
  readonly stateInCluster: "complete" | "incomplete" | "outdated";
  /** A device name that occurs twice, which makes the pool invalid. */
  readonly duplicate: string | undefined;
}

export class DevicePools {
  readonly #byNodeName: ReadonlyMap<string | undefined, readonly ResourceSlice[]>;
  /** The slices of each pool by its id, without the per-node templates. */
  readonly #byPool: ReadonlyMap<string, readonly ResourceSlice[]>;
  readonly #known = new WeakMap<NodeInfo, readonly Pool[]>();

  constructor(slices: readonly ResourceSlice[]) {
    const sorted = slices.toSorted((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
    this.#byNodeName = Map.groupBy(sorted, ({ nodeName }) => nodeName);
    this.#byPool = Map.groupBy(
      sorted.filter((slice) => !isPerNode(slice)),
      poolIdOf,
    );
  }

  /** Returns the pools sorted by driver and name, as in v1.36. Earlier versions leave the order to chance. */
  of(node: NodeInfo): readonly Pool[] {
    let pools = this.#known.get(node);
    if (pools === undefined) {
      const others = (this.#byNodeName.get(undefined) ?? []).filter((slice) => reaches(slice, node));
      const slices = [
        ...(this.#byNodeName.get(node.name) ?? []),
        ...others.map((slice) => (isPerNode(slice) ? sliceForNode(slice, node.name) : slice)),
      ];
      pools = Array.from(Map.groupBy(slices, poolIdOf), ([id, own]) =>
        poolOf(id, own, this.#byPool.get(id) ?? own, node),
      ).sort((a, b) => ((a.driver === b.driver ? a.name < b.name : a.driver < b.driver) ? -1 : 1));
      this.#known.set(node, pools);
    }
    return pools;
  }

  /** Looks up a device that an allocation in a snapshot names. */
  find(poolId: string, name: string): PoolDevice | undefined {
    const slices = this.#byPool.get(poolId);
    if (slices === undefined) return undefined;
    return poolOf(poolId, slices, slices)
      .slices.flat()
      .find(({ spec }) => spec.name === name);
  }
}

/** Returns a copy of the slice whose devices are local to the node and form a pool of their own. */
export function sliceForNode({ nodeSelector: _, ...slice }: ResourceSlice, nodeName: string): ResourceSlice {
  // A driver may have several pools on one node, which must stay apart.
  const isOnlyPool = slice.nodeName === undefined || slice.pool.name === slice.nodeName;
  const name = isOnlyPool ? nodeName : `${nodeName}/${slice.pool.name}`;
  return { ...slice, nodeName, pool: { ...slice.pool, name } };
}

const predicates = new WeakMap<object, NodePredicate>();

export function reaches({ nodeName, nodeSelector }: NodeSelection, node: NodeInfo): boolean {
  if (nodeName !== undefined) return nodeName === node.name;
  if (nodeSelector === undefined) return true;
  const matches = predicates.getOrInsertComputed(nodeSelector, () => compileNodeSelectorTerms(nodeSelector));
  return matches(node);
}

function poolIdOf({ driver, pool }: ResourceSlice): string {
  return `${driver}/${pool.name}`;
}

/** `reached` are the pool's slices that the node can use. Its shared counters may be in any of `all`. */
function poolOf(
  id: string,
  reached: readonly ResourceSlice[],
  all: readonly ResourceSlice[],
  node?: NodeInfo,
): Pool {
  const newest = reached.reduce((a, b) => (b.pool.generation > a.pool.generation ? b : a));
  const isCurrent = ({ pool }: ResourceSlice): boolean => pool.generation === newest.pool.generation;
  const current = reached.filter(isCurrent);
  const counters: ResourceList = Object.assign(
    {},
    ...all.filter(isCurrent).map((slice) => slice.sharedCounters),
  );
  const identity = { id, driver: newest.driver, name: newest.pool.name, counters };
  const slices = current.map((slice) =>
    slice.devices
      .filter((spec) => node === undefined || reaches(spec, node))
      .map((spec) => {
        const selection = (spec.nodeName ?? spec.nodeSelector) === undefined ? slice : spec;
        return { id: `${id}/${spec.name}`, spec, pool: identity, selection };
      }),
  );
  const names = new Set<string>();
  const duplicate = slices.flat().find(({ spec }) => names.size === names.add(spec.name).size)?.spec.name;
  // The per-node templates of one driver form one pool, however many there are.
  const isComplete = current.length === newest.pool.resourceSliceCount || current.every(isPerNode);
  const stateInCluster = isComplete ? "complete" : stateOf(newest.pool, all);
  return { ...identity, slices, isComplete, stateInCluster, duplicate };
}

/** Follows checkSlicesInPool in the structured allocator. */
function stateOf(
  { generation, resourceSliceCount }: ResourceSlice["pool"],
  slices: readonly ResourceSlice[],
): Pool["stateInCluster"] {
  if (slices.some(({ pool }) => pool.generation > generation)) return "outdated";
  const published = slices.filter(({ pool }) => pool.generation === generation).length;
  return published === resourceSliceCount ? "complete" : "incomplete";
}
