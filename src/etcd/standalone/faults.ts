/**
 * Applies a study's events to the group and reverts them. If two faults overlap, their target recovers when
 * both have ended.
 */

import { unreachable } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import { scaled } from "../../engine/variates.ts";
import type { Backup, StartOptions } from "../group-types.ts";
import type { HostId, MemberNumber, PathModel } from "../model.ts";
import type { EtcdSimulation } from "../simulation.ts";
import type { AppliedAction, Occurrence } from "./event-schedule.ts";
import type { EtcdVariant, StudyAction, StudyLink, StudyScope } from "./model.ts";
import type { Operator } from "./operator.ts";
import { SecondQuorum } from "./second-quorum.ts";

/** The members that an event affects. */
interface FaultTarget {
  readonly name: string;
  readonly members: readonly MemberNumber[];
  /**
   * Set if the event targets a whole centre, in which case network faults also affect the centre's clients.
   */
  readonly centre: string | undefined;
}

const ALL_MEMBERS = "all members";

export class Faults {
  readonly secondQuorum: SecondQuorum;
  readonly #variant: EtcdVariant;
  readonly #world: EtcdSimulation;
  readonly #operator: Operator;
  /** Called with the source member when the group is recreated from one member's data. */
  readonly #onRecovery: (member: MemberNumber) => void;
  /**
   * For each member, the number of active faults that have killed its process. `#powerOffCounts` counts those
   * that have cut its power.
   */
  readonly #killCounts: number[];
  readonly #powerOffCounts: number[];
  /**
   * For each member, whether it was left out when the group was recreated by force-new-cluster or a restore.
   * Such a member's log belongs to the old group, so it can only be part of a second quorum.
   */
  readonly #isRetired: boolean[];
  /** The latest backup that each backup event has taken, by event index. */
  readonly #backups = new Map<number, Backup>();
  readonly #slowDiskCounts: number[];

