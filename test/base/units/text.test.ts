import { describe, expect, it } from "vitest";
import { asUtf8, decodeChunks, decodeText, encodeLike } from "../../../src/base/units/text.ts";

const TEXT = "# Köln €\r\nname: 😀\n";

const SAVED = Object.entries({
  "UTF-8": (text: string) => Buffer.from(text),
  "UTF-8 with a byte order mark": (text: string) => Buffer.from(`\uFEFF${text}`),
  "UTF-16LE": (text: string) => Buffer.from(`\uFEFF${text}`, "utf16le"),
  "UTF-16BE": (text: string) => Buffer.from(`\uFEFF${text}`, "utf16le").swap16(),
});

/** All chunks share one buffer, as they do when a file is read. */
function* chunksOf(bytes: Uint8Array, size: number): Generator<Uint8Array> {
  const buffer = new Uint8Array(size);
  for (let at = 0; at < bytes.length; at += size) {
    const piece = bytes.subarray(at, at + size);
    buffer.set(piece);
    yield buffer.subarray(0, piece.length);
  }
}

describe("decoding a file", () => {
  it.each(SAVED)("gives the same text from %s, whole or in chunks", (_, saved) => {
    expect(decodeText(saved(TEXT))).toBe(TEXT);
    for (const size of [1, 3, 1000]) {
      const utf8 = Array.from(asUtf8(chunksOf(saved(TEXT), size)), (chunk) => chunk.slice());
      expect(decodeChunks(utf8)).toBe(TEXT);
    }
  });

  it.each(SAVED.slice(1))("prefers the byte order mark of %s to the given encoding", (_, saved) => {
    expect(decodeText(saved(TEXT), "gbk")).toBe(TEXT);
  });

  it("replaces a byte that is invalid, and guesses no other encoding", () => {
    expect(decodeText(Buffer.from("Zürich", "latin1"))).toBe("Z\uFFFDrich");
    expect(decodeText(Buffer.from("ab", "utf16le"))).toBe("a\0b\0");
  });
});

it.each(SAVED)("encodes an edited file in %s again", (_, saved) => {
  expect(Buffer.from(encodeLike(saved("a: 1\n"), TEXT))).toEqual(saved(TEXT));
});
