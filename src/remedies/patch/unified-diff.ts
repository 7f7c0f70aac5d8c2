/**
 * Writes a diff for `git apply`. It has no `diff --git` line, because Git would then resolve its paths from the root of
 * the repository, and silently skip them in a subfolder. Without that line, they start at the working folder.
 */
import { applyPatch, createTwoFilesPatch, diffArrays, FILE_HEADERS_ONLY, parsePatch } from "diff";
import { present } from "../../base/assert.ts";
import { decodeText, markedEncoding } from "../../base/units/text.ts";
import { COMMENT } from "../../kube/read/reduce/unread-text.ts";
import type { TextFile } from "../../kube/read/texts.ts";
import type { PrivateLines } from "../manifests/credentials.ts";
import type { EditedFile } from "../manifests/in-place.ts";

export interface Patch {
  readonly text: string;
  /** Set if Git needs `--unidiff-zero` to apply it. */
  readonly lacksContext: boolean;
  /** Set if its paths start elsewhere than at the working folder. */
  readonly directory?: string;
}

interface FileLine {
  /** With its line break. */
  readonly text: string;
  readonly isPrivateAsContext: boolean;
  readonly isPrivateIfChanged: boolean;
}

interface MarkedLine extends FileLine {
  readonly mark: " " | "-" | "+";
}

interface Line extends MarkedLine {
  /** They start at 1. A line that one version lacks has the number of that version's next line. */
  readonly oldNumber: number;
  readonly newNumber: number;
}

const CONTEXT_LINES = 3;

