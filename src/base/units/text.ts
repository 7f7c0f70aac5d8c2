/**
 * Turns the bytes of input files into text, with the `decode` algorithm of the WHATWG Encoding Standard. A byte order mark
 * selects UTF-8 or UTF-16. Nothing else is detected, because a code page can only be guessed.
 *
 * Decoding never fails: invalid bytes become U+FFFD. A command therefore can look into any file, and the parser of a file
 * that is input refuses the first U+FFFD.
 */
// In Node.js, this entry point has every encoding, and loads the tables of the multi-byte ones on first use. In the web
// page, it uses the decoders of the browser.
import { getBOMEncoding, legacyHookDecode, TextDecoder } from "@exodus/bytes/encoding-browser.js";
import { utf16fromStringLoose } from "@exodus/bytes/utf16.js";
import { sumOf } from "./lists.ts";

/** Decodes a file and removes its byte order mark, which takes precedence over `encoding`. */
export function decodeText(bytes: Uint8Array, encoding = "utf-8"): string {
  return legacyHookDecode(bytes as Uint8Array<ArrayBuffer>, encoding);
}

export function decodeChunks(chunks: readonly Uint8Array[]): string {
  return decodeText(joined(chunks));
}

export type StreamDecoder = InstanceType<typeof TextDecoder>;

/** Returns the equivalent of {@link decodeText} for a file that is too large for one string, given its first bytes. */
export function streamDecoder(start: Uint8Array): StreamDecoder {
  return new TextDecoder(markedEncoding(start) ?? "utf-8");
}

/** Returns the encoding that the byte order mark at the start of a file names, or null if there is none. */
export function markedEncoding(start: Uint8Array): ReturnType<typeof getBOMEncoding> {
  return getBOMEncoding(start as Uint8Array<ArrayBuffer>);
}

export function isUtf16(start: Uint8Array): boolean {
  return markedEncoding(start)?.startsWith("utf-16") === true;
}

export const REPLACEMENT_CHARACTER = "\uFFFD";

/** Returns the error message for a U+FFFD. A file can also contain that character itself, from an earlier conversion. */
export function undecodedMessage(remedy = "save the file as UTF-8", encoding = "UTF-8"): string {
  return `expected ${encoding}, found an invalid byte or the replacement character U+FFFD: correct that character, or ${remedy}`;
}

/** Encodes a text with the encoding and the byte order mark of `original`. */
export function encodeLike(original: Uint8Array, text: string): Uint8Array {
  const encoding = markedEncoding(original);
  const marked = encoding === null ? text : `\uFEFF${text}`;
  if (encoding === null || encoding === "utf-8") return new TextEncoder().encode(marked);
  return encoding === "utf-16le"
    ? utf16fromStringLoose(marked, "uint8-le")
    : utf16fromStringLoose(marked, "uint8-be");
}

/**
 * Blanks out the code fences around text that was copied from a Markdown page. All other characters keep
 * their offsets.
 */
export function withoutFence(text: string): string {
  return /^\s*```/.test(text)
    ? text.replaceAll(/^[ \t]*```.*$/gm, (fence) => " ".repeat(fence.length))
    : text;
}

export const UTF16_MARK_BYTES = 2;

/** Converts the chunks of a file to UTF-8. Input that is already UTF-8 passes through unchanged. */
export function* asUtf8(chunks: Iterable<Uint8Array>): Generator<Uint8Array, void, undefined> {
  const rest = chunks[Symbol.iterator]();
  try {
    let start = new Uint8Array(0);
    while (start.length < UTF16_MARK_BYTES) {
      const { done, value } = rest.next();
      if (done === true) break;
      start = joined([start, value]);
    }
    if (!isUtf16(start)) {
      if (start.length > 0) yield start;
      for (let next = rest.next(); next.done !== true; next = rest.next()) yield next.value;
      return;
    }
    const decoder = streamDecoder(start);
    const encoder = new TextEncoder();
    yield encoder.encode(decoder.decode(start, { stream: true }));
    for (let next = rest.next(); next.done !== true; next = rest.next()) {
      yield encoder.encode(decoder.decode(next.value, { stream: true }));
    }
    yield encoder.encode(decoder.decode());
  } finally {
    rest.return?.();
  }
}

function joined(chunks: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
  const whole = new Uint8Array(sumOf(chunks, ({ length }) => length));
  let offset = 0;
  for (const chunk of chunks) {
    whole.set(chunk, offset);
    offset += chunk.length;
  }
  return whole;
}
