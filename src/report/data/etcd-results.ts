/** Looks up the results of an etcd study by variant, for the parts of its report. */

import { METRICS } from "../../base/metrics/metric-table.ts";
import type { MetricRef } from "../../base/metrics/ranking.ts";
import type { EtcdStudyModel } from "../../etcd/standalone/model.ts";
import type { EtcdExperimentResult } from "../../experiments/results/etcd-result.ts";
import { etcdRankedName } from "../../experiments/results/rankings.ts";
import { worstCandidate } from "../../experiments/statistics/ranking.ts";
import type { SummaryRow } from "../../experiments/statistics/summary.ts";
import { metricTitle } from "../summary/spread.ts";
import { SummaryIndex } from "../summary-index.ts";

export class EtcdResults {
  readonly study: EtcdStudyModel;
  readonly #rows: SummaryIndex;
  readonly #variantsByRankedName: ReadonlyMap<string, readonly number[]>;

  constructor({ study, summary }: EtcdExperimentResult) {
    this.study = study;
    this.#rows = new SummaryIndex(summary);
    this.#variantsByRankedName = Map.groupBy(study.cells.keys(), (variant) => etcdRankedName(study, variant));
  }

  row(variant: number, { metric, of }: MetricRef): SummaryRow | undefined {
    return this.#rows.row(this.study.cells[variant]?.name ?? "", metric, of);
  }

  /** Whether the metric differs from 0 in any run. */
  isNonZero({ metric, of }: MetricRef): boolean {
    return this.#rows.isNonZero(metric, of);
  }

  /** The variants that one row of a ranking stands for. With `rankBy` there are several. */
  variantsOf(rankedName: string): readonly number[] {
    return this.#variantsByRankedName.get(rankedName) ?? [];
  }

  /** The variant by which a row of a ranking is rated. */
  ratedVariant(rankedName: string, metric: MetricRef): number | undefined {
    const definition = METRICS.EtcdStudy.find(metric.metric);
    const candidates = this.variantsOf(rankedName).map((variant) => ({
      name: String(variant),
      runs: this.row(variant, metric)?.runs ?? [],
    }));
    // Of equal candidates, `worstCandidate` returns the last, and a study usually lists its main case first.
    const worst = definition && worstCandidate(definition, candidates.toReversed());
    return worst && Number(worst.name);
  }
}

/** For example `Write outage`, or `Time to write after crash`. */
export function etcdMetricTitle({ metric, of }: MetricRef): string {
  return metricTitle({ metric, of, label: METRICS.EtcdStudy.find(metric)?.label ?? metric });
}
