/** Lines out of chunks of bytes, a chunk at a time. */

const LINE_FEED = 0x0a;

/**
 * Hands on each line without its end. Read as Latin-1: quick, and published traces have nothing but ASCII in the columns
 * that count.
 */
export class LineCutter {
  readonly #onLine: (line: string) => void;
  #rest = "";
  #isFirst = true;

  constructor(onLine: (line: string) => void) {
    this.#onLine = onLine;
  }

  take(chunk: Uint8Array): void {
    const bytes = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength);
    const last = bytes.lastIndexOf(LINE_FEED);
    if (last < 0) {
      this.#rest += bytes.toString("latin1");
      return;
    }
    const text = this.#rest + bytes.toString("latin1", 0, last);
    this.#rest = bytes.toString("latin1", last + 1);
    for (let from = 0; ; ) {
      const end = text.indexOf("\n", from);
      this.#hand(end < 0 ? text.slice(from) : text.slice(from, end));
      if (end < 0) return;
      from = end + 1;
    }
  }

  end(): void {
    if (this.#rest !== "") this.#hand(this.#rest);
    this.#rest = "";
  }

  #hand(line: string): void {
    const start = this.#isFirst && line.startsWith(BYTE_ORDER_MARK) ? BYTE_ORDER_MARK.length : 0;
    this.#isFirst = false;
    const end = line.endsWith("\r") ? line.length - 1 : line.length;
    this.#onLine(start === 0 && end === line.length ? line : line.slice(start, end));
  }
}

/** Of UTF-8, as Latin-1 shows it. */
const BYTE_ORDER_MARK = "\u00ef\u00bb\u00bf";