  constructor(
    variant: EtcdVariant,
    world: EtcdSimulation,
    operator: Operator,
    onRecovery: (member: MemberNumber) => void,
  ) {
    this.#variant = variant;
    this.#world = world;
    this.#operator = operator;
    this.#onRecovery = onRecovery;
    const none = variant.etcd.members.map(() => 0);
    this.#killCounts = [...none];
    this.#powerOffCounts = [...none];
    this.#slowDiskCounts = [...none];
    this.#isRetired = variant.etcd.members.map(() => false);
    this.secondQuorum = new SecondQuorum(world, variant.clients, (member) => this.#isHeld(member));
  }

  /**
   * Applies an action. Returns undefined if it targets the leader and there is none. `event` is the event's
   * index in the variant, and `forUs` is the duration of this occurrence.
   */
  inject(
    action: StudyAction,
    event: number,
    occurrence: Occurrence,
    forUs: Micros | undefined,
  ): AppliedAction | undefined {
    switch (action.kind) {
      case "crash":
      case "power":
      case "isolate":
      case "slowDisk":
      case "start": {
        const affected = this.#resolveScope(action.scope);
        return affected === undefined
          ? undefined
          : { target: affected.name, undo: this.#injectIntoMembers(action, affected) };
      }
      case "linkDown":
        return { target: this.#linksText(action.links), undo: this.#partition(action.links) };
      case "slowLink":
        return { target: this.#linksText(action.links), undo: this.#degrade(action) };
      case "moveLeader":
      case "addMember":
      case "promote":
      case "removeMember":
        return this.#requestFromOperator(action, occurrence);
      case "deleteKeys":
      case "compact":
      case "disarm":
        this.#operator.maintain([action], occurrence);
        return { target: ALL_MEMBERS, undo: undefined };
      case "defragment":
        return this.#defragment(action.scope, occurrence, forUs);
      case "forceNewCluster":
        this.#recreateGroup([action.member], { forceNewCluster: true });
        return this.#withoutUndo(action.member);
      case "backup":
        this.#backups.set(event, this.#world.group.databaseFile(action.member));
        return this.#withoutUndo(action.member);
      case "restore":
        return this.#restore(action, occurrence);
      default:
        return unreachable(action);
    }
  }

  /** The members whose disks are slow now. */
  get slowMembers(): MemberNumber[] {
    return this.#slowDiskCounts.flatMap((count, member) => (count > 0 ? [member] : []));
  }

  #defragment(
    scope: StudyScope | undefined,
    occurrence: Occurrence,
    forUs: Micros | undefined,
  ): AppliedAction | undefined {
    const affected = scope && this.#resolveScope(scope);
    if (scope !== undefined && affected === undefined) return undefined;
    const command = { kind: "defragment", ...(forUs !== undefined && { forUs }) } as const;
    this.#operator.maintain(
      affected?.members.map((member) => ({ ...command, member })) ?? [command],
      occurrence,
    );
    return { target: affected?.name ?? ALL_MEMBERS, undo: undefined };
  }

  #resolveScope(scope: StudyScope): FaultTarget | undefined {
    const { group } = this.#world;
    switch (scope.kind) {
      case "members":
        return { name: this.#namesOf(scope.members), members: scope.members, centre: undefined };
      case "centre":
        return this.#centre(scope.centre);
      case "leader":
      case "leaderCentre": {
        const leader = group.leader();
        if (leader === undefined) return undefined;
        const host = this.#variant.etcd.hosts[group.hostOf(leader)];
        if (scope.kind === "leaderCentre") return this.#centre(host?.centre ?? "");
        return { name: group.member(leader).name, members: [leader], centre: undefined };
      }
      default:
        return unreachable(scope);
    }
  }

  #centre(centre: string): FaultTarget {
    const { hosts, members } = this.#variant.etcd;
    const inside = members.flatMap(({ host }, member) => (hosts[host]?.centre === centre ? [member] : []));
    return { name: centre, members: inside, centre };
  }

  #injectIntoMembers(
    action: Extract<StudyAction, { readonly kind: "crash" | "power" | "isolate" | "slowDisk" | "start" }>,
    affected: FaultTarget,
  ): (() => void) | undefined {
    const { group } = this.#world;
    switch (action.kind) {
      case "crash":
        for (const member of affected.members) this.#kill(member);
        return () => {
          for (const member of affected.members) this.#release(member);
        };
      case "power": {
        // If a whole centre loses power, also disconnect its clients from all members.
        const heal =
          affected.centre === undefined ? undefined : this.#partition(this.#clientLinks(affected.centre));
        for (const member of affected.members) this.#powerOff(member);
        return () => {
          for (const member of affected.members) this.#powerOn(member);
          heal?.();
        };
      }
      case "isolate":
        return this.#partition(this.#linksAround(affected, action.direction));
      case "slowDisk":
        for (const member of affected.members) {
          this.#slowDiskCounts[member] = (this.#slowDiskCounts[member] as number) + 1;
          group.setFsync(member, action.fsyncUs);
        }
        return () => {
          for (const member of affected.members) {
            const remaining = (this.#slowDiskCounts[member] as number) - 1;
            this.#slowDiskCounts[member] = remaining;
            if (remaining === 0) group.setFsync(member, undefined);
          }
        };
      case "start":
        for (const member of affected.members) {
          this.#killCounts[member] = 0;
          this.#startIfAllowed(member);
        }
        return undefined;
    }
  }

  #kill(member: MemberNumber): void {
    this.#killCounts[member] = (this.#killCounts[member] as number) + 1;
    this.#world.group.kill(member);
  }

