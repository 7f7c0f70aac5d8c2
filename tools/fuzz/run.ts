/**
 * Executes one fuzz run. It starts an etcd cluster, runs the clients and injects the faults, heals the
 * cluster, waits for it to recover, and checks the recorded histories.
 */
import { AssertionError, unreachable } from "../../src/base/assert.ts";
import { MILLISECOND, type Micros, SECOND } from "../../src/base/units/time.ts";
import type { ClientHost } from "../../src/etcd/clients/client.ts";
import { type ClientRecord, History, outcomeClass, targetOf } from "../../src/etcd/clients/client-record.ts";
import type { HostId, MemberNumber } from "../../src/etcd/model.ts";
import { EtcdSimulation } from "../../src/etcd/simulation.ts";
import { RaftViolation } from "../../src/raft/checkers.ts";
import { LeaseHolder } from "./clients/lease-holder.ts";
import { MixedClient } from "./clients/mixed-client.ts";
import { Watcher } from "./clients/watcher.ts";
import { CommittedChanges } from "./committed-changes.ts";
import { Counter, type Counts } from "./counts.ts";
import { FaultInjector } from "./faults.ts";
import { checkHistories } from "./histories.ts";
import { injectBug } from "./injected-bugs.ts";
import { FuzzObserver } from "./observer.ts";
import type { ClientPlan, FuzzPlan } from "./plan.ts";
import type { Script } from "./script.ts";
import { FuzzViolation } from "./violation.ts";

/** The violation that ended a run. */
export interface Finding {
  /** The short name of the violated rule. */
  readonly rule: string;
  readonly text: string;
  readonly atUs: Micros;
}

export interface FuzzRunResult {
  readonly finding: Finding | undefined;
  readonly counts: Counts;
  readonly operations: number;
  /** The number of simulation events processed. */
  readonly events: number;
  readonly lastedUs: Micros;
  /** The time from the end of the fault phase until the cluster had recovered. */
  readonly healedAfterUs: Micros;
  /** 1 if the linearizability search ran out of steps before reaching a verdict, and otherwise 0. */
  readonly undecided: number;
}

const POLL_US: Micros = 500 * MILLISECOND;
/** How long to wait for requests in flight after the clients stop. */
const DRAIN_US: Micros = 4 * SECOND;

/**
 * Executes a fuzz plan. The same plan always gives the same result. An error thrown during the run is caught
 * and returned as `finding`.
 */
export function executePlan(plan: FuzzPlan): FuzzRunResult {
  const fuzzRun = new FuzzRun(plan);
  let finding: Finding | undefined;
  try {
    fuzzRun.execute();
  } catch (error) {
    finding = { ...findingOf(error), atUs: fuzzRun.world.now };
  }
  fuzzRun.counter.tcp(fuzzRun.world.network.counters);
  return {
    finding,
    counts: fuzzRun.counter.counts,
    operations: fuzzRun.history.records.length,
    events: fuzzRun.world.simulation.steps,
    lastedUs: fuzzRun.world.now,
    healedAfterUs: fuzzRun.healedAfterUs,
    undecided: fuzzRun.undecided,
  };
}

function findingOf(error: unknown): { rule: string; text: string } {
  if (error instanceof FuzzViolation) return { rule: error.rule, text: error.message };
  if (error instanceof RaftViolation) return { rule: error.property, text: error.message };
  if (error instanceof Error) {
    const rule = error instanceof AssertionError ? "assertion" : "crash";
    return { rule, text: error.stack ?? error.message };
  }
  return { rule: "crash", text: String(error) };
}

interface Stoppable {
  stop(): void;
}

/** A history that also counts stale serializable reads. */
class FuzzHistory extends History {
  /**
   * The number of stale serializable reads. A read is stale if it returns a lower revision than one that was
   * returned to any client before the read began. Only successful writes (including lease operations) and
   * linearizable reads count as such earlier responses. Other serializable reads do not.
   */
  staleReads = 0;
  #knownRevision = 0;
  readonly #knownAt = new Map<ClientRecord, number>();

  override begun(record: ClientRecord): void {
    super.begun(record);
    if (record.op === "ser") this.#knownAt.set(record, this.#knownRevision);
  }

