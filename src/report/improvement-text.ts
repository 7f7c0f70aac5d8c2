/** Puts the result of `--try-fixes` into words, for the terminal and the pages. */

import { untilRepairText } from "../base/metrics/run-values.ts";
import { counted } from "../base/text-table.ts";
import { secondsText } from "../base/units/duration-text.ts";
import { capitalised, listText, nameText } from "../base/words.ts";
import { formatPath } from "../kube/read/field.ts";
import { flowText } from "../kube/read/yaml-layout.ts";
import type {
  Effect,
  FieldEdit,
  Improvement,
  Improvements,
  Level,
  Measure,
} from "../remedies/improvements/types.ts";
import { costText, locationText } from "./check/words.ts";

export interface ImprovementText {
  /** What to change. */
  readonly title: string;
  /** The main effects, as clauses. `worse` and `cost` are "" if there is nothing to say. */
  readonly better: string;
  readonly worse: string;
  /** A sentence. */
  readonly cost: string;
  /** One line for each field that the user must edit. Work by hand has none. */
  readonly edits: readonly string[];
}

/** Says how many changes help, as a clause. */
export function triedText(improvements: Improvements): string {
  const { solution, helpful, unhelpful, notTried, stoppedBy } = improvements;
  const count = helpful.length + unhelpful.length;
  const stopped =
    stoppedBy === null ? "" : stoppedBy === "limit" ? " (the search stops there)" : " (interrupted)";
  if (solution !== undefined) return `${counted(count, "set")} of changes${stopped}`;
  if (count > 0 && helpful.length === 0 && stoppedBy === "interrupt")
    return `the search is unfinished, after ${counted(count, "set")} of changes (interrupted)`;
  if (count > 0 && helpful.length === 0 && hasLeftOut(improvements))
    return `no change can be recommended, of ${count} simulated${stopped}`;
  if (count > 0 && helpful.length === 0) return `no change helps, of ${count} simulated${stopped}`;
  if (count > 0)
    return `${helpful.length} of ${counted(count, "change")} ${helpful.length === 1 ? "helps" : "help"}${stopped}`;
  return stoppedBy !== null || notTried.length > 0
    ? `no change was simulated${stopped}`
    : "the diagnosis names no change to try";
}

/** Returns a sentence, or "" if every failure meets the objectives with some change. */
export function unfixedText(improvements: Improvements): string {
  const { unfixed } = improvements;
  if (unfixed.length === 0 || hasLeftOut(improvements)) return "";
  return `None meets the objectives under ${listText(unfixed, 2)}.`;
}

/** Whether a change helps, and is not recommended for another reason. */
export function hasLeftOut({ unsafe, rejected }: Improvements): boolean {
  return unsafe !== undefined || rejected.length > 0;
}

/** Whether the advice for a cause under a failure is about a field whose change was simulated and did not suffice. */
export function wasTriedInVain(
  { setting = "", failure }: { readonly setting?: string; readonly failure?: string | undefined },
  improvements: Improvements | undefined,
): boolean {
  const { unfixed = [], editedFields = [] } = improvements ?? {};
  const field = setting.slice(setting.lastIndexOf(".") + 1);
  return unfixed.some((name) => name === (failure ?? name)) && editedFields.includes(field);
}

export function improvementText(improvement: Improvement, all: Improvements): ImprovementText {
  const { changes, edits, missed, better, worse, cost } = improvement;
  const risk = improvement.recovery.failures.some(({ atRisk }) => atRisk) ? " (at risk)" : "";
  const objectives =
    missed === 0 ? `meets every objective${risk}` : `missed objectives ${all.missed} -> ${missed}`;
  const broken = worse.filter(({ measure }) => measure === "objective").length;
  const needs = [
    ...(cost.nodes > 0 || cost.pods > 0 ? [costText({ cost })] : []),
    ...(cost.etcdMembers > 0 ? [`Needs ${counted(cost.etcdMembers, "more etcd member")}.`] : []),
  ];
  return {
    title: changes.join(" + "),
    better: [...(missed < all.missed ? [objectives] : []), ...mainEffects(better)].join("; "),
    worse: [...(broken > 0 ? [counted(broken, "new miss", "new misses")] : []), ...mainEffects(worse)].join(
      "; ",
    ),
    cost: needs.join(" "),
    edits: edits.filter(({ isWorkByHand }) => !isWorkByHand).map(editText),
  };
}

