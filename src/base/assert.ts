/**
 * Assertions for Seatrial's own bugs, which stop the run. Errors in a user's files are collected instead (see
 * kube/read/problems.ts).
 */

/** A failed assertion. It always means a bug in Seatrial, not an error in the input. */
export class AssertionError extends Error {
  override readonly name = "AssertionError";
}

/** Throws an {@link AssertionError} unless `condition` holds. `message` states what was expected. */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new AssertionError(message);
}

/**
 * Throws an {@link AssertionError}. Use it behind an `if` on hot paths, where `assert` would build its
 * message on every call.
 */
export function fail(message: string): never {
  throw new AssertionError(message);
}

/** Returns the value, or throws an {@link AssertionError} if it is null or undefined. */
export function present<T>(value: T | undefined | null, message: string): T {
  if (value === undefined || value === null) throw new AssertionError(message);
  return value;
}

/** Ends an exhaustive switch. The call does not compile if a case is missing. */
export function unreachable(value: never): never {
  throw new AssertionError(`unreachable case: ${JSON.stringify(value)}`);
}