  ended(record: ClientRecord): void {
    const revision = record.response?.header.revision ?? 0;
    if (record.ok && revision < (this.#knownAt.get(record) ?? 0)) this.staleReads++;
    this.#knownAt.delete(record);
    if (record.ok && record.op !== "ser") this.#knownRevision = Math.max(this.#knownRevision, revision);
  }
}

class FuzzRun {
  readonly counter = new Counter();
  readonly history = new FuzzHistory();
  readonly world: EtcdSimulation;
  healedAfterUs = 0;
  undecided = 0;
  readonly #plan: FuzzPlan;
  readonly #committed = new CommittedChanges();
  readonly #observer: FuzzObserver;
  readonly #faults: FaultInjector;
  readonly #hosts: ClientHost[] = [];
  readonly #mixed: MixedClient[] = [];
  readonly #watchers: { readonly name: string; readonly watcher: Watcher }[] = [];
  readonly #clients: Stoppable[] = [];
  /** The voters through which a write has succeeded since the faults were healed. */
  readonly #writableVoters = new Set<MemberNumber>();

  #areClientsStopped = false;

  constructor(plan: FuzzPlan) {
    this.#plan = plan;
    this.#observer = new FuzzObserver(plan.model, this.counter, this.#committed);
    this.world = new EtcdSimulation(plan.model, plan.seed, this.#observer.callbacks);
    this.#observer.attach(this.world);
    if (plan.plant !== undefined) injectBug(this.world, plan.plant);
    this.#instrument();
    this.#faults = new FaultInjector(plan, this.world, this.#observer, this.counter, this.history);
    for (const client of plan.clients) this.#addClient(client);
  }

  execute(): void {
    const { faultsEndUs } = this.#plan;
    this.world.group.start();
    this.world.run(faultsEndUs);
    this.#faults.heal();
    this.#faults.admin.run(this.#writeThroughVoters());
    this.#runUntil(
      "progress",
      () => this.#hasRecovered && this.history.records.length >= this.#plan.operationsLeast,
    );
    this.healedAfterUs = this.world.now - faultsEndUs;
    this.#areClientsStopped = true;
    for (const client of this.#clients) client.stop();
    this.#faults.end();
    this.world.run(this.world.now + DRAIN_US);
    this.#runUntil("agreement", () => this.#haveConverged);
    for (const member of this.#faults.activeMembers) this.#observer.compare(member);
    this.#countOutcomes();
    this.#checkHistories();
  }

  #addClient(client: ClientPlan): void {
    const { model } = this.#plan;
    const { name, timeoutUs, startUs } = client;
    const targets = client.targets.map((member) => targetOf(model, member));
    const host = this.#hostOf(client.host);
    const base = { client: name, sink: this.history, targets, timeoutUs, startUs };
    switch (client.type) {
      case "mixed": {
        const { keys, pauseUs, leaseTtl, operationsMost, weights } = client;
        const rest = {
          streams: this.world.streams,
          keys,
          pauseUs,
          leaseTtl,
          pauseAfterFailureUs: 100 * MILLISECOND,
        };
        const count = operationsMost === undefined ? {} : { count: operationsMost };
        const mixed = new MixedClient(host, {
          ...base,
          ...rest,
          ...count,
          ...(weights === undefined ? {} : { weights }),
        });
        this.#mixed.push(mixed);
        this.#clients.push(mixed);
        return;
      }
      case "watcher": {
        const { progressNotify, silenceUs } = client;
        const watcher = new Watcher(host, {
          client: name,
          targets,
          key: "\0",
          rangeEnd: "\0",
          startRevision: 1,
          openTimeoutUs: timeoutUs,
          retryPauseUs: 200 * MILLISECOND,
          progressNotify,
          startUs,
          ...(silenceUs === undefined ? {} : { silenceUs }),
        });
        this.#watchers.push({ name, watcher });
        this.#clients.push(watcher);
        return;
      }
      case "lease-holder":
        this.#clients.push(
          new LeaseHolder(host, { ...base, ttl: client.ttl, retryPauseUs: 200 * MILLISECOND }),
        );
        return;
      default:
        unreachable(client);
    }
  }

  /**
   * Returns the client process of the host, creating it on first use. All clients on a host share one
   * process.
   */
  #hostOf(host: HostId): ClientHost {
    let client = this.#hosts[host];
    if (client === undefined) {
      client = this.world.clientHost(host);
      this.#hosts[host] = client;
    }
    return client;
  }

  #runUntil(what: string, isDone: () => boolean): void {
    const deadlineUs = this.#plan.faultsEndUs + this.#plan.healingMostUs;
    while (!isDone()) {
      if (this.world.now >= deadlineUs) throw new FuzzViolation(what, this.#describe());
      this.world.run(this.world.now + POLL_US);
      this.#faults.reconcileMembers();
    }
  }

  /**
   * Sends a put to each current voter and retries until it succeeds. This shows that the cluster has
   * recovered.
   */
  *#writeThroughVoters(): Script {
    while (!this.#areClientsStopped) {
      const next = this.#voters.find((member) => !this.#writableVoters.has(member));
      if (next === undefined) {
        yield { type: "pause", forUs: POLL_US };
        continue;
      }
      const request = { type: "put", key: `proof/${next}`, value: `proof:${this.world.now}` } as const;
      const outcome = yield { type: "request", member: next, request };
      if (outcome?.type === "put") this.#writableVoters.add(next);
      else yield { type: "pause", forUs: POLL_US };
    }
  }

