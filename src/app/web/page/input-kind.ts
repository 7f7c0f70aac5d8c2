/** Decides what to do with the files that the user has opened. */
import type { TextFile } from "../../../kube/read/texts.js";

/** A folder inside the opened one that is named `results`, or that holds the results of a check. */
const OUTPUT_FOLDER = /^.+?\/results\/|^.+\/.+\/(?=findings\.json$)/;

/**
 * Returns the scenarios and studies among the files, the likeliest entry point first. If there are none, the files
 * are manifests or a snapshot. That is also so if the only ones are the output of an earlier command, such as the
 * trials that `seatrial check` has saved in the project's folder.
 */
export function experimentFiles(files: readonly TextFile[]): string[] {
  const outputFolders = new Set(files.flatMap(({ path }) => OUTPUT_FOLDER.exec(path)?.[0] ?? []));
  const isOutput = (path: string): boolean => [...outputFolders].some((folder) => path.startsWith(folder));
  const paths = files
    .filter(({ text }) => /^apiVersion: *["']?seatrial\.dev\//m.test(text))
    .filter(({ text }) => /^kind: *["']?(?:Scenario|Study|EtcdStudy)\b/m.test(text))
    .map(({ path }) => path)
    .sort((a, b) => rank(a) - rank(b) || (a < b ? -1 : 1));
  return paths.every(isOutput) ? [] : paths;
}

/** Returns the experiments that are scenarios, in the same order. */
export function scenarioFiles(files: readonly TextFile[]): string[] {
  const studies = files.filter(({ text }) => /^kind: *["']?(?:Etcd)?Study\b/m.test(text));
  return experimentFiles(files).filter((path) => !studies.some((study) => study.path === path));
}

/** Sorts shallower paths first, and `scenario.yaml` before other files at the same depth. */
function rank(path: string): number {
  return path.split("/").length * 2 + (/(?:^|\/)scenario\.yaml$/.test(path) ? 0 : 1);
}
