/**
 * Decides the label of a comparison of layouts.
 *
 * Without `--objectives`, the user asks which layout to choose, and the label is that of the chosen one, whatever the others
 * miss. With it, every layout must pass. For example, if two of three layouts meet their objectives, the comparison is a
 * PASS without the flag, and a FAIL with it.
 */

import { unmodelledRecord } from "../../../base/released-problems.ts";
import type { ChallengeRecord } from "../../challenge/challenge.ts";
import { withReasons } from "../../judgement/judge.ts";
import {
  inputReasons,
  interruptionReasons,
  RUN_ERROR,
  UNRELIABLE_CHOICE,
} from "../../judgement/judge-scenario.ts";
import { missingChallenge, type Reason } from "../../judgement/reasons.ts";
import { statusOf } from "../../label.ts";
import { asCandidate, joinedEvidence } from "../candidates.ts";
import type { DescribedLayout } from "./evaluate-layout.ts";
import { judgeLayouts } from "./layout-judgement.ts";
import { isRanked, rankLayouts } from "./layout-ranking.ts";
import type { LayoutsView, LayoutView } from "./layouts-view.ts";

export interface LayoutComparison {
  readonly layouts: readonly DescribedLayout[];
  readonly view: LayoutsView;
  /** By the name of the layout. */
  readonly challenges: ReadonlyMap<string, ChallengeRecord>;
  /** Set if the challenge was declined, or did not finish. */
  readonly omission: Reason<"unchallenged"> | undefined;
  readonly hasRunError: boolean;
}

export function judgeLayoutComparison(comparison: LayoutComparison) {
  const { layouts, view, challenges, hasRunError } = comparison;
  const ranking = rankLayouts(view);
  // The risks of the best layout come first.
  const evidence = joinedEvidence(
    ranking.ranked.flatMap(({ name }) => {
      const challenge = challenges.get(name);
      return challenge ? asCandidate(challenge, name, name) : [];
    }),
  );
  const omission = comparison.omission ?? evidence?.omission;
  const unmodelled = distinctUnmodelled(layouts);
  const isAdvisory = layouts.some((layout) => layout.isAdvisory);
  const judged = isAdvisory ? ranking.chosen : view.layouts;
  const judgement = withReasons(judgeLayouts({ layouts: judged }), [
    ...inputReasons(unmodelled),
    ...(isRanked(ranking) ? [] : [UNRELIABLE_CHOICE]),
    ...(hasRunError ? [RUN_ERROR] : interruptionReasons(omission)),
  ]);
  // Each failure was simulated alone. That can only flatter a layout whose file has several in one run.
  const mayBeFlattered = !["fail", "none"].includes(statusOf(judgement)) && combinesFailures(judged, layouts);
  return {
    ranking,
    judgement,
    evidence,
    unmodelled,
    isAdvisory,
    omission: omission ?? (mayBeFlattered ? missingChallenge({ cause: "splitFailures" }) : undefined),
  };
}

/** Layouts usually share their manifests, and so have the same problems. */
function distinctUnmodelled(layouts: readonly DescribedLayout[]) {
  const problems = layouts.flatMap(({ unmodelled = [] }) => unmodelled);
  return [
    ...new Map(problems.map((problem) => [JSON.stringify(unmodelledRecord(problem)), problem])).values(),
  ];
}

function combinesFailures(judged: readonly LayoutView[], layouts: readonly DescribedLayout[]): boolean {
  return layouts.some(
    (layout) => layout.combinesFailures && judged.some(({ name }) => name === layout.header.name),
  );
}
