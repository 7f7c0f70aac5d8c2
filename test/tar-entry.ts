import { Header, type HeaderData } from "tar/core";

const BLOCK_BYTES = 512;

/** Returns the blocks of one entry of a tar archive. The text must be ASCII. */
export function tarEntry(path: string, text: string, fields: HeaderData = {}): Buffer {
  const entry = Buffer.alloc(BLOCK_BYTES * (1 + Math.ceil(text.length / BLOCK_BYTES)));
  new Header({ path, size: text.length, type: "File", ...fields }).encode(entry);
  entry.write(text, BLOCK_BYTES);
  return entry;
}
