/**
 * Injects the faults of a fuzz plan into a simulated etcd cluster. A temporary fault is reverted when its
 * duration ends, or earlier if `heal` is called.
 */
import { unreachable } from "../../src/base/assert.ts";
import { MILLISECOND, type Micros, SECOND } from "../../src/base/units/time.ts";
import type { RecordSink } from "../../src/etcd/clients/client-record.ts";
import { targetOf } from "../../src/etcd/clients/client-record.ts";
import { OpenLoopWriter } from "../../src/etcd/clients/workloads.ts";
import { type HostId, type MemberNumber, raftId } from "../../src/etcd/model.ts";
import type { Request, ResponseBody } from "../../src/etcd/requests.ts";
import type { EtcdSimulation } from "../../src/etcd/simulation.ts";
import { membersOf } from "../../src/raft/configuration.ts";
import type { Counter, FaultKind } from "./counts.ts";
import type { FuzzObserver } from "./observer.ts";
import type { Fault, FuzzPlan, MemberSelector } from "./plan.ts";
import { Administrator, type Script, type Step } from "./script.ts";

/**
 * How many times the administrator tries a request, pausing between attempts. Retries stop once the faults
 * are healed.
 */
const TRIES = 6;
const RETRY_PAUSE_US: Micros = 700 * MILLISECOND;
/** The value size of one large put. */
const LARGE_BYTES = 1_000_000;
const LARGE_PUTS = 8;
/**
 * A power failure that should hit in the middle of a write first waits until the member has unsynced entries.
 * These constants are the maximum wait and the polling interval.
 */
const MID_WRITE_WAIT_US: Micros = SECOND;
const MID_WRITE_POLL_US: Micros = 97;
const NO_MEMBER: MemberNumber = -1;

export class FaultInjector {
  readonly #plan: FuzzPlan;
  readonly #world: EtcdSimulation;
  readonly #observer: FuzzObserver;
  readonly #counter: Counter;
  readonly #sink: RecordSink;
  readonly admin: Administrator;
  /** The functions that revert the active faults. */
  readonly #undo = new Set<() => void>();
  /** Members that have been started at least once. */
  readonly #started = new Set<MemberNumber>();
  /** Members that have lost their disk and must not restart. */
  readonly #lost = new Set<MemberNumber>();
  /** Members whose removal has been requested. Their IDs cannot be reused. */
  readonly #removed = new Set<MemberNumber>();
  readonly #bursts: OpenLoopWriter[] = [];
  #isHealed = false;
  #isOver = false;

