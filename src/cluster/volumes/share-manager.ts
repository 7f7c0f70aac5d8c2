/**
 * The NFS server through which all pods use a ReadWriteMany volume of Longhorn. It is one pod, which Longhorn replaces
 * when its node is not Ready or, with fast failover, when its Lease has expired. Clients then wait for the new server's
 * grace period. Sources: share_manager_controller.go in longhorn-manager, and "ReadWriteMany (RWX) Volume".
 *
 * Nothing says on which node the pod runs. So that no result rests on a lucky one, the volume needs every node on which
 * it could be.
 */
import { present } from "../../base/assert.ts";
import type { StorageFault } from "../../base/metrics/storage-faults.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { TAINT_KEY_DISRUPTED, TAINT_KEY_TO_BE_DELETED } from "../../kube/api/well-known.ts";
import { isDrained } from "../controllers/pod-disruption-budget.ts";
import type { ClusterCore } from "../core.ts";
import type { ShareManagerModel } from "../model/storage.ts";
import type { NodeRecord } from "../store/records.ts";

const LEASE_US = 7 * SECOND;
/** The assumed time to start the pod and attach its volume. */
const START_US = 15 * SECOND;
/** It could end early if every client reclaimed its locks, which a client on the lost node never does. */
const GRACE_US = { usual: 90 * SECOND, fast: 30 * SECOND };

interface Host {
  readonly centre: number;
  /** When the Lease expires that it cannot renew, or Infinity. */
  expiresUs: Micros;
  hasLostPower: boolean;
}

export class ShareManager {
  readonly model: ShareManagerModel;
  readonly #core: ClusterCore;
  /** The nodes that can have the server. */
  readonly #hosts = new Map<number, Host>();
  #centres: readonly number[] = [];
  #isLost = false;
  #hasServed = false;
  #servesFromUs: Micros = 0;

  constructor(core: ClusterCore, model: ShareManagerModel) {
    this.#core = core;
    this.model = model;
  }

  /** Without `centre`, returns why the server serves no centre that has the control plane. */
  faultIn(centre?: number): StorageFault | undefined {
    const { of, product, hasFastFailover } = this.model;
    const { network, api, sim } = this.#core;
    if (this.#hosts.size === 0) return { of, product, reason: "noServerNode" };
    const isCutOff = centre !== undefined && this.#centres.some((one) => !network.connected(centre, one));
    const isFailingOver = this.#isLost || sim.now < this.#servesFromUs;
    if (isCutOff && !(isFailingOver && api.writable(centre))) return { of, product, reason: "serverCutOff" };
    return isFailingOver
      ? { of, product, reason: hasFastFailover ? "fastServerFailover" : "serverFailover" }
      : undefined;
  }

  /** Returns the time at which it must be called again, unless something changes earlier. */
  update(): Micros {
    const { sim, network, api, model } = this.#core;
    // Longhorn acts through the API, from any centre that still reaches it.
    const acting = model.topology.centres.flatMap(({ id, cluster = 0 }) =>
      cluster === this.model.cluster && network.isCentrePowered(id) && api.writable(id) ? id : [],
    );
    const restarts = this.#dropHosts(acting) || (this.#hosts.size === 0 && this.#hasServed);
    this.#addHosts(acting);
    const hosts = [...this.#hosts];
    this.#centres = [...new Set(hosts.map(([, { centre }]) => centre))];
    this.#isLost =
      hosts.some(([id, { hasLostPower }]) => hasLostPower || !network.nodeOnNetwork(id)) ||
      this.#centres.some(
        (one) => !acting.includes(one) && acting.some((other) => !network.connected(one, other)),
      );
    this.#hasServed ||= hosts.length > 0;
    if (restarts && hosts.length > 0)
      this.#servesFromUs = sim.now + START_US + GRACE_US[this.model.hasFastFailover ? "fast" : "usual"];
    const servesUs = this.#servesFromUs > sim.now ? this.#servesFromUs : Infinity;
    return hosts.reduce((first, [, { expiresUs }]) => Math.min(first, expiresUs), servesUs);
  }

  /** Returns whether Longhorn replaces the server. */
  #dropHosts(acting: readonly number[]): boolean {
    const { sim, store, network } = this.#core;
    const leaseUs = this.model.hasFastFailover ? LEASE_US : Infinity;
    let replaces = false;
    for (const [id, host] of this.#hosts) {
      const node = store.node(id);
      const renews = network.nodeOnNetwork(id) && acting.includes(host.centre);
      host.expiresUs = renews || acting.length === 0 ? Infinity : Math.min(host.expiresUs, sim.now + leaseUs);
      host.hasLostPower ||= !network.isNodePowered(id);
      const isDown = !node.exists || node.ready !== "True" || sim.now >= host.expiresUs;
      const isReplaced = acting.length > 0 && (isDown || (host.hasLostPower && renews));
      replaces ||= isReplaced;
      if (isReplaced || (renews && isEmptied(node))) this.#hosts.delete(id);
    }
    return replaces;
  }

  #addHosts(acting: readonly number[]): void {
    const { store, network, model } = this.#core;
    for (const id of this.model.nodes) {
      const node = store.node(id);
      if (this.#hosts.has(id) || !node.exists || node.ready !== "True" || isEmptied(node)) continue;
      const { centre } = present(model.topology.nodes[id], "the topology has this node");
      if (network.nodeOnNetwork(id) && (acting.includes(centre) || !this.#hasServed))
        this.#hosts.set(id, { centre, expiresUs: Infinity, hasLostPower: false });
    }
  }
}

/** A drain moves the server while all its clients are alive, and that short pause is not simulated. */
function isEmptied({ unschedulable, taints, pods }: NodeRecord): boolean {
  const isLeaving = taints.some(({ key }) => key === TAINT_KEY_TO_BE_DELETED || key === TAINT_KEY_DISRUPTED);
  return isLeaving || (unschedulable && ![...pods].some(isDrained));
}
