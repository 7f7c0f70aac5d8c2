/** Generates the random faults of a fuzz run. */
import { unreachable } from "../../src/base/assert.ts";
import { MILLISECOND, type Micros, SECOND } from "../../src/base/units/time.ts";
import type { Variate } from "../../src/base/units/variate.ts";
import type { EtcdModel, HostId, MemberNumber } from "../../src/etcd/model.ts";
import type { BugName, Fault, FaultType, MemberSelector } from "./plan.ts";
import type { Sampler } from "./sampler.ts";

const MIN_FAULTS = 5;
const MAX_FAULTS = 11;
/**
 * Faults start no earlier than this, so that the cluster is up. They also start at least `LAST_BEFORE_END_US`
 * before the fault phase ends, so that they have an effect.
 */
const FIRST_US: Micros = 3 * SECOND;
const LAST_BEFORE_END_US: Micros = 4 * SECOND;

/**
 * A run whose fault phase is longer than this also gets a long network partition, because TCP needs minutes
 * to detect some failures.
 */
const LONG_US: Micros = 120 * SECOND;

type RandomFaultType = Exclude<FaultType, "wipe">;

/** The relative frequency of each fault type. */
const WEIGHTS: Readonly<Record<RandomFaultType, number>> = {
  kill: 14,
  "power-off": 12,
  cut: 10,
  isolate: 12,
  "isolate-centre": 4,
  flap: 5,
  line: 12,
  "slow-disk": 7,
  add: 7,
  promote: 4,
  remove: 5,
  "lose-disk": 3,
  "move-leader": 9,
  compact: 8,
  burst: 2,
  fill: 3,
};

/** Returns at least five faults in time order. */
export function randomFaults(
  random: Sampler,
  model: EtcdModel,
  faultsEndUs: Micros,
  bug: BugName | undefined,
): Fault[] {
  const maker = new FaultGenerator(random, model, faultsEndUs);
  const count = random.between(MIN_FAULTS, MAX_FAULTS);
  const types = (Object.keys(WEIGHTS) as RandomFaultType[]).map((type) => [type, WEIGHTS[type]] as const);
  const faults: Fault[] = [];
  for (let i = 0; i < count; i++) faults.push(...maker.make(random.weighted(types)));
  if (model.applyGapMax !== undefined) faults.push(...maker.make("burst"));
  if (faultsEndUs > LONG_US) faults.push(maker.longPartition());
  if (bug === "wiped-member") faults.push(maker.wipe(), maker.wipe());
  return faults.sort((a, b) => a.atUs - b.atUs);
}

class FaultGenerator {
  readonly #random: Sampler;
  readonly #model: EtcdModel;
  readonly #endUs: Micros;
  readonly #initialMembers: readonly MemberNumber[];
  readonly #spares: readonly MemberNumber[];

  constructor(random: Sampler, model: EtcdModel, endUs: Micros) {
    this.#random = random;
    this.#model = model;
    this.#endUs = endUs;
    const members = model.members.map((_, member) => member);
    this.#initialMembers = members.filter((member) => model.members[member]?.joinsLater !== true);
    this.#spares = members.filter((member) => model.members[member]?.joinsLater === true);
  }

