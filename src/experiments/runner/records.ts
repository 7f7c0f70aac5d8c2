/**
 * The format of `runs.bin`, an append-only file of records. A record is its length and CRC-32 (4 bytes each,
 * little-endian), followed by the value in V8's serialization format. That format preserves every number exactly and is
 * read by later versions of Node.js.
 */
import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { deserialize, serialize } from "node:v8";
import { crc32 } from "node:zlib";
import { unlessSystemError } from "../results/system-errors.ts";

const RECORD_HEADER_BYTES = 8;

export function encodeRecord(value: unknown): Buffer {
  const body = serialize(value);
  const header = Buffer.alloc(RECORD_HEADER_BYTES);
  header.writeUInt32LE(body.length, 0);
  header.writeUInt32LE(crc32(body), 4);
  return Buffer.concat([header, body]);
}

/** Yields each record with the offset of its end. It stops at the first record that is incomplete or damaged. */
export function* readRecords(
  path: string,
  from = 0,
): Generator<{ readonly value: unknown; readonly end: number }, void> {
  const file = openSync(path, "r");
  try {
    const { size } = fstatSync(file);
    const header = Buffer.alloc(RECORD_HEADER_BYTES);
    for (let offset = from; offset + RECORD_HEADER_BYTES <= size;) {
      readSync(file, header, 0, RECORD_HEADER_BYTES, offset);
      const length = header.readUInt32LE(0);
      const start = offset + RECORD_HEADER_BYTES;
      if (length === 0 || start + length > size) return;
      const body = Buffer.alloc(length);
      readSync(file, body, 0, length, start);
      if (crc32(body) !== header.readUInt32LE(4)) return;
      offset = start + length;
      yield { value: deserialize(body), end: offset };
    }
  } finally {
    closeSync(file);
  }
}

/** Whether the file starts with an undamaged record, which no file of another program does. */
export function startsWithRecord(path: string): boolean {
  const first = unlessSystemError(() => {
    const [record] = readRecords(path);
    return record;
  });
  return first !== undefined;
}
