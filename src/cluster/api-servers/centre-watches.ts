/**
 * Which API server each centre uses, and what its watchers hear from it. All of a centre hear a change in one event; a
 * centre without a server hears nothing until it has found one again.
 */
import { assert, fail } from "../../base/assert.js";
import type { Micros } from "../../base/units/time.js";
import { mean } from "../../engine/variates.js";
import type { ClusterCore } from "../core.js";
import type { ApiChange } from "../store/writes.js";
import type { Server } from "./api-server.js";
import { CACHED_READ_SHARE, listsOf } from "./in-flight.js";
import { FIRST_RELIST_SPREAD_US } from "./reconnection.js";
import { WatchClients } from "./watch-clients.js";

interface CentreWatch {
  /** API server in use, or -1. */
  server: number;
  /** The one in use before it stopped answering: requests go to it again as soon as it answers. */
  last: number;
  /** The one to which connections stand, whether they carry anything now or not; -1: none. */
  open: number;
  /** Looking for another one; until that is over its watches are in back-off too and show nothing. */
  searching: boolean;
  /**
   * When its server's process was killed, so that connections are refused and clients try again and again; -1: it fell
   * silent, which they notice late, or nothing is wrong.
   */
  refusedUs: Micros;
  /** Changes dispatched so far. */
  revision: number;
  /** Deliveries keep their order. */
  lastDeliveryUs: Micros;
}

export class CentreWatches {
  readonly #core: ClusterCore;
  readonly #servers: readonly Server[];
  readonly #centres: CentreWatch[];
  readonly #clients: WatchClients;
  readonly #changed: () => void;

