import { describe, expect, it } from "vitest";
import {
  asUtf8,
  decodeChunks,
  decodeText,
  type Encoding,
  findInvalidByte,
} from "../../../src/base/units/text.js";

const TEXT = "# Köln €\r\nname: 😀\n";

/** Encodes the text, with a byte order mark if `mark` is true. */
function saved(text: string, encoding: Encoding, mark: boolean): Uint8Array {
  const marked = mark ? `\uFEFF${text}` : text;
  if (encoding === "utf-8") return new TextEncoder().encode(marked);
  const wide = encoding.startsWith("utf-32");
  const units = wide
    ? [...marked].map((char) => char.codePointAt(0) ?? 0)
    : Array.from({ length: marked.length }, (_, at) => marked.charCodeAt(at));
  const size = wide ? 4 : 2;
  const view = new DataView(new ArrayBuffer(units.length * size));
  for (const [index, unit] of units.entries()) {
    if (wide) view.setUint32(index * size, unit, encoding.endsWith("le"));
    else view.setUint16(index * size, unit, encoding.endsWith("le"));
  }
  return new Uint8Array(view.buffer);
}

describe("decoding a file", () => {
  const encodings = ["utf-8", "utf-16le", "utf-16be", "utf-32le", "utf-32be"] as const;
  it.each(encodings)(
    "gives the same text from %s, with or without a byte order mark, whole or in chunks",
    (encoding) => {
      for (const mark of [true, false]) {
        const bytes = saved(TEXT, encoding, mark);
        expect(decodeText(bytes)).toBe(TEXT);
        for (const size of [1, 3, 1000]) {
          // All chunks share one buffer, as they do when a file is read.
          const buffer = new Uint8Array(size);
          const pieces = function* () {
            for (let at = 0; at < bytes.length; at += size) {
              const piece = bytes.subarray(at, at + size);
              buffer.set(piece);
              yield buffer.subarray(0, piece.length);
            }
          };
          const utf8: Uint8Array[] = [];
          for (const piece of asUtf8(pieces())) utf8.push(piece.slice());
          expect(decodeChunks(utf8)).toBe(TEXT);
        }
      }
    },
  );

  it("keeps the offset and value of a byte that is invalid in UTF-8", () => {
    // "Zürich" in Windows-1252, after valid UTF-8.
    const bytes = new Uint8Array([
      ...new TextEncoder().encode("€: Z"),
      0xfc,
      ...new TextEncoder().encode("rich"),
    ]);
    for (const text of [decodeText(bytes), decodeChunks([bytes.subarray(0, 2), bytes.subarray(2)])]) {
      expect(text).toBe("€: Z\uDCFCrich");
      expect(findInvalidByte(text)).toEqual({ offset: 4, byte: 0xfc });
    }
    expect(findInvalidByte(TEXT)).toBeUndefined();
    // These are invalid: an overlong form, a surrogate, a code point beyond Unicode and a truncated sequence.
    for (const wrong of [
      [0xc0, 0xaf],
      [0xed, 0xa0, 0x80],
      [0xf4, 0x90, 0x80, 0x80],
      [0xe2, 0x82],
    ]) {
      expect(decodeText(new Uint8Array([0x61, ...wrong]))).toBe(
        `a${String.fromCharCode(...wrong.map((byte) => 0xdc00 + byte))}`,
      );
    }
  });
});
