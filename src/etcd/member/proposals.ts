/**
 * Tracks a process's requests that go through the log, from their arrival until their entry is applied. While
 * no leader is known, requests are held and proposed later. A request that is forwarded to a dead leader is
 * lost and times out.
 */

import type { Micros } from "../../base/units/time.ts";
import { type ConfigurationChange, NONE } from "../../raft/state.ts";
import { ETCD_LIMITS, raftId, requestTimeoutUs } from "../model.ts";
import type { LoggedRequest, ResponseBody } from "../requests.ts";
import * as errors from "./api-errors.ts";
import type { GroupContext, Proposal } from "./process-types.ts";
import { isConnectedSince, quorumOf } from "./reconfiguration.ts";
import type { Server } from "./server.ts";

/** The overhead of a proposal in addition to its key and value. */
const PROPOSAL_BYTES = 60;

export type Respond = (outcome: ResponseBody) => void;
/** Cancels a pending request. */
export type Cancel = () => void;

interface PendingRequest {
  readonly respond: Respond;
  readonly request: LoggedRequest | undefined;
  readonly change: ConfigurationChange | undefined;
  readonly sinceUs: Micros;
  /** The number that represents the request in the log, or 0 while it waits for a leader. */
  data: number;
}

export class Proposals {
  readonly #group: GroupContext;
  readonly #server: Server;
  readonly #timeoutUs: Micros;
  readonly #applyGapMax: number;
  /** Pending requests by id, in order of arrival. They all have the same timeout. */
  readonly #requests = new Map<number, PendingRequest>();
  /**
   * Pending membership changes by id. They are kept apart from other requests because they have no
   * server-side timeout (EtcdServer.configure).
   */
  readonly #changes = new Map<number, PendingRequest>();
  /** Ids of the requests that wait for a leader. Some may have been cancelled since. */
  #held: number[] = [];
  #isCheckScheduled = false;

  constructor(group: GroupContext, server: Server) {
    this.#group = group;
    this.#server = server;
    this.#timeoutUs = requestTimeoutUs(group.model);
    this.#applyGapMax = group.model.applyGapMax ?? ETCD_LIMITS.applyGapMax;
  }

  /**
   * Proposes a request. Unless it is cancelled, `respond` is called once with the result of applying it or
   * with an error.
   */
  propose(request: LoggedRequest, respond: Respond): Cancel | undefined {
    const { committedIndex, appliedIndex } = this.#server;
    // Reject the request if too many committed entries wait to be applied. A member's own start-up
    // announcement (publish) is exempt, because etcd sends it through the v2 API, which lacks this check.
    if (request.type !== "publish" && committedIndex > appliedIndex + this.#applyGapMax) {
      this.#group.observer.internalEvent?.(this.#server.member, "tooManyRequests");
      respond(errors.TOO_MANY_REQUESTS);
      return undefined;
    }
    if (bytesOf(request) > ETCD_LIMITS.requestBytesMax) {
      respond(errors.REQUEST_TOO_LARGE);
      return undefined;
    }
    const cancel = this.#begin(this.#requests, { respond, request, change: undefined });
    this.#scheduleTimeoutCheck();
    return cancel;
  }

  proposeChange(change: ConfigurationChange, respond: Respond): Cancel {
    return this.#begin(this.#changes, { respond, request: undefined, change });
  }

  /** Proposes the requests that were queued while there was no leader. */
  onLeaderKnown(): void {
    if (this.#held.length === 0) return;
    // Defer the proposals, because this is called from within a Raft step.
    this.#server.after(0, () => {
      if (this.#server.loop.node.leader === NONE) return;
      const held = this.#held;
      this.#held = [];
      for (const id of held) {
        const pending = this.#pending(id);
        if (pending !== undefined && pending.data === 0) this.#submit(id, pending);
      }
    });
  }

  /**
   * Handles a proposal that Raft dropped because there is no leader or a leadership transfer is in progress.
   */
  onDropped(id: number): void {
    const pending = this.#pending(id);
    if (pending === undefined) return;
    if (this.#server.loop.node.leader === NONE) {
      pending.data = 0;
      this.#hold(id);
    } else {
      this.#group.observer.internalEvent?.(this.#server.member, "proposalRefused");
      this.#finish(id, errors.PROPOSAL_DROPPED);
    }
  }

  /** Responds to the client if the applied entry was proposed by this process. */
  onApplied(proposal: Proposal, outcome: ResponseBody): void {
    const { member, incarnation } = this.#server;
    if (proposal.member !== member || proposal.incarnation !== incarnation) return;
    this.#finish(proposal.id, outcome);
  }

