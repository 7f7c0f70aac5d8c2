/** Refuses a text at the first character that could not be decoded. */
import type { Problem } from "../../base/problem.ts";
import { REPLACEMENT_CHARACTER, undecodedMessage } from "../../base/units/text.ts";
import { lineAndColumn } from "./yaml-parts.ts";

/** Returns undefined if the whole text was decoded. */
export function undecodedError(
  text: string,
  file: string,
  message = undecodedMessage(),
): Problem | undefined {
  const offset = text.indexOf(REPLACEMENT_CHARACTER);
  if (offset < 0) return undefined;
  return { file, ...lineAndColumn(text, offset), path: "", message, severity: "error" };
}

export function isUndecodedError({ message }: Problem): boolean {
  return message === undecodedMessage();
}