/** The context ends before a private line. Returns undefined if a private line has changed. */
export function unifiedDiff(
  { path, original: before, bytes: after, isNew }: EditedFile,
  privateIn: (text: string) => PrivateLines,
): Patch | undefined {
  const lines = numbered(comparedFiles(linesOf(before, privateIn), linesOf(after, privateIn)));
  const isShown = lines.map(({ mark }) => mark !== " ");
  for (const [index, { mark, isPrivateIfChanged }] of lines.entries()) {
    if (mark === " ") continue;
    if (isPrivateIfChanged) return undefined;
    for (const step of [-1, 1]) {
      for (let at = index + step; Math.abs(at - index) <= CONTEXT_LINES; at += step) {
        const line = lines[at];
        if (line?.mark !== " " || line.isPrivateAsContext) break;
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
    text: `--- ${isNew ? "/dev/null" : headerName(`a/${path}`)}\n+++ ${headerName(`b/${path}`)}\n${hunks.map(hunkText).join("")}`,
    lacksContext: hunks.some((hunk) => isMisplacedByGit(hunk, lines)),
  };
}

/** An empty range is named by the line before it. */
export function rangeText(start: number, count: number): string {
  return `${count === 0 ? start - 1 : start},${count}`;
}

/**
 * Without `--unidiff-zero`, Git expects a hunk that does not end with context at the end of the file, and one whose range
 * names line 1 at its start.
 */
function isMisplacedByGit(hunk: readonly Line[], lines: readonly Line[]): boolean {
  const isAfterFirstLine = hunk.every(({ mark, oldNumber }) => mark === "+" && oldNumber === 2);
  return isAfterFirstLine || (hunk.at(-1)?.mark !== " " && hunk.at(-1) !== lines.at(-1));
}

function linesOf(bytes: Uint8Array, privateIn: (text: string) => PrivateLines): FileLine[] {
  if (bytes.length === 0) return [];
  // For Git, a byte order mark is part of the first line.
  const hasMark = markedEncoding(bytes) === "utf-8";
  const whole = (hasMark ? "\uFEFF" : "") + decodeText(bytes);
  const { asContext, ifChanged } = privateIn(whole);
  return whole.split(/(?<=\n)/).map((text, index) => ({
    text,
    isPrivateAsContext: asContext.has(index + 1),
    isPrivateIfChanged: ifChanged.has(index + 1),
  }));
}

/**
 * In a file without a final line break, a line changes when it becomes the last one, or ceases to be. A private line is
 * spared that. It keeps the break that it has, and one that it lacks is added as an empty line, which Git joins to it.
 */
function comparedFiles(before: readonly FileLine[], after: readonly FileLine[]): MarkedLine[] {
  const [oldLast, newLast] = [before.at(-1), after.at(-1)];
  const withBreakIn = (lines: readonly FileLine[], last: FileLine | undefined): FileLine | undefined =>
    last?.isPrivateAsContext && !last.text.endsWith("\n") && oldLast?.text !== newLast?.text
      ? lines.findLast(({ text }) => text.replace(/\r?\n$/, "") === last.text)
      : undefined;
  const continued = withBreakIn(after, oldLast);
  if (oldLast && continued) {
    const index = after.indexOf(continued);
    const text = continued.text.slice(oldLast.text.length);
    const lineBreak = { text, isPrivateAsContext: false, isPrivateIfChanged: false };
    return [
      ...comparedLines(before.slice(0, -1), after.slice(0, index)),
      { ...oldLast, mark: " " },
      ...comparedLines([], [lineBreak, ...after.slice(index + 1)]),
    ];
  }
  const kept = withBreakIn(before, newLast);
  return comparedLines(before, kept ? after.with(-1, kept) : after);
}

/** The shortest diff can remove a private line and add it again. That line is kept instead, and the diff gets longer. */
function comparedLines(before: readonly FileLine[], after: readonly FileLine[]): MarkedLine[] {
  let [oldIndex, newIndex] = [0, 0];
  const textsOf = (lines: readonly FileLine[]): string[] => lines.map(({ text }) => text);
  const lines = diffArrays(textsOf(before), textsOf(after)).flatMap(({ added, removed, value }) =>
    value.map(() => {
      const line = present(added ? after[newIndex] : before[oldIndex], "a diff has the lines of its files");
      const mark: MarkedLine["mark"] = added ? "+" : removed ? "-" : " ";
      return {
        ...line,
        mark,
        oldIndex: added ? oldIndex : oldIndex++,
        newIndex: removed ? newIndex : newIndex++,
      };
    }),
  );
  for (const old of lines.filter(({ mark, isPrivateAsContext }) => mark === "-" && isPrivateAsContext)) {
    const again = lines.find(({ mark, text }) => mark === "+" && text === old.text);
    if (again === undefined) continue;
    return [
      ...comparedLines(before.slice(0, old.oldIndex), after.slice(0, again.newIndex)),
      { ...old, mark: " " },
      ...comparedLines(before.slice(old.oldIndex + 1), after.slice(again.newIndex + 1)),
    ];
  }
  return lines;
}

function numbered(lines: readonly MarkedLine[]): Line[] {
  let [oldNumber, newNumber] = [1, 1];
  return lines.map((line) => ({
    ...line,
    oldNumber: line.mark === "+" ? oldNumber : oldNumber++,
    newNumber: line.mark === "-" ? newNumber : newNumber++,
  }));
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

/**
 * Only Git needs the user's comment on a changed line, so a patch that is shown has `# …` in its place. The comments that a
 * fix adds are on no removed line, and stay.
 */
export function shownPatch(patch: string): string {
  const lines = patch.split("\n");
  const commentsOf = (line: string): string[] => line.slice(1).match(COMMENT) ?? [];
  const written = new Set(lines.filter((line) => line.startsWith("-")).flatMap(commentsOf));
  const masked = (text: string): string =>
    text.replace(COMMENT, (comment) => (written.has(comment) ? "# …" : comment));
  return lines.map((line) => line.charAt(0) + masked(line.slice(1))).join("\n");
}

/** Returns the shortest diff that {@link patchedFiles} applies, or "" if the texts are equal. */
export function textDiff(path: string, before: string, after: string): string {
  const options = { context: 0, headerOptions: FILE_HEADERS_ONLY };
  return before === after
    ? ""
    : createTwoFilesPatch(`a/${path}`, `b/${path}`, before, after, undefined, undefined, options);
}

export interface FileDiff {
  readonly path: string;
  /** Each line begins with `+`, `-` or a space. */
  readonly hunks: readonly (readonly string[])[];
}

export function fileDiffsOf(diff: string): FileDiff[] {
  return parsePatch(diff).map(({ newFileName = "", hunks }) => ({
    path: newFileName.replace(/^b\//, ""),
    hunks: hunks.map(({ lines }) => lines.filter((line) => !line.startsWith("\\"))),
  }));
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
