/**
 * The outgoing Raft messages of one batch (etcd's `Ready`), in order. The objects that hold them are reused
 * to avoid allocations, because each client write causes more than a dozen messages.
 */
import type { Message } from "../../raft/messages.ts";
import type { HeartbeatId } from "../tcp/types.ts";

export interface QueuedMessage {
  message: Message;
  /**
   * The sequence number of the log write that must be synced to disk before this message is sent, or 0 for
   * none.
   */
  after: number;
  heartbeatId: HeartbeatId | undefined;
  /** Whether the message was sent or was superseded by a later one. */
  isDone: boolean;
}

export class Outbox {
  size = 0;
  readonly #messages: QueuedMessage[] = [];
  #acknowledgement: QueuedMessage | undefined;

  add(message: Message, after: number, heartbeatId: HeartbeatId | undefined): QueuedMessage {
    if (this.size === this.#messages.length)
      this.#messages.push({ message, after, heartbeatId, isDone: false });
    const queued = this.at(this.size++);
    queued.message = message;
    queued.after = after;
    queued.heartbeatId = heartbeatId;
    queued.isDone = false;
    return queued;
  }

  /**
   * Adds a response to AppendEntries. It supersedes an earlier such response in the batch, so only the last
   * one is sent.
   */
  addAcknowledgement(message: Message, after: number): void {
    if (this.#acknowledgement !== undefined) this.#acknowledgement.isDone = true;
    this.#acknowledgement = this.add(message, after, undefined);
  }

  /**
   * Returns the message at `position`, which must be below {@link size}. The result is valid until {@link
   * clear} is called.
   */
  at(position: number): QueuedMessage {
    return this.#messages[position] as QueuedMessage;
  }

  clear(): void {
    this.size = 0;
    this.#acknowledgement = undefined;
  }
}
