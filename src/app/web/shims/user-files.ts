/**
 * Replaces experiments/input/files.ts in the web page. The user's files are those that the page has sent, so the
 * page opens an experiment with the same code as the command line.
 */
import { DEFAULT_KUBERNETES_VERSION } from "../../../kube/api/version.ts";
import type { FileSource } from "../../../kube/read/file-source.ts";
import { NO_FILES, type TextFile, withTexts } from "../../../kube/read/texts.ts";
import { POLICY_EXTENSIONS } from "../../../policies/policy-files.ts";
import { normalize } from "./path.ts";

export { recorded, withTexts } from "../../../kube/read/texts.ts";
export { unavailable as refuseToOverwrite, unavailable as writeFiles } from "./unavailable.ts";

let current: readonly TextFile[] = [];

export function setUserFiles(files: readonly TextFile[]): void {
  current = files;
}

export function currentFiles(): readonly TextFile[] {
  return current;
}

export function userFiles(): FileSource {
  // The page does not read code from a folder. An empty stand-in leads to the error that says why it cannot run.
  const readFile = (path: string) => (POLICY_EXTENSIONS.some((end) => path.endsWith(end)) ? "" : undefined);
  const renderings = { kubernetesVersion: DEFAULT_KUBERNETES_VERSION, byKey: new Map() };
  return { ...withTexts({ ...NO_FILES, readFile, renderings }, "", current), isUnwritten: () => true };
}

export function isPiped(): boolean {
  return false;
}

export function pathOnDisk(_from: FileSource, file: string): string {
  return normalize(file);
}

/** A patch is applied to the page's copy of the files. */
export function fileOnDisk(
  from: FileSource,
  file: string,
): { readonly path: string; readonly bytes: Uint8Array } | undefined {
  const text = from.readFile(file);
  return text === undefined ? undefined : { path: normalize(file), bytes: new TextEncoder().encode(text) };
}
