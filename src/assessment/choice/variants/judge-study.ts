/**
 * Decides the label of a study from the judgements of its variants. Whether its choice can be relied on is added later
 * (variant-reliability.ts).
 *
 * The worst variant gives the label. For example, if one of two variants misses an objective, the study is a FAIL, although
 * the other is chosen. A study whose variants pass is no PASS unless each of them has had its challenge.
 */

import { unmodelledIn } from "../../../base/released-problems.js";
import { combined, withReasons } from "../../judgement/judge.js";
import { inputReasons, interruptionReasons } from "../../judgement/judge-scenario.js";
import { missingChallenge, type Reason } from "../../judgement/reasons.js";
import { joinedVariants } from "./assess-variants.js";
import type { UnchallengedVariant } from "./evaluate-variant.js";
import { isChallengeDeclined, type JudgedHead } from "./study-judgement.js";
import type { SummarisedStudy } from "./summarise-study.js";

/** `isAssessed` says whether a placement can change the answer. It is unknown when shards are merged. */
export function judgeStudy(
  head: JudgedHead,
  { runs, judgements, choice, challenged, unchallenged }: SummarisedStudy,
  isAssessed: boolean | undefined,
) {
  const evidence = joinedVariants(head, challenged, choice.chosen);
  const omission = omissionOf(head, unchallenged, isAssessed) ?? evidence?.omission;
  // With `--each-failure`, each variant that lacks its challenge has a reason of its own. So has one whose run had an error.
  const isSaidOfVariants = head.eachFailure !== undefined || runs.some(({ status }) => status === "failed");
  const judgement = withReasons(combined([...judgements.values()]), [
    ...inputReasons(unmodelledIn(head.caveats)),
    ...(isSaidOfVariants ? [] : interruptionReasons(omission)),
  ]);
  return { judgement, evidence, omission };
}

/** Says why some variants lack their challenge. */
function omissionOf(
  head: JudgedHead,
  unchallenged: readonly UnchallengedVariant[],
  isAssessed: boolean | undefined,
): Reason<"unchallenged"> | undefined {
  if (isChallengeDeclined(head)) return missingChallenge({ cause: "declined" });
  if (isAssessed === undefined) {
    // Shards do not say whether they had anything to challenge, but their runs do.
    const neededChallenge = unchallenged.some(({ mayHaveFailed }) => mayHaveFailed);
    return neededChallenge ? missingChallenge({ cause: "notStored" }) : undefined;
  }
  return isAssessed && unchallenged.length > 0 ? missingChallenge({ cause: "stopped" }) : undefined;
}
