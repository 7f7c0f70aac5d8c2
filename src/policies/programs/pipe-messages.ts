/** The messages between a {@link Connection} and the helper thread in pipes.ts. */
import type { MessagePort } from "node:worker_threads";

/** Carries the id of each process when it starts, and the negated id when it has ended. */
export const PID_CHANNEL = "seatrial/policy-programs";

export interface Program {
  readonly command: readonly string[];
  readonly folder: string;
}

export interface Launch extends Program {
  readonly port: MessagePort;
  /** Counts the outputs in shared memory, so that a thread can wait for the next one. */
  readonly counter: Int32Array;
}

/** Text for stdin, or the order to end the program: with a signal, or else by closing stdin. */
export type Input = string | { readonly signal: NodeJS.Signals | undefined };

export type Output =
  | { readonly kind: "line"; readonly line: string }
  | { readonly kind: "notStarted"; readonly code: string | undefined }
  | {
      readonly kind: "ended";
      readonly code: number | null;
      readonly signal: string | null;
      readonly stderr: string;
    };
