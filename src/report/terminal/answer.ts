/** What `run` and `compare` end with: the question, the answer in sentences, and one short table. */

import { tableBlocks } from "../../base/text-table.js";
import { workloadKindOfSubject } from "../../kube/rules/workload-kinds.js";
import { answerOf } from "../answer.js";
import type { StudyResult } from "../result.js";
import { nameText } from "../words.js";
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

interface Line {
  readonly label: string;
  readonly metric: string;
  readonly of: string;
}

function tableLinesOf(view: ResultView, width: number): string[] {
  const lines = linesOf(view).filter(({ metric, of }) =>
    view.policies.some((policy) => view.row(policy, metric, of) !== undefined),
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
  const blocks = tableBlocks({ header: ["mean ± half of the 95 % interval", ...view.policies], rows }, width);
  return blocks.flatMap((block, index) => (index === 0 ? block : ["", ...block]));
}

/** What users got, how long the slowest waited, and how full the cluster is. */
function linesOf(view: ResultView): Line[] {
  const slowest = (metric: string, label: string): Line[] => {
    const all = view.slowestFirst(metric);
    // A DaemonSet's place is its node: nothing is missing elsewhere.
    const of = all.find((one) => workloadKindOfSubject(one)?.size !== "nodes") ?? all[0];
    return of === undefined ? [] : [{ label: `${label}, ${nameText(of)}`, metric, of }];
  };
  const hasUsers = view.subjects("availability").length > 0;
  const resources = view.subjects("utilisation").slice(0, hasUsers ? 1 : 3);
  return [
    { label: "Requests answered", metric: "availability", of: "cluster" },
    ...slowest("rto", "Served again after"),
    ...slowest("responseTimeP99", "Response time, 99th percentile"),
    ...slowest("fullCapacity", "All replicas after"),
    ...(hasUsers ? [] : [{ label: "Pods placed", metric: "podsPlaced", of: "cluster" }]),
    { label: "Pods without a node, at the end", metric: "podsPendingAtEnd", of: "cluster" },
    ...resources.map((of) => ({
      label: `Requested ${of.slice("resource/".length)}${hasUsers ? "" : ", at the end"}`,
      metric: hasUsers ? "utilisation" : "utilisationAtEnd",
      of,
    })),
    ...(view.happened("cost", "cluster")
      ? [{ label: "Cost of the nodes", metric: "cost", of: "cluster" }]
      : []),
  ];
}
