/** Unpacks a tar archive of one file as a stream. Alibaba publishes each table of its traces in this form. */
import { entries } from "tar/core";

/** A header has `ustar` at this offset, in the spelling of POSIX or of GNU tar. */
const [MAGIC_AT, MAGIC_END] = [257, 265];
const MAGIC = /^ustar(?:\0| {2}\0)/;

/** macOS stores the attributes of a file as `._NAME`. */
const ATTRIBUTES_FILE = /(?:^|\/)\._/;

/** Yields the content of the archive's file. Input that is not a tar archive passes through unchanged. */
export async function* untarred(
  chunks: AsyncGenerator<Uint8Array, void, undefined>,
): AsyncGenerator<Uint8Array, void, undefined> {
  let head = Buffer.alloc(0);
  while (head.length < MAGIC_END) {
    const { done, value } = await chunks.next();
    if (done === true) break;
    head = Buffer.concat([head, value]);
  }
  async function* whole(): AsyncGenerator<Uint8Array, void, undefined> {
    yield head;
    yield* chunks;
  }
  try {
    yield* MAGIC.test(head.toString("latin1", MAGIC_AT, MAGIC_END)) ? onlyFile(whole()) : whole();
  } finally {
    await chunks.return();
  }
}

async function* onlyFile(archive: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void, undefined> {
  let fileCount = 0;
  for await (const entry of entries(archive, { strict: true })) {
    if (entry.type !== "File" || ATTRIBUTES_FILE.test(entry.path)) continue;
    if (++fileCount > 1) throw new Error("expected a tar archive of one file: unpack it, and name its files");
    yield* entry.body;
  }
}
