/**
 * Tracks which API server each centre uses, and delivers that server's watch events. All connected watchers
 * in a centre receive a change in the same simulation event. A centre without a server receives nothing until
 * it has connected to one again.
 */

import { assert, fail } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import { mean } from "../../engine/variates.ts";
import type { ClusterCore } from "../core.ts";
import { centreAt, isForeign, locationCount, nodeAt } from "../network/rules/locations.ts";
import type { ApiChange } from "../store/writes.ts";
import type { Server } from "./api-server.ts";
import { CACHED_READ_COST_RATIO, relistCost } from "./in-flight.ts";
import { FIRST_RELIST_SPREAD_US } from "./reconnection.ts";
import { WatchClients } from "./watch-clients.ts";

interface CentreWatch {
  /** The API server in use, or -1. */
  server: number;
  /**
   * The API server that was in use until it stopped responding, or -1. If this server recovers before the
   * failover has completed, the centre sends its requests there again.
   */
  last: number;
  /**
   * The API server to which the centre's clients have open connections, or -1. Connections can stay open
   * while they carry no traffic, for example during a network partition.
   */
  open: number;
  /**
   * True while the centre is failing over to another API server. Its watches deliver nothing until the
   * failover has completed.
   */
  failingOver: boolean;
  /**
   * The time at which the API server began to refuse connections because its process was killed. Clients
   * notice this at once and keep retrying. It is -1 if the server is healthy, or if connections merely time
   * out, which clients take longer to notice.
   */
  refusedUs: Micros;
  /** The revision up to which changes have been dispatched. */
  revision: number;
  /**
   * The time of the last scheduled delivery of watch events. Later deliveries are not scheduled before it, so
   * that they stay in order.
   */
  lastDeliveryUs: Micros;
}

export class CentreWatches {
  readonly #core: ClusterCore;
  readonly #servers: readonly Server[];
  readonly #centres: CentreWatch[];
  readonly #clients: WatchClients;
  readonly #changed: () => void;

