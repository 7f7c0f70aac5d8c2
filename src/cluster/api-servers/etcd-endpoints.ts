/** Which member of etcd each API server talks to, and when it notices that etcd is gone or back. */
import type { ClusterCore } from "../core.js";
import type { Server } from "./api-server.js";
import type { EtcdState } from "./etcd-clients.js";

export class EtcdEndpoints {
  readonly #core: ClusterCore;

  constructor(core: ClusterCore) {
    this.#core = core;
  }

  /** The member that the server talks to from now on, or -1: its own, as long as that will do. */
  memberFor(server: Server): number {
    if (!server.up) return -1;
    return this.#fits(server) ? server.member : this.#choose(server);
  }

  /**
   * The server sees how etcd is now; `before`: the member that it talked to. Connections break with the process at their other
   * end; to one that is cut off or without power they wait. Returns whether a member answers.
   */
  look(server: Server, before: number): boolean {
    const { sim } = this.#core;
    const state = this.#state(server, before);
    if (state === undefined) return false;
    server.etcd.see(state, sim.now).forEach((at, resource) => {
      if (at > sim.now) sim.schedule(at, sim.kinds["api-dial"], server.id, resource);
    });
    return state === "there";
  }

  /** undefined: it can't tell, and believes what it did. */
  #state({ member }: Server, before: number): EtcdState | undefined {
    const { etcd, model } = this.#core;
    if (member >= 0) return etcd.memberPaused(member) ? "silent" : "there";
    if (before >= 0 && !etcd.memberUp(before)) return "gone";
    return model.controlPlane.etcd.members.some((_, id) => etcd.memberUp(id)) ? undefined : "gone";
  }

  #fits(server: Server): boolean {
    const { etcd } = this.#core;
    if (server.member < 0 || !this.#reaches(server, server.member)) return false;
    return !etcd.hasNoLeader(server.member) || !this.#reachable(server).some((member) => etcd.isLed(member));
  }

  /** Its own centre's, or the first; rather one that knows who leads. */
  #choose(server: Server): number {
    const { etcd } = this.#core;
    const reachable = this.#reachable(server);
    const led = reachable.filter((member) => !etcd.hasNoLeader(member));
    const members = led.length > 0 ? led : reachable;
    return members.find((member) => etcd.memberCentre(member) === server.centre) ?? members[0] ?? -1;
  }

  /** Members that it knows and reaches. */
  #reachable(server: Server): number[] {
    const { etcd, model } = this.#core;
    // A member without a vote answers none of their requests.
    const members = etcd.voters();
    const own = members.filter((member) => etcd.memberCentre(member) === server.centre);
    const isStacked = model.controlPlane.apiServers.etcdMembers === "ownCentre" && own.length > 0;
    return (isStacked ? own : members).filter((member) => this.#reaches(server, member));
  }

  #reaches({ centre }: Server, member: number): boolean {
    const { etcd, network } = this.#core;
    return (
      etcd.memberUp(member) &&
      !etcd.isShutOut(member) &&
      etcd.voters().includes(member) &&
      network.connected(centre, etcd.memberCentre(member))
    );
  }
}
