/** What `run` and `compare` end with: the question, the answer in sentences, and one short table. */

import { fittedTableLines } from "../../base/text-table.js";
import { workloadKindOfSubject } from "../../kube/rules/workload-kinds.js";
import { answerOf } from "../answer.js";
import type { StudyResult } from "../result.js";
import { hasTraffic, metricLine, type ShownMetric, shownMetrics } from "../shown-metrics.js";
import { figureText, NONE } from "./figures.js";
import type { ResultView } from "./result-view.js";
import { wrapped } from "./wrap.js";

/** So long a line is read with ease. */
const LINE_MAX = 100;

/** Blocks of lines; an empty line belongs between them. */
export function answerBlocks(result: StudyResult, view: ResultView, width: number): string[][] {
  const { main, conditions, policies, objectives } = answerOf(result);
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
      return figureText({ ...row, zeroFailureUpper95: null }, view.bound(policy, metric, of));
    }),
  ]);
  return fittedTableLines({ header: ["mean ± 95 % confidence", ...view.policies], rows }, width);
}

/** The short table shows a metric for the whole cluster or for its worst subject. Without a "worst", the first ones. */
function subjectsShown({ name, better, measured }: ShownMetric, view: ResultView): readonly string[] {
  if (measured.includes("cluster")) return ["cluster"];
  if (better === "neither") return measured.slice(0, hasTraffic(view.result.summary) ? 1 : 3);
  const ranked = view.worstFirst(name);
  // A DaemonSet's pod returns only with its node, so it would always be the worst.
  const worst = ranked.find((of) => workloadKindOfSubject(of)?.size !== "nodes") ?? ranked[0];
  return worst === undefined ? [] : [worst];
}
