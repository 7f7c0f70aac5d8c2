/** Says whether the winner of a study that tunes the scheduler held on new seeds, and whether it can be deployed. */
import type { Ranking } from "../../base/metrics/ranking.js";
import { capitalised } from "../../base/words.js";
import { type Confirmation, TUNED_FILE, type Tuning } from "../../experiments/results/tuning.js";
import type { ExportedPolicy } from "../../scenario/scheduler-export.js";
import { differenceText } from "../terminal/estimates.js";
import { meanText } from "./choice-text.js";
import { phraseOf } from "./ranking-text.js";

export function tuningSentences(tuning: Tuning): string[] {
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
        `${tuning.winner.name} won the study, but is not confirmed on ${tuning.seeds} new seeds, so no configuration was written.`,
        ...measuredSentences(tuning),
      ];
    case "held":
      return [
        `Choose ${tuning.winner.name}, which held on ${tuning.seeds} new seeds.`,
        ...measuredSentences(tuning),
        exportSentence(tuning.exported),
      ];
  }
}

/** Gives the primary metric, and any other in which the winner is clearly worse. */
function measuredSentences({ rankings, baseline }: Confirmation): string[] {
  return rankings
    .filter(({ rows }, index) => index === 0 || rows.some((row) => row.name === "winner" && row.isBehindBest))
    .flatMap((ranking) => comparisonSentence(ranking, baseline.name));
}

function comparisonSentence(ranking: Ranking, name: string): string[] {
  const [baseline, winner] = ["baseline", "winner"].map((role) =>
    ranking.rows.find((row) => row.name === role),
  );
  if (baseline === undefined || winner === undefined) return [];
  const { mean = null, margin = null, significant = false } = winner.difference ?? {};
  const ci95High = mean === null || margin === null ? null : mean + margin;
  const size = differenceText({ mean, ci95High, significant, censored: 0, n: winner.runs }, ranking.unit);
  return [
    `${capitalised(phraseOf(ranking))} on those seeds: ${meanText(winner, ranking)}, against ${meanText(baseline, ranking)} with ${name}${mean === null ? "" : ` (${size.trim()})`}.`,
  ];
}

function exportSentence(exported: ExportedPolicy): string {
  if ("configuration" in exported) return `To deploy it, give ${TUNED_FILE} to kube-scheduler.`;
  const { kind, name } = exported.obstacle;
  const reason = {
    plugin: `kube-scheduler has no plugin ${name}`,
    policyField: `a KubeSchedulerConfiguration cannot express the policy's ${name}`,
    refusedField: `kube-scheduler refuses its ${name}`,
  }[kind];
  return `It cannot be deployed as a configuration, because ${reason}.`;
}
