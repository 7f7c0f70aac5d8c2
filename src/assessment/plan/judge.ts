/**
 * Decides the result of a plan, whether it is for one pool, for several or for a design.
 *
 * Finding node counts is not yet a PASS. A plan passes only if its nodes have passed their trials (confirm.ts), the challenge
 * has not refuted them (refutation.ts), and nothing was left out or excused on the way. `capacity` collects that
 * evidence, and this module turns it into ranked reasons, of which the first decides.
 *
 * For example, six nodes survive the loss of every centre, but `db` is down in one of those losses, as it is today. The only
 * reason is `outageAsToday`, so the plan is a WARN. If the challenge finds that a new cluster on these nodes can put both
 * replicas of `web` into one centre, the reason `refuted` comes first, and the plan is a FAIL.
 */

import { untriedReason } from "../challenge/reported-risks.ts";
import { placementOf } from "../challenge/risks.ts";
import { withTriedDoubts } from "../doubts/findings.ts";
import type { Judgement } from "../judgement/judge.ts";
import { REASONS, type Reason, ranked } from "../judgement/reasons.ts";
import type { PlanChallenge } from "./refutation.ts";
import { isRefuted } from "./refutation.ts";

export interface PlanEvidence {
  /** `interrupted` has not shown that no nodes are enough. */
  readonly search: "found" | "infeasible" | "interrupted";
  /** It is undefined if the plan was not challenged. */
  readonly challenge: PlanChallenge | undefined;
  /** What the trials of the chosen nodes have left in question (reasons.ts). */
  readonly ofTrials: readonly Reason[];
  readonly gaps: PlanGaps;
}

/** What a plan has left out, excused or could not decide. A list has the subjects, such as workloads or pools. */
export interface PlanGaps {
  /** The counts come from placement alone. */
  readonly isUnsimulated?: boolean;
  /** In some month, the nodes cannot be delivered in time. */
  readonly hasLateNodes?: boolean;
  /** The manifests stand for more pods than the plan has counted. */
  readonly hasUncountedPods?: boolean;
  readonly hasBlockedDrain?: boolean;
  /** An objective is missed, as it is today (excuses.ts). */
  readonly hasSetAside?: boolean;
  /** The plan has not applied some of the file's objectives. */
  readonly hasUnappliedObjectives?: boolean;
  readonly outagesAsToday?: readonly string[];
  /** The autoscaled workloads that are counted with their `minReplicas`. */
  readonly atMinReplicas?: readonly string[];
  readonly unmanagedPods?: readonly string[] | undefined;
  readonly unpriced?: readonly string[] | undefined;
  /** The subjects of the objectives whose result more runs could reverse. */
  readonly inconclusive?: readonly string[];
}

export function judgePlanEvidence({ search, challenge, ofTrials, gaps }: PlanEvidence): Judgement {
  const reasons = ranked([
    ...searchReasons(search, challenge),
    ...withTriedDoubts(ofTrials, challenge ?? {}, undefined, undefined),
    ...gapReasons(gaps),
    ...placementReasons(challenge),
  ]);
  const [first] = reasons;
  return { result: first ? REASONS[first.kind].result : "met", reasons };
}

function searchReasons(search: PlanEvidence["search"], challenge: PlanChallenge | undefined): Reason[] {
  if (search === "interrupted") return [{ kind: "interrupted", of: "cluster" }];
  if (isRefuted({ placements: challenge })) return [{ kind: "refuted", of: "cluster" }];
  return search === "infeasible" ? [{ kind: "infeasible", of: "cluster" }] : [];
}

function gapReasons(gaps: PlanGaps): Reason[] {
  const cluster = (applies: boolean | undefined): string[] => (applies ? ["cluster"] : []);
  const subjectsByKind = [
    ["unsimulated", cluster(gaps.isUnsimulated)],
    ["lateNodes", cluster(gaps.hasLateNodes)],
    ["uncountedPods", cluster(gaps.hasUncountedPods)],
    ["blockedDrain", cluster(gaps.hasBlockedDrain)],
    ["setAside", cluster(gaps.hasSetAside)],
    ["unappliedObjectives", cluster(gaps.hasUnappliedObjectives)],
    ["outageAsToday", gaps.outagesAsToday],
    ["minReplicas", gaps.atMinReplicas],
    ["unmanagedPods", gaps.unmanagedPods],
    ["unpriced", gaps.unpriced],
    ["inconclusive", gaps.inconclusive],
  ] as const;
  return subjectsByKind.flatMap(([kind, subjects = []]) => subjects.map((of): Reason => ({ kind, of })));
}

function placementReasons(challenge: PlanChallenge | undefined): Reason[] {
  const { risks = [], untried = [] } = challenge ?? {};
  return [
    ...risks.map((risk): Reason => ({ kind: "atRisk", of: risk.of, placement: placementOf(risk) })),
    ...untried.map(untriedReason),
  ];
}
