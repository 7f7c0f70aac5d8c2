/** The interface that each kind of entry point implements for validation. */
import type { ClientResult, RandomSource } from "./client.js";

export interface SimulatedTrial {
  readonly new: ClientResult | undefined;
  readonly kept: ClientResult | undefined;
  /** The times of the events that the software logs, keyed like {@link EntryPointModel.marks}. */
  readonly marks: Readonly<Record<string, number | undefined>>;
}

export interface EntryPointModel {
  /** The pattern that identifies each event in a recording's log. */
  readonly marks: Readonly<Record<string, RegExp>>;
  /** Whether the failure rate depends on a random choice or a hash. */
  readonly isRandomized: boolean;
  readonly intervalMs: number;
  readonly observeMs: number;
  simulate(random: RandomSource): SimulatedTrial;
}

/** The case uses a feature that is not modelled. The message names it. */
export class NotModelled extends Error {
  override readonly name = "NotModelled";
}
