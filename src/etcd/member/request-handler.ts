/**
 * The client API of one process. It routes each request through the log, through a ReadIndex round, or to an
 * immediate response. The more involved request types are handled in separate files.
 */

import type { Micros } from "../../base/units/time.ts";
import type { CounterBasedStream } from "../../engine/random.ts";
import { quantile } from "../../engine/variates.ts";
import { NONE } from "../../raft/state.ts";
import type {
  LoggedRequest,
  RangeRequest,
  Request,
  Response,
  ResponseBody,
  TxnRequest,
} from "../requests.ts";
import { NO_SPACE } from "../store/store-errors.ts";
import type { Socket, SocketOwner } from "../tcp/types.ts";
import * as errors from "./api-errors.ts";
import { ClientConnection } from "./client-connection.ts";
import { LeaderRequests, LeaseRequests } from "./leader-requests.ts";
import { MemberRequests } from "./member-requests.ts";
import type { GroupContext } from "./process-types.ts";
import { type Cancel, Proposals, type Respond } from "./proposals.ts";
import { isReadOnlyTxn, isSerializableTxn, validateRequest } from "./request-checks.ts";
import type { Server } from "./server.ts";
import { WatchStreams } from "./watch-streams.ts";

/**
 * The delay before a member retries a failed proposal to announce its start (etcd's publish step). The real
 * etcd retries immediately.
 */
const PUBLISH_RETRY_US = 10_000;

export class RequestHandler {
  readonly proposals: Proposals;
  readonly leases: LeaseRequests;
  readonly members: MemberRequests;
  readonly watches: WatchStreams;
  readonly #group: GroupContext;
  readonly #server: Server;
  readonly #handlingStream: CounterBasedStream;
  #handled = 0;
  /** Requests that arrived before the process was ready. */
  #early: (() => void)[] = [];

  constructor(group: GroupContext, server: Server) {
    const leader = new LeaderRequests(group, server);
    this.#group = group;
    this.#server = server;
    this.proposals = new Proposals(group, server);
    this.leases = new LeaseRequests(group, server, leader);
    this.members = new MemberRequests(group, server, leader);
    this.watches = new WatchStreams(group, server);
    this.#handlingStream = group.streams.counted(`etcd/${group.model.members[server.member]?.name}/request`);
  }

  /** Accepts a client connection. */
  accept(socket: Socket): SocketOwner {
    return new ClientConnection(this, socket);
  }

  /**
   * Announces this member's start through the Raft log (etcd's publish step), and retries until that
   * succeeds. The member serves clients once that entry is applied.
   */
  publish(): void {
    const { member } = this.#server;
    this.proposals.propose({ type: "publish", member }, (outcome) => {
      if (outcome.type === "published") this.#becomeReady();
      // Defer the retry, because a dropped proposal is reported from within a Raft step.
      else this.#server.after(PUBLISH_RETRY_US, () => this.publish());
    });
  }

