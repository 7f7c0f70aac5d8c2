/** Gives an answer its label, and says so if it lacks the challenge. */

import { missingChallenge, type Reason } from "../../assessment/judgement/reasons.ts";
import { type Label, labelOf } from "../../assessment/label.ts";
import { unreachable } from "../../base/assert.ts";
import { verdictOf } from "./prose.ts";
import { reasonSentence } from "./reason-text.ts";
import type { Answer } from "./types.ts";

/** `onlyFailure` is set if the other failures were not run. */
export function withLabel<Result extends Answer>(
  answer: Result,
  omission: Reason<"unchallenged"> | undefined,
  onlyFailure?: string,
): Result {
  const { verdict, judgement } = answer;
  const otherFailures =
    onlyFailure === undefined ? undefined : missingChallenge({ cause: "oneFailure", onlyFailure });
  const label = labelOf(judgement, omission ?? otherFailures);
  const stated = [otherFailures, omission && needsSentence(omission, answer, label) ? omission : undefined];
  const reservation = stated.flatMap((reason) => (reason ? omissionSentence(reason) : [])).join(" ");
  if (reservation === "") return { ...answer, verdict: { ...verdict, ...label } };
  const worded = verdictOf(label.status, [...verdict.sentences, reservation]);
  return { ...answer, verdict: { ...verdict, ...worded, ...label }, unchallenged: reservation };
}

function needsSentence({ cause }: Reason<"unchallenged">, { judgement }: Answer, { status }: Label): boolean {
  // A WARN for the missing challenge has its own sentence, but a FAIL outranks it.
  if (judgement.reasons.some(({ kind }) => kind === "unchallenged"))
    return status === "fail" && cause === "stopped";
  // Without a label, a single run or an interrupted command claims nothing that needs a reservation.
  return status !== "none" || (cause !== "oneReplication" && cause !== "stopped");
}

export function omissionSentence(omission: Reason<"unchallenged">): string {
  const because = (cause: string): string =>
    `Not challenged on other placements of the pods, because ${cause}.`;
  switch (omission.cause) {
    case "declined":
      return because("of --no-challenge");
    case "unsimulated":
      return because("of --no-simulate");
    case "oneReplication":
      return because("this is a single replication");
    case "witness":
      return because("this file repeats a single placement; run the original scenario to test a fix");
    case "notStored":
      return because("the shards have no challenge; run them again");
    case "stopped":
      return because("the runs did not finish");
    case "randomTimes":
      return because("a failure has random times; add --each-failure");
    case "policyError":
      return because(
        `${omission.policy} failed on one of them: ${omission.error.replace(/^\w*Error: |\.$/g, "")}`,
      );
    case "splitFailures":
      return "Each failure was tried alone, whereas seatrial run combines those without separateRuns.";
    case "oneFailure":
      return `Only ${omission.onlyFailure} was run, and not the other failures.`;
    case "skippedVariant":
      return reasonSentence(omission);
    default:
      return unreachable(omission);
  }
}
