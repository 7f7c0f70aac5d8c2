/** The SHA-256 of a text. The browser's own is asynchronous, and is missing on a page that is served over HTTP. */
import { sha256 } from "@noble/hashes/sha2.js";

export function createHash(_algorithm: "sha256") {
  return {
    update: (text: string) => ({
      digest: (_encoding: "hex") => sha256(new TextEncoder().encode(text)).toHex(),
    }),
  };
}
