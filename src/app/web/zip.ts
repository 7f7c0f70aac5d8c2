/** Several files as one: a ZIP archive without compression (PKWARE's APPNOTE, 4.3), which every system opens. */
import type { TextFile } from "../../kube/read/texts.js";

export function zipOf(files: readonly TextFile[]): Uint8Array<ArrayBuffer> {
  const encoder = new TextEncoder();
  const entries = files.map(({ path, text }) => ({ name: encoder.encode(path), data: encoder.encode(text) }));
  const size = entries.reduce((sum, { name, data }) => sum + 30 + 46 + 2 * name.length + data.length, 22);
  const bytes = new Uint8Array(size);
  const view = new DataView(bytes.buffer);
  let at = 0;
  const put = (width: 2 | 4, ...values: readonly number[]): void => {
    for (const value of values) {
      if (width === 2) view.setUint16(at, value, true);
      else view.setUint32(at, value, true);
      at += width;
    }
  };
  const copy = (part: Uint8Array): void => {
    bytes.set(part, at);
    at += part.length;
  };
  const placed = entries.map(({ name, data }) => {
    const offset = at;
    const sum = crc32(data);
    put(4, 0x04034b50);
    put(2, ...HEAD);
    put(4, sum, data.length, data.length);
    put(2, name.length, 0);
    copy(name);
    copy(data);
    return { name, data, sum, offset };
  });
  const directory = at;
  for (const { name, data, sum, offset } of placed) {
    put(4, 0x02014b50);
    put(2, 20, ...HEAD);
    put(4, sum, data.length, data.length);
    put(2, name.length, 0, 0, 0, 0);
    put(4, 0, offset);
    copy(name);
  }
  const length = at - directory;
  put(4, 0x06054b50);
  put(2, 0, 0, entries.length, entries.length);
  put(4, length, directory);
  put(2, 0);
  return bytes;
}

/** Version 2.0, names in UTF-8, stored, and no time: midnight of the first day that the format knows. */
const HEAD = [20, 0x0800, 0, 0, 0x21] as const;

const TABLE = Uint32Array.from({ length: 256 }, (_, byte) => {
  let value = byte;
  for (let bit = 0; bit < 8; bit++) value = value & 1 ? (value >>> 1) ^ 0xedb88320 : value >>> 1;
  return value;
});

function crc32(data: Uint8Array): number {
  let sum = 0xffffffff;
  for (const byte of data) sum = (sum >>> 8) ^ (TABLE[(sum ^ byte) & 0xff] ?? 0);
  return (sum ^ 0xffffffff) >>> 0;
}
