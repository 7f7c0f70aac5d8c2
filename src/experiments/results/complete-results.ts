/** Partial results never replace complete ones, also not those of another command, with which they share the report. */
import { join } from "node:path";
import { indexIn } from "./unrecorded-results.ts";

/** The sub-folder for partial results, if the folder itself has complete ones. */
export const STOPPED_FOLDER = "stopped";

export const RESUME_HINT = "To continue, run the same command with --resume.";

export function holdsCompleteResults(folder: string): boolean {
  const plan = indexIn(join(folder, "plan.json"));
  return (
    (plan !== undefined && plan.stopped !== true) ||
    indexIn(join(folder, "manifest.json"))?.complete === true ||
    indexIn(join(folder, "findings.json")) !== undefined
  );
}

/** The number of replications of the complete experiment in a folder, or 0 if it holds none. */
export function completeReplications(folder: string): number {
  const manifest = indexIn(join(folder, "manifest.json"));
  return manifest?.complete === true && typeof manifest.replications === "number" ? manifest.replications : 0;
}

/** Says what a stopped command has left. `partial` and `complete` are the folders with such results, if there are any. */
export function leftResultsText(partial: string | undefined, complete: string | undefined): string {
  const written = partial === undefined ? "no results were written" : `the partial results are in ${partial}`;
  return complete === undefined ? written : `${written}; the complete results in ${complete} are unchanged`;
}