  /** Returns one fault, or a sequence of related faults. */
  make(type: RandomFaultType): readonly Fault[] {
    const fault = this.#one(type);
    // An isolated member may need a snapshot when it reconnects. Sometimes kill it just then, while the
    // snapshot may be in transit.
    if (fault.type === "isolate" && fault.member !== "leader" && this.#random.withProbability(0.25)) {
      const atUs = fault.atUs + fault.forUs + this.#random.between(10, 800) * MILLISECOND;
      return [fault, { type: "kill", atUs, member: fault.member, forUs: this.#durationUs() }];
    }
    // Sometimes add a second voter a second later. A voter that has been added but not started affects etcd's
    // quorum check for the next membership change.
    if (fault.type === "add" && !fault.isLearner && this.#random.withProbability(0.4)) {
      const other = this.#spares.find((spare) => spare !== fault.member);
      if (other !== undefined) return [fault, { ...fault, atUs: fault.atUs + SECOND, member: other }];
    }
    // A new learner is usually promoted later, sometimes before it has caught up.
    if (fault.type !== "add" || !fault.isLearner || this.#random.withProbability(0.3)) return [fault];
    const { member, atUs } = fault;
    const laterUs = this.#random.pick([0.2, 3, 10, 20]) * SECOND;
    return [fault, { type: "promote", atUs: Math.min(atUs + laterUs, this.#endUs - SECOND), member }];
  }

  #one(type: RandomFaultType): Fault {
    const random = this.#random;
    const atUs = this.#atUs();
    switch (type) {
      case "kill":
        return { type, atUs, member: this.#memberOrLeader(), forUs: this.#durationUs() };
      case "power-off":
        return {
          type,
          atUs,
          members: this.#membersAtOnce(),
          isMidWrite: random.withProbability(0.7),
          forUs: this.#durationUs(),
        };
      case "cut": {
        const [from, to] = this.#hosts();
        return { type, atUs, from, to, forUs: this.#durationUs() };
      }
      case "isolate":
        return {
          type,
          atUs,
          member: this.#memberOrLeader(),
          fromClients: random.withProbability(0.4),
          forUs: this.#durationUs(),
        };
      case "isolate-centre":
        return { type, atUs, centre: random.pick(this.#model.hosts).centre, forUs: this.#durationUs() };
      case "flap":
        return {
          type,
          atUs,
          between: this.#hosts(),
          downUs: random.between(50, 2500) * MILLISECOND,
          upUs: random.between(50, 2500) * MILLISECOND,
          forUs: random.between(4, 15) * SECOND,
        };
      case "line":
        return this.#linkFault(atUs);
      case "slow-disk":
        return {
          type,
          atUs,
          member: this.#memberOrLeader(),
          fsyncUs: this.#slowDisk(),
          forUs: this.#durationUs(),
        };
      case "add":
        return {
          type,
          atUs,
          member: random.pick(this.#spares),
          isLearner: random.withProbability(0.6),
          startAfterUs: random.pick([100 * MILLISECOND, 2 * SECOND, 8 * SECOND]),
        };
      case "promote":
        return {
          type,
          atUs,
          member: random.pick([...this.#spares, ...this.#spares, ...this.#initialMembers]),
        };
      case "remove":
        return {
          type,
          atUs,
          member: random.withProbability(0.3) ? "leader" : this.#member(),
        };
      case "lose-disk":
        return { type, atUs, member: this.#memberOrLeader(), replacement: random.pick(this.#spares) };
      case "move-leader":
        return { type, atUs, target: this.#member() };
      case "compact":
        return { type, atUs, keep: random.pick([0, 5, 30]) };
      case "burst":
        return {
          type,
          atUs,
          host: this.#model.members.length,
          member: random.pick(this.#initialMembers),
          puts: 60,
          intervalUs: 2 * MILLISECOND,
        };
      case "fill":
        return { type, atUs, forUs: random.between(2, 6) * SECOND };
      default:
        return unreachable(type);
    }
  }

  /** A partition that lasts long enough for TCP connections to time out. */
  longPartition(): Fault {
    const isToClient = this.#random.withProbability(0.5);
    const [from, to] = isToClient
      ? [this.#initialMembers[0] ?? 0, this.#model.members.length]
      : this.#hosts();
    return { type: "cut", atUs: FIRST_US, from, to, forUs: this.#endUs - 2 * FIRST_US };
  }

  wipe(): Fault {
    return {
      type: "wipe",
      atUs: this.#atUs(),
      member: this.#random.pick(this.#initialMembers),
      forUs: 500 * MILLISECOND,
    };
  }

  #atUs(): Micros {
    const most = Math.floor((this.#endUs - FIRST_US - LAST_BEFORE_END_US) / MILLISECOND);
    return FIRST_US + this.#random.upTo(most) * MILLISECOND + this.#random.below(1000);
  }

  /**
   * A fault duration. Most are a few seconds, some are too short for an election, and some are long enough to
   * require a snapshot.
   */
  #durationUs(): Micros {
    return this.#random.weighted([
      [this.#random.between(20, 900) * MILLISECOND, 2],
      [this.#random.between(1, 8) * SECOND, 6],
      [this.#random.between(9, 25) * SECOND, 2],
    ]);
  }

  #member(): MemberNumber {
    return this.#random.withProbability(0.85)
      ? this.#random.pick(this.#initialMembers)
      : this.#random.pick(this.#spares);
  }

  #memberOrLeader(): MemberSelector {
    return this.#random.withProbability(0.35) ? "leader" : this.#member();
  }

  #membersAtOnce(): MemberSelector[] {
    if (this.#random.withProbability(0.75)) return [this.#memberOrLeader()];
    // Power off a random subset of the initial members, up to all of them, as when a centre loses power.
    return this.#random
      .shuffled(this.#initialMembers)
      .slice(0, 1 + this.#random.upTo(this.#initialMembers.length - 1));
  }

  #hosts(): [HostId, HostId] {
    const random = this.#random;
    const { hosts } = this.#model;
    const from = random.withProbability(0.8) ? this.#member() : random.below(hosts.length);
    const others = hosts.map((_, host) => host).filter((host) => host !== from);
    const peers = others.filter((host) => host < this.#model.members.length);
    return [from, random.pick(peers.length > 0 && random.withProbability(0.8) ? peers : others)];
  }

  #linkFault(atUs: Micros): Fault {
    const random = this.#random;
    const what = random.pick(["loss", "jitter", "slow"] as const);
    const [from, to] = this.#hosts();
    const path = this.#model.paths[from]?.[to];
    const before: Variate = path?.oneWayUs ?? { kind: "constant", value: 0 };
    const oneWayUs: Variate =
      what === "loss"
        ? before
        : what === "jitter"
          ? { kind: "uniform", min: 100, max: random.pick([5, 50, 400]) * MILLISECOND }
          : { kind: "constant", value: random.pick([60, 300, 900]) * MILLISECOND };
    const loss = what === "loss" ? random.pick([0.02, 0.1, 0.3]) : 0;
    return { type: "line", what, atUs, from, to, oneWayUs, loss, forUs: random.between(3, 15) * SECOND };
  }

  #slowDisk(): Variate {
    const value = this.#random.pick([50, 300, 1200]) * MILLISECOND;
    return this.#random.withProbability(0.5)
      ? { kind: "constant", value }
      : { kind: "exponential", mean: value };
  }
}
