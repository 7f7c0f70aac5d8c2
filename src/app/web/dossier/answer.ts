/** Runs an alternative of a study as its command does. */

import { present } from "../../../base/assert.ts";
import { evaluateInMemory } from "../../../experiments/execution/in-memory.ts";
import { openFolder } from "../experiment.ts";
import type { EngineOptions } from "../messages.ts";
import type { DossierReply, DossierRequest } from "./messages.ts";
import { outcomeOf } from "./outcome.ts";

/** It bypasses the engine's latest results, which would otherwise lose that of the study. Throws `BadInput`. */
export async function answerDossier(
  { kind, files, paths, eachFailure }: DossierRequest,
  { workers, onProgress }: EngineOptions,
): Promise<DossierReply> {
  const path = present(paths[0], "an alternative has a scenario");
  const folder = { id: kind, path, files, ...(paths.length > 1 && { layouts: paths }) };
  // The page's own settings, such as fewer runs, do not apply.
  const choice = { policies: [], horizon: "", runs: "", variant: "", eachFailure, search: null };
  const { details } = await evaluateInMemory(await openFolder(folder, choice), {
    workers,
    onProgress: ({ finished, total, running = 0 }) => onProgress("Simulating", (finished + running) / total),
    onPending: ([part]) => {
      if (part !== undefined) onProgress("Trying other placements", 0);
    },
  });
  return { kind, outcome: outcomeOf(details) };
}
