/** Reads a text file in parts, because a JavaScript string cannot hold more than about 512 MiB. */
import { decodeChunks } from "../../base/units/text.ts";
import type { FileSource } from "./file-source.ts";

const PART_BYTES = 8 << 20;
const [LF, CR] = [0x0a, 0x0d];

/** Returns the file's text in parts that end with a line, or undefined if the file is missing. */
export function readTextParts(
  path: string,
  from: FileSource,
  partBytes = PART_BYTES,
): Iterable<string> | undefined {
  const chunks = from.readChunks?.(path);
  if (chunks !== undefined) return partsOf(chunks, partBytes);
  const text = from.readFile(path);
  return text === undefined ? undefined : [text];
}

function* partsOf(chunks: Iterable<Uint8Array>, partBytes: number): Generator<string, void, undefined> {
  let held: Uint8Array[] = [];
  let bytes = 0;
  for (const chunk of chunks) {
    bytes += chunk.length;
    // A carriage return at the end of a chunk may be the first half of a line ending.
    const end =
      bytes < partBytes ? 0 : chunk.lastIndexOf(LF) + 1 || chunk.subarray(0, -1).lastIndexOf(CR) + 1;
    if (end > 0) {
      yield decodeChunks([...held, chunk.subarray(0, end)]);
      held = [];
      bytes = chunk.length - end;
    }
    // The chunk is copied, because the source reuses its buffer.
    held.push(new Uint8Array(chunk.subarray(end)));
  }
  yield decodeChunks(held);
}
