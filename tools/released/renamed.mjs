/**
 * The names that 0.8.0 has removed, with their replacements. The contracts of older releases run with the replacements, as
 * the programs of a user who has followed the changelog would.
 */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const WORDS = new Map([
  ["believe", "views"],
  ["--literal-scan", "--reference-scan"],
  ["--most", "--max-failures"],
]);

const EXPORTS = new Map([
  ["Aftermath", "ChangedCluster"],
  ["Cell", "RunIndex"],
  ["CellOutcome", "ScenarioOutcome"],
  ["Doings", "ClusterChanges"],
  ["FailedCell", "FailedScenarioRun"],
  ["Figures", "SampleStatistics"],
  ["Judgement", "CapacityVerdict"],
  ["NamedCell", "NamedRun"],
  ["PlayedOut", "ScheduledChanges"],
  ["SHELF", "POLICY_REGISTRY"],
  ["StudyCell", "EtcdVariant"],
  ["StudyHeader", "ExperimentHeader"],
  ["StudyModel", "ScenarioModel"],
  ["freeShareAfter", "freeFractionAfter"],
  ["freeShareOf", "freeFractionOf"],
  ["playCell", "runEtcdVariant"],
  ["playOut", "scheduleAfterChanges"],
  ["shelfWith", "registryWith"],
]);

/** Returns the current name of a command or a flag. */
export function currentWord(word) {
  return WORDS.get(word) ?? word;
}

export function currentExport(name) {
  return EXPORTS.get(name) ?? name;
}

/** Rewrites the programs in a copy of a release's examples. */
export function useCurrentExports(folder) {
  for (const name of readdirSync(folder).filter((file) => file.endsWith(".mjs"))) {
    const file = join(folder, name);
    writeFileSync(file, readFileSync(file, "utf8").replace(/\w+/g, currentExport));
  }
}
