/** Reads files that may be compressed with gzip. */

import { createReadStream, readFileSync } from "node:fs";
import { Readable } from "node:stream";
import { createGunzip, gunzipSync } from "node:zlib";
import { FILE_BYTES_MAX } from "../../base/file-limit.ts";
import { decodeText } from "../../base/units/text.ts";
import { tooLarge } from "../input/bad-input.ts";

/**
 * The size of a read or write chunk, in bytes. Chunks this small are short-lived, so the garbage collector
 * frees them cheaply.
 */
export const CHUNK_LENGTH = 1 << 16;

/** The first bytes of a gzip file. */
const GZIP = [0x1f, 0x8b];

/** The text of a gzip file; undefined if it cannot be read. Throws `BadInput` if it unpacks to more than the size limit. */
export function decompressedText(file: string): string | undefined {
  try {
    return decodeText(gunzipSync(readFileSync(file), { maxOutputLength: FILE_BYTES_MAX }));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ERR_BUFFER_TOO_LARGE")
      throw tooLarge(`${file} (unpacked)`);
    return undefined;
  }
}

/**
 * Yields the file's content in chunks, decompressed if it is a gzip file. The file is opened only once,
 * because it may be a pipe.
 */
export async function* decompressedChunks(file: string): AsyncGenerator<Uint8Array, void, undefined> {
  const source = createReadStream(file, { highWaterMark: CHUNK_LENGTH });
  const chunks: AsyncIterator<Uint8Array> = source[Symbol.asyncIterator]();
  const first = await chunks.next();
  if (first.done === true) return;
  const head = first.value;
  async function* whole(): AsyncGenerator<Uint8Array, void, undefined> {
    yield head;
    yield* { [Symbol.asyncIterator]: () => chunks };
  }
  if (!GZIP.every((byte, index) => head[index] === byte)) {
    yield* whole();
    return;
  }
  const packed = Readable.from(whole(), { objectMode: false });
  const stream = packed.pipe(createGunzip({ chunkSize: CHUNK_LENGTH }));
  // `pipe` does not forward errors.
  packed.on("error", (error) => stream.destroy(error));
  for await (const chunk of stream) yield chunk as Uint8Array;
}
