/**
 * Writes a diff for `git apply`. It has no `diff --git` line, because Git would then resolve its paths from the root of
 * the repository, and silently skip them in a subfolder. Without that line, they start at the working folder.
 */
import { applyPatch, createTwoFilesPatch, diffArrays, FILE_HEADERS_ONLY, parsePatch } from "diff";
import { decodeText } from "../../base/units/text.js";
import type { TextFile } from "../../kube/read/texts.js";
import type { PrivateLines } from "../manifests/credentials.js";

export interface Patch {
  readonly text: string;
  /** Without `--unidiff-zero`, Git expects a hunk that does not end with context at the end of the file. */
  readonly lacksContext: boolean;
  /** Set if its paths start elsewhere than at the working folder. */
  readonly directory?: string;
}

interface Line {
  readonly mark: " " | "-" | "+";
  readonly text: string;
  /** They start at 1. A line that one version lacks has the number of that version's next line. */
  readonly oldNumber: number;
  readonly newNumber: number;
}

const CONTEXT_LINES = 3;

/** The context ends before a private line. Returns undefined if a private line has changed. */
export function unifiedDiff(
  path: string,
  before: Uint8Array,
  after: Uint8Array,
  privateIn: (text: string) => PrivateLines,
): Patch | undefined {
  const [oldText, newText] = [textOf(before), textOf(after)];
  const [oldPrivate, newPrivate] = [privateIn(oldText), privateIn(newText)];
  const lines = comparedLines(oldText, newText);
  const isShown = lines.map(({ mark }) => mark !== " ");
  for (const [index, { mark, oldNumber, newNumber }] of lines.entries()) {
    if (mark === " ") continue;
    if (mark === "-" ? oldPrivate.ifChanged.has(oldNumber) : newPrivate.ifChanged.has(newNumber))
      return undefined;
    for (const step of [-1, 1]) {
      for (let at = index + step; Math.abs(at - index) <= CONTEXT_LINES; at += step) {
        const line = lines[at];
        if (line?.mark !== " " || oldPrivate.asContext.has(line.oldNumber)) break;
        isShown[at] = true;
      }
    }
  }
  const hunks: Line[][] = [];
  for (const [index, line] of lines.entries()) {
    if (isShown[index] && !isShown[index - 1]) hunks.push([]);
    if (isShown[index]) hunks.at(-1)?.push(line);
  }
  return {
    text: `--- ${headerName(`a/${path}`)}\n+++ ${headerName(`b/${path}`)}\n${hunks.map(hunkText).join("")}`,
    lacksContext: hunks.some((hunk) => hunk.at(-1)?.mark !== " " && hunk.at(-1) !== lines.at(-1)),
  };
}

/** An empty range is named by the line before it. */
export function rangeText(start: number, count: number): string {
  return `${count === 0 ? start - 1 : start},${count}`;
}

/** For Git, a byte order mark is part of the first line. */
function textOf(bytes: Uint8Array): string {
  return (bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf ? "\uFEFF" : "") + decodeText(bytes);
}

function comparedLines(before: string, after: string): Line[] {
  let [oldNumber, newNumber] = [1, 1];
  return diffArrays(before.split(/(?<=\n)/), after.split(/(?<=\n)/)).flatMap(({ added, removed, value }) =>
    value.map((text) => ({
      mark: added ? "+" : removed ? "-" : " ",
      text,
      oldNumber: added ? oldNumber : oldNumber++,
      newNumber: removed ? newNumber : newNumber++,
    })),
  );
}

function hunkText(lines: readonly Line[]): string {
  const range = (start: "oldNumber" | "newNumber", other: Line["mark"]): string =>
    rangeText(
      Math.min(...lines.map((line) => line[start])),
      lines.filter(({ mark }) => mark !== other).length,
    );
  const body = lines.map(
    ({ mark, text }) => mark + text + (text.endsWith("\n") ? "" : "\n\\ No newline at end of file\n"),
  );
  return `@@ -${range("oldNumber", "+")} +${range("newNumber", "-")} @@\n${body.join("")}`;
}

/** Git reads a quoted name like a string in C, and needs a tab after an unquoted one with a space. */
function headerName(path: string): string {
  return JSON.stringify(path) !== `"${path}"`
    ? JSON.stringify(path)
    : path.includes(" ")
      ? `${path}\t`
      : path;
}

/** Returns the shortest diff that {@link patchedFiles} applies, or "" if the texts are equal. */
export function textDiff(path: string, before: string, after: string): string {
  const options = { context: 0, headerOptions: FILE_HEADERS_ONLY };
  return before === after
    ? ""
    : createTwoFilesPatch(`a/${path}`, `b/${path}`, before, after, undefined, undefined, options);
}

/** Returns the files that the diff changes, or undefined if it is not one of these `texts`. */
export function patchedFiles(diff: string, texts: ReadonlyMap<string, string>): TextFile[] | undefined {
  try {
    const files = parsePatch(diff).map((patch) => {
      const path = patch.oldFileName?.replace(/^a\//, "") ?? "";
      const before = texts.get(path);
      const text = before !== undefined && applyPatch(before, patch);
      return text === false ? undefined : { path, text };
    });
    return files.every((file) => file !== undefined) ? files : undefined;
  } catch {
    // The parser throws for a diff that was cut off, as in a shortened link.
    return undefined;
  }
}
