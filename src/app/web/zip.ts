import { strToU8, zipSync } from "fflate";
import type { TextFile } from "../../kube/read/texts.js";

/** ZIP stores local times. A date without an offset is parsed as local time, so it gives the same bytes in every time zone. */
const MODIFIED_AT = "1980-01-01T00:00:00";

/** Packs the files into an uncompressed ZIP archive. The same files always give the same bytes. */
export function zipOf(files: readonly TextFile[]): Uint8Array<ArrayBuffer> {
  const entries = Object.fromEntries(files.map(({ path, text }) => [path, strToU8(text)]));
  return zipSync(entries, { level: 0, mtime: MODIFIED_AT });
}
