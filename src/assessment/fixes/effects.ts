/**
 * Compares the results of a scenario before and after a change, and ranks changes by the differences.
 *
 * A change can move pods by luck, so alike failures are compared together. Say that the loss of zone a, b and c gives an RTO
 * of 6m, 0s and 0s. With 0s, 6m and 0s afterwards, the change has no effect. With 0s, 45s and 0s, it has the gain from 6m to
 * 45s. With 45s, 45s and 0s, it also has a harm, because a second zone now has an outage.
 */

import { present } from "../../base/assert.js";
import { selects } from "../../base/failures/failure-selectors.js";
import type { CompactRun } from "../../base/metrics/replication.js";
import { groupedBy } from "../../base/units/lists.js";
import { MILLISECOND, SECOND } from "../../base/units/time.js";
import type { Model } from "../../cluster/model/model.js";
import type { Verdict } from "../../experiments/runner/objectives.js";
import { type Criterion, chooseByCriteria } from "../../experiments/statistics/choice.js";
import { isClearlyLower } from "../../experiments/statistics/clearly-better.js";
import type { RecoveryRow, RecoveryTable } from "../../outages/types.js";
import type { Effect, Improvement, Level, Measure } from "../../remedies/improvements/types.js";
import type { Objective } from "../../scenario/objectives.js";
import type { ScenarioResults } from "../scenario-results.js";
import { type Likeness, likenessOf } from "./alike-failures.js";

/** The results of one version of the files. */
export interface VersionResults {
  readonly model: Model;
  readonly runs: readonly CompactRun[];
  readonly verdicts: readonly Verdict[];
  readonly table: RecoveryTable;
  readonly isEachFailure: boolean;
  /** The same in the form that is judged and reported. */
  readonly whole: ScenarioResults;
  /** The misses of `spec.requirements`, which count as one objective for each failure. */
  readonly unmet?: readonly { readonly failure?: string }[];
}

/**
 * Returns the name under which a failure is compared. `--each-failure` chooses and names nodes and racks by the pods
 * that they hold, which a change can alter, so only the worst of them is comparable.
 */
export function comparedAs(
  failure: string,
  { model, isEachFailure }: Pick<VersionResults, "model" | "isEachFailure">,
): string {
  const kind = model.failures.find(({ name }) => name === failure)?.targets[0]?.kind;
  return isEachFailure && (kind === "node" || kind === "rack") ? `any ${kind} lost` : failure;
}

/** The smallest difference that is an effect, in the order in which the measures are shown. */
const DIFFERENCES_MIN: Readonly<Record<Measure, number>> = {
  objective: 1,
  yearlyDowntime: 1,
  rto: 2,
  rpo: 0.01,
  manualAction: 1,
  noQuorum: 2,
  writeLatency: 0.0001,
};

export function effectsBetween(
  before: VersionResults,
  after: VersionResults,
): Pick<Improvement, "better" | "worse"> {
  const comparisons = comparisonsOf(before, after);
  const effects = [...groupedBy(comparisons, ({ subject }) => subject).values()].flatMap(withoutLuck);
  const missed = new Set(before.verdicts.flatMap(({ met, objective }) => (met ? [] : objective.metric)));
  const measures = Object.keys(DIFFERENCES_MIN);
  const order = ({ measure }: Effect): number =>
    measure === "objective" ? -2 : missed.has(measure) ? -1 : measures.indexOf(measure);
  const sorted = effects.sort((a, b) => order(a) - order(b) || Math.abs(gainOf(b)) - Math.abs(gainOf(a)));
  return {
    better: sorted.filter((effect) => gainOf(effect) > 0),
    worse: sorted.filter((effect) => gainOf(effect) < 0),
  };
}

/** One value before and after the change, whether or not it differs. */
interface Comparison {
  readonly effect: Effect;
  /** The measure and what it is of, with its bounds. Only the failure differs within one subject. */
  readonly subject: string;
  readonly likeness: Pick<Likeness, "group" | "groups">;
}

