/**
 * The messages of one batch, in order. The slots are reused because every write causes more than a dozen
 * messages.
 */
import type { Message } from "../../raft/types.js";
import type { HeartbeatId } from "../tcp/types.js";

export interface QueuedMessage {
  message: Message;
  /** The write that must be durable before the message is sent, or 0 for none. */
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

  /** Adds an acknowledgement. Only the last acknowledgement in a batch is sent. */
  addAcknowledgement(message: Message, after: number): void {
    if (this.#acknowledgement !== undefined) this.#acknowledgement.isDone = true;
    this.#acknowledgement = this.add(message, after, undefined);
  }

  /** `position` must be below {@link size}. The result is valid until {@link clear} is called. */
  at(position: number): QueuedMessage {
    return this.#messages[position] as QueuedMessage;
  }

  clear(): void {
    this.size = 0;
    this.#acknowledgement = undefined;
  }
}
