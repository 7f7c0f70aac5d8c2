/** The control messages of the peer transport, and the types that its parts share. */

import type { Micros } from "../../base/units/time.js";
import type { Message } from "../../raft/types.js";
import type { HostId, MemberNumber } from "../model.js";
import type { HeartbeatId, Network, Redialler, Socket, SocketOwner } from "../tcp/types.js";
import type { PeerUpcalls } from "./types.js";

/**
 * The "append" stream carries only AppendEntries (msgAppV2), and the "message" stream carries everything
 * else. A "post" connection carries one message at a time, and a "snapshot" connection carries one database.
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

/** A reader's GET request, after which the accepting member writes to the connection. */
export const STREAM_REQUEST = Object.freeze({ peer: "stream request" });
export const STREAM_ACCEPTED = Object.freeze({ peer: "stream accepted" });
/** The requesting member is not a known peer yet. */
export const STREAM_REFUSED = Object.freeze({ peer: "stream refused" });
/** The requesting member was removed. */
export const STREAM_GONE = Object.freeze({ peer: "stream gone" });
export const POST_ACCEPTED = Object.freeze({ peer: "post accepted" });
/** The sending member was removed. */
export const POST_REFUSED = Object.freeze({ peer: "post refused" });

/** The sizes of the HTTP request and response headers. */
export const REQUEST_HEADER_BYTES = 400;
export const RESPONSE_HEADER_BYTES = 150;

/** The services that a process provides to the parts of its transport. */
export interface PeerContext {
  readonly nowUs: Micros;
  readonly self: MemberNumber;
  readonly upcalls: PeerUpcalls;
  /** Runs `action` after the delay, unless the process has exited by then. */
  after(delayUs: Micros, action: () => void): void;
  /** If the dial is for a heartbeat, `heartbeatId` determines the delay of the handshake too. */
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
