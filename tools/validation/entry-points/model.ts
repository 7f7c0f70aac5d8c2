/**
 * The interface through which the validation simulates each kind of entry point, such as HAProxy, keepalived
 * or DNS.
 */
import type { ClientResult, RandomSource } from "./client.ts";

export interface SimulatedTrial {
  readonly new: ClientResult | undefined;
  readonly kept: ClientResult | undefined;
  /**
   * The simulated time of each event that the real software would log, under the same names as in {@link
   * EntryPointModel.marks}.
   */
  readonly marks: Readonly<Record<string, number | undefined>>;
}

export interface EntryPointModel {
  /**
   * For each event to compare, such as a server being marked down, the pattern that finds it in the recorded
   * log.
   */
  readonly marks: Readonly<Record<string, RegExp>>;
  /**
   * Whether requests are distributed randomly or by hash rather than round-robin. The failure rate then gets
   * a wider tolerance.
   */
  readonly isRandomized: boolean;
  readonly intervalMs: number;
  readonly observeMs: number;
  simulate(random: RandomSource): SimulatedTrial;
}

/** The case uses a feature that is not modelled. The message names it. */
export class NotModelled extends Error {
  override readonly name = "NotModelled";
}
