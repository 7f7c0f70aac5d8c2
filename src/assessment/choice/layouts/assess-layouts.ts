/** Assesses the layouts that decide a comparison. */

import type { FollowUpOptions } from "../../../experiments/execution/kind.js";
import type { Version } from "../../../experiments/input/derived-scenario.js";
import type { OpenedScenario } from "../../../experiments/input/open-scenario.js";
import { withDerivedScenario } from "../../../scenario/scenario.js";
import { type ChallengeRecord, challengeAlone } from "../../assess.js";
import { fails } from "../../label.js";
import { judgeLayouts } from "./layout-judgement.js";
import { rankLayouts, withWorstLosses } from "./layout-ranking.js";
import type { LayoutsView } from "./layouts-view.js";

/** With `areBinding`, a miss of any layout fails the command, so each that passes its own runs is assessed too. */
export function contendingLayouts(view: LayoutsView, areBinding: boolean): string[] {
  const { chosen, ranked } = rankLayouts(withWorstLosses(view));
  const passing = areBinding ? ranked.filter((layout) => !fails(judgeLayouts({ layouts: [layout] }))) : [];
  return [...chosen, ...passing].map(({ name }) => name);
}

/** As in the comparison, each failure has `replications` runs of its own, under the first policy. */
export function assessLayout(
  opened: OpenedScenario,
  { compiled, objectives }: Version,
  runner: FollowUpOptions,
): Promise<ChallengeRecord | undefined> {
  const { scenario } = opened.parsed;
  const { model, policies, replications } = compiled;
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
  return challengeAlone({ ...subject, purpose: "comparison" }, "full", runner);
}

function inOwnRuns<Failure>(failure: Failure): Failure & { separateRuns: true } {
  return { ...failure, separateRuns: true };
}
