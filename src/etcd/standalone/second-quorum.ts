/**
 * Follows the members that had no power during a forced recovery. A study's operator reaches every other host, even
 * during a partition, and stops its member.
 */
import type { Micros } from "../../base/units/time.ts";
import { type EtcdCondition, serversByProgress } from "../database/host.ts";
import { FormerMembers } from "../former-members.ts";
import { type HostId, type MemberNumber, raftId } from "../model.ts";
import type { EtcdSimulation } from "../simulation.ts";
import type { ClientPlan } from "./model.ts";

export class SecondQuorum {
  /** For how long each client could write to the former members, until the last {@link update}. */
  readonly writableUs = new Map<ClientPlan, Micros>();
  readonly #world: EtcdSimulation;
  readonly #clients: readonly ClientPlan[];
  readonly #former: FormerMembers;
  #writers: ClientPlan[] = [];
  #updatedUs: Micros = 0;

  constructor(
    world: EtcdSimulation,
    clients: readonly ClientPlan[],
    isFailed: (member: MemberNumber) => boolean,
  ) {
    const { group } = world;
    this.#world = world;
    this.#clients = clients.filter(({ op }) => op === "put");
    this.#former = new FormerMembers({
      locationOf: (member) => group.hostOf(member),
      reaches: (from, to) => this.#reaches(from, to),
      isFailed,
      reachesCluster: (member) =>
        group.members.some(({ isUp, model }) => isUp && this.#reaches(group.hostOf(member), model.host)),
    });
  }

  /** Call this before the members are stopped. */
  onRecovery(isRestore: boolean): void {
    const { group } = this.#world;
    const known = serversByProgress(group)[0]?.configuration.voters;
    const voters = group.members.flatMap(({ number, model }) =>
      (known?.includes(raftId(number)) ?? !(model.isLearner || model.joinsLater)) ? number : [],
    );
    this.#former.add(voters, voters.length);
    for (const { number, hasPower } of group.members) if (hasPower) this.#former.delete(number);
    if (isRestore) this.#former.clusterIdChanged();
  }

  /** Call this after each change of a process, a host or a link. Returns the condition, if it holds. */
  update(): EtcdCondition | undefined {
    const { group, now } = this.#world;
    for (const client of this.#writers)
      this.writableUs.set(client, (this.writableUs.get(client) ?? 0) + now - this.#updatedUs);
    this.#updatedUs = now;
    for (const { number, isUp } of group.members) if (isUp) this.#former.delete(number);
    const members = this.#former.writable();
    this.#writers = this.#clients.filter(({ host, targets }) =>
      members.some((one) => targets.includes(one) && this.#reaches(host, group.hostOf(one))),
    );
    if (members.length === 0) return undefined;
    const centres = new Set(members.map((one) => group.model.hosts[group.hostOf(one)]?.centre));
    const detail = [...centres].join(", ");
    return { of: "etcd", condition: "twoWriters", cause: null, amount: 0, unit: "writes", detail };
  }

  #reaches(from: HostId, to: HostId): boolean {
    const { network } = this.#world;
    return from === to || (network.isReachable(from, to) && network.isReachable(to, from));
  }
}
