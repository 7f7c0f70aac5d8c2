/** Prepares text for a terminal. */

import { widthOf } from "../../base/text-width.ts";
import { wrapped } from "../../report/terminal/wrap.ts";

/** Control characters other than tab and line endings, and the characters that reorder or break displayed text. */
const UNPRINTABLE = /(?![\t\n]|\r\n)[\p{Cc}\u2028\u2029\u202a-\u202e\u2066-\u2069]/gu;

/**
 * Replaces the characters that a terminal would obey with escapes such as `\u001b`. Names from the user's files
 * may contain them. The escapes mean the same characters inside a JSON string, so JSON output stays valid.
 */
export function printable(text: string): string {
  return text.replace(UNPRINTABLE, (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

/** Starts the line that gives the command which repeats an error. */
export const REPEAT_LABEL = "repeat it with: ";

/** Wraps each line of a message and keeps its indentation. A command is left whole, so that it can be copied. */
export function fittedMessage(text: string, width: number): string {
  return text
    .split("\n")
    .flatMap((line) => {
      if (widthOf(line) <= width || line.startsWith(REPEAT_LABEL)) return line;
      const indent = /^ */.exec(line)?.[0] ?? "";
      return wrapped(line, width - indent.length, "  ").map((part) => indent + part);
    })
    .join("\n");
}
