/**
 * The allocations of one scheduler cache. They follow the pods: when a pod is added to a node, its claims are
 * allocated there, and a claim is released when its last pod leaves. Every user of a cache therefore sees the right
 * devices, whether it simulates a cluster, tries out changes to a snapshot or plans nodes for an autoscaler.
 */
import type { DeviceClaimSpec, ResourceClaim } from "../../kube/api/devices.ts";
import { isAtLeast, type KubernetesVersion } from "../../kube/api/version.ts";
import { ShapeMap } from "../fast/shape-map.ts";
import type { PodInfo, PodShape } from "../framework/pod-info.ts";
import type { NodeInfo, SchedulerView } from "../framework/view.ts";
import { type Allocation, type AllocationOutcome, type AllocatorOptions, allocate } from "./allocator.ts";
import type { Inventory } from "./candidates.ts";
import type { DeviceCatalog, PodClaim } from "./catalog.ts";
import { addCharges, canCharge, chargesOf, wholeDevice } from "./charges.ts";
import { DeviceCounts } from "./device-counts.ts";
import { reaches } from "./pools.ts";

export interface DeviceStateOptions {
  readonly kubernetesVersion: KubernetesVersion | undefined;
  /** The state of an earlier cache of the same cluster. A pod that is added to the same node keeps its devices. */
  readonly previous?: DeviceState | undefined;
  /** Whether a removed pod gets its devices back if it returns to its node, so that a removal can be undone. */
  readonly canUndo?: boolean;
}

/** An allocated claim and the number of pods on nodes that use it. */
interface Holding {
  readonly claim: PodClaim;
  readonly allocation: Allocation;
  pods: number;
}

export class DeviceState {
  readonly catalog: DeviceCatalog;
  readonly counts = new DeviceCounts();
  readonly allocatorOptions: AllocatorOptions;
  readonly #view: SchedulerView;
  readonly #canUndo: boolean;
  readonly #skipsBrokenPools: boolean;
  readonly #used = new Map<string, bigint>();
  /** The allocated claims that are objects of the cluster, by name. */
  readonly #objects = new Map<string, Holding>();
  /** By {@link placementKey}. */
  readonly #held = new Map<string, readonly Holding[]>();
  readonly #remembered: Map<string, readonly Holding[]>;
  readonly #extended = new ShapeMap<PodShape["requests"]>();
  /** The last search for each list of claim specs on a node. It is valid while the node's pools have not changed. */
  readonly #searches = new WeakMap<NodeInfo, Map<string, { changes: number; outcome: AllocationOutcome }>>();
  readonly #specIds = new WeakMap<DeviceClaimSpec, number>();
  readonly #idsByContent = new Map<string, number>();
  readonly #extendedSpecs = new Map<string, DeviceClaimSpec>();

