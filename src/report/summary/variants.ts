/** The answers of the experiments that compare variants: a Study, an EtcdStudy and a comparison of layouts. */
import type { Ranking, Rival } from "../../base/metrics/ranking.js";
import { groupedBy } from "../../base/units/lists.js";
import { listText } from "../../base/words.js";
import {
  applicationLatencies,
  LATENCY_HEADER,
  type LayoutsView,
  latencyText,
  type RatedLayout,
  ratedLayouts,
} from "../layouts.js";
import type { EvaluatedObjective } from "../report-input.js";
import { objectiveResults, worstStatus } from "./objectives.js";
import { verdictOf } from "./prose.js";
import { rankingSentences } from "./ranking-text.js";
import type { Answer, Status } from "./types.js";

/**
 * `rankBy` is the parameter whose values were ranked by their worst variant, if there is one. `rival` is then a value
 * that beats the winner under most of the circumstances.
 */
export function studyAnswer(
  { question, rankBy }: { readonly question: string; readonly rankBy?: string },
  rankings: readonly Ranking[],
  verdicts: readonly EvaluatedObjective[],
  rival?: Rival,
): Answer {
  const sentences = rankingSentences(rankings, rankBy === undefined ? "variants" : `values of ${rankBy}`);
  const notes = [
    ...(rankBy === undefined ? [] : ["Each figure is a mean under the least favourable circumstances."]),
    ...(rival
      ? [`${rival.name} has the better mean under ${rival.wins} of the ${rival.circumstances} circumstances.`]
      : []),
  ];
  const all = sentences.length === 0 ? ["No run finished."] : [...sentences, ...notes];
  return { verdict: verdictOf(statusOf(verdicts), all), question, rankings };
}

/** Names the layouts that survive the most failures. Each layout defines its own failures, so their number varies. */
export function layoutsAnswer(view: LayoutsView, verdicts: readonly EvaluatedObjective[]): Answer {
  const layouts = ratedLayouts(view);
  return { verdict: verdictOf(statusOf(verdicts), layoutSentences(layouts)), question: "", rankings: [] };
}

/** `layouts` starts with the best. */
function layoutSentences(layouts: readonly RatedLayout[]): string[] {
  const [first] = layouts;
  if (first === undefined) return ["No layout finished its runs."];
  const { survived, fatal } = first;
  if (survived === 0) return ["No layout survives any of its failures without manual action or data loss."];
  const best = layouts.filter((one) => one.survived === survived && one.fatal.length === fatal.length);
  const names = listText(
    best.map(({ name }) => name),
    4,
  );
  const areMany = best.length > 2;
  const subject = areMany ? `${best.length} of ${layouts.length} layouts` : names;
  const count = `${survived} of ${survived + fatal.length}`;
  const left = [...new Set(best.flatMap((one) => one.fatal))];
  return [
    `${subject} ${best.length === 1 ? "survives" : "survive"} the most failures without manual action or data loss: ${count}.`,
    ...(areMany ? [`They are ${names}.`] : []),
    ...(left.length === 0 ? [] : [`Not survived: ${listText(left)}.`]),
    ...latencySentences(best),
  ];
}

/** Says what the layouts cost in write latency: that of an application if one reports it, or else that of etcd. */
function latencySentences(layouts: readonly RatedLayout[]): string[] {
  const [application] = applicationLatencies({ layouts, replications: 0 });
  const texts = application?.texts ?? layouts.map(({ latencies }) => latencyText(latencies));
  const measured = layouts
    .map(({ name }, index) => ({ name, text: texts[index] }))
    .filter(({ text }) => text !== "–");
  const groups = [...groupedBy(measured, ({ text }) => text)];
  const parts = groups.map(([text, same]) =>
    same.length === layouts.length ? text : `${text} with ${listText(same.map(({ name }) => name))}`,
  );
  if (parts.length === 0 || parts.length > LATENCIES_MAX) return [];
  return [`The ${application?.header ?? LATENCY_HEADER} is ${parts.join("; ")}.`];
}

const LATENCIES_MAX = 4;

function statusOf(verdicts: readonly EvaluatedObjective[]): Status {
  return worstStatus(objectiveResults(verdicts).map(({ status }) => status));
}
