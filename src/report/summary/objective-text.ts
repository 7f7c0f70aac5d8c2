/** Puts the result of one objective into words, always with the value that was measured. */

import type { ObjectiveMeasurement } from "../../assessment/judgement/judge.ts";
import { selectorsText } from "../../base/failures/failure-selectors.ts";
import { partsOfName } from "../../base/failures/occurrence-names.ts";
import { METRICS } from "../../base/metrics/metric-table.ts";
import { boundText, percentText, preciseValueText, shortBoundText } from "../../base/metrics/metric-text.ts";
import { POD_RETURN_METRICS } from "../../base/metrics/scenario-metrics.ts";
import { exceptionText } from "../../base/objective-subjects.ts";
import type { TopologyTerms } from "../../base/topology-terms.ts";
import { sumOf } from "../../base/units/lists.ts";
import { listText, nameText } from "../../base/words.ts";
import { DATA_METRICS, ownRunCounts } from "../../experiments/runner/objectives.ts";
import type { RepairOutlook } from "../../outages/types.ts";
import { lastingText, unrecoveredClause } from "../phrases/lasting.ts";
import { STATE_PHRASES } from "../state-text.ts";
import { underText } from "./prose.ts";
import { closeAmountText, metricPhrase, metricTitle } from "./spread.ts";

export interface ObjectiveVerdicts extends RepairOutlook {
  /** One for each subject, policy and failure. */
  readonly group: readonly ObjectiveMeasurement[];
  readonly missed: readonly ObjectiveMeasurement[];
  /** The one that is furthest from meeting the objective. */
  readonly worst: ObjectiveMeasurement;
  readonly hasPolicies: boolean;
  /** The number of failures that take turns. */
  readonly failureCount: number;
  /** Whether the Services that miss the worst verdict are known not to recover by themselves. */
  readonly needsRepair: boolean;
  /** The stores whose data is damaged in the runs of the worst verdict. */
  readonly damaged: readonly string[];
  /** Whether the scenario has no other failure. */
  readonly isOnlyFailure: boolean;
  /** Set if failures were added for other objectives, to which this one does not apply. */
  readonly excludesAdded?: boolean;
  /** Whether a runbook performed steps under the failure of the worst verdict. */
  readonly hadRunbook: boolean;
  /** Whether the objective is met because the failures did no harm. */
  readonly isUnharmed: boolean;
  /** Whether the objective's exceptions leave it nothing that is measured. */
  readonly hasNoSubject: boolean;
  /** The Services without users at which requests failed, and which the objective only seems to cover. */
  readonly callees: readonly string[];
  /** Whether a runbook can still restore or promote the store, so that its loss is not known. */
  readonly awaitsRunbook: boolean;
  readonly unit: string;
  readonly terms: TopologyTerms | undefined;
}

/** For example `8s for db under zone-a, in 1 of 3 runs; also under zone-b`. */
export function measuredText(verdicts: ObjectiveVerdicts): string {
  const { worst, group } = verdicts;
  if (verdicts.isUnharmed) return unharmedText(verdicts);
  if (verdicts.awaitsRunbook)
    return `a runbook can still restore or promote ${nameText(worst.of)}${whenText(worst)}`;
  if (worst.runs === 0) return untestedText(verdicts);
  const subject = group.some(({ of }) => of !== worst.of) ? ` for ${nameText(worst.of)}` : "";
  const others = othersText(verdicts);
  return `${valueText(worst, endlessText(verdicts))}${subject}${whereText(verdicts)}${runsText(verdicts)}${others && `; also ${others}`}`;
}

/** The cells of the table of objectives. */
export function objectiveCells(verdicts: ObjectiveVerdicts): { label: string; reached: string } {
  const { worst, unit, terms, isUnharmed, awaitsRunbook } = verdicts;
  const { metric, of, except, under } = worst.objective;
  const title = metricTitle({ metric, of, label: SHORT_LABELS[metric] }) + exceptionText(of, except);
  const value = awaitsRunbook ? "unknown" : valueText(worst, endlessText(verdicts));
  return {
    label: `${title} ${shortBoundText(worst.objective, unit)}${under ? `, ${selectorsText(under, terms, true)}` : ""}`,
    reached: isUnharmed ? unharmedText(verdicts) : worst.runs === 0 ? "–" : value,
  };
}

