/** The SHA-256 of a text. The browser's own is asynchronous, and is missing on a page that is served over HTTP. */
import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex, utf8ToBytes } from "@noble/hashes/utils.js";

export function createHash(_algorithm: "sha256") {
  return {
    update: (text: string) => ({ digest: (_encoding: "hex") => bytesToHex(sha256(utf8ToBytes(text))) }),
  };
}