  /** `changed` is called when a centre has found a server. */
  constructor(core: ClusterCore, servers: readonly Server[], changed: () => void) {
    this.#core = core;
    this.#servers = servers;
    this.#changed = changed;
    this.#clients = new WatchClients(core.sim, core.streams.counted("api/relists"), core.store.changes);
    this.#centres = core.model.topology.centres.map(() => ({
      server: -1,
      last: -1,
      open: -1,
      searching: false,
      refusedUs: -1,
      revision: 0,
      lastDeliveryUs: Number.NEGATIVE_INFINITY,
    }));
  }

  readonly handlers = {
    "api-attach": (centre: number) => this.#attach(centre),
    "watch-resumed": (component: number, number: number) =>
      this.#clients.resumed(component, number, (centre) => this.#heard(centre)),
    "watch-deliver": (centre: number, revision: number) => this.#deliver(centre, revision),
  };

  /** Before the run. */
  start(): void {
    this.#centres.forEach((watch, centre) => {
      watch.server = this.#serverFor(centre);
      watch.open = watch.server;
    });
  }

  takesNew(centre: number): boolean {
    const isFine = (server: Server): boolean => server.expired === 0 && this.#serves(server, centre);
    return this.#servers[this.server(centre)]?.expired === 0 || this.#servers.some(isFine);
  }

  /** The API server that the centre uses, or -1. */
  server(centre: number): number {
    return this.#watch(centre).server;
  }

  unheardPods(component: string, centre: number): ReadonlySet<number> {
    return this.#clients.unheardPods(component, centre);
  }

  clientStarted(component: string, centre: number): void {
    this.#clients.restarted(component, centre, this.server(centre) >= 0);
  }

  onDispatch(listener: (centre: number, change: ApiChange) => void, component: string): void {
    this.#clients.add(component, listener);
  }

  /** The server's etcd member has reached this revision: its watch cache follows, and its watchers hear of it. */
  advance(server: Server, revision: number): void {
    if (server.paused || revision <= server.revision) return;
    if (!server.etcd.works("pods", this.#core.sim.now)) return;
    server.revision = revision;
    for (let centre = 0; centre < this.#centres.length; centre++) {
      const watch = this.#watch(centre);
      if (watch.server === server.id && !watch.searching) this.#scheduleDelivery(centre);
    }
  }

  checkAll(): void {
    for (let centre = 0; centre < this.#centres.length; centre++) this.check(centre);
  }

  #scheduleDelivery(centre: number): void {
    const { sim, noise, network, model } = this.#core;
    const watch = this.#watch(centre);
    const server = this.#servers[watch.server];
    assert(server !== undefined, "changes come from a server in use");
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
    // A cut watch delivers nothing more; what is missing comes after the next attachment.
    if (server === undefined || watch.searching) return;
    if (!this.#core.network.connected(centre, server.centre)) return;
    this.#dispatch(centre, Math.min(revision, server.revision));
  }

  #dispatch(centre: number, revision: number): void {
    const watch = this.#watch(centre);
    while (watch.revision < revision) {
      const change = this.#core.store.changes[watch.revision++];
      assert(change !== undefined, "a revision names a change");
      this.#clients.tell(centre, change);
    }
  }

  /** Changes that this centre's watchers can have heard; -1: no server answers them. */
  #heard(centre: number): number {
    const { server, revision } = this.#watch(centre);
    return server < 0 ? -1 : revision;
  }

  /** In ideal mode: everybody hears everything now. */
  deliverAll(): void {
    for (let centre = 0; centre < this.#centres.length; centre++)
      this.#dispatch(centre, this.#core.store.revision);
  }

  /** To be called after the network or a server changed: is the centre's server still one that it can use? */
  check(centre: number): void {
    const { sim, noise, model } = this.#core;
    const watch = this.#watch(centre);
    const server = this.#servers[watch.server];
    if (server !== undefined && this.#serves(server, centre)) return;
    if (server !== undefined) {
      watch.last = server.id;
      const isGone = !server.up || server.givenUp;
      if (isGone) watch.open = -1;
      const refused =
        isGone &&
        model.controlPlane.apiServers.hidesRefusals !== true &&
        this.#core.network.connected(centre, server.centre);
      watch.refusedUs = refused ? sim.now : -1;
      if (refused) this.#clients.broken(centre, watch.revision);
    }
    if (watch.refusedUs >= 0) {
      this.#tryAgain(centre);
      return;
    }
    // Back before anybody went elsewhere: clients retry where they were (measured: 5 s down, both leaders keep their lease).
    const last = this.#servers[watch.last];
    watch.server = last !== undefined && this.#serves(last, centre) ? last.id : -1;
    if (watch.searching) return;
    watch.searching = true;
    const delay = noise.us("api-failover", model.controlPlane.apiServers.failoverUs);
    sim.after(delay, sim.kinds["api-attach"], centre);
  }

  /** Requests go through as soon as a server answers; watches follow, each when its client tries again. */
  #tryAgain(centre: number): void {
    const watch = this.#watch(centre);
    watch.server = this.#serverFor(centre);
    watch.open = watch.server;
    if (watch.server < 0) return; // the next change of availability tries again
    const anew = (this.#servers[watch.server]?.startedUs ?? -1) >= watch.refusedUs;
    watch.refusedUs = -1;
    watch.searching = false;
    this.#clients.answered(centre, anew, anew ? this.#refusedForUs(centre, watch.server) : 0);
    this.#scheduleDelivery(centre);
  }

  /** All kubelets and proxies of the centre list everything anew: so much longer because that is more than the server takes at a time. */
  #refusedForUs(centre: number, id: number): Micros {
    const { sim, store, model, network } = this.#core;
    const server = this.#servers[id];
    assert(server !== undefined, "somebody answers the lists");
    const lit = model.topology.nodes.filter((node) => node.centre === centre && network.nodeLit(node.id));
    const pods = lit.reduce((sum, node) => sum + store.node(node.id).pods.size, 0);
    const readUs = CACHED_READ_SHARE * mean(model.controlPlane.apiServers.requestUs);
    const { requests, workUs } = listsOf(
      { nodes: lit.length, pods, services: store.services.length },
      readUs,
    );
    const { refused, lateUs } = server.lists.come(sim.now, FIRST_RELIST_SPREAD_US, workUs);
    if (lateUs > 0) server.refusals.add(Math.ceil(refused * requests));
    return lateUs;
  }

  #attach(centre: number): void {
    const watch = this.#watch(centre);
    if (watch.refusedUs >= 0) return; // nobody waits for a connection that is refused
    watch.searching = false;
    if (watch.server < 0) {
      watch.open = -1;
      watch.server = this.#serverFor(centre);
      watch.open = watch.server;
    }
    if (watch.server < 0) return; // the next change of availability tries again
    this.#clients.answered(centre, false);
    this.#scheduleDelivery(centre);
    this.#changed();
  }

  #serverFor(centre: number): number {
    const candidates = this.#servers.filter((server) => this.#serves(server, centre));
    return (candidates.find((server) => server.centre === centre) ?? candidates[0])?.id ?? -1;
  }

  #serves(server: Server, centre: number): boolean {
    const { network, model } = this.#core;
    if (!server.up || server.givenUp || !network.connected(centre, server.centre)) return false;
    if (server.expired > 0 && this.#watch(centre).open !== server.id) return false;
    const { clients, etcdMembers } = model.controlPlane.apiServers;
    if (clients === "ownCentre") return server.centre === centre || !this.#hasServer(centre);
    // Whoever has lost its own etcd is not ready, and leaves the load balancer.
    return etcdMembers === "all" || server.member >= 0;
  }

  #hasServer(centre: number): boolean {
    return this.#servers.some((server) => server.centre === centre);
  }

  #watch(centre: number): CentreWatch {
    const watch = this.#centres[centre];
    if (watch === undefined) fail(`centre ${centre} exists`);
    return watch;
  }
}
