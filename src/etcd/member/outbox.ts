/** The messages of a batch, in order. Its places are used again: each write leads to more than a dozen messages. */
import type { Message } from "../../raft/types.js";
import type { Beat } from "../tcp/types.js";

/** A message that waits to leave. */
export interface Letter {
  message: Message;
  /** The write it waits for; 0: none. */
  after: number;
  beat: Beat | undefined;
  /** It has left, or a later one says all that it would. */
  isSettled: boolean;
}

export class Outbox {
  size = 0;
  readonly #letters: Letter[] = [];
  #acknowledgement: Letter | undefined;

  add(message: Message, after: number, beat: Beat | undefined): Letter {
    if (this.size === this.#letters.length) this.#letters.push({ message, after, beat, isSettled: false });
    const letter = this.at(this.size++);
    letter.message = message;
    letter.after = after;
    letter.beat = beat;
    letter.isSettled = false;
    return letter;
  }

  /** Of several acknowledgements in a batch the last is sent. */
  acknowledge(message: Message, after: number): void {
    if (this.#acknowledgement !== undefined) this.#acknowledgement.isSettled = true;
    this.#acknowledgement = this.add(message, after, undefined);
  }

  /** Below {@link size}; valid until {@link clear}. */
  at(place: number): Letter {
    return this.#letters[place] as Letter;
  }

  clear(): void {
    this.size = 0;
    this.#acknowledgement = undefined;
  }
}
