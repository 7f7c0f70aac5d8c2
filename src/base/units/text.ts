/**
 * Decodes the bytes of input files into text. UTF-16 and UTF-32 are detected by a byte order mark or by zero
 * bytes in the first character. Everything else is read as UTF-8, because a legacy code page can only be
 * guessed.
 */

export type Encoding = "utf-8" | "utf-16le" | "utf-16be" | "utf-32le" | "utf-32be";

/** Detects the encoding from the first four bytes of a file, as in YAML 1.2 §5.2 and RFC 4627 §3. */
export function encodingOf(start: Uint8Array): Encoding {
  const [a, b, c, d] = start;
  if (a === 0xff && b === 0xfe) return c === 0 && d === 0 ? "utf-32le" : "utf-16le";
  if (a === 0 && b === 0 && ((c === 0xfe && d === 0xff) || (c === 0 && d !== 0 && d !== undefined))) {
    return "utf-32be";
  }
  if (a === 0xfe && b === 0xff) return "utf-16be";
  if (a === undefined || b === undefined) return "utf-8";
  if (a === 0 && b !== 0) return "utf-16be";
  if (a !== 0 && b === 0) return c === 0 && d === 0 ? "utf-32le" : "utf-16le";
  return "utf-8";
}

/**
 * Decodes a file and removes its byte order mark. A byte that is invalid in UTF-8 becomes the lone surrogate
 * U+DC00 + byte, which valid text cannot contain, so that {@link findInvalidByte} can report it.
 */
export function decodeText(bytes: Uint8Array): string {
  const encoding = encodingOf(bytes);
  if (encoding === "utf-32le" || encoding === "utf-32be") return decodeUtf32(bytes, encoding === "utf-32le");
  if (encoding !== "utf-8") return new TextDecoder(encoding).decode(bytes);
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    return decodeWithInvalidBytes(bytes);
  }
}

/**
 * Decodes UTF-8 from chunks without concatenating them first. Invalid bytes are marked as in {@link
 * decodeText}.
 */
export function decodeChunks(chunks: readonly Uint8Array[]): string {
  try {
    const decoder = new TextDecoder("utf-8", { fatal: true });
    let text = "";
    for (const chunk of chunks) text += decoder.decode(chunk, { stream: true });
    return text + decoder.decode();
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    return decodeWithInvalidBytes(chunks.reduce(joined, new Uint8Array(0)));
  }
}

/**
 * Encodes a text in the way that `original` is encoded, with its byte order mark and its invalid bytes. Returns
 * undefined for UTF-32.
 */
export function encodeLike(original: Uint8Array, text: string): Uint8Array | undefined {
  const encoding = encodingOf(original);
  if (encoding === "utf-32le" || encoding === "utf-32be") return undefined;
  const start = new TextDecoder(encoding, { ignoreBOM: true }).decode(original.subarray(0, 4));
  const marked = start.startsWith("\uFEFF") ? `\uFEFF${text}` : text;
  if (encoding === "utf-8") return originalBytes(marked);
  const view = new DataView(new ArrayBuffer(2 * marked.length));
  for (let at = 0; at < marked.length; at++)
    view.setUint16(2 * at, marked.charCodeAt(at), encoding === "utf-16le");
  return new Uint8Array(view.buffer);
}

/** Returns the bytes of a text that {@link decodeText} has read as UTF-8, including the invalid ones. */
export function originalBytes(text: string): Uint8Array {
  // A UTF-16 code unit takes at most three bytes.
  const bytes = new Uint8Array(3 * text.length);
  let length = 0;
  for (let at = 0; at < text.length; at++) {
    const point = text.codePointAt(at) ?? 0;
    if (point < 0x80) bytes[length++] = point;
    else if (point >> 8 === INVALID_BYTE_BASE >> 8) bytes[length++] = point - INVALID_BYTE_BASE;
    else {
      // RFC 3629 §3: the first byte has a 1 for each byte of the sequence, and each further one has six bits.
      const count = point < 0x800 ? 2 : point < 0x1_0000 ? 3 : 4;
      bytes[length++] = (0xff00 >> count) | (point >> (6 * (count - 1)));
      for (let next = count - 2; next >= 0; next--) bytes[length++] = 0x80 | ((point >> (6 * next)) & 0x3f);
      if (count === 4) at++;
    }
  }
  return bytes.slice(0, length);
}