/** For example `RPO 5s -> 0s (bank/pg, dc1-lost)`. */
export function effectText(effect: Effect): string {
  const { measure, of, failure } = effect;
  const isOfCluster = measure === "manualAction" || measure === "noQuorum";
  return `${levelsText(effect)} (${[isOfCluster ? [] : nameText(of), failure ?? []].flat().join(", ")})`;
}

/** The other changes that were simulated, and the remedies that were not, as sentences. */
export function remainderTexts({ solution, unhelpful, notTried, obstacles }: Improvements): string[] {
  // The steps on the way to a solution are only in improvements.csv.
  const others = solution ? [] : unhelpful.filter(({ blocks, isUnsafe }) => !blocks && !isUnsafe);
  const tried = others.map(({ changes, better, worse: [harm], screened, isUnfinished }) => {
    const scope = screened === undefined ? "" : ` Simulated only under ${listText(screened.failures, 2)}.`;
    const worse = harm === undefined ? "" : ` Worse: ${effectText(harm)}.`;
    const label = isUnfinished ? "Unfinished" : better.length > 0 ? "Not chosen" : "No clear gain";
    return `${label}: ${changes.join(" + ")}.${scope}${worse}`;
  });
  const untried = (reasons: readonly string[]): string[] =>
    reasons.map((reason) => `Not tried: ${capitalised(reason)}`);
  return [...untried(obstacles), ...tried, ...untried(notTried.filter((one) => !obstacles.includes(one)))];
}

const LABELS: Readonly<Record<Measure, string>> = {
  objective: "objective",
  rto: "RTO",
  rpo: "RPO",
  manualAction: "manual action",
  noQuorum: "time without an etcd quorum",
  yearlyDowntime: "downtime a year",
  writeLatency: "write latency",
};

/** The first effect on each of the first two measures. */
function mainEffects(effects: readonly Effect[]): string[] {
  const byMeasure = Map.groupBy(effects, ({ measure }) => measure);
  const first = [...byMeasure.values()].flatMap((group) => group.slice(0, 1));
  const measured = first.filter(({ measure }) => measure !== "objective");
  return (measured.length > 0 ? measured : first).slice(0, 2).map((effect) => {
    const failures = new Set(byMeasure.get(effect.measure)?.flatMap(({ failure }) => failure ?? []));
    const subject = effect.measure === "rto" || effect.measure === "rpo" ? [nameText(effect.of)] : [];
    const scope = [...subject, ...(failures.size === 0 ? [] : [listText([...failures], 1)])];
    return `${levelsText(effect)}${scope.length === 0 ? "" : ` (${scope.join(", ")})`}`;
  });
}

/** For example `RTO 6m 10s -> 1m 05s`. */
export function levelsText({ measure, metric, before, after }: Effect): string {
  const label = metric === undefined ? LABELS[measure] : `${metric} ${LABELS[measure]}`;
  return `${label} ${levelText(measure, before)} -> ${levelText(measure, after)}`;
}

function levelText(measure: Measure, { value, censored, end, wasDown }: Level): string {
  if (measure === "objective") return value > 0 ? "missed" : "met";
  if (measure === "manualAction") return value === 0 ? "no" : censored ? "unknown" : "yes";
  if (wasDown) return "down before";
  if (end === "repair") return untilRepairText();
  if (censored) return measure === "rpo" ? "no copy" : `over ${secondsText(value)}`;
  return secondsText(value);
}

export function editText({ file, line, object, path, from, to }: FieldEdit): string {
  if (path.length === 0) return `${locationText({ file, line })}: add ${flowText(to)}`;
  const old = from === null ? "not set" : flowText(from);
  const change = to === null ? `remove ${old}` : `${old} -> ${flowText(to)}`;
  return `${locationText({ file, line })}: ${object === null ? "" : `${object}, `}${formatPath(path)}: ${change}`;
}