  get #voters(): readonly MemberNumber[] {
    const { voters } = this.#observer.configuration;
    return this.#faults.activeMembers.filter((member) => voters.includes(member + 1));
  }

  get #hasRecovered(): boolean {
    return this.#voters.every((member) => this.#writableVoters.has(member));
  }

  get #haveConverged(): boolean {
    const members = this.#faults.activeMembers.map((member) => this.world.group.member(member));
    const index = members[0]?.appliedIndex;
    return (
      this.#faults.areBurstsOver &&
      members.every((member) => member.appliedIndex === index && member.lastLogIndex === index)
    );
  }

  #describe(): string {
    const { group } = this.world;
    const members = this.#plan.model.members.map((_, number) => {
      const { isUp, isReady, role, term, leader, commitIndex, appliedIndex, lastLogIndex } =
        group.member(number);
      return `member ${number}: ${JSON.stringify({ isUp, isReady, role, term, leader, commitIndex, appliedIndex, lastLogIndex })}`;
    });
    const { voters, learners } = this.#observer.configuration;
    const membership = `voters ${voters.join(" ")}, learners ${learners.join(" ")}, accepted a write ${[...this.#writableVoters].join(" ")}`;
    return `not reached within ${this.#plan.healingMostUs} µs after the faults were healed; ${membership}\n${members.join("\n")}`;
  }

  /**
   * Wraps methods to count transitions that have no observer callback: peer messages sent as separate
   * requests, forwarded requests, and removed members that exit.
   */
  #instrument(): void {
    const { network, group } = this.world;
    const exitRemoved = group.exitRemoved.bind(group);
    group.exitRemoved = (member, incarnation) => {
      if (group.member(member).incarnation === incarnation)
        this.counter.transition("removed member ended itself");
      exitRemoved(member, incarnation);
    };
    const dial = network.dial.bind(network);
    network.dial = (from, to, purpose, timeoutUs, owner) => {
      if ("channel" in purpose && purpose.channel === "post")
        this.counter.transition("message by a request of its own");
      else if (!("channel" in purpose) && from < this.#plan.model.members.length)
        this.counter.transition("request handed on to the leader");
      return dial(from, to, purpose, timeoutUs, owner);
    };
  }

  #countOutcomes(): void {
    const { counter } = this;
    for (const record of this.history.records) {
      const { error, op, response } = record;
      if (op === "leaseKeepAlive" && record.ok) counter.transition("lease renewed");
      if (error === undefined) continue;
      if (error === "timeout") counter.transition("client timed out");
      else if (error === "closed") counter.transition("client found a connection closed");
      else if (error === "reset") counter.transition("client was reset");
      else if (error === "refused") counter.transition("client was refused");
      else if (error.includes("leader changed")) counter.transition("read given up for a new leader");
      else if (error.includes("timed out")) counter.transition("request timed out at the member");
      else if (error.includes("for learner")) counter.transition("learner refused a request");
      if (response?.outcome.type === "error" && outcomeClass(record) === "ok")
        throw new FuzzViolation("records", `${error} counts as a success`);
    }
    for (let i = 0; i < this.history.staleReads; i++) counter.transition("serializable read behind");
    for (const { watcher } of this.#watchers)
      if (watcher.interruptions.length > 0 && watcher.batches.length > 0) counter.transition("watch resumed");
    const clientRequests = new Set<object>(this.history.records.map(({ request }) => request));
    for (const request of this.#committed.effective)
      if (request.type === "leaseRevoke" && !clientRequests.has(request)) counter.transition("lease expired");
  }

  #checkHistories(): void {
    const { undecided } = checkHistories({
      records: this.history.records,
      watchers: this.#watchers,
      committed: this.#committed,
      processAt: (member, atUs) => this.#observer.processAt(member, atUs),
      leaderTermAt: (atUs) => this.#observer.leaderTermAt(atUs),
      endUs: this.world.now,
      faultsEndUs: this.#plan.faultsEndUs,
    });
    this.undecided = undecided;
  }
}
