/** Decides what to do with the files that the user has opened. */
import { type FileKind, kindOfFile } from "../../../experiments/input/file-kind.ts";
import type { TextFile } from "../../../kube/read/texts.ts";
import { SCENARIO_API_GROUP } from "../../../scenario/api-version.ts";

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
    .filter((file) => ["Scenario", "Study", "EtcdStudy"].includes(kindOf(file)))
    .map(({ path }) => path)
    .sort((a, b) => rank(a) - rank(b) || (a < b ? -1 : 1));
  return paths.every(isOutput) ? [] : paths;
}

/** Returns the experiments that are scenarios, in the same order. */
export function scenarioFiles(files: readonly TextFile[]): string[] {
  const scenarios = new Set(files.filter((file) => kindOf(file) === "Scenario").map(({ path }) => path));
  return experimentFiles(files).filter((path) => scenarios.has(path));
}

/** Other files are not parsed, because a large snapshot would block the page, and other projects have a kind Study too. */
function kindOf({ path, text }: TextFile): FileKind {
  if (!text.includes(`${SCENARIO_API_GROUP}/v`)) return "manifests";
  return kindOfFile(path, { readFile: () => text, list: () => undefined });
}

/** Sorts shallower paths first, and `scenario.yaml` before other files at the same depth. */
function rank(path: string): number {
  return path.split("/").length * 2 + (/(?:^|\/)scenario\.yaml$/.test(path) ? 0 : 1);
}
