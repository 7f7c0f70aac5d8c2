/** Takes sentences and commands out of what a command has printed. */
import { execFileSync } from "node:child_process";
import { present } from "../../../src/base/assert.js";

/** Undoes the wrapping of lines. */
export function prose(text: string): string {
  return text.replace(/\s+/g, " ").trim();
}

/** Returns the first sentence, or item of a list, that has this value or term. */
export function sentenceWith(text: string, value: string): string {
  const sentences = text.split(/\n\n|\n- |(?<=\.)\s+/).map(prose);
  return present(
    sentences.find((sentence) => sentence.includes(value)),
    `"${value}" is in:\n${text}`,
  );
}

/** Lets a shell split a printed `seatrial` command, which costs far less than starting Seatrial in it. */
export function argumentsOf(command: string): string[] {
  const script = `seatrial() { printf '%s\\0' "$@"; }\n${command}`;
  return execFileSync("sh", ["-c", script], { encoding: "utf8" }).split("\0").slice(0, -1);
}