/** For example `The RPO of db is 8s under zone-a; the objective is at most 3s.` */
export function objectiveSentence(verdicts: ObjectiveVerdicts): string {
  const { worst, unit } = verdicts;
  const { objective, met } = worst;
  const metric = METRICS.Scenario.find(objective.metric);
  const short = SHORT_LABELS[objective.metric];
  // Without a value, the verdict's subject is only the first of those that the objective matches.
  const of = objective.of === "*" && worst.runs === 0 && !worst.sharedWith ? objective.of : worst.of;
  const subject =
    short === undefined && metric
      ? metricPhrase(metric, of)
      : metricTitle({ metric: objective.metric, of, label: short });
  const title = of === objective.of ? subject + exceptionText(of, objective.except) : subject;
  if (verdicts.hasNoSubject)
    return `The objective on the ${title} does not apply: ${unharmedText(verdicts)}.`;
  if (verdicts.isUnharmed)
    return `The objective on the ${title} is met, because no failure ${objective.metric === "rto" ? "interrupted" : "affected"} it.`;
  if (verdicts.awaitsRunbook)
    return `The ${title} is not decided${whenText(worst)}: the run ended while a runbook could still restore or promote it.`;
  if (worst.runs === 0)
    return `The objective on the ${title} ${met || worst.sharedWith ? "was" : "is missed:"} ${untestedText(verdicts)}.`;
  const damage = damageText(verdicts);
  if (!met && worst.value === null && DATA_METRICS.includes(objective.metric))
    return `${nameText(worst.of)} loses all its data${damage && " to the damage"}${whereText(verdicts)}; the ${short ?? objective.metric} objective is ${preciseValueText(objective.atMost ?? 0, unit)}.`;
  const measured = `The ${title} is ${valueText(worst)}${damage}${whereText(verdicts)}`;
  const limit = preciseValueText(objective.atLeast ?? objective.atMost ?? 0, unit);
  if (met) {
    const relation = objective.atLeast === undefined ? "within" : "which meets";
    return `${measured}, ${relation} the objective of ${limit}${runsText(verdicts)}.`;
  }
  const { runsFraction: _, ...bound } = objective;
  if (objective.metric === "rpo" && objective.atMost === 0 && !verdicts.hasPolicies)
    return `${nameText(worst.of)} loses ${closeAmountText(worst.worst?.value ?? 0, unit)} of writes${damage}${whereText(verdicts)}; the RPO objective allows no loss.`;
  if (objective.metric === "rto" && verdicts.needsRepair)
    return `${nameText(worst.of)} does not recover${damage}${unrecoveredText(verdicts)}; the RTO objective is ${limit}.`;
  const others = verdicts.hasPolicies ? othersText(verdicts, false) : "";
  return `${measured}; the objective is ${boundText(bound, unit)}.${others && ` It is also missed ${others}.`}`;
}

/** Names the failures that objectives are limited to and that did not occur. Returns "" if there are none. */
export function untestedSentence(verdicts: readonly ObjectiveMeasurement[], terms?: TopologyTerms): string {
  const selectors = verdicts.flatMap(({ untested }) => untested ?? []);
  const distinct = [...new Map(selectors.map((one) => [JSON.stringify(one), one])).values()];
  return distinct.length === 0
    ? ""
    : `The objectives for ${selectorsText(distinct, terms)} were not tested, because no such failure occurred.`;
}

export function calleesText(callees: readonly string[]): string {
  return `no objective for calls to ${listText(callees.map(nameText))}`;
}

function unharmedText({ hasNoSubject, callees }: ObjectiveVerdicts): string {
  if (callees.length > 0) return hasNoSubject ? calleesText(callees) : "users not affected";
  return hasNoSubject ? "no other is measured" : "not affected";
}

const SHORT_LABELS: Readonly<Record<string, string>> = { rto: "RTO", rpo: "RPO" };

function untestedText({
  worst: { met, untested, sharedWith },
  terms,
  excludesAdded,
}: ObjectiveVerdicts): string {
  if (untested) return `not tested for ${selectorsText(untested, terms)}, because no such failure occurred`;
  if (sharedWith)
    return `not decided, because ${listText(sharedWith, 2)} may have broken it in the same run; give the failures separateRuns`;
  if (!met) return "no run produced this metric";
  return `not tested, because no ${excludesAdded ? "listed " : ""}failure affected it`;
}

/** Continues "does not recover". */
function unrecoveredText(verdicts: ObjectiveVerdicts): string {
  const where = whereText(verdicts, " under any failure");
  if (verdicts.hadRunbook)
    return `${where}, not even with the runbook${verdicts.outlastsRepair ? " and the repair" : ""}`;
  return verdicts.damaged.length > 0 ? where : unrecoveredClause(verdicts, where);
}

function endlessText(verdicts: ObjectiveVerdicts): string | undefined {
  return verdicts.needsRepair ? lastingText(verdicts) : undefined;
}

/** The only failure of a scenario is usually not named, but a result for damaged data must not pass for that of a lost zone. */
function damageText({ damaged, isOnlyFailure, worst }: ObjectiveVerdicts): string {
  if (!isOnlyFailure || damaged.length === 0) return "";
  const data = damaged.includes(worst.of) ? "its data" : `the data of ${listText(damaged.map(nameText), 2)}`;
  return ` when ${data} is damaged`;
}

