/** Decides what to do with the files that the user has opened. */
import type { TextFile } from "../../../kube/read/texts.js";

/**
 * Returns the scenarios and studies among the files, the likeliest entry point first. If there are none, the files
 * are manifests or a snapshot.
 */
export function experimentFiles(files: readonly TextFile[]): string[] {
  return files
    .filter(({ text }) => /^apiVersion: *["']?seatrial\.dev\//m.test(text))
    .filter(({ text }) => /^kind: *["']?(?:Scenario|Study|EtcdStudy)\b/m.test(text))
    .map(({ path }) => path)
    .sort((a, b) => rank(a) - rank(b) || (a < b ? -1 : 1));
}

/** Sorts shallower paths first, and `scenario.yaml` before other files at the same depth. */
function rank(path: string): number {
  return path.split("/").length * 2 + (/(?:^|\/)scenario\.yaml$/.test(path) ? 0 : 1);
}
