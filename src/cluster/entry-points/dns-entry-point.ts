/**
 * Models DNS failover, in which a name resolves to the nearest or preferred centre that passes its health checks, or to
 * several by weight.
 * Resolvers cache the record, and their copies expire at different times. After the record changes, users
 * therefore move to the new centre at a constant rate over one TTL. That movement is simulated in steps.
 */

import { shortLived } from "../../base/units/short-lived.ts";
import { MILLISECOND, type Micros } from "../../base/units/time.ts";
import type { Topology } from "../../topology/topology.ts";
import { includesTtl } from "./dns-shifts.ts";
import type { CentreFraction, EntryPoint, EntryPointContext } from "./entry-point.ts";
import { checksUntilUnhealthy } from "./rules/checkers.ts";
import { answerFor, type Candidates, type CentreStates, weightedAnswer } from "./rules/dns-answer.ts";
import { checkDetectionMs, checkRecoveryMs, checkTimingOf } from "./rules/host-failures.ts";
import type { DnsEntryPointModel, WeightedRecord } from "./rules/model.ts";
import { nearestFirst } from "./rules/nearest.ts";
import { ServiceCheck } from "./service-check.ts";

/** The number of steps in which users move to a changed DNS record during one TTL. */
const STEPS = 50;

/** Where the name sends the resolvers that ask now. Equal answers are the same object. */
type Answer = readonly CentreFraction[];

/** Stands in for an answer while the name's servers are down. */
const NOWHERE: Answer = [];
/** An answer without an address. Resolvers cache that too, as with k8gb. */
const NO_ADDRESS: Answer = [];

/** Why users get no working address, and a centre with power that they might have used. */
export interface StrandedUsers {
  readonly kind: "noHealthyCentre" | "manualFailback";
  readonly unused: number;
  /** The centres to which the name resolves for want of better ones, unless only the resolvers' caches are behind. */
  readonly lastResort: readonly number[];
}

/** A change of a record at `answerUs`, and the time of the failure or recovery that caused it. */
interface RecordChange {
  /** Whether the health checks or an operator made it. */
  readonly stage: "checks" | "shifted";
  readonly answerUs: Micros;
  readonly sinceUs: Micros;
}

interface Choices extends Candidates {
  /** The nearest centre of each record comes first. */
  readonly weights: readonly WeightedRecord[] | undefined;
}

interface UserGroup extends Choices {
  answer: Answer;
  latest: RecordChange;
  /** For each earlier answer, the change that outdated it. */
  readonly outdatedBy: Map<Answer, RecordChange>;
  /** The answers that equal parts of the resolvers have cached, in the order in which they expire. */
  cached: readonly Answer[];
  /** The same as fractions of the users, without those who have no address. */
  entries: readonly CentreFraction[];
  /** The number of steps until all resolvers have the current record. */
  stepsLeft: number;
}

export class DnsEntryPoint implements EntryPoint {
  readonly #model: DnsEntryPointModel;
  readonly #context: EntryPointContext;
  /**
   * For each centre, an index into `context.views`. That entry records whether the health checks currently
   * consider the centre healthy.
   */
  readonly #checks: ReadonlyMap<number, number>;
  readonly #users: readonly UserGroup[];
  readonly #answers = new Map<string, Answer>();
  readonly #serviceCheck: ServiceCheck | undefined;
  /**
   * Under manual failback, the centres that users have left. A `released` one has been restored by an operator, and is
   * used as soon as it is healthy.
   */
  readonly #failbacks = new Map<number, "held" | "released">();
  /** The standby centres that have not worked since the warm-up. No user has left them, so they need no failback. */
  readonly #neverUsed: Set<number>;
  readonly #states: CentreStates;
  /** Whether the name has a rule that can keep users from a centre that works. */
  readonly #hasRule: boolean;
  readonly #step: () => void;
  #isStepScheduled = false;

