/** A quick command prints only its result. A slower one also prints what it knows meanwhile. */
import type { Terminal } from "./terminal.ts";

/** Returns a function that says whether the command has been quiet for `defaultMs`, or for as long as the terminal asks. */
export function quietPeriod({ quietMs }: Terminal, defaultMs: number): () => boolean {
  const startedMs = Date.now();
  return () => Date.now() - startedMs >= (quietMs ?? defaultMs);
}