  constructor(
    catalog: DeviceCatalog,
    view: SchedulerView,
    { kubernetesVersion, previous, canUndo = false }: DeviceStateOptions,
  ) {
    this.catalog = catalog;
    this.allocatorOptions = { hasAllModeBug: !isAtLeast(kubernetesVersion, "1.36") };
    this.#skipsBrokenPools = isAtLeast(kubernetesVersion, "1.35");
    this.#view = view;
    this.#canUndo = canUndo;
    this.#remembered = new Map(previous === undefined ? [] : previous.#held);
    if (previous === undefined) for (const claim of catalog.claims.values()) this.#adopt(claim);
    else for (const holding of previous.#objects.values()) if (holding.pods === 0) this.#hold(holding);
  }

  /** Whether the pod has claims, or requests an extended resource that a DeviceClass provides. */
  isNeededBy(shape: PodShape): boolean {
    return shape.resourceClaims.length > 0 || this.#extendedRequests(shape).length > 0;
  }

  /** Returns the allocation of a claim that is already allocated. */
  allocationOf({ name, isObject }: PodClaim): Allocation | undefined {
    return isObject ? this.#objects.get(name)?.allocation : undefined;
  }

  /** Returns `claims`, and a claim for the pod's extended resources that no device plugin provides on the node. */
  withExtendedClaim(
    claims: readonly PodClaim[],
    { name, shape }: PodInfo,
    node: number,
  ): readonly PodClaim[] {
    const wanted = this.#extendedRequests(shape).filter(
      ({ resource }) => this.#view.allocatable(node, resource) === 0,
    );
    if (wanted.length === 0) return claims;
    const object = this.catalog.generatedClaim(shape.namespace, name, "");
    const claimName = `${shape.namespace}/${object?.metadata.name ?? `${name}-extended-resources`}`;
    return [...claims, { name: claimName, spec: this.#extendedSpec(wanted), isObject: object !== undefined }];
  }

  inventoryOf(node: NodeInfo): Inventory {
    const { pools, classes, selectors } = this.catalog;
    return {
      pools: pools.of(node),
      used: this.#used,
      classes,
      selectors,
      skipsBrokenPools: this.#skipsBrokenPools,
    };
  }

  /** Searches the node for devices for claims that have no allocation. It allocates nothing. */
  search(claims: readonly PodClaim[], node: NodeInfo): AllocationOutcome {
    const key = claims.map(({ spec }) => this.#idOf(spec)).join();
    const changes = this.counts.changesOf(this.catalog.pools.of(node));
    const searches =
      this.#searches.get(node) ?? new Map<string, { changes: number; outcome: AllocationOutcome }>();
    const last = searches.get(key);
    if (last?.changes === changes) return last.outcome;
    const outcome = allocate(
      claims.map(({ spec }) => spec),
      this.inventoryOf(node),
      this.allocatorOptions,
    );
    this.#searches.set(node, searches.set(key, { changes, outcome }));
    return outcome;
  }

  /** A pod that bypassed the scheduler may be on a node that cannot satisfy its claims. They then stay unallocated. */
  podAdded(pod: PodInfo, node: number): void {
    if (!this.isNeededBy(pod.shape)) return;
    const key = placementKey(pod, node);
    const claims = this.withExtendedClaim(this.catalog.claimsOf(pod).claims, pod, node);
    const open = this.unallocated(claims);
    const holdings = claims.flatMap(({ name, isObject }) =>
      isObject ? (this.#objects.get(name) ?? []) : [],
    );
    const info = this.#view.nodePosition(node) < 0 ? undefined : this.#view.node(node);
    const allocations = this.#recalled(key, open, info) ?? this.#found(open, info);
    for (const [index, allocation] of allocations.entries())
      holdings.push(this.#hold({ claim: open[index] as PodClaim, allocation }));
    for (const holding of holdings) holding.pods++;
    this.#held.set(key, [...(this.#held.get(key) ?? []), ...holdings]);
    this.#remembered.delete(key);
  }

  podRemoved(pod: PodInfo, node: number): void {
    if (!this.isNeededBy(pod.shape)) return;
    const key = placementKey(pod, node);
    const holdings = this.#held.get(key) ?? [];
    this.#held.delete(key);
    if (this.#canUndo) this.#remembered.set(key, holdings);
    for (const holding of holdings) {
      if (--holding.pods > 0) continue;
      if (holding.claim.isObject) this.#objects.delete(holding.claim.name);
      this.#charge(holding.allocation, -1);
    }
  }

  /** Returns the claims without an allocation. A claim that a pod names twice is listed once. */
  unallocated(claims: readonly PodClaim[]): PodClaim[] {
    return claims.filter(
      (claim, index) =>
        this.allocationOf(claim) === undefined &&
        claims.findIndex(({ name }) => name === claim.name) === index,
    );
  }

  /** Returns the allocations that the pod had on this node, if they are all still possible. */
  #recalled(
    key: string,
    claims: readonly PodClaim[],
    node: NodeInfo | undefined,
  ): readonly Allocation[] | undefined {
    const before = this.#remembered.get(key) ?? [];
    const allocations = claims.flatMap(
      ({ name }) => before.find(({ claim }) => claim.name === name)?.allocation ?? [],
    );
    const isPossible = (allocation: Allocation): boolean =>
      (node === undefined || reaches(allocation, node)) &&
      allocation.devices.every(({ charges }) => canCharge(charges, this.#used));
    return allocations.length === claims.length && allocations.every(isPossible) ? allocations : undefined;
  }

  #found(claims: readonly PodClaim[], node: NodeInfo | undefined): readonly Allocation[] {
    const outcome = node && this.search(claims, node);
    return outcome?.kind === "allocated" ? outcome.allocations : [];
  }

  /** Takes over the allocation in a claim's status. */
  #adopt({ metadata, spec, allocation }: ResourceClaim): void {
    if (allocation === undefined) return;
    const devices = allocation.devices.map((result) => {
      const pool = `${result.driver}/${result.pool}`;
      const device = this.catalog.pools.find(pool, result.device);
      const charges =
        device === undefined
          ? [wholeDevice(`${pool}/${result.device}`)]
          : chargesOf(device, result.consumedCapacity);
      return { ...result, charges: result.adminAccess ? [] : charges };
    });
    const claim = { name: `${metadata.namespace}/${metadata.name}`, spec, isObject: true };
    this.#hold({ claim, allocation: { ...allocation, devices } });
  }

  #hold({ claim, allocation }: Omit<Holding, "pods">): Holding {
    const holding = { claim, allocation, pods: 0 };
    if (claim.isObject) this.#objects.set(claim.name, holding);
    this.#charge(allocation, 1);
    return holding;
  }

  #charge({ devices }: Allocation, sign: 1 | -1): void {
    for (const device of devices) {
      if (device.adminAccess) continue;
      addCharges(this.#used, device.charges, sign === 1 ? 1n : -1n);
      this.counts.add(device, sign);
    }
  }

  #extendedRequests(shape: PodShape): PodShape["requests"] {
    let requests = this.#extended.get(shape);
    if (requests === undefined) {
      const { resources } = this.#view;
      requests = shape.requests.filter(
        ({ resource }) => this.catalog.classProviding(resources.nameOf(resource)) !== undefined,
      );
      this.#extended.set(shape, requests);
    }
    return requests;
  }

  #extendedSpec(wanted: PodShape["requests"]): DeviceClaimSpec {
    const key = wanted.map(({ resource, amount }) => `${resource}=${amount}`).join();
    return this.#extendedSpecs.getOrInsertComputed(key, () => ({
      constraints: [],
      requests: wanted.map(({ resource, amount }, index) => {
        const name = `request-${index}`;
        const deviceClassName = this.catalog.classProviding(this.#view.resources.nameOf(resource)) ?? "";
        return { name, alternatives: [{ name, deviceClassName, selectors: [], count: amount }] };
      }),
    }));
  }

  /** Equal specs get the same id, because a snapshot has a copy of the template's spec for each pod. */
  #idOf(spec: DeviceClaimSpec): number {
    let id = this.#specIds.get(spec);
    if (id === undefined) {
      const content = JSON.stringify(spec, (_, value: unknown) =>
        typeof value === "bigint" ? String(value) : value,
      );
      id = this.#idsByContent.get(content) ?? this.#idsByContent.size;
      this.#idsByContent.set(content, id);
      this.#specIds.set(spec, id);
    }
    return id;
  }
}

/** A pod's name identifies it across caches. The node is included because an autoscaler places one DaemonSet pod on many nodes. */
function placementKey({ name, shape }: PodInfo, node: number): string {
  return `${shape.namespace}/${name}/${node}`;
}
