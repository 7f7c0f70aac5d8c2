/** Says whether the winner of a study that tunes the scheduler held on new seeds, and whether it can be deployed. */
import type { VariantChoice } from "../../assessment/choice/variants/variant-choice.ts";
import { isDeployable } from "../../assessment/choice/variants/variant-reliability.ts";
import type { Ranking } from "../../base/metrics/ranking.ts";
import { capitalised, listText } from "../../base/words.ts";
import { TUNED_FILE } from "../../experiments/results/tuned-file.ts";
import type { Confirmation, LessSafe, Tuning } from "../../experiments/results/tuning.ts";
import type { PendingRisk } from "../../experiments/statistics/placed-work.ts";
import type { ExportedPolicy } from "../../scenario/scheduler-export.ts";
import { differenceText } from "../terminal/estimates.ts";
import { untriedSentence, weaknessClause } from "./challenge-text.ts";
import {
  clairvoyantSentence,
  meanText,
  riskSentence,
  slowerSentence,
  unfairSentence,
} from "./choice-text.ts";
import { phraseOf } from "./ranking-text.ts";

export function tuningSentences(tuning: Tuning, choice: VariantChoice): string[] {
  switch (tuning.outcome) {
    case "noWinner":
      return ["No configuration was written, because the study has no winner that changes the scheduler."];
    case "notRun":
      return [
        "The winner is not confirmed on new seeds, so no configuration was written.",
        "To confirm it, run the study with --resume, and with --out set to this folder.",
      ];
    case "notHeld":
      return [
        `${tuning.winner.name} won the study, but is not ${tuning.isRepeated ? "clearly better" : `confirmed on ${tuning.seeds} new seeds`}, so no configuration was written.`,
        ...measuredSentences(tuning),
      ];
    case "held": {
      const { winner, seeds, isRepeated, exported } = tuning;
      const measured = measuredSentences(tuning);
      const isAdvised = isDeployable(tuning, choice);
      if (isAdvised)
        return [
          `Choose ${winner.name}, which held on ${seeds} new seeds.`,
          ...measured,
          exportSentence(exported, isAdvised),
        ];
      const lead = isRepeated
        ? `${winner.name} is best on this workload.`
        : `${winner.name} held on ${seeds} new seeds.`;
      return [
        lead,
        ...reservationSentences(tuning, choice.risk),
        ...measured,
        exportSentence(exported, isAdvised),
      ];
    }
  }
}

/** The reasons not to deploy a winner without a check. `studyRisk` is that of the study's own runs. */
function reservationSentences(
  tuning: Extract<Tuning, { outcome: "held" }>,
  studyRisk?: PendingRisk,
): string[] {
  const { winner, exported, otherChanges, risk = studyRisk } = tuning;
  const { hasExtenders = false, outOfTreePlugins = [] } = "configuration" in exported ? exported : {};
  return [
    ...tuning.lenientPolicies.map(unfairSentence),
    risk && riskSentence(risk),
    tuning.isClairvoyant && clairvoyantSentence(winner.name),
    otherChanges.length > 0 &&
      `${winner.name} also changes ${listText(otherChanges)}, so a scheduler configuration alone does not deliver this result.`,
    tuning.isRepeated &&
      "That is not confirmed for other workloads, because new seeds give the same result; to sample some from a log, import it with --resample.",
    outOfTreePlugins.length > 0 &&
      `The configuration keeps ${listText(outOfTreePlugins)}, which was not simulated, and which the standard kube-scheduler lacks.`,
    hasExtenders &&
      "The configuration keeps its extenders, which were not simulated and may change this result.",
  ].filter((text) => typeof text === "string");
}

export function lessSafeSentence({ name, slower, weakness, error = "" }: LessSafe): string {
  if (slower) return slowerSentence(slower);
  return weakness ? `With ${name}, ${weaknessClause(weakness)}.` : untriedSentence(name, error);
}

/** Gives the primary metric, and any other in which the winner is clearly worse. */
function measuredSentences({ rankings, baseline, isRepeated }: Confirmation): string[] {
  return rankings
    .filter(({ rows }, index) => index === 0 || rows.some((row) => row.name === "winner" && row.isBehindBest))
    .flatMap((ranking) => comparisonSentence(ranking, baseline.name, isRepeated));
}

function comparisonSentence(ranking: Ranking, name: string, isRepeated: boolean): string[] {
  const [baseline, winner] = ["baseline", "winner"].map((role) =>
    ranking.rows.find((row) => row.name === role),
  );
  if (baseline === undefined || winner === undefined) return [];
  const { mean = null, margin = null, significant = false, baselineMean } = winner.difference ?? {};
  const ci95High = mean === null || margin === null ? null : mean + margin;
  const size = differenceText(
    { mean, baselineMean, ci95High, significant, censored: 0, n: winner.runs },
    ranking.unit,
    ranking.metric,
  );
  return [
    `${capitalised(phraseOf(ranking))}${isRepeated ? "" : " on those seeds"}: ${meanText(winner, ranking)}, against ${meanText(baseline, ranking)} with ${name}${mean === null || isRepeated ? "" : ` (${size.trim()})`}.`,
  ];
}

function exportSentence(exported: ExportedPolicy, isAdvised: boolean): string {
  if ("configuration" in exported)
    return isAdvised
      ? `To deploy it, give ${TUNED_FILE} to kube-scheduler.`
      : `Its configuration is in ${TUNED_FILE}.`;
  const { kind, name } = exported.obstacle;
  const reason = {
    plugin: `kube-scheduler has no plugin ${name}`,
    policyField: `a KubeSchedulerConfiguration cannot express the policy's ${name}`,
    refusedField: `kube-scheduler refuses its ${name}`,
  }[kind];
  return `It cannot be deployed as a configuration, because ${reason}.`;
}
