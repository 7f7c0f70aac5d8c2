/**
 * Splits chunked JSON into values by tracking only brackets and quotes. It builds no tree and keeps only the
 * current value in memory. It can work on bytes, because no byte of a multi-byte UTF-8 character equals one
 * of JSON's punctuation characters.
 */
import { findJsonError } from "./json-locator.ts";

/** The position at which a value starts. */
export interface JsonPosition {
  /** The offset in bytes from the start of the file. */
  readonly offset: number;
  /** The line number, counted from 1. */
  readonly line: number;
  /** The column, counted from 1 in UTF-16 code units. */
  readonly column: number;
}

export interface ScannedValue extends JsonPosition {
  /**
   * The outcome of scanning a value:
   * - `whole`: the value's brackets are balanced. Its syntax is not checked any further.
   * - `longer`: the value exceeds the requested length and was not consumed.
   * - `ended`: the file ends inside the value.
   * - `broken`: the value has a syntax error that no further input can fix.
   * - `huge`: the value does not fit into a string.
   */
  readonly kind: "whole" | "longer" | "ended" | "broken" | "huge";
  readonly text: string;
  /** The length of the value in bytes. */
  readonly length: number;
}

export const END = -1;
export const QUOTE = 34;
export const COMMA = 44;
export const COLON = 58;
export const OPEN_LIST = 91;
export const CLOSE_LIST = 93;
export const OPEN_OBJECT = 123;
export const CLOSE_OBJECT = 125;
const NEWLINE = 10;
const SPACE = 32;
const BACKSLASH = 92;

const BUFFER_LENGTH = 1 << 16;
/**
 * An unclosed bracket would make the scanner buffer the rest of the file as one value. Once a value is longer
 * than this many bytes, it is therefore checked for syntax errors, and again each time its length doubles.
 */
const CHECKED_LENGTH = 1 << 23;
/**
 * The maximum length of a string in V8 (2^29 - 24 code units). It is also a safe limit for a number of UTF-8
 * bytes, because decoding never produces more code units than bytes.
 */
const TEXT_LENGTH_MAX = 536_870_888;

export class JsonScanner {
  readonly #chunks: Iterator<Uint8Array>;
  readonly #decoder = new TextDecoder("utf-8", { ignoreBOM: true });
  #bytes = new Uint8Array(BUFFER_LENGTH);
  #at = 0;
  #end = 0;
  /** The file offset of the buffer's first byte. */
  #base = 0;
  #line = 1;
  /** The file offset of the current line's first byte. */
  #lineStart = 0;
  /**
   * The number of bytes minus the number of UTF-16 code units in the current line so far. It converts a byte
   * offset into a column.
   */
  #extraBytes = 0;

  constructor(chunks: Iterable<Uint8Array>) {
    this.#chunks = chunks[Symbol.iterator]();
    while (this.#end < 3 && this.#fill()) {
      // Read enough bytes to detect a byte-order mark.
    }
    const [a, b, c] = this.#bytes;
    if (this.#end >= 3 && a === 0xef && b === 0xbb && c === 0xbf) {
      this.#at = 3;
      this.#lineStart = 3;
    }
  }

