/** Gives an answer its label, and says so if it lacks the challenge. */

import type { ChallengeOmission } from "../../assessment/challenge/risks.js";
import { labelOf } from "../../assessment/label.js";
import { unreachable } from "../../base/assert.js";
import { verdictOf } from "./prose.js";
import type { Answer } from "./types.js";

/** `failure` is set if the others were not run. */
export function withLabel<Result extends Answer>(
  answer: Result,
  omission: ChallengeOmission | undefined,
  failure?: string,
): Result {
  const { verdict, judgement } = answer;
  const others: ChallengeOmission[] = failure === undefined ? [] : [{ kind: "oneFailure", failure }];
  const label = labelOf(judgement, omission ?? others[0]);
  // A WARN for the missing challenge has its own sentence. Without a label, a single run needs no reservation.
  const isSilent =
    omission === undefined ||
    judgement.reasons.some(({ kind }) => kind === "unchallenged") ||
    (label.status === "none" && ["oneReplication", "stopped"].includes(omission.kind));
  const unchallenged = [...others, ...(isSilent ? [] : [omission])].map(omissionSentence).join(" ");
  if (unchallenged === "") return { ...answer, verdict: { ...verdict, ...label } };
  const worded = verdictOf(label.status, [...verdict.sentences, unchallenged]);
  return { ...answer, verdict: { ...verdict, ...worded, ...label }, unchallenged };
}

export function omissionSentence(omission: ChallengeOmission): string {
  if (omission.kind === "splitFailures")
    return "Each failure was tried alone, whereas seatrial run combines those without separateRuns.";
  if (omission.kind === "oneFailure") return `Only ${omission.failure} was run, and not the other failures.`;
  return `Not challenged on other placements of the pods, because ${causeOf(omission)}.`;
}

function causeOf(omission: Exclude<ChallengeOmission, { kind: "splitFailures" | "oneFailure" }>): string {
  switch (omission.kind) {
    case "declined":
      return "of --no-challenge";
    case "unsimulated":
      return "of --no-simulate";
    case "oneReplication":
      return "this is a single replication";
    case "witness":
      return "this file repeats a single placement; run the original scenario to test a fix";
    case "notStored":
      return "the shards have no challenge; run them again";
    case "stopped":
      return "the runs did not finish";
    case "randomTimes":
      return "a failure has random times; add --each-failure";
    case "policyError":
      return `${omission.policy} failed on one of them: ${omission.error.replace(/^\w*Error: |\.$/g, "")}`;
    default:
      return unreachable(omission);
  }
}
