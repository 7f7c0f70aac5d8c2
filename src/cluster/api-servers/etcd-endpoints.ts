/**
 * Chooses the etcd member that each API server uses, and detects when the server loses or regains etcd.
 *
 * An API server keeps its etcd member during a defragmentation, and its load balancer keeps the API server. Real API
 * servers spread their requests over their members, and fail their readiness check.
 */

import type { ClusterCore } from "../core.ts";
import { centreAt } from "../network/rules/locations.ts";
import type { Server } from "./api-server.ts";
import type { EtcdState } from "./etcd-clients.ts";

export class EtcdEndpoints {
  readonly #core: ClusterCore;

  constructor(core: ClusterCore) {
    this.#core = core;
  }

  /**
   * Returns the member that the server should use, or -1. The server keeps its current member for as long as
   * that is usable.
   */
  memberFor(server: Server): number {
    if (!server.up) return -1;
    return this.#canKeepMember(server) ? server.member : this.#choose(server);
  }

  /** Returns the member through which a client that knows all members can write from this centre. */
  writableFrom(centre: number): number | undefined {
    const { etcd } = this.#core;
    if (etcd.isFull) return undefined;
    const usable = etcd
      .voters()
      .filter((one) => this.#reaches({ centre }, one) && !etcd.isDefragmenting(one) && etcd.writableAt(one));
    return this.#local({ centre }, usable)[0] ?? usable[0];
  }

  /**
   * Updates the server's etcd connections and returns whether a member responds. `before` is the member that
   * the server used until now. A connection breaks when the member's process dies, but only stalls if the
   * member is partitioned away or has lost power.
   */
  updateConnections(server: Server, before: number): boolean {
    const { sim } = this.#core;
    const state = this.#state(server, before);
    if (state === undefined) return false;
    server.etcd.update(state, sim.now).forEach((at, resource) => {
      if (at > sim.now) sim.schedule(at, sim.kinds["api-dial"], server.id, resource);
    });
    return state === "available";
  }

  /**
   * Returns the state of etcd as the API server sees it. Returns undefined if members are running but
   * unreachable, because the server's connections then stay as they were.
   */
  #state({ member }: Server, before: number): EtcdState | undefined {
    const { etcd, model } = this.#core;
    if (member >= 0) return etcd.memberPaused(member) ? "unresponsive" : "available";
    if (before >= 0 && !etcd.memberUp(before)) return "down";
    const { members } = model.controlPlane.etcd;
    return members.length === 0 || members.some((_, id) => etcd.memberUp(id)) ? undefined : "down";
  }

  #canKeepMember(server: Server): boolean {
    const { etcd } = this.#core;
    if (server.member < 0 || !this.#reaches(server, server.member)) return false;
    return !etcd.hasNoLeader(server.member) || !this.#reachable(server).some((member) => etcd.isLed(member));
  }

  /**
   * Chooses a reachable etcd member for the API server, or returns -1. Members that have a leader are
   * preferred. Among those, the member in the server's own centre wins, or else the first one.
   */
  #choose(server: Server): number {
    const { etcd } = this.#core;
    const reachable = this.#reachable(server);
    const withLeader = reachable.filter((member) => !etcd.hasNoLeader(member));
    const members = withLeader.length > 0 ? withLeader : reachable;
    return this.#local(server, members)[0] ?? members[0] ?? -1;
  }

  /** Returns the members that the server is configured with and can reach. */
  #reachable(server: Server): number[] {
    const { etcd, model } = this.#core;
    // Learners do not serve the API servers' requests.
    const members = etcd.voters();
    const local = this.#local(server, members);
    const isStacked = model.controlPlane.apiServers.etcdMembers === "ownCentre" && local.length > 0;
    return (isStacked ? local : members).filter((member) => this.#reaches(server, member));
  }

  /** Returns the members on the server's node, or else those in its centre. */
  #local({ centre }: Pick<Server, "centre">, members: readonly number[]): number[] {
    const { etcd, model } = this.#core;
    const beside = members.filter((member) => etcd.memberCentre(member) === centre);
    if (beside.length > 0) return beside;
    return members.filter((member) => centreAt(model, etcd.memberCentre(member)) === centreAt(model, centre));
  }

  #reaches({ centre }: Pick<Server, "centre">, member: number): boolean {
    const { etcd, network } = this.#core;
    return (
      etcd.memberUp(member) &&
      !etcd.isShutOut(member) &&
      etcd.voters().includes(member) &&
      network.connected(centre, etcd.memberCentre(member))
    );
  }
}
