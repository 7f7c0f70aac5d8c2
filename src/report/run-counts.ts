/** Says how often something happened. The runs of the challenge are no random sample, so no count includes them. */

/** Both numbers count only the scenario's own runs. Returns "" if all of them are affected. */
export function affectedRunsText(affectedCount: number, runCount: number): string {
  if (affectedCount === runCount) return "";
  return affectedCount === 0 ? "on a sampled placement" : `in ${affectedCount} of ${runCount} runs`;
}