/** Failures under which a measure has different bounds are not alike, because the user has told them apart. */
function comparisonsOf(before: VersionResults, after: VersionResults): Comparison[] {
  const [old, now] = [readingsOf(before), readingsOf(after)];
  const verdicts = groupedBy(
    [...before.verdicts, ...after.verdicts],
    ({ objective, of }) => `${objective.metric} ${of}`,
  );
  const likenesses = new Map<string, Likeness>();
  return [...new Map([...old, ...now])].flatMap(([key, { level: _, objective, ...reading }]) => {
    const { measure, failure, of } = reading;
    // Only the missed objectives have a reading.
    const absent = measure === "objective" ? { value: 0 } : undefined;
    const [first, second] = [old.get(key)?.level ?? absent, now.get(key)?.level ?? absent];
    if (!first || !second) return [];
    const name = failure ?? "";
    const likeness = likenesses.get(name) ?? likenessOf(name, (old.has(key) ? before : after).model);
    likenesses.set(name, likeness);
    const objectives = [...new Set(verdicts.get(`${measure} ${of}`)?.map((verdict) => verdict.objective))];
    const applies = ({ under }: Objective): boolean =>
      under?.some((selector) => selects(selector, likeness.classified)) ?? true;
    const bounds = (objective ? [objective] : objectives.filter(applies)).map(({ under: _, ...bound }) =>
      JSON.stringify(bound),
    );
    const subject = JSON.stringify([measure, of, [...new Set(bounds)].sort()]);
    return { effect: { ...reading, before: first, after: second }, subject, likeness };
  });
}

/** Returns the effects on one subject. A gain counts only if the worst of the alike failures is better too. */
function withoutLuck(comparisons: readonly Comparison[]): Effect[] {
  return [...groupedBy(comparisons, ({ likeness }) => likeness.group).values()].flatMap((members) => {
    const groups = new Set(members.flatMap(({ likeness }) => likeness.groups));
    const alike = comparisons.filter(({ likeness }) => likeness.groups.some((group) => groups.has(group)));
    const [worst] = pairedByRank(alike.map(({ effect }) => effect));
    const isBetter = gainOf(present(worst, "a failure is like itself")) > 0;
    const changed = members.map(({ effect }) => effect).filter((effect) => gainOf(effect) !== 0);
    const hasMoved =
      changed.some((effect) => gainOf(effect) > 0) && changed.some((effect) => gainOf(effect) < 0);
    return (hasMoved ? pairedByRank(changed) : changed).filter((effect) => isBetter || gainOf(effect) < 0);
  });
}

/** Compares the worst value before with the worst after, and so on. Each pair is named by the failure with its worse value. */
function pairedByRank(effects: readonly Effect[]): Effect[] {
  const worstFirst = (side: "before" | "after"): Effect[] =>
    effects.toSorted((a, b) => sizeOf(b.measure, b[side]) - sizeOf(a.measure, a[side]));
  const later = worstFirst("after");
  return worstFirst("before").map((earlier, rank) => {
    const { after, failure } = present(later[rank], "both orders have all effects");
    const pair = { ...earlier, after };
    return gainOf(pair) < 0 ? { ...pair, failure } : pair;
  });
}

export function missedIn(trial: VersionResults): number {
  return [...readingsOf(trial).values()].filter(({ measure }) => measure === "objective").length;
}

const RANKED_MEASURES: readonly Measure[] = ["manualAction", "yearlyDowntime", "rto", "rpo"];

/**
 * Orders by the objectives that remain missed, and then by the net gain in each measure. Among equals, the change with
 * less harm and fewer parts comes first.
 */
