/**
 * Decides which layouts of a comparison are challenged, and challenges them. These are the two halves of the loop of
 * choose.ts. For example, the cheapest layout passes its own runs, but misses its RTO on another placement. The next
 * cheapest then leads, and is challenged in turn.
 */

import type { FollowUpOptions } from "../../../experiments/execution/kind.ts";
import type { Version } from "../../../experiments/input/derived-scenario.ts";
import type { OpenedScenario } from "../../../experiments/input/open-scenario.ts";
import { withDerivedScenario } from "../../../scenario/scenario.ts";
import { type ChallengeRecord, challengeAlone } from "../../assess.ts";
import { fails } from "../../label.ts";
import { judgeLayouts } from "./layout-judgement.ts";
import { rankLayouts } from "./layout-ranking.ts";
import type { LayoutsView } from "./layouts-view.ts";
import { withWorstLosses } from "./worst-losses.ts";

/** Returns the leaders. If a miss of any layout fails the command, each that has not failed yet is a contender too. */
export function contendingLayouts(view: LayoutsView, areAllJudged: boolean): string[] {
  const { chosen, ranked } = rankLayouts(withWorstLosses(view));
  const passing = areAllJudged ? ranked.filter((layout) => !fails(judgeLayouts({ layouts: [layout] }))) : [];
  return [...chosen, ...passing].map(({ name }) => name);
}

/** As in the comparison, each failure has `replications` runs of its own, under the first policy. */
export function assessLayout(
  opened: OpenedScenario,
  { compiled, objectives }: Version,
  options: FollowUpOptions,
): Promise<ChallengeRecord | undefined> {
  const { scenario } = opened.parsed;
  const { model, policies, replications } = compiled;
  // The challenge compiles changed copies of the file, so both the file and its model must separate the failures.
  const spec = { ...scenario.spec, failures: scenario.spec.failures?.map(inOwnRuns) };
  const subject = {
    opened: {
      ...opened,
      parsed: withDerivedScenario(opened.parsed, { ...scenario, spec }),
      policies: opened.policies.slice(0, 1),
    },
    compiled: {
      ...compiled,
      model: { ...model, failures: model.failures.map(inOwnRuns) },
      policies: policies.slice(0, 1),
      replications: replications * model.failures.length,
    },
    objectives,
  };
  return challengeAlone({ ...subject, purpose: "comparison" }, "full", options);
}

export function inOwnRuns<Failure>(failure: Failure): Failure & { separateRuns: true } {
  return { ...failure, separateRuns: true };
}
