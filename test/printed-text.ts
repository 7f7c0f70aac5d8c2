/** Takes sentences and commands out of what a command has printed. */
import { execFileSync } from "node:child_process";
import { present } from "../src/base/assert.ts";

/** Undoes the wrapping of lines. */
export function prose(text: string): string {
  return text.replace(/\s+/g, " ").trim();
}

/**
 * Returns the sentences, or items of a list, that have this value or term. There must be one, because a rewrite of the wording
 * would accept an empty list.
 */
export function sentencesWith(text: string, term: string): [string, ...string[]] {
  const sentences = text.split(/\n\n|\n- |(?<=\.)\s+/).map(prose);
  const [first, ...others] = sentences.filter((sentence) => sentence.includes(term));
  return [present(first, `"${term}" is in:\n${text}`), ...others];
}

export function sentenceWith(text: string, term: string): string {
  return sentencesWith(text, term)[0];
}

/** Lets a shell split a printed `seatrial` command, which costs far less than starting Seatrial in it. */
export function argumentsOf(command: string): string[] {
  const script = `seatrial() { printf '%s\\0' "$@"; }\n${command}`;
  return execFileSync("sh", ["-c", script], { encoding: "utf8" }).split("\0").slice(0, -1);
}