  /** `changed` is called when a centre has failed over to a server. */
  constructor(core: ClusterCore, servers: readonly Server[], changed: () => void) {
    this.#core = core;
    this.#servers = servers;
    this.#changed = changed;
    this.#clients = new WatchClients(core.sim, core.streams.counted("api/relists"), core.store.changes);
    this.#centres = Array.from({ length: locationCount(core.model) }, () => ({
      server: -1,
      last: -1,
      open: -1,
      failingOver: false,
      refusedUs: -1,
      revision: 0,
      lastDeliveryUs: Number.NEGATIVE_INFINITY,
    }));
  }

  readonly handlers = {
    "api-attach": (centre: number) => this.#attach(centre),
    "watch-resumed": (component: number, gapId: number) =>
      this.#clients.resumed(component, gapId, (centre) => this.#dispatchedRevision(centre)),
    "watch-deliver": (centre: number, revision: number) => this.#deliver(centre, revision),
  };

  /** Assigns each centre its initial server. Called before the run. */
  start(): void {
    this.#centres.forEach((watch, centre) => {
      if (isForeign(this.#core.model, centre)) return;
      // etcd is bootstrapped after this call, and every member is up before the run begins.
      watch.server = this.#serverFor(centre, true);
      watch.open = watch.server;
    });
  }

  acceptsConnections(centre: number): boolean {
    const accepts = (server: Server): boolean => server.expired === 0 && this.#canServe(server, centre);
    return this.#servers[this.server(centre)]?.expired === 0 || this.#servers.some(accepts);
  }

  /** Returns the API server that the centre uses, or -1. */
  server(centre: number): number {
    return this.#watch(centre).server;
  }

  unobservedPods(component: string, centre: number): ReadonlySet<number> {
    return this.#clients.unobservedPods(component, centre);
  }

  clientStarted(component: string, centre: number): void {
    this.#clients.restarted(component, centre, this.server(centre) >= 0);
  }

  onDispatch(listener: (centre: number, change: ApiChange) => void, component: string): void {
    this.#clients.add(component, listener);
  }

  /**
   * Advances the server's watch cache to the revision that its etcd member has reached, and schedules
   * delivery to its watchers.
   */
  advance(server: Server, revision: number): void {
    if (server.paused || revision <= server.revision) return;
    if (!server.etcd.isConnected("pods", this.#core.sim.now)) return;
    server.revision = revision;
    for (let centre = 0; centre < this.#centres.length; centre++) {
      const watch = this.#watch(centre);
      if (watch.server === server.id && !watch.failingOver) this.#scheduleDelivery(centre);
    }
  }

  checkAll(): void {
    for (let centre = 0; centre < this.#centres.length; centre++) this.check(centre);
  }

  #scheduleDelivery(centre: number): void {
    const { sim, noise, network, model } = this.#core;
    const watch = this.#watch(centre);
    const server = this.#servers[watch.server];
    assert(server !== undefined, "a centre that receives changes has a server");
    if (server.revision <= watch.revision) return;
    const delay =
      noise.us("watch", model.controlPlane.apiServers.watchUs) + network.latencyUs(server.centre, centre);
    const at = Math.max(watch.lastDeliveryUs, sim.now + delay);
    watch.lastDeliveryUs = at;
    sim.schedule(at, sim.kinds["watch-deliver"], centre, server.revision);
  }

  #deliver(centre: number, revision: number): void {
    const watch = this.#watch(centre);
    const server = this.#servers[watch.server];
    // A broken watch delivers nothing. The missed changes are delivered after the centre has reconnected.
    if (server === undefined || watch.failingOver) return;
    if (!this.#core.network.connected(centre, server.centre)) return;
    this.#dispatch(centre, Math.min(revision, server.revision));
  }

  #dispatch(centre: number, revision: number): void {
    const watch = this.#watch(centre);
    while (watch.revision < revision) {
      const change = this.#core.store.changes[watch.revision++];
      assert(change !== undefined, "every revision has a change");
      this.#clients.dispatch(centre, change);
    }
  }

  /** Returns the revision dispatched to the centre's watchers, or -1 if the centre has no server. */
  #dispatchedRevision(centre: number): number {
    const { server, revision } = this.#watch(centre);
    return server < 0 ? -1 : revision;
  }

  /**
   * Delivers all changes to all centres immediately. Used when the control plane is `ideal`, that is, has no
   * latency and never fails.
   */
  deliverAll(): void {
    const { store } = this.#core;
    for (let centre = 0; centre < this.#centres.length; centre++)
      for (const change of store.changes) this.#clients.dispatch(centre, change);
    store.forgetChanges();
  }

  /**
   * Checks that the centre can still use its server, and starts a failover if not. Call it after the network
   * or a server has changed.
   */
  check(centre: number): void {
    const { sim, noise, model } = this.#core;
    const watch = this.#watch(centre);
    const server = this.#servers[watch.server];
    if (server === undefined ? isForeign(model, centre) : this.#canServe(server, centre)) return;
    if (server !== undefined) {
      watch.last = server.id;
      const isGone = !server.up || server.abandoned;
      if (isGone) watch.open = -1;
      const refused =
        isGone &&
        model.controlPlane.apiServers.hidesRefusals !== true &&
        this.#core.network.connected(centre, server.centre);
      watch.refusedUs = refused ? sim.now : -1;
      if (refused) this.#clients.breakWatches(centre, watch.revision);
    }
    if (watch.refusedUs >= 0) {
      this.#reconnect(centre);
      return;
    }
    // If the API server recovers before the failover has completed, clients keep using it. This was measured
    // on a real cluster: after 5 s of downtime, both leader election leases were kept.
    const last = this.#servers[watch.last];
    watch.server = last !== undefined && this.#canServe(last, centre) ? last.id : -1;
    if (watch.failingOver) return;
    watch.failingOver = true;
    const delay = noise.us("api-failover", model.controlPlane.apiServers.failoverUs);
    sim.after(delay, sim.kinds["api-attach"], centre);
  }

  /**
   * Reconnects after refused connections. Requests succeed as soon as a server responds, but each watch
   * resumes only at its client's next retry.
   */
  #reconnect(centre: number): void {
    const watch = this.#watch(centre);
    watch.server = this.#serverFor(centre);
    watch.open = watch.server;
    if (watch.server < 0) return; // The next change in API availability triggers another attempt.
    const serverRestarted = (this.#servers[watch.server]?.startedUs ?? -1) >= watch.refusedUs;
    watch.refusedUs = -1;
    watch.failingOver = false;
    this.#clients.serverAvailable(
      centre,
      serverRestarted,
      serverRestarted ? this.#relistDelayUs(centre, watch.server) : 0,
    );
    this.#scheduleDelivery(centre);
  }

  /**
   * Queues the list requests that the centre's kubelets and kube-proxies send after an API server restart.
   * Returns the extra delay that the server's limit on in-flight requests causes.
   */
  #relistDelayUs(centre: number, id: number): Micros {
    const { sim, store, model, network } = this.#core;
    const server = this.#servers[id];
    assert(server !== undefined, "the server that receives the relists exists");
    const poweredNodes = model.topology.nodes.filter(
      (node) => node.centre === centre && network.isNodePowered(node.id),
    );
    const pods = poweredNodes.reduce((sum, node) => sum + store.node(node.id).pods.size, 0);
    const readUs = CACHED_READ_COST_RATIO * mean(model.controlPlane.apiServers.requestUs);
    const { requests, workUs } = relistCost(
      { nodes: poweredNodes.length, pods, services: store.services.length },
      readUs,
    );
    const { rejectedFraction, delayUs } = server.lists.add(sim.now, FIRST_RELIST_SPREAD_US, workUs);
    if (delayUs > 0) server.rejections.add(Math.ceil(rejectedFraction * requests));
    return delayUs;
  }

  #attach(centre: number): void {
    const watch = this.#watch(centre);
    if (watch.refusedUs >= 0) return; // Refused connections are retried without a failover delay.
    watch.failingOver = false;
    if (watch.server < 0) {
      watch.open = -1;
      watch.server = this.#serverFor(centre);
      watch.open = watch.server;
    }
    if (watch.server < 0) return; // The next change in API availability triggers another attempt.
    this.#clients.serverAvailable(centre, false);
    this.#scheduleDelivery(centre);
    this.#changed();
  }

  #serverFor(centre: number, assumesEtcd = false): number {
    const candidates = this.#servers.filter((server) => this.#canServe(server, centre, assumesEtcd));
    return (candidates.find((server) => this.#isLocal(server, centre)) ?? candidates[0])?.id ?? -1;
  }

  #canServe(server: Server, centre: number, assumesEtcd = false): boolean {
    const { network, model } = this.#core;
    if (!server.up || server.abandoned || !network.connected(centre, server.centre)) return false;
    if (server.expired > 0 && this.#watch(centre).open !== server.id) return false;
    const { clients, etcdMembers } = model.controlPlane.apiServers;
    // On a control plane node, kube-controller-manager and kube-scheduler use the API server of that node.
    if (clients === "ownCentre" || nodeAt(model, centre) >= 0)
      return this.#isLocal(server, centre) || !this.#hasServer(centre);
    if (typeof clients === "number") return server.id === clients;
    // A server that has lost its local etcd member is not ready, so the load balancer removes it.
    return etcdMembers === "all" || server.member >= 0 || assumesEtcd;
  }

  #hasServer(centre: number): boolean {
    return this.#servers.some((server) => this.#isLocal(server, centre));
  }

  #isLocal(server: Server, centre: number): boolean {
    return server.centre === centre || centreAt(this.#core.model, server.centre) === centre;
  }

  #watch(centre: number): CentreWatch {
    const watch = this.#centres[centre];
    if (watch === undefined) fail(`centre ${centre} exists`);
    return watch;
  }
}
