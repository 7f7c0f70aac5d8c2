/** What each kind of door gives to be compared: a trial to play, and how it is judged. */
import type { Chance, Seen } from "./client.js";

/** A simulated trial. */
export interface PlayedTrial {
  readonly new: Seen | undefined;
  readonly kept: Seen | undefined;
  /** Moments that the software logs, by the names of {@link DoorPlay.marks}. */
  readonly marks: Readonly<Record<string, number | undefined>>;
}

export interface DoorPlay {
  /** How a recording's log names a moment. */
  readonly marks: Readonly<Record<string, RegExp>>;
  /** Whether the share that fails hangs on a random choice or a hash. */
  readonly random: boolean;
  readonly intervalMs: number;
  readonly observeMs: number;
  play(chance: Chance): PlayedTrial;
}

/** A case that holds something that is not modelled; says what. */
export class NotModelled extends Error {
  override readonly name = "NotModelled";
}
