/** The default output of `run` and `compare`: the question, the summary sentences and one short table. */

import { fittedTableLines } from "../../base/text-table.js";
import { workloadKindOfSubject } from "../../kube/rules/workload-kinds.js";
import type { ReportInput } from "../report-input.js";
import { hasTraffic, metricLine, type ShownMetric, shownMetrics } from "../shown-metrics.js";
import { summaryOf } from "../summary.js";
import { estimateText, NONE } from "./estimates.js";
import type { ResultView } from "./result-view.js";
import { wrapped } from "./wrap.js";

/**
 * Sentences are wrapped at this many columns even in a wider terminal, because longer lines are hard to read.
 */
const LINE_MAX = 100;

/** Returns blocks of lines. The caller separates them with empty lines. */
export function summaryBlocks(result: ReportInput, view: ResultView, width: number): string[][] {
  const { main, conditions, policies, objectives } = summaryOf(result);
  const line = Math.min(width, LINE_MAX);
  const sentences = (texts: readonly string[]): string[] =>
    texts.flatMap((text) => wrapped(text, line, "  "));
  return [
    wrapped(result.question, line),
    sentences([...main, ...conditions]),
    sentences([...policies, ...objectives]),
    tableLinesOf(view, width),
  ];
}

function tableLinesOf(view: ResultView, width: number): string[] {
  const lines = shownMetrics("summary", view.result.summary).flatMap((metric) =>
    subjectsShown(metric, view).map((of) => metricLine(metric, of)),
  );
  if (lines.length === 0) return [];
  const rows = lines.map(({ label, metric, of }) => [
    label,
    ...view.policies.map((policy) => {
      const row = view.row(policy, metric, of);
      if (row === undefined) return NONE;
      return estimateText({ ...row, zeroFailureUpper95: null }, view.bound(policy, metric, of));
    }),
  ]);
  return fittedTableLines({ header: ["mean ± 95 % confidence", ...view.policies], rows }, width);
}

/**
 * Chooses the subjects (such as workloads) for which the summary table shows a metric. That is the whole
 * cluster if the metric is measured for it, and otherwise the subject with the worst value. If neither higher
 * nor lower values are better, the first one to three subjects are shown.
 */
function subjectsShown({ name, better, measured }: ShownMetric, view: ResultView): readonly string[] {
  if (measured.includes("cluster")) return ["cluster"];
  if (better === "neither") return measured.slice(0, hasTraffic(view.result.summary) ? 1 : 3);
  const ranked = view.worstFirst(name);
  // Prefer a workload that is not a DaemonSet. A DaemonSet's pod returns only when its node does, so it would
  // always be the slowest to recover.
  const worst = ranked.find((of) => workloadKindOfSubject(of)?.size !== "nodes") ?? ranked[0];
  return worst === undefined ? [] : [worst];
}
