/** Refuses a text at the first character that could not be decoded. */
import type { Omission, Problem } from "../../base/problem.ts";
import { REPLACEMENT_CHARACTER, undecodedMessage } from "../../base/units/text.ts";
import type { Problems } from "./problems.ts";
import { isSavedSnapshot } from "./saved-snapshot.ts";
import { lineAndColumn, type Position } from "./yaml-parts.ts";

/** Returns undefined if the whole text was decoded. */
export function undecodedError(
  text: string,
  file: string,
  message = undecodedMessage(),
): Problem | undefined {
  const offset = text.indexOf(REPLACEMENT_CHARACTER);
  if (offset < 0 || isSavedSnapshot(text)) return undefined;
  return undecodedAt(file, lineAndColumn(text, offset), message);
}

export function undecodedAt(file: string, { line, column }: Position, message = undecodedMessage()): Problem {
  return { file, line, column, path: "", message, severity: "error", isUndecoded: true };
}

export function isUndecodedError({ isUndecoded }: Problem): boolean {
  return isUndecoded === true;
}

/** For a caller that only looks into a file, and must not take it for empty or invalid because of one character. */
export function firstSyntaxError(problems: Problems): Problem | undefined {
  return problems.errors().find((error) => !isUndecodedError(error));
}

/** Returns the errors for the files of a repository that have Kubernetes objects and an invalid byte. */
export function undecodedErrorsIn(gaps: readonly Omission[]): Problem[] {
  return gaps.flatMap(({ file, line = 1, message, isUndecoded }) =>
    isUndecoded ? { file, line, path: "", message, severity: "error", isUndecoded } : [],
  );
}
