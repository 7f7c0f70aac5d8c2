/** The control messages of the peer transport, and the types that its parts share. */

import type { Micros } from "../../base/units/time.ts";
import type { Message } from "../../raft/messages.ts";
import type { EtcdModel, HostId, MemberNumber } from "../model.ts";
import type { HeartbeatId, Network, Redialler, Socket, SocketOwner } from "../tcp/types.ts";
import type { PeerUpcalls } from "./types.ts";

/**
 * The kinds of connection between two members. The "append" stream carries only AppendEntries (msgAppV2 in
 * etcd), and the "message" stream carries other Raft messages. A "post" connection carries one message per
 * HTTP request, and a "snapshot" connection carries one database snapshot.
 */
export type PeerChannel = StreamChannel | "post" | "snapshot";
export type StreamChannel = "append" | "message";

/** Identifies the channel and the sender when one member dials another. */
export class PeerPurpose {
  readonly channel: PeerChannel;
  readonly from: MemberNumber;

  constructor(channel: PeerChannel, from: MemberNumber) {
    this.channel = channel;
    this.from = from;
  }
}

/**
 * The HTTP GET request that opens a stream. The member that receives it then writes Raft messages to that
 * connection.
 */
export const STREAM_REQUEST = Object.freeze({ peer: "stream request" });
export const STREAM_ACCEPTED = Object.freeze({ peer: "stream accepted" });
/** The response to a stream request from a member that is not yet known as a peer. */
export const STREAM_REFUSED = Object.freeze({ peer: "stream refused" });
/** The response to a stream request from a member that was removed from the group. */
export const STREAM_GONE = Object.freeze({ peer: "stream gone" });
export const POST_ACCEPTED = Object.freeze({ peer: "post accepted" });
/** The response to a message posted by a member that was removed from the group. */
export const POST_REFUSED = Object.freeze({ peer: "post refused" });

/** The sizes of the HTTP request and response headers. */
export const REQUEST_HEADER_BYTES = 400;
export const RESPONSE_HEADER_BYTES = 150;

/** The services that a process provides to the parts of its transport. */
export interface PeerContext {
  readonly nowUs: Micros;
  readonly self: MemberNumber;
  readonly model: Pick<EtcdModel, "heartbeatUs" | "backgroundTraffic">;
  readonly upcalls: PeerUpcalls;
  /** Runs `action` after the delay, unless the process has exited by then. */
  after(delayUs: Micros, action: () => void): void;
  /**
   * Dials a peer. If the connection is opened to send a heartbeat, `heartbeatId` also determines the network
   * delay of the TCP handshake.
   */
  dial(to: HostId, purpose: PeerPurpose, owner: SocketOwner, heartbeatId?: HeartbeatId): Socket;
  /** Calls {@link Network.redial} with the redial interval of streams. */
  redial(to: HostId, purpose: PeerPurpose, owner: Redialler, firstUs: Micros): (() => void) | undefined;
}

export interface OutgoingMessage {
  readonly message: Message;
  readonly bytes: number;
  readonly heartbeatId: HeartbeatId | undefined;
}

/** Whether a peer is active. As in etcd, the latest success or failure on any channel decides. */
export class PeerStatus {
  readonly #context: PeerContext;
  #sinceUs: Micros | undefined;

  constructor(context: PeerContext) {
    this.#context = context;
  }

  get sinceUs(): Micros | undefined {
    return this.#sinceUs;
  }

  activate(): void {
    this.#sinceUs ??= this.#context.nowUs;
  }

  deactivate(): void {
    this.#sinceUs = undefined;
  }
}