  get position(): JsonPosition {
    const offset = this.#base + this.#at;
    return { offset, line: this.#line, column: offset - this.#lineStart - this.#extraBytes + 1 };
  }

  /** Skips whitespace and returns the next byte without consuming it, or END at the end of the file. */
  peek(): number {
    for (;;) {
      while (this.#at < this.#end) {
        const byte = this.#bytes[this.#at] as number;
        if (byte === NEWLINE) {
          this.#line += 1;
          this.#lineStart = this.#base + this.#at + 1;
          this.#extraBytes = 0;
        } else if (byte !== SPACE && byte !== 9 && byte !== 13) return byte;
        this.#at += 1;
      }
      if (!this.#fill()) return END;
    }
  }

  /** Releases the file, even if it has not been read to the end. */
  close(): void {
    this.#chunks.return?.();
  }

  /** Consumes the byte that `peek` returned. */
  take(): void {
    this.#at += 1;
  }

  /**
   * Consumes the value that starts at the byte that `peek` returned, unless it is longer than `lengthMax`
   * bytes.
   */
  value(lengthMax = Number.POSITIVE_INFINITY): ScannedValue {
    const start = this.position;
    const before = { line: this.#line, lineStart: this.#lineStart, surplus: this.#extraBytes };
    const { kind, length } = this.#measure(lengthMax);
    if (kind === "longer") {
      this.#line = before.line;
      this.#lineStart = before.lineStart;
      this.#extraBytes = before.surplus;
      return { ...start, kind, text: "", length };
    }
    const text = this.#decoder.decode(this.#bytes.subarray(this.#at, this.#at + length));
    this.#at += length;
    return { ...start, kind, text, length };
  }

  #measure(lengthMax: number): { readonly kind: ScannedValue["kind"]; readonly length: number } {
    let depth = 0;
    let inString = false;
    let length = 0;
    let checked = CHECKED_LENGTH;
    for (;;) {
      const bytes = this.#bytes;
      const end = this.#end;
      let at = this.#at + length;
      let closed = false;
      while (at < end && !closed) {
        if (inString) {
          while (at < end) {
            const byte = bytes[at] as number;
            if (byte === QUOTE) break;
            if (byte < SPACE) {
              length = at - this.#at;
              return { kind: length > lengthMax ? "longer" : "broken", length };
            }
            if (byte >= 0x80) this.#extraBytes += byte < 0xc0 ? 1 : byte >= 0xf0 ? -1 : 0;
            at += byte === BACKSLASH ? 2 : 1;
          }
          if (at >= end) break;
          inString = false;
          at += 1;
          closed = depth === 0;
          continue;
        }
        const byte = bytes[at] as number;
        if (byte === QUOTE) inString = true;
        else if (byte === OPEN_OBJECT || byte === OPEN_LIST) depth += 1;
        else if (byte === CLOSE_OBJECT || byte === CLOSE_LIST) {
          depth -= 1;
          if (depth <= 0) {
            closed = true;
            // This bracket closes the enclosing collection, so it ends the value without being part of it.
            if (depth < 0) break;
          }
        } else if (depth === 0 && (byte <= SPACE || byte === COMMA || byte === COLON)) {
          closed = true;
          break;
        } else if (byte === NEWLINE) {
          this.#line += 1;
          this.#lineStart = this.#base + at + 1;
          this.#extraBytes = 0;
        } else if (byte >= 0x80) this.#extraBytes += byte < 0xc0 ? 1 : byte >= 0xf0 ? -1 : 0;
        at += 1;
      }
      length = at - this.#at;
      if (length > lengthMax) return { kind: "longer", length };
      if (closed) return { kind: "whole", length };
      if (length > TEXT_LENGTH_MAX) return { kind: "huge", length: 0 };
      if (length > checked) {
        if (this.#isBroken(length)) return { kind: "broken", length };
        checked *= 2;
      }
      if (!this.#fill()) {
        // A number or keyword at the end of the file is complete without a delimiter.
        const isScalar = depth === 0 && !inString;
        return { kind: isScalar ? "whole" : "ended", length: Math.min(length, this.#end - this.#at) };
      }
    }
  }

  /** Returns true if the text so far has a syntax error that no further input can fix. */
  #isBroken(length: number): boolean {
    const text = this.#decoder.decode(this.#bytes.subarray(this.#at, this.#at + length));
    const { offset } = findJsonError(text);
    // Ignore an error near the end of the text or at the start of a string. It may only mean that the current
    // chunk ends in the middle of a keyword or string.
    return offset < text.length - 16 && text.charAt(offset) !== '"';
  }

  /** Appends the next chunk to the unconsumed bytes. Returns false at the end of the file. */
  #fill(): boolean {
    const { done, value } = this.#chunks.next();
    if (done === true) return false;
    const kept = this.#end - this.#at;
    const needed = kept + value.length;
    const target =
      needed <= this.#bytes.length ? this.#bytes : new Uint8Array(Math.max(needed, this.#bytes.length * 2));
    if (target !== this.#bytes || this.#at > 0) target.set(this.#bytes.subarray(this.#at, this.#end));
    target.set(value, kept);
    this.#bytes = target;
    this.#base += this.#at;
    this.#at = 0;
    this.#end = needed;
    return true;
  }
}
