/** Words what the assessment of one policy knows before its end, for the command that waits for it. */

import type { AssessOptions } from "../../assessment/assessed-scenario.ts";
import { watchOwnRuns } from "../../assessment/run-watch.ts";
import type { CompactRun } from "../../base/metrics/replication.ts";
import type { FollowUpOptions, MainRunListener } from "../../experiments/execution/kind.ts";
import type { Version } from "../../experiments/input/derived-scenario.ts";
import type { ExperimentInputOptions } from "../../experiments/input/options.ts";
import { certainFailSentence, failureRowText } from "../../report/early-text.ts";

export function watchRuns(version: Version, listener: MainRunListener): { runEnded(run: CompactRun): void } {
  const runEnded = watchOwnRuns(version, {
    onFailureEnded: (outcomeOf) =>
      listener.onRow(() => {
        const outcome = outcomeOf();
        return outcome && failureRowText(outcome);
      }),
    onFail: (found) => listener.onCertainFail(certainFailSentence(found)),
  });
  return { runEnded };
}

/** `--fail-on-risk` asks about the risks, and a patch has to remove them too. Otherwise a FAIL is the answer. */
export function failFirstOptions(
  { failOnRisk, tryFixes }: ExperimentInputOptions,
  { onCertainFail }: FollowUpOptions,
): Pick<AssessOptions, "onFail" | "endsAtFail"> {
  return {
    endsAtFail: !failOnRisk && !tryFixes,
    onFail: onCertainFail && ((found) => onCertainFail(certainFailSentence(found))),
  };
}
