/** Replications → figures by policy and metric, and differences to the first policy. */
import { assert } from "../../base/assert.js";
import type { MetricValue, Replication } from "../../base/metrics/replication.js";
import {
  CONFIDENCE,
  type Difference,
  type Figures,
  figuresOf,
  holmCorrected,
  type Observation,
  pairedDifference,
  zeroFailureUpper95,
} from "./statistics.js";

/** One metric of one policy over its replications. */
export interface SummaryRow extends Figures {
  readonly policy: string;
  readonly metric: string;
  readonly of: string;
  readonly unit: string;
  /**
   * Where nothing happened in any replication (every value 0, or every share 1): upper 95 % bound for the
   * probability that something does in one replication. Null otherwise.
   */
  readonly zeroFailureUpper95: number | null;
}

/** One metric of one policy against the first policy. */
export interface ComparisonRow {
  readonly metric: string;
  readonly of: string;
  readonly unit: string;
  readonly baseline: string;
  readonly policy: string;
  readonly difference: Difference;
  /** The difference's probability, corrected for all rows of the comparison (Holm); null where untested. */
  readonly pCorrected: number | null;
  /** Whether the metric differs even so; null where there is no evidence either way. */
  readonly significantCorrected: boolean | null;
}

export interface Summary {
  readonly rows: readonly SummaryRow[];
  readonly comparison: readonly ComparisonRow[];
}

/** A run as far as figures go: of a policy, or of whatever else a study compares. */
export type MeasuredRun = Pick<Replication, "policy" | "replication" | "metrics">;

/** The figures of all replications. `policies` in the study's order, the baseline first. */
export function summarise(policies: readonly string[], replications: readonly MeasuredRun[]): Summary {
  const columns = collect(replications);
  const rows: SummaryRow[] = [];
  for (const policy of policies) {
    for (const column of columns) {
      const values = column.byPolicy.get(policy);
      if (values !== undefined) rows.push(summaryRow(policy, column, [...values.values()]));
    }
  }
  const [baseline, ...others] = policies;
  const compared = columns.flatMap((column) =>
    baseline === undefined ? [] : others.flatMap((policy) => comparisonRow(column, baseline, policy)),
  );
  return { rows, comparison: corrected(compared) };
}

type UncorrectedRow = Omit<ComparisonRow, "pCorrected" | "significantCorrected">;

/** All rows are one family: who looks through the table for a difference looks at each. */
function corrected(rows: readonly UncorrectedRow[]): ComparisonRow[] {
  const probabilities = holmCorrected(rows.map(({ difference }) => difference.pValue));
  return rows.map((row, index) => {
    const pCorrected = probabilities[index] ?? null;
    // Without a probability: equal throughout, or nothing to judge by.
    const significantCorrected =
      pCorrected === null ? row.difference.significant : pCorrected < 1 - CONFIDENCE;
    return { ...row, pCorrected, significantCorrected };
  });
}

/**
 * What to say where policies differ by the same amount in every replication, as they do where all replications play the
 * same trace: little or nothing was drawn, so the other differences hold for these inputs alone, too.
 */
export function constantWarnings(comparison: readonly ComparisonRow[]): string[] {
  const constant = comparison.filter(({ difference }) => difference.constant);
  const metrics = [...new Set(constant.map(({ metric }) => metric))];
  if (metrics.length === 0) return [];
  return [
    `the policies differ by the same amount in every replication (${metrics.join(", ")}): replications that play the same pods in the same order count as one, and differences between them hold for these inputs, not for others`,
  ];
}

/** One metric of one thing: its values by policy and replication. */
export interface Column {
  readonly metric: string;
  readonly of: string;
  readonly unit: string;
  readonly byPolicy: Map<string, Map<number, Observation>>;
}

/** All metrics, in the order in which they first occur in the replications. */
export function collect(replications: readonly MeasuredRun[]): Column[] {
  const columns = new Map<string, Column>();
  for (const { policy, replication, metrics } of replications) {
    for (const value of metrics) {
      const column = columnOf(columns, value);
      const values = column.byPolicy.get(policy) ?? new Map<number, Observation>();
      column.byPolicy.set(policy, values);
      assert(
        !values.has(replication),
        `metric ${value.metric} of ${value.of} occurs twice in replication ${replication} of ${policy}`,
      );
      // A run that the failure passed by says nothing of how long a recovery takes.
      if (value.untouched !== true)
        values.set(replication, { value: value.value, censored: value.censored === true });
    }
  }
  return [...columns.values()];
}

function columnOf(columns: Map<string, Column>, { metric, of, unit }: MetricValue): Column {
  const key = `${metric}\n${of}`;
  let column = columns.get(key);
  if (column === undefined) {
    column = { metric, of, unit, byPolicy: new Map() };
    columns.set(key, column);
  }
  assert(column.unit === unit, `metric ${metric} of ${of} is given in ${column.unit} and in ${unit}`);
  return column;
}

/** The figures of a column's values, those of one policy. */
export function summaryRow(
  policy: string,
  { metric, of, unit }: Column,
  values: readonly Observation[],
): SummaryRow {
  const nothing = (value: Observation): boolean =>
    !value.censored && (value.value === 0 || (unit === "share" && value.value === 1));
  const same =
    values.length > 0 && values.every((value) => nothing(value) && value.value === values[0]?.value);
  return {
    policy,
    metric,
    of,
    unit,
    ...figuresOf(values),
    zeroFailureUpper95: same ? zeroFailureUpper95(values.length) : null,
  };
}

/** One row, or none where either has no values. */
export function comparisonRow(
  { metric, of, unit, byPolicy }: Column,
  baseline: string,
  policy: string,
): UncorrectedRow[] {
  const [base, other] = [byPolicy.get(baseline), byPolicy.get(policy)];
  if (base === undefined || other === undefined) return [];
  return [{ metric, of, unit, baseline, policy, difference: pairedDifference(base, other) }];
}
