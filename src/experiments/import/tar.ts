/** Unpacks a tar archive of one file as a stream. Alibaba publishes each table of its traces in this form. */

const BLOCK_LENGTH = 512;
/** The offsets of a header's fields (POSIX ustar). */
const [SIZE_AT, SIZE_END, TYPE_AT, MAGIC_AT] = [124, 136, 156, 257];

/** Yields the content of the archive's file. Input that is not a tar archive passes through unchanged. */
export async function* untarred(
  chunks: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, void, undefined> {
  const input = new ByteQueue(chunks);
  try {
    let header = await input.takeBlock();
    if (!isHeader(header)) {
      yield header;
      yield* input.take(Number.POSITIVE_INFINITY);
      return;
    }
    let files = 0;
    for (; isHeader(header); header = await input.takeBlock()) {
      const size = sizeOf(header);
      const isWanted = isDataFile(header);
      if (isWanted && ++files > 1)
        throw new Error("expected a tar archive of one file: unpack it, and name its files");
      let read = 0;
      for await (const chunk of input.take(Math.ceil(size / BLOCK_LENGTH) * BLOCK_LENGTH)) {
        if (isWanted && read < size) yield chunk.subarray(0, size - read);
        read += chunk.length;
      }
      if (read < size) throw new Error("the tar archive is truncated");
    }
  } finally {
    await input.close();
  }
}

function isHeader(block: Buffer): boolean {
  return (
    block.length === BLOCK_LENGTH &&
    /^ustar(?:\0| {2}\0)/.test(block.toString("latin1", MAGIC_AT, MAGIC_AT + 8))
  );
}

/** Excludes folders, extended headers, and the `._NAME` files in which macOS stores attributes. */
function isDataFile(header: Buffer): boolean {
  const isRegular = header[TYPE_AT] === 0 || header.toString("latin1", TYPE_AT, TYPE_AT + 1) === "0";
  return isRegular && !/(?:^|\/)\._/.test(header.toString("latin1", 0, 100));
}

/** The size is octal text. From 8 GiB on, GNU tar writes a binary number and sets the first bit. */
function sizeOf(header: Buffer): number {
  if (header.readUInt8(SIZE_AT) >= 0x80) return header.readUIntBE(SIZE_END - 6, 6);
  return Number.parseInt(header.toString("latin1", SIZE_AT, SIZE_END), 8) || 0;
}

class ByteQueue {
  readonly #chunks: AsyncIterator<Uint8Array>;
  #rest: Uint8Array = new Uint8Array(0);

  constructor(chunks: AsyncIterable<Uint8Array>) {
    this.#chunks = chunks[Symbol.asyncIterator]();
  }

  /** Yields the next `length` bytes, or fewer if the input ends. */
  async *take(length: number): AsyncGenerator<Uint8Array, void, undefined> {
    for (let left = length; left > 0;) {
      if (this.#rest.length === 0) {
        const next = await this.#chunks.next();
        if (next.done === true) return;
        this.#rest = next.value;
      }
      const chunk = this.#rest.subarray(0, Math.min(left, this.#rest.length));
      this.#rest = this.#rest.subarray(chunk.length);
      left -= chunk.length;
      yield chunk;
    }
  }

  async takeBlock(): Promise<Buffer> {
    const parts: Uint8Array[] = [];
    for await (const part of this.take(BLOCK_LENGTH)) parts.push(part);
    return Buffer.concat(parts);
  }

  async close(): Promise<void> {
    await this.#chunks.return?.();
  }
}
