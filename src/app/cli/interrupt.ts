/** Handles Ctrl-C and SIGTERM. The first signal asks the work to stop, and the second ends the process. */

/** By convention, the exit code after a signal is 128 plus the signal's number. */
const EXIT_CODES = { SIGINT: 130, SIGTERM: 143 } as const;

export interface Interruptible {
  readonly signal: AbortSignal;
  /** The exit code for the signal that was received, if any. */
  exitCode(): number | undefined;
}

/** Runs `work` with an AbortSignal that is aborted on Ctrl-C or SIGTERM. */
export async function interruptible<Result>(
  work: (interrupt: Interruptible) => Promise<Result>,
): Promise<Result> {
  const controller = new AbortController();
  let exitCode: number | undefined;
  const stop = (name: keyof typeof EXIT_CODES) => (): void => {
    if (exitCode !== undefined) process.exit(exitCode);
    exitCode = EXIT_CODES[name];
    controller.abort();
  };
  const listeners = (["SIGINT", "SIGTERM"] as const).map((name) => [name, stop(name)] as const);
  for (const [name, listener] of listeners) process.on(name, listener);
  try {
    return await work({ signal: controller.signal, exitCode: () => exitCode });
  } finally {
    for (const [name, listener] of listeners) process.off(name, listener);
  }
}