  /** The events of `schedule` must call {@link advance} and {@link checkService}. */
  constructor(
    model: DnsEntryPointModel,
    checkedService: number | undefined,
    context: EntryPointContext,
    schedule: (event: "entry-point-dns" | "entry-point-check", atUs: Micros) => void,
  ) {
    this.#model = model;
    this.#context = context;
    const { views, core } = context;
    this.#checks = new Map(
      model.centres.map((centre) => [centre, views.add((sinceUs) => this.#verdictChanged(sinceUs))]),
    );
    if (checkedService !== undefined)
      this.#serviceCheck = new ServiceCheck(model, checkedService, context, this.#checks, (atUs) =>
        schedule("entry-point-check", atUs),
      );
    this.#neverUsed = new Set(core.model.clusters ? model.centres : core.model.network.standby);
    this.#hasRule = (checkedService ?? model.whenAllUnhealthy ?? model.isFailbackManual) !== undefined;
    this.#states = {
      isHealthy: (centre) => views.isObservedUp(this.#checks.get(centre) ?? 0),
      isHeld: (centre) => this.#failbacks.get(centre) === "held",
      isAvoided: context.isAvoided,
    };
    this.#users = core.model.topology.centres.map(({ id }) => {
      const candidates = candidatesOf(model, core.model.topology, id);
      const answer = this.#answerAmong(candidates);
      const caches = cachesOf(Array.from({ length: STEPS }, () => answer));
      const latest: RecordChange = { stage: "checks", answerUs: 0, sinceUs: 0 };
      return { ...candidates, ...caches, answer, latest, outdatedBy: new Map(), stepsLeft: 0 };
    });
    const stepUs = Math.max(1, Math.round(model.ttlUs / STEPS));
    this.#step = shortLived(() => schedule("entry-point-dns", core.sim.now + stepUs));
  }

  forward(centre: number): readonly CentreFraction[] {
    return this.#users[centre]?.entries ?? [];
  }

  /** Returns undefined if the name's rules do not explain why requests of the centre's users are lost. */
  strandedUsers(home: number): StrandedUsers | undefined {
    const users = this.#users[home];
    if (!this.#canStrandUsers || users === undefined || users.answer === NOWHERE) return undefined;
    const { isHealthy, isHeld } = this.#states;
    const isCurrent = users.preferred.every((centre) => isHeld(centre) || !isHealthy(centre));
    if (!isCurrent && !users.cached.includes(NO_ADDRESS)) return undefined;
    const held = users.preferred.find((centre) => isCurrent && isHealthy(centre));
    const answering = users.preferred.filter((centre) => this.#context.answersAt(centre));
    const unused = held ?? answering.find((centre) => this.#context.hasBackendFrom(centre)) ?? answering[0];
    return {
      kind: held === undefined ? "noHealthyCentre" : "manualFailback",
      unused: unused ?? -1,
      lastResort: isCurrent && unused !== undefined ? users.answer.map(({ centre }) => centre) : [],
    };
  }

  /** Without a rule of its own, the name strands users only if the centres that answer have lost an inner entry point. */
  get #canStrandUsers(): boolean {
    if (this.#hasRule) return true;
    const { centres } = this.#model;
    const answering = centres.filter((centre) => this.#context.answersAt(centre));
    return (
      answering.length > 0 &&
      answering.length < centres.length &&
      !answering.some((centre) => this.#context.hasBackendFrom(centre))
    );
  }

  refresh(): void {
    if (this.#serviceCheck === undefined) this.#checkCentres();
    else this.#serviceCheck.wake();
    // The name's authoritative servers may also have failed or recovered.
    this.#updateRecords(this.#context.core.sim.now);
  }

  pathsChanged(): void {
    this.#serviceCheck?.wake();
  }

  awaitsFailback(centre: number): boolean {
    return this.#states.isHeld(centre);
  }

  checkService(): void {
    this.#serviceCheck?.run();
    this.#holdFailedCentres();
  }

  /** A shift and its end change the record. `stepUs` is the time that the operator has needed for the step. */
  trafficShifted(restored: readonly number[], stepUs: Micros): void {
    if (includesTtl(this.#model, stepUs)) this.#expireShiftedAnswers();
    for (const centre of restored) if (this.#states.isHeld(centre)) this.#failbacks.set(centre, "released");
    // Only the way back can have waited for a repair.
    this.#updateRecords(restored.length > 0 ? this.#context.core.sim.now : 0, "shifted");
  }

  /** The record has changed at least one TTL ago, during the step. A manual failback still follows the step. */
  #expireShiftedAnswers(): void {
    const isAvoided = (answer: Answer): boolean =>
      answer.some(({ centre }) => this.#states.isAvoided(centre));
    for (const users of this.#users) {
      const before = users.answer;
      const answer = this.#answerFor(users);
      // An outage of the name's servers leaves the resolvers with what they have.
      if (answer === NOWHERE) continue;
      users.answer = answer;
      refetch(users, (cached) => cached === before || isAvoided(cached));
    }
  }

  /** The checks that only test whether a centre answers. */
  #checkCentres(): void {
    const { views, core } = this.#context;
    const check = checkTimingOf(this.#model.check);
    for (const [centre, index] of this.#checks) {
      const random = this.#context.randomFor(
        `${this.#model.name}/${core.model.topology.centres[centre]?.name}`,
      );
      const hasBackend = this.#context.hasBackendFrom(centre);
      const lateRate = this.#lateRate(centre);
      const failures = lateRate === 0 ? Infinity : checksUntilUnhealthy(this.#model.check, 1 - lateRate);
      const isHealthy = hasBackend && failures === Infinity;
      views.setActual(index, isHealthy, () => {
        if (isHealthy) return checkRecoveryMs(check, random()) * MILLISECOND;
        if (hasBackend)
          return checkDetectionMs({ ...check, failures }, "partitioned", random()) * MILLISECOND;
        const mode = this.#context.answersAt(centre) ? "killed" : "powerLoss";
        return checkDetectionMs(check, mode, random()) * MILLISECOND;
      });
    }
  }

  /** The fraction of the checks that a slow centre makes time out. */
  #lateRate(centre: number): number {
    const { hops } = this.#context.core.network;
    const { check, statusTimeoutUs } = this.#model;
    const inAll = hops.timeoutRate(centre, centre, "newConnection", check.timeoutUs + (statusTimeoutUs ?? 0));
    if (statusTimeoutUs === undefined) return inAll;
    // A handshake that misses its 4 s is next tried after 7 s, so it also outlasts both timeouts together.
    return Math.max(inAll, hops.timeoutRate(centre, centre, "keepAlive", statusTimeoutUs));
  }

  get description(): string {
    const { centres } = this.#context.core.model.topology;
    const namesOf = (answer: Answer) =>
      answer.length === 0 ? "nowhere" : answer.map(({ centre }) => centres[centre]?.name);
    const answers = new Set(this.#users.flatMap(({ answer }) => namesOf(answer)));
    return `leads to ${[...answers].join(", ")}`;
  }

  /** Performs one step, in which some resolvers' cached records expire and are fetched again. */
  advance(): void {
    this.#isStepScheduled = false;
    const now = this.#context.core.sim.now;
    const moving = this.#users.filter(({ stepsLeft }) => stepsLeft > 0);
    const outdated = moving.flatMap(
      ({ outdatedBy, cached: [oldest = NOWHERE] }) => outdatedBy.get(oldest) ?? [],
    );
    const changes = outdated.length > 0 ? outdated : moving.map((users) => users.latest);
    const [latest] = changes.sort((a, b) => b.answerUs - a.answerUs);
    for (const users of moving) {
      users.stepsLeft--;
      Object.assign(users, cachesOf([...users.cached.slice(1), users.answer]));
    }
    if (latest === undefined) return;
    this.#scheduleStep();
    this.#context.changed({
      sinceUs: latest.sinceUs,
      milestones: [
        { stage: latest.stage, atUs: latest.answerUs },
        { stage: "name", atUs: now },
      ],
    });
  }

  #verdictChanged(changedUs: Micros): void {
    const sinceUs = this.#serviceCheck?.sinceUs ?? changedUs;
    this.#updateRecords(sinceUs);
    // The cause of lost requests can change although the record does not.
    if (this.#canStrandUsers)
      this.#context.changed({ sinceUs, milestones: [{ stage: "checks", atUs: this.#context.core.sim.now }] });
  }

  /**
   * Holds back each centre that is unhealthy and still failing while another one serves. A failure that all centres
   * share, such as the failover of their database, is no reason to prefer one, so it holds back none. At least one
   * centre therefore always returns by itself.
   */
  #holdFailedCentres(): void {
    const { views, core } = this.#context;
    if (this.#model.isFailbackManual !== true || core.sim.now < core.model.warmUpUs) return;
    const { isHealthy, isHeld } = this.#states;
    const passes = (centre: number): boolean =>
      this.#serviceCheck?.passes(centre) ?? views.isUp(this.#checks.get(centre) ?? 0);
    const isServed = this.#model.centres.some((one) => isHealthy(one) && passes(one) && !isHeld(one));
    for (const centre of this.#model.centres) {
      if (this.#serviceCheck?.passes(centre) ?? isHealthy(centre)) this.#neverUsed.delete(centre);
      if (this.#neverUsed.has(centre)) continue;
      const state = this.#failbacks.get(centre);
      if (state === "released" && isHealthy(centre)) this.#failbacks.delete(centre);
      else if (state === undefined && isServed && !isHealthy(centre) && !passes(centre))
        this.#failbacks.set(centre, "held");
    }
  }

  #answerFor(users: UserGroup): Answer {
    return this.#model.hosts.every((host) => this.#context.isUp(host)) ? this.#answerAmong(users) : NOWHERE;
  }

  #answerAmong(choices: Choices): Answer {
    const { whenAllUnhealthy } = this.#model;
    const best = answerFor(choices, this.#states);
    if (best === undefined) return NO_ADDRESS;
    const isFallback =
      typeof whenAllUnhealthy === "object" &&
      whenAllUnhealthy.fallback.includes(best) &&
      !(this.#checks.has(best) && this.#states.isHealthy(best));
    const answer =
      choices.weights === undefined || isFallback
        ? [{ centre: best, fraction: 1 }]
        : weightedAnswer(best, choices.weights, this.#states);
    const key = JSON.stringify(answer);
    return this.#answers.getOrInsert(key, answer);
  }

  /** Updates the record for each group of users from the current health check results. */
  #updateRecords(sinceUs: Micros, stage: RecordChange["stage"] = "checks"): void {
    const { core } = this.#context;
    this.#holdFailedCentres();
    for (const users of this.#users) {
      const answer = this.#answerFor(users);
      if (answer === users.answer) continue;
      const latest = { stage, answerUs: core.sim.now, sinceUs };
      users.outdatedBy.set(users.answer, latest).delete(answer);
      Object.assign(users, { answer, latest, stepsLeft: STEPS });
      // Resolvers that have no cached record keep querying, so they get the new record immediately.
      refetch(users, (cached) => cached === NOWHERE || this.#model.ttlUs === 0);
    }
    this.#scheduleStep();
  }

  #scheduleStep(): void {
    if (this.#isStepScheduled || this.#users.every(({ stepsLeft }) => stepsLeft === 0)) return;
    this.#isStepScheduled = true;
    this.#step();
  }
}

function candidatesOf(model: DnsEntryPointModel, topology: Topology, home: number): Choices {
  const { centres, prefer = [], whenAllUnhealthy } = model;
  const sorted = (some: readonly number[]): number[] => nearestFirst(topology, home, some);
  const preferred = [...new Set([...prefer, centres].flatMap(sorted))];
  const weights = model.weights?.map((record) => ({ ...record, centres: sorted(record.centres) }));
  if (whenAllUnhealthy === "noAddress") return { preferred, weights, lastResort: [] };
  return {
    preferred,
    weights,
    lastResort: [...sorted(whenAllUnhealthy?.fallback ?? []), ...preferred],
  };
}

/** Gives the current answer at once to the resolvers whose cached answer is `affected`. */
function refetch(users: UserGroup, affected: (cached: Answer) => boolean): void {
  Object.assign(users, cachesOf(users.cached.map((one) => (affected(one) ? users.answer : one))));
}

function cachesOf(cached: readonly Answer[]): Pick<UserGroup, "cached" | "entries"> {
  const sums = new Map<number, number>();
  for (const { centre, fraction } of cached.flat()) sums.set(centre, (sums.get(centre) ?? 0) + fraction);
  const entries = Array.from(sums, ([centre, sum]) => ({ centre, fraction: sum / STEPS }));
  return { cached, entries: entries.sort((a, b) => a.centre - b.centre) };
}