  /**
   * Handles a client request. Half of the simulated handling time passes before the request is processed, and
   * half afterwards. `respond` receives the outcome and the store's revision at the time when the outcome was
   * produced.
   */
  handleRequest(request: Request, respond: (outcome: ResponseBody, revision: number) => void): Cancel {
    let isCanceled = false;
    let cancel: Cancel | undefined;
    const halfUs = this.#halfHandlingUs();
    const begin = (): void => {
      if (isCanceled) return;
      cancel = this.#handle(request, (outcome) => {
        if (isCanceled) return;
        // The response carries the revision at which it was produced, even if more entries are applied before
        // it is sent.
        const { revision } = this.#server.store;
        this.#server.after(halfUs, () => {
          if (!isCanceled) respond(outcome, revision);
        });
      });
    };
    this.#server.after(halfUs, () => {
      if (this.#server.isReady) begin();
      else this.#early.push(begin);
    });
    return () => {
      isCanceled = true;
      cancel?.();
    };
  }

  /** The store's current revision. */
  get revision(): number {
    return this.#server.store.revision;
  }

  response(outcome: ResponseBody, revision: number): Response {
    const { member, loop } = this.#server;
    return { header: { member, term: loop.node.term, revision }, outcome };
  }

  #halfHandlingUs(): Micros {
    const { requestUs } = this.#group.model.costs;
    const u =
      requestUs.kind === "constant"
        ? 0
        : this.#handlingStream.uniform(this.#server.incarnation, ++this.#handled);
    return Math.round(quantile(requestUs, u) / 2);
  }

  #becomeReady(): void {
    this.#server.isReady = true;
    this.#group.observer.ready?.(this.#server.member);
    const early = this.#early;
    this.#early = [];
    for (const begin of early) begin();
  }

  /** Returns a function that cancels the request, if cancelling can have any effect. */
  #handle(request: Request, respond: Respond): Cancel | undefined {
    const error = validateRequest(request) ?? this.#checkLearner(request);
    if (error !== undefined) {
      respond(error);
      return undefined;
    }
    switch (request.type) {
      case "range":
        return this.#range(request, respond);
      case "txn":
        return isReadOnlyTxn(request) ? this.#readTxn(request, respond) : this.#write(request, respond);
      case "put":
      case "deleteRange":
      case "leaseRevoke":
      case "compact":
      case "alarm":
        return this.#write(request, respond);
      case "leaseGrant":
        // The member chooses the lease id if the client did not.
        return this.#write(request.id === 0 ? { ...request, id: this.#group.nextId() } : request, respond);
      case "memberAdd":
      case "memberRemove":
      case "memberPromote":
        return this.members.change(request, respond);
      default:
        this.#handleUncancellable(request, respond);
        return undefined;
    }
  }

  /** Handles the requests that cannot be cancelled. */
  #handleUncancellable(
    request: Extract<
      Request,
      | { readonly type: "leaseKeepAlive" | "leaseTimeToLive" | "memberList" | "moveLeader" | "status" }
      | { readonly type: "defragment" | "watch" | "watchCancel" }
    >,
    respond: Respond,
  ): void {
    switch (request.type) {
      case "leaseKeepAlive":
      case "leaseTimeToLive":
        this.leases.handle(request, respond);
        return;
      case "memberList":
        if (request.serializable === true) respond(this.members.list());
        else this.#afterReadIndex(respond, () => this.members.list());
        return;
      case "moveLeader":
        this.members.moveLeader(request.target, respond);
        return;
      case "status":
        respond(this.#status());
        return;
      case "defragment":
        this.#server.defragmentation.request(undefined, (isComplete) => {
          if (isComplete) respond({ type: "defragmented" });
        });
        return;
      case "watch":
        respond({ type: "watchCreated" });
        return;
      case "watchCancel":
        respond({ type: "watchCanceled", compactRevision: 0 });
        return;
    }
  }

  #checkLearner(request: Request): ResponseBody | undefined {
    if (!this.#server.isLearner) return undefined;
    const isLocal = request.type === "status" || (request.type === "range" && request.serializable === true);
    return isLocal ? undefined : errors.NOT_SUPPORTED_FOR_LEARNER;
  }

  #range(request: RangeRequest, respond: Respond): undefined {
    const read = (): ResponseBody => this.#server.store.range(request);
    if (request.serializable === true) this.#read(respond, read);
    else this.#afterReadIndex(respond, read);
  }

  #readTxn(request: TxnRequest, respond: Respond): undefined {
    const read = (): ResponseBody => this.#server.store.readTxn(request);
    if (isSerializableTxn(request)) this.#read(respond, read);
    else this.#afterReadIndex(respond, read);
  }

  #read(respond: Respond, read: () => ResponseBody): void {
    this.#server.defragmentation.whenUnlocked(() => respond(read()));
  }

  #afterReadIndex(respond: Respond, read: () => ResponseBody): void {
    this.#server.reads.add((failure) => {
      if (failure === undefined) this.#read(respond, read);
      else respond(failure === "timeout" ? errors.REQUEST_TIMED_OUT : errors.LEADER_CHANGED);
    });
  }

  /**
   * Proposes a write. If the write would exceed this member's database size quota, the member raises the
   * NOSPACE alarm instead and then rejects the write.
   */
  #write(request: LoggedRequest, respond: Respond): Cancel | undefined {
    const { proposals } = this;
    if (this.#server.store.quotaAvailable(request)) return proposals.propose(request, respond);
    return proposals.raiseAlarm(() => respond(NO_SPACE));
  }

  #status(): ResponseBody {
    const { leader, appliedIndex, committedIndex, store, isLearner } = this.#server;
    return {
      type: "status",
      leader: leader === NONE ? undefined : leader - 1,
      appliedIndex,
      committedIndex,
      backendBytes: store.backendBytes,
      isLearner,
    };
  }
}
