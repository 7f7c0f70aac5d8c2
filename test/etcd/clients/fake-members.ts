/** A fake network with a constant delay and scripted members, for testing clients in isolation. */

import type { Micros } from "../../../src/base/units/time.ts";
import { Simulation } from "../../../src/engine/simulation.ts";
import { SlotTable } from "../../../src/engine/slots.ts";
import { ClientHost } from "../../../src/etcd/clients/client.ts";
import { ETCD_EVENTS, type EtcdEvent } from "../../../src/etcd/events.ts";
import type { HostId } from "../../../src/etcd/model.ts";
import type {
  ClientMessage,
  Request,
  Response,
  ResponseBody,
  WatchResponse,
} from "../../../src/etcd/requests.ts";
import type { CloseReason, Network, Socket, SocketOwner } from "../../../src/etcd/tcp/types.ts";

export const DELAY_US: Micros = 1000;

/**
 * Describes how a fake etcd member behaves. `answer` returns the outcome of a request and the delay before
 * the member responds, or undefined if the member never responds.
 */
export interface Behaviour {
  dial?: "accept" | "refuse" | "silent";
  answer?: (
    request: Request,
    number: number,
    link: FakeSocket,
  ) => { readonly afterUs: Micros; readonly outcome: ResponseBody } | undefined;
}

class FakeSocket implements Socket {
  readonly world: FakeNetwork;
  readonly local: HostId;
  readonly remote: HostId;
  readonly owner: SocketOwner;
  isOpen = false;
  isClosed = false;
  readonly isStalled = false;
  readonly stalledSinceUs = 0;
  readonly isClean = true;
  readonly sendsOnlyHeartbeats = false;
  readonly unacknowledgedBytes = 0;
  readonly bytes: number[] = [];

  constructor(world: FakeNetwork, local: HostId, remote: HostId, owner: SocketOwner) {
    this.world = world;
    this.local = local;
    this.remote = remote;
    this.owner = owner;
  }

  canSkip(): boolean {
    return false;
  }

  recordSkipped(): void {}

  sendPadding(): void {}

  send(item: NonNullable<unknown>, bytes: number): void {
    if (!this.isOpen) throw new Error("sent on a socket that is not open");
    this.bytes.push(bytes);
    const message = item as ClientMessage;
    this.world.later(DELAY_US, () => this.world.arrived(this, message));
  }

  startPings(): void {
    throw new Error("clients must not send pings");
  }

  close(): void {
    this.isOpen = false;
    this.isClosed = true;
  }

  /** Closes the connection from the member's side. The client notices after the one-way network delay. */
  closeRemotely(reason: CloseReason): void {
    this.world.later(DELAY_US, () => {
      if (this.isClosed) return;
      this.close();
      this.owner.closed(this, reason);
    });
  }

  sendEvents(response: WatchResponse): void {
    this.sendToClient({ type: "watch", response });
  }

  sendToClient(message: ClientMessage): void {
    this.world.later(DELAY_US, () => {
      if (!this.isClosed) this.owner.received(this, message);
    });
  }
}

export class FakeNetwork implements Pick<Network, "dial"> {
  readonly simulation = new Simulation<EtcdEvent>(ETCD_EVENTS);
  readonly sockets: FakeSocket[] = [];
  /** The requests in order of arrival. */
  readonly arrivals: { readonly atUs: Micros; readonly host: HostId; readonly request: Request }[] = [];
  readonly members: Behaviour[] = [];
  readonly client: ClientHost;
  revision = 1;
  readonly #steps = new SlotTable<() => void>();

  constructor(...members: Behaviour[]) {
    this.members.push(...members);
    this.client = new ClientHost(this.simulation, this as unknown as Network, 100, 7);
    const nothing = (): void => undefined;
    this.simulation.handle({
      "tcp-arrive": (_subject, detail) => this.#steps.take(detail)(),
      "tcp-timer": nothing,
      "peer-timer": nothing,
      "member-tick": nothing,
      "member-saved": nothing,
      "member-timer": nothing,
      "client-timer": (subject, detail) => {
        if (subject !== 7) throw new Error("a timer of another client");
        this.client.handleTimer(detail);
      },
      "etcd-planned": nothing,
    });
  }

  get now(): Micros {
    return this.simulation.now;
  }

  later(afterUs: Micros, step: () => void): void {
    this.simulation.after(afterUs, this.simulation.kinds["tcp-arrive"], 0, this.#steps.put(step));
  }

  /** The number of connections that the client considers open. */
  get open(): number {
    return this.sockets.filter((socket) => socket.isOpen).length;
  }

  dial(
    from: HostId,
    to: HostId,
    _purpose: NonNullable<unknown>,
    _timeoutUs: Micros,
    owner: SocketOwner,
  ): Socket {
    const socket = new FakeSocket(this, from, to, owner);
    this.sockets.push(socket);
    const dialBehaviour = this.members[to]?.dial ?? "accept";
    if (dialBehaviour === "refuse") socket.closeRemotely("refused");
    if (dialBehaviour === "accept") {
      this.later(2 * DELAY_US, () => {
        if (socket.isClosed) return;
        socket.isOpen = true;
        owner.connected?.(socket);
      });
    }
    return socket;
  }

  arrived(socket: FakeSocket, message: ClientMessage): void {
    if (message.type !== "request") throw new Error("expected a request");
    this.arrivals.push({ atUs: this.now, host: socket.remote, request: message.request });
    const answer = this.members[socket.remote]?.answer?.(message.request, message.number, socket);
    if (answer === undefined) return;
    this.later(answer.afterUs, () => {
      const response: Response = this.response(socket.remote, answer.outcome);
      socket.sendToClient({ type: "response", number: message.number, response });
    });
  }

  response(member: number, outcome: ResponseBody): Response {
    return { header: { member, term: 1, revision: ++this.revision }, outcome };
  }
}

/** Returns the behaviour of a fake member that responds successfully to each request after `afterUs`. */
export function respondingAfter(afterUs: Micros): Behaviour {
  return { answer: (request) => ({ afterUs, outcome: plainOutcome(request) }) };
}

export function plainOutcome(request: Request): ResponseBody {
  switch (request.type) {
    case "put":
      return { type: "put" };
    case "range":
      return { type: "range", kvs: [], count: 0 };
    case "deleteRange":
      return { type: "deleteRange", deleted: 0 };
    case "txn":
      return { type: "txn", succeeded: true, results: [{ type: "put" }] };
    case "leaseGrant":
      return { type: "lease", id: 77, ttl: request.ttl };
    case "leaseKeepAlive":
      return { type: "lease", id: request.id, ttl: 6 };
    case "leaseRevoke":
      return { type: "lease", id: request.id, ttl: -1 };
    case "watch":
      return { type: "watchCreated" };
    default:
      throw new Error(`unexpected request "${request.type}"`);
  }
}
