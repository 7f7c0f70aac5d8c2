/** Handles Ctrl-C and SIGTERM. The first signal asks the work to stop, and the second ends the process. */
import { createContext, Script } from "node:vm";
import { deliverSignals, guardMainThread } from "../../experiments/runner/pool.ts";

/** By convention, the exit code after a signal is 128 plus the signal's number. */
const EXIT_CODES = { SIGINT: 130, SIGTERM: 143 } as const;

export interface Interruptible {
  readonly signal: AbortSignal;
  /** Returns a signal for one part of the work. It is aborted together with `signal` or `own`. */
  signalWith(own: AbortSignal): AbortSignal;
  /** The exit code for the signal that was received, if any. */
  exitCode(): number | undefined;
}

/**
 * Runs `work` with an AbortSignal that is aborted on Ctrl-C or SIGTERM. Returns the exit code for the signal if there was
 * one, even after the work's last step, and otherwise that of the work.
 */
export async function interruptible(work: (interrupt: Interruptible) => Promise<number>): Promise<number> {
  const controller = new AbortController();
  let exitCode: number | undefined;
  const stop = (name: keyof typeof EXIT_CODES) => (): void => {
    if (exitCode !== undefined) process.exit(exitCode);
    exitCode = EXIT_CODES[name];
    controller.abort();
  };
  const listeners = { SIGINT: stop("SIGINT"), SIGTERM: stop("SIGTERM") };
  const guarded = (signal: AbortSignal): AbortSignal => {
    guardMainThread(signal, (simulate) => whileBlocking(simulate, listeners));
    return signal;
  };
  for (const [name, listener] of Object.entries(listeners)) process.on(name, listener);
  try {
    const code = await work({
      signal: guarded(controller.signal),
      signalWith: (own) => guarded(AbortSignal.any([controller.signal, own])),
      exitCode: () => exitCode,
    });
    await deliverSignals();
    return exitCode ?? code;
  } finally {
    for (const [name, listener] of Object.entries(listeners)) process.off(name, listener);
  }
}

const CALL = new Script("simulate()");
let context: { simulate?: () => unknown } | undefined;

/**
 * With `--workers 0` a run blocks the main thread, where the signal listeners would have to run. Ctrl-C therefore
 * breaks off the run through V8, even in an endless loop of a policy file. Node.js offers that only for SIGINT, so
 * SIGTERM ends the process at once. The finished runs are already in the journal.
 */
function whileBlocking<Result>(
  simulate: () => Result,
  listeners: Record<keyof typeof EXIT_CODES, () => void>,
): Result {
  context ??= createContext({});
  context.simulate = simulate;
  process.off("SIGTERM", listeners.SIGTERM);
  try {
    return CALL.runInContext(context, { breakOnSigint: true, displayErrors: false }) as Result;
  } catch (error) {
    if ((error as NodeJS.ErrnoException | undefined)?.code === "ERR_SCRIPT_EXECUTION_INTERRUPTED")
      listeners.SIGINT();
    throw error;
  } finally {
    process.on("SIGTERM", listeners.SIGTERM);
  }
}