  constructor(
    plan: FuzzPlan,
    world: EtcdSimulation,
    observer: FuzzObserver,
    counter: Counter,
    sink: RecordSink,
  ) {
    this.#plan = plan;
    this.#world = world;
    this.#observer = observer;
    this.#counter = counter;
    this.#sink = sink;
    this.admin = new Administrator(world.clientHost(plan.adminHost), plan.model, sink);
    for (const [member, one] of plan.model.members.entries())
      if (one.joinsLater !== true) this.#started.add(member);
    for (const fault of plan.faults) world.at(fault.atUs, () => this.#inject(fault));
  }

  /**
   * Reverts all active faults. A member that lost its disk and has not been replaced yet is removed from the
   * cluster without a replacement.
   */
  heal(): void {
    this.#isHealed = true;
    for (const undo of [...this.#undo]) undo();
    for (const burst of this.#bursts) burst.stop();
    this.reconcileMembers();
    if (this.#lost.size > 0) this.admin.run(this.#removeLost());
    this.admin.run(this.#clearSpaceAlarms());
  }

  /** Stops the administrator's alarm handling once the cluster has recovered. */
  end(): void {
    this.#isOver = true;
  }

  /** Starts the members of the current configuration and stops all others, as an operator would. */
  reconcileMembers(): void {
    const { group } = this.#world;
    const members = membersOf(this.#observer.configuration);
    for (const [member] of this.#plan.model.members.entries()) {
      if (!members.includes(raftId(member))) group.kill(member);
      else if (!this.#lost.has(member)) this.#start(member, true);
    }
  }

  /** The members that must make progress: those in the configuration that still have their disk. */
  get activeMembers(): readonly MemberNumber[] {
    return membersOf(this.#observer.configuration)
      .map((id) => id - 1)
      .filter((member) => !this.#lost.has(member));
  }

  #inject(fault: Fault): void {
    if (this.#isHealed) return;
    switch (fault.type) {
      case "kill":
        this.#kill(fault.member, fault.forUs);
        return;
      case "power-off":
        this.#powerOff(fault);
        return;
      case "cut":
        this.#count("cut of one direction");
        this.#partitionFor([[fault.from, fault.to]], fault.forUs);
        return;
      case "isolate": {
        const member = this.#resolve(fault.member);
        if (member === undefined) return;
        const { members, hosts } = this.#plan.model;
        const far = fault.fromClients ? hosts.map((_, host) => host) : members.map(({ host }) => host);
        this.#count(fault.fromClients ? "isolated member, from clients too" : "isolated member");
        this.#partitionFor(linksBetween([this.#hostOf(member)], far), fault.forUs);
        return;
      }
      case "isolate-centre": {
        const { hosts } = this.#plan.model;
        const inside = hosts.flatMap(({ centre }, host) => (centre === fault.centre ? [host] : []));
        const outside = hosts.flatMap(({ centre }, host) => (centre === fault.centre ? [] : [host]));
        if (outside.length === 0) return;
        this.#count("isolated centre");
        this.#partitionFor(linksBetween(inside, outside), fault.forUs);
        return;
      }
      case "flap":
        this.#count("flapping line");
        this.#flap(fault);
        return;
      case "line":
        this.#count(
          fault.what === "loss" ? "lossy line" : fault.what === "jitter" ? "line with jitter" : "slow line",
        );
        this.#degradeLink(fault);
        return;
      case "slow-disk": {
        const { group } = this.#world;
        const member = this.#resolve(fault.member);
        if (member === undefined) return;
        this.#count("slow disk");
        group.setFsync(member, fault.fsyncUs);
        this.#undoAfter(fault.forUs, () => group.setFsync(member, undefined));
        return;
      }
      case "add":
        if (this.#removed.has(fault.member)) return;
        this.#count(fault.isLearner ? "learner to be added" : "voter to be added");
        this.admin.run(this.#add(fault.member, fault.isLearner, fault.startAfterUs));
        return;
      case "promote":
        this.#count("learner to be promoted");
        this.admin.run(this.#promote(fault.member));
        return;
      case "remove":
        this.#remove(fault.member);
        return;
      case "lose-disk":
        this.#loseDisk(fault.member, fault.replacement);
        return;
      case "move-leader":
        this.#count("lead to be moved");
        this.admin.run(this.#moveLeader(fault.target));
        return;
      case "compact":
        this.#count("compaction");
        this.admin.run(this.#compact(fault.keep));
        return;
      case "burst":
        this.#burst(fault);
        return;
      case "fill":
        if (this.#plan.model.quotaBytes > LARGE_PUTS * LARGE_BYTES) return;
        this.#count("quota filled");
        this.#undoAfter(fault.forUs, () => this.admin.run(this.#clearSpaceAlarms()));
        this.admin.run(this.#fill());
        return;
      case "wipe":
        this.#wipe(fault.member, fault.forUs);
        return;
      default:
        unreachable(fault);
    }
  }

  #count(kind: FaultKind): void {
    this.#counter.fault(kind);
  }

  #resolve(selector: MemberSelector): MemberNumber | undefined {
    return selector === "leader" ? this.#world.group.leader() : selector;
  }

  #hostOf(member: MemberNumber): HostId {
    return targetOf(this.#plan.model, member).host;
  }

  /** Calls `undo` after `forUs`, or when the faults are healed if that is earlier. */
  #undoAfter(forUs: Micros, undo: () => void): void {
    const once = (): void => {
      if (this.#undo.delete(once)) undo();
    };
    this.#undo.add(once);
    this.#world.at(this.#world.now + forUs, once);
  }

  // Process and disk faults.

  #kill(selector: MemberSelector, forUs: Micros): void {
    const { group } = this.#world;
    const member = this.#resolve(selector);
    if (member === undefined || !group.member(member).isUp) return;
    this.#count("kill -9");
    group.kill(member);
    this.#undoAfter(forUs, () => this.#start(member, false));
  }

  #powerOff({ members, isMidWrite, forUs }: Extract<Fault, { type: "power-off" }>): void {
    const { group } = this.#world;
    const chosen = new Set(members.map((selector) => this.#resolve(selector) ?? NO_MEMBER));
    const up = [...chosen].filter((member) => member !== NO_MEMBER && group.member(member).isUp);
    if (up.length === 0) return;
    this.#count(up.length > 1 ? "power off of several at once" : "power off");
    const startUs = isMidWrite ? this.#world.now + MID_WRITE_WAIT_US : this.#world.now;
    for (const member of up) this.#cutPowerBy(member, startUs);
    this.#undoAfter(forUs + (startUs - this.#world.now), () => {
      for (const member of up) this.#start(member, false);
    });
  }

  /** Powers the member off as soon as it has unsynced entries, or at `latestUs` at the latest. */
  #cutPowerBy(member: MemberNumber, latestUs: Micros): void {
    if (this.#isHealed) return;
    const log = this.#world.group.member(member).server?.loop.node.log;
    if (this.#world.now >= latestUs || (log !== undefined && log.stableIndex < log.lastIndex))
      this.#cutPower(member);
    else this.#world.at(this.#world.now + MID_WRITE_POLL_US, () => this.#cutPowerBy(member, latestUs));
  }

  /** Powers the member off and counts lost entries and torn writes. */
  #cutPower(member: MemberNumber): void {
    const { group } = this.#world;
    const log = group.member(member).server?.loop.node.log;
    const written = log?.lastIndex ?? 0;
    const stable = log?.stableIndex ?? 0;
    group.powerOff(member);
    const left = group.member(member).lastLogIndex;
    if (left < written) this.#counter.transition("restart with unsynced entries lost");
    if (left > stable) this.#counter.transition("restart with a torn write");
  }

  /**
   * Starts the member if it is down. A member that has never run is started only if `allowFirstStart` is set.
   */
  #start(member: MemberNumber, allowFirstStart: boolean): void {
    const { group } = this.#world;
    if (this.#lost.has(member) || !(allowFirstStart || this.#started.has(member))) return;
    if (!group.member(member).hasPower) group.powerOn(member);
    if (group.member(member).isUp) return;
    if (this.#started.has(member)) this.#count("restart");
    this.#started.add(member);
    group.startMember(member);
  }

  #wipe(member: MemberNumber, forUs: Micros): void {
    const { group } = this.#world;
    if (!group.member(member).isUp || !membersOf(this.#observer.configuration).includes(raftId(member)))
      return;
    group.powerOff(member);
    this.#undoAfter(forUs, () => {
      if (group.member(member).isUp) return;
      if (!group.member(member).hasPower) group.powerOn(member);
      group.startMember(member, { wiped: true });
    });
  }

  // Network faults.

  #partitionFor(links: readonly (readonly [HostId, HostId])[], forUs: Micros): void {
    const { network } = this.#world;
    for (const [from, to] of links) network.partition(from, to);
    this.#undoAfter(forUs, () => {
      for (const [from, to] of links) network.heal(from, to);
    });
  }

  #flap({ between: [a, b], downUs, upUs, forUs }: Extract<Fault, { type: "flap" }>): void {
    const untilUs = this.#world.now + forUs;
    const again = (): void => {
      if (this.#isHealed || this.#world.now >= untilUs) return;
      this.#partitionFor(
        [
          [a, b],
          [b, a],
        ],
        downUs,
      );
      this.#world.at(this.#world.now + downUs + upUs, again);
    };
    again();
  }

  #degradeLink({ from, to, oneWayUs, loss, forUs }: Extract<Fault, { type: "line" }>): void {
    const { network } = this.#world;
    const before = this.#plan.model.paths[from]?.[to];
    if (before === undefined) return;
    network.setPath(from, to, { oneWayUs, loss });
    this.#undoAfter(forUs, () => network.setPath(from, to, before));
  }

  // Administrator actions.

  /** Sends the request to each member in turn, starting with `first`, until one returns a final outcome. */
  *#sendWithRetries(
    request: Request,
    first: MemberNumber,
    isFinal: (outcome: ResponseBody) => boolean,
  ): RequestScript {
    const members = this.#plan.model.members
      .map((_, member) => member)
      .filter((member) => this.#started.has(member));
    const at = Math.max(0, members.indexOf(first));
    for (let tries = 0; tries < TRIES && !this.#isHealed; tries++) {
      const member = members[(at + tries) % members.length] ?? first;
      const outcome = yield { type: "request", member, request };
      this.#countRejection(outcome);
      if (outcome !== undefined && isFinal(outcome)) return outcome;
      yield { type: "pause", forUs: RETRY_PAUSE_US };
    }
    return undefined;
  }

  #countRejection(outcome: ResponseBody | undefined): void {
    if (outcome?.type !== "error") return;
    const { message } = outcome;
    if (message.includes("in sync with leader")) this.#counter.transition("promotion refused, not in sync");
    else if (message.includes("not enough started"))
      this.#counter.transition("change refused, too few started");
    else if (message.includes("unhealthy")) this.#counter.transition("change refused, unhealthy");
    else if (message.includes("took too long")) this.#counter.transition("transfer of the lead given up");
    else if (message.includes("not leader") || message.includes("bad leader"))
      this.#counter.transition("transfer of the lead refused");
  }

  get #leaderOrFirst(): MemberNumber {
    return this.#world.group.leader() ?? 0;
  }

  *#add(member: MemberNumber, isLearner: boolean, startAfterUs: Micros): Script {
    const request: Request = { type: "memberAdd", member, isLearner };
    const outcome = yield* this.#sendWithRetries(
      request,
      this.#leaderOrFirst,
      (answer) => answer.type === "members" || isError(answer, "already exist"),
    );
    if (outcome === undefined) return;
    yield { type: "pause", forUs: startAfterUs };
    if (!this.#isHealed && membersOf(this.#observer.configuration).includes(raftId(member)))
      this.#start(member, true);
  }

  *#promote(member: MemberNumber): Script {
    yield* this.#sendWithRetries(
      { type: "memberPromote", member },
      this.#leaderOrFirst,
      (answer) =>
        answer.type === "members" ||
        isError(answer, "not found") ||
        isError(answer, "only promote a learner member"),
    );
  }

  #remove(selector: MemberSelector): void {
    const member = this.#resolve(selector);
    if (member === undefined || !this.#canRemove(member)) return;
    this.#count("member to be removed");
    this.#removed.add(member);
    this.admin.run(this.#removal(member, false));
  }

  /**
   * Whether the member can be removed safely. No member may have lost its disk, and if the member is a voter,
   * at least two other voters must remain. In a cluster of two voters, the removed voter may be the only one
   * that knows that the removal is committed. The other voter can then never be elected, as in real etcd.
   */
  #canRemove(member: MemberNumber): boolean {
    const { voters } = this.#observer.configuration;
    const id = raftId(member);
    const left = voters.filter((voter) => voter !== id && !this.#removed.has(voter - 1));
    return this.#lost.size === 0 && (!voters.includes(id) || left.length >= 2);
  }

  *#removal(member: MemberNumber, isUntilDone: boolean): Script {
    const request: Request = { type: "memberRemove", member };
    const isFinal = (answer: ResponseBody): boolean =>
      answer.type === "members" || isError(answer, "not found");
    const outcome = yield* this.#sendWithRetries(request, this.#leaderOrFirst, isFinal);
    if (outcome === undefined && isUntilDone && !this.#isHealed) yield* this.#removal(member, true);
  }

  #loseDisk(selector: MemberSelector, replacement: MemberNumber): void {
    const { voters } = this.#observer.configuration;
    const member = this.#resolve(selector);
    if (
      member === undefined ||
      !this.#canRemove(member) ||
      voters.length < 3 ||
      !voters.includes(raftId(member))
    )
      return;
    // Skip the fault while a voter is being removed, because losing a disk as well could leave too few voters
    // for a quorum.
    if (voters.some((id) => this.#removed.has(id - 1))) return;
    this.#count("disk lost");
    this.#lost.add(member);
    this.#removed.add(member);
    this.#world.group.powerOff(member);
    this.admin.run(this.#replace(member, replacement));
  }

  *#replace(member: MemberNumber, replacement: MemberNumber): Script {
    yield { type: "pause", forUs: SECOND };
    yield* this.#removal(member, true);
    if (!this.#removed.has(replacement)) yield* this.#add(replacement, false, SECOND);
  }

  /** After healing, removes any member without a disk that is still in the configuration. */
  *#removeLost(): Script {
    for (const member of this.#lost) {
      while (membersOf(this.#observer.configuration).includes(raftId(member))) {
        const others = this.activeMembers;
        const asked = others[this.#world.now % others.length] ?? 0;
        yield { type: "request", member: asked, request: { type: "memberRemove", member } };
        yield { type: "pause", forUs: RETRY_PAUSE_US };
      }
    }
  }

  *#moveLeader(target: MemberNumber): Script {
    const leader = this.#world.group.leader();
    if (leader === undefined) return;
    const outcome = yield { type: "request", member: leader, request: { type: "moveLeader", target } };
    this.#countRejection(outcome);
    if (outcome?.type === "moved") this.#counter.transition("transfer of the lead done");
  }

  *#compact(keep: number): Script {
    const revision = Math.max(1, (this.#world.group.member(this.#leaderOrFirst).store?.revision ?? 1) - keep);
    yield { type: "request", member: this.#leaderOrFirst, request: { type: "compact", revision } };
  }

  *#fill(): Script {
    for (let i = 0; i < LARGE_PUTS && !this.#isHealed; i++) {
      const value = `large:${i}`;
      const request: Request = { type: "put", key: "large", value, bytes: LARGE_BYTES };
      const outcome = yield { type: "request", member: this.#leaderOrFirst, request };
      if (outcome !== undefined && isError(outcome, "space exceeded")) return;
    }
  }

  /**
   * Frees space and disarms the NOSPACE alarm. After healing this repeats until the run ends, because a
   * member that was defragmented before it applied the compaction is still over its quota and raises the
   * alarm again.
   */
  *#clearSpaceAlarms(): Script {
    while (!this.#isOver) {
      const contact = this.#leaderOrFirst;
      const alarms = yield { type: "request", member: contact, request: alarm("get", 0) };
      const members = alarms?.type === "alarm" ? alarms.members : [];
      if (members.length > 0) yield* this.#freeSpace(contact, members);
      else if (alarms?.type === "alarm" && !this.#isHealed) return;
      yield { type: "pause", forUs: RETRY_PAUSE_US };
    }
  }

  *#freeSpace(contact: MemberNumber, raisedBy: readonly MemberNumber[]): Script {
    yield { type: "request", member: contact, request: { type: "deleteRange", key: "large" } };
    const revision = this.#world.group.member(contact).store?.revision ?? 1;
    yield { type: "request", member: contact, request: { type: "compact", revision } };
    yield { type: "pause", forUs: RETRY_PAUSE_US };
    for (const member of this.activeMembers)
      yield { type: "request", member, request: { type: "defragment" } };
    for (const member of raisedBy)
      yield { type: "request", member: contact, request: alarm("deactivate", member) };
  }

  #burst({ host, member, puts, intervalUs, atUs }: Extract<Fault, { type: "burst" }>): void {
    this.#count("burst of puts");
    const client = `burst@${atUs}`;
    const options = { client, sink: this.#sink, timeoutUs: 3 * SECOND, intervalUs, count: puts };
    const target = targetOf(this.#plan.model, member);
    this.#bursts.push(new OpenLoopWriter(this.#world.clientHost(host), { ...options, target }));
  }

  get areBurstsOver(): boolean {
    return this.#bursts.every((burst) => burst.isFinished);
  }
}

type RequestScript = Generator<Step, ResponseBody | undefined, ResponseBody | undefined>;

function isError(outcome: ResponseBody, text: string): boolean {
  return outcome.type === "error" && outcome.message.includes(text);
}

function alarm(action: "get" | "deactivate", member: MemberNumber): Request {
  return { type: "alarm", action, alarm: "nospace", member };
}

function linksBetween(inside: readonly HostId[], outside: readonly HostId[]): (readonly [HostId, HostId])[] {
  return inside.flatMap((a) =>
    outside.flatMap((b): (readonly [HostId, HostId])[] =>
      a === b
        ? []
        : [
            [a, b],
            [b, a],
          ],
    ),
  );
}
