/**
 * Requests that only the leader can answer and that followers forward: lease renewal and TTL, and learner
 * promotion. This file also has the leader's check for expired leases.
 */

import type { Micros } from "../../base/units/time.ts";
import { NONE } from "../../raft/state.ts";
import { CLIENT_PURPOSE } from "../clients/client.ts";
import { ETCD_LIMITS, raftId, requestTimeoutUs } from "../model.ts";
import {
  type ClientMessage,
  type LeaseKeepAliveRequest,
  type LeaseTimeToLiveRequest,
  RESPONSE_BYTES,
  type Request,
  type ResponseBody,
} from "../requests.ts";
import * as errors from "./api-errors.ts";
import type { GroupContext } from "./process-types.ts";
import type { Respond } from "./proposals.ts";
import type { Server } from "./server.ts";

/** The delay before a follower retries a request that it could not forward to the leader. */
const FORWARD_RETRY_US = 50_000;
/** How often a keep-alive for an expired lease checks whether the lease has been revoked. */
const REVOCATION_POLL_US = 10_000;

export class LeaderRequests {
  readonly #group: GroupContext;
  readonly #server: Server;
  readonly #timeoutUs: Micros;

  constructor(group: GroupContext, server: Server) {
    this.#group = group;
    this.#server = server;
    this.#timeoutUs = requestTimeoutUs(group.model);
  }

  /**
   * Sends the request to the leader as a client would, retrying until the request timeout. Calls
   * `handleLocally` instead if this member becomes the leader.
   */
  forward(request: Request, handleLocally: () => void, respond: Respond): void {
    this.#forward(request, this.#group.clock.now + this.#timeoutUs, handleLocally, respond);
  }

  #forward(request: Request, deadlineUs: Micros, handleLocally: () => void, respond: Respond): void {
    const { clock, network } = this.#group;
    const retry = (): void => {
      if (clock.now >= deadlineUs) respond(errors.REQUEST_TIMED_OUT);
      else
        this.#server.after(FORWARD_RETRY_US, () => {
          if (this.#server.isLeader && this.#server.store.leases.isPrimary) handleLocally();
          else this.#forward(request, deadlineUs, handleLocally, respond);
        });
    };
    const { leader, member } = this.#server;
    if (leader === NONE || leader === raftId(member)) {
      retry();
      return;
    }
    let isDone = false;
    const done = (outcome: ResponseBody | undefined): void => {
      if (isDone) return;
      isDone = true;
      if (outcome === undefined) retry();
      else respond(outcome);
    };
    const from = this.#group.hostOf(member);
    const timeoutUs = Math.max(1, deadlineUs - clock.now);
    const socket = network.dial(from, this.#group.hostOf(leader - 1), CLIENT_PURPOSE, timeoutUs, {
      connected: (open) => {
        if (isDone) open.close();
        else open.send({ type: "request", number: 0, request } satisfies ClientMessage, RESPONSE_BYTES);
      },
      received: (open, item) => {
        const message = item as ClientMessage;
        open.close();
        if (message.type === "response")
          done(isTransient(message.response.outcome) ? undefined : message.response.outcome);
      },
      closed: () => done(undefined),
    });
    this.#server.after(timeoutUs, () => {
      if (!isDone && socket.isOpen) socket.close();
      done(undefined);
    });
  }
}

export class LeaseRequests {
  readonly #group: GroupContext;
  readonly #server: Server;
  readonly #leader: LeaderRequests;
  #isCheckScheduled = false;

  constructor(group: GroupContext, server: Server, leader: LeaderRequests) {
    this.#group = group;
    this.#server = server;
    this.#leader = leader;
  }

  handle(request: LeaseKeepAliveRequest | LeaseTimeToLiveRequest, respond: Respond): void {
    const { store, isLeader } = this.#server;
    const handleLocally = (): void => this.handle(request, respond);
    if (!isLeader || !store.leases.isPrimary) this.#leader.forward(request, handleLocally, respond);
    else if (request.type === "leaseTimeToLive") this.#timeToLive(request, handleLocally, respond);
    else
      this.#server.ensureLeadership((isLeader) => {
        if (isLeader) this.#keepAlive(request, handleLocally, respond);
        else respond(errors.NOT_PRIMARY);
      });
  }

  /**
   * Schedules the next check for expired leases. Checks run every 500 ms, counted from the start of the
   * process. They run only while there are leases and this member, as the leader, tracks their expiry (it is
   * the primary lessor).
   */
  scheduleExpiryCheck(): void {
    const { leases } = this.#server.store;
    if (this.#isCheckScheduled || !leases.isPrimary || leases.count === 0) return;
    this.#isCheckScheduled = true;
    const { clock } = this.#group;
    const { leaseCheckUs } = ETCD_LIMITS;
    const delayUs = leaseCheckUs - ((clock.now - this.#server.startedUs) % leaseCheckUs);
    this.#server.after(delayUs, () => {
      this.#isCheckScheduled = false;
      const expired = this.#server.store.leases.expired(clock.now);
      if (expired.length > 0) this.#server.ensureLeadership((isLeader) => isLeader && this.#revoke(expired));
      this.scheduleExpiryCheck();
    });
  }

  #revoke(leases: readonly number[]): void {
    for (const id of leases)
      this.#server.handler.proposals.propose({ type: "leaseRevoke", id }, () => undefined);
  }

  #timeToLive({ id }: LeaseTimeToLiveRequest, handleLocally: () => void, respond: Respond): void {
    const remaining = this.#server.store.leases.timeToLive(id, this.#group.clock.now);
    if (remaining === "notPrimary") this.#server.after(FORWARD_RETRY_US, handleLocally);
    else respond({ type: "lease", id, ttl: remaining === "notFound" ? -1 : remaining.ttl });
  }

  #keepAlive({ id }: LeaseKeepAliveRequest, handleLocally: () => void, respond: Respond): void {
    const renewed = this.#server.store.leases.renew(id, this.#group.clock.now);
    if (typeof renewed === "number") respond({ type: "lease", id, ttl: renewed });
    else if (renewed === "notFound") respond(errors.LEASE_NOT_FOUND);
    else this.#server.after(REVOCATION_POLL_US, handleLocally);
  }
}

/** Whether the error may be due to a change of leader, so that the request should be retried. */
function isTransient(outcome: ResponseBody): boolean {
  return outcome.type === "error" && outcome.code === "Unavailable";
}