function decodeUtf32(bytes: Uint8Array, isLittleEndian: boolean): string {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  let text = "";
  for (let at = 0; at + 4 <= bytes.length; at += 4) {
    const point = view.getUint32(at, isLittleEndian);
    if (at > 0 || point !== BYTE_ORDER_MARK)
      text += point <= 0x10ffff ? String.fromCodePoint(point) : "\uFFFD";
  }
  return text;
}

const BYTE_ORDER_MARK = 0xfeff;
const INVALID_BYTE_BASE = 0xdc00;

/** The number of arguments of a call is limited. */
const POINTS_PER_CALL = 8192;

/** About half the bytes of a workbook are invalid, so a call of `TextDecoder` for each valid part would take seconds. */
function decodeWithInvalidBytes(bytes: Uint8Array): string {
  let text = "";
  const points: number[] = [];
  for (let at = 0; at < bytes.length;) {
    const first = bytes[at] ?? 0;
    const length = sequenceLength(bytes, at);
    let point = length === 0 ? INVALID_BYTE_BASE + first : length === 1 ? first : first & (0x7f >> length);
    for (let next = 1; next < length; next++) point = (point << 6) | ((bytes[at + next] ?? 0) & 0x3f);
    points.push(point);
    at += Math.max(1, length);
    if (points.length === POINTS_PER_CALL || at === bytes.length)
      text += String.fromCodePoint(...points.splice(0));
  }
  return text.startsWith("\uFEFF") ? text.slice(1) : text;
}

/**
 * Returns the length of the well-formed UTF-8 sequence at `at` (Unicode 15, table 3-7), or 0 if there is
 * none.
 */
function sequenceLength(bytes: Uint8Array, at: number): number {
  const first = bytes[at] ?? 0;
  if (first < 0x80) return 1;
  const length =
    first >= 0xc2 && first < 0xe0
      ? 2
      : first >= 0xe0 && first < 0xf0
        ? 3
        : first >= 0xf0 && first < 0xf5
          ? 4
          : 0;
  for (let next = 1; next < length; next++) {
    const byte = bytes[at + next] ?? 0;
    const least = next > 1 ? 0x80 : first === 0xe0 ? 0xa0 : first === 0xf0 ? 0x90 : 0x80;
    const most = next > 1 ? 0xbf : first === 0xed ? 0x9f : first === 0xf4 ? 0x8f : 0xbf;
    if (byte < least || byte > most) return 0;
  }
  return length;
}

/** Returns the offset and value of the first byte of a decoded text that was invalid in UTF-8. */
export function findInvalidByte(
  text: string,
): { readonly offset: number; readonly byte: number } | undefined {
  const offset = text.search(/\p{Surrogate}/u);
  return offset < 0 ? undefined : { offset, byte: text.charCodeAt(offset) - INVALID_BYTE_BASE };
}

/** Returns the error message for an invalid byte. */
export function invalidByteMessage(byte: number): string {
  const hex = byte.toString(16).toUpperCase().padStart(2, "0");
  return `expected UTF-8, found the byte 0x${hex} of another encoding: save the file as UTF-8`;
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

/** Converts the chunks of a file to UTF-8. Input that is already UTF-8 passes through unchanged. */
export function* asUtf8(chunks: Iterable<Uint8Array>): Generator<Uint8Array, void, undefined> {
  const rest = chunks[Symbol.iterator]();
  try {
    let start = new Uint8Array(0);
    while (start.length < 4) {
      const { done, value } = rest.next();
      if (done === true) break;
      start = joined(start, value);
    }
    const encoding = encodingOf(start);
    if (encoding === "utf-8") {
      if (start.length > 0) yield start;
      for (let next = rest.next(); next.done !== true; next = rest.next()) yield next.value;
      return;
    }
    if (encoding !== "utf-16le" && encoding !== "utf-16be") {
      // UTF-32 files are rare and small, so they are decoded in one piece.
      for (let next = rest.next(); next.done !== true; next = rest.next()) start = joined(start, next.value);
      yield new TextEncoder().encode(decodeText(start));
      return;
    }
    const decoder = new TextDecoder(encoding);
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

function joined(a: Uint8Array, b: Uint8Array): Uint8Array<ArrayBuffer> {
  const both = new Uint8Array(a.length + b.length);
  both.set(a);
  both.set(b, a.length);
  return both;
}