  #release(member: MemberNumber): void {
    this.#killCounts[member] = Math.max(0, (this.#killCounts[member] as number) - 1);
    this.#startIfAllowed(member);
  }

  #powerOff(member: MemberNumber): void {
    this.#powerOffCounts[member] = (this.#powerOffCounts[member] as number) + 1;
    this.#world.group.powerOff(member);
  }

  #powerOn(member: MemberNumber): void {
    const remaining = Math.max(0, (this.#powerOffCounts[member] as number) - 1);
    this.#powerOffCounts[member] = remaining;
    if (remaining === 0) this.#world.group.powerOn(member);
    this.#startIfAllowed(member);
  }

  #startIfAllowed(member: MemberNumber, options: StartOptions = {}): void {
    const { group } = this.#world;
    const joinsLater = this.#variant.etcd.members[member]?.joinsLater === true && options.wiped !== true;
    if (this.#isHeld(member) || this.#isRetired[member] === true || group.member(member).isUp) return;
    if (joinsLater && group.member(member).incarnation === 0) return;
    group.startMember(member, options);
  }

  #isHeld(member: MemberNumber): boolean {
    return (this.#killCounts[member] as number) > 0 || (this.#powerOffCounts[member] as number) > 0;
  }

  #partition(links: readonly StudyLink[]): () => void {
    const { network } = this.#world;
    for (const [from, to] of links) network.partition(from, to);
    return () => {
      for (const [from, to] of links) network.heal(from, to);
    };
  }

  #degrade({
    links,
    oneWayUs,
    loss,
    latencyFactor,
  }: Extract<StudyAction, { readonly kind: "slowLink" }>): () => void {
    const { network } = this.#world;
    for (const [from, to] of links) {
      const path = this.#path(from, to);
      const delayUs = latencyFactor === undefined ? path.oneWayUs : scaled(path.oneWayUs, latencyFactor);
      network.setPath(from, to, { oneWayUs: oneWayUs ?? delayUs, loss: loss ?? path.loss });
    }
    return () => {
      for (const [from, to] of links) network.setPath(from, to, this.#path(from, to));
    };
  }

  #path(from: HostId, to: HostId): PathModel {
    return this.#variant.etcd.paths[from]?.[to] ?? { oneWayUs: { kind: "constant", value: 0 }, loss: 0 };
  }

  #requestFromOperator(
    action: Extract<StudyAction, { readonly kind: "moveLeader" | "addMember" | "promote" | "removeMember" }>,
    occurrence: Occurrence,
  ): AppliedAction {
    const { member } = action;
    this.#operator.perform(action, occurrence, () => {
      if (action.kind !== "addMember") return;
      // A new member starts with an empty disk, even if an earlier member with this number left data.
      this.#isRetired[member] = false;
      this.#killCounts[member] = 0;
      this.#startIfAllowed(member, { wiped: true });
    });
    return this.#withoutUndo(member);
  }

  #restore(
    { members, from }: Extract<StudyAction, { readonly kind: "restore" }>,
    occurrence: Occurrence,
  ): AppliedAction {
    const backup = this.#backups.get(from);
    const target = this.#namesOf(members);
    if (backup === undefined) {
      occurrence.refusal = "no backup was taken";
      return { target, undo: undefined };
    }
    this.#recreateGroup(members, { restore: { backup, members } });
    return { target, undo: undefined };
  }

  /** Recreates the group with only these members. The others stay out of it unless they are added again. */
  #recreateGroup(members: readonly MemberNumber[], options: StartOptions): void {
    const { group } = this.#world;
    this.secondQuorum.onRecovery(options.restore !== undefined);
    for (const { number } of this.#world.group.members) {
      this.#isRetired[number] = !members.includes(number);
      group.kill(number);
    }
    const [first] = members;
    if (first !== undefined) this.#onRecovery(first);
    for (const member of members) {
      this.#killCounts[member] = 0;
      this.#powerOffCounts[member] = 0;
      group.powerOn(member);
      group.startMember(member, options);
    }
  }

  #withoutUndo(member: MemberNumber): AppliedAction {
    return { target: this.#namesOf([member]), undo: undefined };
  }

  /**
   * Returns the links between the fault's target and the rest of the network. The links of the human
   * operator's host are left out, because it can always reach the members.
   */
  #linksAround({ members, centre }: FaultTarget, direction: "both" | "in" | "out"): StudyLink[] {
    const { hosts, members: all } = this.#variant.etcd;
    const inside =
      centre === undefined
        ? members.map((member) => all[member]?.host ?? 0)
        : [...hosts.keys()].filter(
            (host) => hosts[host]?.centre === centre && host !== this.#variant.operatorHost,
          );
    // Isolating a member separates it only from the other members, so its clients can still reach it.
    const others = centre === undefined ? all.map(({ host }) => host) : [...hosts.keys()];
    const outside = others.filter((host) => !inside.includes(host) && host !== this.#variant.operatorHost);
    return inside.flatMap((one) =>
      outside.flatMap((other): StudyLink[] => {
        const [out, back]: [StudyLink, StudyLink] = [
          [one, other],
          [other, one],
        ];
        if (direction === "both") return [out, back];
        return direction === "out" ? [out] : [back];
      }),
    );
  }

  /** Returns the links between a centre's clients and all members. */
  #clientLinks(centre: string): StudyLink[] {
    const { hosts, members } = this.#variant.etcd;
    const clients = this.#variant.clients
      .map(({ host }) => host)
      .filter((host) => hosts[host]?.centre === centre);
    return clients.flatMap((client) =>
      members.flatMap(({ host }): StudyLink[] => [
        [client, host],
        [host, client],
      ]),
    );
  }

  #linksText(links: readonly StudyLink[]): string {
    const { hosts } = this.#variant.etcd;
    const texts = links.map(([from, to]) => {
      const [a, b] = [hosts[from], hosts[to]];
      return links.length <= 2 ? `${a?.name} to ${b?.name}` : `${a?.centre} to ${b?.centre}`;
    });
    return [...new Set(texts)].join(", ");
  }

  #namesOf(members: readonly MemberNumber[]): string {
    return members.map((member) => this.#world.group.member(member).name).join(", ");
  }
}