/** The value that decides the objective, and which runs it stands for if they differ. */
function valueText({ objective, value, worst, unit }: ObjectiveMeasurement, lasting?: string): string {
  const bound = objective.atLeast ?? objective.atMost ?? 0;
  const text = (amount: number): string =>
    (closeAmountText(amount, unit) === closeAmountText(bound, unit) ? preciseValueText : closeAmountText)(
      amount,
      unit,
    );
  if (lasting && objective.metric === "rto" && worst !== null) return lasting;
  if (value === null) {
    if (DATA_METRICS.includes(objective.metric)) return "all data";
    if (worst === null) return "unknown (a run ended first)";
    if (POD_RETURN_METRICS.includes(objective.metric) && worst.value > bound)
      return `more than ${text(worst.value)}`;
    return `unknown after ${text(worst.value)}`;
  }
  if (worst === null || text(worst.value) === text(value)) return text(value);
  const { runsFraction } = objective;
  if (runsFraction === undefined) return `${text(value)} on average`;
  return `${text(value)} or better in ${percentText(runsFraction)} of the runs`;
}

/** Names the failure, the state and the policy of the worst verdict, unless all of them have the same value. */
function whereText(verdicts: ObjectiveVerdicts, underAll = " under each failure"): string {
  const { worst, hasPolicies } = verdicts;
  const { isEachFailure, isEveryPolicy } = agreementOf(verdicts);
  const when = isEachFailure ? underAll : whenText({ failure: worst.causedBy ?? worst.failure });
  const under = worst.state ? `${when} ${STATE_PHRASES[worst.state]}` : when;
  if (!hasPolicies) return under;
  if (isEveryPolicy) return `${under} with every policy`;
  return `${under} with ${worst.policy}${worst.met ? " (the worst policy)" : ""}`;
}

/** For example ` when site city is lost`, or ` under power-cut`. */
export function whenText(verdict: { readonly failure?: string | undefined }): string {
  const parts = partsOfName(verdict.failure ?? "");
  return parts?.suffix === "" ? ` when ${parts.subject} is ${parts.state}` : underText(verdict);
}

/** Whether the worst verdict has the same value under the other failures, and with the other policies. */
function agreementOf({ worst, group, failureCount }: ObjectiveVerdicts) {
  const own = group.filter(({ of }) => of === worst.of);
  const same = own.filter((one) => one.runs > 0 && valueText(one) === valueText(worst));
  const policies = new Set(group.map(({ policy }) => policy)).size;
  return {
    isEachFailure:
      failureCount > 1 && same.filter(({ policy }) => policy === worst.policy).length === failureCount,
    isEveryPolicy: same.filter(({ failure }) => failure === worst.failure).length === policies,
  };
}

/**
 * A bound on the mean, or on a fraction of the runs, can be met although some runs miss it. This counts the scenario's own runs
 * under the failures that {@link whereText} names.
 */
function runsText(verdicts: ObjectiveVerdicts): string {
  const { worst, group } = verdicts;
  const named = agreementOf(verdicts).isEachFailure
    ? group.filter(({ of, policy }) => of === worst.of && policy === worst.policy)
    : [worst];
  const counts = named.map(ownRunCounts);
  const [runs, missedRuns] = [
    sumOf(counts, (count) => count.runs),
    sumOf(counts, (count) => count.missedRuns),
  ];
  // `whereText` has named the state of such a run.
  if (missedRuns === 0) return worst.missedRuns === 0 || worst.state ? "" : ", on a sampled placement";
  if (missedRuns === runs) return "";
  // Otherwise a miss under each failure would contradict a count that is too small for it.
  const isAlsoSampled = named.some(
    (verdict) => verdict.missedRuns > 0 && ownRunCounts(verdict).missedRuns === 0,
  );
  return `, ${worst.met ? "but " : ""}missed in ${missedRuns} of ${runs} runs${isAlsoSampled ? " and on a sampled placement" : ""}`;
}

/** Names the other subjects, failures and policies that miss the objective, or returns "". */
function othersText(verdicts: ObjectiveVerdicts, withFailures = true): string {
  const { worst, missed } = verdicts;
  const others = (word: string, name: (one: ObjectiveMeasurement) => string | undefined): string[] => {
    const names = [...new Set(missed.flatMap((one) => name(one) ?? []))].filter((one) => one !== name(worst));
    return names.length === 0 ? [] : [`${word} ${listText(names, 2)}`];
  };
  const { isEachFailure, isEveryPolicy } = agreementOf(verdicts);
  return [
    ...others("for", ({ of }) => nameText(of)),
    ...(isEachFailure || !withFailures ? [] : others("under", ({ failure }) => failure)),
    ...(isEveryPolicy ? [] : others("with", ({ policy }) => policy)),
  ].join(", and ");
}