  /**
   * Like {@link onApplied}, for an entry that exceeded the database size quota. The NOSPACE alarm is raised
   * before the response is sent.
   */
  onAppliedOverQuota(proposal: Proposal, outcome: ResponseBody): void {
    this.raiseAlarm(() => this.onApplied(proposal, outcome));
  }

  /**
   * Proposes the NOSPACE alarm for this member. `then` is called when the alarm is applied or its proposal
   * fails.
   */
  raiseAlarm(then: () => void): Cancel | undefined {
    const { member } = this.#server;
    return this.propose({ type: "alarm", action: "activate", alarm: "nospace", member }, then);
  }

  #pending(id: number): PendingRequest | undefined {
    return this.#requests.get(id) ?? this.#changes.get(id);
  }

  #begin(
    requests: Map<number, PendingRequest>,
    fields: Pick<PendingRequest, "respond" | "request" | "change">,
  ): Cancel {
    const id = this.#group.nextId();
    const pending: PendingRequest = { ...fields, sinceUs: this.#group.clock.now, data: 0 };
    requests.set(id, pending);
    if (this.#server.loop.node.leader === NONE) this.#hold(id);
    else this.#submit(id, pending);
    // Cancelling stops a request that still waits for a leader from being proposed. It cannot withdraw a
    // request that was already proposed.
    return () => requests.delete(id);
  }

  #hold(id: number): void {
    this.#held.push(id);
    this.#group.observer.internalEvent?.(this.#server.member, "proposalHeld");
  }

  #submit(id: number, pending: PendingRequest): void {
    const { request, change } = pending;
    const { member, incarnation, loop } = this.#server;
    const bytes = request === undefined ? PROPOSAL_BYTES : bytesOf(request);
    pending.data = this.#group.propose({ request, change, member, incarnation, id, bytes });
    if (change === undefined) loop.propose(pending.data);
    else loop.proposeChange(change, pending.data);
  }

  #finish(id: number, outcome: ResponseBody): void {
    const pending = this.#pending(id);
    if (pending === undefined) return;
    this.#requests.delete(id);
    this.#changes.delete(id);
    pending.respond(outcome);
  }

  /**
   * Sets a timer for the timeout of the oldest pending request. One timer is enough, because requests time
   * out in order of arrival.
   */
  #scheduleTimeoutCheck(): void {
    if (this.#isCheckScheduled) return;
    const first = this.#requests.values().next().value;
    if (first === undefined) return;
    this.#isCheckScheduled = true;
    this.#server.after(Math.max(0, first.sinceUs + this.#timeoutUs - this.#group.clock.now), () => {
      this.#isCheckScheduled = false;
      this.#expireRequests();
      this.#scheduleTimeoutCheck();
    });
  }

  #expireRequests(): void {
    const before = this.#group.clock.now - this.#timeoutUs;
    for (const [id, pending] of this.#requests) {
      if (pending.sinceUs > before) return;
      if (pending.data > 0) this.#finish(id, this.#timeoutError(pending.sinceUs));
      else {
        this.#held = this.#held.filter((held) => held !== id);
        this.#finish(id, errors.CONTEXT_DEADLINE);
      }
    }
  }

  /**
   * Chooses the timeout error for a proposal made at `sinceUs`, from what this member knows
   * (parseProposeCtxErr).
   */
  #timeoutError(sinceUs: Micros): ResponseBody {
    const { leader, leadElectedUs, peers, configuration, member, isLeader } = this.#server;
    const lostUs = leadElectedUs - 2 * this.#server.loop.electionTicks * this.#group.model.heartbeatUs;
    if (sinceUs > lostUs && sinceUs < leadElectedUs) return errors.TIMED_OUT_LEADER_FAILED;
    if (leader === NONE) return errors.REQUEST_TIMED_OUT;
    if (!isLeader)
      return isConnectedSince(peers, leader - 1, sinceUs)
        ? errors.REQUEST_TIMED_OUT
        : errors.TIMED_OUT_CONNECTION_LOST;
    const members = [...configuration.voters, ...configuration.learners];
    const connected = members.filter(
      (id) => id === raftId(member) || isConnectedSince(peers, id - 1, sinceUs),
    );
    return connected.length >= quorumOf(members.length)
      ? errors.REQUEST_TIMED_OUT
      : errors.TIMED_OUT_CONNECTION_LOST;
  }
}

function bytesOf(request: LoggedRequest): number {
  switch (request.type) {
    case "put":
      return PROPOSAL_BYTES + request.key.length + (request.bytes ?? request.value.length);
    case "txn":
      return [...request.success, ...request.failure].reduce(
        (sum, one) => sum + (one.type === "put" ? bytesOf(one) : PROPOSAL_BYTES),
        PROPOSAL_BYTES,
      );
    default:
      return PROPOSAL_BYTES;
  }
}
