/**
 * Recognises files that are encrypted with SOPS (https://getsops.io). SOPS keeps the keys of a document, replaces all
 * or some of its values with `ENC[AES256_GCM,data:…]`, and adds the top-level key `sops`.
 */
import { isMapping } from "../../base/units/plain-data.ts";

export const SOPS_ADVICE = "decrypt the file first (sops --decrypt)";

export function isEncryptedValue(value: unknown): boolean {
  return typeof value === "string" && value.startsWith("ENC[");
}

export function isEncryptedDocument(data: unknown): boolean {
  return isMapping(data) && isMapping(data.sops) && ("mac" in data.sops || "version" in data.sops);
}

/** Recognises a Secret or ConfigMap whose kind is encrypted too. */
export function holdsOnlyData(data: unknown): boolean {
  return (
    isMapping(data) && !("spec" in data) && ["data", "stringData", "binaryData"].some((key) => key in data)
  );
}