export function bestFirst<State extends { readonly improvement: Improvement }>(
  states: readonly State[],
): readonly State[] {
  const by = (merit: string, cost: (one: Improvement) => number): Criterion<State, string> => ({
    merit,
    cost: ({ improvement }) => cost(improvement),
  });
  const netGain = ({ better, worse }: Improvement, measure: Measure): number =>
    [...better, ...worse].reduce((sum, one) => sum + (one.measure === measure ? gainOf(one) : 0), 0);
  return chooseByCriteria(
    states,
    [by("objectives", ({ missed }) => missed)],
    [
      ...RANKED_MEASURES.map((measure) => by(measure, (one) => -netGain(one, measure))),
      by("harm", ({ worse }) => worse.length),
      by("size", ({ changes }) => changes.length),
    ],
  ).ranked;
}

/** What a value without an end counts as, in seconds. It is longer than any outage that ends by itself. */
const UNBOUNDED = 1e6;

/** It is negative for a harm, and 0 if the difference is too small to count. */
function gainOf({ measure, before, after }: Effect): number {
  const [first, second] = [sizeOf(measure, before), sizeOf(measure, after)];
  const isClear = isClearlyLower(Math.min(first, second), Math.max(first, second), DIFFERENCES_MIN[measure]);
  return isClear ? first - second : 0;
}

function sizeOf(measure: Measure, { value, censored, end, wasDown }: Level): number {
  if (measure === "manualAction" || measure === "yearlyDowntime") return value;
  return wasDown ? 2 * UNBOUNDED : censored || end === "repair" ? UNBOUNDED : value;
}

/** In seconds. An outage that lasts is longer than any that ends. */
export function sizeOfRto(row: RecoveryRow): number {
  return sizeOf("rto", rtoOf(row) ?? { value: 0 });
}

export function sizeOfRpo({ rpo }: Pick<RecoveryRow, "rpo">): number {
  return rpo ? sizeOf("rpo", levelOf(rpo)) : 0;
}

type MeasuredValue = Omit<Effect, "before" | "after"> & {
  readonly level: Level;
  readonly objective?: Objective;
};

/** Returns the worst value of each measure for each failure and subject. */
function readingsOf(trial: VersionResults): Map<string, MeasuredValue> {
  const readings = new Map<string, MeasuredValue>();
  const add = (
    measure: Measure,
    name: string | null,
    of: string,
    level: Level | null,
    objective?: Objective,
  ): void => {
    const failure = name === null ? null : comparedAs(name, trial);
    const key = JSON.stringify([measure, failure, of, objective]);
    const known = readings.get(key)?.level;
    if (level !== null && (known === undefined || sizeOf(measure, level) > sizeOf(measure, known)))
      readings.set(key, {
        measure,
        failure,
        of,
        ...(objective && { metric: objective.metric, objective }),
        level,
      });
  };
  for (const { objective, failure = null, of, met } of trial.verdicts)
    if (!met) add("objective", failure, of, { value: 1 }, objective);
  for (const { failure = null } of trial.unmet ?? []) add("objective", failure, "cluster", { value: 1 });
  for (const { failure, rows, noQuorum, manualAction } of trial.table.failures) {
    for (const row of rows) {
      add("rto", failure, row.of, rtoOf(row));
      if (!row.isCache) add("rpo", failure, row.store ?? row.of, row.rpo && levelOf(row.rpo));
    }
    add("noQuorum", failure, "etcd", noQuorum && levelOf(noQuorum));
    const isUnknown = manualAction === "unknown";
    add("manualAction", failure, "cluster", { value: Number(manualAction !== "no"), censored: isUnknown });
  }
  for (const { of, downtime } of trial.table.yearly?.services ?? [])
    add("yearlyDowntime", null, of, {
      value: downtime.seconds,
      censored: downtime.certainty === "lowerBound",
    });
  for (const { metric, of, value } of trial.runs.flatMap(({ metrics }) => metrics))
    if (metric === "writeLatency") add("writeLatency", null, of, { value: (value * MILLISECOND) / SECOND });
  return readings;
}

function rtoOf({ rto, wasDown }: RecoveryRow): Level | null {
  return wasDown ? { value: 0, wasDown } : rto && { ...levelOf(rto), end: rto.end };
}

function levelOf({ value, censored = false }: Level): Level {
  return { value, censored };
}
