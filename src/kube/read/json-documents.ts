/**
 * Reads the documents of a file. Large JSON is streamed, while YAML and small JSON are read as one string.
 */

import { FILE_BYTES_MAX, FILE_LIMIT } from "../../base/file-limit.ts";
import { decodeChunks, decodeText } from "../../base/units/text.ts";
import { completedCopy, isReducedCopy } from "../../migration/reduced-copy.ts";
import type { FileSource } from "./files.ts";
import { readJsonStream } from "./json-stream.ts";
import { Problems } from "./problems.ts";
import { withReleaseNamespaces } from "./release-namespace.ts";
import { isSavedSnapshot } from "./saved-snapshot.ts";
import { isUndecodedError } from "./undecoded.ts";
import type { YamlDocument } from "./yaml-document.ts";
import { readManifestYaml } from "./yaml-reader.ts";

/** A JSON file of at least this many bytes is streamed. A smaller file is parsed as one string. */
const STREAMED_LENGTH_MIN = 20_000_000;

/**
 * Yields the documents of a file. The items of a long JSON list are yielded one by one, with `itemOf` set. A
 * file that cannot be read completely is reported as an error.
 */
export function* readDocuments(
  file: string,
  from: FileSource,
  problems: Problems,
  streamedLengthMin = STREAMED_LENGTH_MIN,
): Generator<YamlDocument, void, undefined> {
  if (from.readChunks === undefined) {
    const text = from.readFile(file);
    if (text === undefined) problems.addFileError(file, "expected a file that can be read");
    else yield* readText(text, file, from, problems);
    return;
  }
  const chunks = from.readChunks(file);
  if (chunks === undefined) {
    problems.addFileError(file, "expected a file that can be read");
    return;
  }
  const pieces = reportingReadErrors(chunks, file, problems);
  const head: Uint8Array[] = [];
  let length = 0;
  let isComplete = false;
  const bufferUpTo = (lengthMax: number): void => {
    while (!isComplete && length < lengthMax) {
      const { done, value } = pieces.next();
      isComplete = done === true;
      if (isComplete || value === undefined) return;
      head.push(value.slice());
      length += value.length;
    }
  };
  bufferUpTo(streamedLengthMin);
  const start = isComplete ? "" : startOf(head[0]);
  if (JSON_START.test(start)) {
    const documents = readJsonStream(headAndRest(head, pieces), file, problems, {
      isValidUtf8: isSavedSnapshot(start),
      reread: (offset, length) => {
        const rangeChunks = from.readChunks?.(file, { offset, length });
        return rangeChunks === undefined
          ? undefined
          : decodeChunks([...rangeChunks].map((piece) => piece.slice()));
      },
    });
    const isCopy = isReducedCopy(start);
    for (const document of documents) yield isCopy ? completedCopy(document) : document;
    return;
  }
  // A file on a disk shows its length without being read. A pipe does not.
  const [beyondLimit] =
    (isComplete ? undefined : from.readChunks(file, { offset: FILE_BYTES_MAX, length: 1 })) ?? [];
  if (!beyondLimit?.length) bufferUpTo(FILE_BYTES_MAX + 1);
  if (!isComplete) {
    pieces.return();
    problems.addFileError(file, FILE_LIMIT);
    return;
  }
  yield* readText(decodeChunks(head), file, from, problems);
}

const JSON_START = /^(?:---)?\s*\{/;

/** Whether a large file with this first chunk is streamed, and so has no size limit. */
export function isStreamed(chunk: Uint8Array | undefined): boolean {
  return JSON_START.test(startOf(chunk));
}

function startOf(chunk: Uint8Array | undefined): string {
  return chunk === undefined ? "" : decodeText(chunk.subarray(0, 1000));
}

/** Parses YAML or JSON. It also accepts concatenated JSON objects, which are not valid YAML. */
function readText(text: string, file: string, from: FileSource, problems: Problems): Iterable<YamlDocument> {
  if (/^\s*\{/.test(text.slice(0, 1000)) && /\}\s*\{/.test(text)) {
    const jsonProblems = new Problems();
    const bytes = new TextEncoder().encode(text);
    const reread = (offset: number, length: number): string | undefined =>
      decodeChunks([bytes.subarray(offset, offset + length)]);
    const documents = [...readJsonStream([bytes], file, jsonProblems, { reread })];
    if (jsonProblems.list().every(isUndecodedError)) {
      for (const problem of jsonProblems.list()) problems.add(problem);
      return documents;
    }
  }
  const before = problems.count;
  const documents = readManifestYaml(text, file, problems);
  if (documents.length === 0 && problems.count === before) {
    problems.add({ file, path: "", message: "the file is empty", severity: "warning", warning: "noEffect" });
  }
  return from.keepsDefaultNamespace ? documents : withReleaseNamespaces(documents, text, problems);
}

function* reportingReadErrors(
  chunks: Iterable<Uint8Array>,
  file: string,
  problems: Problems,
): Generator<Uint8Array, void, undefined> {
  try {
    yield* chunks;
  } catch {
    problems.addFileError(file, "reading failed before the end of the file");
  }
}

/** Yields the chunks of `head` and then the rest, releasing each chunk of `head` once it has been yielded. */
function* headAndRest(
  head: Uint8Array[],
  rest: Generator<Uint8Array, void, undefined>,
): Generator<Uint8Array, void, undefined> {
  try {
    for (let piece = head.shift(); piece !== undefined; piece = head.shift()) yield piece;
    yield* rest;
  } finally {
    rest.return();
  }
}
