/**
 * Decides the label of a study from the judgements of its variants, and from whether its choice can be relied on
 * (variant-reliability.ts).
 *
 * The worst variant gives the label. For example, if one of two variants misses an objective, the study is a FAIL, although
 * the other is chosen. A study whose variants pass is no PASS unless each of them has had its challenge.
 */

import { unmodelledIn } from "../../../base/released-problems.ts";
import type { Tuning } from "../../../experiments/results/tuning.ts";
import type { Verdict } from "../../../experiments/runner/objectives.ts";
import { combined, type Judgement, withReasons } from "../../judgement/judge.ts";
import { inputReasons, interruptionReasons, judgeVerdicts } from "../../judgement/judge-scenario.ts";
import { missingChallenge, type Reason } from "../../judgement/reasons.ts";
import { joinedVariants } from "./assess-variants.ts";
import type { UnchallengedVariant } from "./evaluate-variant.ts";
import { isChallengeDeclined, type JudgedHead } from "./study-judgement.ts";
import type { SummarisedStudy } from "./summarise-study.ts";
import { judgeChoice } from "./variant-reliability.ts";

/** What the process did after the study's own runs. Both are unknown when shards are merged. */
export interface StudyFollowUp {
  /** Whether a placement can change the answer. */
  readonly isAssessed?: boolean;
  readonly tuning?: Tuning | undefined;
}

export function judgeStudy(
  head: JudgedHead,
  { runs, judgements, choice, challenged, unchallenged }: SummarisedStudy,
  followUp: StudyFollowUp,
) {
  const evidence = joinedVariants(head, challenged, choice.chosen);
  const omission = omissionOf(head, unchallenged, followUp.isAssessed) ?? evidence?.omission;
  // With `--each-failure`, each variant that lacks its challenge has a reason of its own. So has one whose run had an error.
  const isSaidOfVariants = head.eachFailure !== undefined || runs.some(({ status }) => status === "failed");
  const ofVariants = withReasons(combined([...judgements.values()]), [
    ...inputReasons(unmodelledIn(head.caveats)),
    ...(isSaidOfVariants ? [] : interruptionReasons(omission)),
  ]);
  const needsConfirmation = head.tunedAxes !== undefined && head.shard === undefined;
  const tuning: Tuning | undefined = needsConfirmation
    ? (followUp.tuning ?? { outcome: "notRun" })
    : undefined;
  const judgement = judgeChoice(ofVariants, choice, tuning, head.lenientPolicies ?? []);
  return { judgement, evidence, omission, tuning };
}

/** A study of etcd has no pods, and so no challenge. `badStates` are the diagnosed states that deserve a warning. */
export function judgeEtcdStudy(
  verdicts: readonly Verdict[],
  badStates: readonly {
    readonly of: string;
    readonly state: Reason<"badState">["condition"];
    readonly candidate?: string;
  }[],
): Judgement {
  const reasons = badStates.map(
    ({ of, state, candidate }): Reason => ({
      kind: "badState",
      of,
      condition: state,
      ...(candidate !== undefined && { candidate }),
    }),
  );
  return withReasons(judgeVerdicts(verdicts), reasons);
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
