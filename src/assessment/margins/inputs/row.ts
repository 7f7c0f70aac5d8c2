/** A row of the table of inputs (table.ts), and what the rows of several files have in common. */

import type { AssumptionCondition } from "../../../base/assumption.ts";
import type { DamageFacts } from "../../../base/metrics/damage-facts.ts";
import type { CompactRun } from "../../../base/metrics/replication.ts";
import { type Micros, SECOND } from "../../../base/units/time.ts";
import type { Model, ScenarioModel } from "../../../cluster/model/model.ts";
import { firstFailureUs } from "../../../outages/recovery-time.ts";
import type { ScenarioSpec } from "../../../scenario/schema/scenario.ts";
import type { MarginOutage } from "../outage.ts";
import type { InputKind, InputValue } from "../types.ts";

export interface MarginInputRow extends InputValue {
  /** Whether the outage waited for the input, or its loss of data depended on it. */
  tookPart(outage: MarginOutage): boolean;
  /** The value at which the outage would be longer by `spareSeconds`. By default, they add to `value`. */
  estimate?(outage: MarginOutage, spareSeconds: number): number;
  /** Returns false only if the run never read the input, so that it need not be repeated. */
  canAffect?(run: CompactRun): boolean;
  /** The highest value to try. By default, it follows from the estimate. */
  readonly max?: number;
  /** Set if the input can only be a multiple of this. */
  readonly step?: number;
  /** Set if `value` is only an addition: the seconds to which it adds. */
  readonly offset?: number;
  /** Set if less is worse. `value` is then 0, the search finds how much may be taken from these seconds, and the result has the rest. */
  readonly takenFrom?: number;
  /** Sets the input in the compiled scenario. It is applied to each of the scenario's clusters too. */
  inModel?(model: Model, value: number): Model;
  /** Sets the input in the scenario file, which is then compiled again. */
  inSpec?(spec: ScenarioSpec, value: number): ScenarioSpec;
}

/** What the rows are made from. */
export interface MarginSources extends Pick<ScenarioModel, "model" | "assumptions"> {
  readonly spec: ScenarioSpec;
  /** One for each run that the objective covers. */
  readonly outages: readonly MarginOutage[];
}

/** Returns the members that are part of the result, in the order in which JSON has them. */
export function inputValueOf(row: MarginInputRow): InputValue {
  const { input, of, backup, field, unit, value, isAssumed, takenFrom } = row;
  return {
    input,
    of,
    ...(backup !== undefined && { backup }),
    field,
    unit,
    value: takenFrom ?? value,
    isAssumed,
  };
}

/** The start of a row. It is of the whole cluster and not assumed, unless the row overrides that. */
export function clusterInput(
  input: InputKind,
  field: string,
  unit: InputValue["unit"],
  value: number,
): InputValue {
  return { input, of: "cluster", field, unit, value, isAssumed: false };
}

/** The same for a time. The search works in seconds, and `withTime` gets microseconds. */
export function timeInput(
  input: InputKind,
  field: string,
  valueUs: Micros,
  withTime: (model: Model, timeUs: Micros) => Model,
): Omit<MarginInputRow, "tookPart"> {
  return {
    ...clusterInput(input, field, "s", Math.round(valueUs) / SECOND),
    inModel: (model, seconds) => withTime(model, Math.round(seconds * SECOND)),
  };
}

/** Whether Seatrial has chosen the value that decides this, for the workload or store `of`. */
export function isDefault(
  { assumptions = [] }: MarginSources,
  decides: AssumptionCondition["decides"],
  of = "",
): boolean {
  return assumptions.some(
    ({ condition }) => condition?.decides === decides && (condition.workloads?.includes(of) ?? true),
  );
}

/** The time of the first failure in any of the runs. */
export function earliestFailureUs({ outages }: MarginSources): Micros {
  return outages.reduce((earliestUs, { run }) => Math.min(earliestUs, firstFailureUs(run)), Infinity);
}

/** Whether a runbook has made a step of this kind in the run. With `store`, a step that names another store does not count. */
export function hasStep({ runbooks = [] }: CompactRun, kind: string, store?: string): boolean {
  const steps = runbooks.flatMap((runbook) => runbook.steps);
  return steps.some((step) => step.kind === kind && (store?.endsWith(step.of ?? "") ?? true));
}

export function damagesIn({ conditions = [] }: CompactRun, store: string): DamageFacts[] {
  return conditions.flatMap(({ of, facts }) => (of === store && facts?.damage) || []);
}

/** Whether nothing happened but the loss of one node, which affects no link, and leaves its centre in service. */
export function losesOnlyOneNode(model: Model, { failures, unfelt = [], runbooks }: CompactRun): boolean {
  const [name, ...furtherNames] = new Set([...failures, ...unfelt].map(({ failure }) => failure));
  const hasOtherEvents = runbooks !== undefined || furtherNames.length > 0 || model.rollouts.length > 0;
  const failure = model.failures.find((candidate) => candidate.name === name);
  const isLossOfOneNode =
    failure?.kind === "power" && failure.targets.length === 1 && failure.targets[0]?.kind === "node";
  if (hasOtherEvents || !isLossOfOneNode) return false;

  const initialNodes = model.topology.nodes.filter(({ joinsAtUs }) => joinsAtUs === undefined);
  const nodesByCentre = Map.groupBy(initialNodes, ({ centre }) => centre);
  return [...nodesByCentre.values()].every((nodes) => nodes.length > 1);
}
