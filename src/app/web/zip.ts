import { zipSync } from "fflate";
import type { TextFile } from "../../kube/read/texts.ts";
import { MODIFIED_AT, savedBytes } from "./saved-bytes.ts";

/** Packs the files into an uncompressed ZIP archive. The same files always give the same bytes. */
export async function zipOf(files: readonly TextFile[]): Promise<Uint8Array<ArrayBuffer>> {
  const entries = await Promise.all(files.map(async (file) => [file.path, await savedBytes(file)] as const));
  return zipSync(Object.fromEntries(entries), { level: 0, mtime: MODIFIED_AT });
}

/** Turns the name of a study into one that every file system and shell accepts. */
export function archiveName(name: string): string {
  return name.replaceAll(/[^\p{L}\p{M}\p{N}._]+/gu, "-").replaceAll(/^[-.]+|[-.]+$/g, "") || "study";
}
